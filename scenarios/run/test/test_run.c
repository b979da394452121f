/* test_run.c - a scenario's text becomes a result, a trace and a report, without a file.  It is
 * linked without a JSON library, as a web page is. */
#include "scenarios/run/line_effects.h"
#include "scenarios/run/run.h"
#include "tests/suite.h"
#include "traces/waiting/waiting.h"

#include <string.h>

static const char elects[] = "scenario \"An election\"\n"
                             "cluster 3\n"
                             "section \"n1 leads\"\n"
                             "  elect n1\n";

/* The text of a scenario that elects n1, with one line more. */
static bool runs(const char *line, const run_options *o, scenario_diagnostics *mistakes, run *r)
{
    sim_text text = {0};
    sim_text_put(&text, elects);
    sim_text_put(&text, line);
    const bool ran = run_text("x.scenario", text.at, text.len, o, mistakes, r);
    sim_text_free(&text);
    return ran;
}

START_TEST(a_run_that_passes_has_its_trace_and_no_report)
{
    run r;
    scenario_diagnostics mistakes = {0};
    sim_text report = {0};
    ck_assert(runs("expect n1 leader\n", &(run_options){.record = TRACE_WHOLE}, &mistakes, &r));
    run_report(&r, false, &report);
    ck_assert(r.outcome.result == SCENARIO_PASSED);
    ck_assert_uint_eq(report.len, 0);
    ck_assert_str_eq(r.trace->header.title, "An election");
    ck_assert_str_eq(r.trace->header.scenario, "x.scenario");
    ck_assert_str_eq(r.trace->footer.result, "passed");
    ck_assert(r.trace->complete && r.trace->events_n == r.trace->footer.events);
    run_free(&r);
}
END_TEST

START_TEST(each_line_of_a_wait_rests_on_earlier_events)
{
    static const char text[] = "cluster 3\ncut n1 -> n3\ncrash n2\nawait leader within 1s\n";
    scenario_diagnostics mistakes = {0};
    run r;
    trace_waiting why;
    ck_assert(run_text("x", text, strlen(text), &(run_options){.record = TRACE_TYPED},
                       &mistakes, &r));
    ck_assert(trace_ends_stuck(r.trace, &why) && why.lines_n == 3 && !why.unknown);
    ck_assert(r.trace->events[why.lines[0].events[0] - 1].kind == SIM_EVENT_CRASH);
    ck_assert(r.trace->events[why.lines[1].events[0] - 1].kind == SIM_EVENT_PARTITION);
    for (uint64_t seq = 0; seq < r.trace->events_n; seq++) {
        ck_assert(trace_why_waiting(r.trace, seq, &why));
        for (const trace_waiting_line *l = why.lines; l < why.lines + why.lines_n; l++)
            ck_assert(!l->events_n || l->events[l->events_n - 1] <= seq);
    }
    run_free(&r);
    scenario_diagnostics_free(&mistakes);
}
END_TEST

START_TEST(a_run_that_fails_says_why_and_shows_the_moment)
{
    run r;
    scenario_diagnostics mistakes = {0};
    sim_text report = {0}, why = {0};
    ck_assert(runs("expect n2 leader\n", &(run_options){.record = TRACE_WHOLE}, &mistakes, &r));
    ck_assert(r.outcome.result == SCENARIO_FAILED);
    run_why(&r.outcome, &why);
    run_report(&r, false, &report);
    ck_assert_msg(strstr(why.at, "line 5: expected n2 leader, found") == why.at, "%s", why.at);
    ck_assert_str_eq(r.trace->footer.why, why.at);
    ck_assert_msg(strstr(report.at, "x.scenario:5:") && strstr(report.at, "Last events"), "%s",
                  report.at);
    sim_text_free(&why);
    sim_text_free(&report);
    run_free(&r);
}
END_TEST

START_TEST(a_mistake_is_told_and_nothing_runs)
{
    run r;
    scenario_diagnostics mistakes = {0};
    ck_assert(!runs("expect n9 leader\n", &(run_options){0}, &mistakes, &r));
    ck_assert_uint_eq(mistakes.errors, 1);
    ck_assert_uint_eq(mistakes.at[0].line, 5);
    scenario_diagnostics_free(&mistakes);
}
END_TEST

START_TEST(who_may_stop_it_gets_a_trace_that_is_cut_short)
{
    run r;
    scenario_diagnostics mistakes = {0};
    const volatile bool stop = true;
    ck_assert(runs("", &(run_options){.stop = &stop}, &mistakes, &r));
    ck_assert(r.outcome.result == SCENARIO_STOPPED && !r.trace->complete);
    run_free(&r);
}
END_TEST

/* A stored trace may lack its scenario, and then does not tell where a loop begins. */
START_TEST(without_its_scenario_a_trace_has_spans_only_for_lines_that_ran_once)
{
    run r;
    scenario_diagnostics mistakes = {0};
    ck_assert(runs("repeat 2\nheartbeat n1\nsettle\nend\ncrash n3\n",
                   &(run_options){.record = TRACE_WHOLE}, &mistakes, &r));
    size_t n = 0;
    const line_span *spans = line_spans_find(r.trace, NULL, &r.outcome.arena, &n);
    sim_set lines = 0;
    for (size_t i = 0; i < n; i++) {
        ck_assert(spans[i].first <= spans[i].last && (!i || spans[i - 1].last < spans[i].first));
        lines |= (sim_set)1 << spans[i].line;
    }
    ck_assert_uint_eq(lines >> 4, 1 << 0 | 1 << 5); /* lines 4 and 9 */
    ck_assert_uint_eq(r.trace->events[spans[n - 1].first - 1].line, 9);
    run_free(&r);
}
END_TEST

START_TEST(the_seeds_of_a_loss_follow_that_loss_and_no_other_caveat)
{
    const run_judgment j = {.spread = RUN_OVER_SEEDS,
                            .runs = 200,
                            .passed = 200,
                            .repeated = 20,
                            .lossy_runs = 2,
                            .lossy_seed = 3,
                            .caveats = {.writes_given_up = 1, .missed_error = 8}};
    sim_text words = {0};
    run_judgment_put_caveats(&j, &words);
    ck_assert_str_eq(words.at,
                     "1 acknowledged write was given up with 2 seeds (first with --seed 3), "
                     "and the storage error of line 8 never arrived in at least one run, "
                     "and determinism was checked on a sample of 20 runs");
    sim_text_free(&words);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("run");
    TCase *c = tcase_create("run");
    tcase_add_test(c, each_line_of_a_wait_rests_on_earlier_events);
    tcase_add_test(c, a_run_that_passes_has_its_trace_and_no_report);
    tcase_add_test(c, a_run_that_fails_says_why_and_shows_the_moment);
    tcase_add_test(c, a_mistake_is_told_and_nothing_runs);
    tcase_add_test(c, who_may_stop_it_gets_a_trace_that_is_cut_short);
    tcase_add_test(c, without_its_scenario_a_trace_has_spans_only_for_lines_that_ran_once);
    tcase_add_test(c, the_seeds_of_a_loss_follow_that_loss_and_no_other_caveat);
    suite_add_tcase(s, c);
    return suite_main(s);
}
