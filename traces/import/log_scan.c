/* log_scan.c - splits a log into lines of UTF-8, in a buffer of fixed size, and passes them to
 * log_match_line(). It skips lines that are too long, and notices input that is no plain text.
 *
 * Each take_ function returns false if reading must stop: the import is refused, or the rest of
 * an optional file is left out. */
#include "sim/base/memory.h"
#include "traces/import/cut_lines.h"
#include "traces/import/json_log.h"
#include "traces/import/log_names.h"
#include "traces/import/utf16.h"

#include <inttypes.h>
#include <stdlib.h>

enum { CHUNK_BYTES = 128 << 10 };

typedef struct scanner {
    log_import *import;
    log_file *file;
    sim_text begun;     /* a line that continues in the next chunk */
    size_t begun_bytes; /* including those that were too many to keep */
    char line_end;      /* '\n' or '\r'; 0 until the first chunk has shown which */
    size_t cut_width;   /* see cut_lines.h; the first chunk shows it */
    bool follows_cut;   /* the previous line has that width */
    bool cut_reported;
    bool optional;        /* see log_source */
    bool may_be_binary;   /* a chunk with some of the current line has bytes that text lacks */
    bool binary_reported; /* one warning is enough for a file */
    bool abandoned;       /* the rest of the file is left out */
} scanner;

/* Nearly every chunk fails this test, which spares its lines sim_text_is_binary(). The inner
 * loop has a fixed length so that the compiler vectorizes it. */
static bool has_control_bytes(const char *at, size_t len)
{
    enum { BLOCK_BYTES = 1024 };
    uint8_t least = UINT8_MAX;
    for (; len >= BLOCK_BYTES; at += BLOCK_BYTES, len -= BLOCK_BYTES)
        for (size_t i = 0; i < BLOCK_BYTES; i++)
            least = (uint8_t)at[i] < least ? (uint8_t)at[i] : least;
    bool found = least < '\t';
    for (size_t i = 0; i < len; i++)
        found |= (uint8_t)at[i] < '\t';
    return found;
}

/* Reading cannot go on after compressed data: its end is unknown, and some formats keep pieces
 * of lines readable, which would become false facts. `line` is 0 if no line has been read.
 * Always returns false. */
static bool abandon(scanner *s, uint64_t line, const sim_decode_error *cause)
{
    sim_text place = sim_text_of(s->file->name);
    if (line)
        sim_text_format(&place, ":%" PRIu64 ": from here on,", line);
    else
        sim_text_char(&place, ':');
    if (s->optional)
        log_warn(s->import, "%s %s. %s left out; %s", place.at, cause->text,
                 line ? "The rest is" : "It is", cause->hint);
    else
        log_refuse(s->import, cause->hint, "%s %s", place.at, cause->text);
    s->abandoned = s->optional;
    sim_text_free(&place);
    return false;
}

/* False: the line begins like no text, so another file has been joined here. Binary data later
 * in a line may be a value that the server has printed, and gets a warning. */
static bool check_for_binary(scanner *s, log_span line)
{
    sim_decode_error cause;
    if (sim_text_is_foreign(line.at, line.len, &cause))
        return abandon(s, s->file->lines, &cause);
    if (s->binary_reported || !sim_text_is_binary(line.at, line.len))
        return true;
    s->binary_reported = true;
    log_warn(s->import,
             "%s:%" PRIu64 " has binary data. Lines may be missing or wrong from there on. If "
             "files were packed or joined, import them separately, as text.",
             s->file->name, s->file->lines);
    return true;
}

static const sim_decode_error document = {
    .text = "this is a JSON array or indented JSON, and a log has one record in each line",
    .hint = "convert an array with: jq -c '.[]', and other records with: jq -c ."};

/* A log may dump indented JSON.  But if a pattern fits a message in that, it is a record whose
 * time and other fields are in other lines. */
