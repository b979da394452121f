/* test_shrink_cost.c - which trials the shrinker spares.  A log keeps each trial of a judge. */
#include "scenarios/search/outline.h"
#include "scenarios/search/shrink/shrinker.h"
#include "tests/suite.h"

#include <stdio.h>
#include <string.h>

enum { TEXT_BYTES = 2048, TRIALS_MAX = 1024, STUCK_EVENTS = 5000 };

static struct {
    search_judge_fn *judge;
    struct {
        char text[TEXT_BYTES];
        search_trial asked; /* without its pointers */
        search_verdict verdict;
    } trials[TRIALS_MAX];
    size_t n;
    char best[TEXT_BYTES];
} seen;

static void judge_and_log(const search_trial *trial, search_verdict *out)
{
    seen.judge(trial, out);
    ck_assert_uint_lt(seen.n, TRIALS_MAX);
    (void)snprintf(seen.trials[seen.n].text, TEXT_BYTES, "%s", trial->text);
    seen.trials[seen.n].asked = *trial;
    seen.trials[seen.n++].verdict = *out;
}

/* Whatever is reported must have failed in a whole trial, because the job may end there. */
static void keep(void *self, const char *text, const search_verdict *verdict, uint64_t cost)
{
    (void)self, (void)verdict, (void)cost;
    bool has_failed = false;
    for (size_t i = 0; i < seen.n; i++)
        has_failed |= !seen.trials[i].asked.is_hasty &&
                      strcmp(seen.trials[i].text, text) == 0 &&
                      seen.trials[i].verdict.result > VERDICT_PASSED;
    ck_assert_msg(has_failed, "%s", text);
    (void)snprintf(seen.best, TEXT_BYTES, "%s", text);
}

static const char *shrink(const char *text, search_judge_fn *judge)
{
    seen.n = 0;
    seen.judge = judge;
    search_shrink(&(search_shrink_job){
        .text = text, .judge = judge_and_log, .effort = 10000000, .improved = keep});
    return seen.best;
}

static size_t count_trials_with(const char *words)
{
    size_t n = 0;
    for (size_t i = 0; i < seen.n; i++)
        n += strstr(seen.trials[i].text, words) != NULL;
    return n;
}

/* ---- on the built-in core ---------------------------------------------------------------- */

#define EPISODE(node)                                                                          \
    "timeout " node "\nsettle\npropose " node " \"add 5\"\nsettle\nheartbeat " node "\nsettle" \
    "\n"
#define HISTORY "cluster 3\ntolerant\n" EPISODE("n1") EPISODE("n2") EPISODE("n1") EPISODE("n3")

static const char isolated_leader[] =
    HISTORY "isolate n3\npropose n3 \"add 7\" as w\nsettle\nexpect w ok\n";

START_TEST(the_history_goes_in_one_of_the_first_trials)
{
    shrink(isolated_leader, search_judge);
    size_t first = 1;
    while (first < seen.n && seen.trials[first].verdict.result != VERDICT_UNMET)
        first++;
    ck_assert_uint_lt(first, 5);
    ck_assert_ptr_nonnull(strstr(seen.trials[first].text, "preset elected n3\n"));
    ck_assert_ptr_null(strstr(seen.trials[first].text, "timeout"));
}
END_TEST

START_TEST(no_refused_text_runs_twice)
{
    shrink(isolated_leader, search_judge);
    ck_assert_uint_gt(seen.n, 10);
    for (size_t i = 0; i < seen.n; i++)
        for (size_t k = i + 1; seen.trials[i].verdict.result == VERDICT_PASSED && k < seen.n;
             k++)
            ck_assert_str_ne(seen.trials[i].text, seen.trials[k].text);
}
END_TEST

START_TEST(only_a_node_that_has_won_is_tried_as_the_elected_one)
{
    shrink("cluster 3\ntolerant\ntimeout n2\nsettle\ncrash n1\ntimeout n3\nsettle\n"
           "expect n3 term 1\n",
           search_judge);
    ck_assert_uint_gt(count_trials_with("elected n"), 0);
    ck_assert_uint_eq(count_trials_with("cluster 3\ntolerant\nelect n1\n"), 0);
    ck_assert_uint_eq(count_trials_with("cluster 3\ntolerant\npreset elected n1\n"), 0);
}
END_TEST

