/* source_session.h - `replay --debug` and `:debug`: a source debugger at the call of an event.
 *
 * The scenario runs twice.  The first run finds the call (engine_calls.h), and the second stops
 * there (source_debuggers.h).  Each has a process of its own, so a crash of a plug-in or a
 * change by the user leaves nothing behind.  If a debugger is already attached to this process,
 * it gets the second run, and sees no other. */
#ifndef TOOLS_REPLAY_SOURCE_SESSION_H
#define TOOLS_REPLAY_SOURCE_SESSION_H
#include "traces/trace.h"

/* Returns when the user quits the debugger, which reads its commands from the descriptor
 * `input`. seq 0: the guilty step, or else the last call before the failure.  False: it has not
 * stopped there, and `why` has a message with a hint. */
bool source_session_run(const trace *t, uint64_t seq, int input, sim_text *why);

/* Calls the function in a child process, and appends the text that it makes.  Returns its
 * result, or `otherwise` if that process dies. */
uint64_t source_session_isolate(uint64_t (*function)(void *self, sim_text *out), void *self,
                                uint64_t otherwise, sim_text *out);

#endif
