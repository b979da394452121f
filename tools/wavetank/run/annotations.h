/* annotations.h - the output of `wavetank run --annotate`.
 *
 * Standard output has only the scenario, so that it can be saved and run.  The verdicts go to
 * standard error. */
#ifndef TOOLS_RUN_ANNOTATIONS_H
#define TOOLS_RUN_ANNOTATIONS_H
#include "tools/wavetank/run/jobs.h"

/* Fills out->annotated.  The run must have recorded all its events. */
void annotations_make(const scenario *s, const scenario_overrides *over, const run *ran,
                      run_result *out);
/* Prints each file once: of its combinations, the first that did not pass, or else the first.
 * Returns an exit code. */
int annotations_print(const load_list *list, const run_result *results);

#endif
