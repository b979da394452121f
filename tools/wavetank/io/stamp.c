/* stamp.c - see stamp.h. */
#include "tools/wavetank/io/stamp.h"
#include "sim/base/hash.h"
#include "tools/wavetank/io/files.h"

#include <arpa/inet.h>
#include <assert.h>
#include <inttypes.h>
#include <string.h>
#include <zlib.h>

#define WORDS "wavetank replaces this file until you edit it. Checksum: "

enum {
    CHECKSUM_DIGITS = 16,
    NUMBERS_BYTES = CHECKSUM_DIGITS + 1 + 8,
    PNG_NUMBER_BYTES = 4, /* a chunk begins with its length and its type, and ends with a CRC */
};

typedef struct stamp_format {
    const char *ending;
    const char *before, *after; /* the comment; NULL for PNG, which has a chunk instead */
    const char *closing;        /* the stamp goes before the last of these; NULL: to the end */
} stamp_format;

static const stamp_format formats[] = {
    {".svg", "<!-- ", " -->", "</svg>"}, {".html", "<!-- ", " -->", "</html>"},
    {".md", "\n<!-- ", " -->\n", NULL},  {".rst", "\n.. ", "\n", NULL},
    {".puml", "' ", "\n", "@enduml"},    {".mmd", "%% ", "\n", NULL},
    {".png", NULL, NULL, "IEND"},
};

static const stamp_format *format_of(const char *path)
{
    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++)
        if (files_ends_in(path, formats[i].ending))
            return &formats[i];
    return NULL;
}

bool stamp_fits(const char *path)
{
    return format_of(path) != NULL;
}

/* ---- the numbers ------------------------------------------------------------------------- */

static void hash_without_cr(sim_hash_stream *hash, const char *at, const char *end)
{
    for (const char *cr; (cr = memmem(at, (size_t)(end - at), "\r\n", 2)); at = cr + 1)
        sim_hash_stream_add(hash, at, (size_t)(cr - at));
    sim_hash_stream_add(hash, at, (size_t)(end - at));
}

static uint64_t hash_of(const sim_text *bytes)
{
    sim_hash_stream hash = {0};
    if (bytes->len)
        hash_without_cr(&hash, bytes->at, bytes->at + bytes->len);
    return sim_hash_stream_value(&hash);
}

bool stamp_same_content(const sim_text *a, const sim_text *b)
{
    return hash_of(a) == hash_of(b);
}

/* The CRC of a PNG's chunk depends on the numbers, so the checksum leaves it out with them. */
static size_t unhashed_bytes(const stamp_format *format)
{
    return NUMBERS_BYTES + (format->before ? 0 : PNG_NUMBER_BYTES);
}

/* The numbers that belong at this place in the bytes. */
static sim_text numbers_of(const char *path, const sim_text *bytes, const char *place)
{
    sim_hash_stream hash = {0};
    hash_without_cr(&hash, bytes->at, place);
    hash_without_cr(&hash, place + unhashed_bytes(format_of(path)), bytes->at + bytes->len);
    return sim_text_formatted("%016" PRIx64 " %08" PRIx32, sim_hash_stream_value(&hash),
                              (uint32_t)sim_hash_string(sim_file_name(path)));
}

/* ---- finding ----------------------------------------------------------------------------- */

/* A page may quote any text, and the stamp comes after all that.  NULL: there is none. */
static char *find_last(const sim_text *bytes, const char *wanted)
{
    const size_t len = strlen(wanted);
    for (size_t end = bytes->len; end >= len; end--)
        if (bytes->at[end - len] == *wanted && memcmp(bytes->at + end - len, wanted, len) == 0)
            return bytes->at + end - len;
    return NULL;
}

/* Stored reports of a45fecb end with another comment, whose checksum covers all before it. */
static stamp_state check_stored_report(const sim_text *bytes)
{
    static const char words[] =
        "<!-- Once you edit this file, wavetank will not replace it. Checksum: ";
    const char *comment = find_last(bytes, words);
    if (!comment)
        return STAMP_NONE;
    sim_text right =
        sim_text_formatted("%s%016" PRIx64 " -->\n", words,
                           sim_hash_bytes(0, bytes->at, (size_t)(comment - bytes->at)));
    const bool holds = strcmp(comment, right.at) == 0;
    sim_text_free(&right);
    return holds ? STAMP_OF_COPY : STAMP_BROKEN;
}

