/* origin.c - see traces/origin.h. */
#include "traces/origin.h"

#include <stdlib.h>
#include <time.h>

enum { SECOND_US = 1000000, YEAR_2000_SECONDS = 946684800 };

uint64_t trace_local_us(const trace *t, uint64_t wall_us)
{
    const char *zone = trace_or_empty(t->header.zone);
    if (strlen(zone) != strlen("+01:00") || !strchr("+-", zone[0]))
        return wall_us;
    const uint64_t minutes = strtoul(zone + 1, NULL, 10) * 60 + strtoul(zone + 4, NULL, 10);
    const uint64_t offset = minutes * 60 * SECOND_US;
    return zone[0] == '+' ? wall_us + offset : wall_us - offset;
}

#pragma GCC diagnostic ignored "-Wformat-nonliteral"
void trace_local_text(uint64_t local_us, const char *format, sim_text *out)
{
    const time_t seconds = (time_t)(local_us / SECOND_US);
    struct tm parts;
    char text[64] = "";
    const bool valid = gmtime_r(&seconds, &parts) != NULL;
    sim_text_add(out, text, valid ? strftime(text, sizeof text, format, &parts) : 0);
}

static void put_printable(const char *text, sim_text *out)
{
    for (size_t rest = strlen(text), bytes; rest; text += bytes, rest -= bytes) {
        bool printable;
        bytes = sim_text_next(text, rest, &printable);
        if (printable)
            sim_text_add(out, text, bytes);
        else
            sim_text_char(out, *text == '\t' ? ' ' : '?');
    }
}

void trace_time_text(const trace *t, uint64_t wall_us, sim_text *out)
{
    const unsigned fraction = (unsigned)(wall_us % SECOND_US);
    trace_local_text(trace_local_us(t, wall_us), "%T", out);
    if (!t->imported)
        sim_text_format(out, ".%06u", fraction);
    else if (fraction)
        sim_text_format(out, ".%03u", fraction / 1000);
}

void trace_wall_text(const trace *t, uint64_t wall_us, sim_text *out)
{
    static const char *const dates[] = {
        [TRACE_DATE_FULL] = "%F ", [TRACE_DATE_NO_YEAR] = "%b %d ", [TRACE_DATE_NONE] = ""};
    const char *zone = t->header.zone ? t->header.zone : "UTC";
    trace_local_text(trace_local_us(t, wall_us), dates[t->header.date], out);
    trace_time_text(t, wall_us, out);
    if (strcmp(zone, "unknown") != 0) {
        sim_text_char(out, ' ');
        put_printable(zone, out);
    }
}

void trace_origin_text(const trace *t, const trace_origin *origin, sim_text *out)
{
    if (!origin)
        return;
    const char *source = trace_or_empty(origin->source);
    put_printable(source, out);
    /* A recorder's clock that shows an earlier year counts from something else, such as a boot.
     */
    if (t->imported ? origin->wall_us > 0 : origin->wall_us / SECOND_US >= YEAR_2000_SECONDS) {
        sim_text_put(out, *source ? ", " : "");
        trace_wall_text(t, origin->wall_us, out);
    }
}

void trace_origin_quote(const trace *t, const trace_origin *origin, sim_text *out)
{
    trace_origin_text(t, origin, out);
    if (origin && *trace_or_empty(origin->quote)) {
        sim_text_put(out, ": ");
        put_printable(origin->quote, out);
    }
}
