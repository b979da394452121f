/* check_words.c - what a node has told others binds it across crashes: its vote in a term, and
 * how far its disk holds the log. */
#include "sim/sim.h"
#include "sim/test/check_world.h"
#include "tests/suite.h"

/* ---- votes (thesis 3.4, 3.8) --------------------------------------------------------- */

static world voted(void)
{
    world w = world_new(3);
    vote(&w, 3, 2, 1);
    send(&w, 3, 1, 2, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 1});
    crash(&w, 3);
    return w;
}

START_TEST(vote_told_and_forgotten)
{
    world w = voted();
    restart(&w, 3, 0, 2, 0);
    ck_assert(well(&w)); /* as long as it votes for nobody else */
    vote(&w, 3, 2, 2);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n3 voted for n1 in term 2"));
    ck_assert(says(w.found.other, "n3 voted for n2 in term 2"));
    world_free(&w);
}
END_TEST

START_TEST(vote_comes_back_for_another)
{
    world w = voted();
    restart(&w, 3, 0, 2, 2);
    ck_assert(violates(&w, "Election Safety"));
    world_free(&w);
}
END_TEST

/* Many engines' requests for votes claim nothing, so only the save shows a candidate's own vote. */
START_TEST(vote_saved_and_another_told)
{
    world w = world_new(3);
    vote(&w, 3, 2, 3);
    send(&w, 3, 2, 1, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 2}); /* of an earlier term */
    ck_assert(well(&w));
    send(&w, 3, 1, 2, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 1});
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n3 voted for n3 in term 2"));
    ck_assert(says(w.found.other, "n3 voted for n1 in term 2"));
    world_free(&w);
}
END_TEST

START_TEST(vote_told_and_another_saved)
{
    world w = world_new(3);
    be(&w, 3, SIM_FOLLOWER, 2);
    send(&w, 3, 1, 2, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 1});
    ck_assert(well(&w));
    vote(&w, 3, 2, 3);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n3 voted for n1 in term 2"));
    ck_assert(says(w.found.other, "n3 voted for n3 in term 2"));
    world_free(&w);
}
END_TEST

START_TEST(vote_told_and_kept)
{
    world w = voted();
    restart(&w, 3, 0, 2, 1);
    vote(&w, 3, 2, 1);
    vote(&w, 3, 3, 2); /* another term, another vote */
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

static uint64_t fingerprint_after(sim_role role_in_term_1)
{
    world w = world_new(3);
    be(&w, 1, role_in_term_1, 1);
    be(&w, 1, SIM_FOLLOWER, 2);
    const uint64_t fingerprint = sim_check_fingerprint(w.check);
    world_free(&w);
    return fingerprint;
}

static uint64_t fingerprint_of_resumed_leader(bool writes_before_crash)
{
    world w = world_new(3);
    sim_check_declare(w.check, (sim_check_design){.leader_resumes = true});
    lead(&w, 1, 1);
    if (writes_before_crash)
        put(&w, 1, 1, "a");
    sync(&w, 1);
    crash(&w, 1);
    restart(&w, 1, writes_before_crash, 1, 1);
    lead(&w, 1, 1);
    if (!writes_before_crash)
        put(&w, 1, 1, "a");
    sync(&w, 1);
    ck_assert(well(&w));
    const uint64_t fingerprint = sim_check_fingerprint(w.check);
    world_free(&w);
    return fingerprint;
}

/* Only an entry from before the restart may be written anew. */
START_TEST(the_fingerprint_has_the_order_of_an_entry_and_a_restart)
{
    ck_assert_uint_ne(fingerprint_of_resumed_leader(/*writes_before_crash=*/true),
                      fingerprint_of_resumed_leader(/*writes_before_crash=*/false));
}
END_TEST

/* Only the past leader decides whether n2 may still win term 1. */
START_TEST(the_fingerprint_has_the_leaders_of_past_terms)
{
    ck_assert_uint_ne(fingerprint_after(SIM_LEADER), fingerprint_after(SIM_CANDIDATE));
    ck_assert_uint_eq(fingerprint_after(SIM_FOLLOWER), fingerprint_after(SIM_CANDIDATE));
}
END_TEST

START_TEST(vote_of_a_wiped_node)
{
    world w = voted();
    restart_wiped(&w, 3);
    vote(&w, 3, 2, 2);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(word_of_an_earlier_vote_is_late)
{
    world w = world_new(3);
    vote(&w, 3, 3, 2);
    send(&w, 3, 2, 3, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 2});
    send(&w, 3, 1, 2, (sim_claim){.kind = SIM_CLAIM_VOTE, .who = 1}); /* waited for the disk */
    crash(&w, 3);
    restart(&w, 3, 0, 3, 0);
    vote(&w, 3, 3, 1);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n3 voted for n2 in term 3"));
    world_free(&w);
}
END_TEST

/* ---- logs (thesis 3.8) --------------------------------------------------------------- */

/* All three have 1..3 on disk, and n3 has said so. */
static world held(uint64_t committed)
{
    world w = world_new(3);
    lead_with_entries(&w, sim_one(1) | sim_one(2) | sim_one(3), 3);
    commit(&w, 1, committed);
    send(&w, 3, 1, 1, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 2});
    send(&w, 3, 1, 1, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 3});
    send(&w, 3, 1, 1,
         (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 2}); /* a late one takes nothing back */
    return w;
}

