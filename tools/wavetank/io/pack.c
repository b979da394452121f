/* pack.c - see pack.h. */
#include "tools/wavetank/io/pack.h"
#include <assert.h>
#include <limits.h>
#define ZLIB_CONST
#include <zlib.h>

enum { PIECE = 3 << 12 /* whole groups of either base */, GZIP_BITS = 16 + MAX_WBITS };

void pack_deflate(const char *bytes, size_t len, bool as_gzip, sim_text *out)
{
    z_stream z = {.next_in = (const Bytef *)bytes, .avail_in = (uInt)len};
    int status = deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED,
                              as_gzip ? GZIP_BITS : -MAX_WBITS, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY);
    for (Bytef piece[PIECE]; status == Z_OK;) {
        z.next_out = piece;
        z.avail_out = PIECE;
        status = deflate(&z, Z_FINISH);
        sim_text_add(out, (const char *)piece, PIECE - z.avail_out);
    }
    assert(status == Z_STREAM_END);
    deflateEnd(&z);
}

bool pack_is_gzip(const char *bytes, size_t len)
{
    return len >= 2 && memcmp(bytes, "\x1F\x8B", 2) == 0;
}

pack_outcome pack_gunzip(sim_text *text, size_t bytes_max)
{
    assert(text->len <= UINT_MAX);
    z_stream z = {.next_in = (const Bytef *)text->at, .avail_in = (uInt)text->len};
    sim_text out = sim_text_of("");
    int status = inflateInit2(&z, GZIP_BITS);
    while (status == Z_OK) {
        Bytef piece[PIECE];
        z.next_out = piece;
        z.avail_out = PIECE;
        status = inflate(&z, Z_NO_FLUSH);
        if (out.len + (PIECE - z.avail_out) > bytes_max) {
            status = Z_MEM_ERROR;
            break;
        }
        sim_text_add(&out, (const char *)piece, PIECE - z.avail_out);
        if (status != Z_STREAM_END)
            continue;
        for (; z.avail_in && !*z.next_in; z.avail_in--) /* padding to a block size */
            z.next_in++;
        if (z.avail_in) /* `cat a.gz b.gz` */
            status = inflateReset(&z);
    }
    inflateEnd(&z);
    if (status == Z_STREAM_END) {
        sim_text_free(text);
        *text = out;
        return PACK_UNPACKED;
    }
    sim_text_free(&out);
    if (status == Z_MEM_ERROR)
        return PACK_TOO_LARGE;
    return status == Z_BUF_ERROR ? PACK_TRUNCATED : PACK_DAMAGED;
}

void pack_letters(const char *bytes, size_t len, bool address, sim_text *out)
{
    static const char *const letters[] = {
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"};
    for (size_t i = 0; i < len; i += 3) {
        const size_t used = len - i < 3 ? len - i + 1 : 4;
        uint32_t bits = 0;
        char group[] = "====";
        for (size_t k = i; k < i + 3; k++)
            bits = bits << 8 | (k < len ? (unsigned char)bytes[k] : 0);
        for (size_t k = 0; k < used; k++)
            group[k] = letters[address][bits >> (18 - 6 * k) & 63];
        sim_text_add(out, group, address ? used : 4);
    }
}

/* Four bytes become five digits from '#' on.  '~' stands for '<', which could end a script.  As
 * in Ascii85, a last group of n bytes has n + 1 digits. */
static void add_base85(const char *bytes, size_t len, sim_text *out)
{
    for (size_t i = 0; i < len; i += 4) {
        uint32_t bits = 0;
        char group[5];
        for (size_t k = i; k < i + 4; k++)
            bits = bits << 8 | (k < len ? (unsigned char)bytes[k] : 0);
        for (size_t k = 5; k--; bits /= 85)
            group[k] = (char)('#' + bits % 85 == '<' ? '~' : '#' + bits % 85);
        sim_text_add(out, group, len - i < 4 ? len - i + 1 : 5);
    }
}

static bool write_digits(const char *bytes, size_t len, pack_base base, trace_sink sink)
{
    sim_text out = {0};
    bool good = true;
    for (size_t i = 0; good && i < len; i += PIECE) {
        const size_t n = len - i < PIECE ? len - i : PIECE;
        sim_text_clear(&out);
        if (base == PACK_BASE85)
            add_base85(bytes + i, n, &out);
        else
            pack_letters(bytes + i, n, false, &out);
        good = sink.write(sink.self, out.at, out.len);
    }
    sim_text_free(&out);
    return good;
}

bool pack_as_text(const char *bytes, size_t len, pack_base base, trace_sink sink)
{
    sim_text packed = {0};
    pack_deflate(bytes, len, true, &packed);
    const bool good = write_digits(packed.at, packed.len, base, sink);
    sim_text_free(&packed);
    return good;
}
