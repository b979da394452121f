/* test_recording.c - a run that is recorded as it is generated breaks the same rules as its
 * text. */
#include "scenarios/run/run.h"
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/recording.h"
#include "tests/suite.h"
#include "traces/conduct/breaches.h"

#include <inttypes.h>
#include <string.h>

/* The two traces number their events differently, so a breach is named by its time. */
static size_t put_breaches(const trace *t, sim_text *out)
{
    trace_breaches found;
    trace_breaches_find_in_passed(t, &found);
    const size_t n = found.n;
    sim_text_put(out, "");
    for (const trace_breach *b = found.at; n && b < found.at + n; b++)
        sim_text_format(out, "%s by n%u at %" PRIu64 "\n", b->rule->name, b->node,
                        t->events[b->seq - 1].at_us);
    trace_breaches_free(&found);
    return n;
}

/* Returns whether the run has passed and broken a rule. */
static bool compare_seed(const char *bug, uint64_t seed)
{
    static search_run plain, recorded;
    const char *const bugs[] = {bug, NULL};
    search_recording recording = {.events_max = RUN_RECORDED_EVENTS_MAX};
    const search_space space = {.bugs = bugs, .recording = &recording};
    ck_assert_int_eq(search_run_seed(&space, seed, NULL, &recorded),
                     search_run_seed(&(search_space){.bugs = bugs}, seed, NULL, &plain));
    ck_assert_uint_eq(recorded.events, plain.events);
    ck_assert_uint_eq(recorded.moves_n, plain.moves_n);
    if (!recording.passed)
        return false;
    sim_text text = {0}, live = {0}, replayed = {0};
    search_run_write(&space, &recorded, &text);
    run_options options = {.over = search_planting(bugs), .record = TRACE_TYPED};
    options.over.ignores_steps = true; /* they are compared below */
    scenario_diagnostics mistakes = {0};
    run ran;
    ck_assert(run_text("", text.at, text.len, &options, &mistakes, &ran));
    const size_t breaches = put_breaches(ran.trace, &replayed);
    put_breaches(recording.passed, &live);
    ck_assert_msg(strcmp(live.at, replayed.at) == 0,
                  "%s, seed %" PRIu64 ":\n%.600s\nagainst\n%.600s", bug, seed, live.at,
                  replayed.at);
    run_free(&ran);
    trace_free(recording.passed);
    scenario_diagnostics_free(&mistakes);
    sim_text_free(&text);
    sim_text_free(&live);
    sim_text_free(&replayed);
    return breaches > 0;
}

/* The vote is lost at a `step_down`, whose effects have no other cause than its command. */
START_TEST(a_breach_in_the_effects_of_a_command_is_found)
{
    ck_assert(compare_seed("vote_cleared_on_step_down", 82));
    ck_assert(compare_seed("vote_cleared_on_step_down", 98));
}
END_TEST

START_TEST(each_planted_bug_breaks_the_same_rules_in_both_traces)
{
    enum { SEEDS_PER_BUG = 3 };
    uint64_t seed = 0;
    int breaking_runs = 0;
    for (const char *const *bug = sim_engine_native.bug_names; *bug; bug++)
        for (int i = 0; i < SEEDS_PER_BUG; i++)
            breaking_runs += compare_seed(*bug, ++seed);
    ck_assert_int_gt(breaking_runs, 3);
}
END_TEST

START_TEST(a_run_beyond_the_limit_has_no_trace)
{
    static search_run played;
    search_recording recording = {.events_max = 10};
    ck_assert_int_eq(
        search_run_seed(&(search_space){.recording = &recording}, 1, NULL, &played),
        VERDICT_PASSED);
    ck_assert_ptr_null(recording.passed);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("recording");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_breach_in_the_effects_of_a_command_is_found);
    tcase_add_test(all, a_run_beyond_the_limit_has_no_trace);
    suite_add_tcase(suite, all);
    tcase_add_test(suite_slow_cases(suite),
                   each_planted_bug_breaks_the_same_rules_in_both_traces);
    return suite_main(suite);
}
