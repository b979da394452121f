/* verdict.c - see verdict.h. */
#include "tools/wavetank/page/verdict.h"
#include "scenarios/run/later_faults.h"

void verdict_report(const run *r, sim_text *out)
{
    sim_text_put(out, trace_or_empty(r->outcome.shown.at));
    if (r->outcome.result == SCENARIO_STOPPED)
        return;
    run_report(r, /*colour=*/false, out);
    run_report_later_faults(r, /*colour=*/false, out);
}

void verdict_put(trace_out *o, const run *r, const char *report)
{
    trace_out_put(o, ",\"report\":");
    trace_out_json_text(o, report);
    if (!r->outcome.has_missed_fault)
        return;
    trace_out_put(o, ",\"idle\":{\"hint\":");
    trace_out_json_text(o, trace_or_empty(r->outcome.where.hint));
    trace_out_char(o, '}');
}
