/* crash_cause.c - reads assertions, exceptions and stack traces (see crash_cause.h). */
#include "scenarios/search/crash_cause.h"
#include "traces/text/crash_output.h"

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

typedef struct crash_place {
    char line[PLACE_BYTES]; /* "FILE:LINE" */
    char function[PLACE_BYTES];
} crash_place;

/* `path` is "PATH:LINE" and anything after that.  `frame` is as for
 * crash_output_only_reports(). */
static void set_place(crash_place *place, const char *path, const char *function)
{
    function += starts_with(function, "at ") ? strlen("at ") : 0;
    size_t name =
        strrchr(function, '(') ? (size_t)(strrchr(function, '(') - function) : strlen(function);
    while (name && function[name - 1] == ' ')
        name--;
    snprintf(place->function, PLACE_BYTES, "%.*s", *function == '?' ? 0 : (int)name, function);
    size_t len = strcspn(path, ":)");
    if (path[len] == ':')
        len += 1 + strspn(path + len + 1, "0123456789");
    size_t from = len;
    while (from && path[from - 1] != '/')
        from--;
    snprintf(place->line, PLACE_BYTES, "%.*s", (int)(len - from), path + from);
}

/* File "PATH", line N, in FUNCTION.  The innermost frame comes last. */
static void read_python_frame(const char *line, crash_place *place)
{
    static const char middle[] = "\", line ";
    const char *path = line + strlen("File \""), *end = strstr(path, middle);
    const bool is_standard = strstr(path, "/lib/python3") && !strstr(path, "-packages/");
    char both[LINE_BYTES];
    if (!end || is_standard || crash_output_only_reports(end))
        return;
    snprintf(both, sizeof both, "%.*s:%s", (int)(end - path), path, end + strlen(middle));
    const char *function = strstr(end, ", in ");
    set_place(place, both, function ? function + strlen(", in ") : "");
}

/* Leaves `place` empty if the text has no stack trace. */
static void find_place(const char *text, crash_place *place)
{
    char line[LINE_BYTES], previous[LINE_BYTES] = "";
    bool in_goroutine = false;
    for (size_t indent; crash_output_next_line(&text, line, &indent);
         memcpy(previous, line, sizeof line)) {
        const char *rust = strstr(line, "panicked at "), *frame = line + (*line == '\t');
        if (starts_with(line, "File \"")) {
            read_python_frame(line, place);
        } else if (starts_with(line, "Caused by: ")) { /* Java's innermost exception is last */
            *place = (crash_place){0};
        } else if (starts_with(line, "goroutine ")) {
            in_goroutine = strstr(line, "[running") != NULL;
        } else if (*place->line) {
            continue;
        } else if (rust) {
            set_place(place, rust + strlen("panicked at "), "");
        } else if (crash_output_is_frame(frame)) {
            if (!crash_output_only_reports(frame))
                set_place(place, strrchr(frame, '(') + 1, frame);
        } else if (in_goroutine && *line == '\t' && !crash_output_only_reports(previous)) {
            set_place(place, frame, previous);
        }
    }
}

/* Appends the words of a failure that has no stack trace.  If the protocol's reader has refused
 * an answer, its sentence says what is wrong.  The values that it quotes, such as a command,
 * vary from run to run, and so does the call.  If the engine has ended, the call may be all
 * that tells two bugs apart. */
static void append_failure(char *cause, const char *text, const sim *cluster)
{
    static const char opening[] = "the engine '";
    char line[SEARCH_CAUSE_BYTES] = "";
    search_append_line(line, text);
    char *verb = starts_with(line, opening) ? strstr(line + strlen(opening), "' ") : NULL;
    char *call = verb ? strstr(verb, " (call '") : NULL;
    const bool is_refused = verb && strstr(text, " (call '") && !sim_engine_hung(cluster) &&
                            !starts_with(verb, "' died ") && !starts_with(verb, "' ended ");
    if (is_refused && call)
        *call = '\0';
    if (is_refused)
        blank_quoted_values(verb + 1);
    search_append_wording(cause, is_refused ? line : text, "{\n", cluster);
}

/* The stacks of a deadlock show several threads, none of which has failed.  So only the
 * engine's sentence tells two deadlocks apart. */
static void describe_deadlock(const sim *cluster, search_verdict *verdict)
{
    static const char opening[] = "' has a deadlock: ";
    char line[SEARCH_CAUSE_BYTES] = "";
    search_append_line(line, sim_failure(cluster));
    char *sentence = strstr(line, opening), *call = strstr(line, " (call '");
    search_begin_verdict(verdict, VERDICT_CRASH, "deadlock", "");
    search_append_line(verdict->message, line);
    if (call)
        *call = '\0';
    search_append_wording(verdict->cause, sentence ? sentence + strlen(opening) : line, "{\n",
                          cluster);
}

void search_describe_crash(const sim *cluster, uint64_t inputs, search_verdict *verdict)
{
    const char *text = sim_failure(cluster), *rest = text + strcspn(text, "\n");
    crash_place place = {0};
    if (sim_engine_deadlocked(cluster)) {
        describe_deadlock(cluster, verdict);
        return;
    }
    verdict->hung = sim_engine_hung(cluster);
    search_begin_verdict(verdict, VERDICT_CRASH,
                         verdict->hung ? "engine hang" : "engine failure", "");
    if (!verdict->hung)
        find_place(rest, &place);
    if (*place.line) {
        verdict->site = (search_crash_site){.has_place = true, .inputs = inputs};
        char function[SEARCH_CAUSE_BYTES] = "";
        search_append_line(function, place.function);
        memcpy(verdict->site.function, function, sizeof verdict->site.function - 1);
        search_append_line(verdict->message, place.line);
        search_append_line(verdict->message, ": ");
        search_append_line(verdict->cause, " at ");
        search_append_line(verdict->cause, place.line);
    } else {
        append_failure(verdict->cause, text, cluster);
    }
    search_append_line(verdict->message, text);
    if (!verdict->hung)
        search_add_crash_output(verdict, rest, *place.line);
}

/* ---- comparing --------------------------------------------------------------------------- */

/* Returns where the ":LINE" or "+0xOFFSET" of a cause's place begins, or NULL. */
static const char *find_line_number(const char *cause)
{
    static const char opening[] = "engine failure: at ";
    const char *number =
        starts_with(cause, opening) ? strchr(cause + strlen(opening), ':') : NULL;
    return number || !starts_with(cause, opening) ? number : strstr(cause, "+0x");
}

bool search_differ_only_in_line(const char *cause, const char *other)
{
    const char *a = find_line_number(cause);
    const char *b = find_line_number(other);
    return a && b && a - cause == b - other && memcmp(cause, other, (size_t)(a - cause)) == 0 &&
           strcmp(a + strcspn(a, " "), b + strcspn(b, " ")) == 0;
}

bool search_functions_agree(const search_crash_site *a, const search_crash_site *b)
{
    return !*a->function || !*b->function || strcmp(a->function, b->function) == 0;
}
