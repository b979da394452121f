/* idle_lines.h - finds the lines of a scenario that cannot have mattered for its failure.
 *
 * A line also matters by what it prevents, and no event shows that. So a line is idle only if
 * it is an observation, if its request was answered without any other effect, if it healed an
 * intact network, or if it acted on servers that had no way to reach those of the failure
 * afterwards. */
#ifndef TRACES_MODEL_IDLE_LINES_H
#define TRACES_MODEL_IDLE_LINES_H
#include "traces/causes/dependencies.h"

/* Sets d->idle and d->lines_n, from the distances of `d`. */
void idle_lines_find(const trace *t, trace_dependencies *d);

#endif
