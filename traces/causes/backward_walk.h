/* backward_walk.h - follows events into the past, and gives their causes a distance. */
#ifndef TRACES_CAUSES_BACKWARD_WALK_H
#define TRACES_CAUSES_BACKWARD_WALK_H
#include "traces/causes/dependencies.h"

/* Starts at each event that has a distance and is no failure, so it can run again after more
 * have got one.  It needs the failure, the facts, the evidence and the steps of `d`. */
void walk_backward(trace_model *model, trace_dependencies *d);

/* Whether the step takes a reply, and does nothing but send, if anything. Such a step adds no
 * distance to its causes, and a report leaves it out sooner. */
bool step_only_relays(const trace *t, const trace_dependencies *d, uint64_t step);

#endif
