/* quiet_timers.h - why a node has not campaigned.
 *
 *     const trace_quiet_timer why = trace_why_timer_is_quiet(account, n2, since);
 *     if (why.reason == TRACE_QUIET_VOTES)
 *         printf("n2 has voted %" PRIu64 " times\n", why.count);
 *
 * A trace does not show that a timer is restarted, and engines differ in what restarts it.  The
 * thesis names a leader's message and a granted vote (3.4), and etcd adds every new term.  So a
 * reason is given only if its events are never further apart than the node's longest election
 * timeout, and if the reasons before it in this list do not suffice.  Refusals count only if a
 * timer that they restart could well have stayed quiet.  Otherwise it has probably stopped. */
#ifndef TRACES_MODEL_ELECTIONS_QUIET_TIMERS_H
#define TRACES_MODEL_ELECTIONS_QUIET_TIMERS_H
#include "traces/model/elections/elections.h"

typedef enum trace_quiet_reason {
    TRACE_QUIET_LEADER,   /* it still hears a node that leads */
    TRACE_QUIET_VOTES,    /* it has given its vote */
    TRACE_QUIET_REFUSALS, /* it has also entered the terms of candidates that it refused */
    TRACE_QUIET_NOT_DUE,  /* its longest timeout has not passed yet */
    TRACE_QUIET_UNEXPLAINED,
} trace_quiet_reason;

typedef struct trace_quiet_timer {
    trace_quiet_reason reason;
    sim_set senders;          /* the leader, or the candidates */
    uint64_t count;           /* of the votes, or of the refusals */
    const trace_event *shown; /* the first of these, or the leader's latest message */
} trace_quiet_timer;

/* For a node that runs, and about the time after event `since`, which may be 0. */
trace_quiet_timer trace_why_timer_is_quiet(const trace_elections *a, sim_id node,
                                           uint64_t since);

#endif
