/* crash_output.c - see traces/text/crash_output.h. */
#include "traces/text/crash_output.h"
#include "sim/base/stack_trace.h"
#include "traces/text/library_text.h"

#include <stdio.h>
#include <string.h>

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Copies the line at *text without its leading spaces, and moves on. False: there is none. */
static bool next_line(const char **text, char line[CRASH_LINE_BYTES], size_t *indent)
{
    if (!**text)
        return false;
    *indent = strspn(*text, " ");
    const size_t len = strcspn(*text, "\n");
    snprintf(line, CRASH_LINE_BYTES, "%.*s", (int)(len - *indent), *text + *indent);
    *text += len + ((*text)[len] == '\n');
    return true;
}

bool crash_output_has_stack(const char *output)
{
    char line[CRASH_LINE_BYTES];
    for (size_t indent; next_line(&output, line, &indent);)
        if (sim_stack_line_is_frame(line))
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

bool crash_output_last_words(const char *output, char message[CRASH_LINE_BYTES])
{
    char line[CRASH_LINE_BYTES];
    *message = '\0';
    bool follows = false;
    for (size_t indent; next_line(&output, line, &indent);) {
        /* Stack frames are indented further, and the protocol's lines begin with < or >. */
        const bool is_prose =
            indent <= 2 && !strchr("\t<>", *line) && !sim_stack_line_is_frame(line);
        if (*line && (follows || (is_prose && names_failure(line)))) {
            memcpy(message, line, sizeof line);
            /* Rust's first line has only a thread and a path, and ends with a colon. */
            follows = !follows && starts_with(line, "thread ") && line[strlen(line) - 1] == ':';
        }
    }
    return *message != '\0';
}

/* The functions in the stacks of Go's runtime may look like messages. */
bool crash_output_message(const char *output, char message[CRASH_LINE_BYTES])
{
    char line[CRASH_LINE_BYTES];
    const bool has_message = crash_output_last_words(output, message);
    for (size_t indent; next_line(&output, line, &indent);)
        if (starts_with(line, "panic: ") || starts_with(line, "fatal error: "))
            memcpy(message, line, sizeof line);
    return has_message;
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
    for (const char *next = output; next_line(&next, line, &indent); start = next)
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
