/* test_shrinker.c - which edits the shrinker keeps.  Each test has its own judge. */
#include "scenarios/search/shrinker.h"
#include "tests/suite.h"

#include <stdio.h>
#include <string.h>

enum { TEXT_BYTES = 512 };

static void keep_text(void *best, const char *text, const search_verdict *verdict,
                      uint64_t cost)
{
    (void)verdict, (void)cost;
    (void)snprintf(best, TEXT_BYTES, "%s", text);
}

static const char *shrink(const char *text, search_judge_fn *judge)
{
    static char best[TEXT_BYTES];
    search_shrink(&(search_shrink_job){
        .text = text, .judge = judge, .effort = 10000000, .improved = keep_text, .self = best});
    return best;
}

static bool has(const search_trial *trial, const char *line)
{
    return strstr(trial->text, line) != NULL;
}

static search_verdict fails_if(bool fails)
{
    return (search_verdict){.result = fails ? VERDICT_VIOLATION : VERDICT_PASSED};
}

/* The crash is fair only while the disk is held. */
static void judge_torn_crash(const search_trial *trial, search_verdict *out)
{
    *out = fails_if(has(trial, "torn crash a\n"));
    out->unfair_line = !has(trial, "hold disk a\n");
}

START_TEST(a_fair_run_stays_fair)
{
    ck_assert_str_eq(shrink("cluster a b\nhold disk a\nheal\ntorn crash a\n", judge_torn_crash),
                     "cluster a b\ntolerant\nhold disk a\ntorn crash a\n");
}
END_TEST

START_TEST(an_unfair_run_still_shrinks)
{
    ck_assert_str_eq(shrink("cluster a b\nheal\ntorn crash a\n", judge_torn_crash),
                     "cluster a b\ntolerant\ntorn crash a\n");
}
END_TEST

static void judge_pause(const search_trial *trial, search_verdict *out)
{
    *out = fails_if(has(trial, "snapshot b\n") &&
                    has(trial, "pause a\n") == has(trial, "resume a\n"));
}

START_TEST(a_fault_and_its_repair_go_together)
{
    ck_assert_str_eq(shrink("cluster a b\npause a\nsnapshot b\nresume a\n", judge_pause),
                     "cluster a b\nsnapshot b\n");
}
END_TEST

/* Without `heal`, the run fails on the repaired engine, too. */
static void judge_repair(const search_trial *trial, search_verdict *out)
{
    *out = fails_if(trial->without_bugs ? !has(trial, "heal\n") : has(trial, "snapshot b\n"));
}

START_TEST(the_result_passes_without_the_planted_bug)
{
    ck_assert_str_eq(shrink("cluster a b\nbug x\nheal\npause a\nsnapshot b\n", judge_repair),
                     "cluster a b\nheal\nsnapshot b\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("shrinker");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_fair_run_stays_fair);
    tcase_add_test(all, an_unfair_run_still_shrinks);
    tcase_add_test(all, a_fault_and_its_repair_go_together);
    tcase_add_test(all, the_result_passes_without_the_planted_bug);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
