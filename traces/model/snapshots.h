/* snapshots.h - the snapshot that a restart loads, and the members in a snapshot.
 *
 * The event of a snapshot does not have its members.  But a message that carries it does, and
 * so does a restart that finds no later configuration in the log. */
#ifndef TRACES_MODEL_SNAPSHOTS_H
#define TRACES_MODEL_SNAPSHOTS_H
#include "traces/trace.h"

/* The event with which the node took or installed the snapshot that it has after event e.  NULL
 * if the trace does not show it. */
const trace_event *trace_snapshot_event(const trace *t, sim_id node, sim_entry_id last,
                                        const trace_event *e);
/* That event for the snapshot that e loads.  NULL unless e is a restart that has one. */
const trace_event *trace_loaded_snapshot(const trace *t, const trace_event *e);
/* For the event that takes or installs a snapshot, appends " (members n1 n3 when loaded at
 * event 9)" or the same with "sent".  It appends nothing if no event shows them, or e is NULL.
 */
void trace_put_snapshot_members(const trace *t, const trace_event *e, sim_text *out);

#endif
