/* transit.c - see transit.h. */
#include "traces/model/transit.h"
#include "traces/model/connections.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/node_options.h"
#include "traces/model/rules.h"
#include "traces/model/sites.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

enum { HOLDS_MAX = 64 }; /* the latest ones on a link, which are examined */

typedef struct question {
    const trace_model *m;
    const trace *t;
    const trace_event *send, *now;
    uint64_t id; /* of the copy */
    sim_id from, to;
} question;

/* What the events about one copy say up to some moment. */
typedef struct course {
    const trace_event *end, *hold, *delay;
} course;

/* The hold of a delayed message repeats its time, so only its command tells it from a delay. */
static bool is_hold_of_delayed(const trace_model *m, const trace_event *e)
{
    return trace_verb(trace_event_numbered(trace_model_trace(m), e->cause)) == SIM_VERB_HOLD;
}

static course course_of(const trace_model *m, const trace_event *send, uint64_t id,
                        const trace_event *now)
{
    course c = {0};
    for (const trace_event *e = event_sequel(m, send); e && e <= now; e = event_sequel(m, e)) {
        const sim_event_data *as = e->as;
        if (e->kind == SIM_EVENT_DUPLICATE &&
            as->message.copy == id) /* it is on the same link */
            c.hold = course_of(m, send, as->message.id, e - 1).hold;
        if (as->message.id != id || e->kind == SIM_EVENT_DUPLICATE)
            continue;
        if (e->kind != SIM_EVENT_HOLD)
            c.end = e;
        else if (as->message.released)
            c.hold = NULL;
        else if (!as->message.due || is_hold_of_delayed(m, e))
            c.hold = e;
        else
            c.delay = e;
    }
    return c;
}

static trace_fault act_on_message(const question *q, const trace_event *e)
{
    return (trace_fault){TRACE_FAULT_OF_MESSAGE, q->from, q->to,
                         .set = q->t->foreign ? NULL : e};
}

static trace_fault fault_then(const question *q, trace_fault_kind kind, sim_id node,
                              sim_id peer, const trace_event *then)
{
    return trace_fault_as_of(trace_model_fault_before(q->m, kind, node, peer, then), q->now);
}

/* ---- TCP ---- */

/* A connection stalls for a fault in either direction. */
static trace_fault fault_of_kind(const question *q, trace_fault_kind kind,
                                 const trace_event *then)
{
    const trace_fault out = fault_then(q, kind, q->from, q->to, then);
    const trace_fault back = fault_then(q, kind, q->to, q->from, then);
    const bool is_back =
        !out.set || (back.set && out.ended && (!back.ended || back.ended > out.ended));
    return is_back ? back : out;
}

/* A later `link` may have lowered the loss, and is not to blame. */
static trace_fault fault_of_stall(const question *q, const trace_stall *stall)
{
    const trace_fault cut = fault_of_kind(q, TRACE_FAULT_CUT, q->now);
    const bool is_by_loss = stall->began->as->connection.why == SIM_CONNECTION_BY_LOSS;
    if (cut.set && (!is_by_loss || !cut.ended || cut.ended > stall->began))
        return cut;
    return fault_of_kind(q, TRACE_FAULT_LOSSY, stall->began);
}

/* The stall's last `waits` before this cut, if the cut ends before that attempt; else NULL. */
static const trace_event *wait_across(const question *q, const trace_stall *stall,
                                      const trace_fault *cut)
{
    const trace_fault *whole =
        trace_model_fault_before(q->m, cut->kind, cut->node, cut->peer, cut->set);
    const event_list *changes = events_of(q->m, q->from, LIST_CHANGES);
    for (size_t i = events_up_to(changes, cut->set);
         whole && whole->ended && i-- && changes->at[i] > stall->began;) {
        const trace_event *e = changes->at[i];
        if (e->kind == SIM_EVENT_CONNECTION && e->as->connection.op == SIM_CONNECTION_WAITS &&
            e->as->connection.stall == stall->began->seq)
            return e->as->connection.retry_us > whole->ended->at_us &&
                           e->as->connection.retry_us >= q->now->at_us
                       ? e
                       : NULL;
    }
    return NULL;
}

