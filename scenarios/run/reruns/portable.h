/* portable.h - finds an edit with which a scenario passes on the built-in Raft and on a library
 * that declares `always_guards_leader`.
 *
 * The twin is the built-in Raft with that deviation (sim/built_in.h), and with pre-vote if the
 * library always uses it.  An edit is sought only if the built-in Raft passes the scenario, and
 * the twin fails at the library's line with the same actual value.
 *
 * Edits are searched on the twin, so they cannot be fitted to a bug of the library. */
#ifndef SCENARIOS_RUN_RERUNS_PORTABLE_H
#define SCENARIOS_RUN_RERUNS_PORTABLE_H
#include "scenarios/run/reruns/reruns.h"

struct rerun_search;
/* Adds the edit to the result, if the library passes with it too. */
void rerun_try_portable_edits(struct rerun_search *s);

#endif
