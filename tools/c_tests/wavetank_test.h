/* wavetank_test.h - runs a scenario on an engine that is linked into a test program.
 *
 *     wavetank_result result = wavetank_test_file(&wavetank_engine, "first.scenario");
 *     if (result.verdict != WAVETANK_PASSED)
 *         puts(result.why);
 *
 * These functions suit any test framework, in C or C++.  wavetank_check.h makes assertions of
 * them for Check.  They are not thread-safe.
 *
 * A failure prints the report of `wavetank run` on standard error, and writes a trace to
 * out/json/NAME.trace.jsonl below the current folder.  If the program has used that name
 * before, the trace gets NAME.2.  A test that passes writes nothing.
 *
 * The engine is watched like a plug-in: a crash, a failed assert() or a call of more than 10 s
 * is a failure with a report.  For that, the handlers of SIGALRM and of the signals of a crash,
 * and the timer of alarm(), are replaced during a test.  A debugger on Linux lifts the 10 s.
 * If the engine calls exit(), the process ends with the code 1.  An engine of NULL is the
 * built-in core. */
#ifndef TOOLS_C_TESTS_WAVETANK_TEST_H
#define TOOLS_C_TESTS_WAVETANK_TEST_H
#include "sim/sim.h"

#ifdef __cplusplus
extern "C" {
#endif

extern const sim_engine wavetank_engine; /* your adapter defines it */

typedef enum wavetank_verdict {
    WAVETANK_FAILED, /* also a mistake in the scenario, or a file that cannot be read */
    WAVETANK_PASSED,
    WAVETANK_NOT_APPLICABLE, /* the engine cannot do what the test asks for */
} wavetank_verdict;

enum { WAVETANK_WHY_BYTES = 1024 };

typedef struct wavetank_result {
    wavetank_verdict verdict;
    uint32_t line;                /* of the scenario; 0: unknown */
    char why[WAVETANK_WHY_BYTES]; /* one line; empty if it has passed */
} wavetank_result;

/* ---- scenarios --------------------------------------------------------------------------- */

/* Runs the scenario once in this process.  A child process repeats it, so that breakpoints and
 * coverage see only one run.  That makes the report of a failure, and fails an engine that is
 * not deterministic.
 *
 * Each combination of `with` lines runs.  The result is that of the first that fails, and is
 * not applicable only if all are.  The names after `uses` and `tests` are not checked. */
wavetank_result wavetank_test_file(const sim_engine *engine, const char *path);
/* The same, as if the text were the file NAME.scenario. */
wavetank_result wavetank_test_text(const sim_engine *engine, const char *name,
                                   const char *text);

/* For a framework that runs each test in a child, and kills it after so many seconds; 0: never.
 * The time counts from the first such call in that child.  After half of it, the reruns of a
 * failure and the repetition of a passed run are stopped, and a message says so. */
void wavetank_test_set_timeout(double seconds);
/* How many runs have begun in children of this process, and have not ended.  A library that
 * calls _exit(0) leaves one, although its test looks successful. */
int wavetank_test_unfinished(void);

/* ---- a cluster that the test drives through sim.h ---------------------------------------- */

/* Like sim_new(), but keeps every event in memory, and takes two of the cluster's observers.
 * Do not restore a checkpoint of this cluster.  `name` names its trace.  `file` and `line` are
 * the place that a report shows.  Returns NULL and sets *refused if sim_new() fails. */
sim *wavetank_test_begin(const sim_config *config, const char *name, const char *file,
                         uint32_t line, wavetank_result *refused);
/* Writes the cluster's trace to this path instead, even if the test passes. */
void wavetank_test_keep_trace(sim *t, const char *path);
/* Judges the run, and frees the cluster.  It has failed if an invariant is violated, the engine
 * has broken, or a sim_expect() has failed. */
wavetank_result wavetank_test_end(sim *t);
/* For a failed assertion of the test framework, which will not return to the test.  Ends every
 * cluster that has begun, as failed at this place. */
void wavetank_test_abort(const char *file, uint32_t line, const char *message);

/* ---- the tests of a folder (docs/library/own_repository.md) ---------------------------- */

typedef struct wavetank_case {
    const char *name;
    const char *file; /* NULL: it is the search */
    bool is_skipped;  /* for the runner */
    bool has_ended;   /* likewise */
} wavetank_case;

/* Lists the scenarios in the current folder and below its scenarios/ and found/, and last the
 * search.  The list lasts until the program ends, and is shared with its children.  Returns
 * NULL, after a message, if a folder cannot be read. */
wavetank_case *wavetank_test_cases(int *n);
/* Runs `wavetank fuzz` on the plug-in at this path, with the seeds from 1 to $WAVETANK_SEEDS,
 * by default 1000.  It saves new findings in found/, and fails only for these.  The program is
 * $WAVETANK, or else wavetank on the PATH.  It waives the rules in $WAVETANK_WAIVE. */
wavetank_result wavetank_test_search(const char *plugin);

#ifdef __cplusplus
}
#endif
#endif
