/* cycles.c - see cycles.h. Turns are found first, because they contain exchanges.
 * cycle_bands.c then decides which exchanges are counted together. */
#include "traces/faults.h"
#include "traces/model/repeats/cycle_finder.h"

#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"
#include "traces/model/transit.h"

#include <assert.h>
#include <stdlib.h>

enum {
    TURNS_MIN = 3,
    LONG_TURNS_MIN = 2, /* suffice if they have this many steps: */
    LONG_STEPS = 20,
    RHYTHM_MIN = 3,
    FORMS_AT_FIRST = 64,
};

uint64_t trace_rhythm_period_us(const trace_rhythm *r)
{
    return r->count < RHYTHM_MIN ? 0 : (r->last->at_us - r->first->at_us) / (r->count - 1);
}

/* ---- what has been seen ---- */

static form *slot_of(const forms *f, uint64_t hash)
{
    size_t i = (size_t)sim_hash_final(hash) & (f->slots_n - 1);
    while (f->slots[i].hash && f->slots[i].hash != hash)
        i = (i + 1) & (f->slots_n - 1);
    return &f->slots[i];
}

/* Adds the form if it is new. The pointer is valid until the next call. */
static form *form_of(forms *f, uint64_t hash)
{
    if (f->used >= f->slots_n / 2) {
        const forms old = *f;
        f->slots_n = old.slots_n ? 2 * old.slots_n : FORMS_AT_FIRST;
        f->slots = sim_alloc(f->slots_n * sizeof *f->slots);
        for (size_t i = 0; i < old.slots_n; i++)
            if (old.slots[i].hash)
                *slot_of(f, old.slots[i].hash) = old.slots[i];
        free(old.slots);
    }
    form *slot = slot_of(f, hash | 1);
    f->used += !slot->hash;
    slot->hash = hash | 1;
    return slot;
}

static bool is_first(forms *f, uint64_t hash)
{
    form *slot = form_of(f, hash);
    const bool first = !slot->epoch;
    slot->epoch = 1;
    return first;
}

static uint64_t mix(uint64_t hash, uint64_t one, uint64_t other)
{
    /* The first argument may be small too, and must not cancel out with the second. */
    return sim_hash_mix(sim_hash_mix(sim_hash_mix(UINT64_MAX, hash), one), other);
}

static uint64_t mix_text(uint64_t hash, const char *text)
{
    return text ? sim_hash_bytes(hash, text, strlen(text)) : hash;
}

/* ---- the search ---- */

static bool is_kept(const finder *f, const trace_event *e)
{
    return trace_is_failure(e) || (f->range->keeps && f->range->keeps(f->range->self, e));
}

static bool is_skipped(const finder *f, const trace_event *e)
{
    return f->range->skips && f->range->skips(f->range->self, e);
}

/* ---- turns ---- */

typedef struct turn {
    trace_cycle_kind kind;
    const trace_event *first;
    bool is_new;
    bool has_work; /* it has a step, or at least ends one of an earlier turn */
    uint64_t steps;
    uint64_t to_clients, to_servers; /* its answers, as a hash and as a set */
} turn;

typedef struct turn_reader {
    turn now;
    uint64_t previous_answers;
    trace_cycle repeats; /* the turns before this one */
    uint64_t repeated_steps;
    bool in_loop;
    uint32_t line, last_line; /* of the script: now, and at the end of the loop */
    uint32_t retries;         /* since the script's last command */
    uint64_t last_request;    /* the highest id */
} turn_reader;

