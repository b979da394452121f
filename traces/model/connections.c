/* connections.c - see connections.h. */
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

static void read_cut(const trace_stalls *all, const trace_event *e)
{
    const sim_set *cut = e->as->links.to;
    for (size_t i = oldest_examined(all->n); cut && i < all->n; i++) {
        trace_stall *s = &all->at[i];
        if (s->waits && !s->ended && !s->cut_again &&
            (sim_has(cut[s->from - 1], s->to) || sim_has(cut[s->to - 1], s->from)))
            s->cut_again = e;
    }
}

static bool holds_data(const trace *t, const trace_event *stalled)
{
    const trace_event *send = stalled->as->connection.of_call
                                  ? trace_message(t, stalled->as->connection.message)
                                  : NULL;
    const trace_envelope *m = send ? trace_envelope_of(send) : NULL;
    return m && !m->reply && (m->rpc == TRACE_RPC_SNAPSHOT || trace_fields_of(m).entries_n);
}

static void read_connection(const trace *t, trace_stalls *all, const trace_event *e)
{
    const sim_event_data *as = e->as;
    const size_t n = begun_until(all, as->connection.stall);
    trace_stall *s =
        n && all->at[n - 1].began->seq == as->connection.stall ? &all->at[n - 1] : NULL;
    if (as->connection.op == SIM_CONNECTION_STALLED) {
        SIM_LIST_ADD(all, (trace_stall){as->connection.from, as->connection.to, .began = e,
                                        .holds_data = holds_data(t, e)});
    } else if (s && as->connection.op == SIM_CONNECTION_WAITS) {
        s->waits = e->cause && e->cause < e->seq ? e : NULL;
        s->cut_again = NULL;
    } else if (s) {
        s->ended = e;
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

static bool lasts(const trace_stall *s, uint64_t seq)
{
    return !s->ended || s->ended->seq > seq;
}

/* is_sure: the stall of a call counts only for the message that has begun it. */
static const trace_stall *find_stall(const trace_stalls *all, const trace_event *send,
                                     uint64_t id, uint64_t seq, bool is_sure)
{
    const sim_message *head = &trace_envelope_of(send)->head;
    const size_t n = begun_until(all, seq);
    for (size_t i = n; i-- > oldest_examined(n);) {
        const trace_stall *s = &all->at[i];
        if (s->from != head->from || s->to != head->to || !lasts(s, seq))
            continue;
        const uint64_t first = s->began->as->connection.message;
        if (is_sure && s->began->as->connection.of_call ? first == id : first <= id)
            return s;
    }
    return NULL;
}

const trace_stall *trace_stall_of(const trace_stalls *all, const trace_event *send,
                                  uint64_t seq)
{
    return find_stall(all, send, send->as->message.id, seq, true);
}

const trace_stall *trace_stall_on_link(const trace_stalls *all, const trace_event *send,
                                       uint64_t id, uint64_t seq)
{
    return find_stall(all, send, id, seq, false);
}

sim_set trace_stalled_peers(const trace_stalls *all, sim_id node, uint64_t seq)
{
    const size_t n = begun_until(all, seq);
    sim_set peers = 0;
    for (size_t i = oldest_examined(n); i < n; i++) {
        const trace_stall *s = &all->at[i];
        if (lasts(s, seq) && (s->from == node || s->to == node))
            peers |= sim_one(s->from == node ? s->to : s->from);
    }
    return peers;
}

const trace_event *trace_stall_wait(const trace_stall *stall, uint64_t seq)
{
    const trace_event *waits = stall->waits;
    if (!waits || waits->seq > seq || (stall->cut_again && stall->cut_again->seq <= seq))
        return NULL;
    const trace_event *end = stall->ended && stall->ended->seq <= seq ? stall->ended : NULL;
    return end && (end->at_us < waits->as->connection.retry_us ||
                   end->as->connection.why == SIM_CONNECTION_BY_HAND)
               ? NULL
               : waits;
}

bool trace_stall_is_told(const trace_stalls *all, const trace_stall *stall)
{
    const trace_event *waits = trace_stall_wait(stall, UINT64_MAX);
    const size_t n = waits ? begun_until(all, waits->seq) : 0;
    for (size_t i = oldest_examined(n); i < n; i++) {
        const trace_stall *s = &all->at[i];
        const trace_event *other = trace_stall_wait(s, UINT64_MAX);
        if (other && other->cause == waits->cause && s->from == stall->from &&
            s->to == stall->to &&
            (s->holds_data != stall->holds_data
                 ? s->holds_data
                 : other->as->connection.retry_us <
                       waits->as->connection.retry_us + (s < stall)))
            return false;
    }
    return waits != NULL;
}
