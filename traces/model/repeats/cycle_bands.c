/* cycle_bands.c - makes cycles of the exchanges that repeat (see cycles.h).
 *
 * Here a *round* is one exchange.  The events are read in their order, and each is either shown
 * or counted in a cycle.  As a rule, an event that is shown closes all cycles, and a round is
 * counted with what has become of it by then.  For example, n1 sends heartbeats, and n3 answers
 * slowly:
 *
 *     heartbeats 1 to 5                  one cycle of five rounds
 *     a write                            is shown, and closes that cycle
 *     n3's answer to heartbeat 5         the *end* of an earlier round
 *
 * The first open cycle that sends requests counts such ends besides its own rounds.  If there
 * is none, they get a cycle of the kind ENDS, or are shown if they are too few.
 *
 * Whether an event is shown depends on the cycles too, since a single round is none, unless it
 * is an idle timer.  So the *reading* is repeated, and shows more each time, until nothing
 * changes.
 *
 * As in trace_cycles.of, a cycle's *number* is 1 + its index, and 0 is none. */
#include "traces/model/repeats/cycle_finder.h"

#include <stdlib.h>

enum {
    ROUNDS_MIN = 2,         /* a single repeat is shorter than its label */
    EARLIER_ROUNDS_MIN = 3, /* for a cycle of nothing but their ends */
    /* Where rounds overlap, each one that is shown whole interrupts the next.  After so many
     * readings, a label says what is still in flight instead. */
    READINGS_FOR_WHOLE_ROUNDS = 3,
};

typedef enum showing { /* how much of a round is shown, in ascending order; see is_shown() */
                       SHOWS_NOTHING,
                       SHOWS_BEGINNING, /* its first event; the others may be counted as ends */
                       SHOWS_PROMPT,    /* also all that follows promptly */
                       SHOWS_ALL,
} showing;

typedef struct round_state {
    showing shows;
    /* The rest belongs to the present reading.  A round is shown only from the next one on, or
     * overlapping rounds would interrupt each other for ever. */
    showing will_show;
    uint32_t cycle;      /* the number of the cycle in which it has begun */
    uint32_t counted_in; /* the latest cycle that counts its end as that of an earlier round */
    uint32_t answers;
    sim_set owing; /* they have the request, and have sent no answer */
    sim_set heard, refusers, held_to, held_from, flying_to, flying_from; /* as in trace_cycle */
    sim_set lost_to, lost_from;                                          /* likewise */
} round_state;

typedef struct reading {
    finder *f;
    round_state *rounds;     /* like f->exchanges */
    size_t turn_cycles_n;    /* the first cycles, which are known already */
    bool keeps_rounds_whole; /* it is one of the first READINGS_FOR_WHOLE_ROUNDS */
    bool has_changed;
    size_t closed_n;     /* the first cycles are closed, and the others are open */
    uint64_t open_since; /* the seq of the event that has closed them */
    uint32_t
        collector; /* the number of the open cycle that counts the ends of earlier rounds */
} reading;

static bool is_open(const reading *r, uint32_t cycle)
{
    return cycle > r->closed_n;
}

static bool is_of_exchanges(const reading *r, uint32_t cycle)
{
    return cycle > r->turn_cycles_n;
}

/* Whether the ends are counted by a cycle that has rounds of its own. */
static bool collector_has_rounds(const reading *r)
{
    return r->collector && r->f->out->at[r->collector - 1].kind != TRACE_CYCLE_ENDS;
}

/* For a round that turns out to be single or interrupted. */
static void show_in_next_reading(reading *r, round_state *round)
{
    round->will_show = r->keeps_rounds_whole ? SHOWS_PROMPT : SHOWS_BEGINNING;
    if (round->shows < round->will_show)
        r->has_changed = true;
}

/* ---- the rounds of a cycle ---- */

/* Whether the same node begins the exchange in the same way as the cycle's rounds.  Without any
 * request, it must be the same timer, ignored for the same reason. */