static bool match_line(scanner *s, log_span line)
{
    const size_t facts_before = s->import->facts.n;
    if (!log_match_line(s->import, line))
        return false;
    if (s->import->facts.n > facts_before && json_log_is_lone_message(line))
        return abandon(s, s->file->lines, &document);
    return true;
}

static bool take_line(scanner *s, log_span line)
{
    s->file->lines++;
    if (s->may_be_binary && line.len <= LOG_LINE_BYTES_MAX && !check_for_binary(s, line))
        return false;
    const bool is_rest = s->follows_cut && !cut_lines_begins_record(line);
    s->follows_cut = line.len <= LOG_LINE_BYTES_MAX && cut_lines_is_cut(line, &s->cut_width);
    if (s->follows_cut && !s->cut_reported)
        log_warn(s->import,
                 "The lines of %s seem to be cut or wrapped at %zu columns. Their last words, "
                 "and what goes on in the next line, are left out.",
                 s->file->name, s->cut_width);
    s->cut_reported |= s->follows_cut;
    if (s->follows_cut)
        s->file->cut_line = s->file->lines;
    if (is_rest)
        return true;
    if (s->follows_cut)
        line = cut_lines_whole_words(line);
    if (line.len <= LOG_LINE_BYTES_MAX)
        return match_line(s, line);
    s->import->result.too_long++;
    if (s->import->result.too_long == 1)
        log_warn(s->import,
                 "Lines longer than the limit of %d KiB are skipped. The first is %s:%" PRIu64
                 ".",
                 LOG_LINE_BYTES_MAX >> 10, s->file->name, s->file->lines);
    return true;
}

static bool take_text(scanner *s, const char *at, size_t len)
{
    if (!s->line_end && json_log_is_document((log_span){at, len}))
        return abandon(s, s->file->lines ? s->file->lines + 1 : 0, &document);
    if (!s->line_end) {
        s->line_end = !memchr(at, '\n', len) && memchr(at, '\r', len) ? '\r' : '\n';
        s->cut_width = cut_lines_width((log_span){at, len}, s->line_end);
    }
    const bool has_binary = has_control_bytes(at, len);
    s->may_be_binary |= has_binary;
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
        s->may_be_binary = has_binary;
        at = end + 1;
    }
    if (s->begun_bytes < LOG_ENDLESS_LINE_BYTES)
        return true;
    return log_refuse(s->import, "a log is text with one record in each line",
                      "%s:%" PRIu64 ": this line is longer than the limit of 1 GiB",
                      s->file->name, s->file->lines + 1);
}

/* Takes converted text. A last CR stays in it unless the part ends, because an LF may follow.
 */
static bool take_converted(scanner *s, sim_text *text, bool is_last)
{
    const bool holds_cr = !is_last && text->len && text->at[text->len - 1] == '\r';
    if (holds_cr)
        text->at[--text->len] = '\0';
    sim_decode_error error;
    if (!sim_text_decode(text, &error))
        return abandon(s, s->file->lines ? s->file->lines + 1 : 0, &error);
    const bool taken = take_text(s, text->at, text->len);
    sim_text_set(text, holds_cr ? "\r" : "");
    return taken;
}

/* Each of these two reads a part to its end. The chunk has its first `len` bytes. */
static bool take_utf8_part(scanner *s, log_source source, char *chunk, size_t len)
{
    for (; len; len = source.read(source.self, chunk, CHUNK_BYTES))
        if (!take_text(s, chunk, len))
            return false;
    return true;
}

/* Returns where plain text begins in what should be UTF-16, or else `len`. In UTF-16, every
 * other byte of an ASCII text is 0. */
static size_t plain_text_in(const char *bytes, size_t len)
{
    enum { PLAIN_BYTES_MIN = 48 };
    size_t start = 0;
    for (size_t i = 0; i < len; i++) {
        if ((int8_t)bytes[i] < '\t')
            start = i + 1;
        else if (i + 1 - start == PLAIN_BYTES_MIN)
            return start;
    }
    return len;
}

