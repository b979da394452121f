/* check_members.c - configurations and quorums: each rule breaks, and nearly breaks. */
#include "sim/test/check_world.h"
#include "tests/suite.h"

/* Sets of nodes. */
enum { N12 = 3, N23 = 6, N123 = 7, N124 = 11, N1234 = 15, N145 = 25, N12345 = 31 };

/* n1 leads term 1 and writes its no-op, which these have on disk, and commits it. */
static world led(uint32_t nodes, sim_set voters, sim_set holders)
{
    world w = world_of(nodes, voters, 0);
    lead_with_entries(&w, holders, 1);
    commit(&w, 1, 1);
    ck_assert(well(&w));
    return w;
}

/* ---- quorums -------------------------------------------------------------------------- */

START_TEST(learner_does_not_count)
{
    world w = world_of(4, N123, sim_one(4));
    lead_with_entries(&w, sim_one(1) | sim_one(4), 1);
    commit(&w, 1, 1);
    ck_assert(violates(&w, "Committed stays"));
    ck_assert(says(w.found.other, "entry 1@1 is durable only on n1"));
    world_free(&w);
}
END_TEST

START_TEST(half_is_a_quorum_only_where_the_engine_says_so)
{
    static const struct {
        uint32_t nodes;
        sim_set holders;
        bool allowed, commits;
    } cases[] = {{4, N12, true, true}, {4, N12, false, false}, {3, 1, true, false}};
    world w = world_new(cases[_i].nodes);
    sim_check_allow_half(w.check, cases[_i].allowed);
    lead_with_entries(&w, cases[_i].holders, 1);
    commit(&w, 1, 1);
    ck_assert(cases[_i].commits ? well(&w) : violates(&w, "Committed stays"));
    world_free(&w);
}
END_TEST

