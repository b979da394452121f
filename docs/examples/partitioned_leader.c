/* partitioned_leader.c - a partition scenario as a Check test that drives sim.h by hand.
 *
 * It does what scenarios/partitions/partitioned_leader_steps_down.scenario does.
 *
 *     partitioned_leader            runs the test; a failure prints a report
 *     partitioned_leader FILE       the same, and always leaves the trace in FILE */
#include "tools/c_tests/wavetank_check.h"

enum { N1 = 1, N2, N3 };

static const char *trace_path;

static void expect(sim *t, sim_id node, sim_role role, uint64_t term, uint64_t commit)
{
    const sim_view *v = sim_view_of(t, node);
    ck_assert_str_eq(sim_role_name(v->role), sim_role_name(role));
    ck_assert_uint_eq(v->term, term);
    ck_assert_uint_eq(v->commit, commit);
}

static void story(sim *t)
{
    if (trace_path)
        wavetank_test_keep_trace(t, trace_path);
    ck_assert(sim_timeout(t, N3, NULL) && sim_settle(t, 0, NULL, NULL, NULL));
    expect(t, N3, SIM_LEADER, 1, 1);

    /* The leader is cut off, and cannot commit. */
    sim_partition(t, (sim_set[]){sim_one(N3), sim_one(N1) | sim_one(N2)}, 2);
    const uint64_t lost = sim_propose(t, N3, "add 1", 5, "lost", NULL);
    ck_assert(sim_settle(t, 0, NULL, NULL, NULL));
    expect(t, N3, SIM_LEADER, 1, 1);

    /* The majority elects n1, and n3 does not hear of it. */
    ck_assert(sim_timeout(t, N1, NULL) && sim_settle(t, 0, NULL, NULL, NULL));
    expect(t, N1, SIM_LEADER, 2, 2);
    expect(t, N3, SIM_LEADER, 1, 1);

    /* The partition heals, and n3's entry is replaced. */
    sim_heal(t);
    ck_assert(sim_heartbeat(t, N1, NULL) && sim_settle(t, 0, NULL, NULL, NULL));
    expect(t, N3, SIM_FOLLOWER, 2, 2);
    sim_request request;
    ck_assert(sim_request_of(t, lost, &request));
    ck_assert_str_eq(sim_status_name(request.status), "failed");
}

START_TEST(a_partitioned_leader_steps_down)
{
    sim_config config = {.nodes = 3, .seed = 1};
    sim_options_default(&config.options);
    config.options.pre_vote = SIM_ON;
    ck_assert_steps(story, &config);
}
END_TEST

int main(int argc, char **argv)
{
    trace_path = argc > 1 ? argv[1] : NULL;
    Suite *suite = suite_create("partitioned_leader");
    TCase *cases = tcase_create("story");
    tcase_add_test(cases, a_partitioned_leader_steps_down);
    suite_add_tcase(suite, cases);
    return wavetank_check_run(suite);
}
