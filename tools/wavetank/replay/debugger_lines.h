/* debugger_lines.h - the debugger's view of the scenario's lines: where they run, and `:list`.
 */
#ifndef TOOLS_REPLAY_DEBUGGER_LINES_H
#define TOOLS_REPLAY_DEBUGGER_LINES_H
#include "tools/wavetank/replay/debugger_view.h"

/* The event of the range with which the line begins to run; 0: none. */
uint64_t debugger_find_line(debugger *d, uint32_t line, const stop_range *range);
/* Whether the line runs anywhere in the trace.  If not, the answer says so. */
bool debugger_check_line(debugger *d, uint64_t line);
/* Answers with the annotated lines around this one; 0: around the current one.  False: there is
 * no such line, and the answer says so. */
bool debugger_list_lines(debugger *d, uint64_t line);

#endif
