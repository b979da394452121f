/* transit.c - finds why a message has not arrived at some event (see transit.h).
 *
 * transit_of_copy() asks these questions about one copy of a message, and the first yes wins:
 *   1. Has it been delivered or dropped?
 *   2. Does the scenario hold or delay it?
 *   3. Does TCP keep it: in a stalled connection, or behind a held message?
 *   4. Is its receiver paused?
 * Otherwise it is flying.
 *
 * Only the third is hard, because a message that TCP keeps has no event of its own.  A stall
 * (connections.h) has events, but they name only its first message.  So that part also looks at
 * later events, and says TRACE_TRANSIT_UNKNOWN where those leave a doubt. */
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

typedef struct question { /* where is this copy of a message after the event `now`? */
    const trace_model *m;
    const trace *t;
    const trace_event *send, *now;
    uint64_t id; /* of the copy */
    sim_id from, to;
} question;

/* What the events about one copy say up to some moment.  Each may be NULL. */
typedef struct copy_state {
    const trace_event *end;  /* its delivery or its drop */
    const trace_event *hold; /* that has not been released */
    const trace_event *delay;
} copy_state;

static const trace_transit flying = {.state = TRACE_TRANSIT_FLYING};
static const trace_transit unknown = {.state = TRACE_TRANSIT_UNKNOWN};

/* The hold of a delayed message repeats its time, so only its command tells it from a delay. */
static bool is_hold_of_delayed(const trace_model *m, const trace_event *e)
{
    return trace_verb(trace_event_numbered(trace_model_trace(m), e->cause)) == SIM_VERB_HOLD;
}

static copy_state state_of_copy(const trace_model *m, const trace_event *send, uint64_t id,
                                const trace_event *now)
{
    copy_state state = {0};
    for (const trace_event *e = event_sequel(m, send); e && e <= now; e = event_sequel(m, e)) {
        const sim_event_data *as = e->as;
        if (e->kind == SIM_EVENT_DUPLICATE) {
            if (as->message.copy == id) /* a new copy is held if its original is */
                state.hold = state_of_copy(m, send, as->message.id, e - 1).hold;
            continue;
        }
        if (as->message.id != id)
            continue;
        if (e->kind != SIM_EVENT_HOLD)
            state.end = e;
        else if (as->message.released)
            state.hold = NULL;
        else if (!as->message.due || is_hold_of_delayed(m, e))
            state.hold = e;
        else
            state.delay = e;
    }
    return state;
}

/* A single act on this message, such as a `drop`.  A recording does not say who did it. */
static trace_fault act_on_message(const question *q, const trace_event *e)
{
    return (trace_fault){TRACE_FAULT_OF_MESSAGE, q->from, q->to,
                         .set = q->t->foreign ? NULL : e};
}

/* The latest such fault that was set up to `then`.  It lacks an end that comes after `now`. */
static trace_fault fault_then(const question *q, trace_fault_kind kind, sim_id node,
                              sim_id peer, const trace_event *then)
{
    return trace_fault_as_of(trace_model_fault_before(q->m, kind, node, peer, then), q->now);
}

static bool link_has(const question *q, trace_fault_kind kind, const trace_event *then)
{
    return trace_model_fault_at(q->m, kind, q->from, q->to, then).set != NULL;
}

static bool is_receiver_paused(const question *q, const trace_event *then)
{
    return trace_model_fault_at(q->m, TRACE_FAULT_PAUSED, q->to, 0, then).set != NULL;
}

static trace_transit kept_by_script(const question *q, copy_state state)
{
    if (state.hold) {
        const trace_fault rule = trace_model_hold_at(q->m, q->send, q->id, q->now);
        return (trace_transit){.state = TRACE_TRANSIT_HELD,
                               .because = state.hold,
                               .fault = rule.set ? rule : act_on_message(q, state.hold)};
    }
    if (state.delay && state.delay->as->message.due > q->now->at_us)
        return (trace_transit){.state = TRACE_TRANSIT_DELAYED,
                               .because = state.delay,
                               .fault = act_on_message(q, state.delay),
                               .until_us = state.delay->as->message.due};
    return flying;
}

/* ---- TCP: the reason for a stall ---- */

/* A connection stalls for a fault in either direction.  Of two, the one that ends later counts.
 */
static trace_fault fault_either_way(const question *q, trace_fault_kind kind,
                                    const trace_event *then)
{
    const trace_fault out = fault_then(q, kind, q->from, q->to, then);
    const trace_fault back = fault_then(q, kind, q->to, q->from, then);
    if (!out.set)
        return back;
    const bool back_ends_later =
        back.set && out.ended && (!back.ended || back.ended > out.ended);
    return back_ends_later ? back : out;
}

