/* opening.h - the event at which a person begins to look at a failure.
 *
 * "What next" and the web page send their reader there.  The first of these wins:
 * 1. the guilty step, which can lie seconds before the violation;
 * 2. the first round of messages that answer each other without end;
 * 3. the beginning of the outage that has broken a bound;
 * 4. the failure itself. */
#ifndef TRACES_CAUSES_OPENING_H
#define TRACES_CAUSES_OPENING_H
#include "traces/causes/dependencies.h"

uint64_t trace_opening_seq(const trace *t, uint64_t failure);
/* The same for a caller that has the result of trace_dependencies_find(). */
uint64_t trace_opening_of(const trace *t, const trace_dependencies *d);

#endif
