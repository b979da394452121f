/* circling.h - decides whether a command that has reached its limit of events would ever end.
 */
#ifndef SCENARIOS_SEARCH_CIRCLING_H
#define SCENARIOS_SEARCH_CIRCLING_H
#include "scenarios/search/verdict.h"

typedef enum search_circling_test {
    CIRCLING_FULL,
    CIRCLING_BRIEF,  /* for the shrinker, whose first scenario has had the full test */
    CIRCLING_GLANCE, /* only names the messages, to recognize a circle that is known */
    CIRCLING_HASTY,  /* a glance after the messages that were held up have been answered */
} search_circling_test;

/* The limit may only have been too low, so this goes on delivering, with no timer firing.  If
 * healthy servers keep answering each other, it makes the verdict VERDICT_STUCK.  Afterwards
 * the cluster may only be freed. */
void search_judge_circling(sim *cluster, search_circling_test test, search_verdict *verdict);

#endif
