/* download_text.c - see download_text.h. */
#include "tools/wavetank/page/download_text.h"
#include "scenarios/lang/settings_lines.h"
#include "tools/wavetank/replay/branch_run.h"

#include <string.h>

static void put_added_numbers(trace_out *o, const char *added)
{
    for (; (added = strchr(added, '\n')); added++)
        trace_out_put(o, "0,");
}

/* The list ends with the number of the empty line after a last newline. */
static void put_numbers(trace_out *o, const char *source, const scenario_settings *settings)
{
    scenario_outline outline;
    sim_text added = {0};
    scenario_outline_read(source, strlen(source), &outline);
    const uint32_t after = scenario_settings_lines(settings, &outline, &added);
    trace_out_put(o, ",\"numbers\":[");
    put_added_numbers(o, after ? "" : added.at);
    uint32_t number = 1;
    for (; *source; number++) {
        const scenario_line *line = scenario_line_at(&outline, number);
        if (!line || !scenario_settings_replace(settings, line)) {
            trace_out_u64(o, number);
            trace_out_char(o, ',');
        }
        put_added_numbers(o, number == after ? added.at : "");
        source += strcspn(source, "\n");
        source += *source == '\n';
    }
    trace_out_u64(o, number);
    trace_out_char(o, ']');
    sim_text_free(&added);
    scenario_outline_free(&outline);
}

/* False, and nothing is written, if the settings do not change the source. */
static bool put_changed(trace_out *o, const char *key, const char *source,
                        const scenario_settings *settings)
{
    sim_text text = {0};
    scenario_write_with_settings(source, settings, &text);
    const bool differs = strcmp(source, text.at) != 0;
    if (differs) {
        trace_out_put(o, key);
        trace_out_json(o, text.at, text.len);
    }
    sim_text_free(&text);
    return differs;
}

void download_text_put(trace_out *o, const trace *t, const scenario *parsed)
{
    const trace_header *header = &t->header;
    scenario_settings settings = {
        .engine = header->engine, .over = branch_run_overrides(t), .parsed = parsed};
    if (header->seed == scenario_config(parsed)->seed)
        settings.over.seed = NULL;
    sim_text source = sim_text_of("");
    trace_source_alone(header, &source);
    put_changed(o, ",\"download\":", source.at, &settings);
    settings.engine = NULL;
    if (put_changed(o, ",\"whole\":{\"text\":", source.at, &settings)) {
        put_numbers(o, source.at, &settings);
        trace_out_char(o, '}');
    }
    sim_text_free(&source);
}
