/* violations.h - whether a run has gone on after its violation (sim/going_on.h). */
#ifndef TRACES_MODEL_VIOLATIONS_H
#define TRACES_MODEL_VIOLATIONS_H
#include "traces/trace.h"

/* The violation, if a command or a step of a node follows it; else NULL.  It is NULL for a recording
 * too, which nobody could stop.  This reads all events after the violation. */
const trace_event *trace_passed_violation(const trace *t);

#endif
