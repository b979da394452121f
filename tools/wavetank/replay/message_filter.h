/* message_filter.h - the events of the messages that a scenario's filter selects, such as
 * `n1 <-> n3 AppendEntries entries 0`.  The word `heartbeats` selects the empty appends, and
 * the replies that accept them. */
#ifndef TOOLS_REPLAY_MESSAGE_FILTER_H
#define TOOLS_REPLAY_MESSAGE_FILTER_H
#include "tools/wavetank/replay/branches.h"

/* Returns for each seq of the current trace whether that event is of this kind, and about such
 * a message.  The caller frees it.  NULL: the filter has a mistake, which is appended to
 * `error`. */
bool *message_filter_select(branches *b, const char *filter, sim_event_kind kind,
                            sim_text *error);

#endif
