/* miscounts.h - what a leader without a majority of votes has taken for votes.
 *
 * For example, n1 campaigns in term 2, and becomes leader when n3's vote of term 1 arrives. Its
 * only vote of term 2 is its own, but it has not elected itself alone. */
#ifndef TRACES_MODEL_MISCOUNTS_H
#define TRACES_MODEL_MISCOUNTS_H
#include "traces/trace.h"

typedef struct trace_miscount {
    sim_set old_votes; /* these nodes have granted it a vote of an earlier term */
    sim_set pre_votes; /* and these only a pre-vote */
} trace_miscount;

/* Empty unless the event makes a node leader at the arrival of a grant, and trace_quorum() is
 * no majority of its members.  `node` is its state after the event. */
trace_miscount trace_miscount_of(const trace *t, const trace_event *e, const trace_node *node);

#endif