START_TEST(new_voter_counts_at_once)
{
    world w = led(4, N123, N12);
    put_config(&w, 1, 1, N1234, 0);
    sync(&w, 1);
    put_config(&w, 2, 1, N1234, 0);
    sync(&w, 2);
    ck_assert(well(&w));
    const world then = world_save(&w);
    commit(&w, 1, 2); /* two of three, but it takes three of four now */
    ck_assert(violates(&w, "Committed stays"));
    ck_assert(says(w.found.other, "a quorum is 3 of 4"));
    world_restore(&w, &then);
    put(&w, 4, 1, "a");
    put_config(&w, 4, 1, N1234, 0);
    sync(&w, 4);
    commit(&w, 1, 2);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(sole_voter_commits_only_the_second_voter_alone)
{
    world w = led(2, sim_one(1), sim_one(1));
    put_config(&w, 1, 1, N12, 0);
    put(&w, 1, 1, "a");
    sync(&w, 1);
    commit(&w, 1, 2);
    ck_assert(well(&w));
    commit(&w, 1, 3);
    ck_assert(violates(&w, "Committed stays"));
    world_free(&w);
}
END_TEST

START_TEST(leader_that_leaves_does_not_count)
{
    world w = led(3, N123, N123);
    for (sim_id id = 1; id <= 2; id++) {
        put_config(&w, id, 1, N23, 0);
        sync(&w, id);
    }
    ck_assert(well(&w));
    const world then = world_save(&w);
    commit(&w, 1, 2);
    ck_assert(violates(&w, "Committed stays"));
    ck_assert(says(w.found.other, "entry 2@1 is durable only on n2"));
    world_restore(&w, &then);
    put_config(&w, 3, 1, N23, 0);
    sync(&w, 3);
    commit(&w, 1, 2);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

/* Thesis 4.3: of the old and of the new. */
START_TEST(joint_consensus_takes_both_majorities)
{
    static const struct {
        sim_set holders;
        const char *lacks; /* NULL: enough */
    } ways[] = {
        {N124, NULL},
        {N145, "a quorum is 2 of 3 outgoing voters"},
        {N12, "a quorum is 2 of 3 incoming voters"},
    };
    for (size_t i = 0; i < sizeof ways / sizeof ways[0]; i++) {
        world w = led(5, N123, sim_first_nodes(3));
        for (sim_id id = 0; (id = sim_next(ways[i].holders, id));) {
            if (id > 3) {
                be(&w, id, SIM_FOLLOWER, 1);
                put(&w, id, 1, "a");
            }
            put_config(&w, id, 1, N145, N123);
            sync(&w, id);
        }
        ck_assert(well(&w));
        commit(&w, 1, 2);
        if (ways[i].lacks) {
            ck_assert(violates(&w, "Committed stays"));
            ck_assert(says(w.found.other, ways[i].lacks));
        } else {
            ck_assert(well(&w));
        }
        world_free(&w);
    }
}
END_TEST

/* The commit was decided before the change began. */
START_TEST(commit_and_change_in_one_step)
{
    world w = world_of(4, N123, 0);
    lead_with_entries(&w, N12, 1);
    commit(&w, 1, 1);
    put_config(&w, 1, 1, N1234, 0);
    ck_assert(well(&w));
    world_free(&w);
    w = world_of(4, N123, 0);
    lead_with_entries(&w, sim_one(1), 1);
    commit(&w, 1, 1);
    put_config(&w, 1, 1, N1234, 0);
    ck_assert(violates(&w, "Committed stays"));
    world_free(&w);
}
END_TEST

START_TEST(removed_node_may_lose_everything)
{
    world w = led(3, N123, N123);
    for (sim_id id = 1; id <= 2; id++) {
        put_config(&w, id, 1, N12, 0);
        sync(&w, id);
    }
    commit(&w, 1, 2);
    crash(&w, 3);
    restart(&w, 3, 0, 1, 0);
    ck_assert(well(&w));
    crash(&w, 2);
    restart(&w, 2, 1, 1, 0);
    ck_assert(violates(&w, "Committed stays"));
    world_free(&w);
}
END_TEST

/* ---- the configuration in force ------------------------------------------------------- */

START_TEST(configuration_is_used_only_when_committed)
{
    world w = led(4, N123, N12);
    write_config(&w, 1, 1, N1234, 0);
    w.at[1].view.voters = N123;
    show(&w, 1);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one,
                   "the newest configuration in the log of n1, at index 2, is n1 n2 n3 n4"));
    ck_assert(says(w.found.other, "n1 counts quorums with n1 n2 n3"));
    ck_assert_uint_eq(w.found.other_seq, w.found.one_seq + 1);
    world_free(&w);
}
END_TEST

START_TEST(configuration_survives_its_truncation)
{
    world w = led(4, N123, N12);
    put_config(&w, 2, 1, N1234, 0);
    be(&w, 2, SIM_FOLLOWER, 2);
    write_cut(&w, 2, 2);
    const world then = world_save(&w);
    show(&w, 2);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(
        says(w.found.one, "no configuration is in the log of n2: it began with n1 n2 n3"));
    ck_assert(says(w.found.other, "n2 counts quorums with n1 n2 n3 n4"));
    world_restore(&w, &then);
    w.at[2].view.voters = N123;
    show(&w, 2);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(truncation_brings_back_the_one_before)
{
    world w = led(4, N123, N123);
    for (sim_id id = 1; id <= 3; id++) {
        put_config(&w, id, 1, N1234, 0);
        sync(&w, id);
    }
    commit(&w, 1, 2);
    put_config(&w, 3, 1, N123, 0);
    be(&w, 3, SIM_FOLLOWER, 2);
    write_cut(&w, 3, 3);
    w.at[3].view.voters = N1234;
    show(&w, 3);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(two_nodes_read_an_entry_otherwise)
{
    world w = led(4, N123, N12);
    put_config(&w, 1, 1, N1234, 0);
    write_config(&w, 2, 1, N1234, 0);
    w.at[2].view.voters = N124;
    show(&w, 2);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one,
                   "the newest configuration in the log of n2, at index 2, is n1 n2 n3 n4"));
    ck_assert(says(w.found.other, "n2 counts quorums with n1 n2 n4"));
    world_free(&w);
}
END_TEST

