/* import_text.h - the headings, durations and citations that all parts of the report share. */
#ifndef TOOLS_IMPORT_IMPORT_TEXT_H
#define TOOLS_IMPORT_IMPORT_TEXT_H
#include "tools/wavetank/import/import_summary.h"

/* 0 if the event's line has no time. */
static inline uint64_t import_wall_us(const trace_event *e)
{
    return e->origin ? e->origin->wall_us : 0;
}

/* Appends the words and a duration, no more exactly than the stamps give it. */
void import_put_span(const import_summary *s, const char *words, uint64_t us, bool at_least,
                     sim_text *out);
/* Appends "once", "twice" or "3 times". */
void import_put_times(uint64_t n, sim_text *out);
/* Appends "s1.log:17, 2025-03-01 02:00:00". */
void import_put_cited_line(const trace *t, log_cited_line line, sim_text *out);
/* Appends " (s1.log:17, 2025-03-01 02:00:00)" and ends the line. */
void import_put_citation(const trace *t, const trace_event *e, sim_text *out);

#endif
