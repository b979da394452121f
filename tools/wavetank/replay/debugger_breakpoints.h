/* debugger_breakpoints.h - the commands that keep breakpoints and watches, and run to them.
 *
 * A place is a condition, a line or a message, and may be followed by `if CONDITION`:
 *
 *     :break 12 if n3 leader
 *     :until #7
 *
 * Each takes the command's argument.  False: that has a mistake, and the answer says so. */
#ifndef TOOLS_REPLAY_DEBUGGER_BREAKPOINTS_H
#define TOOLS_REPLAY_DEBUGGER_BREAKPOINTS_H
#include "tools/wavetank/replay/debugger_view.h"

bool debugger_until(debugger *d, const char *place);
bool debugger_back(debugger *d, const char *place);
/* Without a place, it lists the stops. */
bool debugger_break(debugger *d, const char *place);
bool debugger_break_once(debugger *d, const char *place);
bool debugger_watch(debugger *d, const char *argument);
/* Without numbers, these three apply to all stops. */
bool debugger_delete(debugger *d, const char *numbers);
bool debugger_disable(debugger *d, const char *numbers);
bool debugger_enable(debugger *d, const char *numbers);
/* Removes the breakpoints on a line. */
bool debugger_clear(debugger *d, const char *line);
/* "N CONDITION" replaces the `if` of a stop, and "N" removes it. */
bool debugger_condition(debugger *d, const char *argument);
bool debugger_continue(debugger *d, const char *count);
bool debugger_reverse(debugger *d, const char *count);
/* From the first event to the first stop, or to the given event as in rr. */
bool debugger_run(debugger *d, const char *event);

#endif