/* The latest cut, unless loss began the stall and that cut was over by then.  The loss is that
 * at the stall's beginning: a later `link` may have lowered it, and is not to blame. */
static trace_fault fault_of_stall(const question *q, const trace_stall *stall)
{
    const trace_fault cut = fault_either_way(q, TRACE_FAULT_CUT, q->now);
    const bool is_by_loss = stall->began->as->connection.why == SIM_CONNECTION_BY_LOSS;
    const bool is_cut_over = cut.ended && cut.ended <= stall->began;
    if (cut.set && !(is_by_loss && is_cut_over))
        return cut;
    return fault_either_way(q, TRACE_FAULT_LOSSY, stall->began);
}

/* The stall's last event `waits` up to this one, or NULL. */
static const trace_event *last_wait_until(const question *q, const trace_stall *stall,
                                          const trace_event *until)
{
    const event_list *changes = events_of(q->m, q->from, LIST_CHANGES);
    for (size_t i = events_up_to(changes, until); i--;) {
        const trace_event *e = changes->at[i];
        if (e <= stall->began)
            break;
        if (e->kind == SIM_EVENT_CONNECTION && e->as->connection.op == SIM_CONNECTION_WAITS &&
            e->as->connection.stall == stall->began->seq)
            return e;
    }
    return NULL;
}

/* A cut changes nothing if it begins and ends while the connection waits for its next attempt.
 * Returns the event `waits` that has announced that attempt, if it is still to come; else NULL.
 */
static const trace_event *wait_that_spans(const question *q, const trace_stall *stall,
                                          const trace_fault *cut)
{
    /* `cut` lacks an end that comes after `now`, but this has it. */
    const trace_fault *whole =
        trace_model_fault_before(q->m, cut->kind, cut->node, cut->peer, cut->set);
    if (!whole || !whole->ended)
        return NULL;
    const trace_event *waits = last_wait_until(q, stall, cut->set);
    if (!waits)
        return NULL;
    const sim_us attempt_us = waits->as->connection.retry_us;
    return attempt_us > whole->ended->at_us && attempt_us >= q->now->at_us ? waits : NULL;
}

static trace_transit with_attempt(trace_transit stalled, const trace_event *waits)
{
    stalled.until_us = waits->as->connection.retry_us;
    stalled.dials = waits->as->connection.dials;
    return stalled;
}

/* The answer for a message in this stall: the fault to blame, and the next attempt if known. */
static trace_transit stalled_in(const question *q, const trace_stall *stall)
{
    const trace_fault latest = fault_of_stall(q, stall);
    const bool came_during_stall = latest.set && latest.set > stall->began;
    const trace_event *earlier_wait =
        came_during_stall ? wait_that_spans(q, stall, &latest) : NULL;
    if (earlier_wait) { /* the latest fault has changed nothing, so ask as of before it */
        question earlier = *q;
        earlier.now = earlier_wait;
        return with_attempt(stalled_in(&earlier, stall), earlier_wait);
    }
    const trace_transit found = {
        .state = TRACE_TRANSIT_STALLED, .because = stall->began, .fault = latest};
    const trace_event *waits = trace_stall_wait(stall, q->now->seq);
    const bool is_attempt_to_come = waits && waits->as->connection.retry_us >= q->now->at_us;
    return is_attempt_to_come ? with_attempt(found, waits) : found;
}

/* ---- TCP: whether a message waits behind another ---- */

static const trace_event *last_event(const trace *t)
{
    return &t->events[t->events_n - 1];
}

/* The copy's delivery or drop, even if it comes after `now`; or NULL. */
static const trace_event *final_end(const question *q)
{
    return state_of_copy(q->m, q->send, q->id, last_event(q->t)).end;
}

/* Whether the message would surely have arrived before this event if nothing had kept it, even
 * if it needed a handshake first. */
static bool is_overdue_at(const question *q, const trace_event *e)
{
    const sim_us forth_us = trace_normal_latency(q->m, q->from, q->to).high;
    const sim_us back_us = trace_normal_latency(q->m, q->to, q->from).high;
    const bool is_slow =
        link_has(q, TRACE_FAULT_OWN_LATENCY, q->send) ||
        trace_model_fault_at(q->m, TRACE_FAULT_OWN_LATENCY, q->to, q->from, q->send).set;
    if (!is_slow && e->at_us - q->send->at_us > (2 * forth_us) + back_us)
        return true;
    /* While time stands still, it is overdue once `settle` has passed it by. */
    const trace_event *command = e;
    while (command > q->send && command->kind != SIM_EVENT_COMMAND)
        command--;
    return trace_verb(command) == SIM_VERB_SETTLE;
}