/* n1 and n2 committed a configuration; n3 gets it with a snapshot. */
static world changed(void)
{
    world w = led(4, N123, N123);
    for (sim_id id = 1; id <= 2; id++) {
        put_config(&w, id, 1, N12, 0);
        sync(&w, id);
    }
    commit(&w, 1, 2);
    return w;
}

START_TEST(snapshot_with_an_old_configuration)
{
    world w = changed();
    write_install(&w, 3, 1, 2, false); /* it keeps n1 n2 n3 */
    show(&w, 3);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(
        says(w.found.one, "the newest configuration in the log of n3, at index 2, is n1 n2"));
    ck_assert(says(w.found.other, "n3 counts quorums with n1 n2 n3"));
    world_free(&w);
}
END_TEST

START_TEST(snapshot_brings_the_configuration)
{
    world w = changed();
    write_install(&w, 3, 1, 2, false);
    w.at[3].view.voters = N12;
    show(&w, 3); /* the view need not say where it stood */
    compact(&w, 1, 2);
    show(&w, 1);
    ck_assert(well(&w));
    /* And behind it the next one. */
    put(&w, 1, 1, "x");
    put_config(&w, 1, 1, N123, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(restart_with_an_old_configuration)
{
    world w = changed();
    commit(&w, 2, 2);
    compact(&w, 2, 2);
    sync(&w, 2);
    crash(&w, 2);
    const world then = world_save(&w);
    restart_behind(&w, 2, 2, 2, 1, 0);
    ck_assert(well(&w));
    world_restore(&w, &then);
    w.at[2].view.voters = N123;
    restart_behind(&w, 2, 2, 2, 1, 0);
    ck_assert(violates(&w, "Election Safety"));
    world_free(&w);
}
END_TEST

/* ---- one change at a time ------------------------------------------------------------- */

START_TEST(leaving_joint_consensus_is_a_change)
{
    world w = led(5, N123, N12);
    put_config(&w, 1, 1, N145, N123);
    ck_assert(well(&w));
    put_config(&w, 1, 1, N145, 0);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.other, "began another change at index 3"));
    world_free(&w);
}
END_TEST

START_TEST(two_changes_at_once)
{
    world w = led(5, N123, N12);
    put_config(&w, 1, 1, N1234, 0);
    put(&w, 1, 1, "between");
    ck_assert(well(&w));
    put_config(&w, 1, 1, N12345, 0);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n1 has a membership change at index 2, and 1 is "
                                "the highest index that was committed"));
    ck_assert(says(w.found.other, "n1, leading term 1, began another change at index 4"));
    ck_assert_uint_lt(w.found.one_seq, w.found.other_seq);
    world_free(&w);
}
END_TEST

static void put_members(world *w, const char *text)
{
    sim_membership m;
    sim_entry entry = entry_of(1, text);
    entry.kind = SIM_ENTRY_CONFIG;
    ck_assert(sim_membership_parse(text, strlen(text), world_names, &m));
    write_this(w, 1, entry);
    w->at[1].view.voters = m.voters;
    w->at[1].view.learners = m.learners;
    show(w, 1);
}

START_TEST(a_difference_in_learners_alone_has_its_own_invariant)
{
    world w = led(5, N123, N12);
    sim_entry entry = entry_of(1, _i ? "n1 n2 n3 n4 learners n5" : "n1 n2 n3 learners n5");
    entry.kind = SIM_ENTRY_CONFIG;
    write_this(&w, 1, entry);
    show(&w, 1);
    ck_assert(violates(&w, _i ? "Election Safety" : "known learners"));
    world_free(&w);
}
END_TEST

START_TEST(only_pending_changes_of_voters_count)
{
    world w = led(5, N123, N12);
    put_members(&w, "n1 n2 n3 learners n4");
    put_members(&w, "n1 n2 n3 n4");
    put_members(&w, "n1 n2 n3 n4 learners n5");
    ck_assert(well(&w));
    put_members(&w, "n1 n2 n3 n4 n5");
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n1 has a membership change at index 3"));
    ck_assert(says(w.found.other, "began another change at index 5"));
    world_free(&w);
}
END_TEST

