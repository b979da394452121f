/* placement.h - keeps the simulator and the programs that it asks on one core.
 *
 * The two take turns, so a second core adds nothing.  But the kernel wakes each on a core that
 * is idle, and waking a core takes several times as long as a usual call.  So while calls are
 * frequent, the calling thread and the threads that write the answers are pinned to one core.
 *
 *  - The core is one of those that the user allows.  If a program has set its own affinity,
 *    nothing is pinned.
 *  - A program starts with all allowed cores, and its other threads keep them.  For example,
 *    the JVM still compiles and collects on other cores.
 *  - A core is claimed first, so no two workers or commands choose the same one.
 *  - Other work can crowd that core.  Then the threads are released, and later pinned again
 *    where the kernel has moved the calling thread.  On a busy machine they are mostly free.
 *
 * No event depends on any of this.  The state is that of the process, and a child of fork()
 * begins without programs and with all allowed cores. */
#ifndef SIM_ENGINES_OUTSIDE_PLACEMENT_H
#define SIM_ENGINES_OUTSIDE_PLACEMENT_H
#include <stdbool.h>
#include <sys/types.h>

/* Call these when a program has been started, and before it is ended. */
void outside_placement_add(pid_t program);
void outside_placement_remove(pid_t program);

/* Call this after each answer of a program. */
void outside_placement_count_answer(void);

/* Whether the programs' answering threads share the core of the calling thread. */
bool outside_placement_is_pinned(void);

#endif