static trace_transit stalled(const question *q, const trace_stall *stall)
{
    /* A cut between two attempts changes nothing, so the earlier fault remains the reason. */
    const trace_fault latest = fault_of_stall(q, stall);
    question earlier = *q;
    earlier.now =
        latest.set && latest.set > stall->began ? wait_across(q, stall, &latest) : NULL;
    if (earlier.now) {
        trace_transit found = stalled(&earlier, stall);
        found.until_us = earlier.now->as->connection.retry_us;
        found.dials = earlier.now->as->connection.dials;
        return found;
    }
    const trace_event *waits = trace_stall_wait(stall, q->now->seq);
    const bool is_ahead = waits && waits->as->connection.retry_us >= q->now->at_us;
    return (trace_transit){.state = TRACE_TRANSIT_STALLED,
                           stall->began,
                           latest,
                           is_ahead ? waits->as->connection.retry_us : 0,
                           is_ahead && waits->as->connection.dials};
}

static const trace_event *final_end(const question *q)
{
    return course_of(q->m, q->send, q->id, &q->t->events[q->t->events_n - 1]).end;
}

/* A trace does not say which calls share a connection, but its later events can show it: the
 * message would have arrived before this event, even with a handshake.  NULL: the trace's end.
 */
static bool is_overdue_at(const question *q, const trace_event *e)
{
    e = e ? e : &q->t->events[q->t->events_n - 1];
    const sim_us forth_us = trace_normal_latency(q->m, q->from, q->to).high;
    const sim_us back_us = trace_normal_latency(q->m, q->to, q->from).high;
    const bool is_slow =
        trace_model_fault_at(q->m, TRACE_FAULT_OWN_LATENCY, q->from, q->to, q->send).set ||
        trace_model_fault_at(q->m, TRACE_FAULT_OWN_LATENCY, q->to, q->from, q->send).set;
    if (!is_slow && e->at_us - q->send->at_us > (2 * forth_us) + back_us)
        return true;
    const trace_event *command = e; /* while time stands still, `settle` has passed it by */
    while (command > q->send && command->kind != SIM_EVENT_COMMAND)
        command--;
    return trace_verb(command) == SIM_VERB_SETTLE;
}

/* For a message that is younger than one which is held up until `freed`, or NULL for ever. */
static trace_transit maybe_behind(const question *q, trace_transit ahead,
                                  const trace_event *freed)
{
    const trace_event *end = final_end(q);
    if (end && end->kind == SIM_EVENT_DELIVER && (!freed || end < freed))
        return (trace_transit){.state = TRACE_TRANSIT_FLYING};
    return is_overdue_at(q, end && (!freed || end < freed) ? end : freed)
               ? ahead
               : (trace_transit){.state = TRACE_TRANSIT_UNKNOWN};
}

static trace_transit kept_by_script(const question *q, course c);

static trace_transit behind_hold(const question *q)
{
    const event_list *holds = events_on(q->m, q->from, q->to, LIST_HOLDS);
    const size_t n = events_up_to(holds, q->now);
    for (size_t i = n > HOLDS_MAX ? n - HOLDS_MAX : 0; i < n; i++) {
        question older = *q;
        older.send = trace_send_of(q->t, holds->at[i]);
        older.id = holds->at[i]->as->message.id;
        const course c = course_of(q->m, older.send, older.id, q->now);
        trace_transit ahead = kept_by_script(&older, c);
        if (older.id >= q->id || c.end || ahead.state == TRACE_TRANSIT_FLYING)
            continue;
        ahead.state = TRACE_TRANSIT_BEHIND;
        ahead = maybe_behind(q, ahead, final_end(&older));
        if (ahead.state != TRACE_TRANSIT_FLYING)
            return ahead;
    }
    return (trace_transit){.state = TRACE_TRANSIT_FLYING};
}

/* A retransmission has no event.  It sends the oldest messages on their way, and the stall goes
 * on until they are acknowledged.  So one that arrives during its stall may have left already.
 */
static bool may_have_left(const question *q, const trace_stall *stall)
{
    const trace_event *end = final_end(q);
    if (trace_model_fault_at(q->m, TRACE_FAULT_CUT, q->from, q->to, q->now).set ||
        stalled(q, stall).until_us)
        return false;
    if (trace_model_fault_at(q->m, TRACE_FAULT_PAUSED, q->to, 0, q->now).set)
        return true;
    const bool is_slow =
        trace_model_fault_at(q->m, TRACE_FAULT_OWN_LATENCY, q->from, q->to, q->now).set;
    const trace_event *waits = trace_stall_wait(stall, q->now->seq);
    const bool is_repeated =
        waits && !trace_model_fault_at(q->m, TRACE_FAULT_LOSSY, q->from, q->to, q->now).set;
    return (is_repeated && q->id == stall->began->as->connection.message) ||
           (end && (!stall->ended || end < stall->ended) && !is_slow &&
            end->at_us - q->now->at_us <= trace_normal_latency(q->m, q->from, q->to).high);
}

