/* cycle_finder.h - what the files behind cycles.h share.  They work in this order:
 *
 *     cycle_turns.c      makes cycles of the turns, which contain exchanges
 *     cycle_exchanges.c  divides the events into exchanges, and notes which of them repeat
 *     cycle_bands.c      makes cycles of these
 *     cycles.c           calls the three, and picks the events that stand for each cycle
 *
 * The *form* of an event is a hash of what is compared.  cycle_forms.c remembers the forms. */
#ifndef TRACES_MODEL_REPEATS_CYCLE_FINDER_H
#define TRACES_MODEL_REPEATS_CYCLE_FINDER_H
#include "sim/base/map.h"
#include "sim/base/memory.h"
#include "traces/model/repeats/cycles.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

/* An item of a sim_map. */
typedef struct form {
    uint64_t hash;
    uint64_t epoch;  /* in which it was last seen; 0: never */
    uint32_t series; /* 1 + its index; 0: none yet */
} form;

/* Adds the form if it is new, and the caller then sets its epoch.  The pointer is valid until
 * the next call. */
form *cycle_form_slot(sim_map *seen, uint64_t hash);
uint64_t cycle_mix(uint64_t hash, uint64_t one, uint64_t other);
/* The text may be NULL. */
uint64_t cycle_mix_text(uint64_t hash, const char *text);

typedef struct event_note {
    const trace_event *parent; /* an earlier event whose exchange it continues, or NULL */
    uint64_t message_form;     /* of a send */
    const trace_event *fate;   /* of a send: its first delivery, drop or hold; or NULL */
    uint32_t exchange;         /* 1 + its index; 0: none */
} event_note;

/* A heartbeat that waits at a paused node, or on a slow link, may arrive after a new term has
 * begun.  That arrival and what follows from it are a *tail*: an exchange of its own, so that
 * it does not decide what the round is. */
typedef struct exchange {
    const trace_event *first;
    uint32_t head;  /* of a tail: 1 + the index of the exchange that it continues; else 0 */
    uint64_t types; /* as in trace_cycle */
    sim_set members, asked; /* of the node that begins it: its cluster, and whom it asks */
    sim_set stalled;        /* the peers to or from which a message enters a TCP stall */
    sim_set paused;         /* the nodes that are sent a message while they are paused */
    sim_set late;           /* as in trace_cycle */
    uint32_t events, requests;
    bool is_new;         /* it shows something for the first time */
    bool is_kept;        /* it must be shown in any case */
    bool beyond_beating; /* it has more than empty appends and their acceptance */
} exchange;

typedef struct finder {
    const trace *t;
    const trace_cycle_range *range;
    trace_cycles *out;
    size_t cycles_capacity, series_capacity;
    sim_map seen;      /* forms */
    event_note *notes; /* by seq - first */
    exchange *exchanges;
    size_t exchanges_n, exchanges_capacity;
    uint32_t epoch;        /* after a fault or a repair, an exchange needs a new example */
    uint64_t unrepeatable; /* the seq of the latest event that is never a repeat */
    sim_set has_example;   /* the nodes whose heartbeat the script has asked for */
    sim_set late[SIM_NODES_MAX + 1];              /* by node: as trace_cycle.late, so far */
    const trace_event *latest[SIM_NODES_MAX + 1]; /* by node: its latest event */
} finder;

static inline const trace_event *event_at(const finder *f, uint64_t seq)
{
    return seq >= f->range->first && seq <= f->range->last ? &f->t->events[seq - 1] : NULL;
}

static inline event_note *note_of(const finder *f, const trace_event *e)
{
    assert(e->seq >= f->range->first);
    return &f->notes[e->seq - f->range->first];
}

/* Whether the event is shown even if it repeats. */
static inline bool must_be_shown(const finder *f, const trace_event *e)
{
    return trace_is_failure(e) || (f->range->keeps && f->range->keeps(f->range->self, e));
}

static inline bool is_skipped(const finder *f, const trace_event *e)
{
    return f->range->skips && f->range->skips(f->range->self, e);
}

static inline bool stops_or_starts_node(const trace_event *e)
{
    return e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
           e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME;
}

/* Whether a node stops or starts, or links are cut or healed. */
static inline bool changes_reach(const trace_event *e)
{
    return stops_or_starts_node(e) || e->kind == SIM_EVENT_PARTITION ||
           e->kind == SIM_EVENT_HEAL;
}

/* Returns 1 + its index. */
static inline uint32_t add_cycle(finder *f, const trace_cycle *cycle)
{
    trace_cycles *out = f->out;
    SIM_APPEND(out->at, out->n, f->cycles_capacity, *cycle);
    return (uint32_t)out->n;
}

static inline trace_cycle_kind kind_of(const exchange *x)
{
    if (x->events == 1 && x->first->kind == SIM_EVENT_TIMER)
        return TRACE_CYCLE_TIMER;
    return x->beyond_beating ? TRACE_CYCLE_EXCHANGE : TRACE_CYCLE_HEARTBEATS;
}

/* Heartbeats and idle timers need no example, so even their first round is a repeat. */
static inline bool is_repeat(const exchange *x)
{
    return !x->is_kept && (!x->is_new || kind_of(x) != TRACE_CYCLE_EXCHANGE);
}

static inline bool is_prompt(const exchange *x, const trace_event *e)
{
    return e->at_us - x->first->at_us < TRACE_CYCLE_PROMPT_US;
}

/* Such a command has no row, so a round may go on across it. */
static inline bool only_waits(const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    return e->kind == SIM_EVENT_COMMAND &&
           (verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER ||
            verb == SIM_VERB_SETTLE);
}

static inline void trace_rhythm_add(trace_rhythm *r, const trace_event *e)
{
    assert(!r->count || r->last);
    const uint64_t gap_us = r->count ? e->at_us - r->last->at_us : 0;
    if (r->count == 0)
        r->first = e;
    if (r->count == 1)
        r->second = e;
    if (r->count == 1 || gap_us < r->shortest_us)
        r->shortest_us = gap_us;
    if (gap_us > r->longest_us)
        r->longest_us = gap_us;
    r->last = e;
    r->count++;
}

/* Adds the cycles of turns, and sets `out->of` for their events. */
void cycle_turns_find(finder *f);
/* Adds an event to the counts of a cycle of turns. */
void cycle_count_in_turn(const finder *f, trace_cycle *c, const trace_event *e);
/* Fills `notes`, `exchanges` and `out->series`. */
void cycle_exchanges_find(finder *f);

/* After the turns and the exchanges are known: adds the other cycles, and sets `out->of`. */
void cycle_bands_find(finder *f);

#endif
