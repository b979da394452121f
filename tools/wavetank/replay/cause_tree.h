/* cause_tree.h - the events that led to an event, including every member of a quorum. */
#ifndef TOOLS_REPLAY_CAUSE_TREE_H
#define TOOLS_REPLAY_CAUSE_TREE_H
#include "traces/trace.h"

/* Appends the tree of event seq. Each event is followed by its causes. A chain ends at a
 * command or a timer. For a failure, it appends the steps and losses that it depends on. */
void cause_tree_print(const trace *t, uint64_t seq, bool colour, sim_text *out);
/* Sets marks[i] if event first + i led to event seq. marks has seq - first + 1 cleared items.
 */
void cause_tree_mark(const trace *t, uint64_t first, uint64_t seq, bool *marks);

#endif
