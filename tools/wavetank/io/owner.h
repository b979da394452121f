/* owner.h - answers one question about a file: did Wavetank write it, and is it unchanged?
 *
 * The answer comes from a checksum of the file's text.  CRLF for LF is no edit, and neither is
 * white space at the end.  No two files share the place of their checksums, so a folder of
 * outputs can be committed, and two branches that change different files merge.
 *
 * A stamp is a checksum in the file itself, in the way of the format that its ending names:
 *
 *     <!-- wavetank replaces this file until you edit it. Checksum: 9f0c21d6a4b37e58 51e7a0c2
 * -->
 *     {"result":"passed",…,"file_checksum":"9f0c21d6a4b37e58"}
 *
 * The second number is a hash of the file's name, and tells a picture from a user's copy.
 *
 * A note is the hidden file .NAME.checksum, beside a file that has no place for a stamp: a
 * table, a log for ShiViz, or a trace without a footer.
 *
 * Up to 0.16.0, a record, FOLDER/.wavetank-written, had a line for each file without a stamp.
 * It is still read, but never written. */
#ifndef TOOLS_IO_OWNER_H
#define TOOLS_IO_OWNER_H
#include "sim/base/hash.h"
#include "tools/wavetank/io/files.h"

typedef enum files_owner {
    FILES_NO_BYTES, /* nothing, an empty file, a device or a pipe */
    FILES_OURS,
    FILES_EDITED,
    FILES_UNKNOWN,
    FILES_UNREADABLE
} files_owner;

typedef struct owner_answer {
    files_owner owner;
    bool is_copy;       /* its stamp holds, but the file had another name */
    uint64_t content;   /* see owner_content() */
    struct stat status; /* the answer holds as long as the file has it */
} owner_answer;

/* `path` begins with `folder`, which may have a record. */
owner_answer owner_ask(const char *folder, const char *path);
/* Whether the file has a stamp or a note, which need not hold. */
bool owner_has_checksum(const char *path);
/* Whether the file has this text, apart from what is no edit. */
bool owner_has_text(const char *path, const sim_text *text);
/* Removes a folder's record, unless it still has the only checksum of a file that is not among
 * `known`. */
void owner_remove_needless_record(const char *folder, const files_list *known);

/* ---- checksums --------------------------------------------------------------------------- */

/* Of a text that comes in pieces.  It begins as {0}. */
typedef struct owner_hash {
    sim_hash_stream all;
    sim_hash_stream trimmed; /* up to the last byte that is no white space */
    bool holds_cr;           /* the last byte, which is dropped if LF follows */
} owner_hash;

void owner_hash_add(owner_hash *hash, const char *bytes, size_t len);
/* Equal for texts that differ by no edit, and never 0. */
uint64_t owner_content(const owner_hash *hash);
/* The same for a file, or 0 if it cannot be read.  Safe in a signal handler. */
uint64_t owner_content_of_file(const char *path);

/* ---- stamps ------------------------------------------------------------------------------ */

/* Adds a stamp to `end`.  That is a file's whole text, or for JSON at least its last line, and
 * `hash` has all before it.  In any case `hash` then has the whole file.  False: there is no
 * place for a stamp. */
bool owner_stamp(const char *path, owner_hash *hash, sim_text *end);
/* Takes a stamp that holds out of a whole text. */
void owner_unstamp(const char *path, sim_text *text);

/* A scenario's stamp is its last line: this text, 16 hex digits and a newline. */
#define FILE_CHECKSUM_LINE "# Once you edit this file, wavetank will not replace it. Checksum: "
/* Appends that line. */
void owner_stamp_scenario(sim_text *text);
/* For a scenario's text, whose file may have any name. */
files_owner owner_of_scenario(const sim_text *text);

/* ---- notes ------------------------------------------------------------------------------- */

sim_text owner_note_path(const char *path);
/* A note gets the new content before its file is renamed into place, and loses the old one
 * afterwards.  So it is true whenever the process ends.  In between, other writers wait.  Both
 * are safe in a signal handler.  Returns a descriptor, or -1 with errno. */
int owner_note_begin(const char *note, uint64_t content);
void owner_note_end(int fd, uint64_t content, bool is_in_place);

#endif
