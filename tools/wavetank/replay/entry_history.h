/* entry_history.h - what became of one log entry on each node, for `:print 2@1`. */
#ifndef TOOLS_REPLAY_ENTRY_HISTORY_H
#define TOOLS_REPLAY_ENTRY_HISTORY_H
#include "traces/trace.h"

/* Appends a line for each event that concerns the entry, also for those after `now`.  False,
 * with that as the text, if the trace shows it in no log. */
bool entry_history_print(const trace *t, sim_entry_id entry, uint64_t now, sim_text *out);

#endif
