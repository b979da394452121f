/* pool_parts.h - what worker_pool.c, pool_progress.c and pool_call.c share. */
#ifndef TOOLS_IO_POOL_PARTS_H
#define TOOLS_IO_POOL_PARTS_H
#include "tools/wavetank/io/worker_pool.h"

bool pool_is_in_worker(void);

/* Draws the client's progress line, in place of the previous one. */
void pool_show_progress(const pool_client *client);
bool pool_is_progress_shown(void);
/* Prints that line as a message, if one is due. */
void pool_log_progress(const pool_client *client);

#endif
