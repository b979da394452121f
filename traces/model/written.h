/* written.h - how much of a log in the model is on its disk. */
#ifndef TRACES_MODEL_WRITTEN_H
#define TRACES_MODEL_WRITTEN_H
#include "traces/trace.h"

/* The node's `durable`, or UINT64_MAX where a picture marks no entry as unwritten: the node is
 * down, or the trace does not say. */
uint64_t trace_model_written(const trace_model *m, uint32_t node);

#endif
