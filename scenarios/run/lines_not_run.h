/* lines_not_run.h - names the lines that a scenario has passed without.
 *
 *     lines 5, 7 and 10-12 never ran
 *
 * `tolerant` skips impossible commands, and an expected violation ends the run before the lines
 * that lead up to `expect violation`.  A line in a loop or a definition is named only if it has
 * never run.  A line of an included file is named by the scenario's line that leads to it. */
#ifndef SCENARIOS_RUN_LINES_NOT_RUN_H
#define SCENARIOS_RUN_LINES_NOT_RUN_H
#include "scenarios/lang/scenario.h"

#ifdef __cplusplus
extern "C" {
#endif

enum { RUN_LINES_MAX = 256 };

typedef struct run_lines {
    uint32_t n, more;           /* `more` lines did not fit */
    uint32_t at[RUN_LINES_MAX]; /* ascending */
} run_lines;

/* `skipped` is as in scenario_outcome, and may be NULL. */
void run_lines_find(const scenario *s, const bool *skipped, run_lines *out);
void run_lines_intersect(run_lines *lines, const run_lines *other);
/* Appends nothing if there is no line. */
void run_lines_put(const run_lines *lines, sim_text *out);

#ifdef __cplusplus
}
#endif
#endif
