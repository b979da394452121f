/* connections.c - collects the stalls of TCP connections from their events (see connections.h).
 *
 *     connection n1 -> n2 stalled    the link is cut, so a stall begins
 *     heal
 *     connection n1 -> n2 waits      the link is back, but the next attempt is only at 6.6s
 *     connection n1 -> n2 resumed    the stall ends
 *
 * The later events name their stall by the seq of the first.  A library that makes calls can
 * have a connection for each, so one link can have many stalls. */
#include "traces/model/connections.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/message_fields.h"

/* A library that makes calls can have thousands of stalls at once.  No question looks at more.
 */
enum { EXAMINED_MAX = 1024 };

/* How many stalls have begun up to this event. */
static size_t begun_until(const trace_stalls *all, uint64_t seq)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, all->n, all->at[low].began->seq <= seq);
    return low;
}

static size_t oldest_examined(size_t n)
{
    return n > EXAMINED_MAX ? n - EXAMINED_MAX : 0;
}

/* During a cut in either direction, the attempt that a stall waits for gets no answer. */
static void read_cut(const trace_stalls *all, const trace_event *e)
{
    const sim_set *cut = e->as->links.to;
    if (!cut)
        return;
    for (size_t i = oldest_examined(all->n); i < all->n; i++) {
        trace_stall *stall = &all->at[i];
        const bool is_cut = sim_has(cut[stall->from - 1], stall->to) ||
                            sim_has(cut[stall->to - 1], stall->from);
        if (is_cut && stall->waits && !stall->ended && !stall->cut_again)
            stall->cut_again = e;
    }
}

/* Whether the stall is that of a call or a pipeline, and its first message is a request with
 * entries or a snapshot. */
static bool holds_data(const trace *t, const trace_event *stalled)
{
    if (!stalled->as->connection.of_call)
        return false;
    const trace_event *send = trace_message(t, stalled->as->connection.message);
    if (!send)
        return false;
    const trace_envelope *message = trace_envelope_of(send);
    return !message->reply &&
           (message->rpc == TRACE_RPC_SNAPSHOT || trace_fields_of(message).entries_n);
}

static trace_stall *stall_begun_by(const trace_stalls *all, uint64_t seq)
{
    const size_t n = begun_until(all, seq);
    return n && all->at[n - 1].began->seq == seq ? &all->at[n - 1] : NULL;
}

static void read_connection(const trace *t, trace_stalls *all, const trace_event *e)
{
    const sim_event_data *as = e->as;
    if (as->connection.op == SIM_CONNECTION_STALLED) {
        SIM_LIST_ADD(all, (trace_stall){as->connection.from, as->connection.to, .began = e,
                                        .holds_data = holds_data(t, e)});
        return;
    }
    trace_stall *stall = stall_begun_by(all, as->connection.stall);
    if (!stall)
        return;
    if (as->connection.op == SIM_CONNECTION_WAITS) {
        const bool names_its_heal = e->cause && e->cause < e->seq;
        stall->waits = names_its_heal ? e : NULL;
        stall->cut_again = NULL;
    } else {
        stall->ended = e;
    }
}

void trace_stalls_read(const trace *t, trace_stalls *out)
{
    *out = (trace_stalls){0};
    for (size_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_CONNECTION && e->as->connection.from && e->as->connection.to)
            read_connection(t, out, e);
        else if (e->kind == SIM_EVENT_PARTITION)
            read_cut(out, e);
    }
}

/* Whether the event, which may be NULL, is at seq or before it. */
static bool has_happened(const trace_event *e, uint64_t seq)
{
    return e && e->seq <= seq;
}

/* The latest stall on the link of `send` that lasts after event seq, and that began with the
 * message `id` or an older one.  With `must_hold_it`, the stall of another call does not count,
 * because that call may have a connection of its own. */
static const trace_stall *find_stall(const trace_stalls *all, const trace_event *send,
                                     uint64_t id, uint64_t seq, bool must_hold_it)
{
    const sim_message *head = &trace_envelope_of(send)->head;
    const size_t n = begun_until(all, seq);
    for (size_t i = n; i-- > oldest_examined(n);) {
        const trace_stall *stall = &all->at[i];
        if (stall->from != head->from || stall->to != head->to ||
            has_happened(stall->ended, seq))
            continue;
        const uint64_t first_id = stall->began->as->connection.message;
        const bool is_of_other_call = stall->began->as->connection.of_call && first_id != id;
        if (first_id <= id && !(must_hold_it && is_of_other_call))
            return stall;
    }
    return NULL;
}

const trace_stall *trace_stall_of(const trace_stalls *all, const trace_event *send,
                                  uint64_t seq)
{
    return find_stall(all, send, send->as->message.id, seq, /*must_hold_it=*/true);
}

const trace_stall *trace_stall_on_link(const trace_stalls *all, const trace_event *send,
                                       uint64_t id, uint64_t seq)
{
    return find_stall(all, send, id, seq, /*must_hold_it=*/false);
}

sim_set trace_stalled_peers(const trace_stalls *all, sim_id node, uint64_t seq)
{
    const size_t n = begun_until(all, seq);
    sim_set peers = 0;
    for (size_t i = oldest_examined(n); i < n; i++) {
        const trace_stall *stall = &all->at[i];
        if (has_happened(stall->ended, seq))
            continue;
        if (stall->from == node)
            peers |= sim_one(stall->to);
        else if (stall->to == node)
            peers |= sim_one(stall->from);
    }
    return peers;
}

const trace_event *trace_stall_wait(const trace_stall *stall, uint64_t seq)
{
    const trace_event *waits = stall->waits;
    if (!has_happened(waits, seq) || has_happened(stall->cut_again, seq))
        return NULL;
    const trace_event *end = stall->ended;
    if (!has_happened(end, seq))
        return waits;
    /* "It retransmits only at 6.6s" is false if something else has ended the stall first. */
    const bool was_cut_short = end->at_us < waits->as->connection.retry_us ||
                               end->as->connection.why == SIM_CONNECTION_BY_HAND;
    return was_cut_short ? NULL : waits;
}

static const trace_event *final_wait(const trace_stall *stall)
{
    return trace_stall_wait(stall, UINT64_MAX);
}

bool trace_stalls_outlast_one_heal(const trace_stall *a, const trace_stall *b)
{
    return a->from == b->from && a->to == b->to && final_wait(a) && final_wait(b) &&
           a->waits->cause == b->waits->cause;
}

/* First the one with data, then the one that tries first, then the older one. */
static bool is_told_before(const trace_stall *a, const trace_stall *b)
{
    if (a->holds_data != b->holds_data)
        return a->holds_data;
    const sim_us a_us = a->waits->as->connection.retry_us;
    const sim_us b_us = b->waits->as->connection.retry_us;
    return a_us != b_us ? a_us < b_us : a < b;
}

bool trace_stall_is_told(const trace_stalls *all, const trace_stall *stall)
{
    if (!final_wait(stall))
        return false;
    const size_t n = begun_until(all, stall->waits->seq);
    for (size_t i = oldest_examined(n); i < n; i++) {
        const trace_stall *rival = &all->at[i];
        if (trace_stalls_outlast_one_heal(rival, stall) && is_told_before(rival, stall))
            return false;
    }
    return true;
}

const trace_event *trace_after_resets(const trace *t, const trace_event *crash)
{
    const trace_event *end = t->events + t->events_n;
    const trace_event *e = crash + 1;
    while (e < end && (e->kind == SIM_EVENT_CONNECTION || e->kind == SIM_EVENT_DROP))
        e++;
    return e;
}
