/* shortest_form.h - shrinks a long run's violation for its report, within a small budget.
 *
 * Only the built-in Raft is fast enough for that, and a failed line would have to keep its
 * reason, which takes many more runs.  The report of any other long run offers `shrink`. */
#ifndef SCENARIOS_SEARCH_SHRINK_SHORTEST_FORM_H
#define SCENARIOS_SEARCH_SHRINK_SHORTEST_FORM_H
#include "scenarios/run/reruns/proof.h"

/* Whether the run has too many commands or events to be read as it is. */
bool search_is_long_run(const scenario *s, const trace *t);
bool search_may_find_shortest_form(const scenario *s, const trace *t);
/* Sets proof->shortest_form, if it finds a scenario that is shorter and fits a report.  The
 * engine runs in the caller's process.  Adds to *cost. */
void search_find_shortest_form(const scenario *s, const scenario_overrides *over,
                               const trace *t, rerun_cost *cost, trace_proof *proof);

#endif
