/* tcp_calls.c - the pool of connections of a library that makes calls.  See tcp.h.
 *
 * A call takes an idle connection to its peer, or dials another, and gets its reply on the same
 * one.  So a stalled call does not hold up the next.  Only the calls of a pipeline share a
 * connection.  When a connection is reset, all of its calls fail. */
#include "sim/node/tcp.h"

#include <string.h>

typedef struct open_call {
    uint64_t number;
    sim_us ends_at;
    bool has_arrived; /* its request, at the peer */
} open_call;

struct tcp_connection {
    tcp_connection *next;
    tcp_stream *requests, *replies;
    open_call *calls; /* the oldest first */
    size_t calls_n, capacity;
    tcp_timer deadline; /* not after the end of the oldest call */
    bool is_open, is_pipeline;
    /* The crash or the lost message of which the caller has yet to learn, or 0. */
    uint64_t broken_by;
    uint64_t reset; /* the event that has closed it; the calls that are left must still fail */
};

/* The connection whose requests travel on this stream, or NULL. */
static tcp_connection *connection_of(const tcp_stream *s)
{
    return s->connection && s->connection->requests == s ? s->connection : NULL;
}

static open_call *find_call(const tcp_connection *c, uint64_t number)
{
    for (size_t i = 0; i < c->calls_n; i++)
        if (c->calls[i].number == number)
            return &c->calls[i];
    return NULL;
}

static void remove_call(tcp_connection *c, open_call *call)
{
    memmove(call, call + 1, (size_t)(c->calls + --c->calls_n - call) * sizeof *call);
}

static void forget_segments(const tcp_connection *c)
{
    c->requests->sender = c->replies->sender = (tcp_sender){0};
}

/* Closes it, and lets its calls fail as soon as their node can take an input. */
static void reset_connection(sim *t, tcp_connection *c, sim_connection_why why, uint64_t cause)
{
    c->is_open = false;
    /* Each stalled stream is reset, and loses its waiting messages.  If none is stalled, open
     * calls still need the event of a reset as the cause of their failure. */
    const bool replies_are_stalled = c->replies->stalled != 0;
    if (replies_are_stalled)
        c->reset = tcp_stream_reset(t, c->replies, why, cause);
    if (c->requests->stalled || (c->calls_n && !replies_are_stalled))
        c->reset = tcp_stream_reset(t, c->requests, why, cause);
    forget_segments(c);
    tcp_timer_start(t, &c->deadline, c->requests, t->now);
}

/* Resets a broken connection once the news of that has reached the caller; see break_off(). */
static void take_acknowledgment(sim *t, const tcp_stream *s)
{
    tcp_connection *c = s->connection;
    if (c->is_open && c->broken_by && s == c->replies)
        reset_connection(t, c, SIM_CONNECTION_BY_PEER, c->broken_by);
}

/* ---- choosing a connection --------------------------------------------------------------- */

static tcp_connection *new_connection(sim *t, sim_id caller, sim_id peer)
{
    static const tcp_owner owner = {take_acknowledgment, reset_connection};
    tcp_connection **first = &t->tcp->connections[tcp_pair(t, caller, peer)];
    tcp_connection *c = sim_pool_alloc(t->pool, sizeof *c);
    c->requests = tcp_stream_new(t, caller, peer);
    c->replies = tcp_stream_new(t, peer, caller);
    c->requests->connection = c->replies->connection = c;
    c->requests->owner = c->replies->owner = &owner;
    c->next = *first;
    return *first = c;
}

/* A pipelined call joins the pipeline that is under way.  Otherwise a call takes an idle open
 * connection, or else dials: on the memory of a closed one, or on a new one. */
static tcp_connection *take_connection(sim *t, const sim_message *m, bool is_pipelined)
{
    tcp_connection *idle = NULL, *closed = NULL;
    tcp_connection *c = t->tcp->connections[tcp_pair(t, m->from, m->to)];
    for (; c; c = c->next) {
        if (is_pipelined && c->is_pipeline && c->is_open && c->calls_n)
            return c;
        if (c->calls_n || c->requests->last || c->replies->last)
            continue; /* it is in use */
        if (!c->is_open) {
            closed = c;
            continue;
        }
        idle = c;
        if (!is_pipelined)
            break;
    }
    c = idle ? idle : closed;
    if (!c)
        c = new_connection(t, m->from, m->to);
    forget_segments(c);
    c->requests->needs_dial = !c->is_open;
    c->is_open = true;
    c->is_pipeline = is_pipelined;
    c->broken_by = 0;
    return c;
}

