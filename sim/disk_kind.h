/* disk_kind.h - what kind of disk an engine has in a run.
 *
 * Six traits describe it: synchronous_writes, blocking_writes, mirrors_memory, own_files, syncs
 * and folder_syncs.  Some imply others, and own files can depend on a mode.  Only this module
 * and the code that loads or calls an engine read them.  See docs/reference/storage.md. */
#ifndef SIM_DISK_KIND_H
#define SIM_DISK_KIND_H
#include "sim/engine.h"

typedef struct sim_disk_kind {
    bool has_files;      /* each node has a folder as its only disk */
    bool reports_syncs;  /* of those files, so a crash can lose what is not synced */
    bool sees_folders;   /* it declares that no sync of a folder goes unreported */
    bool shows_memory;   /* writes show memory, and only a restart shows what was saved */
    bool writes_at_once; /* a write ends before the next action of its call, unless it blocks */
    bool can_block;      /* a thread can wait for a write, while the other threads go on */
    bool can_wait;       /* the node can go on while a write or a sync is pending */
    uint32_t files_mode; /* the bit of the mode that turns own files on, or 0 */
} sim_disk_kind;

/* `modes` is a list as in sim_options.modes.  NULL stands for all of the engine's modes. */
sim_disk_kind sim_disk_kind_of(const sim_engine *e, const char *modes);

struct sim;
sim_disk_kind sim_disk_kind_in(const struct sim *t);

#endif
