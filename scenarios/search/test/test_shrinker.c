/* test_shrinker.c - which edits the shrinker keeps.  Each test has its own judge. */
#include "scenarios/search/shrink/shrinker.h"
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

/* Each trial of this failure is expensive, as with a stuck cluster. */
static void judge_long_run(const search_trial *trial, search_verdict *out)
{
    *out = fails_if(has(trial, "snapshot b\n"));
    out->events = has(trial, "heal\n") ? 4000 : 100;
}

START_TEST(a_short_result_is_checked_after_the_budget_is_spent)
{
    char best[TEXT_BYTES];
    const search_shrink_end end = search_shrink(
        &(search_shrink_job){.text = "cluster a b\ntolerant\nheal\nsnapshot b\npause a\n",
                             .judge = judge_long_run,
                             .effort = 4200,
                             .improved = keep_text,
                             .self = best});
    ck_assert_int_eq(end, SHRINK_MINIMAL);
    ck_assert_str_eq(best, "cluster a b\nsnapshot b\n");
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

/* The run fails if it has any of `failing`. */
static const struct {
    const char *text, *failing[2], *result;
} edits[] = {
    {"cluster a b\noption pre_vote on\nheal\nheal\nsnapshot a\nheal\n",
     {"snapshot a\n"},
     "cluster a b\nsnapshot a\n"},
    {"cluster 3\npause n3\n", {"pause n"}, "cluster 1\npause n1\n"},
    {"cluster 3\npartition n1 n2 | n3\n",
     {"partition n1 n2 | n3\n", "partition n1 | n2\n"},
     "cluster 2\npartition n1 | n2\n"},
    {"cluster a b c\nisolate a b c\n",
     {"isolate a b c\n", "isolate b c\n"},
     "cluster a b c\nisolate b c\n"},
    {"cluster a b c\nisolate a b c\n",
     {"isolate a b c\n", "isolate a\n"},
     "cluster a b c\nisolate a\n"},
    {"cluster a\nawait leader within 3s\n", {" 3s\n"}, "cluster a\nadvance 3s\n"},
    {"cluster a\nrepeat 40\n  heal\nend\n",
     {"repeat 40\n  heal\nend\n", "repeat 30\n  heal\nend\n"},
     "cluster a\nrepeat 30\n  heal\nend\n"},
    {"cluster a\nheal\nadvance 5s\n",
     {"heal\nadvance 5s\n", "advance 1s\n"},
     "cluster a\nadvance 1s\n"},
    {"cluster a\nadvance 5s\n", {"advance 5s\n", "settle\n"}, "cluster a\nsettle\n"},
    {"cluster 2\ntimeout n2\nsettle\n",
     {"timeout n2\nsettle\n", "preset elected n2\n"},
     "cluster 2\npreset elected n2\n"},
    {"cluster 2\nheal\ncut n2 -> n1\n",
     {"heal\ncut n2 -> n1\n", "heal\nisolate n2\n"},
     "cluster 2\nheal\nisolate n2\n"},
};
static int edit;

static void judge_edit(const search_trial *trial, search_verdict *out)
{
    const char *const *failing = edits[edit].failing;
    *out = fails_if(has(trial, failing[0]) || (failing[1] && has(trial, failing[1])));
}

START_TEST(each_edit_finds_the_simpler_text)
{
    edit = _i;
    ck_assert_str_eq(shrink(edits[_i].text, judge_edit), edits[_i].result);
}
END_TEST

/* Without `heal`, the run fails for another cause, or with an excuse. */
static void judge_other_failure(const search_trial *trial, search_verdict *out)
{
    *out = fails_if(has(trial, "pause a\n"));
    if (!has(trial, "heal\n") && edit)
        out->excuse = EXCUSE_DISK;
    else if (!has(trial, "heal\n"))
        out->cause[0] = 'x';
}

START_TEST(the_failure_stays_the_same)
{
    edit = _i;
    ck_assert_str_eq(shrink("cluster a\nheal\nsettle\npause a\n", judge_other_failure),
                     "cluster a\nheal\npause a\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("shrinker");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_fair_run_stays_fair);
    tcase_add_test(all, a_short_result_is_checked_after_the_budget_is_spent);
    tcase_add_test(all, an_unfair_run_still_shrinks);
    tcase_add_test(all, a_fault_and_its_repair_go_together);
    tcase_add_test(all, the_result_passes_without_the_planted_bug);
    tcase_add_loop_test(all, each_edit_finds_the_simpler_text, 0, sizeof edits / sizeof *edits);
    tcase_add_loop_test(all, the_failure_stays_the_same, 0, 2);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