/* n2 shows the commit first, and has applied a change that its leader has not. */
START_TEST(a_follower_commits_by_the_members_of_its_leader)
{
    world w = world_new(4);
    sim_check_members(w.check, SIM_MEMBERS_FROM_APPLY);
    lead_with_entries(&w, _i ? N12 : N123, 2);
    w.at[2].view.voters = sim_one(4);
    w.at[2].view.outgoing = N1234;
    show(&w, 2);
    sync(&w, 2);
    commit(&w, 2, 2);
    ck_assert(_i ? violates(&w, "Committed stays") : well(&w));
    world_free(&w);
}
END_TEST

START_TEST(one_change_after_the_other)
{
    world w = changed();
    put_config(&w, 1, 1, N123, 0);
    sync(&w, 1);
    put_config(&w, 2, 1, N123, 0);
    sync(&w, 2);
    /* It is committed in the step that begins the next: joint consensus is left so. */
    commit(&w, 1, 3);
    put_config(&w, 1, 1, N1234, 0);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

/* A follower does not know what is committed, and a leader writes what others began. */
START_TEST(followers_are_not_asked)
{
    world w = changed();
    be(&w, 4, SIM_FOLLOWER, 1);
    put(&w, 4, 1, "a");
    write_config(&w, 4, 1, N12, 0);
    put_config(&w, 1, 1, N123, 0);
    write_config(&w, 4, 1, N123, 0);
    show(&w, 4);
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(change_left_by_another_leader)
{
    world w = led(4, N123, N123);
    put_config(&w, 2, 1, N1234, 0); /* of n1, not committed */
    lead(&w, 2, 2);
    put(&w, 2, 2, "noop");
    ck_assert(well(&w));
    put_config(&w, 2, 2, N123, 0);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.other, "n2, leading term 2, began another change at index 4"));
    world_free(&w);
}
END_TEST

static Suite *suite(void)
{
    Suite *s = suite_create("check members");
    TCase *t = tcase_create("quorums");
    suite_add_tcase(s, t);
    tcase_add_test(t, learner_does_not_count);
    tcase_add_loop_test(t, half_is_a_quorum_only_where_the_engine_says_so, 0, 3);
    tcase_add_test(t, new_voter_counts_at_once);
    tcase_add_test(t, sole_voter_commits_only_the_second_voter_alone);
    tcase_add_test(t, leader_that_leaves_does_not_count);
    tcase_add_test(t, joint_consensus_takes_both_majorities);
    tcase_add_test(t, commit_and_change_in_one_step);
    tcase_add_test(t, removed_node_may_lose_everything);
    t = tcase_create("in force");
    suite_add_tcase(s, t);
    tcase_add_test(t, configuration_is_used_only_when_committed);
    tcase_add_test(t, configuration_survives_its_truncation);
    tcase_add_test(t, truncation_brings_back_the_one_before);
    tcase_add_loop_test(t, a_difference_in_learners_alone_has_its_own_invariant, 0, 2);
    tcase_add_test(t, two_nodes_read_an_entry_otherwise);
    tcase_add_test(t, snapshot_with_an_old_configuration);
    tcase_add_test(t, snapshot_brings_the_configuration);
    tcase_add_test(t, restart_with_an_old_configuration);
    t = tcase_create("one change at a time");
    suite_add_tcase(s, t);
    tcase_add_loop_test(t, a_follower_commits_by_the_members_of_its_leader, 0, 2);
    tcase_add_test(t, leaving_joint_consensus_is_a_change);
    tcase_add_test(t, two_changes_at_once);
    tcase_add_test(t, only_pending_changes_of_voters_count);
    tcase_add_test(t, one_change_after_the_other);
    tcase_add_test(t, followers_are_not_asked);
    tcase_add_test(t, change_left_by_another_leader);
    return s;
}

int main(void)
{
    return suite_main(suite());
}
