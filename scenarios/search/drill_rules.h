/* drill_rules.h - recognizes a broken rule of the drills in the events of a scenario.
 *
 * Both rules are for three or more voters under load, whose leader is idle at the beginning:
 *
 *   - Without a fault, a transfer or a membership change succeeds.
 *   - With pre-vote and check-quorum, one follower's trouble begins no term.
 *
 * Any command that a drill would not have ends the promise.  So the shrinker cannot arrive at a
 * scenario that a correct engine fails. */
#ifndef SCENARIOS_SEARCH_DRILL_RULES_H
#define SCENARIOS_SEARCH_DRILL_RULES_H
#include "scenarios/search/moves.h"
#include "scenarios/search/verdict.h"

typedef struct drill_watch { /* zero before the first event */
    bool is_void;            /* the run is no such drill */
    bool has_begun, has_load, has_trouble, is_waiting, is_broken;
    uint32_t line;    /* of the latest command */
    sim_set voters;   /* at the request */
    sim_verb request; /* SIM_VERB_OTHER: none yet */
    sim_id target;    /* of the request */
} drill_watch;

void drill_watch_observe(drill_watch *w, const sim *cluster, const sim_event *e);
/* For a run whose watch has `is_broken`. */
void drill_watch_describe(const drill_watch *w, const char *found, search_verdict *out);
/* The probe that demands again what such a run has failed to do. */
search_move drill_watch_probe(const drill_watch *w);

#endif
