/* greeted.h - saves `run` one start of a program.
 *
 * The main process starts a program to read its greeting.  A worker then starts it for the run,
 * and again to test that the run repeats.  The first process has had no other call than
 * `hello`, so the first worker inherits it and uses it for the repetition.
 *
 * Only its parent can learn how that process has ended.  So it repeats only a run in which the
 * engine did not fail: then any end of it is a difference, which new processes go on to
 * explain. */
#ifndef SIM_ENGINES_OUTSIDE_GREETED_H
#define SIM_ENGINES_OUTSIDE_GREETED_H
#include "sim/engines/outside/child.h"

#include <stdbool.h>

/* In the main process, in this order: before the engines are loaded, after each start of a
 * worker, and at the end. */
void outside_greeted_want(void);
void outside_greeted_leave_to_worker(void);
void outside_greeted_end(void);

/* In a worker: whether the next start of that program may be saved. */
void outside_greeted_allow(bool on);

/* Keeps the process if that is wanted, and ends it otherwise. */
void outside_greeted_offer(char *const *argv, outside_child *c);
/* The kept process of this program, which the caller must end, or NULL. */
outside_child *outside_greeted_take(char *const *argv);

#endif
