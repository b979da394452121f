/* load_traces.c - reads traces from files and from standard input (see load.h). */
#include "sim/base/input.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/ticker.h"
#include "tools/wavetank/io/pack.h"
#include "tools/wavetank/load/load.h"
#include "traces/judge.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

enum { PIECE_BYTES = 1 << 16 };

int load_find_traces(const char *const *paths, size_t n, files_list *out)
{
    int code = CMD_OK;
    files_error error;
    for (size_t i = 0; i < n; i++) {
        if (!files_is_folder(paths[i]))
            files_list_add(out, paths[i]);
        else if (!files_walk(paths[i], ".trace.jsonl", out, &error))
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

bool load_is_scenario(const char *path)
{
    if (strcmp(path, "-") != 0)
        return files_ends_in(path, ".scenario");
    sim_text text = {0};
    files_error error;
    sim_decode_error why;
    bool is_scenario =
        load_file(path, LOAD_TRACE_BYTES_MAX, &text, &error) && sim_text_decode(&text, &why);
    if (is_scenario) {
        text.at[sim_spaces_normalize(text.at,
                                     text.len < PIECE_BYTES ? text.len : PIECE_BYTES)] = 0;
        is_scenario = !strchr("{[", text.at[strspn(text.at, " \t\n")]);
    }
    sim_text_free(&text);
    return is_scenario;
}

bool load_trace_bytes(const char *path, sim_text *out, int *code)
{
    files_error error;
    sim_decode_error why;
    if (!load_file(path, LOAD_TRACE_BYTES_MAX, out, &error)) {
        *code = error.too_large ? cmd_mistake("jq, grep and tail read a trace of any length; "
                                              "for the rest run less of it",
                                              "%s", error.text)
                                : cmd_system_failed(error.text);
        return false;
    }
    (void)pack_gunzip(out, LOAD_TRACE_BYTES_MAX);
    if (sim_text_decode(out, &why))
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
    char start[256];
    sim_decode_error why;
    *size = status.st_size;
    if (file && (sim_text_is_foreign(start, fread(start, 1, sizeof start, file), &why) ||
                 fseek(file, 0, SEEK_SET) != 0)) {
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
