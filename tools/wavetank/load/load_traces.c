/* load_traces.c - reads traces from files and from standard input (see load.h). */
#include "sim/base/compare.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/guess.h"
#include "tools/wavetank/cli/ticker.h"
#include "tools/wavetank/io/pack.h"
#include "tools/wavetank/load/load.h"
#include "traces/import/utf16.h"
#include "traces/judge.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { PIECE_BYTES = 1 << 16 };

static const char too_large_hint[] =
    "jq, grep and tail read a trace of any length; for the rest run less of it";

bool load_has_trace_ending(const char *path)
{
    return files_ends_in(path, ".jsonl") || files_ends_in(path, ".jsonl.gz");
}

/* After `gzip -k`, both files are one run, and would get the same outputs. */
static bool has_unpacked_twin(const char *path)
{
    sim_text twin = {0};
    sim_text_add(&twin, path, strlen(path) - strlen(".gz"));
    const bool exists = files_exists(twin.at);
    sim_text_free(&twin);
    return exists;
}

bool load_traces_below(const char *folder, files_list *out, files_error *error)
{
    files_list packed = {0};
    const size_t before = out->n;
    const bool good = files_walk(folder, ".trace.jsonl", out, error) &&
                      files_walk(folder, ".trace.jsonl.gz", &packed, error);
    for (size_t i = 0; i < packed.n; i++)
        if (!has_unpacked_twin(packed.at[i]))
            files_list_add(out, packed.at[i]);
    if (packed.n && out->n > before)
        qsort(out->at + before, out->n - before, sizeof *out->at, sim_order_of_strings);
    files_list_free(&packed);
    return good;
}

int load_find_traces(const char *const *paths, size_t n, files_list *out)
{
    int code = CMD_OK;
    files_error error;
    for (size_t i = 0; i < n; i++) {
        if (!files_is_folder(paths[i]))
            files_list_add(out, paths[i]);
        else if (!load_traces_below(paths[i], out, &error))
            code = cmd_system_failed(error.text);
    }
    return code;
}

/* ---- diagnostics ------------------------------------------------------------------------ */

static void print_diagnostic(const char *path, const char *level, const trace_error *error)
{
    fflush(stdout); /* so that both streams in one terminal keep their order */
    if (error->line > 0)
        fprintf(stderr, "%s:%" PRIu64 ": %s: %s\n", path, error->line, level, error->text);
    else
        fprintf(stderr, "%s: %s: %s\n", path, level, error->text);
    if (error->hint[0])
        fprintf(stderr, "          = %s\n", error->hint);
}

int load_print_trace_error(const char *path, const trace_error *error)
{
    print_diagnostic(path, "error", error);
    return CMD_USAGE;
}

void load_print_trace_warning(const char *path, const trace_error *warning)
{
    if (warning->text[0])
        print_diagnostic(path, "warning", warning);
}

/* ---- whole files ------------------------------------------------------------------------ */

bool load_decode_trace(sim_text *bytes, sim_decode_error *why)
{
    static const sim_decode_error failures[] = {
        [PACK_TRUNCATED] = {0, "this gzip file is truncated",
                            "copy it again; `gzip -dc FILE` prints the part that is there"},
        [PACK_DAMAGED] = {0, "this gzip file is damaged", "copy or compress it again"},
        [PACK_TOO_LARGE] = {0, "this gzip file is too large: more than 1024 MiB when unpacked",
                            too_large_hint},
    };
    static_assert(LOAD_TRACE_BYTES_MAX == 1024 << 20, "the message above names it");
    const pack_outcome outcome = pack_is_gzip(bytes->at, bytes->len)
                                     ? pack_gunzip(bytes, LOAD_TRACE_BYTES_MAX)
                                     : PACK_UNPACKED;
    if (outcome == PACK_UNPACKED)
        return utf16_decode(bytes, why);
    *why = failures[outcome];
    return false;
}

bool load_is_pipe(const char *path)
{
    struct stat status;
    return strcmp(path, "-") == 0 || (stat(path, &status) == 0 && S_ISFIFO(status.st_mode));
}

/* The first character that is no blank; 0 if there is none, or the text cannot be read. */
static char first_character(const char *path)
{
    sim_text text = {0};
    files_error error;
    sim_decode_error why;
    char first = '\0';
    if (load_file(path, LOAD_TRACE_BYTES_MAX, &text, &error) &&
        load_decode_trace(&text, &why)) {
        text.at[sim_spaces_normalize(text.at,
                                     text.len < PIECE_BYTES ? text.len : PIECE_BYTES)] = 0;
        first = text.at[strspn(text.at, " \t\n")];
    }
    sim_text_free(&text);
    return first;
}

