/* line_number.h - names the line of the scenario that an event belongs to. */
#ifndef TRACES_TEXT_LINE_NUMBER_H
#define TRACES_TEXT_LINE_NUMBER_H
#include "traces/trace.h"

#include <inttypes.h>

/* " (line 7)", or nothing if the event has no line. */
static inline void trace_put_line_number(const trace_event *e, sim_text *out)
{
    if (e->line)
        sim_text_format(out, " (line %" PRIu32 ")", e->line);
}

#endif