static void count_in_turn(const finder *f, trace_cycle *c, const trace_event *e)
{
    const bool elects = trace_timer_campaigns(f->t, f->range->last, e, false);
    const trace_event *cause = elects && e->cause ? &f->t->events[e->cause - 1] : NULL;
    if (elects)
        trace_campaign_count(f->t, f->range->last, &c->campaigns, e);
    if (elects && trace_verb(cause) != SIM_VERB_TIMEOUT &&
        trace_verb(cause) != SIM_VERB_ELECT && trace_verb(cause) != SIM_VERB_CAMPAIGN)
        trace_campaign_count(f->t, f->range->last, &c->timed_campaigns, e);
    c->attempts += e->kind == SIM_EVENT_REQUEST;
    if (e->kind == SIM_EVENT_TERM && e->as->term.to > c->term)
        c->term = e->as->term.to;
    if (e->kind == SIM_EVENT_RESPONSE) {
        c->first_response = c->first_response ? c->first_response : e;
        c->last_response = e;
    }
    if (e->kind == SIM_EVENT_COMMIT) {
        const uint64_t from = e->as->range.from, to = e->as->range.to;
        c->commit_from = c->commit_to && c->commit_from < from ? c->commit_from : from;
        c->commit_to = c->commit_to > to ? c->commit_to : to;
    }
}

/* The repeats end before the event `end`. */
static void end_repeats(finder *f, turn_reader *r, uint64_t end)
{
    const uint64_t count = r->repeats.rounds.count;
    if (count >= TURNS_MIN || (count >= LONG_TURNS_MIN && r->repeated_steps >= LONG_STEPS)) {
        const uint32_t cycle = add_cycle(f, &r->repeats);
        for (uint64_t seq = r->repeats.rounds.first->seq; seq < end; seq++) {
            if (is_skipped(f, event_at(f, seq)))
                continue;
            count_in_turn(f, &f->out->at[cycle - 1], event_at(f, seq));
            f->out->of[seq - f->range->first] = cycle;
        }
    }
    r->repeats = (trace_cycle){0};
    r->repeated_steps = 0;
}

static void end_turn(finder *f, turn_reader *r)
{
    const turn *now = &r->now;
    assert(now->first);
    const uint64_t answers = now->to_clients + now->to_servers;
    if (now->is_new || now->kind != r->repeats.kind)
        end_repeats(f, r, now->first->seq);
    if (!now->is_new && now->has_work) {
        r->repeats.kind = now->kind;
        r->repeats.answers_differ |= now->steps && answers != r->previous_answers;
        trace_rhythm_add(&r->repeats.rounds, now->first);
        r->repeated_steps += now->steps;
    }
    r->previous_answers = now->steps ? answers : r->previous_answers;
}

static void begin_turn(finder *f, turn_reader *r, const trace_event *e, trace_cycle_kind kind,
                       bool is_new)
{
    end_turn(f, r);
    r->now = (turn){.kind = kind, .first = e, .is_new = is_new};
}

static void read_line(finder *f, turn_reader *r, const trace_event *e)
{
    const bool goes_back = e->line <= r->line;
    if (goes_back)
        r->last_line = r->line;
    if (goes_back || (r->in_loop && e->line > r->last_line) ||
        r->now.kind == TRACE_CYCLE_RETRIES) {
        r->in_loop = goes_back;
        begin_turn(f, r, e, TRACE_CYCLE_LOOP, !goes_back);
    }
    r->line = e->line;
    r->retries = 0;
}

static void find_turn_border(finder *f, turn_reader *r, const trace_event *e)
{
    const bool asks = e->kind == SIM_EVENT_REQUEST;
    const bool asks_again = asks && e->as->request.id <= r->last_request;
    if (e->kind == SIM_EVENT_COMMAND || (asks && !e->line)) /* a recording has no script */
        read_line(f, r, e);
    else if ((!r->in_loop || !e->line) &&
             (asks_again || trace_timer_campaigns(f->t, f->range->last, e, true)) &&
             r->retries++)
        begin_turn(f, r, e, TRACE_CYCLE_RETRIES, false);
    if (asks && !asks_again)
        r->last_request = e->as->request.id;
}

