/* cycle_label.h - the words that stand for the repeats of a cycle, in every picture and table.
 */
#ifndef TRACES_TEXT_CYCLE_LABEL_H
#define TRACES_TEXT_CYCLE_LABEL_H
#include "traces/model/cycles.h"

/* "n1: 41 more × PreVote, no answer from n3, about every 220ms" */
void trace_cycle_label(const trace *t, const trace_cycles *all, const trace_cycle *cycle,
                       sim_text *out);
/* ", every 50ms", ", about every 220ms", or nothing if there is no period. */
void trace_rhythm_words(const trace_rhythm *r, sim_text *out);
/* A timer that had no effect, and for which the engine gave no reason, is not worth a label. */
static inline bool trace_cycle_has_label(const trace_cycle *cycle)
{
    return cycle->kind != TRACE_CYCLE_TIMER || cycle->rounds.first->as->timer.ignored;
}

#endif
