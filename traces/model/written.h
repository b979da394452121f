/* written.h - how much of a log in the model is on its disk. */
#ifndef TRACES_MODEL_WRITTEN_H
#define TRACES_MODEL_WRITTEN_H
#include "traces/trace.h"

/* The index up to which the node's log is on its disk, or UINT64_MAX if the trace does not say.
 * It is below `durable` while the disk still holds entries that the log has replaced. */
uint64_t trace_model_written(const trace_model *m, uint32_t node);

#endif
