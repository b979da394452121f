/* input.h - text as editors and shells save it. Every reader of users' files starts here.
 *
 *     sim_decode_error error;
 *     if (!sim_text_decode(&bytes, &error))
 *         report(path, error.line, error.text, error.hint);
 *
 * Decoding keeps line numbers. It does not validate UTF-8, because each reader reports a
 * broken byte at its own position. */
#ifndef SIM_BASE_INPUT_H
#define SIM_BASE_INPUT_H
#include "sim/base/text.h"

typedef struct sim_decode_error {
    uint64_t line;           /* from 1 */
    const char *text, *hint; /* static */
} sim_decode_error;

/* True if the first bytes show something other than UTF-8: UTF-16 with or without a byte order
 * mark, UTF-32, or compressed data. *error then names it. */
bool sim_text_is_foreign(const char *bytes, size_t len, sim_decode_error *error);

/* True if a compressed file or archive begins anywhere in the bytes. *error then names it. */
bool sim_text_has_compressed(const char *bytes, size_t len, sim_decode_error *error);

/* Converts a file's bytes, in place, to UTF-8 with "\n" line ends and no byte order mark. It
 * reads UTF-8 and UTF-16, with LF, CRLF or CR. On failure the bytes are unchanged. */
bool sim_text_decode(sim_text *text, sim_decode_error *error);

/* False if sim_text_decode() would succeed and change nothing, so a caller needs no copy. */
bool sim_text_needs_decoding(const char *bytes, size_t len);

/* Appends the character in UTF-8. */
void sim_text_code_point(sim_text *out, uint32_t c);

typedef struct sim_space {
    size_t bytes; /* 0: the text does not begin with a space */
    uint32_t code_point;
    bool zero_width;
    const char *name; /* "a no-break space" */
} sim_space;

/* The space at the start of the text: a blank, a tab, or one of Unicode's other spaces. */
sim_space sim_space_at(const char *text, size_t len);

/* Replaces every space outside ASCII by a blank, or removes it if it has no width. Works in
 * place and returns the new length. */
size_t sim_spaces_normalize(char *text, size_t len);

#endif
