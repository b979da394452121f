/* debugger_search.c - see debugger_search.h. */
#include "tools/wavetank/replay/debugger_search.h"

#include <string.h>

static bool line_has(const trace *t, uint64_t seq, const char *text)
{
    sim_text line = {0};
    trace_event_line(t, &t->events[seq - 1], false, &line);
    const bool has = strcasestr(line.at, text) != NULL;
    sim_text_free(&line);
    return has;
}

/* A row is found at its last event, as with a click.  If the line of one of its events has the
 * text too, only that event is found, so that a repeated search does not stop twice. */
static bool row_has(const trace *t, screen *shown, uint64_t last, const char *text)
{
    const uint64_t first = screen_row_with(shown, last, text);
    if (!first)
        return false;
    for (uint64_t seq = first; seq < last; seq++)
        if (line_has(t, seq, text))
            return false;
    return true;
}

uint64_t debugger_search(const debugger *d, screen *shown, const char *text)
{
    const trace *t = d->trace;
    for (uint64_t step = 1; step <= t->events_n; step++) {
        const uint64_t seq = ((d->seq - 1 + step) % t->events_n) + 1;
        if (line_has(t, seq, text) || row_has(t, shown, seq, text))
            return seq;
    }
    /* The words of a band, such as "2 campaigns", depend on what the window leaves out. */
    return screen_event_shown_with(shown, text);
}
