/* test_drill.c - what drills draw, and the states that they reach. */
#include "scenarios/search/generate/random_run.h"
#include "tests/suite.h"

enum { DRILLS = 300, DRILL_ONE_IN = 7, LONG_TAIL = 8 };

static const search_space space = {.drills = DRILLS_TO_COMPARE};
static search_run run;

typedef struct reached {
    uint64_t term;
    bool cuts_tail_for_third_leader, installs_snapshot;
} reached;

static void watch(void *self, const sim_event *e)
{
    reached *r = self;
    if (e->kind == SIM_EVENT_TERM && e->as.term.to > r->term)
        r->term = e->as.term.to;
    r->cuts_tail_for_third_leader |=
        e->kind == SIM_EVENT_TRUNCATE && e->as.truncate.n >= LONG_TAIL && r->term >= 3;
    r->installs_snapshot |=
        e->kind == SIM_EVENT_SNAPSHOT && e->as.snapshot.op_id == SIM_SNAPSHOT_OP_INSTALLED;
}

START_TEST(drills_use_every_disturbance_and_timing_and_reach_divergent_logs_and_snapshots)
{
    uint64_t disturbances = 0;
    uint32_t timings = 0;
    int divergent = 0;
    int snapshots = 0;
    for (uint64_t n = 1; n <= DRILLS; n++) {
        reached r = {0};
        const search_result result =
            search_run_seed(&space, n * DRILL_ONE_IN, &(sim_observer){watch, &r}, &run);
        /* The timed step may fail, as when a cluster of two has lost a member. */
        ck_assert_msg(result == VERDICT_PASSED || (result == VERDICT_STUCK && run.drill.timing),
                      "seed %llu: %s", (unsigned long long)run.seed, run.unsupported);
        disturbances |= UINT64_C(1) << run.drill.acts[DRILL_FIRST].number;
        timings |= 1U << run.drill.timing;
        divergent += r.cuts_tail_for_third_leader;
        snapshots += r.installs_snapshot;
    }
    for (uint32_t number = 1; lang_disturbance_at(number); number++)
        ck_assert_msg(disturbances >> number & 1, "%s", lang_disturbance_at(number)->line);
    ck_assert_uint_eq(timings, (2U << DRILL_TIMES_REQUEST) - 1);
    ck_assert_int_ge(divergent, DRILLS / 30);
    ck_assert_int_ge(snapshots, DRILLS / 30);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("drill");
    TCase *slow = suite_slow_cases(suite);
    tcase_add_test(
        slow, drills_use_every_disturbance_and_timing_and_reach_divergent_logs_and_snapshots);
    return suite_main(suite);
}
