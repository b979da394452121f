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

/* With these bytes, some editors begin a file in UTF-8. */
#define SIM_BYTE_ORDER_MARK "\xEF\xBB\xBF"

/* How many bytes of the text to skip: those of the mark, or none. */
static inline size_t sim_byte_order_mark_len(const char *text)
{
    return sim_starts_with(text, SIM_BYTE_ORDER_MARK) ? strlen(SIM_BYTE_ORDER_MARK) : 0;
}

/* True for control bytes together with broken UTF-8, and for scattered zeros.  Broken UTF-8
 * alone is text in an older encoding, and one run of zeros is what a crash leaves in a file. */
bool sim_text_is_binary(const char *bytes, size_t len);

/* True if the first bytes are binary, as in compressed data and in UTF-16.  *error then has the
 * one message for all such files. */
bool sim_text_is_foreign(const char *bytes, size_t len, sim_decode_error *error);

/* Gives a file in UTF-8, in place, "\n" line ends and no byte order mark.  It reads LF, CRLF
 * and CR.  False: it is foreign, and unchanged.  For UTF-16, see traces/import/utf16.h. */
[[nodiscard]] bool sim_text_decode(sim_text *text, sim_decode_error *error);

/* False if sim_text_decode() would succeed and change nothing, so a caller needs no copy. */
bool sim_text_needs_decoding(const char *bytes, size_t len);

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
