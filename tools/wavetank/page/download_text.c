/* download_text.c - see download_text.h. */
#include "tools/wavetank/page/download_text.h"
#include "scenarios/lang/settings_lines.h"
#include "tools/wavetank/replay/branch_run.h"

#include <string.h>

void download_text_put(trace_out *o, const trace *t, const scenario *parsed)
{
    const trace_header *header = &t->header;
    scenario_settings settings = {
        .engine = header->engine, .over = branch_run_overrides(t), .parsed = parsed};
    if (header->seed == scenario_config(parsed)->seed)
        settings.over.seed = NULL;
    sim_text source = sim_text_of("");
    sim_text text = {0};
    trace_source_alone(header, &source);
    scenario_write_with_settings(source.at, &settings, &text);
    if (strcmp(source.at, text.at) != 0) {
        trace_out_put(o, ",\"download\":");
        trace_out_json(o, text.at, text.len);
    }
    sim_text_free(&source);
    sim_text_free(&text);
}