/* The first trial has no limit, and that for the guilty step is no candidate's. */
START_TEST(a_candidate_may_not_run_far_longer_than_the_best_text)
{
    shrink(isolated_leader, search_judge);
    for (size_t i = 1; i + 1 < seen.n; i++) {
        ck_assert_uint_gt(seen.trials[i].asked.events_max, 0);
        ck_assert_uint_le(seen.trials[i].asked.events_max,
                          (2 * seen.trials->verdict.events) + 1000);
    }
}
END_TEST

/* Half a second is too short for a verdict, but shows what blocks the cluster. */
START_TEST(a_hasty_trial_names_the_cause_of_the_whole_one)
{
#define STUCK                                                                                  \
    "cluster 3\noption snapshot_every 3\nbug probe_stuck\npreset elected n3\ntimeout n1\n"     \
    "isolate n3\nsettle\nheal\nrequest client_z \"add 1\" as probe\n"                          \
    "await probe ok within 1min\nawait all applied equal within "
    search_verdict whole, brief, hasty;
    search_judge(&(search_trial){.text = STUCK "1min\n"}, &whole);
    search_judge(&(search_trial){.text = STUCK "500ms\n"}, &brief);
    search_judge(&(search_trial){.text = STUCK "500ms\n", .is_hasty = true}, &hasty);
    ck_assert_int_eq(whole.result, VERDICT_STUCK);
    ck_assert_int_eq(brief.result, VERDICT_UNMET);
    ck_assert_str_eq(hasty.cause, whole.cause);
    ck_assert_uint_lt(hasty.events * 20, whole.events);
}
END_TEST

/* ---- with judges of their own ------------------------------------------------------------ */

static bool has(const search_trial *trial, const char *line)
{
    return strstr(trial->text, line) != NULL;
}

static void judge_snapshot(const search_trial *trial, search_verdict *out)
{
    *out = (search_verdict){.result =
                                has(trial, "snapshot b") ? VERDICT_VIOLATION : VERDICT_PASSED};
}

START_TEST(needless_stops_go_together)
{
    ck_assert_str_eq(shrink("cluster a b\ntolerant\npreempt a pick 1\nproceed a\n"
                            "preempt b pick 2\nsnapshot b\nproceed b\npreempt a pick 3\n",
                            judge_snapshot),
                     "cluster a b\nsnapshot b\n");
    ck_assert_uint_eq(count_trials_with("pr"), 1);
}
END_TEST

/* The model relates only the lines of the node b to the failure. */
static void judge_with_dependencies(const search_trial *trial, search_verdict *out)
{
    judge_snapshot(trial, out);
    search_line_facts *facts = trial->outline ? &trial->outline->lines : NULL;
    for (const char *end = trial->text; facts && (end = strchr(end + 1, '\n'));)
        facts->at[facts->n++] =
            (search_line_fact){.is_unrelated = trial->finds_guilty_step && end[-1] != 'b'};
}

START_TEST(lines_that_the_failure_does_not_depend_on_go_together)
{
#define EIGHT "pause a\nresume a\npause a\nresume a\npause a\nresume a\npause a\nresume a\n"
    shrink("cluster a b\ntolerant\n" EIGHT "pause b\n" EIGHT "resume b\n" EIGHT "snapshot b\n",
           judge_with_dependencies);
    ck_assert_str_eq(seen.trials[2].text,
                     "cluster a b\ntolerant\npause b\nresume b\nsnapshot b\n");
}
END_TEST

static const char *writes;

/* The run needs all of its writes, or else some time.  No line has made time pass. */
static void judge_writes_or_time(const search_trial *trial, search_verdict *out)
{
    search_line_facts *facts = trial->outline ? &trial->outline->lines : NULL;
    for (const char *end = trial->text; facts && (end = strchr(end + 1, '\n'));)
        facts->at[facts->n++] = (search_line_fact){0};
    const bool fails = has(trial, "advance 1s\n") || has(trial, writes);
    *out = (search_verdict){.result = fails ? VERDICT_VIOLATION : VERDICT_PASSED};
}

