/* inner.h - what the functions of wavetank_test.h share. */
#ifndef TOOLS_C_TESTS_INNER_H
#define TOOLS_C_TESTS_INNER_H
#include "scenarios/run/run.h"
#include "tools/c_tests/wavetank_test.h"

#include <stdio.h>
#include <sys/types.h>

/* ---- host.c ------------------------------------------------------------------------------ */

/* Returns the engine as it is watched; or NULL and *refused if its table is wrong.  Unless it
 * returns NULL, call c_test_host_end() when the engine's clusters are freed. */
const sim_engine *c_test_host_begin(const sim_engine *engine, wavetank_result *refused);
void c_test_host_end(void);
/* The process of main(). */
pid_t c_test_runner(void);

/* ---- second_process.c -------------------------------------------------------------------- */

typedef struct c_test_task {
    void (*run)(void *self, FILE *parent); /* sends any number of results */
    void *self;
    const char *if_slow; /* is printed meanwhile if the child takes a while; or NULL */
    bool needs_result;   /* the time limit does not apply before the first result */
} c_test_task;

/* Runs the task in a child, and gives the last result that it has sent, if any.  Returns false
 * if the child was stopped because of wavetank_test_set_timeout(). */
bool c_test_in_child(const c_test_task *task, sim_text *result);
void c_test_send(const sim_text *result, FILE *parent);

/* ---- report.c ---------------------------------------------------------------------------- */

/* Prints on standard error, without control characters.  NULL is fine. */
void c_test_print(const char *text);
/* Makes a result, and prints nothing. */
wavetank_result c_test_result(wavetank_verdict verdict, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
wavetank_result c_test_result_of_error(wavetank_verdict verdict, const sim_error *error);
wavetank_result c_test_result_of_run(const run *ran);
/* $WAVETANK, or "wavetank". */
const char *c_test_program(void);
/* Appends a path for a trace that no other test of this program has used. */
void c_test_trace_path(const char *name, sim_text *out);
/* Returns false, and appends the reason to the report, if the trace cannot be written. */
[[nodiscard]] bool c_test_write_trace(const char *path, const sim_text *bytes,
                                      sim_text *report);
/* Appends the report of a failed run.  `trace_path` is NULL if there is no trace.  A run
 * without a scenario gets the full report, because no `run --verbose` can show that. */
void c_test_report(const run *ran, const char *trace_path, sim_text *out);

#endif
