/* recovery.h - what an operator's restarts from a backup or with forced members have cost.
 *
 *     Line 9: restart n3 forcing config n3
 *     n3 lacks 2@1, which was committed.
 *     Lost on n3: the acknowledged write "add 5" (2@1, request 'five').
 *
 * The library is cleared only if the trace shows some damage by a recovery, no step breaks a
 * rule of Raft, its own tool has discarded no committed entry, and the built-in core fails in
 * the same way.  A deliberate stop over lost entries needs no such rerun, because the core
 * never stops. */
#ifndef TRACES_TEXT_RECOVERY_H
#define TRACES_TEXT_RECOVERY_H
#include "traces/model/requests/entry_history.h"

/* Appends one sentence per line; none if no node was recovered before the violation. */
void recovery_sentences(entry_history *h, const trace_event *violation, sim_text *out);
/* Appends a sentence on `accepting loss` if a restart without it has lost the violation's
 * entry. */
void recovery_advice(entry_history *h, const trace_event *violation, sim_text *out);

#endif