tcp_stream *tcp_call_stream(sim *t, const sim_message *m, sim_call call)
{
    if (call.is_reply) {
        const tcp_connection *c = t->tcp->connections[tcp_pair(t, m->to, m->from)];
        while (c && !(c->is_open && find_call(c, call.number)))
            c = c->next;
        return c ? c->replies : NULL;
    }
    tcp_connection *c = take_connection(t, m, call.is_pipelined);
    const sim_us ends_at = t->now + tcp_patience(t, TCP_SILENCE_MAX_US);
    c->calls = sim_pool_grow(t->pool, c->calls, &c->capacity, c->calls_n + 1, sizeof *c->calls);
    c->calls[c->calls_n++] = (open_call){.number = call.number, .ends_at = ends_at};
    if (!c->deadline.seq)
        tcp_timer_start(t, &c->deadline, c->requests, ends_at);
    return c->requests;
}

/* ---- the end of a call ------------------------------------------------------------------- */

/* The peer's kernel closes the connection, and that news must cross the network too. */
static void break_off(sim *t, tcp_connection *c, uint64_t cause)
{
    if (!c->broken_by)
        c->broken_by = cause;
    tcp_stream_signal(t, c->replies);
}

void tcp_connection_note(sim *t, tcp_connection *c, const sim_message *m, uint64_t lost)
{
    const sim_call part = t->engine->message_call(m);
    open_call *call = c->is_open ? find_call(c, part.number) : NULL;
    if (!call)
        return;
    if (lost)
        break_off(t, c, lost);
    else if (part.is_reply)
        remove_call(c, call);
    else
        call->has_arrived = true;
    if (!c->calls_n && !c->requests->stalled && !c->replies->stalled) { /* it is idle again */
        forget_segments(c);
        c->is_open = !c->broken_by;
    }
}

void tcp_connection_end_calls(sim *t, const tcp_stream *s)
{
    tcp_connection *c = connection_of(s);
    sim_node *caller = sim_node_at(t, s->from);
    if (!c || !c->calls_n || caller->lifecycle != SIM_UP)
        return;
    if (c->is_open && c->calls->ends_at <= t->now)
        reset_connection(t, c, SIM_CONNECTION_BY_SILENCE, 0);
    /* After the last failure, the library may at once dial this connection again. */
    while (!c->is_open && c->calls_n && caller->lifecycle == SIM_UP && sim_may_move(t, NULL)) {
        const uint64_t number = c->calls->number;
        remove_call(c, c->calls);
        sim_input_failed_call(t, caller, number, c->reset);
    }
}

bool tcp_connection_due(sim *t, const tcp_stream *s, const sim_scheduled *e)
{
    tcp_connection *c = connection_of(s);
    if (!c || c->deadline.seq != e->seq)
        return false;
    c->deadline.seq = 0;
    if (!c->calls_n)
        return false;
    if (c->is_open && c->calls->ends_at > e->at) {
        tcp_timer_start(t, &c->deadline, s, c->calls->ends_at);
        return false;
    }
    if (t->now < e->at)
        t->now = e->at;
    tcp_connection_end_calls(t, s);
    return true;
}

/* The peer has crashed.  An idle connection just closes.  One with calls stays open until the
 * caller hears of the crash. */
static void lose_peer(sim *t, tcp_connection *c, uint64_t crash)
{
    /* The reset loses the waiting replies, and each loss calls tcp_connection_note().  On an
     * open connection, that would take it for another break. */
    c->is_open = false;
    if (c->replies->stalled)
        tcp_stream_reset(t, c->replies, SIM_CONNECTION_BY_CRASH, crash);
    if (!c->calls_n)
        return;
    c->is_open = true;
    /* A request that is still on its way finds out for itself. */
    if (c->calls->has_arrived)
        break_off(t, c, crash);
}

void tcp_connection_node_changed(sim *t, const tcp_stream *s, const sim_node *n)
{
    tcp_connection *c = connection_of(s);
    if (!c)
        return;
    const bool has_crashed = n->lifecycle == SIM_CRASHED;
    const bool is_caller = s->from == n->id;
    if (is_caller && has_crashed) {
        c->calls_n = 0;
        reset_connection(t, c, SIM_CONNECTION_BY_CRASH, n->crash_seq);
    } else if (is_caller && c->calls_n && !c->deadline.seq) {
        tcp_timer_start(t, &c->deadline, s, t->now); /* it has expired during a pause */
    } else if (s->to == n->id && has_crashed && c->is_open) {
        lose_peer(t, c, n->crash_seq);
    }
}