/* An older message on the link is kept until the event `freed`, or for ever if that is NULL.  A
 * trace does not say which calls share a connection, but the fate of ours can show it.  If it
 * is delivered first, it was not behind.  If it becomes overdue while both wait, it was, and
 * the answer is `behind`. */
static trace_transit maybe_behind(const question *q, trace_transit behind,
                                  const trace_event *freed)
{
    const trace_event *end = final_end(q);
    const bool ends_first = end && (!freed || end < freed);
    if (ends_first && end->kind == SIM_EVENT_DELIVER)
        return flying;
    const trace_event *both_wait_until = ends_first ? end : freed;
    if (!both_wait_until)
        both_wait_until = last_event(q->t);
    return is_overdue_at(q, both_wait_until) ? behind : unknown;
}

/* TCP keeps the order, so a message waits behind an older one that the scenario keeps. */
static trace_transit behind_hold(const question *q)
{
    const event_list *holds = events_on(q->m, q->from, q->to, LIST_HOLDS);
    const size_t n = events_up_to(holds, q->now);
    for (size_t i = n > HOLDS_MAX ? n - HOLDS_MAX : 0; i < n; i++) {
        question older = *q;
        older.send = trace_send_of(q->t, holds->at[i]);
        older.id = holds->at[i]->as->message.id;
        if (older.id >= q->id)
            continue;
        const copy_state state = state_of_copy(q->m, older.send, older.id, q->now);
        trace_transit behind = kept_by_script(&older, state);
        if (state.end || behind.state == TRACE_TRANSIT_FLYING)
            continue;
        behind.state = TRACE_TRANSIT_BEHIND;
        const trace_transit found = maybe_behind(q, behind, final_end(&older));
        if (found.state != TRACE_TRANSIT_FLYING)
            return found;
    }
    return flying;
}

/* ---- TCP: whether a message is in a stall ---- */

/* A retransmission sends the oldest messages on their way.  If others still wait, the stall
 * goes on, and no event shows it.  So a message of a stall may have left it already. */
static bool may_have_left(const question *q, const trace_stall *stall)
{
    if (link_has(q, TRACE_FAULT_CUT, q->now) || stalled_in(q, stall).until_us)
        return false; /* nothing gets through, or the next attempt is still to come */
    if (is_receiver_paused(q, q->now))
        return true; /* no delivery would show it */

    /* The attempt is past, and no loss can have hit it.  It has sent the stall's first message.
     */
    const bool was_sent_again =
        trace_stall_wait(stall, q->now->seq) && !link_has(q, TRACE_FAULT_LOSSY, q->now);
    if (was_sent_again && q->id == stall->began->as->connection.message)
        return true;

    /* If it ends during the stall and within one latency, it may be on the wire now. */
    const trace_event *end = final_end(q);
    const bool ends_during_stall = end && (!stall->ended || end < stall->ended);
    return ends_during_stall && !link_has(q, TRACE_FAULT_OWN_LATENCY, q->now) &&
           end->at_us - q->now->at_us <= trace_normal_latency(q->m, q->from, q->to).high;
}

/* The stall that has certainly taken this message, or NULL.  It may have left it again. */
static const trace_stall *own_stall(const question *q)
{
    const trace_stalls *all = trace_model_stalls(q->m);
    const trace_stall *own = trace_stall_of(all, q->send, q->now->seq);
    if (own)
        return own;
    /* A cut also takes the older messages that are still on the wire into a stall that has
     * begun. Those for a paused receiver may be off the wire already. */
    const trace_fault *cut =
        trace_model_fault_before(q->m, TRACE_FAULT_CUT, q->from, q->to, q->now);
    if (!cut || cut->set < q->send || is_receiver_paused(q, cut->set))
        return NULL;
    const trace_stall *latest = trace_stall_on_link(all, q->send, UINT64_MAX, q->now->seq);
    if (!latest || latest->began->as->connection.of_call)
        return NULL;
    return latest->began < cut->set ? latest : NULL;
}

