/* cycle_label.h - the words that stand for the repeats of a cycle, in every picture and table.
 */
#ifndef TRACES_TEXT_CYCLE_LABEL_H
#define TRACES_TEXT_CYCLE_LABEL_H
#include "traces/model/repeats/cycles.h"

typedef enum trace_time_notation {
    TRACE_AS_SCENARIO, /* "220ms", "1.5s" */
    TRACE_AS_MS,       /* "220 ms", "1500 ms" */
} trace_time_notation;

/* "n1: 41 more × PreVote, no answer from n3, about every 220ms" */
void trace_cycle_label(const trace *t, const trace_cycles *all, const trace_cycle *cycle,
                       trace_time_notation notation, sim_text *out);
/* A timer that had no effect, and for which the engine gave no reason, is not worth a label. */
static inline bool trace_cycle_has_label(const trace_cycle *cycle)
{
    return cycle->kind != TRACE_CYCLE_TIMER || cycle->rounds.first->as->timer.ignored;
}

#endif
