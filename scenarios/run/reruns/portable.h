/* portable.h - shows that a legal difference explains a library's failure, and finds an edit
 * with which the scenario passes on both engines.
 *
 * The difference is `always_guards_leader`.  The twin is the built-in Raft with that deviation
 * (sim/built_in.h).  A failure is legal only if the library declares it, the built-in Raft
 * passes the scenario, and the twin fails at the same line with the same actual value.  That
 * says nothing about the rest of the library.  If that always uses pre-vote, so does the twin.
 *
 * Edits are searched on the twin, so they cannot be fitted to a bug of the library. */
#ifndef SCENARIOS_RUN_RERUNS_PORTABLE_H
#define SCENARIOS_RUN_RERUNS_PORTABLE_H
#include "scenarios/run/reruns/reruns.h"

/* Whether the engine declares the guard, and the run has ended at a failed line. */
bool rerun_guard_may_explain(const scenario *s, const scenario_outcome *failure);
/* It is about the first failed line.  It makes two runs, and calls no library. */
bool rerun_guard_explains(const scenario *s, const scenario_overrides *over,
                          const scenario_outcome *failure);

struct rerun_search;
/* Adds the edit to the result, if the guard explains the failure.  If the library fails with
 * every edit that was tried on it, the report says so. */
void rerun_try_portable_edits(struct rerun_search *s);

#endif
