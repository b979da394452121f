/* crash_output.c - see traces/text/crash_output.h. */
#include "traces/text/crash_output.h"
#include "traces/text/library_text.h"

#include <string.h>

bool crash_output_has_stack(const char *output)
{
    sim_stack stack;
    sim_stack_read(output, false, &stack);
    sim_stack_free(&stack);
    return stack.n > 0;
}

bool crash_output_has_protocol(const char *output)
{
    return strstr(output, "\n  > {") != NULL;
}

bool crash_output_message(const char *output, char message[CRASH_LINE_BYTES])
{
    sim_stack stack;
    sim_stack_read(output, false, &stack);
    memcpy(message, stack.message, sizeof stack.message);
    sim_stack_free(&stack);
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
        sim_stack stack;
        sim_stack_read(output.at, false, &stack);
        const trace_library_text text = {.output = stack.start ? stack.start : output.at};
        sim_stack_free(&stack);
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
