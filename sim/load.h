/* load.h - a steady client, which proposes once in each interval while time flows.
 *
 *     sim_load(t, "add 1", 5, 10 * 1000, 0);
 *     sim_advance(t, 1000 * 1000, &error);      // 100 writes, at 0 ms, 10 ms, ..., 990 ms
 *
 * A write is made after all other events of its instant, when time moves on from there.  So two
 * short waits have the same events as one long wait.  Its cause is the command that was running
 * at sim_load(). */
#ifndef SIM_LOAD_H
#define SIM_LOAD_H
#include "sim/sim.h"

/* Replaces the load so far.  `every` 0: there is none any more.  `nodes` 0: each write goes to
 * the leader with the highest term.  The command must live as long as the cluster. */
void sim_load(sim *t, const char *command, size_t len, sim_us every, sim_set nodes);

#endif