/* The word that tells events of a kind apart in a turn. NULL: the event does not matter. */
static const char *turn_detail(const trace_event *e)
{
    const sim_event_data *as = e->as;
    if (e->kind == SIM_EVENT_SEND)
        return trace_envelope_of(e)->rpc == TRACE_RPC_APPEND ? NULL
                                                             : trace_envelope_of(e)->type;
    if (e->kind == SIM_EVENT_ROLE)
        return sim_role_name(as->role.to);
    if (e->kind == SIM_EVENT_VOTE)
        return as->vote.candidate == e->node_id ? NULL : "";
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        return e->kind == SIM_EVENT_REQUEST ? e->node : sim_status_name(as->request.status);
    if (e->kind == SIM_EVENT_SNAPSHOT || e->kind == SIM_EVENT_NOTE)
        return e->kind == SIM_EVENT_NOTE ? as->text.text : as->snapshot.op;
    if (e->kind == SIM_EVENT_DISK)
        return trace_disk_op(e) == SIM_DISK_OP_SUBMITTED ||
                       trace_disk_op(e) == SIM_DISK_OP_DURABLE
                   ? NULL
                   : as->disk.op;
    if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME)
        return trace_or_empty(as->lifecycle.how);
    if (e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED)
        return as->thread.place;
    return e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_COMMIT ||
                   e->kind == SIM_EVENT_TRUNCATE || e->kind == SIM_EVENT_CONFIG ||
                   e->kind == SIM_EVENT_LOSS
               ? ""
               : NULL;
}

static void read_answer(forms *seen, turn *now, const trace_event *e)
{
    if (e->kind == SIM_EVENT_RESPONSE)
        now->to_clients =
            mix_text(mix(now->to_clients, e->as->request.status, 0), e->as->request.answer);
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    if (!m || !m->reply || m->rpc == TRACE_RPC_SNAPSHOT)
        return;
    if (m->answer != TRACE_YES)
        now->to_servers |= UINT64_C(1) << (m->rpc * 2 + m->answer);
    now->is_new |= is_first(seen, mix(SIM_EVENT_COUNT, m->rpc == TRACE_RPC_APPEND, m->answer));
}

static void read_in_turn(const finder *f, forms *seen, turn *now, const trace_event *e)
{
    const char *detail = turn_detail(e);
    now->is_new |= is_kept(f, e) || (e->kind == SIM_EVENT_NOTE && !e->node_id);
    now->steps += e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP ||
                  e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_REQUEST ||
                  (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL) ||
                  (detail && f->t->foreign);
    now->has_work |= now->steps || e->kind == SIM_EVENT_DISK;
    read_answer(seen, now, e);
    if (!detail)
        return;
    /* Where one election follows another, it does not matter which server wins. */
    const bool any_server = now->kind == TRACE_CYCLE_RETRIES || e->kind == SIM_EVENT_SEND ||
                            e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_RESPONSE ||
                            e->kind == SIM_EVENT_SNAPSHOT;
    const bool first_here = is_first(seen, mix_text(mix(e->kind, e->node_id, 1), detail));
    const bool first_of_all = is_first(seen, mix_text(mix(e->kind, 0, 0), detail));
    now->is_new |= any_server ? first_of_all : first_here;
}

static void find_turns(finder *f)
{
    forms seen = {0};
    turn_reader r = {.now = {.kind = TRACE_CYCLE_LOOP,
                             .first = event_at(f, f->range->first),
                             .is_new = true}};
    for (const trace_event *e = r.now.first; e; e = event_at(f, e->seq + 1)) {
        if (is_skipped(f, e))
            continue;
        find_turn_border(f, &r, e);
        read_in_turn(f, &seen, &r.now, e);
    }
    end_turn(f, &r);
    end_repeats(f, &r, f->range->last + 1);
    free(seen.slots);
}

/* ---- the forms of events in an exchange ---- */

static uint64_t mix_value(uint64_t hash, const trace_value *v)
{
    return mix_text(mix_text(mix(hash, v->number, v->n), v->text), v->n ? v->texts[0] : NULL);
}

