/* tcp.h - the connections of `option network tcp` (docs/reference/tcp.md).
 *
 * For example, n1 sends into a cut.  The message is not lost, but waits in its *stream*, and so
 * do all later ones.  n1 retransmits at growing intervals, and a heal changes none of these
 * times.  So the link stays silent until the first retransmission after the heal.
 *
 * A stream is one direction of a connection.  Each ordered pair of nodes has one for plain
 * messages (tcp_streams.c).  A call takes a connection with two more, for its request and its
 * reply (tcp_calls.c).  tcp.c chooses between the two.  Others use them through node.h.
 *
 * Bandwidth, congestion control and fast retransmission are deliberately absent.
 *
 * Ownership: everything is the pool's.  A message stays in the network's list while it waits.
 */
#ifndef SIM_NODE_TCP_H
#define SIM_NODE_TCP_H
#include "sim/node/node.h"

/* How long Linux retransmits before it gives a connection up, with tcp_retries2 = 15. */
#define TCP_SILENCE_MAX_US UINT64_C(924600000)

typedef struct tcp_connection tcp_connection;
typedef struct tcp_stream tcp_stream;

/* What a stream tells the connection that it belongs to. */
typedef struct tcp_owner {
    void (*acknowledged)(sim *t, const tcp_stream *s); /* all of its segments */
    void (*reset)(sim *t, tcp_connection *c, sim_connection_why why, uint64_t cause);
} tcp_owner;

typedef struct tcp_timer {
    uint64_t seq; /* of its record in the schedule; 0: it does not run */
    sim_us at;
} tcp_timer;

/* What a sender knows of its unacknowledged segments.  Zero: all are acknowledged. */
typedef struct tcp_sender {
    tcp_timer timer;  /* for the next retry, or for the acknowledgment */
    bool is_answered; /* an acknowledgment is on its way */
    uint32_t unacked, retries;
    uint64_t lost_id; /* the last message of the first lost segment; 0: none was lost */
    sim_us retries_at, gives_up_at;
    uint64_t peer_boots;      /* when the timer began */
    sim_connection_why fault; /* the cut or the loss that has made it wait */
    uint64_t healed;          /* the event that has ended that fault since the last retry */
} tcp_sender;

struct tcp_stream {
    sim_id from, to;
    bool needs_dial;
    uint32_t index;             /* in sim_tcp.streams */
    tcp_connection *connection; /* NULL for plain messages */
    const tcp_owner *owner;     /* the same */
    uint32_t last;              /* the slot of its youngest message; 0: it has none */
    uint32_t waiting;           /* so many of its youngest messages have SIM_HELD_STALLED */
    uint64_t stalled;           /* the event that began its present stall, or 0 */
    tcp_sender sender;
};

/* Where a message stands in its stream. */
typedef struct tcp_place {
    tcp_stream *stream;
    uint32_t ahead, behind; /* slots, or 0 */
} tcp_place;

typedef struct sim_tcp {
    tcp_stream **streams; /* first those for plain messages, by tcp_pair() */
    size_t streams_n, streams_capacity;
    tcp_place *places; /* by slot */
    size_t places_capacity;
    tcp_connection *
        *connections; /* by tcp_pair() of caller and peer: a list, the newest first */
} sim_tcp;

static inline size_t tcp_pair(const sim *t, sim_id from, sim_id to)
{
    return (from - 1U) * (size_t)t->nodes + to - 1U;
}

/* The option reconnect_after, unless it is 0 or the kernel gives up earlier. */
static inline sim_us tcp_patience(const sim *t, sim_us of_kernel)
{
    const sim_us own = t->options.reconnect_after;
    return own && own < of_kernel ? own : of_kernel;
}

/* ---- tcp_streams.c ---- */

tcp_stream *tcp_stream_new(sim *t, sim_id from, sim_id to);
void tcp_stream_send(sim *t, tcp_stream *s, uint32_t slot);
void tcp_stream_remove(sim *t, tcp_stream *s, uint32_t slot);
void tcp_stream_due(sim *t, tcp_stream *s);
/* The sender of a stream of plain messages has crashed, or has resumed. */
void tcp_stream_sender_changed(sim *t, tcp_stream *s, const sim_node *n);
/* The record names this stream, whether the timer is its own or its connection's. */
void tcp_timer_start(sim *t, tcp_timer *timer, const tcp_stream *s, sim_us at);
/* Emits the reset, loses the waiting messages, and forgets all segments.  Returns the event. */
uint64_t tcp_stream_reset(sim *t, tcp_stream *s, sim_connection_why why, uint64_t cause);
/* Sends a segment without a message until it is acknowledged. */
void tcp_stream_signal(sim *t, tcp_stream *s);

/* ---- tcp_calls.c ---- */

/* The stream for this part of a call.  NULL: it is a reply, and its call has ended. */
tcp_stream *tcp_call_stream(sim *t, const sim_message *m, sim_call call);
/* A message of this connection has arrived.  Or it is lost, in the event `lost`. */
void tcp_connection_note(sim *t, tcp_connection *c, const sim_message *m, uint64_t lost);
/* These three act on the connection whose requests travel on `s`, if there is one. */
bool tcp_connection_due(sim *t, const tcp_stream *s, const sim_scheduled *e);
void tcp_connection_end_calls(sim *t, const tcp_stream *s);
void tcp_connection_node_changed(sim *t, const tcp_stream *s, const sim_node *n);

#endif
