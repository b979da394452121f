/* losses.h - finds the steps that destroyed what a failure is about. */
#ifndef TRACES_MODEL_LOSSES_H
#define TRACES_MODEL_LOSSES_H
#include "traces/causes/dependencies.h"

/* Sets d->losses. It needs the steps, facts and evidence of `d`, and the distances that follow
 * from the failure alone. `failure` is NULL for a stuck run. */
void losses_find(const trace *t, const trace_event *failure, trace_dependencies *d);

/* Moves the losses that the failed expectation is not about to `other_losses_n`. */
void losses_set_aside(const trace *t, const trace_event *expectation, trace_dependencies *d);

#endif
