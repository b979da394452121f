/* session_keeper.h - cleans up after a source debugger, however its session ends.
 *
 * For example, Delve starts the engine in a process group of its own, and gives it the
 * terminal.  If Delve is killed, the engine runs on.  If gdb is killed at its prompt, the
 * terminal has no echo.  So a keeper process stands between Wavetank and the session.  It ends
 * all that the session has left, and restores the terminal. */
#ifndef TOOLS_REPLAY_SESSION_KEEPER_H
#define TOOLS_REPLAY_SESSION_KEEPER_H
#include <stdbool.h>

/* Calls `session` in another process, and returns its result.  Meanwhile, Ctrl-C is for the
 * debugger.  SIGTERM, SIGHUP, SIGQUIT, and a SIGINT that a process has sent, end the session
 * and then Wavetank. */
bool session_keeper_run(bool (*session)(void));

/* Ends a child process without the exit handlers, which belong to its parent. */
_Noreturn void session_keeper_exit(int code);

#endif
