/* stamp.h - the checksum that a picture or a page carries in a comment of its own format.
 *
 *     <!-- wavetank replaces this file until you edit it. Checksum: 9f0c21d6a4b37e58 51e7a0c2
 * -->
 *
 * The first number covers all other bytes, so the file alone tells whether it was edited, in
 * any clone.  A conversion of line ends to CRLF is no edit.  The second number is a hash of the
 * file's name, and tells the original from a user's copy.
 *
 * The path's ending chooses the format. */
#ifndef TOOLS_IO_STAMP_H
#define TOOLS_IO_STAMP_H
#include "sim/base/text.h"

typedef enum stamp_state {
    STAMP_NONE,
    STAMP_BROKEN,  /* the file was edited */
    STAMP_OF_COPY, /* it holds, but the file had another name */
    STAMP_HOLDS,
} stamp_state;

/* Whether a file with this ending can hold a stamp. */
bool stamp_fits(const char *path);
/* The bytes have no stamp yet, and the path's format can hold one. */
void stamp_add(const char *path, sim_text *bytes);
/* Undoes stamp_add().  Other bytes stay as they are. */
void stamp_remove(const char *path, sim_text *bytes);
stamp_state stamp_check(const char *path, const sim_text *bytes);

/* Whether both have the same bytes, apart from CRLF for LF. */
bool stamp_same_content(const sim_text *a, const sim_text *b);

#endif
