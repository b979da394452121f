/* crash_output.c - see traces/crash_output.h. */
#include "traces/crash_output.h"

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

static bool names_failure(const char *line)
{
    static const char *const signs[] = {"ssert",     "panic",       "fatal error", "Error",
                                        "Exception", "the call \"", "SUMMARY: "};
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
