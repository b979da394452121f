/* log_scan.c - splits a log into lines of UTF-8, in a buffer of fixed size. */
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <inttypes.h>
#include <stdlib.h>

enum { CHUNK_BYTES = 128 << 10 };

typedef struct scanner {
    log_import *import;
    log_file *file;
    sim_text begun;     /* a line that continues in the next chunk */
    size_t begun_bytes; /* including those that were too many to keep */
    char line_end;
} scanner;

static bool take_line(scanner *s, log_span line)
{
    s->file->lines++;
    if (line.len <= LOG_LINE_BYTES_MAX)
        return log_match_line(s->import, line);
    if (!s->import->result.too_long++)
        log_warn(s->import,
                 "Lines longer than the limit of %d KiB are skipped. The first is %s:%" PRIu64
                 ".",
                 LOG_LINE_BYTES_MAX >> 10, s->file->name, s->file->lines);
    return true;
}

static bool take_text(scanner *s, const char *at, size_t len)
{
    if (!s->line_end)
        s->line_end = !memchr(at, '\n', len) && memchr(at, '\r', len) ? '\r' : '\n';
    for (const char *const stop = at + len; at < stop;) {
        const char *end = memchr(at, s->line_end, (size_t)(stop - at));
        log_span line = {at, (size_t)((end ? end : stop) - at)};
        if (!end || s->begun_bytes) {
            s->begun_bytes += line.len;
            if (s->begun_bytes <= LOG_LINE_BYTES_MAX)
                sim_text_add(&s->begun, at, line.len);
            if (!end)
                break;
            line = (log_span){s->begun.at, s->begun_bytes};
        }
        if (!take_line(s, line))
            return false;
        s->begun_bytes = s->begun.len = 0;
        at = end + 1;
    }
    return s->begun_bytes < LOG_ENDLESS_LINE_BYTES ||
           log_refuse(s->import, "a log is text with one record in each line",
                      "%s:%" PRIu64 ": this line is longer than the limit of 1 GiB",
                      s->file->name, s->file->lines + 1);
}

/* A last character that belongs with the next one stays in the chunk; *len counts its bytes. */
static bool take_utf16(scanner *s, char *chunk, size_t *len, bool big_endian)
{
    size_t whole = *len & ~(size_t)1;
    if (whole) {
        const unsigned last = (unsigned)(uint8_t)chunk[whole - 1 - big_endian] << 8 |
                              (uint8_t)chunk[whole - 2 + big_endian];
        whole -= last == '\r' || (last & 0xFC00) == 0xD800 ? 2 : 0;
    }
    sim_text text = {0};
    sim_decode_error error;
    sim_text_put(&text, big_endian ? "\xFE\xFF" : "\xFF\xFE");
    sim_text_add(&text, chunk, whole);
    *len -= whole;
    memmove(chunk, chunk + whole, *len);
    const bool taken = sim_text_decode(&text, &error)
                           ? take_text(s, text.at, text.len)
                           : log_refuse(s->import, error.hint, "%s:%" PRIu64 ": %s",
                                        s->file->name, s->file->lines + error.line, error.text);
    sim_text_free(&text);
    return taken;
}

static bool take_all(scanner *s, log_source source, char *chunk)
{
    size_t len = source.read(source.self, chunk, CHUNK_BYTES);
    sim_decode_error error;
    static const char header[] = "{\"format\":\"wavetank-trace/";
    if (len >= strlen(header) && memcmp(chunk, header, strlen(header)) == 0) {
        log_warn(s->import, "%s is a trace or recording, not a log, and is left out.",
                 s->file->name);
        return true;
    }
    const bool utf16 = sim_text_is_foreign(chunk, len, &error);
    if (utf16 && !strstr(error.text, "UTF-16"))
        return log_refuse(s->import, error.hint, "%s: %s", s->file->name, error.text);
    const bool big_endian = utf16 && (*chunk == '\xFE' || !*chunk);
    for (size_t more = len; more; len += more) {
        if (!(utf16 ? take_utf16(s, chunk, &len, big_endian) : take_text(s, chunk, len)))
            return false;
        len = utf16 ? len : 0;
        more = source.read(source.self, chunk + len, CHUNK_BYTES - len);
    }
    s->file->unterminated = s->begun_bytes > 0;
    return !s->begun_bytes || take_line(s, (log_span){s->begun.at, s->begun_bytes});
}

bool log_import_read(log_import *import, const char *name, log_source source)
{
    import->files = sim_grow(import->files, &import->files_capacity, import->result.files_n + 1,
                             sizeof *import->files);
    scanner s = {.import = import, .file = &import->files[import->result.files_n++]};
    *s.file = (log_file){.name = log_text(import, name, strlen(name))};
    char *chunk = sim_realloc(NULL, CHUNK_BYTES);
    const bool taken = take_all(&s, source, chunk);
    import->result.lines += s.file->lines;
    sim_text_free(&s.begun);
    free(chunk);
    return taken;
}
