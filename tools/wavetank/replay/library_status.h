/* library_status.h - what a hosted library says about its nodes at one event of a trace.
 *
 *     n1 status, from the library:
 *       n3: StateProbe match=0 next=2 paused
 *
 * A trace does not keep this text, so the scenario runs again up to the event. */
#ifndef TOOLS_REPLAY_LIBRARY_STATUS_H
#define TOOLS_REPLAY_LIBRARY_STATUS_H
#include "traces/trace.h"

/* Appends the status of those of the nodes that run, or why it is unknown.  It appends nothing
 * if the engine has no call `status`. */
void library_status_print(const trace *t, uint64_t seq, sim_set nodes, sim_text *out);

#endif