START_TEST(only_a_long_text_is_worth_a_guess)
{
#define FOUR "propose a \"x\"\npropose a \"x\"\npropose a \"x\"\npropose a \"x\"\n"
    char text[TEXT_BYTES];
    writes = _i ? FOUR FOUR FOUR FOUR : FOUR;
    (void)snprintf(text, sizeof text, "cluster a\n%s", writes);
    ck_assert_str_eq(shrink(text, judge_writes_or_time), _i ? "cluster a\nadvance 1s\n" : text);
}
END_TEST

static bool errs; /* a hasty trial does not see that the run needs `heal` */

static void judge_stuck(const search_trial *trial, search_verdict *out)
{
    const bool is_stuck = has(trial, "pause b\n") && has(trial, "await leader within ") &&
                          (has(trial, "heal\n") || (errs && trial->is_hasty));
    ck_assert(!is_stuck || trial->is_hasty != has(trial, "within 9s\n"));
    *out = (search_verdict){.result = VERDICT_PASSED, .events = 100};
    if (is_stuck)
        *out = (search_verdict){.result = VERDICT_STUCK,
                                .cause = "stuck",
                                .events = trial->is_hasty ? 200 : STUCK_EVENTS};
}

START_TEST(a_stuck_run_is_shrunk_with_short_waits_and_confirmed_with_its_own)
{
    errs = _i;
    ck_assert_str_eq(shrink("cluster a b\ntolerant\n" EIGHT "heal\n" EIGHT "pause b\n" EIGHT
                            "await leader within 9s\n",
                            judge_stuck),
                     "cluster a b\nheal\npause b\nawait leader within 9s\n");
    size_t whole = 0;
    for (size_t i = 0; i < seen.n; i++)
        whole += seen.trials[i].verdict.events == STUCK_EVENTS;
    /* The first, the confirmation, the one without `tolerant`, and that for the guilty step. */
    ck_assert(errs ? whole > 4 : whole == 4);
}
END_TEST

static void judge_circle(const search_trial *trial, search_verdict *out)
{
    ck_assert(has(trial, "option settle_limit 1000\n"));
    ck_assert(trial->is_hasty == (trial->settle_limit > 0));
    *out = (search_verdict){.result = VERDICT_PASSED, .events = 100};
    if (has(trial, "snapshot b\n"))
        *out = (search_verdict){.result = VERDICT_STUCK,
                                .cause = "circle",
                                .endless = true,
                                .events = trial->is_hasty ? 200 : STUCK_EVENTS};
}

START_TEST(circling_messages_keep_their_limit_and_get_a_lower_one_in_trials)
{
    ck_assert_str_eq(shrink("cluster a b\noption settle_limit 1000\ntolerant\n" EIGHT
                            "snapshot b\n",
                            judge_circle),
                     "cluster a b\noption settle_limit 1000\nsnapshot b\n");
    ck_assert(seen.trials[2].asked.is_hasty);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("shrink_cost");
    TCase *all = tcase_create("all");
    tcase_add_test(all, the_history_goes_in_one_of_the_first_trials);
    tcase_add_test(all, no_refused_text_runs_twice);
    tcase_add_test(all, only_a_node_that_has_won_is_tried_as_the_elected_one);
    tcase_add_test(all, a_candidate_may_not_run_far_longer_than_the_best_text);
    tcase_add_test(all, a_hasty_trial_names_the_cause_of_the_whole_one);
    tcase_add_loop_test(all, only_a_long_text_is_worth_a_guess, 0, 2);
    tcase_add_test(all, needless_stops_go_together);
    tcase_add_test(all, lines_that_the_failure_does_not_depend_on_go_together);
    tcase_add_loop_test(all, a_stuck_run_is_shrunk_with_short_waits_and_confirmed_with_its_own,
                        0, 2);
    tcase_add_test(all, circling_messages_keep_their_limit_and_get_a_lower_one_in_trials);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
