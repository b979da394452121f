/* log_copies.h - makes the same stamped lines count once, whatever their files are called.
 *
 * While the logs are read, each file keeps a hash of each of its lines about Raft. Two servers
 * can write the same line at the same time, so one shared line proves nothing. Whole files are
 * compared instead:
 *
 *     s3.log         a b c d e
 *     incident.log       c d          is a copy, because other files have all its lines
 *     later.log            d e f g    continues s3.log, so it is from the same server
 *
 * log_history.c then merges the files of one server. */
#ifndef TRACES_IMPORT_LOG_COPIES_H
#define TRACES_IMPORT_LOG_COPIES_H
#include "traces/import/log_facts.h"

/* Removes the facts and runs of copies, and gives files that overlap the same stem. The time
 * is linear in the lines. Call it after the format is chosen. */
void log_remove_copies(log_import *import);
/* log_cut_copies.c: sets `is_copy` of the files that are copies with shortened lines. */
void log_mark_cut_copies(log_import *import);

#endif
