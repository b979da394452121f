/* debugger_commands.h - the commands that follow a colon in `replay --step`. */
#ifndef TOOLS_REPLAY_DEBUGGER_COMMANDS_H
#define TOOLS_REPLAY_DEBUGGER_COMMANDS_H
#include "tools/wavetank/replay/debugger_view.h"

/* Whether the line's first word names a command. */
bool debugger_is_command(const char *line);
/* Adds "Why it waits" to the answer.  False: the trace does not end stuck. */
bool debugger_explain_wait(debugger *d);
/* Carries out a line without its colon, and puts the answer into d->answer. The line is
 * modified. A mistake is counted and changes nothing else. */
void debugger_command(debugger *d, char *line);
/* Adds what :display has asked for to the answer. */
void debugger_show_displays(debugger *d);
/* Appends one line of help per command. */
void debugger_list_commands(sim_text *out);
/* A line_editor_words_fn; self is the debugger. */
void debugger_complete(void *self, const char *start, sim_text *out);

#endif
