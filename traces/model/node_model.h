/* node_model.h - a model of the nodes alone, for a caller that steps through many traces.
 *
 * It has their states, logs and disks, and their own faults, such as a crash.  It knows nothing
 * of the network: no message is in flight or has been heard, and no link is cut. */
#ifndef TRACES_MODEL_NODE_MODEL_H
#define TRACES_MODEL_NODE_MODEL_H
#include "sim/event/kind_bit.h"
#include "traces/trace.h"

/* The kinds of event that can begin or end a fault of a node. */
#define TRACE_NODE_FAULT_KINDS                                                                 \
    (SIM_KIND_BIT(SECTION) | SIM_KIND_BIT(COMMAND) | SIM_KIND_BIT(DISK) |                      \
     SIM_KIND_BIT(CRASH) | SIM_KIND_BIT(RESTART) | SIM_KIND_BIT(PAUSE) |                       \
     SIM_KIND_BIT(RESUME) | SIM_KIND_BIT(PREEMPT) | SIM_KIND_BIT(PROCEED))

trace_model *trace_model_new_of_nodes(const trace *t);

#endif
