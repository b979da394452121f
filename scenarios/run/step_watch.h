/* step_watch.h - fails a run that passes otherwise, but in which a step breaks a rule of safety
 * (sim/checker/step_rules.h).
 *
 *     step_watch *watch = step_watch_begin(s, &over);
 *     sim *cluster = scenario_cluster(s, &over, &mistakes);
 *     scenario_run_with(s, cluster, &over, NULL, &outcome);
 *     sim_free(cluster);
 *     step_watch_free(watch);
 *
 * The watch takes the events as they happen, and traces/conduct judges them a window at a time,
 * because a rule may need to see what follows a step.  The first unsafe step is raised only at
 * the end, so a harm that follows from it is still the run's violation. */
#ifndef SCENARIOS_RUN_STEP_WATCH_H
#define SCENARIOS_RUN_STEP_WATCH_H
#include "scenarios/lang/scenario.h"
#include "traces/trace.h"

typedef struct step_watch step_watch;

typedef struct step_watch_options {
    bool finds_remarks; /* it keeps what step_watch_find_remarks() needs */
    uint64_t window;    /* in events; 0: the usual one; UINT64_MAX: the whole run */
    /* Or NULL.  It takes the memory of the trace there, if any, and leaves its own when it is
     * freed.  The owner frees the last one. */
    trace **spare;
} step_watch_options;

/* False for the built-in Raft without a planted bug, which its own tests judge by these rules.
 */
bool step_watch_is_needed(const sim_engine *engine, bool has_bugs);
/* Adds a watch to `over`, which is then good for one run.  NULL if none is needed. */
step_watch *step_watch_begin(const scenario *s, scenario_overrides *over);
step_watch *step_watch_begin_with(const scenario *s, step_watch_options options,
                                  scenario_overrides *over);
/* The same for any run.  Only the observers and `last_check` of `over` matter. */
step_watch *step_watch_new(const sim_engine *engine, const trace_header *header,
                           step_watch_options options, scenario_overrides *over);
void step_watch_free(step_watch *watch); /* NULL is fine */

/* Whether the run would fail if it ended here. */
bool step_watch_has_unsafe_step(step_watch *watch);
/* Forgets the events behind this seq, for a cluster that has gone back to it.  The window must
 * be the whole run. */
void step_watch_rewind(step_watch *watch, uint64_t seq);

typedef enum step_remarks { REMARKS_NOT_JUDGED, REMARKS_NONE, REMARKS_SOME } step_remarks;
/* Judges a run that has passed by all other rules too, unless it has outgrown its window. */
step_remarks step_watch_find_remarks(step_watch *watch);

#endif
