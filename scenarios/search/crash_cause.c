/* crash_cause.c - reads assertions, exceptions and stack traces (see crash_cause.h). */
#include "scenarios/search/crash_cause.h"
#include "traces/crash_output.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { LINE_BYTES = CRASH_LINE_BYTES, PLACE_BYTES = 96 };

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* ---- what happened ----------------------------------------------------------------------- */

/* Quoted text in an error is a value, such as the key of a KeyError, and varies like a number.
 */
static void blank_quoted_values(char *line)
{
    for (char *at = line; (at = strpbrk(at, "'\"")); at++) {
        char *end = at > line && strchr(" (=", at[-1]) ? strchr(at + 1, *at) : NULL;
        if (end)
            memset(at, ' ', (size_t)(end - at + 1));
    }
}

void search_add_crash_output(search_verdict *verdict, const char *output, bool has_place)
{
    char latest[LINE_BYTES];
    if (!crash_output_message(output, latest))
        return;
    search_append_line(verdict->message, ": ");
    search_append_line(verdict->message, latest);
    if (has_place) /* without one, any word may be all that tells two bugs apart */
        blank_quoted_values(latest);
    /* A C assertion begins with the names of the program and the file, which can change. */
    const char *assertion = strstr(latest, "Assertion ");
    search_append_wording(verdict->cause, assertion ? assertion : latest, "{[\n", NULL);
}

/* ---- where it happened ------------------------------------------------------------------- */

/* Whether a function only reports a failure, so that its callers tell bugs apart.  `frame` has
 * its qualified name, and perhaps its arguments or place in parentheses. */
static bool only_reports(const char *frame)
{
    static const char *const packages[] = {"runtime.", "testing.", "java.base/"};
    static const char *const names[] = {"abort",  "assert", "bug",     "check",       "die",
                                        "ensure", "fail",   "fatal",   "fatalf",      "must",
                                        "panic",  "panicf", "require", "unreachable", "verify"};
    const char *end = strrchr(frame, '(') ? strrchr(frame, '(') : frame + strlen(frame);
    while (end > frame && end[-1] == ' ')
        end--;
    char name[16] = "";
    const char *last = end; /* the last word, as in "raft_assert" or "(*Logger).Panicf" */
    while (last > frame && isalpha((unsigned char)last[-1]))
        last--;
    for (size_t i = 0; last + i < end && i + 1 < sizeof name; i++)
        name[i] = (char)tolower((unsigned char)last[i]);
    for (size_t i = 0; i < sizeof packages / sizeof *packages; i++)
        if (starts_with(frame + (starts_with(frame, "at ") ? strlen("at ") : 0), packages[i]))
            return true;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return false;
}

/* Sets "FILE:LINE" from "PATH:LINE" and anything after that. */
static void set_place(char place[PLACE_BYTES], const char *path)
{
    size_t len = strcspn(path, ":)");
    if (path[len] == ':')
        len += 1 + strspn(path + len + 1, "0123456789");
    size_t from = len;
    while (from && path[from - 1] != '/')
        from--;
    snprintf(place, PLACE_BYTES, "%.*s", (int)(len - from), path + from);
}

/* File "PATH", line N, in FUNCTION.  The innermost frame comes last. */
static void read_python_frame(const char *line, char place[PLACE_BYTES])
{
    static const char middle[] = "\", line ";
    const char *path = line + strlen("File \""), *end = strstr(path, middle);
    const bool is_standard = strstr(path, "/lib/python3") && !strstr(path, "-packages/");
    char both[LINE_BYTES];
    if (!end || is_standard || only_reports(end))
        return;
    snprintf(both, sizeof both, "%.*s:%s", (int)(end - path), path, end + strlen(middle));
    set_place(place, both);
}

/* Leaves `place` empty if the text has no stack trace. */
static void find_place(const char *text, char place[PLACE_BYTES])
{
    char line[LINE_BYTES], previous[LINE_BYTES] = "";
    bool in_goroutine = false;
    for (size_t indent; crash_output_next_line(&text, line, &indent);
         memcpy(previous, line, sizeof line)) {
        const char *rust = strstr(line, "panicked at "), *frame = line + (*line == '\t');
        if (starts_with(line, "File \"")) {
            read_python_frame(line, place);
        } else if (starts_with(line, "Caused by: ")) { /* Java's innermost exception is last */
            *place = '\0';
        } else if (starts_with(line, "goroutine ")) {
            in_goroutine = strstr(line, "[running") != NULL;
        } else if (*place) {
            continue;
        } else if (rust) {
            set_place(place, rust + strlen("panicked at "));
        } else if (crash_output_is_frame(frame)) {
            if (!only_reports(frame))
                set_place(place, strrchr(frame, '(') + 1);
        } else if (in_goroutine && *line == '\t' && !only_reports(previous)) {
            set_place(place, frame);
        }
    }
}

void search_describe_crash(const sim *cluster, search_verdict *verdict)
{
    const char *text = sim_failure(cluster), *rest = text + strcspn(text, "\n");
    char place[PLACE_BYTES] = "";
    verdict->hung = sim_engine_hung(cluster);
    search_begin_verdict(verdict, VERDICT_CRASH,
                         verdict->hung ? "engine hang" : "engine failure", "");
    if (!verdict->hung)
        find_place(rest, place);
    if (*place) {
        search_append_line(verdict->message, place);
        search_append_line(verdict->message, ": ");
        search_append_line(verdict->cause, " at ");
        search_append_line(verdict->cause, place);
    } else {
        search_append_wording(verdict->cause, text, "{\n", cluster);
    }
    search_append_line(verdict->message, text);
    if (!verdict->hung)
        search_add_crash_output(verdict, rest, *place);
}
