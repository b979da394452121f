/* debugger_stops.h - breakpoints and watches, and the search for the event where one stops. */
#ifndef TOOLS_REPLAY_DEBUGGER_STOPS_H
#define TOOLS_REPLAY_DEBUGGER_STOPS_H
#include "tools/wavetank/replay/branches.h"

typedef struct debugger_stop {
    const char *condition; /* NULL: it was deleted */
    /* NULL: it stops where the condition becomes true, and at each further event or message
     * that it names. Else a label such as "n1 term"; it then stops where the value that the
     * condition reads changes. */
    const char *watched;
    bool of_truth; /* that value is whether the condition holds */
    /* A watch of this node's leader, or 0. Unlike `follows`, that can be the node itself. */
    sim_id leader_of;
    uint32_t
        line; /* a breakpoint on this line of the scenario, or 0; debugger_lines.h finds it */
    uint32_t number;   /* the user's; a watch of several nodes has one stop for each */
    const char *label; /* as the user gave it */
    /* A watch of nodes that change during the run, such as "leader"; or NULL.  The condition
     * then lacks its node, and leader_of is only a flag. */
    const char *selector;
    uint64_t message; /* a breakpoint on each event of this message, or 0 */
    /* A breakpoint on each event of the `kind` whose message this selects, or NULL. */
    const char *filter;
    sim_event_kind kind;
    const char *guard; /* the condition after `if`, or NULL */
    bool once, disabled;
} debugger_stop;

/* The events among which a stop is searched. */
typedef struct stop_range {
    uint64_t low, high;
    bool wants_last;     /* of several, instead of the first */
    const bool *allowed; /* by seq, up to high; NULL: all are */
    bool *reached;       /* by seq, up to high: gets each event that stops; or NULL */
} stop_range;

/* A stop fits this event.  Returns whether the range has it. */
static inline bool stop_range_takes(const stop_range *range, uint64_t seq)
{
    const bool has =
        range->low <= seq && seq <= range->high && (!range->allowed || range->allowed[seq]);
    if (has && range->reached)
        range->reached[seq] = true;
    return has;
}

typedef struct stop_hit {
    uint64_t seq;         /* 0: none */
    bool met_unknown;     /* a recording left the condition open at some event */
    sim_text was, is_now; /* the values of a watch */
} stop_hit;

/* Finds where a condition becomes true, or a watched value changes.  False if the condition
 * cannot be evaluated; error then explains it.  The caller frees *hit in both cases. */
bool debugger_stop_find(branches *b, debugger_stop stop, const stop_range *range, stop_hit *hit,
                        sim_text *error);
/* For each seq up to `last`, whether the condition is true after that event.  The caller frees
 * it.  NULL if the condition cannot be evaluated; error then explains it. */
bool *debugger_where_true(branches *b, const char *condition, uint64_t last, sim_text *error);
/* "n1 term 2" without the words that the label "n1 term" has already. */
const char *debugger_bare_value(const char *value, const char *label);
/* Frees both values. */
void stop_hit_free(stop_hit *hit);

#endif
