/* cycle_bands.c - makes cycles of the exchanges that repeat; see cycles.h.
 *
 * The events are read in their order.  Each event that is shown ends all cycles, and a round is
 * counted with what has become of it by then.  Whether an event is shown depends on the cycles
 * too, since a single round is none.  So the reading is repeated until nothing changes. */
#include "traces/model/repeats/cycle_finder.h"

#include <stdlib.h>

enum {
    ROUNDS_MIN = 2,         /* a single repeat is shorter than its label */
    EARLIER_ROUNDS_MIN = 3, /* for a cycle of nothing but their ends */
    /* Where rounds overlap, each one that is shown whole interrupts the next.  After so many
     * readings, a label says what is still in flight instead. */
    READINGS_FOR_WHOLE_ROUNDS = 3,
};

typedef enum showing {
    SHOWS_NOTHING,
    SHOWS_BEGINNING, /* of a round; its other events may be counted, as those of a tail are */
    SHOWS_PROMPT,    /* the same for all that follows promptly */
    SHOWS_ALL,
} showing;

typedef struct round_state {
    showing shows;
    /* Of the present reading. */
    showing
        will_show;  /* not at once, or overlapping rounds would interrupt each other for ever */
    uint32_t cycle; /* as in trace_cycles.of */
    uint32_t counted_in; /* the latest cycle that counts its end as that of an earlier round */
    uint32_t answers;
    sim_set owing; /* they have the request, and have sent no answer */
    sim_set heard, refusers, held_to, held_from, flying_to, flying_from;
} round_state;

typedef struct reading {
    finder *f;
    round_state *rounds; /* like f->exchanges */
    size_t turns_n;      /* the first cycles, which are known already */
    showing of_single;   /* for a round that turns out to be single or interrupted */
    bool has_changed;
    size_t open;         /* the index of the first cycle that no shown event has ended */
    uint64_t open_since; /* the seq of that event */
    uint32_t host;       /* the open cycle that counts the ends of earlier rounds, or 0 */
} reading;

static void show(reading *r, round_state *round)
{
    r->has_changed |= round->shows < r->of_single;
    round->will_show = r->of_single;
}

/* ---- the rounds of a cycle ---- */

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

static void begin_round(reading *r, const exchange *x, round_state *round)
{
    trace_cycles *out = r->f->out;
    size_t i = r->open;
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
    if (x->types && (!r->host || out->at[r->host - 1].kind == TRACE_CYCLE_ENDS))
        r->host = round->cycle;
}

/* `end`: the seq of the first event after its cycle. */
static void read_in_round(const finder *f, round_state *round, sim_id node,
                          const trace_event *e, uint64_t end)
{
    if (e->kind != SIM_EVENT_SEND && e->kind != SIM_EVENT_DELIVER)
        return;
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *fate = note_of(f, e)->fate;
    if (e->node_id != node)
        round->owing = e->kind == SIM_EVENT_DELIVER ? round->owing | sim_one(e->node_id)
                                                    : round->owing & ~sim_one(e->node_id);
    if (e->kind == SIM_EVENT_SEND && (!fate || fate->seq >= end)) {
        round->flying_to |= m->head.from == node ? sim_one(m->head.to) : 0;
        round->flying_from |= m->head.to == node ? sim_one(m->head.from) : 0;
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
        uint64_t *rounds = sim_has(round->held_to, id)       ? c->held_to
                           : sim_has(round->held_from, id)   ? c->held_from
                           : sim_has(round->flying_to, id)   ? c->flying_to
                           : sim_has(round->flying_from, id) ? c->flying_from
                                                             : c->unanswered;
        rounds[id]++;
    }
}

/* ---- the ends of earlier rounds ---- */

static void count_end(reading *r, trace_cycle *c, uint32_t index, const trace_event *e)
{
    while (r->f->exchanges[index].head)
        index = r->f->exchanges[index].head - 1;
    c->earlier.rounds += r->rounds[index].counted_in != r->host;
    r->rounds[index].counted_in = r->host;
    c->earlier.lost += e->kind == SIM_EVENT_DROP;
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    if (m && m->reply) {
        c->earlier.answers++;
        c->earlier.answerers |= sim_one(m->head.from);
    } else if (m) {
        c->earlier.requests++;
        c->earlier.receivers |= sim_one(m->head.to);
    }
}

/* ---- one reading ---- */

