/* page.c - see page.h. */
#include "tools/web/page.h"
#include "scenarios/run/line_effects.h"
#include "tools/io/files.h"
#include "tools/io/pack.h"
#include "tools/load.h"
#include "traces/out.h"
#include "traces/picture/picture.h"
#include <assert.h>
#include <string.h>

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
    trace_out_flush(o);
    trace_out_free(o);
}

void page_add_run(page *p, const trace *t)
{
    load parsed;
    line_effects effects;
    line_effects_of_trace(t, load_from_header(&parsed, &t->header) ? parsed.scenario : NULL,
                          &effects);
    trace_export_page(t, 0, add_document(p));
    /* The export cannot parse a scenario, so the effects are added to its object here. */
    assert(p->documents.at[p->documents.len - 1] == '}');
    p->documents.len--;
    trace_out *o = trace_out_new(trace_text_sink(&p->documents));
    trace_out_put(o, ",\"effects\":");
    line_effects_write_json(&effects, o);
    trace_out_char(o, '}');
    trace_out_flush(o);
    trace_out_free(o);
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
    trace_out_flush(o);
    trace_out_free(o);
}

bool page_write(const page *p, const sim_text *wasm, trace_sink sink)
{
    sim_text data = {0};
    put_data(p, trace_text_sink(&data));
    const bool good = sink.write(sink.self, page_before, strlen(page_before)) &&
                      pack_base64(data.at, data.len, sink) &&
                      sink.write(sink.self, page_between, strlen(page_between)) &&
                      (!wasm || pack_base64(wasm->at, wasm->len, sink)) &&
                      sink.write(sink.self, page_behind, strlen(page_behind));
    sim_text_free(&data);
    return good;
}

void page_free(page *p)
{
    sim_text_free(&p->documents);
}

bool page_of_trace(const trace *t, trace_sink sink)
{
    page p = {0};
    page_add_run(&p, t);
    const bool good = page_write(&p, NULL, sink);
    page_free(&p);
    return good;
}
