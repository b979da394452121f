/* suite.h - the main() of a unit test: runs one Check suite; TAP goes to meson by the
 * environment (CK_TAP_LOG_FILE_NAME=-). */
#ifndef TESTS_SUITE_H
#define TESTS_SUITE_H
#include <check.h>
#include <stdbool.h>
#include <stdlib.h>

/* Check writes down each assertion that a test passes, to tell after a crash where it was last.
 * Once for each place is enough, and loops are quicker so. */
static inline void suite_mark(const char *file, int line)
{
    static bool known[4096];
    if (!known[line % 4096])
        _mark_point(file, line);
    known[line % 4096] = true;
}
#define _mark_point(file, line) suite_mark(file, line)

/* A new group for tests that take more than a fifth of a second.  The default of tools/test
 * leaves them out:  tcase_add_test(suite_slow_cases(suite), a_million_runs); */
static inline TCase *suite_slow_cases(Suite *suite)
{
    TCase *slow = tcase_create("slow");
    tcase_set_tags(slow, "slow");
    suite_add_tcase(suite, slow);
    return slow;
}

static inline int suite_main(Suite *suite)
{
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

#endif