static trace_transit kept_by_connection(const question *q)
{
    const trace_stall *own = own_stall(q);
    if (own)
        return may_have_left(q, own) ? unknown : stalled_in(q, own);
    const trace_stall *of_other_call =
        trace_stall_on_link(trace_model_stalls(q->m), q->send, q->id, q->now->seq);
    if (of_other_call) {
        const trace_transit found =
            maybe_behind(q, stalled_in(q, of_other_call), of_other_call->ended);
        if (found.state != TRACE_TRANSIT_FLYING)
            return found;
    }
    const bool is_tcp = trace_model_options(q->m, q->from)->network == SIM_NETWORK_TCP;
    return is_tcp ? behind_hold(q) : flying;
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

/* TCP loses a message when its connection is reset or its buffer overflows.  The fault is the
 * one for which the message was stalled just before. */
static trace_fault fault_of_reset(const question *q, const trace_event *drop)
{
    const trace_event *reset = trace_event_numbered(q->t, drop->cause);
    const bool is_reset = drop->as->message.drop == SIM_DROP_RESET && reset &&
                          reset->kind == SIM_EVENT_CONNECTION;
    question before = *q;
    before.now = is_reset ? reset - 1 : drop - 1;
    const trace_stall *own = trace_stall_of(trace_model_stalls(q->m), q->send, before.now->seq);
    const trace_transit waited = own ? stalled_in(&before, own) : kept_by_connection(&before);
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

static trace_transit transit_of_copy(const trace_model *m, const trace_event *send, uint64_t id,
                                     uint64_t seq)
{
    const trace *t = trace_model_trace(m);
    const sim_message *head = &trace_envelope_of(send)->head;
    const question q = {.m = m,
                        .t = t,
                        .send = send,
                        .now = seq < t->events_n ? &t->events[seq - 1] : last_event(t),
                        .id = id,
                        .from = head->from,
                        .to = head->to};
    const copy_state state = state_of_copy(m, send, id, q.now);
    if (state.end && state.end->kind == SIM_EVENT_DELIVER)
        return (trace_transit){.state = TRACE_TRANSIT_ARRIVED, .because = state.end};
    if (state.end)
        return (trace_transit){.state = TRACE_TRANSIT_LOST,
                               .because = state.end,
                               .fault = fault_of_loss(&q, state.end)};

    trace_transit found = kept_by_script(&q, state);
    if (found.state == TRACE_TRANSIT_FLYING && q.from && q.to)
        found = kept_by_connection(&q);
    if (found.state != TRACE_TRANSIT_FLYING && found.state != TRACE_TRANSIT_UNKNOWN)
        return found;
    const trace_fault pause = trace_model_fault_at(m, TRACE_FAULT_PAUSED, q.to, 0, q.now);
    if (pause.set)
        return (trace_transit){
            .state = TRACE_TRANSIT_PAUSED, .because = pause.set, .fault = pause};
    if (found.state == TRACE_TRANSIT_FLYING && link_has(&q, TRACE_FAULT_OWN_LATENCY, send))
        found.fault = fault_then(&q, TRACE_FAULT_OWN_LATENCY, q.from, q.to, send);
    return found;
}

/* The copy that arrived first has come furthest, and a lost one least far. */
static bool has_come_further(trace_transit copy, trace_transit best)
{
    if (copy.state != TRACE_TRANSIT_ARRIVED)
        return best.state == TRACE_TRANSIT_LOST;
    return best.state != TRACE_TRANSIT_ARRIVED || copy.because < best.because;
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
        if (has_come_further(copy, best))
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
    const trace_event *send = trace_send_of(trace_model_trace(m), drop);
    const uint64_t as_of = seq > drop->seq ? seq : drop->seq;
    return transit_of_copy(m, send, drop->as->message.id, as_of).fault;
}

const trace_event *trace_loss_before_command(const trace *t, const trace_event *command)
{
    static const bool needs_message[SIM_VERB_COUNT] = {[SIM_VERB_DELIVER] = true,
                                                       [SIM_VERB_DROP] = true,
                                                       [SIM_VERB_DELAY] = true,
                                                       [SIM_VERB_DUPLICATE] = true,
                                                       [SIM_VERB_CORRUPT] = true};
    const char *links = trace_command_on(command);
    const char *type = trace_command_messages(t, command);
    if (!needs_message[trace_verb(command)] || !strstr(links, "->") ||
        !trace_failure_at_line(t, command->line))
        return NULL;
    sim_set receivers[SIM_NODES_MAX] = {0}; /* of each sender */
    trace_parse_links(&t->header, links, receivers);
    for (const trace_event *e = command; e-- > t->events;) {
        if (!sim_event_is_message(e->kind))
            continue;
        const trace_envelope *message = trace_envelope_of(e);
        const sim_id from = message->head.from;
        const bool is_on_links = from && sim_has(receivers[from - 1], message->head.to);
        if (is_on_links && (!*type || sim_equals(type, message->type)))
            return e->kind == SIM_EVENT_DROP ? e : NULL;
    }
    return NULL;
}