/* A cut also takes the older messages that were still on the wire into a stall that has begun.
 */
static const trace_stall *own_stall(const question *q)
{
    const trace_stalls *all = trace_model_stalls(q->m);
    const trace_stall *own = trace_stall_of(all, q->send, q->now->seq);
    const trace_fault *cut =
        own ? NULL : trace_model_fault_before(q->m, TRACE_FAULT_CUT, q->from, q->to, q->now);
    if (!cut || cut->set < q->send ||
        trace_model_fault_at(q->m, TRACE_FAULT_PAUSED, q->to, 0, cut->set).set)
        return own;
    own = trace_stall_on_link(all, q->send, UINT64_MAX, q->now->seq);
    return own && own->began < cut->set && !own->began->as->connection.of_call ? own : NULL;
}

static trace_transit kept_by_connection(const question *q)
{
    const trace_stalls *all = trace_model_stalls(q->m);
    const trace_stall *own = own_stall(q);
    if (own)
        return may_have_left(q, own) ? (trace_transit){.state = TRACE_TRANSIT_UNKNOWN}
                                     : stalled(q, own);
    const trace_stall *other = trace_stall_on_link(all, q->send, q->id, q->now->seq);
    const trace_transit found = other ? maybe_behind(q, stalled(q, other), other->ended)
                                      : (trace_transit){.state = TRACE_TRANSIT_FLYING};
    if (found.state != TRACE_TRANSIT_FLYING ||
        trace_model_options(q->m, q->from)->network != SIM_NETWORK_TCP)
        return found;
    return behind_hold(q);
}

sim_set trace_model_stalled_peers(const trace_model *m, sim_id node, uint64_t seq)
{
    return trace_stalled_peers(trace_model_stalls(m), node, seq);
}

/* ---- losses ---- */

/* The drop of a corrupt message has the line that delivered it.  Returns the command that has
 * corrupted it instead, if only one can have. */
static const trace_event *corruption_behind(const question *q, const trace_event *drop)
{
    const trace_event *found = NULL;
    for (const trace_event *e = q->send; e < drop; e++) {
        if (trace_verb(e) != SIM_VERB_CORRUPT)
            continue;
        if (found)
            return drop;
        found = e;
    }
    return found ? found : drop;
}

static trace_fault fault_of_reset(const question *q, const trace_event *drop)
{
    const trace_event *reset = trace_event_numbered(q->t, drop->cause);
    const bool is_reset = drop->as->message.drop == SIM_DROP_RESET && reset &&
                          reset->kind == SIM_EVENT_CONNECTION;
    question before = *q;
    before.now = is_reset ? reset - 1 : drop - 1;
    const trace_stall *own = trace_stall_of(trace_model_stalls(q->m), q->send, before.now->seq);
    const trace_transit waited = own ? stalled(&before, own) : kept_by_connection(&before);
    if (waited.state != TRACE_TRANSIT_STALLED || !waited.fault.set)
        return (trace_fault){0};
    return fault_then(q, waited.fault.kind, waited.fault.node, waited.fault.peer,
                      waited.fault.set);
}

static trace_fault fault_of_loss(const question *q, const trace_event *drop)
{
    switch (drop->as->message.drop) {
    case SIM_DROP_CUT:
        return fault_then(q, TRACE_FAULT_CUT, q->from, q->to, drop);
    case SIM_DROP_LOSSY:
        return fault_then(q, TRACE_FAULT_LOSSY, q->from, q->to, drop);
    case SIM_DROP_CRASHED:
        return fault_then(q, TRACE_FAULT_DOWN, q->to, 0, drop);
    case SIM_DROP_RESET:
    case SIM_DROP_OVERFLOW:
        return fault_of_reset(q, drop);
    case SIM_DROP_CORRUPT:
        return act_on_message(q, corruption_behind(q, drop));
    case SIM_DROP_SCRIPT:
    case SIM_DROP_COUNT:
        break;
    }
    return act_on_message(q, drop);
}

/* ---- the whole ---- */

