/* interrupted_syncs.h - which syncs of a step had ended at a crash, and which had not.
 *
 *     The crash fell into sync 3 of the step at E40 (line 7).
 *     Synced: "log.new", a folder. Not synced: "snapshot.new", a folder. */
#ifndef TRACES_TEXT_INTERRUPTED_SYNCS_H
#define TRACES_TEXT_INTERRUPTED_SYNCS_H
#include "traces/trace.h"

/* Whether the crash fell into a sync that was not the first of its step. */
bool trace_crash_is_between_syncs(const trace *t, const trace_event *crash);
/* Appends nothing unless the crash fell into one of several syncs. */
void trace_interrupted_syncs_put(const trace *t, const trace_event *crash, sim_text *out);

#endif
