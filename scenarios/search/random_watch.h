/* random_watch.h - judges the steps of a random run while that is generated.
 *
 *     search_random_watch_begin(&watch, space, seed, opening, NULL, &config);
 *     ... the moves ...
 *     search_random_watch_end(&watch, cluster);
 *     search_random_watch_free(&watch);
 *
 * It finds the same unsafe steps as a run of the scenario's text. */
#ifndef SCENARIOS_SEARCH_RANDOM_WATCH_H
#define SCENARIOS_SEARCH_RANDOM_WATCH_H
#include "scenarios/run/step_watch.h"
#include "scenarios/search/generate/random_run.h"

typedef struct search_random_watch {
    step_watch *steps; /* NULL: the run needs none */
    bool can_fail;     /* the run; otherwise the watch is only for remarks */
    scenario_overrides over;
} search_random_watch;

/* Adds its observers to the configuration of a new cluster.
 * `opening` is the starting scenario or the drill, or NULL.  spare: see step_watch_options. */
void search_random_watch_begin(search_random_watch *watch, const search_space *space,
                               uint64_t seed, const scenario *opening, trace **spare,
                               sim_config *config);
/* For a run that has passed so far.  An unsafe step becomes the cluster's violation. */
step_remarks search_random_watch_end(search_random_watch *watch, sim *cluster);
/* Call this when the cluster has been freed. */
void search_random_watch_free(search_random_watch *watch);

#endif
