/* event_lists.h - finds the events about one node, link, message, write or request, without a
 * pass over the trace.
 *
 *     const trace_event *commit = event_after(events_of(m, n1, LIST_COMMITS), request);
 *
 * The lists cover the whole trace, wherever the model is, and live as long as the model.  The
 * first question builds all of them, in linear time. */
#ifndef TRACES_MODEL_EVENT_LISTS_H
#define TRACES_MODEL_EVENT_LISTS_H
#include "traces/trace.h"

typedef struct event_list { /* in the order of the trace */
    const trace_event **at;
    size_t n, capacity;
} event_list;
/* For a list of the caller, who frees `at`. */
void event_list_add(event_list *list, const trace_event *e);

/* Node 0 has the events of all nodes, apart from their writes and TCP stalls. */
typedef enum node_list {
    LIST_STATUS, /* its role changes, or it stops or starts */
    LIST_VICTORIES,
    LIST_APPENDS,
    LIST_COMMITS, /* this and the next eight: that value changes */
    LIST_LAST,
    LIST_DURABLE,
    LIST_TERMS,
    LIST_VOTES,
    LIST_ROLES,
    LIST_SNAPSHOTS,
    LIST_TRANSFERS,
    LIST_MEMBERS,
    LIST_CHUNKS,    /* the chunks of a snapshot that it has received */
    LIST_LIFECYCLE, /* a crash or a restart */
    LIST_REQUESTS,  /* its clients' requests */
    LIST_STORED,    /* what it knows to be on its disk changes */
    LIST_SUPPORT,   /* the deliveries of replies that grant or accept */
    LIST_WRITES,    /* their submissions */
    LIST_CHANGES,   /* a fault or a TCP stall begins or ends on it, or on one of its links */
    NODE_LISTS
} node_list;

typedef enum link_list {
    LIST_CALLS,   /* the sends of a leader, apart from its replies */
    LIST_REPLIES, /* the sends that may answer such a call in the other direction */
    LIST_HOLDS,
    LINK_LISTS
} link_list;

const event_list *events_of(const trace_model *m, sim_id node, node_list which);
const event_list *events_on(const trace_model *m, sim_id from, sim_id to, link_list which);
/* How many events of the list are this one or earlier.  0 for NULL. */
size_t events_up_to(const event_list *list, const trace_event *e);
/* The last one that is this event or earlier, and the first that is later; or NULL. */
const trace_event *event_up_to(const event_list *list, const trace_event *e);
const trace_event *event_after(const event_list *list, const trace_event *e);

/* The node's latest append up to event e that begins at this index or before it, or NULL. */
const trace_event *event_append_of(const trace_model *m, sim_id node, uint64_t index,
                                   const trace_event *e);
/* The latest change of that value up to event e.  Without one, all values are zero. */
const sim_state *event_state_at(const trace_model *m, sim_id node, node_list which,
                                const trace_event *e);

/* The next event about the same message (with its copies), the same write, or the same request
 * (with its retries); or NULL. */
const trace_event *event_sequel(const trace_model *m, const trace_event *e);
/* The send of the first reply that is known to answer this send, or NULL. */
const trace_event *event_reply(const trace_model *m, const trace_event *send);

#endif