START_TEST(acknowledged_and_lost)
{
    world w = held(3);
    crash(&w, 3);
    restart(&w, 3, 1, 1, 0);
    ck_assert(violates(&w, "Committed stays"));
    ck_assert(says(w.found.one,
                   "n3 told n1 that it holds the log up to index 3, which is committed up to "
                   "3"));
    ck_assert(says(w.found.other, "n3 restarted with a log that ends at 1@1"));
    world_free(&w);
}
END_TEST

/* n3 has 1@1 to 3@1 on disk and n1 is to hear so when it has cut 3@1 off for the leader of term
 * 2: it holds another 3 then, or none. */
START_TEST(cut_off_before_it_was_told)
{
    world w = world_new(3);
    lead_with_entries(&w, sim_one(1) | sim_one(3), 3);
    be(&w, 2, SIM_FOLLOWER, 1);
    put(&w, 2, 1, "a");
    put(&w, 2, 1, "b");
    sync(&w, 2);
    lead(&w, 2, 2);
    put(&w, 2, 2, "x");
    sync(&w, 2);
    be(&w, 3, SIM_FOLLOWER, 2);
    write_cut(&w, 3, 3);
    send(&w, 3, 1, 1, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 3});
    durable(&w, 3, true, 2);
    be(&w, 1, SIM_FOLLOWER, 2);
    write_cut(&w, 1, 3);
    put(&w, 1, 2, "x");
    sync(&w, 1);
    commit(&w, 2, 3);
    crash(&w, 3);
    restart(&w, 3, 2, 2, 0);
    ck_assert(well(&w));
    send(&w, 3, 2, 2, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 3});
    crash(&w, 3);
    restart(&w, 3, 2, 2, 0);
    ck_assert(violates(&w, "Committed stays"));
    world_free(&w);
}
END_TEST

START_TEST(what_is_not_committed_may_be_lost)
{
    world w = held(2);
    crash(&w, 3);
    restart(&w, 3, 2, 1, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(what_was_never_said_may_be_lost)
{
    world w = world_new(3);
    lead_with_entries(&w, sim_one(1) | sim_one(2) | sim_one(3), 3);
    commit(&w, 1, 3);
    crash(&w, 3);
    restart(&w, 3, 1, 1, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

/* A later leader may take back what was acknowledged to an earlier one; the promise ends there
 * and does not come back with the index. */
START_TEST(truncated_since_it_was_acknowledged)
{
    world w = held(2);
    cut(&w, 3, 3);
    crash(&w, 3);
    restart(&w, 3, 2, 1, 0);
    commit(&w, 1, 3);
    crash(&w, 3);
    restart(&w, 3, 2, 1, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(operator_takes_what_was_acknowledged)
{
    world w = held(3);
    tell_disk(&w, 3, "damaged", 0, false, 0);
    crash(&w, 3);
    restart(&w, 3, 1, 1, 0);
    crash(&w, 3);
    restart(&w, 3, 1, 1, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

static Suite *suite(void)
{
    Suite *s = suite_create("check words");
    TCase *t = tcase_create("votes");
    suite_add_tcase(s, t);
    tcase_add_test(t, vote_told_and_forgotten);
    tcase_add_test(t, vote_comes_back_for_another);
    tcase_add_test(t, vote_saved_and_another_told);
    tcase_add_test(t, vote_told_and_another_saved);
    tcase_add_test(t, vote_told_and_kept);
    tcase_add_test(t, vote_of_a_wiped_node);
    tcase_add_test(t, the_fingerprint_has_the_leaders_of_past_terms);
    tcase_add_test(t, the_fingerprint_has_the_order_of_an_entry_and_a_restart);
    tcase_add_test(t, word_of_an_earlier_vote_is_late);
    t = tcase_create("logs");
    suite_add_tcase(s, t);
    tcase_add_test(t, acknowledged_and_lost);
    tcase_add_test(t, cut_off_before_it_was_told);
    tcase_add_test(t, what_is_not_committed_may_be_lost);
    tcase_add_test(t, what_was_never_said_may_be_lost);
    tcase_add_test(t, truncated_since_it_was_acknowledged);
    tcase_add_test(t, operator_takes_what_was_acknowledged);
    return s;
}

int main(void)
{
    return suite_main(suite());
}
