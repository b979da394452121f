/* log_view.h - the servers' logs at the model's moment. Nodes are positions in the header. */
#ifndef TOOLS_REPLAY_LOG_VIEW_H
#define TOOLS_REPLAY_LOG_VIEW_H
#include "traces/trace.h"

/* Appends one server's log, one entry per line. */
void log_view_list(const trace_model *model, uint32_t node, sim_text *out);
/* Appends as much of the end of a log as fits: "≤9@1 10–400@1 (401@2) [402@2]" is a snapshot,
 * committed entries, one that is not committed, and one that is not on the disk. */
void log_view_runs(const trace_model *model, sim_id id, uint64_t commit, int columns,
                   sim_text *out);

#endif
