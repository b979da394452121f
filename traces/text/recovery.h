/* recovery.h - what an operator's restarts from a backup or with forced members have cost.
 *
 *     Line 9: restart n3 forcing config n3
 *     n3 lacks 2@1, which was committed.
 *     Lost on n3: the acknowledged write "add 5" (2@1, request 'five').
 *
 * A verdict on the library follows if a recovery has done damage, if an old member serves
 * entries that were given up, or if a term has two leaders, of which the first has led since
 * before the last recovery, which accepted a loss.
 *
 * The library is not cleared if a step breaks a rule of Raft, or if its own tool has discarded
 * a committed entry.  Otherwise it is cleared if the built-in core fails in the same way.  No
 * such rerun is needed for a run of that core without planted bugs, or for two legal things
 * that the core never does: to stop over lost entries, and to resume a saved commit index. */
#ifndef TRACES_TEXT_RECOVERY_H
#define TRACES_TEXT_RECOVERY_H
#include "traces/model/requests/entry_history.h"

/* Appends one sentence per line; none if no node was recovered before the violation. */
void recovery_sentences(entry_history *h, const trace_event *violation, sim_text *out);
/* Appends a sentence on `accepting loss` if a restart without it has lost the violation's
 * entry. */
void recovery_advice(entry_history *h, const trace_event *violation, sim_text *out);

#endif
