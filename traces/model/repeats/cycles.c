/* cycles.c - finds what repeats in a range of events (see cycles.h).  cycle_finder.h lists the
 * steps.  This file runs them, and picks the events that stand for each cycle. */
#include "traces/model/repeats/cycle_finder.h"

#include <assert.h>
#include <stdlib.h>

enum { RHYTHM_MIN = 3 }; /* occurrences that have a period */

uint64_t trace_rhythm_period_us(const trace_rhythm *r)
{
    return r->count < RHYTHM_MIN ? 0 : (r->last->at_us - r->first->at_us) / (r->count - 1);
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

/* Sets trace_cycles.typical, and counts the heartbeats of the turns. */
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
        if (beats && x->first->seq == out->first + i)
            c->heartbeats++;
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
    cycle_turns_find(&f);
    cycle_exchanges_find(&f);
    cycle_bands_find(&f);
    out->typical = sim_alloc((size_t)out->events_n * sizeof *out->typical);
    describe_rounds(&f);
    free(f.notes);
    free(f.exchanges);
    free(f.seen.at);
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
            c->at[i] = (trace_cycle){.kind = was->kind,
                                     .rounds = was->rounds,
                                     .heartbeats = was->heartbeats,
                                     .answers_differ = was->answers_differ};
    }
    for (uint64_t i = 0; i < c->events_n; i++) {
        const trace_event *e = event_at(&f, c->first + i);
        if (c->of[i] && is_of_turns(&c->at[c->of[i] - 1]) && !shows(self, e))
            cycle_count_in_turn(&f, &c->at[c->of[i] - 1], e);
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
