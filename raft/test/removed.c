/* removed.c - servers that were removed and do not know it (thesis 4.2.3). */
#include "raft/test/rig.h"

START_TEST(who_was_removed_is_told_and_deposes_nobody)
{
    rig g;
    const raft_config config = rig_config(1, 3);
    rig_lead(&g, &config);
    rig_change(&g, 5, RAFT_CHANGE_REMOVE, 3);
    ck_assert_str_eq(rig_request_vote(&g, 3, 2, 1, 1), "ignored"); /* it may come back yet */
    rig_persisted(&g, 2, 1);
    rig_accepted(&g, 2, 1, 1, 2);
    ck_assert_str_eq(rig_request_vote(&g, 3, 3, 1, 1),
                     ">3 RequestVoteReply t1 no left out 2@1 w");
    ck_assert_str_eq(rig_pre_vote(&g, 3, 4, 2, 1), ">3 PreVoteReply t1 no left out 2@1 w");
    ck_assert_int_eq(g.r->role, RAFT_LEADER);
    rig_request_vote(&g, 3, 4, 3, 1); /* it knows more, maybe that it was taken back */
    ck_assert_str_eq(rig_look(&g), "follower t4 v3 of n0 c2 2@1");
    rig_free(&g);
}
END_TEST

START_TEST(who_was_removed_stands_no_more_until_it_is_taken_back)
{
    rig g;
    const raft_config config = rig_config(3, 3);
    rig_start(&g, &config, 1, 0, "1");
    rig_timeout(&g);
    raft_msg told = rig_message(&g, RAFT_MSG_REQUEST_VOTE_REPLY, 1, 1);
    told.as.vote_reply.left_out = (raft_entry_id){.index = 2, .term = 1};
    ck_assert_str_eq(rig_receive(&g, told), "candidate>follower; arm election");
    ck_assert_str_eq(rig_receive(&g, told), "ignored");
    ck_assert_str_eq(g.why, "a vote for an election that is over");
    ck_assert_str_eq(rig_timeout(&g), "ignored; arm election");
    ck_assert_str_eq(rig_campaign(&g), "ignored");
    rig_append(&g, 1, 3, 1, 1, 2, "1");
    ck_assert_str_eq(rig_timeout(&g), "ignored; arm election");
    rig_append_config(&g, 1, 3, 2, 1, 2, (raft_configuration){.voters = 7});
    rig_timeout(&g);
    ck_assert_int_eq(g.r->role, RAFT_CANDIDATE);
    told.term = g.r->term;
    ck_assert_str_eq(rig_receive(&g, told), "ignored");
    ck_assert_str_eq(g.why, "a later configuration has the candidate as a member");
    rig_free(&g);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("raft removed");
    TCase *t = tcase_create("removed");
    tcase_add_test(t, who_was_removed_is_told_and_deposes_nobody);
    tcase_add_test(t, who_was_removed_stands_no_more_until_it_is_taken_back);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
