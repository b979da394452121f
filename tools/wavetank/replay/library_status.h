/* library_status.h - what a hosted library says about its nodes at one event of a trace.
 *
 *     n1 status, from the library:
 *       n3: StateProbe match=0 next=2 paused
 *
 * A trace does not keep this text, so the scenario runs again up to the event.  That can take
 * seconds, so for a debugger one rerun also asks at the events nearby. */
#ifndef TOOLS_REPLAY_LIBRARY_STATUS_H
#define TOOLS_REPLAY_LIBRARY_STATUS_H
#include "traces/trace.h"

/* What some nodes have said at a range of events.  Zeroed, it is empty. */
typedef struct library_statuses {
    uint64_t first, events_n;
    sim_text (*texts)[SIM_NODES_MAX + 1]; /* by event from `first` on, and by node */
} library_statuses;

/* Leaves it empty. */
void library_statuses_free(library_statuses *statuses);

/* Appends the status of those of the nodes that run, or why it is unknown.  It appends nothing
 * if the engine has no call `status`.  `kept` is for later calls with this trace, or NULL. */
void library_status_print(const trace *t, uint64_t seq, sim_set nodes, library_statuses *kept,
                          sim_text *out);

#endif