static bool belongs_to(const trace_cycle *c, const exchange *x)
{
    const trace_event *first = c->rounds.first;
    if (c->kind != kind_of(x) || c->node != x->first->node_id || c->types != x->types ||
        first->kind != x->first->kind)
        return false;
    return c->types || (first->kind == SIM_EVENT_TIMER &&
                        first->as->timer.timer == x->first->as->timer.timer &&
                        strcmp(trace_or_empty(first->as->timer.ignored),
                               trace_or_empty(x->first->as->timer.ignored)) == 0);
}

/* Adds the round to the open cycle that it belongs to, or to a new one. */
static void begin_round(reading *r, const exchange *x, round_state *round)
{
    trace_cycles *out = r->f->out;
    size_t i = r->closed_n;
    while (i < out->n && !belongs_to(&out->at[i], x))
        i++;
    if (i == out->n)
        add_cycle(r->f, &(trace_cycle){.kind = kind_of(x),
                                       .node = x->first->node_id,
                                       .types = x->types,
                                       .refusers = ~(sim_set)0,
                                       .all_answered = true});
    trace_rhythm_add(&out->at[i].rounds, x->first);
    round->cycle = (uint32_t)i + 1;
    if (x->types && !collector_has_rounds(r)) /* the first cycle with requests takes the ends */
        r->collector = round->cycle;
}

/* Notes what has become of the messages of a round that `node` has begun.  `until` is the seq
 * of the first event after its cycle. */
static void read_in_round(const finder *f, round_state *round, sim_id node,
                          const trace_event *e, uint64_t until)
{
    if (e->kind != SIM_EVENT_SEND && e->kind != SIM_EVENT_DELIVER)
        return;
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *fate = note_of(f, e)->fate;
    if (e->node_id != node && e->kind == SIM_EVENT_DELIVER)
        round->owing |= sim_one(e->node_id);
    else if (e->node_id != node)
        round->owing &= ~sim_one(e->node_id);
    if (e->kind == SIM_EVENT_SEND && fate && fate->kind == SIM_EVENT_DROP) {
        if (m->head.from == node)
            round->lost_to |= sim_one(m->head.to);
        else
            round->lost_from |= sim_one(m->head.from);
    }
    if (e->kind == SIM_EVENT_SEND && (!fate || fate->seq >= until)) {
        if (m->head.from == node)
            round->flying_to |= sim_one(m->head.to);
        if (m->head.to == node)
            round->flying_from |= sim_one(m->head.from);
    } else if (e->kind == SIM_EVENT_SEND && fate->kind == SIM_EVENT_HOLD) {
        if (m->head.from == node)
            round->held_to |= sim_one(m->head.to);
        else
            round->held_from |= sim_one(m->head.from);
    } else if (e->kind == SIM_EVENT_DELIVER && m->head.to == node) {
        round->heard |= sim_one(m->head.from);
        round->answers++;
        if (m->answer == TRACE_NO && m->rpc != TRACE_RPC_SNAPSHOT) /* that one is "not done" */
            round->refusers |= sim_one(m->head.from);
    }
}

static void count_round(trace_cycle *c, const exchange *x, const round_state *round)
{
    if (x->first == c->rounds.first) {
        c->lost_to = round->lost_to;
        c->lost_from = round->lost_from;
    }
    c->losses_differ |= round->lost_to != c->lost_to || round->lost_from != c->lost_from;
    c->refusers &= round->refusers & ~x->stalled;
    c->all_answered &= round->answers >= x->requests;
    c->heard |= round->heard;
    c->late |= x->late;
    c->paused |= x->paused & x->asked;
    for (sim_id id = 0; (id = sim_next(x->members & ~x->asked & ~sim_one(c->node), id));)
        c->unasked[id]++;
    for (sim_id id = 0; (id = sim_next(x->stalled, id));)
        c->stalled[id]++;
    const sim_set silent = x->asked & ~round->heard & ~x->stalled & ~x->paused;
    for (sim_id id = 0; (id = sim_next(silent, id));) {
        if (sim_has(round->held_to, id))
            c->held_to[id]++;
        else if (sim_has(round->held_from, id))
            c->held_from[id]++;
        else if (sim_has(round->flying_to, id))
            c->flying_to[id]++;
        else if (sim_has(round->flying_from, id))
            c->flying_from[id]++;
        else
            c->unanswered[id]++;
    }
}

