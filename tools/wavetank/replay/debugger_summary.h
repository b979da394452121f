/* debugger_summary.h - the rows of the run's summary, as places that the debugger can go to. */
#ifndef TOOLS_REPLAY_DEBUGGER_SUMMARY_H
#define TOOLS_REPLAY_DEBUGGER_SUMMARY_H
#include "tools/wavetank/replay/debugger_view.h"

/* The others do this when they first need the rows.  It reads the whole trace. */
void debugger_find_rows(debugger *d);
/* The command :summary. */
bool debugger_list_rows(debugger *d, const char *unused);
/* These two return NULL, or why they have not moved. */
const char *debugger_go_to_next_row(debugger *d);
const char *debugger_go_to_previous_row(debugger *d);
/* Appends a line with the latest row that has begun, or nothing before the first one. */
void debugger_put_row(debugger *d, sim_text *out);

#endif
