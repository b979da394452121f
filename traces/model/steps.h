/* steps.h - groups events into steps. */
#ifndef TRACES_MODEL_STEPS_H
#define TRACES_MODEL_STEPS_H
#include "traces/trace.h"

/* Fills two arrays by seq: the first event of each event's step, and the next one or 0. An
 * event of no server, or about a message on its way, is a step of its own. The end of a write
 * belongs to the step that began it, unless the server then does more than send. */
void steps_find(const trace *t, uint64_t *step, uint64_t *next);

#endif