/* ---- the ends of earlier rounds ---- */

/* Counts an event of the exchange with this index in the collector, which is added if
 * necessary. */
static void count_end(reading *r, uint32_t index, const trace_event *e)
{
    if (!r->collector)
        r->collector =
            add_cycle(r->f, &(trace_cycle){.kind = TRACE_CYCLE_ENDS,
                                           .rounds = {.first = e, .last = e, .count = 1}});
    trace_cycle *c = &r->f->out->at[r->collector - 1];
    while (r->f->exchanges[index].head) /* a tail is no further round */
        index = r->f->exchanges[index].head - 1;
    if (r->rounds[index].counted_in != r->collector)
        c->earlier.rounds++;
    r->rounds[index].counted_in = r->collector;
    if (e->kind == SIM_EVENT_DROP)
        c->earlier.lost++;
    if (e->kind != SIM_EVENT_DELIVER)
        return;
    const trace_envelope *m = trace_envelope_of(e);
    if (m->reply) {
        c->earlier.answers++;
        c->earlier.answerers |= sim_one(m->head.from);
    } else {
        c->earlier.requests++;
        c->earlier.receivers |= sim_one(m->head.to);
    }
}

/* ---- one reading ---- */

/* Goes through the events of the open cycles, now that they close. */
static void complete_events(reading *r, uint64_t until)
{
    finder *f = r->f;
    for (uint64_t seq = r->open_since; seq < until; seq++) {
        const trace_event *e = event_at(f, seq);
        uint32_t *cycle = &f->out->of[seq - f->out->first];
        if (!is_of_exchanges(r, *cycle))
            continue;
        trace_cycle *c = &f->out->at[*cycle - 1];
        round_state *round = &r->rounds[note_of(f, e)->exchange - 1];
        if (e->kind == SIM_EVENT_TERM && e->as->term.to > c->term)
            c->term = e->as->term.to;
        if (round->cycle == *cycle)
            read_in_round(f, round, c->node, e, until);
        else if (c->kind == TRACE_CYCLE_ENDS && c->earlier.rounds < EARLIER_ROUNDS_MIN)
            *cycle = 0; /* so few ends are shown after all */
    }
}

/* Adds each round of the open cycles to the counts of its cycle. */
static void complete_rounds(reading *r, uint64_t until)
{
    finder *f = r->f;
    for (uint64_t seq = r->open_since; seq < until; seq++) {
        const uint32_t number = f->notes[seq - f->out->first].exchange;
        if (!number)
            continue;
        const exchange *x = &f->exchanges[number - 1];
        round_state *round = &r->rounds[number - 1];
        if (!round->cycle || x->first->seq != seq)
            continue;
        trace_cycle *c = &f->out->at[round->cycle - 1];
        count_round(c, x, round);
        /* A node that still owes its answer counts as late if it answers late elsewhere. */
        c->late |= round->owing & f->late[c->node];
        if (c->kind != TRACE_CYCLE_TIMER && c->rounds.count < ROUNDS_MIN)
            show_in_next_reading(r, round);
    }
}

/* `until` is the seq of the event that closes the open cycles. */
static void close_cycles(reading *r, uint64_t until)
{
    complete_events(r, until);
    complete_rounds(r, until);
    r->closed_n = r->f->out->n;
    r->open_since = until;
    r->collector = 0;
}

static bool is_shown(const reading *r, const exchange *x, showing shows, const trace_event *e)
{
    if (shows == SHOWS_NOTHING)
        return false;
    if (shows == SHOWS_ALL || e == x->first || (shows == SHOWS_PROMPT && is_prompt(x, e)))
        return true;
    /* The rest of the round is shown too, unless an open cycle with requests can count it. */
    return !collector_has_rounds(r);
}

/* Counts an event of the exchange with this index.  Returns the number of its cycle, or 0 if
 * the event is shown instead. */
