/* cycles.h - finds what repeats in a range of events. Pictures, tables and "Why it waits" share
 * the result.
 *
 *     trace_cycles c;
 *     trace_cycles_find(t, &(trace_cycle_range){.first = 1, .last = last, .model = m}, &c);
 *     const trace_cycle *cycle = trace_cycle_at(&c, seq); // NULL: the event has to be shown
 *     trace_cycles_free(&c);
 *
 * The events are divided into rounds. A round that shows nothing for the first time is a
 * repeat, and repeats that follow each other are a cycle. The round before a cycle is its
 * example, and is not counted in it. There are two sizes of rounds:
 *
 * - An exchange is a timer with everything that it causes. Messages that circle without a timer
 *   begin a new round each time a request comes back in the same form. Exchanges may overlap in
 *   time. They are compared with their indexes, so progress is never a repeat, but without
 *   their terms, so a failed election can be one.
 * - A turn is a stretch of time: a pass through a loop of the script or, while the script is
 *   silent, the time from one election or retry of a client to the next. Turns are compared
 *   without any numbers. An exchange inside a repeated turn belongs to the turn's cycle.
 *
 * A cycle ends at the next event that is shown, and says nothing about later ones.  If a paused
 * node answers ten heartbeats when it goes on, these answers are shown there, or another cycle
 * counts them there as the ends of earlier rounds. */
#ifndef TRACES_MODEL_REPEATS_CYCLES_H
#define TRACES_MODEL_REPEATS_CYCLES_H
#include "traces/model/elections/campaign_counts.h"

enum {
    TRACE_CYCLE_TYPES_MAX = 64,
    TRACE_CYCLE_PROMPT_US = 20000, /* a shorter round is shown whole, or counted whole */
};

typedef struct trace_rhythm { /* when something happened; zero: never */
    const trace_event *first, *last;
    uint64_t count;
    const trace_event *second;
    uint64_t shortest_us, longest_us; /* between two occurrences */
} trace_rhythm;

typedef struct trace_series { /* the events of one form, such as a send with its indexes */
    trace_rhythm rhythm;
    bool identical; /* their messages also agree in the term and in every other field */
} trace_series;

typedef enum trace_cycle_kind {
    TRACE_CYCLE_HEARTBEATS, /* empty appends that change nothing; they need no example */
    TRACE_CYCLE_TIMER,      /* a timer without any effect; it needs none either */
    TRACE_CYCLE_EXCHANGE,
    TRACE_CYCLE_ENDS,    /* it has no rounds of its own, only the ends of earlier ones */
    TRACE_CYCLE_RETRIES, /* turns that begin with an election or a client's retry */
    TRACE_CYCLE_LOOP,    /* turns of the script */
} trace_cycle_kind;

typedef struct trace_cycle {
    trace_cycle_kind kind;
    trace_rhythm rounds; /* the first event of each */
    uint64_t term;       /* the highest that a server entered; 0: none did */

    /* Of exchanges. */
    sim_id node;      /* that begins each round */
    uint64_t types;   /* that it sends in each round, as bits for trace_cycles.types */
    sim_set refusers; /* in every round */
    sim_set late;     /* servers that also send it replies outside the round of the request */
    sim_set heard;    /* servers that answer in some round */
    sim_set paused;   /* servers that it asks while they are paused; no count below has them */
    bool all_answered;
    bool losses_differ;                     /* some round loses other messages than the first */
    sim_set lost_to, lost_from;             /* of the first round */
    uint64_t unasked[SIM_NODES_MAX + 1];    /* by id: rounds that sent nothing to this member */
    uint64_t unanswered[SIM_NODES_MAX + 1]; /* by id: rounds that asked it and got no answer */
    /* Rounds that got no answer either, but whose request or answer is still in flight when
     * the cycle ends. They are not in `unanswered`. */
    uint64_t flying_to[SIM_NODES_MAX + 1], flying_from[SIM_NODES_MAX + 1];
    /* Rounds whose request or answer entered a stalled TCP connection, whatever became of it
     * later. They are in none of the other counts. */
    uint64_t stalled[SIM_NODES_MAX + 1];
    /* The same for a link that holds the request, and for one that holds the answer. */
    uint64_t held_to[SIM_NODES_MAX + 1], held_from[SIM_NODES_MAX + 1];
    struct { /* the messages of rounds that have begun before the cycle, and end during it */
        uint64_t rounds, requests, answers, lost;
        sim_set receivers, answerers; /* of the requests, and of the answers */
    } earlier;

    /* Of turns. */
    trace_campaign_counts campaigns;
    trace_campaign_counts timed_campaigns; /* of timers that the script did not fire */
    uint64_t heartbeats;                   /* likewise */
    uint64_t attempts;
    uint64_t commit_from, commit_to; /* 0: nothing was committed */
    const trace_event *first_response, *last_response;
    bool answers_differ; /* from those of the turn before */
} trace_cycle;

typedef struct trace_cycle_range {
    uint64_t first, last; /* seqs; last < first: no events */
    trace_model *model;   /* of the same trace, at any moment; the search moves it */
    /* Whether an event must be shown even if it repeats. May be NULL. */
    bool (*keeps)(const void *self, const trace_event *e);
    const void *self;
    /* Whether the caller folds an event in another way, as it does the requests of a load. Such
     * an event neither belongs to a cycle nor ends one. May be NULL. */
    bool (*skips)(const void *self, const trace_event *e);
} trace_cycle_range;

typedef struct trace_cycles {
    trace_cycle *at;
    size_t n;
    trace_series *series; /* in the order of their first events */
    size_t series_n;
    const char *types[TRACE_CYCLE_TYPES_MAX];
    uint64_t first, events_n;
    uint32_t *of; /* by seq - first: 1 + the index of the event's cycle, or 0 */
    /* By seq - first: the event stands for its cycle. These are the events of the first round,
     * without the heartbeats in a turn that show nothing new. */
    bool *typical;
} trace_cycles;

/* Takes time and memory linear in the range. The result points into the trace. */
void trace_cycles_find(const trace *t, const trace_cycle_range *range, trace_cycles *out);
/* Counts the turns' elections, attempts, commits and answers again, without the events that the
 * caller shows after all. */
void trace_cycles_recount(const trace *t, trace_cycles *c,
                          bool (*shows)(const void *self, const trace_event *e),
                          const void *self);
void trace_cycles_free(trace_cycles *c);

static inline const trace_cycle *trace_cycle_at(const trace_cycles *c, uint64_t seq)
{
    const uint64_t i = seq - c->first;
    return i < c->events_n && c->of[i] ? &c->at[c->of[i] - 1] : NULL;
}

/* The mean time between two occurrences; 0 if there are fewer than three. */
uint64_t trace_rhythm_period_us(const trace_rhythm *r);

#endif
