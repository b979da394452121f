/* test_random_watch.c - a run that is judged as it is generated gets the verdict of its text,
 * however small the window is. */
#include "scenarios/search/generate/random_run.h"
#include "tests/suite.h"

#include <inttypes.h>

/* Returns whether the run has nothing but an unsafe step. */
static bool compare_seed(const char *bug, uint64_t seed)
{
    static search_run whole, thinned;
    const char *const bugs[] = {bug, NULL};
    const search_space space = {.bugs = bugs}, narrow = {.bugs = bugs, .window = 160};
    const search_result result = search_run_seed(&space, seed, NULL, &whole);
    ck_assert_msg(search_run_seed(&narrow, seed, NULL, &thinned) == result,
                  "%s, seed %" PRIu64 ": the window matters", bug, seed);
    sim_text text = {0};
    search_verdict verdict;
    search_run_write(&space, &whole, &text);
    search_judge(&(search_trial){.text = text.at, .bugs = bugs}, &verdict);
    sim_text_free(&text);
    ck_assert_msg((verdict.result == VERDICT_VIOLATION) == (result == VERDICT_VIOLATION),
                  "%s, seed %" PRIu64 ": the text has another verdict", bug, seed);
    return verdict.is_unsafe_step;
}

/* The vote is lost at a `step_down`, whose effects have no other cause than its command. */
START_TEST(an_unsafe_step_in_the_effects_of_a_command_is_found)
{
    ck_assert(compare_seed("vote_cleared_on_step_down", 82));
    ck_assert(compare_seed("vote_cleared_on_step_down", 98));
}
END_TEST

START_TEST(each_planted_bug_gets_the_same_verdict_in_each_way)
{
    enum { SEEDS_PER_BUG = 6 };
    uint64_t seed = 0;
    int unsafe_runs = 0;
    for (const char *const *bug = sim_engine_native.bug_names; *bug; bug++)
        for (int i = 0; i < SEEDS_PER_BUG; i++)
            unsafe_runs += compare_seed(*bug, ++seed);
    ck_assert_int_gt(unsafe_runs, 10);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("random_watch");
    TCase *all = tcase_create("all");
    tcase_add_test(all, an_unsafe_step_in_the_effects_of_a_command_is_found);
    suite_add_tcase(suite, all);
    tcase_add_test(suite_slow_cases(suite), each_planted_bug_gets_the_same_verdict_in_each_way);
    return suite_main(suite);
}
