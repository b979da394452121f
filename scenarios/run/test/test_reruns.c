/* test_reruns.c - what the reruns tell a report besides their changes, and their budget. */
#include "scenarios/run/reruns/reruns.h"
#include "tests/suite.h"

#include <string.h>

#define WRITE "propose n1 \"add 1\" as w\n"

static rerun_result find(const char *text, uint64_t events_max)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("x.scenario", text, strlen(text), NULL, NULL, &mistakes);
    ck_assert_uint_eq(mistakes.errors, 0);
    rerun_result found;
    rerun_find(s, &(scenario_overrides){0}, events_max, &found);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    return found;
}

static const struct {
    const char *name, *text;
    bool waiting_is_useless;
} cases[] = {
    {"the value is the same without either fault",
     "cluster 5\nelect n1\npartition n1 n2 | others\n" WRITE
     "settle\ncrash n1\nheal\nelect n2\nconverge\nexpect n3 state \"0\"\n",
     true},
    {"only the wait is missing", "cluster 3\nelect n1\ncrash n3\n" WRITE "expect w ok\n",
     false},
    {"one fault takes the majority, and one does nothing",
     "cluster 3\nelect n1\nisolate n1\nskew n2 +1ms\n" WRITE "settle\nexpect w ok\n", true},
    {"each of two faults is enough",
     "cluster 3\nelect n1\nisolate n1\nskew n2 +1ms\ncrash n2 n3\n" WRITE
     "settle\nexpect w ok\n",
     true},
    {"a missing wait hides the effect of a fault",
     "cluster 3\nelect n1\nisolate n1\n" WRITE "expect w ok\n", true},
};

START_TEST(a_wait_is_offered_or_known_to_be_useless)
{
    const rerun_result found = find(cases[_i].text, RERUN_EVENTS_MAX);
    bool has_wait = false;
    for (uint32_t i = 0; i < found.report.changes_n; i++)
        has_wait |= found.report.changes[i].kind == TRACE_REMEDY_WAIT;
    ck_assert_msg(found.report.waiting_is_useless == cases[_i].waiting_is_useless, "%s",
                  cases[_i].name);
    ck_assert(has_wait != cases[_i].waiting_is_useless);
}
END_TEST

START_TEST(a_spent_budget_claims_nothing)
{
    const char *text = cases[2].text;
    const rerun_result whole = find(text, RERUN_EVENTS_MAX);
    ck_assert_uint_le(whole.cost.runs, RERUN_RUNS_MAX);
    ck_assert(!find(text, whole.events).has_failed_line); /* not even one run fits */
    for (uint64_t events_max = 8; events_max < whole.cost.events / 2; events_max *= 2) {
        const rerun_result found = find(text, events_max);
        ck_assert_uint_le(found.cost.events, events_max + (2 * whole.events));
        ck_assert(!found.report.waiting_is_useless ||
                  found.cost.runs > 3); /* it saw each fail */
    }
}
END_TEST

START_TEST(other_failures_get_no_reruns)
{
    ck_assert_uint_eq(find("cluster 3\nelect n1\n", RERUN_EVENTS_MAX).cost.runs, 1);
    const char *endless = "cluster 3\noption settle_limit 1\ntimeout n1\nsettle\n";
    ck_assert_uint_eq(find(endless, RERUN_EVENTS_MAX).cost.runs, 1);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("reruns");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, a_wait_is_offered_or_known_to_be_useless, 0,
                        sizeof cases / sizeof *cases);
    tcase_add_test(all, a_spent_budget_claims_nothing);
    tcase_add_test(all, other_failures_get_no_reruns);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
