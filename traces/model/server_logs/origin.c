/* origin.c - see traces/model/server_logs/origin.h. */
#include "traces/model/server_logs/origin.h"

#include <stdlib.h>

enum {
    SECOND_US = 1000000,
    DAY_SECONDS = 86400,
    DAYS_TO_1970 = 719468,
    YEAR_2000_SECONDS = 946684800
};

uint64_t trace_local_us(const trace *t, uint64_t wall_us)
{
    const char *zone = trace_or_empty(t->header.zone);
    if (strlen(zone) != strlen("+01:00") || !strchr("+-", zone[0]))
        return wall_us;
    const uint64_t minutes = strtoul(zone + 1, NULL, 10) * 60 + strtoul(zone + 4, NULL, 10);
    const uint64_t offset = minutes * 60 * SECOND_US;
    return zone[0] == '+' ? wall_us + offset : wall_us - offset;
}

void trace_local_text(uint64_t local_us, trace_clock_part part, sim_text *out)
{
    static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const unsigned second = (unsigned)(local_us / SECOND_US % DAY_SECONDS);
    if (part == TRACE_MINUTES || part == TRACE_SECONDS) {
        sim_text_format(out, "%02u:%02u", second / 3600, second / 60 % 60);
        if (part == TRACE_SECONDS)
            sim_text_format(out, ":%02u", second % 60);
        return;
    }
    /* Years begin in March here, so that a leap day comes last. 400 years have 146,097 days. */
    const unsigned quarters =
        4 * (unsigned)(local_us / SECOND_US / DAY_SECONDS + DAYS_TO_1970) + 3;
    const unsigned in_century = quarters % 146097 | 3, fifths = in_century % 1461 / 4 * 5 + 2;
    const unsigned month = (fifths / 153 + 2) % 12, day = fifths % 153 / 5 + 1;
    const unsigned year = quarters / 146097 * 100 + in_century / 1461 + (month < 2);
    if (part == TRACE_YEAR_AND_DAY)
        sim_text_format(out, "%u-%02u-%02u", year, month + 1, day);
    else
        sim_text_format(out, "%.3s %02u", &months[(size_t)3 * month], day);
}

void trace_put_printable(const char *text, sim_text *out)
{
    for (size_t rest = strlen(text), bytes; rest; text += bytes, rest -= bytes) {
        bool printable = true;
        for (bytes = 0; text[bytes] >= ' ' && text[bytes] <= '~';)
            bytes++;
        if (!bytes)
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
    trace_local_text(trace_local_us(t, wall_us), TRACE_SECONDS, out);
    if (!t->imported)
        sim_text_format(out, ".%06u", fraction);
    else if (fraction)
        sim_text_format(out, ".%03u", fraction / 1000);
}

void trace_wall_text(const trace *t, uint64_t wall_us, sim_text *out)
{
    const char *zone = t->header.zone ? t->header.zone : "UTC";
    if (t->header.date != TRACE_DATE_NONE) {
        trace_local_text(trace_local_us(t, wall_us),
                         t->header.date == TRACE_DATE_FULL ? TRACE_YEAR_AND_DAY : TRACE_DAY,
                         out);
        sim_text_char(out, ' ');
    }
    trace_time_text(t, wall_us, out);
    if (strcmp(zone, "unknown") != 0) {
        sim_text_char(out, ' ');
        trace_put_printable(zone, out);
    }
}

void trace_put_source(const trace *t, const char *source, sim_text *out)
{
    const size_t len = t && t->source_folder ? strlen(t->source_folder) : 0;
    const bool is_inside = len && strncmp(source, t->source_folder, len) == 0;
    trace_put_printable(is_inside ? source + len : source, out);
}

void trace_origin_text(const trace *t, const trace_origin *origin, sim_text *out)
{
    if (!origin)
        return;
    const char *source = trace_or_empty(origin->source);
    trace_put_source(t, source, out);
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
        trace_put_printable(origin->quote, out);
    }
}