/* An engine's other fields may be counters or times, which differ in every round. */
static uint64_t message_form(const trace_event *send)
{
    static const char *const positions[] = {"prev",   "last", "commit",  "match",
                                            "offset", "next", "entries", "conflict"};
    const trace_envelope *m = trace_envelope_of(send);
    uint64_t hash = mix_text(mix(m->answer, m->head.from, m->head.to), m->type);
    for (uint32_t i = 0; i < m->own_n; i++)
        for (size_t k = 0; k < sizeof positions / sizeof *positions; k++)
            if (*m->own[i].name == *positions[k] && strcmp(m->own[i].name, positions[k]) == 0)
                hash = mix_value(hash, &m->own[i]);
    return mix(hash, send->as->message.forged, 0);
}

static bool messages_are_identical(const trace_envelope *a, const trace_envelope *b)
{
    bool same = a->head.term == b->head.term && a->own_n == b->own_n;
    for (uint32_t i = 0; same && i < a->own_n; i++) {
        const trace_value *one = &a->own[i], *other = &b->own[i];
        same = one->number == other->number && one->n == other->n &&
               strcmp(trace_or_empty(one->text), trace_or_empty(other->text)) == 0;
        for (uint32_t k = 0; same && k < one->n; k++)
            same = strcmp(one->texts[k], other->texts[k]) == 0;
    }
    return same;
}

/* 0 for an event that is never a repeat, such as a new role. */
static uint64_t event_form(const finder *f, const trace_event *e)
{
    const sim_event_data *as = e->as;
    const uint64_t hash = mix(e->kind, e->node_id, 0);
    if (sim_event_is_message(e->kind)) {
        const trace_event *send = event_at(f, trace_send_of(f->t, e)->seq);
        return send ? mix_text(mix(hash, note_of(f, send)->message_form, as->message.drop),
                               as->message.ignored)
                    : 0;
    }
    if (e->kind == SIM_EVENT_TIMER)
        return mix_text(mix(hash, as->timer.timer, 0), as->timer.ignored);
    if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE)
        return mix(hash, e->kind == SIM_EVENT_VOTE ? as->vote.candidate : 0, 0);
    if (e->kind == SIM_EVENT_APPEND)
        return mix(hash, as->append.index + as->append.n,
                   as->append.n ? as->append.entries[0].term : 0);
    if (e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_APPLY)
        return mix(hash, e->kind == SIM_EVENT_COMMIT ? as->range.to : as->apply.to, 0);
    if (e->kind == SIM_EVENT_TRUNCATE)
        return mix(hash, as->truncate.index, 0);
    if (e->kind == SIM_EVENT_SNAPSHOT)
        return mix_text(mix(hash, as->snapshot.last.index, as->snapshot.offset),
                        as->snapshot.op);
    return e->kind == SIM_EVENT_DISK && as->disk.write ? mix_text(hash, as->disk.op) : 0;
}

