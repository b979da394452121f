/* probe_matcher.h - recognizes the probes of moves.h in the events of a scenario.
 *
 * Only a probe shows that a cluster is stuck: it demands what Raft promises in that state, and
 * allows ample time.  Any other failed `await` may simply be impatient. */
#ifndef SCENARIOS_SEARCH_PROBE_MATCHER_H
#define SCENARIOS_SEARCH_PROBE_MATCHER_H
#include "scenarios/search/probes.h"

/* Zero before the first event.  A search_move or a search_verb that is zero is "no probe". */
typedef struct search_probe_matcher {
    struct search_probe_history { /* this part outlasts every command */
        uint64_t proposal;      /* the latest request named "probe" if it is a proposal, or 0 */
        bool is_proposing;      /* the latest command is a proposal */
        sim_us disturbed_until; /* commands may have kept messages away until then */
    } history;

    /* The rest is forgotten at the first command that does not continue the probe. */
    search_wait wait;         /* has a probe only if a fair one has begun */
    uint32_t load_commands;   /* of a transfer: those since its request */
    search_verb without_load; /* of a transfer: what it is if its wait follows at once */
    search_move effect; /* of a membership change: the probe that may follow its success */

    /* If the latest command is a proposal that neither begins a probe nor is its load: */
    sim_id proposed_to;
    sim_set successors; /* to which that leader must be able to hand over */

    /* If the latest command is an `await` or a `never`.  Each `must_` says what was fair to
     * demand then. */
    uint32_t wait_line; /* 0: it is neither, or an `await` with `within 0ms` */
    search_wait plain;  /* what a probe without a request would begin with */
    bool must_catch_up;
    sim_set must_follow, must_resign;
    search_move must_leave_joint;
    sim_id must_stay;
    sim_id must_stay_at_heal; /* the only one that outlasts a `heal` */

    bool failed;    /* `wait` has failed */
    bool timed_out; /* perhaps in less time than its probe gets */
} search_probe_matcher;

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e);
/* For a run that has ended with a failure: what is wrong if that was a probe's, else NULL. */
const search_symptom *search_probe_symptom(const search_probe_matcher *m, const sim *cluster);
/* The same if the wait had been long enough, and nothing had changed in that time. */
const search_symptom *search_probe_likely_symptom(const search_probe_matcher *m,
                                                  const sim *cluster);

#endif
