/* contacts.h - what a server has heard from its leader or its followers, and when its timers
 * have fired, at the model's moment.
 *
 * These facts explain decisions that the table of nodes does not: why a follower refuses a
 * vote, why a leader does not commit, why it answers a read alone.
 *
 *     trace_model_seek(m, 94);
 *     trace_contacts c;
 *     trace_model_contacts(m, n3, &c);
 *     if (c.leader)
 *         printf("n3 heard a leader in event %" PRIu64 "\n", c.leader->seq);
 *
 * The latest delivery, which trace_model_heard() gives, is not enough for that.  A deposed
 * leader's heartbeat is no contact, a reply of an earlier term acknowledges nothing, and a
 * restart forgets both.
 *
 * All of it comes from messages and options, so a trace of any release has it.  It is what a
 * correct server would know.  What the engine really believes is not in a trace. */
#ifndef TRACES_MODEL_ELECTIONS_CONTACTS_H
#define TRACES_MODEL_ELECTIONS_CONTACTS_H
#include "traces/model/elections/leases.h"

/* Of a leader's peer, in the leader's term. */
typedef struct trace_peer_contact {
    const trace_event *heard; /* the latest delivery from it, or NULL */
    uint64_t match;           /* the highest index that its replies acknowledge */
    bool match_unknown;       /* it may have replied, but no reply shows an index */
} trace_peer_contact;

typedef struct trace_contacts {
    const trace_event *restart; /* if it has ended the search for a contact; else NULL */
    /* The latest delivery from a leader whose term was not stale, since the server has started.
     * NULL for a leader, or if there is none. */
    const trace_event *leader;
    bool incomplete; /* the trace omits messages, or does not say what they are */
    trace_peer_contact peers[SIM_NODES_MAX + 1]; /* of a leader, by id */
    /* A leader's lease, or the time for which a follower must not help another leader (thesis
     * 4.2.3). */
    trace_lease lease;
    bool lease_reads; /* false: a follower's time only guards against disruptive servers */
} trace_contacts;

/* The server must not be down.  It takes time in proportion to the events so far. */
void trace_model_contacts(const trace_model *m, sim_id node, trace_contacts *out);
/* The latest firing of the timer up to the model's moment, or the first after it; or NULL. */
const trace_event *trace_model_firing(const trace_model *m, sim_id node, sim_timer timer,
                                      bool is_future);

#endif
