/* step_watch.h - fails a run that passes otherwise, but in which a step breaks a rule of safety
 * (sim/checker/step_rules.h).
 *
 *     step_watch *watch = step_watch_begin(s, &over);
 *     sim *cluster = scenario_cluster(s, &over, &mistakes);
 *     scenario_run_with(s, cluster, &over, NULL, &outcome);
 *     sim_free(cluster);
 *     step_watch_free(watch);
 *
 * The watch records the run, and traces/conduct judges that trace at the end.  So a harm that
 * follows from the step is still the run's violation. */
#ifndef SCENARIOS_RUN_STEP_WATCH_H
#define SCENARIOS_RUN_STEP_WATCH_H
#include "scenarios/lang/scenario.h"

/* Of a longer run, only the beginning is judged, because an event takes some hundred bytes. */
enum { STEP_WATCH_EVENTS_MAX = 1 << 20 };

typedef struct step_watch step_watch;

/* False for the built-in Raft without a planted bug, whose runs would take nine times as long.
 */
bool step_watch_is_needed(const sim_engine *engine, bool has_bugs);
bool step_watch_applies(const scenario *s, const scenario_overrides *over);
/* Adds the watch to `over`, which is then good for one run.  NULL if it does not apply. */
step_watch *step_watch_begin(const scenario *s, scenario_overrides *over);
void step_watch_free(step_watch *watch); /* NULL is fine */

#endif
