/* restart_changes.h - what a restart has lost or changed, if only it shows what was saved.
 *
 *     What the restart changed
 *       n2 restarts at e41 (line 7).
 *       It had confirmed its log up to index 2 to n1 (e24).
 *       It loads term 1, a vote for n1, and a log up to 1@1. So 2@1 was lost in the restart.
 *       Its file "log" was unsynced since e21, and the crash kept 0 of 24 changed bytes. */
#ifndef TRACES_TEXT_RESTART_CHANGES_H
#define TRACES_TEXT_RESTART_CHANGES_H
#include "traces/trace.h"

/* A report's paragraph about the restarts before the event `last`, at which the run has failed.
 * It is left out unless one has lost something confirmed, follows a crash between two syncs, or
 * the failure belongs to it. */
void trace_restarts_report(const trace *t, uint64_t last, bool colour, sim_text *out);

#endif
