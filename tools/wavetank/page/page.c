/* page.c - see page.h. */
#include "tools/wavetank/page/page.h"
#include "scenarios/run/line_effects.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/io/machine_paths.h"
#include "tools/wavetank/io/pack.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/outside.h"
#include "tools/wavetank/page/download_text.h"
#include "tools/wavetank/page/verdict.h"
#include "traces/io/reading.h"
#include "traces/out.h"
#include "traces/picture/picture.h"
#include <assert.h>
#include <string.h>

enum { WASM_BYTES_MAX = 16 << 20, DEBUGGED_EVENTS_MAX = 500000 };

bool page_load_wasm(page *p, files_error *error)
{
    sim_text path = {0};
    const bool good = !load_beside_program("tools/wavetank/page/wavetank.wasm",
                                           "share/wavetank/wavetank.wasm", NULL, &path) ||
                      files_read(path.at, WASM_BYTES_MAX, &p->wasm, error);
    if (!good)
        sim_text_free(&p->wasm);
    sim_text_free(&path);
    return good;
}

static void put_text(trace_out *o, const char *key, const char *text, size_t len)
{
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json(o, text, len);
}

static trace_sink add_document(page *p)
{
    if (p->documents.len)
        sim_text_char(&p->documents, ',');
    return trace_text_sink(&p->documents);
}

void page_add_scenario(page *p, const char *path, const char *title, const char *text,
                       size_t len)
{
    trace_out *o = trace_out_new(add_document(p));
    trace_out_char(o, '{');
    put_text(o, "path", path, strlen(path));
    trace_out_char(o, ',');
    put_text(o, "title", title, strlen(title));
    trace_out_char(o, ',');
    put_text(o, "text", text, len);
    trace_out_char(o, '}');
    trace_out_close_text(o);
}

/* The page's debugger reads the trace itself.  A rerun of its scenario would not do for another
 * engine, a recording, or a trace of an earlier release. */
static void put_trace(trace_out *o, const trace *t, const sim_text *file)
{
    sim_text written = {0};
    if (!file && !trace_is_recording(t) && trace_write_run(t, trace_text_sink(&written)))
        file = &written;
    if (file) {
        trace_out_char(o, ',');
        put_text(o, "trace", file->at, file->len);
    }
    sim_text_free(&written);
}

static const run *in_use;

void page_use_run(const run *ran)
{
    in_use = ran;
}

/* A page is shared with others, so its report names no folder of this machine. */
static void put_verdict(trace_out *o, const run *ran)
{
    sim_text report = {0};
    sim_text filtered = sim_text_of("");
    verdict_report(ran, &report);
    machine_paths_filter_known(&(data_folders){0}, report.at, &filtered);
    verdict_put(o, ran, filtered.at);
    sim_text_free(&report);
    sim_text_free(&filtered);
}

void page_add_run(page *p, const trace *t, const sim_text *file)
{
    load parsed;
    line_effects effects;
    line_effects_of_trace(t, load_from_header(&parsed, &t->header) ? parsed.scenario : NULL,
                          &effects);
    const bool is_whole = trace_export_page(t, 0, add_document(p));
    /* The export cannot parse a scenario, so the effects are added to its object here. */
    assert(is_whole && p->documents.at[p->documents.len - 1] == '}');
    p->documents.len--;
    trace_out *o = trace_out_new(trace_text_sink(&p->documents));
    trace_out_put(o, ",\"effects\":");
    line_effects_write_json(&effects, o);
    trace_out_put(o, ",\"engine\":");
    trace_out_json_text(o, t->header.engine);
    if (outside_adapter_of_trace(&t->header))
        trace_out_put(o, ",\"is_bundled\":true");
    if (in_use && in_use->trace == t && in_use->outcome.result != SCENARIO_PASSED)
        put_verdict(o, in_use);
    if (parsed.scenario)
        download_text_put(o, t, parsed.scenario);
    if (p->wasm.len && t->events_n <= DEBUGGED_EVENTS_MAX)
        put_trace(o, t, file);
    trace_out_char(o, '}');
    trace_out_close_text(o);
    line_effects_free(&effects);
    load_free(&parsed);
}

static void put_style(trace_out *o, const char *name, trace_picture_theme theme)
{
    sim_text style = {0};
    trace_picture_style(theme, &style);
    put_text(o, name, style.at, style.len);
    sim_text_free(&style);
}

static void put_data(const page *p, trace_sink sink)
{
    trace_out *o = trace_out_new(sink);
    trace_out_put(o, "{\"styles\":{");
    put_style(o, "light", TRACE_PICTURE_LIGHT);
    trace_out_char(o, ',');
    put_style(o, "dark", TRACE_PICTURE_DARK);
    trace_out_put(o, p->has_catalogue ? "},\"catalogue\":true" : "},\"catalogue\":false");
    trace_out_put(o, ",\"documents\":[");
    trace_out_bytes(o, p->documents.at ? p->documents.at : "", p->documents.len);
    trace_out_put(o, "]}");
    trace_out_close_text(o);
}

bool page_write(const page *p, trace_sink sink)
{
    sim_text data = {0};
    put_data(p, trace_text_sink(&data));
    const bool good =
        sink.write(sink.self, page_before, strlen(page_before)) &&
        pack_as_text(data.at, data.len, PACK_BASE64, sink) &&
        sink.write(sink.self, page_between, strlen(page_between)) &&
        (!p->wasm.len || pack_as_text(p->wasm.at, p->wasm.len, PACK_BASE85, sink)) &&
        sink.write(sink.self, page_behind, strlen(page_behind));
    sim_text_free(&data);
    return good;
}

void page_free(page *p)
{
    sim_text_free(&p->documents);
    sim_text_free(&p->wasm);
}

bool page_of_trace(const trace *t, trace_sink sink)
{
    page p = {0};
    if (!trace_is_recording(t) && t->complete && strcmp(t->footer.result, "passed") != 0)
        (void)page_load_wasm(&p, &(files_error){0}); /* the run is shown without it */
    page_add_run(&p, t, NULL);
    const bool good = page_write(&p, sink);
    page_free(&p);
    return good;
}
