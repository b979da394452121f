/* written.h - how much of a log in the model is on its disk, and when that disk is replaced. */
#ifndef TRACES_MODEL_WRITTEN_H
#define TRACES_MODEL_WRITTEN_H
#include "traces/trace.h"

/* The node's `durable`, or UINT64_MAX where a picture marks no entry as unwritten: the node is
 * down, or the trace does not say. */
uint64_t trace_model_written(const trace_model *m, uint32_t node);

/* Whether a node restarts with an empty disk or a backup.  Its earlier life then tells nothing
 * about its state. */
static inline bool trace_replaces_disk(const trace_event *e)
{
    return e->kind == SIM_EVENT_RESTART &&
           (e->as->lifecycle.how_id == SIM_HOW_WIPED || e->as->lifecycle.backup);
}

#endif
