/* service.h - the account of sim/service.h for a stored trace, of any release. */
#ifndef TRACES_MODEL_SERVICE_H
#define TRACES_MODEL_SERVICE_H
#include "sim/service.h"
#include "traces/trace.h"

/* As it stood after the event `up_to_seq`.  With the last event or more, it also covers the
 * time that a final `advance` let pass after that event. */
sim_service *trace_service_new(const trace *t, uint64_t up_to_seq);
void trace_service_free(sim_service *s);

/* From this turn on, one without an answer is simply under way at the end of the run. */
size_t trace_first_under_way(const sim_service_client *c);

#endif
