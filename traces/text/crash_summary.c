/* crash_summary.c - the few lines of a crash's output that a reader needs first.
 *
 * The whole output has the library's earlier log, the frames of loggers and of the binding, and
 * the last calls of the protocol.  The message is then often on the second screen. */
#include "traces/text/crash_output.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { FRAMES_MAX = 4, SHORT_OUTPUT_LINES = 16 };

typedef struct frames { /* the innermost first */
    char at[FRAMES_MAX][3 * CRASH_LINE_BYTES];
    size_t n;
} frames;

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Whether the function belongs to a binding, or to the standard library of Go. */
static bool is_foreign(const char *frame)
{
    static const char *const packages[] = {
        "wavetank.",  "wavetank/", "lab/adapter.", "lab/hooks.", "bytes.",
        "container/", "encoding/", "fmt.",         "internal/",  "log.",
        "maps.",      "math/",     "reflect.",     "slices.",    "sort.",
        "strconv.",   "strings.",  "sync.",        "time."};
    frame += starts_with(frame, "at ") ? strlen("at ") : 0;
    for (size_t i = 0; i < sizeof packages / sizeof *packages; i++)
        if (starts_with(frame, packages[i]))
            return true;
    return strstr(frame, "/wavetank.") || strstr(frame, "/wavetank/goroutines.") ||
           crash_output_only_reports(frame);
}

static bool is_foreign_python(const char *frame)
{
    const char *end = strstr(frame, "\", line ");
    if (!end)
        return true;
    const char *file = end;
    while (file > frame && file[-1] != '/')
        file--;
    const size_t folder = strlen("/wavetank/");
    return ((size_t)(file - frame) >= folder && starts_with(file - folder, "/wavetank/")) ||
           (strstr(frame, "/lib/python3") && !strstr(frame, "-packages/"));
}

static void add_outer(frames *f, const char *line, const char *place)
{
    if (f->n < FRAMES_MAX)
        (void)snprintf(f->at[f->n++], sizeof *f->at, "%s%s%s", line, *place ? " " : "", place);
}

static void add_inner(frames *f, const char *line)
{
    memmove(f->at[1], f->at[0], (FRAMES_MAX - 1) * sizeof *f->at);
    f->n += f->n < FRAMES_MAX;
    (void)snprintf(f->at[0], sizeof *f->at, "%s", line);
}

/* Python prints the innermost frame last, each above its source line.  Go's runtime prints a
 * function and then its place. */
static void find_frames(const char *output, frames *f)
{
    char line[CRASH_LINE_BYTES];
    char previous[CRASH_LINE_BYTES] = "";
    bool is_running = false;
    size_t previous_indent = 0;
    for (size_t indent; crash_output_next_line(&output, line, &indent);) {
        const char *frame = line + (*line == '\t');
        if (starts_with(line, "Traceback ") || starts_with(line, "Caused by: ")) {
            f->n = 0;
        } else if (starts_with(line, "goroutine ")) {
            is_running = strstr(line, "[running") != NULL;
        } else if (starts_with(line, "File \"")) {
            if (!is_foreign_python(line))
                add_inner(f, line);
        } else if (f->n && indent > previous_indent && strcmp(previous, f->at[0]) == 0 &&
                   starts_with(previous, "File \"")) {
            (void)snprintf(f->at[0], sizeof *f->at, "%s: %s", previous, line);
        } else if (strstr(line, "panicked at ")) {
            add_outer(f, line, "");
        } else if (crash_output_is_frame(frame)) {
            if (!is_foreign(frame))
                add_outer(f, frame, "");
        } else if (is_running && *line == '\t' && !is_foreign(previous) &&
                   !starts_with(previous, "created by ")) {
            char *arguments = strrchr(previous, '(');
            if (arguments)
                *arguments = '\0';
            line[1 + strcspn(frame, " ")] = '\0';
            add_outer(f, previous, frame);
        }
        memcpy(previous, line, sizeof line);
        previous_indent = indent;
    }
}

/* The functions in the stacks of Go's runtime may look like messages. */
static bool find_message(const char *output, char message[CRASH_LINE_BYTES])
{
    char line[CRASH_LINE_BYTES];
    const bool has_message = crash_output_message(output, message);
    for (size_t indent; crash_output_next_line(&output, line, &indent);)
        if (starts_with(line, "panic: ") || starts_with(line, "fatal error: "))
            memcpy(message, line, sizeof line);
    return has_message;
}

bool crash_output_headline(const char *output, char message[CRASH_LINE_BYTES])
{
    if (!find_message(output, message))
        return false;
    const char *call = strstr(message, " failed at the call ");
    const char *rest = call ? strstr(call, ": ") : NULL;
    if (rest && rest[2] && call == strchr(message, ' '))
        memmove(message, rest + 2, strlen(rest + 2) + 1);
    for (size_t n = strlen(message); n > 1 && strchr(": ", message[n - 1]); n--)
        message[n - 1] = '\0';
    return true;
}

static void put_line(const char *margin, const char *line, sim_text *out)
{
    sim_text_put(out, margin);
    sim_text_plain(out, line, strlen(line));
    sim_text_char(out, '\n');
}

bool crash_summary_print(const char *output, bool colour, sim_text *out)
{
    assert(output);
    char message[CRASH_LINE_BYTES];
    frames f = {0};
    size_t lines = 0;
    for (const char *at = output; (at = strchr(at, '\n')); at++)
        lines++;
    find_frames(output, &f);
    if (!find_message(output, message) || (!f.n && lines <= SHORT_OUTPUT_LINES))
        return false;
    sim_text_format(out, "\n%sThe crash%s\n", colour ? "\033[1m" : "", colour ? "\033[0m" : "");
    put_line("  ", message, out);
    for (size_t i = 0; i < f.n; i++)
        put_line("    ", f.at[i], out);
    sim_text_put(out,
                 "  (run --verbose shows the whole stack, and what the library printed)\n");
    return true;
}
