/* debugger_search.h - the key `/`, which goes to the next event that has a text.
 *
 * An event has two wordings: its own line, such as "RequestVoteReply granted no", and that of
 * its row in the diagram, such as "denied T2".  Both are searched, with or without a screen. */
#ifndef TOOLS_REPLAY_DEBUGGER_SEARCH_H
#define TOOLS_REPLAY_DEBUGGER_SEARCH_H
#include "tools/wavetank/replay/screen/screen.h"

/* The first such event after the current one, or else from the start on; 0 if there is none.
 * The case of letters does not matter. */
uint64_t debugger_search(const debugger *d, screen *shown, const char *text);

#endif
