/* activity.h - which mechanisms of Raft a run has used, from its events.
 *
 *     uint32_t activity = 0;
 *     sim_observe(cluster, (sim_observer){search_activity_observe, &activity}); */
#ifndef SCENARIOS_SEARCH_ACTIVITY_H
#define SCENARIOS_SEARCH_ACTIVITY_H
#include "sim/sim.h"

enum {
    ACTIVITY_KNOWN = 1 << 0, /* the run was observed */
    ACTIVITY_LEADER = 1 << 1,
    ACTIVITY_COMMAND = 1 << 2, /* an entry other than a no-op was appended */
    ACTIVITY_APPLY = 1 << 3,   /* entries were applied after that */
    ACTIVITY_PREPARED_DISK = 1 << 4,
    ACTIVITY_RESTART = 1 << 5,
    ACTIVITY_SNAPSHOT = 1 << 6,
    /* The run ended in the election protocol: with one of its invariants, without a leader, or
     * in a call about votes. */
    ACTIVITY_ENDS_IN_ELECTION = 1 << 7,
};

/* Adds an event to the uint32_t at `activity`. */
void search_activity_observe(void *activity, const sim_event *e);

/* What a failure needs besides: the start of the run, and the call in which it ended. */
typedef struct search_activity {
    uint32_t bits;
    uint32_t attempted; /* by the current command; a call that fails has no event */
    bool about_votes;   /* the last timer or delivery */
} search_activity;

search_activity search_activity_begin(const sim *cluster);
void search_activity_follow(search_activity *a, const sim *cluster, const sim_event *e);
/* Returns the bits of the whole run. */
uint32_t search_activity_end(const search_activity *a, const sim *cluster);

#endif
