/* request_steps.h - finds the steps that handled a request which is pending or has failed.
 *
 * No later event depends on the work for a pending request, so a walk backward from the failure
 * misses it. */
#ifndef TRACES_MODEL_REQUEST_STEPS_H
#define TRACES_MODEL_REQUEST_STEPS_H
#include "traces/causes/dependencies.h"

/* Sets d->handling for why->request.  Needs d->step and d->failure. */
void request_steps_find(const trace *t, const trace_waiting *why, trace_dependencies *d);
/* The event from which to explain a failure whose reason is this seq.  The last of many retries
 * shows only that a request is still stuck, so it is replaced by why->request. */
uint64_t request_steps_start(const trace *t, const trace_waiting *why, uint64_t reason);

#endif
