/* page_pictures.c - pictures and diagrams as members of a page's JSON (see page_parts.h). */
#include "traces/export/page_parts.h"
#include "traces/model/requests/service.h"
#include "traces/picture/load_lifelines.h"

enum {
    NARROW_LANE = 68, /* five lifelines fit a paper, and more make it wider */
    USUAL_LANE = 122, /* the least that the usual layout needs for a lifeline, */
    USUAL_REST = 320, /* and for its margins and a partition */
    LEGIBLE_PX = 11,  /* the page enlarges a picture until its smallest text has this size */
    USUAL_TEXT_PX = 8,
    NARROW_TEXT_PX = 10,
};

typedef struct documents {
    trace_out *o;
    bool has_keys; /* they are members of an object, named by their suffixes */
    uint32_t n;
} documents;

static bool write_document(void *self, const char *bytes, size_t len)
{
    const documents *d = self;
    trace_out_json(d->o, bytes, len);
    return true;
}

static bool open_document(void *self, const char *suffix, trace_sink *sink)
{
    documents *d = self;
    trace_out_put(d->o, d->n++ ? "," : "");
    if (d->has_keys) {
        trace_out_json_text(d->o, suffix);
        trace_out_char(d->o, ':');
    }
    *sink = (trace_sink){write_document, self};
    return true;
}

static bool close_document(void *self)
{
    const documents *d = self;
    return !d->o->failed;
}

/* Only `o` can fail, and it remembers that. */
static uint32_t put_documents(documents d, const char *key, page_drawer *draw, const trace *t,
                              const trace_picture_options *options)
{
    trace_out_json_text(d.o, key);
    trace_out_put(d.o, d.has_keys ? ":{" : ":[");
    (void)draw(t, options, (trace_files){open_document, close_document, &d});
    trace_out_put(d.o, d.has_keys ? "}," : "],");
    return d.n;
}

static uint32_t count_lifelines(const trace *t)
{
    sim_service *service = trace_service_new(t, t->events_n);
    uint32_t loads = 0;
    for (size_t i = 0; i < service->clients_n; i++)
        loads += *service->clients[i].name != '\0';
    trace_service_free(service);
    return t->header.nodes_n + (loads <= LOAD_LIFELINES_MAX ? loads : 1);
}

trace_picture_options page_picture_options(const trace *t, const struct trace_dependencies *d,
                                           uint32_t width)
{
    trace_picture_options options = {.width = width * USUAL_TEXT_PX / LEGIBLE_PX,
                                     .bare = true,
                                     .prepare = true,
                                     .dependencies = d,
                                     .ignores_figures = true};
    const uint32_t lifelines = width ? count_lifelines(t) : 0;
    if (width && options.width < USUAL_REST + lifelines * USUAL_LANE) {
        const uint32_t room = width * NARROW_TEXT_PX / LEGIBLE_PX;
        options.medium = TRACE_PICTURE_PAPER;
        options.width = room > lifelines * NARROW_LANE ? room : lifelines * NARROW_LANE;
    }
    return options;
}

void page_put_figures(trace_out *o, const trace *t, const struct trace_dependencies *d)
{
    bool is_shaped = false;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        is_shaped |= (e->kind == SIM_EVENT_SECTION &&
                      (e->as->section.figure || e->as->section.hides_logs ||
                       e->as->section.hides_time)) ||
                     (e->kind == SIM_EVENT_APPEND && e->as->append.hidden) ||
                     (e->kind == SIM_EVENT_COMMIT && e->as->range.hidden) ||
                     (sim_event_is_message(e->kind) && e->as->message.hidden);
    if (is_shaped)
        page_put_pictures(o, "figures", trace_export_pictures, t,
                          &(trace_picture_options){.bare = true, .dependencies = d});
}

uint32_t page_put_pictures(trace_out *o, const char *key, page_drawer *draw, const trace *t,
                           const trace_picture_options *options)
{
    return put_documents((documents){.o = o}, key, draw, t, options);
}

void page_put_diagrams(trace_out *o, const trace *t, const trace_picture_options *options)
{
    const documents by_section = {.o = o, .has_keys = true};
    put_documents(by_section, "plantuml", trace_export_plantuml_with, t, options);
    put_documents(by_section, "mermaid", trace_export_mermaid_with, t, options);
}
