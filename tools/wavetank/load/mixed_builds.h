/* mixed_builds.h - `--against WHAT` for a cluster in which two builds run (sim/builds.h). */
#ifndef TOOLS_LOAD_MIXED_BUILDS_H
#define TOOLS_LOAD_MIXED_BUILDS_H
#include "sim/builds.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/trace.h"

/* In these functions, `old` is the value of --against.  If it is NULL, they do nothing. */

/* Loads or starts the old build, and mixes it with the engine in use.  The result takes the
 * place of that engine.  os_separate_libraries() comes before both builds.  Returns an exit
 * code, and has reported any problem. */
int mixed_builds_use(const char *command, const char *old);
/* Appends " --against ./old". */
void mixed_builds_put_option(const char *old, sim_text *out);

/* Returns to the new build alone if the trace's cluster was not mixed. */
void mixed_builds_follow_trace(const trace_header *header);
/* False: the trace needs an old build, and none was given.  `note` gets a sentence about that,
 * or about another version. */
bool mixed_builds_of_trace(const trace_header *header, sim_text *note);

#endif
