/* cycle_exchanges.c - divides the events into exchanges (cycles.h), and notes for each whether
 * it repeats.
 *
 * As a rule, an event joins the exchange of its cause, but a timer or a command begins one.  So
 * a heartbeat timer, its requests, their deliveries and the replies are one exchange.  That is
 * *new* if one of its events has a form that has not been seen since the last crash, cut or the
 * like.  It is *kept* if it has anything that the *label* of a cycle, the sentence that stands
 * for its rounds, could not say. */
#include "sim/membership.h"
#include "traces/faults.h"
#include "traces/model/message_fields.h"
#include "traces/model/repeats/cycle_finder.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/transit.h"

#include <assert.h>

/* ---- the forms of events in an exchange ---- */

static uint64_t mix_value(uint64_t hash, const trace_value *v)
{
    return cycle_mix_text(cycle_mix_text(cycle_mix(hash, v->number, v->n), v->text),
                          v->n ? v->texts[0] : NULL);
}

/* Of a message's fields, only its yes or no and its positions in the log count.  An engine's
 * other fields may be counters or times, which differ in every round. */
static uint64_t message_form(const trace_event *send)
{
    static const char *const positions[] = {"prev",   "last", "commit",  "match",
                                            "offset", "next", "entries", "conflict"};
    const trace_envelope *m = trace_envelope_of(send);
    uint64_t hash = cycle_mix_text(cycle_mix(m->answer, m->head.from, m->head.to), m->type);
    for (uint32_t i = 0; i < m->own_n; i++)
        for (size_t k = 0; k < sizeof positions / sizeof *positions; k++)
            if (*m->own[i].name == *positions[k] && strcmp(m->own[i].name, positions[k]) == 0)
                hash = mix_value(hash, &m->own[i]);
    return cycle_mix(hash, send->as->message.forged, 0);
}

static bool values_are_identical(const trace_value *a, const trace_value *b)
{
    if (a->number != b->number || a->n != b->n ||
        strcmp(trace_or_empty(a->text), trace_or_empty(b->text)) != 0)
        return false;
    for (uint32_t i = 0; i < a->n; i++)
        if (strcmp(a->texts[i], b->texts[i]) != 0)
            return false;
    return true;
}

static bool messages_are_identical(const trace_envelope *a, const trace_envelope *b)
{
    if (a->head.term != b->head.term || a->own_n != b->own_n)
        return false;
    for (uint32_t i = 0; i < a->own_n; i++)
        if (!values_are_identical(&a->own[i], &b->own[i]))
            return false;
    return true;
}

/* 0 for an event that is never a repeat, such as a new role. */
static uint64_t event_form(const finder *f, const trace_event *e)
{
    const sim_event_data *as = e->as;
    const uint64_t hash = cycle_mix(e->kind, e->node_id, 0);
    if (sim_event_is_message(e->kind)) {
        const trace_event *send = event_at(f, trace_send_of(f->t, e)->seq);
        return send ? cycle_mix_text(
                          cycle_mix(hash, note_of(f, send)->message_form, as->message.drop),
                          as->message.ignored)
                    : 0;
    }
    if (e->kind == SIM_EVENT_TIMER)
        return cycle_mix_text(cycle_mix(hash, as->timer.timer, 0), as->timer.ignored);
    if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE)
        return cycle_mix(hash, e->kind == SIM_EVENT_VOTE ? as->vote.candidate : 0, 0);
    if (e->kind == SIM_EVENT_APPEND)
        return cycle_mix(hash, as->append.index + as->append.n,
                         as->append.n ? as->append.entries[0].term : 0);
    if (e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_APPLY)
        return cycle_mix(hash, e->kind == SIM_EVENT_COMMIT ? as->range.to : as->apply.to, 0);
    if (e->kind == SIM_EVENT_TRUNCATE)
        return cycle_mix(hash, as->truncate.index, 0);
    if (e->kind == SIM_EVENT_SNAPSHOT)
        return cycle_mix_text(cycle_mix(hash, as->snapshot.last.index, as->snapshot.offset),
                              as->snapshot.op);
    return e->kind == SIM_EVENT_DISK && as->disk.write ? cycle_mix_text(hash, as->disk.op) : 0;
}

/* Returns the previous event of the same form, or NULL.  *is_new: there is none in this epoch.
 */
static const trace_event *add_to_series(finder *f, const trace_event *e, bool *is_new)
{
    const uint64_t hash = event_form(f, e);
    *is_new = true;
    if (!hash)
        return NULL;
    trace_cycles *out = f->out;
    form *slot = cycle_form_slot(&f->seen, hash);
    *is_new = slot->epoch != f->epoch;
    slot->epoch = f->epoch;
    if (!slot->series) {
        SIM_APPEND(out->series, out->series_n, f->series_capacity,
                   (trace_series){.identical = true});
        slot->series = (uint32_t)out->series_n;
    }
    trace_series *series = &out->series[slot->series - 1];
    const trace_event *previous = series->rhythm.last;
    if (previous && series->identical && sim_event_is_message(e->kind))
        series->identical =
            messages_are_identical(trace_envelope_of(previous), trace_envelope_of(e));
    trace_rhythm_add(&series->rhythm, e);
    return previous;
}