bool load_begins_as_trace(const char *path)
{
    const char first = first_character(path);
    return first == '{' || first == '[';
}

bool load_is_scenario(const char *path)
{
    if (files_ends_in(path, ".scenario"))
        return true;
    return !load_has_trace_ending(path) && load_is_pipe(path) &&
           !strchr("{[", first_character(path));
}

bool load_trace_bytes(const char *path, sim_text *out, int *code)
{
    files_error error;
    sim_decode_error why;
    if (!load_file(path, LOAD_TRACE_BYTES_MAX, out, &error)) {
        const char *hint = error.too_large ? too_large_hint : guess_path(path);
        *code = hint ? cmd_mistake(hint, "%s", error.text) : cmd_system_failed(error.text);
        return false;
    }
    if (load_decode_trace(out, &why))
        return true;
    trace_error refusal = {.line = why.line};
    snprintf(refusal.text, sizeof refusal.text, "%s", why.text);
    snprintf(refusal.hint, sizeof refusal.hint, "%s", trace_or_empty(why.hint));
    *code = load_print_trace_error(path, &refusal);
    return false;
}

/* ---- piece by piece --------------------------------------------------------------------- */

/* Only a foreign trace can hold an escape character. From then on, no output has any. */
static bool feed(trace_reader *reader, const sim_text *text)
{
    for (const char *at = text->at; at && (at = strstr(at, "\\u001")); at++)
        if ((at[5] | ' ') == 'b')
            cmd_print_plain();
    return trace_reader_feed(reader, text->at, text->len);
}

/* NULL: the file must be read whole, which also reports what is wrong with it. */
static FILE *open_plain(const char *path, off_t *size)
{
    struct stat status;
    if (strcmp(path, "-") == 0 || stat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
        status.st_size > LOAD_TRACE_BYTES_MAX)
        return NULL;
    FILE *file = fopen(path, "rb");
    if (!file)
        return NULL;
    char start[256];
    const size_t len = fread(start, 1, sizeof start, file);
    *size = status.st_size;
    if (pack_is_gzip(start, len) || sim_text_is_foreign(start, len, &(sim_decode_error){0}) ||
        utf16_encoding(start, len) || fseek(file, 0, SEEK_SET) != 0) {
        fclose(file);
        return NULL;
    }
    return file;
}

/* Leaves a last line without newline in rest. */
static void feed_file(trace_reader *reader, FILE *file, off_t size, sim_text *rest,
                      volatile int *percent)
{
    char piece[PIECE_BYTES];
    for (size_t n; (n = fread(piece, 1, sizeof piece, file)) > 0;) {
        size_t whole = n;
        while (whole && piece[whole - 1] != '\n')
            whole--;
        if (whole) {
            sim_text_add(rest, piece, whole);
            if (!feed(reader, rest))
                return;
            sim_text_clear(rest);
        }
        sim_text_add(rest, piece + whole, n - whole);
        *percent = (int)(ftello(file) / (size / 100 + 1));
    }
}

trace *load_visit_trace(const char *path, trace_visitor *visit, void *self, int *code)
{
    sim_text text = {0};
    off_t size = 0;
    FILE *file = open_plain(path, &size);
    trace *t = NULL;
    if (file || load_trace_bytes(path, &text, code)) {
        volatile int percent = 0;
        trace_error error;
        trace_reader *reader = trace_reader_new(visit, self, &error);
        ticker_start("reading", path, file ? &percent : NULL);
        if (file)
            feed_file(reader, file, size, &text, &percent);
        feed(reader, &text);
        t = trace_reader_finish(reader);
        ticker_stop();
        if (file && ferror(file)) {
            cmd_message("cannot read %s to its end", path);
            *code = CMD_SYSTEM;
            trace_free(t);
            t = NULL;
        } else if (!t) {
            *code = load_print_trace_error(path, &error);
        }
    }
    if (file)
        fclose(file);
    sim_text_free(&text);
    return t;
}

static trace *ready_to_show(const char *path, trace *t)
{
    if (t)
        load_print_trace_warning(path, &t->warning);
    if (t && trace_is_recording(t))
        trace_mark_violation(t);
    return t;
}

trace *load_typed_trace(const char *path, int *code)
{
    return ready_to_show(path, load_visit_trace(path, NULL, NULL, code));
}

trace *load_trace(const char *path, int *code)
{
    return trace_name_values(load_typed_trace(path, code));
}

trace *load_parse_trace(const char *path, const sim_text *bytes, int *code)
{
    trace_error error;
    trace_reader *reader = trace_reader_new(NULL, NULL, &error);
    feed(reader, bytes);
    trace *t = trace_reader_finish(reader);
    if (!t)
        *code = load_print_trace_error(path, &error);
    return trace_name_values(ready_to_show(path, t));
}