/* Completes the open cycles.  `end` is the seq of the event that ends them. */
static void end_cycles(reading *r, uint64_t end)
{
    finder *f = r->f;
    trace_cycles *out = f->out;
    for (uint64_t seq = r->open_since; seq < end; seq++) {
        const trace_event *e = event_at(f, seq);
        uint32_t *cycle = &out->of[seq - out->first];
        if (*cycle <= r->turns_n)
            continue;
        trace_cycle *c = &out->at[*cycle - 1];
        round_state *round = &r->rounds[note_of(f, e)->exchange - 1];
        if (e->kind == SIM_EVENT_TERM && e->as->term.to > c->term)
            c->term = e->as->term.to;
        if (round->cycle == *cycle)
            read_in_round(f, round, c->node, e, end);
        else if (c->kind == TRACE_CYCLE_ENDS && c->earlier.rounds < EARLIER_ROUNDS_MIN)
            *cycle = 0;
    }
    for (uint64_t seq = r->open_since; seq < end; seq++) {
        const uint32_t index = f->notes[seq - out->first].exchange;
        round_state *round = index ? &r->rounds[index - 1] : NULL;
        if (!round || !round->cycle || f->exchanges[index - 1].first->seq != seq)
            continue;
        trace_cycle *c = &out->at[round->cycle - 1];
        count_round(c, &f->exchanges[index - 1], round);
        c->late |= round->owing & f->late[c->node];
        if (c->kind != TRACE_CYCLE_TIMER && c->rounds.count < ROUNDS_MIN)
            show(r, round);
    }
    r->open = out->n;
    r->open_since = end;
    r->host = 0;
}

static bool is_shown(const reading *r, const exchange *x, showing shows, const trace_event *e)
{
    if (shows == SHOWS_ALL || (shows && e == x->first))
        return true;
    const bool has_band = r->host && r->f->out->at[r->host - 1].kind != TRACE_CYCLE_ENDS;
    return shows && (!has_band || (shows == SHOWS_PROMPT && is_prompt(x, e)));
}

/* Returns the event's cycle as in trace_cycles.of. */
static uint32_t place_event(reading *r, uint32_t index, const trace_event *e)
{
    const exchange *x = &r->f->exchanges[index];
    round_state *round = &r->rounds[index];
    if (is_shown(r, x, round->shows, e))
        return 0;
    if (e == x->first && !x->head)
        begin_round(r, x, round);
    if (round->cycle > r->open)
        return round->cycle;
    if (round->cycle && is_prompt(x, e) && r->of_single == SHOWS_PROMPT)
        show(r, round);
    if (!r->host)
        r->host = add_cycle(
            r->f, &(trace_cycle){.kind = TRACE_CYCLE_ENDS, .rounds = {e, e, .count = 1}});
    count_end(r, &r->f->out->at[r->host - 1], index, e);
    return r->host;
}

static void read_events(reading *r)
{
    finder *f = r->f;
    trace_cycles *out = f->out;
    bool waits = false; /* the script does, so the cycles end after their prompt events */
    for (const trace_event *e = event_at(f, out->first); e; e = event_at(f, e->seq + 1)) {
        const uint32_t index = note_of(f, e)->exchange;
        uint32_t *cycle = &out->of[e->seq - out->first];
        if (!index)
            continue;
        if (waits && !only_waits(e) &&
            !(r->rounds[index - 1].cycle > r->open && is_prompt(&f->exchanges[index - 1], e))) {
            end_cycles(r, e->seq);
            waits = false;
        }
        const bool is_of_turn = *cycle && *cycle <= r->turns_n;
        *cycle = is_of_turn ? *cycle : place_event(r, index - 1, e);
        if (!*cycle && only_waits(e))
            waits = true;
        else if (is_of_turn || !*cycle)
            end_cycles(r, e->seq);
    }
    end_cycles(r, f->range->last + 1);
}

/* What is shown whatever the cycles are. */
static void find_shown(const finder *f, round_state *rounds)
{
    const trace_cycles *out = f->out;
    for (size_t i = 0; i < f->exchanges_n; i++) {
        const exchange *x = &f->exchanges[i];
        if (!is_repeat(x) || (x->head && rounds[x->head - 1].shows == SHOWS_ALL))
            rounds[i].shows = SHOWS_ALL;
        else if (!x->head && out->of[x->first->seq - out->first]) /* it outlasts a turn */
            rounds[i].shows = SHOWS_PROMPT;
    }
    const trace_event *last = event_at(f, f->range->last);
    for (const trace_event *e = last; e; e = event_at(f, e->seq - 1)) {
        const event_note *note = note_of(f, e);
        const exchange *x = note->exchange ? &f->exchanges[note->exchange - 1] : NULL;
        if (x && e->kind == SIM_EVENT_SEND && !note->fate && !x->head && is_prompt(x, last) &&
            !sim_has(x->paused | x->stalled, trace_envelope_of(e)->head.to))
            rounds[note->exchange - 1].shows = SHOWS_ALL;
    }
}

void cycle_bands_find(finder *f)
{
    round_state *rounds = sim_alloc((f->exchanges_n + 1) * sizeof *rounds);
    const size_t turns_n = f->out->n;
    find_shown(f, rounds);
    reading r = {.has_changed = true};
    for (int i = 0; r.has_changed; i++) {
        r = (reading){f,
                      rounds,
                      turns_n,
                      i < READINGS_FOR_WHOLE_ROUNDS ? SHOWS_PROMPT : SHOWS_BEGINNING,
                      .open = turns_n,
                      .open_since = f->out->first};
        f->out->n = turns_n;
        for (size_t k = 0; k < f->exchanges_n; k++)
            rounds[k] = (round_state){.shows = rounds[k].will_show > rounds[k].shows
                                                   ? rounds[k].will_show
                                                   : rounds[k].shows};
        read_events(&r);
    }
    free(rounds);
}
