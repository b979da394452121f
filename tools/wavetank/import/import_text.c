/* import_text.c - see import_text.h. */
#include "tools/wavetank/import/import_text.h"

#include "traces/model/server_logs/origin.h"

#include <inttypes.h>

void import_put_span(const import_summary *s, const char *words, uint64_t us, bool at_least,
                     sim_text *out)
{
    const bool coarse = s->result->whole_seconds;
    us = coarse ? (us + 500000) / 1000000 * 1000000 : us;
    sim_text_put(out, words);
    if (!us) {
        sim_text_put(out, coarse ? "less than 1s" : "less than 1ms");
        sim_text_put(out, at_least ? " that the logs prove" : "");
        return;
    }
    if (at_least || coarse)
        sim_text_put(out, at_least ? "at least " : "about ");
    trace_put_duration(us, out);
}

void import_put_times(uint64_t n, sim_text *out)
{
    if (n > 2)
        sim_text_format(out, "%" PRIu64 " times", n);
    else
        sim_text_put(out, n == 1 ? "once" : "twice");
}

void import_put_cited_line(const trace *t, log_cited_line line, sim_text *out)
{
    trace_put_source(t, line.file, out);
    sim_text_format(out, ":%" PRIu64 "%s", line.line, line.wall_us > 0 ? ", " : "");
    if (line.wall_us > 0)
        trace_wall_text(t, (uint64_t)line.wall_us, out);
}

void import_put_citation(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text_put(out, " (");
    trace_origin_text(t, e->origin, out);
    sim_text_put(out, ")\n");
}