/* ---- exchanges ---- */

/* See event_note.parent.  It must be the event that is being read. */
static const trace_event *find_parent(const finder *f, const trace_event *e)
{
    if (sim_event_is_message(e->kind) && e->kind != SIM_EVENT_SEND)
        return event_at(f, trace_send_of(f->t, e)->seq);
    if (e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_COMMAND)
        return NULL;
    const trace_event *latest = f->latest[e->node_id];
    if (!e->cause && trace_is_recording(f->t)) /* without causes, the time decides */
        return latest && latest->at_us == e->at_us ? latest : NULL;
    return e->cause < e->seq ? event_at(f, e->cause) : NULL;
}

/* Whether a request was caused by an earlier one of the same form, without a timer. */
static bool closes_circle(const finder *f, const trace_event *e, const trace_event *parent)
{
    if (e->kind != SIM_EVENT_SEND || trace_envelope_of(e)->reply || !e->cause)
        return false;
    const uint32_t current = note_of(f, parent)->exchange;
    if (!current)
        return false;
    enum { STEPS_MAX = 1024 };
    const uint64_t wanted = message_form(e);
    for (int i = 0; i < STEPS_MAX && parent && note_of(f, parent)->exchange == current; i++) {
        if (parent->kind == SIM_EVENT_SEND && note_of(f, parent)->message_form == wanted)
            return true;
        parent = parent->cause ? note_of(f, parent)->parent : NULL;
    }
    return false;
}

/* Whether it sends the request of the event before it to a further server. */
static bool continues_broadcast(const finder *f, const trace_event *e)
{
    const trace_event *before = e ? event_at(f, e->seq - 1) : NULL;
    if (!before || e->kind != SIM_EVENT_SEND || before->kind != SIM_EVENT_SEND || !e->cause ||
        e->cause != before->cause || e->node_id != before->node_id)
        return false;
    const trace_envelope *m = trace_envelope_of(e);
    const trace_envelope *other = trace_envelope_of(before);
    return !m->reply && m->head.to != other->head.to && strcmp(m->type, other->type) == 0;
}

/* Returns 1 + the index of the exchange that the event continues, or 0 if it begins one.  A
 * broadcast does that as a whole, or its label would leave out the servers that do not answer.
 */
static uint32_t continued_exchange(const finder *f, const trace_event *e, bool was_seen)
{
    const trace_event *parent = note_of(f, e)->parent;
    if (continues_broadcast(f, e))
        return note_of(f, e - 1)->exchange;
    if (!parent || (was_seen && closes_circle(f, e, parent)))
        return 0;
    for (uint64_t seq = e->seq + 1; continues_broadcast(f, event_at(f, seq)); seq++)
        if (closes_circle(f, event_at(f, seq), parent))
            return 0;
    return note_of(f, parent)->exchange;
}

/* Enters the type into trace_cycles.types, and returns its bit; 0 if there is no room. */
static uint64_t register_type(trace_cycles *out, const char *type)
{
    uint32_t i = 0;
    while (i < TRACE_CYCLE_TYPES_MAX && out->types[i] && strcmp(out->types[i], type) != 0)
        i++;
    if (i == TRACE_CYCLE_TYPES_MAX)
        return 0;
    out->types[i] = type;
    return UINT64_C(1) << i;
}

static bool is_heartbeat(const exchange *x, const trace_envelope *m)
{
    if (m->rpc != TRACE_RPC_APPEND || m->reply)
        return m->rpc == TRACE_RPC_APPEND && m->answer == TRACE_YES;
    /* A recording may omit the entries. */
    const trace_fields fields = trace_fields_of(m);
    return fields.has_entries ? !fields.entries_n : x->first->kind == SIM_EVENT_TIMER;
}

/* One write to a slow disk can release the replies to the requests of several exchanges. */
static bool answers_own_exchange(const finder *f, const trace_event *reply)
{
    const trace_event *request = trace_model_request(f->range->model, reply);
    return request && event_at(f, request->seq) &&
           note_of(f, request)->exchange == note_of(f, reply)->exchange;
}

