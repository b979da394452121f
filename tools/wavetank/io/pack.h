/* pack.h - compression, and bytes as text that can stand in a web page or in an address. */
#ifndef TOOLS_IO_PACK_H
#define TOOLS_IO_PACK_H
#include "traces/trace.h"

/* Any tool reads base64.  Base85 is 6% shorter, and tools/wavetank/page/page.js reads it. */
typedef enum pack_base { PACK_BASE64, PACK_BASE85 } pack_base;

/* Base64; for an address with the letters that may stand there, and nothing at the end. */
void pack_letters(const char *bytes, size_t len, bool address, sim_text *out);

/* Appends the bytes as a gzip file, or else as raw deflate data. */
void pack_deflate(const char *bytes, size_t len, bool as_gzip, sim_text *out);

typedef enum pack_outcome {
    PACK_UNPACKED,
    PACK_TRUNCATED,
    PACK_DAMAGED,
    PACK_TOO_LARGE
} pack_outcome;

bool pack_is_gzip(const char *bytes, size_t len);
/* Replaces a whole gzip file by its contents.  After a failure it stays as it is. */
pack_outcome pack_gunzip(sim_text *text, size_t bytes_max);

/* Packed by gzip, then in that base. */
[[nodiscard]] bool pack_as_text(const char *bytes, size_t len, pack_base base, trace_sink sink);

#endif
