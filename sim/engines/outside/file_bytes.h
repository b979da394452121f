/* file_bytes.h - the content of one file in memory, and what a crash leaves of it.
 *
 * Only the blocks that are not all zero are kept, so a preallocated segment costs nothing.  Two
 * equal files have equal blocks, wherever their file systems have put the holes. */
#ifndef SIM_ENGINES_OUTSIDE_FILE_BYTES_H
#define SIM_ENGINES_OUTSIDE_FILE_BYTES_H
#include "sim/folders.h"

enum { FILE_BLOCK_BYTES = 4096 };

/* It never changes, and is shared by all who hold it.  NULL stands for an empty file. */
typedef struct file_bytes file_bytes;

file_bytes *file_bytes_hold(file_bytes *bytes);
void file_bytes_drop(file_bytes *bytes);
bool file_bytes_equal(const file_bytes *a, const file_bytes *b);
/* Whether `now` has data that `old` lacks, and is not only shorter or extended by zeros. */
bool file_bytes_add_data(const file_bytes *old, const file_bytes *now);
/* Without the blocks of zeros. */
uint64_t file_bytes_used(const file_bytes *bytes);
bool file_bytes_has_first_block(const file_bytes *bytes);

/* Reads an open file of this size.  The result is held once, and shares its unchanged blocks
 * with `earlier`.  It stops after more than SIM_FOLDER_BYTES_MAX used bytes.  Returns NULL and
 * sets errno on failure. */
file_bytes *file_bytes_read(int fd, uint64_t size, const file_bytes *earlier);
/* Fills an empty file.  Returns false and sets errno on failure. */
[[nodiscard]] bool file_bytes_write(const file_bytes *bytes, int fd);

/* What a crash leaves of a file, held once.  `past` of the report says what has happened since
 * `synced`.  This fills in `bytes` and `kept`, and clears a truncation that has not survived.
 */
file_bytes *file_bytes_after_crash(file_bytes *synced, file_bytes *written,
                                   const sim_folder_crash *crash, sim_unsynced_file *report);

#endif
