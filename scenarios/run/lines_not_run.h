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

enum { LINES_NOT_RUN_BYTES = 640 }; /* holds the words, which count the lines of a long list */

/* `skipped` is as in scenario_outcome.  Appends nothing if every line has run. */
void lines_not_run_put(const scenario *s, const bool *skipped, sim_text *out);

#endif
