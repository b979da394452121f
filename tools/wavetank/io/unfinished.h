/* unfinished.h - cleans up the temporary file of a process that ends in the middle of a write.
 *
 * Each process notes its one temporary file in a slot.  A worker's slot is in shared memory,
 * because a worker may be killed without a chance to act: then its parent cleans up. */
#ifndef TOOLS_IO_UNFINISHED_H
#define TOOLS_IO_UNFINISHED_H
#include <signal.h>
#include <stdbool.h>
#include <sys/types.h>

/* Call it before starting workers that write files. */
void unfinished_share(void);
/* Removes this process's temporary file, or puts it in its place if a part is of use.  In the
 * parent of workers it does so for them too.  Safe in a signal handler.  SIGHUP, SIGINT and
 * SIGTERM call it by themselves, unless the program handles or ignores them. */
void unfinished_abandon(void);
/* The same for one worker that has died. */
void unfinished_abandon_of(pid_t worker);
/* Blocks those three signals, for a moment in which files disagree with each other or with the
 * slot. */
void unfinished_block_signals(sigset_t *before);

/* ---- for write.c ------------------------------------------------------------------------- */

void unfinished_begin(const char *temporary);
/* From now on a part of the file is of use.  It belongs at `target`, to which `path` leads. */
void unfinished_keep(const char *target, const char *path);
void unfinished_end(void);

#endif
