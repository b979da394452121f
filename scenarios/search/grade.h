/* grade.h - grades a missed goal by what follows it.
 *
 * A transfer that fails once and a cluster that never serves a write again both miss a goal.
 * To tell them apart, the run goes on with its faults as they are, because many stalls last
 * only while one node is down:
 *
 *   1. The request is made again, up to three times.  A goal without a request gets 15 s more.
 *      This comes first, because a write cures some stalls.
 *   2. For 10 s, every running node gets a write once a second.  The simulated client is not
 *      used, so its choice of nodes cannot matter.
 *   3. After 5 s more, each member must have committed and applied a write that was served,
 *      unless some links among them are cut.
 *
 * Each step ends as soon as it has succeeded. */
#ifndef SCENARIOS_SEARCH_GRADE_H
#define SCENARIOS_SEARCH_GRADE_H
#include "scenarios/search/probes.h"
#include "scenarios/search/verdict.h"

/* Afterwards the cluster may only be freed.  An engine that fails meanwhile, or that violates
 * an invariant, gets GRADE_OUTAGE.  The result is GRADE_NONE if it cannot play these steps. */
search_grade search_grade_miss(sim *cluster, const search_wait *missed);

#endif
