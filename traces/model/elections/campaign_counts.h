/* campaign_counts.h - tells the elections of a run from pre-votes that led to none.
 *
 * A server that is cut off starts a pre-vote at each timeout, and no term rises. Counted by
 * their timers, eight of these would be "8 elections" in a run that has had one. */
#ifndef TRACES_MODEL_CAMPAIGN_COUNTS_H
#define TRACES_MODEL_CAMPAIGN_COUNTS_H
#include "traces/trace.h"

typedef struct trace_campaign_counts {
    uint64_t elections;  /* a server became a candidate, with or without a pre-vote */
    uint64_t pre_votes;  /* that led to no election */
    bool some_undecided; /* one of these had not ended at the end of the range */
} trace_campaign_counts;

/* Both read no event after the seq `last`. */

/* Whether the event is a timer at which a server campaigns. A candidate that tries again may
 * keep its role.  With `with_new_role`, such a timer does not count. */
bool trace_timer_campaigns(const trace *t, uint64_t last, const trace_event *timer,
                           bool with_new_role);
/* Adds the campaign that begins with this timer. A pre-vote counts as an election only if its
 * server goes on to one. */
void trace_campaign_count(const trace *t, uint64_t last, trace_campaign_counts *counts,
                          const trace_event *timer);

#endif