stamp_state stamp_check(const char *path, const sim_text *bytes)
{
    const stamp_format *format = format_of(path);
    const char *words = format ? find_last(bytes, WORDS) : NULL;
    if (!words)
        return files_ends_in(path, ".md") ? check_stored_report(bytes) : STAMP_NONE;
    const char *found = words + strlen(WORDS);
    if ((size_t)(bytes->at + bytes->len - found) < unhashed_bytes(format))
        return STAMP_BROKEN;
    sim_text right = numbers_of(path, bytes, found);
    stamp_state state = STAMP_BROKEN;
    if (memcmp(found, right.at, CHECKSUM_DIGITS) == 0)
        state = memcmp(found, right.at, NUMBERS_BYTES) == 0 ? STAMP_HOLDS : STAMP_OF_COPY;
    sim_text_free(&right);
    return state;
}

/* ---- adding and removing ----------------------------------------------------------------- */

static void put_png_number(uint32_t number, char *out)
{
    const uint32_t big_endian = htonl(number);
    memcpy(out, &big_endian, sizeof big_endian);
}

/* A stamp with blanks for its numbers.  Returns where they are. */
static size_t put_blank_stamp(const stamp_format *format, sim_text *out)
{
    static const char chunk[] = "....tEXtComment"; /* with its NUL */
    if (format->before)
        sim_text_put(out, format->before);
    else
        sim_text_add(out, chunk, sizeof chunk);
    sim_text_put(out, WORDS);
    const size_t numbers_at = out->len;
    sim_text_format(out, "%*s%s", (int)unhashed_bytes(format), "",
                    format->after ? format->after : "");
    if (!format->before)
        put_png_number((uint32_t)out->len - (3 * PNG_NUMBER_BYTES), out->at);
    return numbers_at;
}

static size_t place_of_stamp(const stamp_format *format, const sim_text *bytes)
{
    const char *closing = format->closing ? find_last(bytes, format->closing) : NULL;
    if (!closing)
        return bytes->len;
    const size_t at = (size_t)(closing - bytes->at);
    return format->before || at < PNG_NUMBER_BYTES ? at : at - PNG_NUMBER_BYTES;
}

void stamp_add(const char *path, sim_text *bytes)
{
    const stamp_format *format = format_of(path);
    assert(format);
    sim_text blank = {0};
    const size_t at = place_of_stamp(format, bytes);
    const size_t tail = bytes->len - at;
    const size_t numbers_at = at + put_blank_stamp(format, &blank);
    sim_text_add(bytes, blank.at, blank.len);
    memmove(bytes->at + at + blank.len, bytes->at + at, tail);
    memcpy(bytes->at + at, blank.at, blank.len);
    sim_text numbers = numbers_of(path, bytes, bytes->at + numbers_at);
    memcpy(bytes->at + numbers_at, numbers.at, NUMBERS_BYTES);
    if (!format->before) {
        const Bytef *type = (const Bytef *)bytes->at + at + PNG_NUMBER_BYTES;
        put_png_number((uint32_t)crc32(0, type, (uInt)blank.len - (2 * PNG_NUMBER_BYTES)),
                       bytes->at + numbers_at + NUMBERS_BYTES);
    }
    sim_text_free(&numbers);
    sim_text_free(&blank);
}

void stamp_remove(const char *path, sim_text *bytes)
{
    if (stamp_check(path, bytes) < STAMP_OF_COPY)
        return;
    sim_text blank = {0};
    const size_t numbers_at = put_blank_stamp(format_of(path), &blank);
    const size_t found_at = (size_t)(find_last(bytes, WORDS) - bytes->at) + strlen(WORDS);
    if (found_at >= numbers_at && found_at - numbers_at + blank.len <= bytes->len) {
        const size_t at = found_at - numbers_at;
        bytes->len -= blank.len;
        memmove(bytes->at + at, bytes->at + at + blank.len, bytes->len - at + 1);
    }
    sim_text_free(&blank);
}
