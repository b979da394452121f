/* debugger_moves.h - the commands that move by events, by commands of the scenario, and along
 * causes.  In gdb's terms, an event is an instruction, a command of the scenario is a line with
 * a call, and a cause is the frame above.
 *
 * Each takes the command's argument.  False: that has a mistake, and the answer says so. */
#ifndef TOOLS_REPLAY_DEBUGGER_MOVES_H
#define TOOLS_REPLAY_DEBUGGER_MOVES_H
#include "tools/wavetank/replay/debugger_view.h"

bool debugger_step(debugger *d, const char *count);
bool debugger_reverse_step(debugger *d, const char *count);
bool debugger_next(debugger *d, const char *count);
bool debugger_reverse_next(debugger *d, const char *count);
/* To the last event of the current command, or to its first. */
bool debugger_finish(debugger *d, const char *unused);
bool debugger_reverse_finish(debugger *d, const char *unused);
bool debugger_up(debugger *d, const char *count);
bool debugger_down(debugger *d, const char *count);
/* To an event such as "66" or "E66", or to the send of a message such as "#7". */
bool debugger_goto(debugger *d, const char *place);

/* These two return NULL, or why they have not moved. */
const char *debugger_go_to_cause(debugger *d);
const char *debugger_go_to_effect(debugger *d);

#endif
