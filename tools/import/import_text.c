/* import_text.c - see import_text.h. */
#include "tools/import/import_text.h"

#include "traces/model/origin.h"

void import_put_heading(const char *heading, bool colour, sim_text *out)
{
    sim_text_format(out, "\n%s%s%s\n", colour ? "\033[1m" : "", heading,
                    colour ? "\033[0m" : "");
}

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

void import_put_citation(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text_put(out, " (");
    trace_origin_text(t, e->origin, out);
    sim_text_put(out, ")\n");
}