static void read_send(finder *f, exchange *x, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const sim_id node = x->first->node_id, from = m->head.from, to = m->head.to;
    if (!from || !to || (e->as->message.forged && !trace_is_scripted_refusal(e))) {
        x->is_kept = true; /* it is no ordinary message between two nodes */
        return;
    }
    trace_model_seek(f->range->model, e->seq);
    const sim_id peer = from == node ? to : from;
    if (trace_model_fault(f->range->model, TRACE_FAULT_PAUSED, to, 0))
        x->paused |= sim_one(to);
    else if (trace_is_sent_into_stall(f->range->model, e))
        x->stalled |= sim_one(peer);
    if (!is_heartbeat(x, m))
        x->beyond_beating = true;
    if (x->head && !m->reply)
        x->is_kept = true; /* a tail may only end a round, and this is a new request */
    if (from == node && !m->reply) {
        const uint64_t type = register_type(f->out, m->type);
        if (!type)
            x->is_kept = true; /* no label could name it */
        x->types |= type;
        x->asked |= sim_one(to);
        x->members = sim_members_of(&trace_model_node(f->range->model, node)->members);
        x->requests++;
    } else if (m->reply && !answers_own_exchange(f, e)) {
        f->late[to] |= sim_one(from);
    }
}

/* A delivery, drop, duplicate or hold. */
static void read_fate(finder *f, exchange *x, const trace_event *e)
{
    const trace_event *send = event_at(f, trace_send_of(f->t, e)->seq);
    if (!send)
        return;
    event_note *note = note_of(f, send);
    const bool holds = e->kind == SIM_EVENT_HOLD;
    const bool was_held = note->fate && note->fate->kind == SIM_EVENT_HOLD;
    const bool is_delayed = holds && e->as->message.due;
    if (was_held || is_delayed || e->kind == SIM_EVENT_DUPLICATE ||
        (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT))
        x->is_kept = true; /* a label cannot say that the script moved a message */
    /* A tail may lack the send, at which read_send() has judged the message. */
    if (holds || (x->head && !is_heartbeat(x, trace_envelope_of(e))))
        x->beyond_beating = true;
    if (!note->fate)
        note->fate = e;
}

/* The first heartbeat that the script asks a server for is meant to be seen. */
static void keep_requested_heartbeat(finder *f, exchange *x, const trace_event *e)
{
    if (e->kind != SIM_EVENT_TIMER || !e->cause || !e->node_id ||
        sim_has(f->has_example, e->node_id) ||
        trace_verb(&f->t->events[e->cause - 1]) != SIM_VERB_HEARTBEAT)
        return;
    f->has_example |= sim_one(e->node_id);
    if (!e->as->timer.ignored)
        x->is_kept = true;
}

/* Whether the event comes too late to be told with the beginning of its exchange. */
static bool begins_tail(const finder *f, const exchange *x, const trace_event *e)
{
    return f->unrepeatable > x->first->seq && !is_prompt(x, e) && !continues_broadcast(f, e);
}

/* Puts the event into the exchange that it continues, unless it begins a tail or another new
 * one.  Returns its exchange. */
static exchange *join_exchange(finder *f, const trace_event *e, bool was_seen)
{
    event_note *note = note_of(f, e);
    note->parent = find_parent(f, e);
    assert(!note->parent || note->parent->seq < e->seq);
    const uint32_t continued = continued_exchange(f, e, was_seen);
    note->exchange = continued;
    if (!continued || begins_tail(f, &f->exchanges[continued - 1], e)) {
        /* Only a node's timer or request begins a round that can repeat.  Whatever begins with
         * a command, for example, is shown. */
        const bool begins_round =
            e->node_id && (e->kind == SIM_EVENT_TIMER ||
                           (e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->reply));
        SIM_APPEND(
            f->exchanges, f->exchanges_n, f->exchanges_capacity,
            (exchange){.first = e, .head = continued, .is_kept = !continued && !begins_round});
        note->exchange = (uint32_t)f->exchanges_n;
    }
    assert(f->exchanges && note->exchange <= f->exchanges_n);
    return &f->exchanges[note->exchange - 1];
}

static void read_in_exchange(finder *f, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND)
        note_of(f, e)->message_form = message_form(e);
    bool is_new;
    const trace_event *previous = add_to_series(f, e, &is_new);
    exchange *x = join_exchange(f, e, previous != NULL);
    x->events++;
    if (is_new)
        x->is_new = true;
    keep_requested_heartbeat(f, x, e);
    if (must_be_shown(f, e))
        x->is_kept = true;
    if (e->kind == SIM_EVENT_SEND) {
        read_send(f, x, e);
    } else if (sim_event_is_message(e->kind)) {
        read_fate(f, x, e);
    } else {
        if (e != x->first)
            x->beyond_beating = true;
        if (x->head)
            x->is_kept = true; /* of a tail, a label counts only the messages */
    }
    x->late = f->late[x->first->node_id];
    if (is_new && !event_form(f, e) && !only_waits(e))
        f->unrepeatable = e->seq;
    if (changes_reach(e))
        f->epoch++;
    f->latest[e->node_id] = e;
}

void cycle_exchanges_find(finder *f)
{
    for (const trace_event *e = event_at(f, f->range->first); e; e = event_at(f, e->seq + 1)) {
        const bool is_met_expectation = e->kind == SIM_EVENT_EXPECT && e->as->expect.passed;
        if (!is_met_expectation && !is_skipped(f, e))
            read_in_exchange(f, e);
    }
}