/* Half a character at the end is no error, because a log may be cut anywhere. */
static bool take_utf16_part(scanner *s, log_source source, char *chunk, size_t len)
{
    const char *encoding = utf16_encoding(chunk, len);
    sim_text text = {0};
    bool taken = true;
    for (bool is_last = false; taken && !is_last;) {
        sim_decode_error error;
        const size_t utf16_len = plain_text_in(chunk, len);
        const bool is_mixed = utf16_len < len;
        is_last = len < CHUNK_BYTES || is_mixed;
        len = utf16_len;
        if (utf16_convert(encoding, chunk, &len, /*is_last=*/false, &text, &error))
            taken = take_converted(s, &text, is_last);
        else
            taken = log_refuse(s->import, error.hint, "%s:%" PRIu64 ": %s", s->file->name,
                               s->file->lines + error.line, error.text);
        if (taken && is_mixed)
            taken = log_refuse(
                s->import, "import its parts separately, or convert them to UTF-8",
                "%s:%" PRIu64 ": this file begins in UTF-16, and goes on in another encoding",
                s->file->name, s->file->lines + 1);
        len += source.read(source.self, chunk + len, CHUNK_BYTES - len);
    }
    sim_text_free(&text);
    return taken;
}

/* A trace, or its export as CSV. */
static bool is_own_result(const char *chunk, size_t len)
{
    static const char *const headers[] = {"{\"format\":\"wavetank-trace/",
                                          "seq,at_us,section,"};
    for (size_t i = 0; i < sizeof headers / sizeof *headers; i++)
        if (len >= strlen(headers[i]) && memcmp(chunk, headers[i], strlen(headers[i])) == 0)
            return true;
    return false;
}

/* Reads one of the joined files of a source (see log_source), in its own encoding. */
static bool take_part(scanner *s, log_source source, char *chunk)
{
    const uint64_t first_line = s->file->lines ? s->file->lines + 1 : 0;
    s->begun_bytes = s->begun.len = 0;
    s->line_end = 0;
    s->file->unterminated = false;
    size_t len = source.read(source.self, chunk, CHUNK_BYTES);
    sim_decode_error error;
    if (is_own_result(chunk, len)) {
        log_warn(s->import, "%s is a trace or recording, not a log, and is left out.",
                 s->file->name);
        while (len)
            len = source.read(source.self, chunk, CHUNK_BYTES);
        return true;
    }
    const bool is_utf16 = utf16_encoding(chunk, len) != NULL;
    if (!is_utf16 && sim_text_is_foreign(chunk, len, &error))
        return abandon(s, first_line, &error);
    const bool taken = is_utf16 ? take_utf16_part(s, source, chunk, len)
                                : take_utf8_part(s, source, chunk, len);
    if (!taken)
        return false;
    s->file->unterminated = s->begun_bytes > 0;
    if (!s->file->unterminated)
        return true;
    return take_line(s, (log_span){s->begun.at, s->begun_bytes});
}

bool log_import_read(log_import *import, const char *name, log_source source)
{
    import->files = sim_grow(import->files, &import->files_capacity, import->result.files_n + 1,
                             sizeof *import->files);
    scanner s = {.import = import,
                 .file = &import->files[import->result.files_n++],
                 .optional = source.optional};
    *s.file = (log_file){.name = log_text(import, name, strlen(name)),
                         .stem = log_path_stem(import, name)};
    char *chunk = sim_realloc(NULL, CHUNK_BYTES);
    bool taken = take_part(&s, source, chunk);
    while (taken && source.next_part && source.next_part(source.self))
        taken = take_part(&s, source, chunk);
    import->result.lines += s.file->lines;
    sim_text_free(&s.begun);
    free(chunk);
    return taken || s.abandoned;
}
