/* watch.h - `wavetank run --watch`: notices when scenarios or their includes change. */
#ifndef TOOLS_RUN_WATCH_H
#define TOOLS_RUN_WATCH_H
#include "tools/wavetank/load/load.h"

typedef struct run_watch {
    char **paths; /* of the command line; new scenarios may appear below them */
    int paths_n;
    files_list files;
    files_list order_files; /* that --every-order may write; they are no change */
    uint64_t hash;          /* of their contents when the watch began */
} run_watch;

/* Call it before the scenarios run, so that a change during the run counts.  `found` is the
 * folder of --every-order, or NULL. */
void run_watch_begin(run_watch *watch, const load_list *scenarios, const char *found);
/* Waits for a change, and frees what run_watch_begin() made.  False: interrupted. */
bool run_watch_wait(run_watch *watch);

#endif
