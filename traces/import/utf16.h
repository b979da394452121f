/* utf16.h - files that begin with the byte order mark of UTF-16, as PowerShell writes them.
 *
 * iconv converts them.  Only the program has this, because iconv is a library of its own on
 * macOS, and would make the playground a sixth larger. */
#ifndef TRACES_IMPORT_UTF16_H
#define TRACES_IMPORT_UTF16_H
#include "sim/base/input.h"

/* iconv's name of the encoding that the byte order mark announces, or NULL without a mark. */
const char *utf16_encoding(const char *bytes, size_t len);

/* Appends a piece of a file to `out` as UTF-8.  An incomplete last character is moved to the
 * start of `bytes`, and *len becomes its size.  If the piece `is_last`, that is an error.  The
 * error's line is counted in `out`. */
[[nodiscard]] bool utf16_convert(const char *encoding, char *bytes, size_t *len, bool is_last,
                                 sim_text *out, sim_decode_error *error);

/* sim_text_decode() for a whole file in UTF-8 or UTF-16. */
[[nodiscard]] bool utf16_decode(sim_text *text, sim_decode_error *error);

#endif
