/* record.h - the record of what Wavetank has written below a folder, such as that of --out.  It
 * has the files that cannot hold a checksum of their own (stamp.h): traces, tables and JSON.
 *
 * It is the hidden file .wavetank-written in that folder, with one line for each path:
 *
 *     CHECKSUM         EARLIER          UNUSED           PATH
 *     9f0c21d6a4b37e58 0000000000000000 0000000000000000 csv/x.csv
 *
 * A line is updated before its file is renamed into place.  Until then, EARLIER is the checksum
 * of the file that is being replaced, so the record is true whenever the process ends.  A
 * checksum of 0 means no file.
 *
 * A line never moves, and only its two checksums change.  So parallel processes read only the
 * lines that are new to them, and a signal handler can update a line.
 *
 * Only write.c and unfinished.c use this.  A process has one record open at a time. */
#ifndef TOOLS_IO_RECORD_H
#define TOOLS_IO_RECORD_H
#include "sim/base/hash.h"
#include "tools/wavetank/io/files.h"

#include <stdint.h>

#define RECORD_NAME ".wavetank-written"

typedef struct record_line {
    uint64_t checksum, earlier;
    uint64_t offset; /* in the record's file; 0: the path has no line */
} record_line;

/* Opens the folder's record.  With `creates`, a missing record is made, but not its folder.
 * False: errno says why. */
[[nodiscard]] bool record_open(const char *folder, bool creates);
/* The same, and locks it against other processes. */
bool record_lock(const char *folder, bool creates);
void record_unlock(void);

/* These need the lock.  A path begins with the folder, as files_join() makes it. */
record_line record_find(const char *path);
/* Sets the two checksums.  If the path has no line, it adds one, and sets line->offset. */
[[nodiscard]] bool record_store(const char *path, record_line *line);
/* Appends the paths that were ever recorded. */
void record_list(files_list *paths);

/* Waits until no other process holds this run in the record that was opened last.  With run 0
 * it waits for all runs.  Call it without the lock. */
void record_hold_run(uint64_t run);
void record_release_runs(void);

/* What record_checksum() would return with LF for each CRLF.  On Windows, git converts the line
 * ends of a folder that is checked in, and that is no edit. */
uint64_t record_checksum_with_lf(const char *path);

/* The following are safe in a signal handler. */

/* Of a file's bytes, and never 0.  Returns 0 if the file cannot be read. */
uint64_t record_checksum(const char *path);
uint64_t record_checksum_of(const sim_hash_stream *bytes);
/* Makes this the checksum of the line at that offset of a record's file.  False: the line
 * still has its old one, by which the file would count as edited. */
[[nodiscard]] bool record_renew(const char *record_path, uint64_t offset, uint64_t checksum);

#endif
