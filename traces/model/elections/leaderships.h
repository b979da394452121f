/* leaderships.h - who led when in a trace, and what ended each leadership.
 *
 * A killed or isolated leader does not log its end. Its followers' events show it instead. */
#ifndef TRACES_MODEL_LEADERSHIPS_H
#define TRACES_MODEL_LEADERSHIPS_H
#include "traces/trace.h"

enum { TRACE_PROMPT_US = 100000 }; /* within which a server reacts to a message or a timer */

typedef enum trace_ending { /* the comments describe the event `ended` */
                            TRACE_STILL_LEADS,
                            TRACE_STEPPED_DOWN,   /* the leader's `role` */
                            TRACE_SAW_NEWER_TERM, /* the leader enters a higher term */
                            TRACE_STOPPED,        /* its `crash` */
                            TRACE_RESTARTED,      /* its `restart`, without a recorded stop */
                            TRACE_LOST_BY_FOLLOWERS, /* a follower campaigns, enters a higher
                                                        term or reports the loss */
                            TRACE_REPLACED,          /* the beginning of a newer leadership */
                            TRACE_CLUSTER_ENDED, /* the last event before the section of another
                                                    cluster */
} trace_ending;

typedef struct trace_leadership {
    sim_id leader;
    uint64_t term; /* 0: unknown */
    bool indirect; /* only other servers report it */
    bool is_late;  /* taken to be older than the one in office when a line first shows it */
    trace_ending reason;
    const trace_event *began, *ended; /* ended: NULL while it still leads */
    const trace_event *last_seen;     /* the leader's last own event before the end, or NULL */
    const trace_event *resigned; /* its own step-down, stop or restart, also later; or NULL */
    const trace_event *handover; /* its TimeoutNow to its successor, or NULL */
    const trace_event *stopping; /* its note that it shuts down, before the end; or NULL */
    const trace_event *shown;    /* the latest event that shows it as leader */
    uint64_t final_term; /* if `term` is unknown: the term in which a follower lost it, or 0 */
    /* The terms before the line that ends it whose beginning no line shows, or 0.  It may then
     * have ended at any time after `shown`. */
    uint64_t first_skipped, last_skipped;
    bool may_continue; /* after `ended`; only trace_leader_history_of() sets this */
    bool heeded;       /* its successor's own log shows the arrival of `handover` */
} trace_leadership;

/* Whether its first event is its election. Otherwise that lies before the event. */
static inline bool trace_was_elected(const trace_leadership *leadership)
{
    const trace_event *began = leadership->began;
    return began->kind == SIM_EVENT_ROLE && !leadership->indirect &&
           !(began->origin && began->origin->witness) && !*trace_or_empty(began->as->role.why);
}

/* The event before which a leadership belongs. A server names the leader that it has lost just
 * after it begins to campaign, and that leadership precedes the campaign. */
const trace_event *trace_leadership_place(const trace *t, const trace_leadership *leadership);

/* The leaderships up to event seq, in the order of their discovery. The caller frees them. */
trace_leadership *trace_leaderships_until(const trace *t, uint64_t seq, size_t *n);
static inline trace_leadership *trace_leaderships(const trace *t, size_t *n)
{
    return trace_leaderships_until(t, t->events_n, n);
}

#endif
