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
 * leader's heartbeat is no contact, a reply of an earlier term acknowledges nothing, a restart
 * forgets both, and a lease counts from the sending of a request, not from its reply.
 *
 * All of it comes from messages and options, so a trace of any release has it.  It is what a
 * correct server would know.  What the engine really believes is not in a trace. */
#ifndef TRACES_CONTACTS_H
#define TRACES_CONTACTS_H
#include "sim/options.h"
#include "traces/trace.h"

/* Of a leader's peer, in the leader's term. */
typedef struct trace_peer_contact {
    const trace_event *heard;     /* the latest delivery from it, or NULL */
    const trace_event *confirmed; /* the send of the latest request that it answered, or NULL */
    uint64_t match;               /* the highest index that its replies acknowledge */
    bool match_unknown;           /* it may have replied, but no reply shows an index */
} trace_peer_contact;

typedef enum trace_lease_kind {
    TRACE_LEASE_OFF,     /* the options ask for none */
    TRACE_LEASE_UNKNOWN, /* the messages do not show it */
    TRACE_LEASE_NONE,    /* no quorum has answered the leader; a follower has heard no leader */
    TRACE_LEASE_ALONE,   /* the leader is a quorum by itself */
    TRACE_LEASE_TIMED,   /* see lease_from_us and lease_until_us; it may have ended */
} trace_lease_kind;

typedef struct trace_contacts {
    const trace_event *restart; /* if it has ended the search for a contact; else NULL */
    /* The latest delivery from a leader whose term was not stale, since the server has started.
     * NULL for a leader, or if there is none. */
    const trace_event *leader;
    bool incomplete; /* the trace omits messages, or does not say what they are */
    trace_peer_contact peers[SIM_NODES_MAX + 1]; /* of a leader, by id */
    /* A leader's lease (thesis 6.4.1), or the time for which a follower must not help another
     * leader (4.2.3).  Both are in virtual time, whatever the server's clock shows. */
    trace_lease_kind lease;
    bool lease_reads; /* false: a follower's time only guards against disruptive servers */
    uint64_t lease_from_us, lease_until_us;
} trace_contacts;

/* The server must not be down.  It takes time in proportion to the events so far. */
void trace_model_contacts(const trace_model *m, sim_id node, trace_contacts *out);
/* The latest firing of the timer up to the model's moment, or the first after it; or NULL. */
const trace_event *trace_model_firing(const trace_model *m, sim_id node, sim_timer timer,
                                      bool is_future);
/* The latest command up to event seq that has set this option for one of the servers, or NULL.
 * Unless value is NULL, it is then set to the option's value, which ends at a comma or a NUL.
 */
const trace_event *trace_own_option(const trace *t, uint64_t seq, const char *name,
                                    sim_set servers, const char **value);

#endif
