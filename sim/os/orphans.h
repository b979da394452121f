/* orphans.h - ends all processes below this one, also those that have left its process group.
 *
 * Only Linux can do that.  Elsewhere, these functions do nothing. */
#ifndef SIM_OS_ORPHANS_H
#define SIM_OS_ORPHANS_H

/* From now on, a process below this one becomes its child when its own parent ends.  When the
 * parent of this process ends, it gets SIGTERM instead of the SIGKILL of os_fork(). */
void os_adopt_orphans(void);

/* Kills this process's children, and then theirs, and waits until they have ended.  A child
 * with a session of its own stays, such as an editor that a debugger has opened. */
void os_end_children(void);

#endif
