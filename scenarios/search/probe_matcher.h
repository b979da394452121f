/* probe_matcher.h - recognizes the probes of moves.h in the events of a scenario.
 *
 * Only a probe shows that a cluster is stuck: it demands what Raft promises in that state, and
 * allows ample time.  Any other failed `await` may simply be impatient. */
#ifndef SCENARIOS_SEARCH_PROBE_MATCHER_H
#define SCENARIOS_SEARCH_PROBE_MATCHER_H
#include "scenarios/search/probes.h"

typedef struct search_probe_matcher { /* zero before the first event */
    search_wait wait;                 /* has a probe only if a fair one has begun */
    uint32_t load;                    /* commands since its request */
    search_verb without_load;         /* the probe of a transfer that gets no load, or 0 */
    uint64_t named;                   /* the request "probe" if it is a proposal, else 0 */
    search_move effect;               /* of the change in `wait`, or not a probe */
    bool proposes;                    /* the latest command is a proposal */
    sim_us disturbed;                 /* until then, commands may have kept messages away */
    /* If the latest command is a proposal to an idle leader: */
    sim_id proposed_to;
    sim_set successors; /* to which that leader must be able to hand over */
    /* If it is an `await` or a `never`: */
    uint32_t line;
    search_wait plain;                   /* what a probe without a request would begin with */
    bool must_catch_up;                  /* that probe was fair when it began */
    sim_set must_follow, must_resign;    /* the same, for each node */
    search_move joint;                   /* the same, as that probe or none */
    sim_id must_stay, must_stay_at_heal; /* the same; the second outlasts a `heal` */
    bool failed;                         /* `wait` has failed */
    bool timed_out;                      /* perhaps in less time than its probe gets */
} search_probe_matcher;

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e);
/* For a run that has ended with a failure: what is wrong if that was a probe's, else NULL. */
const search_symptom *search_probe_symptom(const search_probe_matcher *m, const sim *cluster);
/* The same if the wait had been long enough, and nothing had changed in that time. */
const search_symptom *search_probe_likely_symptom(const search_probe_matcher *m,
                                                  const sim *cluster);

#endif
