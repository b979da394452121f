/* hindrances.h - whether a node is able to act at the model's moment.
 *
 *     if (!trace_model_hindrance(m, n2))
 *         printf("n2 could have answered\n");
 *
 * A node that does not do its part is faulty only if nothing has kept it from that.  Every
 * statement about an omission must ask here first.
 *
 * A slow or held disk is no hindrance by itself: it hinders a node only while that waits for a
 * write.  So `disk n2 slow 3s` and `option n2 disk_latency 3s` excuse the same. */
#ifndef TRACES_MODEL_HINDRANCES_H
#define TRACES_MODEL_HINDRANCES_H
#include "traces/trace.h"

/* The writes of which the node may not know yet that they are durable. */
typedef struct trace_unconfirmed {
    const trace_event *oldest, *newest; /* their submissions; NULL: there is none */
} trace_unconfirmed;

trace_unconfirmed trace_model_unconfirmed(const trace_model *m, sim_id node);
/* NULL if the node is able to act.  Otherwise the oldest event that still hinders it: a crash,
 * a pause, a failing application, a stopped thread, or the submission of such a write. */
const trace_event *trace_model_hindrance(const trace_model *m, sim_id node);
/* The same without its writes. */
const trace_event *trace_model_hindering_fault(const trace_model *m, sim_id node);

#endif
