/* native_watch.h - shows from outside whether the built-in core is running.
 *
 * The core is linked into the program, so its failed assertion ends the process just like one
 * of the simulator.  Only this flag tells the two apart (see engines/outside/culprit.h). */
#ifndef SIM_NATIVE_WATCH_H
#define SIM_NATIVE_WATCH_H
#include <stdbool.h>

/* Servers that are created from now on set `*in_core` while the core runs.  Call this before
 * anything runs.  No run depends on it. */
void sim_native_watch(volatile bool *in_core);
/* Clears that flag, because the running call of the core, if any, will never return. */
void sim_native_call_abandoned(void);

#endif
