/* given_traces.h - lists the inputs of `wavetank run`, which may be traces. */
#ifndef TOOLS_RUN_GIVEN_TRACES_H
#define TOOLS_RUN_GIVEN_TRACES_H
#include "tools/wavetank/run/jobs.h"

/* As load_find_overridden().  A trace is listed under the name of its scenario.  If the run
 * `may_differ` from the stored one, and would replace it, that name gets "@again". */
void run_find_inputs(char **paths, int n, const run_settings *s, bool may_differ,
                     load_list *out);

#endif
