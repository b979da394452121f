/* circling.h - decides whether a command that has reached its limit of events would ever end.
 */
#ifndef SCENARIOS_SEARCH_CIRCLING_H
#define SCENARIOS_SEARCH_CIRCLING_H
#include "scenarios/search/verdict.h"

/* The limit may only have been too low, so this goes on delivering, with no timer firing.  If
 * healthy servers keep answering each other, it makes the verdict VERDICT_STUCK.  `briefly`:
 * for the trials of the shrinker, whose first scenario has had the long test.  Afterwards the
 * cluster may only be freed. */
void search_judge_circling(sim *cluster, bool briefly, search_verdict *verdict);

#endif
