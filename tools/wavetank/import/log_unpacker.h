/* log_unpacker.h - reads a file in which plain text and gzip data follow each other in any
 * order, as `cat new.log old.log.gz` writes them.
 *
 * Each stretch of plain text is one part of the log_source. Adjacent gzip members are one part
 * together, because a compressor may begin a new member in the middle of a line. */
#ifndef TOOLS_IMPORT_LOG_UNPACKER_H
#define TOOLS_IMPORT_LOG_UNPACKER_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <zlib.h>

typedef struct log_unpacker {
    z_stream input; /* next_in and avail_in are the unread part of buffer, also in plain text */
    Bytef *buffer;
    int fd;
    int64_t read_bytes; /* from fd */
    int error_number;   /* of a read that failed, or 0 */
    bool at_end;        /* of fd */
    bool in_gzip, part_ended;
    bool truncated, damaged; /* some gzip member was */
} log_unpacker;

/* Borrows fd until log_unpacker_free(). */
void log_unpacker_init(log_unpacker *u, int fd);
/* Fills all the room unless the part ends. */
size_t log_unpacker_read(log_unpacker *u, char *to, size_t room);
/* Begins the next part after one has ended. False: the file has ended. */
bool log_unpacker_next_part(log_unpacker *u);
void log_unpacker_free(log_unpacker *u);

#endif