/* Returns the previous event of the same form, or NULL. */
static const trace_event *add_to_series(finder *f, const trace_event *e, bool *is_new)
{
    const uint64_t hash = event_form(f, e);
    *is_new = true;
    if (!hash)
        return NULL;
    trace_cycles *out = f->out;
    form *slot = form_of(&f->seen, hash);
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

/* For the event that is being read. */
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

/* 0: it begins an exchange.  A broadcast does that as a whole, or its label would leave out the
 * servers that do not answer. */
static uint32_t continued_exchange(const finder *f, const trace_event *e, bool was_seen)
{
    const trace_event *parent = note_of(f, e)->parent;
    if (continues_broadcast(f, e))
        return note_of(f, e - 1)->exchange;
    if (!parent || (was_seen && closes_circle(f, e, parent)))
        return 0;
    while (continues_broadcast(f, event_at(f, e->seq + 1)))
        if (closes_circle(f, ++e, parent))
            return 0;
    return note_of(f, parent)->exchange;
}

static uint64_t type_bit(trace_cycles *out, const char *type)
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
    if (!from || !to || e->as->message.forged) {
        x->is_kept = true;
        return;
    }
    trace_model_seek(f->range->model, e->seq);
    const sim_id peer = from == node ? to : from;
    if (trace_model_fault(f->range->model, TRACE_FAULT_PAUSED, to, 0))
        x->paused |= sim_one(to);
    else if (trace_is_sent_into_stall(f->range->model, e))
        x->stalled |= sim_one(peer);
    x->beyond_beating |= !is_heartbeat(x, m);
    x->is_kept |= x->head && !m->reply;
    if (from == node && !m->reply) {
        const uint64_t type = type_bit(f->out, m->type);
        x->is_kept |= !type;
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
    /* A label cannot say that the script moved a message. */
    x->is_kept |= (note->fate && note->fate->kind == SIM_EVENT_HOLD) ||
                  e->kind == SIM_EVENT_DUPLICATE || (holds && e->as->message.due) ||
                  (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT);
    x->beyond_beating |= holds || (x->head && !is_heartbeat(x, trace_envelope_of(e)));
    note->fate = note->fate ? note->fate : e;
}

/* The first heartbeat that the script asks a server for is meant to be seen. */
static bool is_requested_example(finder *f, const trace_event *e)
{
    if (e->kind != SIM_EVENT_TIMER || !e->cause || !e->node_id ||
        sim_has(f->has_example, e->node_id) ||
        trace_verb(&f->t->events[e->cause - 1]) != SIM_VERB_HEARTBEAT)
        return false;
    f->has_example |= sim_one(e->node_id);
    return !e->as->timer.ignored;
}

/* Whether the event comes too late to be told with the beginning of its exchange. */
static bool begins_tail(const finder *f, const exchange *x, const trace_event *e)
{
    return f->unrepeatable > x->first->seq && !is_prompt(x, e) && !continues_broadcast(f, e);
}

static void read_in_exchange(finder *f, const trace_event *e)
{
    event_note *note = note_of(f, e);
    note->message_form = e->kind == SIM_EVENT_SEND ? message_form(e) : 0;
    bool is_new;
    const trace_event *previous = add_to_series(f, e, &is_new);
    const trace_event *parent = note->parent = find_parent(f, e);
    assert(!parent || parent->seq < e->seq);
    const uint32_t continued = note->exchange = continued_exchange(f, e, previous != NULL);
    if (!continued || begins_tail(f, &f->exchanges[continued - 1], e)) {
        const bool begins_round = e->kind == SIM_EVENT_TIMER ||
                                  (e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->reply);
        SIM_APPEND(f->exchanges, f->exchanges_n, f->exchanges_capacity,
                   (exchange){.first = e,
                              .head = continued,
                              .is_kept = !continued && (!e->node_id || !begins_round)});
        note->exchange = (uint32_t)f->exchanges_n;
    }
    assert(f->exchanges && note->exchange <= f->exchanges_n);
    exchange *x = &f->exchanges[note->exchange - 1];
    x->events++;
    x->is_new |= is_new;
    x->is_kept |= is_requested_example(f, e) || is_kept(f, e);
    if (e->kind == SIM_EVENT_SEND) {
        read_send(f, x, e);
    } else if (sim_event_is_message(e->kind)) {
        read_fate(f, x, e);
    } else {
        x->beyond_beating |= e != x->first;
        x->is_kept |= x->head != 0;
    }
    x->late = f->late[x->first->node_id];
    if (is_new && !event_form(f, e) && !only_waits(e))
        f->unrepeatable = e->seq;
    f->epoch += e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL;
    f->latest[e->node_id] = e;
}

static bool is_timed_heartbeat(const finder *f, const exchange *x)
{
    const trace_event *e = x->first;
    if (e->kind != SIM_EVENT_TIMER || !x->requests ||
        (e->cause && trace_verb(&f->t->events[e->cause - 1]) == SIM_VERB_HEARTBEAT))
        return false;
    return e->as->timer.timer == SIM_TIMER_HEARTBEAT ||
           (e->as->timer.timer == SIM_TIMER_WAKE && !x->beyond_beating);
}

static bool is_of_turns(const trace_cycle *c)
{
    return c->kind == TRACE_CYCLE_RETRIES || c->kind == TRACE_CYCLE_LOOP;
}

/* Such an event happens long after the rest of its round. */
static bool is_behind_stall(const exchange *x, const trace_event *e)
{
    return (e->node_id && sim_has(x->stalled, e->node_id)) ||
           (x->stalled && e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->head.from &&
            sim_has(x->stalled, trace_envelope_of(e)->head.from));
}

static void describe_rounds(finder *f)
{
    trace_cycles *out = f->out;
    for (uint64_t i = 0; i < out->events_n; i++) {
        if (!out->of[i] || !f->notes[i].exchange)
            continue;
        assert(f->exchanges);
        const exchange *x = &f->exchanges[f->notes[i].exchange - 1];
        trace_cycle *c = &out->at[out->of[i] - 1];
        if (!is_of_turns(c)) {
            out->typical[i] =
                x->first == c->rounds.first && !is_behind_stall(x, event_at(f, out->first + i));
            continue;
        }
        const bool beats = is_timed_heartbeat(f, x);
        c->heartbeats += beats && x->first->seq == out->first + i;
        out->typical[i] = out->first + i < c->rounds.second->seq && !(beats && is_repeat(x));
    }
}

void trace_cycles_find(const trace *t, const trace_cycle_range *range, trace_cycles *out)
{
    assert(range->first > 0 && range->last <= t->events_n);
    *out = (trace_cycles){.first = range->first};
    if (range->last < range->first)
        return;
    out->events_n = range->last - range->first + 1;
    out->of = sim_alloc((size_t)out->events_n * sizeof *out->of);
    finder f = {.t = t, .range = range, .out = out, .epoch = 1};
    f.notes = sim_alloc((size_t)out->events_n * sizeof *f.notes);
    find_turns(&f);
    for (const trace_event *e = event_at(&f, range->first); e; e = event_at(&f, e->seq + 1))
        if ((e->kind != SIM_EVENT_EXPECT || !e->as->expect.passed) && !is_skipped(&f, e))
            read_in_exchange(&f, e);
    cycle_bands_find(&f);
    out->typical = sim_alloc((size_t)out->events_n * sizeof *out->typical);
    describe_rounds(&f);
    free(f.notes);
    free(f.exchanges);
    free(f.seen.slots);
}

void trace_cycles_recount(const trace *t, trace_cycles *c,
                          bool (*shows)(const void *self, const trace_event *e),
                          const void *self)
{
    const trace_cycle_range range = {.first = c->first, .last = c->first + c->events_n - 1};
    const finder f = {.t = t, .range = &range};
    for (size_t i = 0; i < c->n; i++) {
        const trace_cycle *was = &c->at[i];
        if (is_of_turns(was))
            c->at[i] = (trace_cycle){was->kind, was->rounds, .heartbeats = was->heartbeats,
                                     .answers_differ = was->answers_differ};
    }
    for (uint64_t i = 0; i < c->events_n; i++) {
        const trace_event *e = event_at(&f, c->first + i);
        if (c->of[i] && is_of_turns(&c->at[c->of[i] - 1]) && !shows(self, e))
            count_in_turn(&f, &c->at[c->of[i] - 1], e);
    }
}

void trace_cycles_free(trace_cycles *c)
{
    free(c->at);
    free(c->series);
    free(c->of);
    free(c->typical);
    *c = (trace_cycles){0};
}