static trace_transit kept_by_script(const question *q, course c)
{
    if (c.hold) {
        const trace_fault rule = trace_model_hold_at(q->m, q->send, q->id, q->now);
        return (trace_transit){
            .state = TRACE_TRANSIT_HELD, c.hold, rule.set ? rule : act_on_message(q, c.hold)};
    }
    if (c.delay && c.delay->as->message.due > q->now->at_us)
        return (trace_transit){.state = TRACE_TRANSIT_DELAYED,
                               c.delay,
                               act_on_message(q, c.delay),
                               c.delay->as->message.due};
    return (trace_transit){.state = TRACE_TRANSIT_FLYING};
}

static trace_transit transit_of_copy(const trace_model *m, const trace_event *send, uint64_t id,
                                     uint64_t seq)
{
    const trace *t = trace_model_trace(m);
    const sim_message *head = &trace_envelope_of(send)->head;
    const question q = {
        m,  t,          send,    &t->events[(seq < t->events_n ? seq : t->events_n) - 1],
        id, head->from, head->to};
    const course c = course_of(m, send, id, q.now);
    if (c.end && c.end->kind == SIM_EVENT_DELIVER)
        return (trace_transit){.state = TRACE_TRANSIT_ARRIVED, c.end};
    if (c.end)
        return (trace_transit){.state = TRACE_TRANSIT_LOST, c.end, fault_of_loss(&q, c.end)};
    trace_transit found = kept_by_script(&q, c);
    if (found.state == TRACE_TRANSIT_FLYING && q.from && q.to)
        found = kept_by_connection(&q);
    if (found.state != TRACE_TRANSIT_FLYING && found.state != TRACE_TRANSIT_UNKNOWN)
        return found;
    const trace_fault pause = trace_model_fault_at(m, TRACE_FAULT_PAUSED, q.to, 0, q.now);
    if (pause.set)
        return (trace_transit){.state = TRACE_TRANSIT_PAUSED, pause.set, pause};
    const trace_fault slow =
        trace_model_fault_at(m, TRACE_FAULT_OWN_LATENCY, q.from, q.to, send);
    if (slow.set && found.state == TRACE_TRANSIT_FLYING)
        found.fault = fault_then(&q, slow.kind, q.from, q.to, send);
    return found;
}

trace_transit trace_model_transit(const trace_model *m, const trace_event *send, uint64_t seq)
{
    assert(send->kind == SIM_EVENT_SEND && send->seq <= seq);
    trace_transit best = transit_of_copy(m, send, send->as->message.id, seq);
    for (const trace_event *e = event_sequel(m, send); e && e->seq <= seq;
         e = event_sequel(m, e)) {
        if (e->kind != SIM_EVENT_DUPLICATE)
            continue;
        const trace_transit copy = transit_of_copy(m, send, e->as->message.copy, seq);
        const bool has_arrived = best.state == TRACE_TRANSIT_ARRIVED;
        if (copy.state == TRACE_TRANSIT_ARRIVED ? !has_arrived || copy.because < best.because
                                                : best.state == TRACE_TRANSIT_LOST)
            best = copy;
    }
    return best;
}

trace_transit trace_model_transit_of(const trace_model *m, const trace_in_flight *message)
{
    return transit_of_copy(m, message->send, message->id, trace_model_seq(m));
}

trace_fault trace_model_loss(const trace_model *m, const trace_event *drop, uint64_t seq)
{
    assert(drop->kind == SIM_EVENT_DROP);
    return transit_of_copy(m, trace_send_of(trace_model_trace(m), drop), drop->as->message.id,
                           seq > drop->seq ? seq : drop->seq)
        .fault;
}

const trace_event *trace_loss_before_command(const trace *t, const trace_event *command)
{
    static const bool selects[SIM_VERB_COUNT] = {[SIM_VERB_DELIVER] = true,
                                                 [SIM_VERB_DROP] = true,
                                                 [SIM_VERB_DELAY] = true,
                                                 [SIM_VERB_DUPLICATE] = true,
                                                 [SIM_VERB_CORRUPT] = true};
    const char *links = trace_command_on(command), *type = trace_command_messages(t, command);
    if (!selects[trace_verb(command)] || !strstr(links, "->") ||
        !trace_failure_at_line(t, command->line))
        return NULL;
    sim_set to[SIM_NODES_MAX] = {0};
    trace_parse_links(&t->header, links, to);
    for (const trace_event *e = command; e-- > t->events;) {
        const trace_envelope *m = sim_event_is_message(e->kind) ? trace_envelope_of(e) : NULL;
        if (m && m->head.from && sim_has(to[m->head.from - 1], m->head.to) &&
            (!*type || sim_equals(type, m->type)))
            return e->kind == SIM_EVENT_DROP ? e : NULL;
    }
    return NULL;
}
