/* mixed_builds.h - `--against WHAT` for a cluster in which two builds run (sim/builds.h). */
#ifndef TOOLS_LOAD_MIXED_BUILDS_H
#define TOOLS_LOAD_MIXED_BUILDS_H
#include "sim/builds.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/trace.h"

/* The row of the option, for the subcommands that run a given scenario. */
#define MIXED_BUILDS_OPTION                                                                    \
    {                                                                                          \
        "against", 0, "WHAT", "the old build of the engine, for nodes with 'build old'"        \
    }

/* In these functions, `old` is the value of --against.  If it is NULL, they do nothing. */

/* Call this before the new build is loaded, so that two plug-ins will share no library. */
void mixed_builds_prepare(const char *old);
/* Loads or starts the old build, and mixes it with the engine in use.  The result takes the
 * place of that engine.  Returns an exit code, and has reported any problem. */
int mixed_builds_use(const char *command, const char *old);
/* Appends " --against ./old". */
void mixed_builds_put_option(const char *old, sim_text *out);

/* Returns to the new build alone if the trace's cluster was not mixed. */
void mixed_builds_follow_trace(const trace_header *header);
/* False: the trace needs an old build, and none was given.  `note` gets a sentence about that,
 * or about another version. */
bool mixed_builds_of_trace(const trace_header *header, sim_text *note);

#endif
