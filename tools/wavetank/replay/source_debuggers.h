/* source_debuggers.h - which debugger an engine needs, and how that is led to the engine's
 * code.
 *
 * gdb attaches to a process that has run a plug-in or the core up to the call.  A program
 * instead starts under its debugger, and its binding calls an empty function at the call with
 * "@stop".  In both cases, a script goes on to the first line of the user's code before the
 * prompt appears. */
#ifndef TOOLS_REPLAY_SOURCE_DEBUGGERS_H
#define TOOLS_REPLAY_SOURCE_DEBUGGERS_H
#include "sim/base/text.h"
#include "sim/engine.h"

#include <sys/types.h>

typedef enum source_debugger {
    SOURCE_UNSUPPORTED,
    SOURCE_GO_PLUGIN, /* also unsupported, but the same engine works as a program */
    SOURCE_GDB_ATTACHED,
    SOURCE_GDB,
    SOURCE_DELVE,
    SOURCE_OWN, /* the program starts one itself, such as pdb */
    SOURCE_IDE, /* the user attaches one */
} source_debugger;

static inline bool source_debugger_works(source_debugger kind)
{
    return kind > SOURCE_GO_PLUGIN;
}

/* If none works, `why` gets a message with a hint. */
source_debugger source_debugger_of(const sim_engine *engine, sim_text *why);
/* Finds the debugger's program, and writes its script.  False: `why` says what is missing. */
bool source_debugger_prepare(source_debugger kind, sim_text *why);
/* These replace the process by the prepared debugger.  They return only if that fails. */
void source_debugger_run(char *const *argv);
void source_debugger_attach(pid_t process, uintptr_t function);
enum { SOURCE_NOT_ATTACHED = 127 }; /* the exit code of a gdb that may not attach */

#endif
