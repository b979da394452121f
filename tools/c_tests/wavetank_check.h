/* wavetank_check.h - scenarios as assertions of Check.  Include it instead of <check.h>.
 *
 *     START_TEST(elects)
 *     {
 *         ck_assert_scenario(&wavetank_engine, "cluster 3\nelect n1\n");
 *     }
 *     END_TEST
 *
 * wavetank_test.h says what a failure prints and writes.  Check cannot skip a test, so these
 * assertions fail if the engine cannot do what they ask for.  It needs Check 0.13 or newer. */
#ifndef TOOLS_C_TESTS_WAVETANK_CHECK_H
#define TOOLS_C_TESTS_WAVETANK_CHECK_H
#include "tools/c_tests/wavetank_test.h"

#include <check.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The trace of a text has the name of the running test. */
#define ck_assert_scenario(engine, text)                                                       \
    (wavetank_check_timeout(),                                                                 \
     wavetank_check_result(wavetank_test_text(engine, tcase_name(), text), __FILE__,           \
                           __LINE__))
#define ck_assert_scenario_file(engine, path)                                                  \
    (wavetank_check_timeout(),                                                                 \
     wavetank_check_result(wavetank_test_file(engine, path), __FILE__, __LINE__))
/* ck_assert_steps(steps, &config) makes a cluster, calls steps(cluster), and frees it.  A
 * violation, a failed sim_expect() and a failed assertion of Check all give a report. */
#define ck_assert_steps(steps, ...) wavetank_check_steps(steps, __VA_ARGS__, __FILE__, __LINE__)

/* ---- what the assertions call ------------------------------------------------------------ */

__attribute__((noreturn, format(printf, 4, 5))) static inline void
wavetank_check_failed(const char *file, int line, const char *expression, const char *format,
                      ...)
{
    char message[4 * WAVETANK_WHY_BYTES - 512]; /* Check refuses more than 4 KiB in all */
    va_list arguments;
    va_start(arguments, format);
    if (format)
        (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    wavetank_test_abort(file, (uint32_t)line, format ? message : expression);
    _ck_assert_failed(file, line, expression, "%s", format ? message : expression);
    abort();
}

/* Every assertion of Check ends in this function, which never returns to the test.  So this is
 * the last moment for the report of a cluster. */
/* NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): Check's name */
#define _ck_assert_failed wavetank_check_failed

/* A test cannot ask Check for its timeout, so this assumes the default one. */
static inline void wavetank_check_timeout(void)
{
    const char *seconds = getenv("CK_DEFAULT_TIMEOUT"),
               *factor = getenv("CK_TIMEOUT_MULTIPLIER");
    wavetank_test_set_timeout((seconds ? strtod(seconds, NULL) : 4) *
                              (factor ? strtod(factor, NULL) : 1));
}

static inline void wavetank_check_result(wavetank_result result, const char *file, int line)
{
    if (result.verdict != WAVETANK_PASSED)
        wavetank_check_failed(file, line, "Failed", "%s", result.why);
    _mark_point(file, line);
}

static inline void wavetank_check_steps(void (*steps)(sim *t), const sim_config *config,
                                        const char *file, int line)
{
    wavetank_result result;
    sim *t = wavetank_test_begin(config, tcase_name(), file, (uint32_t)line, &result);
    if (t) {
        steps(t);
        result = wavetank_test_end(t);
    }
    wavetank_check_result(result, file, line);
}

/* ---- a test program ---------------------------------------------------------------------- */

static struct {
    const sim_engine *engine;
    const char *plugin;
    wavetank_case *cases;
    int n;
} wavetank_check_folder;

START_TEST(wavetank_run)
{
    wavetank_case *c = &wavetank_check_folder.cases[_i];
    const wavetank_result result =
        c->file ? wavetank_test_file(wavetank_check_folder.engine, c->file)
                : wavetank_test_search(wavetank_check_folder.plugin);
    c->has_ended = true;
    c->is_skipped = result.verdict == WAVETANK_NOT_APPLICABLE;
    if (!c->is_skipped)
        wavetank_check_result(result, c->file ? c->file : c->name,
                              result.line ? (int)result.line : 1);
}
END_TEST

/* Adds a case for each of wavetank_test_cases().  `plugin` is the path of the same engine as a
 * plug-in, for the case "search", which also has that tag.  Call it once. */
static inline void wavetank_check_add_folder(Suite *suite, const sim_engine *engine,
                                             const char *plugin)
{
    wavetank_check_folder.engine = engine;
    wavetank_check_folder.plugin = plugin;
    wavetank_check_folder.cases = wavetank_test_cases(&wavetank_check_folder.n);
    if (!wavetank_check_folder.cases)
        exit(EXIT_FAILURE);
    for (int i = 0; i < wavetank_check_folder.n; i++) {
        TCase *one = tcase_create(wavetank_check_folder.cases[i].name);
        tcase_set_timeout(one, 0); /* the simulator ends a run that hangs */
        tcase_set_tags(one, wavetank_check_folder.cases[i].file ? "" : "search");
        tcase_add_loop_test(one, wavetank_run, i, i + 1);
        suite_add_tcase(suite, one);
    }
}

/* Runs and frees the suite, and returns an exit code.  It also lists the folder's cases,
 * because Check counts a skipped one as passed.  Call it in the file that has added them. */
static inline int wavetank_check_run(Suite *suite)
{
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    const int ran = srunner_ntests_run(runner), failed = srunner_ntests_failed(runner);
    TestResult **results = srunner_results(runner);
    for (int i = 0; i < ran; i++)
        for (int k = 0; k < wavetank_check_folder.n; k++) {
            const wavetank_case *c = &wavetank_check_folder.cases[k];
            const char *good = c->is_skipped ? "SKIPPED" : "ok";
            if (strcmp(tr_tcname(results[i]), c->name) == 0)
                printf("test %s ... %s\n", c->name,
                       tr_rtype(results[i]) == CK_PASS && c->has_ended ? good : "FAILED");
        }
    free((void *)results);
    srunner_free(runner);
    if (!ran)
        (void)fputs("No test has run.  CK_RUN_CASE takes the whole name of a case.\n", stderr);
    const bool has_vanished = !failed && wavetank_test_unfinished() > 0;
    if (has_vanished)
        (void)fputs("A test has ended its process in the middle of a run, so it has failed.\n",
                    stderr);
    return ran && !failed && !has_vanished ? EXIT_SUCCESS : EXIT_FAILURE;
}

#endif
