/* call_watch.h - shows each call into the code of an engine, for `replay --debug`.
 *
 * The built-in core, the guard of a plug-in and the host of a program each ask the watcher just
 * before they pass an input on.  No run depends on it. */
#ifndef SIM_CALL_WATCH_H
#define SIM_CALL_WATCH_H
#include "sim/engine.h"

typedef struct sim_call_watcher {
    /* name: static, as in sim_engine or in the protocol.  function: the address that is called,
     * or 0 for a program.  True: a debugger is attached, and is to stop at this call. */
    bool (*begins)(sim_id node, const char *name, uintptr_t function);
    void (*has_left)(const sim_actions *todo);
} sim_call_watcher;

extern const sim_call_watcher *sim_call_watch; /* usually NULL */
extern void (*sim_raise_trap)(void);           /* a watcher that stops a debugger sets it */

/* Stops an attached debugger.  The instruction does so in the caller's own frame, from
 * where `step` leads into the engine. */
#if defined __x86_64__ || defined __i386__
#define SIM_STOP_DEBUGGER() __asm__ volatile("int3")
#else
#define SIM_STOP_DEBUGGER() sim_raise_trap()
#endif

#endif
