/* focus.h - finds the events that led to a run's failure, so that diagrams can fade the rest.
 *
 *     trace_focus focus;
 *     trace_focus_find(t, &focus);
 *     bool strong = trace_focus_has(&focus, e->seq);
 *     trace_focus_free(&focus);
 *
 * The selection follows the recorded causes and adds the faults that touched them. It does not
 * prove that each selected event was necessary. Time and memory are linear in the events. */
#ifndef TRACES_PICTURE_FOCUS_H
#define TRACES_PICTURE_FOCUS_H
#include "traces/waiting.h"

typedef struct trace_focus {
    bool *led;             /* by seq; NULL if nothing failed or no cause is known */
    uint64_t end;          /* the seq at which the run first failed or is stuck; else 0 */
    uint64_t facts[2];     /* the seq of the first violation's facts; 0: none */
    uint64_t evidence[2];  /* the log index that each of these facts names; 0: none */
    trace_waiting waiting; /* at `end`; it has no lines unless the run is stuck */
} trace_focus;

/* A run with a planted bug that ends in a `never` command counts as stuck. */
void trace_focus_find(const trace *t, trace_focus *out);
void trace_focus_free(trace_focus *focus);
/* True for every event of a run that did not fail. */
static inline bool trace_focus_has(const trace_focus *focus, uint64_t seq)
{
    return !focus->led || focus->led[seq];
}

/* The servers that supported an election or a leader's commit; 0 if the trace omits them. */
sim_set trace_quorum(const trace *t, const trace_event *e);

#endif
