/* check_test.c - judges the library of library.h from Check.  Without an argument it runs the
 * linked adapter on story.scenario.  With the path of a program, it runs the search on that. */
#include "tools/c_tests/wavetank_check.h"

static const char *program;

START_TEST(story)
{
    if (program)
        wavetank_check_result(wavetank_test_search(program), __FILE__, __LINE__);
    else
        ck_assert_scenario_file(&wavetank_engine, "story.scenario");
}
END_TEST

int main(int argc, char **argv)
{
    program = argc > 1 ? argv[1] : NULL;
    Suite *suite = suite_create("broken");
    TCase *cases = tcase_create("all");
    tcase_set_timeout(cases, 0); /* as in wavetank_check_add_folder() */
    tcase_add_test(cases, story);
    suite_add_tcase(suite, cases);
    return wavetank_check_run(suite);
}
