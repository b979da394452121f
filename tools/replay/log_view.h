/* log_view.h - the servers' logs at the model's moment. Nodes are positions in the header. */
#ifndef TOOLS_REPLAY_LOG_VIEW_H
#define TOOLS_REPLAY_LOG_VIEW_H
#include "traces/trace.h"

#define LOG_VIEW_LEGEND                                                                        \
    "  2@1 committed  (3@2) not committed  ~ in the snapshot  ? not recorded\n"

/* Appends one server's log, one entry per line. */
void log_view_list(const trace_model *model, uint32_t node, sim_text *out);
/* Appends the end of a log to the current line, aligned with the other servers' logs. Node -1
 * gives the heading. Appends nothing if there are no entries or too few columns. */
void log_view_strip(const trace_model *model, int node, int columns, sim_text *out);
/* Appends the same as lines of their own.  Servers whose logs end alike share a line. */
void log_view_lines(const trace_model *model, int columns, sim_text *out);

#endif
