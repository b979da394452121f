/* builds.h - the two builds of an engine that `fuzz --against` compares.
 *
 * The new build is the engine of sim_engine_used().  The old one usually has the same name, and
 * only one engine can be known by a name.  So it takes that place only during a run of its own.
 * Like the engine in use, the pair belongs to the process, and workers inherit it.
 *
 * A mixed search compares two clusters of one mixed engine instead.  BUILD_NEW then stands for
 * the builds that the scenario gives its nodes, and BUILD_OLD for the old build on all of them.
 */
#ifndef TOOLS_FUZZ_BUILDS_H
#define TOOLS_FUZZ_BUILDS_H
#include "scenarios/search/outline.h"
#include "tools/wavetank/io/files.h"
#include "traces/trace.h"

typedef enum build_side { BUILD_NEW, BUILD_OLD, BUILDS } build_side;
extern const char *const build_names[BUILDS]; /* "new", "old" */

static inline build_side builds_other(build_side side)
{
    return side == BUILD_NEW ? BUILD_OLD : BUILD_NEW;
}

/* Whether two values of --engine have the same words, except for binary files with equal
 * contents.  Equal scripts prove nothing, because the library is in the files beside them. */
bool builds_are_same_bytes(const char *one, const char *other);
/* Call this before the new build is loaded, so that the two will share no library. */
void builds_prepare(void);
/* Loads or starts the old build.  `bugs` are planted in the new one only, and are not copied.
 * Returns an exit code, and has reported any problem. */
int builds_compare_with(const char *command, const char *const *bugs);
/* The same for a mixed search, whose engine is in use already. */
void builds_compare_mixed(const char *const *bugs);
/* Whether one of these has succeeded.  All functions below need it. */
bool builds_are_compared(void);
bool builds_are_mixed(void);
/* In a mixed search too, this is one build. */
const sim_engine *builds_engine(build_side side);
/* The bugs that are planted in it, as in search_trial. */
const char *const *builds_bugs(build_side side);
/* The same for a run of a parsed scenario. */
const scenario_overrides *builds_overrides(build_side side);
/* Makes it the engine of sim_engine_used().  The caller returns to the new build afterwards. */
void builds_use(build_side side);
/* Adds what only the old build can do, in words that complete "it can".  The new build decides
 * what a random run does, so no run would show such a loss. */
void builds_list_lost(files_list *out);

/* Sets v->library to the names and versions of both. */
void builds_name(search_verdict *v);

#endif
