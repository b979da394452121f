/* crash_summary.c - the few lines of a crash's output that a reader needs first.
 *
 * The whole output has the library's earlier log, the frames of loggers and of the binding, and
 * the last calls of the protocol.  The message is then often on the second screen. */
#include "traces/text/crash_output.h"

#include <assert.h>
#include <string.h>

enum { FRAMES_MAX = 4, SHORT_OUTPUT_LINES = 16 };

bool crash_output_headline(const char *output, char message[CRASH_LINE_BYTES])
{
    if (!crash_output_message(output, message))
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
    sim_stack stack;
    sim_text frames = {0};
    size_t lines = 0;
    for (const char *at = output; (at = strchr(at, '\n')); at++)
        lines++;
    sim_stack_read(output, false, &stack);
    for (size_t i = stack.origin, shown = 0; *stack.message && i < stack.n; i++)
        if (stack.at[i].owner == SIM_FRAME_USER && !stack.at[i].only_reports &&
            shown++ < FRAMES_MAX)
            put_line("    ", stack.at[i].text, &frames);
    sim_stack_free(&stack);
    if (!*stack.message || (!frames.len && lines <= SHORT_OUTPUT_LINES))
        return false;
    sim_text_format(out, "\n%sThe crash%s\n", colour ? "\033[1m" : "", colour ? "\033[0m" : "");
    put_line("  ", stack.message, out);
    sim_text_add(out, frames.at, frames.len);
    sim_text_free(&frames);
    sim_text_put(out,
                 "  (run --verbose shows the whole stack, and what the library printed)\n");
    return true;
}
