/* probe_matcher.h - recognizes the probes of moves.h in the events of a scenario.
 *
 * Only a probe shows that a cluster is stuck: it demands progress, with ample time, from a
 * cluster that has no fault left.  Any other failed `await` may simply be impatient. */
#ifndef SCENARIOS_SEARCH_PROBE_MATCHER_H
#define SCENARIOS_SEARCH_PROBE_MATCHER_H
#include "scenarios/search/moves.h"

typedef struct search_probe_matcher { /* zero before the first event */
    search_move move;                 /* a probe only if a fair one has begun */
    uint64_t term;                    /* of its node at that time */
    uint64_t request;
    uint32_t load; /* commands since its request */
    /* The latest command, if it is an `await`: */
    uint32_t line;
    sim_us began, within;
    bool must_catch_up;  /* that probe was fair when it began */
    sim_set must_resign; /* the same, for each leader */
    bool failed;         /* it has failed, as the end of `move` */
} search_probe_matcher;

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e);
/* For a run that has ended with a failure: as search_stuck_reason() if that was a probe's, else
 * NULL. */
const char *search_probe_stuck_reason(const search_probe_matcher *m, const sim *cluster);

#endif