static uint32_t assign_cycle(reading *r, uint32_t index, const trace_event *e)
{
    const exchange *x = &r->f->exchanges[index];
    round_state *round = &r->rounds[index];
    if (is_shown(r, x, round->shows, e))
        return 0;
    if (e == x->first && !x->head)
        begin_round(r, x, round);
    if (is_open(r, round->cycle))
        return round->cycle;
    /* The event is an end: its round has begun in a cycle that is closed, or in none.  If a
     * shown event has cut through the prompt part of that round, the next reading shows all of
     * that, as long as rounds are kept whole. */
    if (round->cycle && is_prompt(x, e) && r->keeps_rounds_whole)
        show_in_next_reading(r, round);
    count_end(r, index, e);
    return r->collector;
}

static void read_events(reading *r)
{
    finder *f = r->f;
    /* A command that only waits closes the cycles too, but not at once.  First the rounds that
     * are under way get their prompt events. */
    bool is_close_due = false;
    for (const trace_event *e = event_at(f, f->out->first); e; e = event_at(f, e->seq + 1)) {
        const uint32_t number = note_of(f, e)->exchange;
        if (!number)
            continue;
        const bool completes_round =
            is_open(r, r->rounds[number - 1].cycle) && is_prompt(&f->exchanges[number - 1], e);
        if (is_close_due && !only_waits(e) && !completes_round) {
            close_cycles(r, e->seq);
            is_close_due = false;
        }
        uint32_t *cycle = &f->out->of[e->seq - f->out->first];
        if (*cycle && !is_of_exchanges(r, *cycle)) { /* a cycle of turns has it */
            close_cycles(r, e->seq);
            continue;
        }
        *cycle = assign_cycle(r, number - 1, e);
        if (*cycle)
            continue;
        if (only_waits(e))
            is_close_due = true;
        else
            close_cycles(r, e->seq);
    }
    close_cycles(r, f->range->last + 1);
}

/* What is shown whatever the cycles are. */
static void find_shown(const finder *f, round_state *rounds)
{
    const trace_cycles *out = f->out;
    for (size_t i = 0; i < f->exchanges_n; i++) {
        const exchange *x = &f->exchanges[i];
        const bool is_in_cycle_of_turns = out->of[x->first->seq - out->first] != 0;
        if (!is_repeat(x) || (x->head && rounds[x->head - 1].shows == SHOWS_ALL))
            rounds[i].shows = SHOWS_ALL;
        else if (!x->head && is_in_cycle_of_turns) /* for its events after that cycle */
            rounds[i].shows = SHOWS_PROMPT;
    }
    /* So is a round that has only just begun when the range ends, with a message in flight. */
    const trace_event *last = event_at(f, f->range->last);
    for (const trace_event *e = last; e; e = event_at(f, e->seq - 1)) {
        const event_note *note = note_of(f, e);
        if (!note->exchange || e->kind != SIM_EVENT_SEND || note->fate)
            continue;
        const exchange *x = &f->exchanges[note->exchange - 1];
        const bool is_stuck = sim_has(x->paused | x->stalled, trace_envelope_of(e)->head.to);
        if (!x->head && is_prompt(x, last) && !is_stuck)
            rounds[note->exchange - 1].shows = SHOWS_ALL;
    }
}

/* Keeps only how much of each round is shown. */
static void reset_rounds(round_state *rounds, size_t n)
{
    for (round_state *round = rounds; round < rounds + n; round++) {
        const showing shows = round->will_show > round->shows ? round->will_show : round->shows;
        *round = (round_state){.shows = shows};
    }
}

void cycle_bands_find(finder *f)
{
    round_state *rounds = sim_alloc((f->exchanges_n + 1) * sizeof *rounds);
    const size_t turn_cycles_n = f->out->n;
    find_shown(f, rounds);
    for (int readings = 0;; readings++) {
        f->out->n = turn_cycles_n;
        reset_rounds(rounds, f->exchanges_n);
        reading r = {.f = f,
                     .rounds = rounds,
                     .turn_cycles_n = turn_cycles_n,
                     .keeps_rounds_whole = readings < READINGS_FOR_WHOLE_ROUNDS,
                     .closed_n = turn_cycles_n,
                     .open_since = f->out->first};
        read_events(&r);
        if (!r.has_changed)
            break;
    }
    free(rounds);
}
