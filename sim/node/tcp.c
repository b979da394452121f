/* tcp.c - leads a cluster's messages, timers and crashes to their streams and calls. */
#include "sim/node/tcp.h"

static void send_message(sim *t, uint32_t slot, bool forged)
{
    sim_tcp *tcp = t->tcp;
    const sim_in_flight *f = &t->network.slots[slot];
    const sim_message *m = f->message;
    const bool may_call = t->engine->call_failed && t->engine->message_call && !forged;
    const sim_call call = may_call ? t->engine->message_call(m) : (sim_call){0};
    tcp_stream *s =
        call.number ? tcp_call_stream(t, m, call) : tcp->streams[tcp_pair(t, m->from, m->to)];
    tcp->places = sim_pool_grow(t->pool, tcp->places, &tcp->places_capacity, slot + 1,
                                sizeof *tcp->places);
    tcp->places[slot] = (tcp_place){0};
    if (s)
        tcp_stream_send(t, s, slot);
    else
        sim_lose(t, slot, SIM_DROP_RESET, f->event_seq);
}

static void remove_message(sim *t, uint32_t slot, uint64_t lost)
{
    tcp_stream *s = t->tcp->places[slot].stream;
    if (s)
        tcp_stream_remove(t, s, slot);
    if (s && s->connection)
        tcp_connection_note(t, s->connection, t->network.slots[slot].message, lost);
}

static const sim_in_flight *message_ahead(const sim *t, const sim_in_flight *f)
{
    const uint32_t ahead = t->tcp->places[f - t->network.slots].ahead;
    return ahead ? &t->network.slots[ahead] : NULL;
}

static void change_node(sim *t, const sim_node *n)
{
    for (size_t i = 0; i < t->tcp->streams_n; i++) {
        tcp_stream *s = t->tcp->streams[i];
        if (s->connection)
            tcp_connection_node_changed(t, s, n);
        else if (s->from == n->id)
            tcp_stream_sender_changed(t, s, n);
    }
}

void sim_tcp_make(sim *t)
{
    static const sim_carrier carrier = {send_message, remove_message, message_ahead,
                                        change_node};
    t->carrier = &carrier;
    t->tcp = sim_pool_alloc(t->pool, sizeof *t->tcp);
    t->tcp->connections =
        sim_pool_alloc(t->pool, (size_t)t->nodes * t->nodes * sizeof(tcp_connection *));
    t->ordered_links = true;
    /* An engine that makes calls may never send a plain message. */
    for (sim_id from = 1; from <= (sim_id)t->nodes; from++)
        for (sim_id to = 1; to <= (sim_id)t->nodes; to++)
            tcp_stream_new(t, from, to)->needs_dial = t->engine->call_failed != NULL;
}

bool sim_tcp_due(sim *t, const sim_scheduled *e)
{
    tcp_stream *s = t->tcp->streams[e->who];
    if (s->sender.timer.seq != e->seq)
        return tcp_connection_due(t, s, e);
    t->now = t->now < e->at ? e->at : t->now;
    tcp_stream_due(t, s);
    return true;
}

void sim_tcp_hurry(sim *t)
{
    if (!sim_may_move(t, NULL))
        return;
    sim_tcp_recover(t);
    for (size_t i = 0; i < t->tcp->streams_n; i++)
        tcp_connection_end_calls(t, t->tcp->streams[i]);
}
