/* crash_output.c - see traces/text/crash_output.h. */
#include "traces/text/crash_output.h"
#include "traces/text/library_text.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

bool crash_output_next_line(const char **text, char line[CRASH_LINE_BYTES], size_t *indent)
{
    if (!**text)
        return false;
    *indent = strspn(*text, " ");
    const size_t len = strcspn(*text, "\n");
    snprintf(line, CRASH_LINE_BYTES, "%.*s", (int)(len - *indent), *text + *indent);
    *text += len + ((*text)[len] == '\n');
    return true;
}

bool crash_output_is_frame(const char *line)
{
    const char *open = strrchr(line, '(');
    return open && (starts_with(line, "at ") ||
                    (strstr(open, ".go:") && line + strcspn(line, " ") + 1 == open));
}

bool crash_output_only_reports(const char *frame)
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

bool crash_output_has_stack(const char *output)
{
    char line[CRASH_LINE_BYTES];
    for (size_t indent; crash_output_next_line(&output, line, &indent);)
        if (crash_output_is_frame(line))
            return true;
    return false;
}

bool crash_output_has_protocol(const char *output)
{
    return strstr(output, "\n  > {") != NULL;
}

static bool names_failure(const char *line)
{
    static const char *const signs[] = {
        "ssert",     "panic",       "fatal error", "Error",
        "Exception", "the call \"", "SUMMARY: ",   ": runtime error: "};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (strstr(line, signs[i]))
            return true;
    return false;
}

bool crash_output_message(const char *output, char message[CRASH_LINE_BYTES])
{
    char line[CRASH_LINE_BYTES];
    *message = '\0';
    bool follows = false;
    for (size_t indent; crash_output_next_line(&output, line, &indent);) {
        /* Stack frames are indented further, and the protocol's lines begin with < or >. */
        const bool is_prose =
            indent <= 2 && !strchr("\t<>", *line) && !crash_output_is_frame(line);
        if (*line && (follows || (is_prose && names_failure(line)))) {
            memcpy(message, line, sizeof line);
            /* Rust's first line has only a thread and a path, and ends with a colon. */
            follows = !follows && starts_with(line, "thread ") && line[strlen(line) - 1] == ':';
        }
    }
    return *message != '\0';
}

bool trace_crash_message(const trace *t, const trace_event *note,
                         char message[CRASH_LINE_BYTES])
{
    /* The library's output belongs to the call that failed. */
    const trace_event *const events[] = {note,
                                         note->cause ? &t->events[note->cause - 1] : note};
    for (size_t i = 0; i < 2; i++)
        if (events[i]->library && events[i]->library->output &&
            crash_output_message(events[i]->library->output, message))
            return true;
    return false;
}

/* The whole output if no line names a failure. */
static const char *start_of_failure(const char *output)
{
    char line[CRASH_LINE_BYTES];
    const char *start = output;
    size_t indent;
    for (const char *next = output; crash_output_next_line(&next, line, &indent); start = next)
        if (names_failure(line) || starts_with(line, "Traceback "))
            return start;
    return output;
}

bool trace_crash_excerpt(const trace *t, const trace_event *note, sim_text *out)
{
    enum { LINES_MAX = 80 };
    const trace_event *call = note->cause ? &t->events[note->cause - 1] : note;
    sim_text output = {0};
    if (call != note && call->library)
        sim_text_put(&output, trace_or_empty(call->library->output));
    if (output.len && output.at[output.len - 1] != '\n')
        sim_text_char(&output, '\n');
    if (note->library)
        sim_text_put(&output, trace_or_empty(note->library->output));
    const bool has_output = output.len > 0;
    if (has_output) {
        const trace_library_text text = {.output = start_of_failure(output.at)};
        trace_library_lines(&(trace_event){.library = &text}, "", LINES_MAX, out);
    }
    if (call != note) {
        sim_text_put(out, has_output ? "\nThe last event before the failure\n  "
                                     : "The last event before the failure\n  ");
        trace_event_line(t, call, false, out);
        sim_text_char(out, '\n');
    }
    sim_text_free(&output);
    return has_output;
}
