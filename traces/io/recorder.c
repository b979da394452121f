/* recorder.c - the events of a run into a trace in memory: field by field what the reader gives
 * back from the file that the writer writes of the same events, without the file and without
 * JSON. */
#include "sim/base/memory.h"
#include "traces/model/data.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct trace_recorder {
    trace *t;
    const sim_engine *engine;
    trace_detail detail;
    trace_footer counts;
    sim_event_kind kind; /* of the event that is taken */
    trace_value *values; /* of it, so far */
    uint32_t values_n;
    size_t capacity;
    sim_text text, clean; /* built, before they are kept */
};

/* ---- texts --------------------------------------------------------------------------- */

/* As JSON carries it: what is not UTF-8, and NUL, becomes U+FFFD. */
static const char *keep(trace_recorder *r, const char *s, size_t len)
{
    size_t bad;
    if (sim_text_utf8(s, len, &bad))
        return trace_keep(r->t, s, len);
    sim_text_clear(&r->clean);
    for (; !sim_text_utf8(s, len, &bad); s += bad + 1, len -= bad + 1) {
        sim_text_add(&r->clean, s, bad);
        sim_text_put(&r->clean, "\xEF\xBF\xBD");
    }
    sim_text_add(&r->clean, s, len);
    return trace_keep(r->t, r->clean.at, r->clean.len);
}

static const char *keep_text(trace_recorder *r, const char *s)
{
    return s ? keep(r, s, strlen(s)) : "";
}

static const char *keep_built(trace_recorder *r)
{
    const char *kept = keep(r, r->text.at, r->text.len);
    sim_text_clear(&r->text);
    return kept;
}

static const char *const *keep_texts(trace_recorder *r, const char *const *texts, uint32_t n)
{
    const char **kept = sim_arena_take(&r->t->arena, (n + 1) * sizeof *kept);
    for (uint32_t i = 0; i < n; i++)
        kept[i] = keep_text(r, texts[i]);
    return kept;
}

static const char *keep_point(trace_recorder *r, sim_entry_id p)
{
    sim_text_u64(&r->text, p.index);
    sim_text_char(&r->text, '@');
    sim_text_u64(&r->text, p.term);
    return keep_built(r);
}

static const char *node_name(const trace_recorder *r, uint64_t id)
{
    assert(id <= r->t->header.nodes_n);
    return id ? r->t->header.nodes[id - 1] : "";
}

/* 2@1 command "add 1", its text as a scenario would write it. */
static const char *keep_entry(trace_recorder *r, uint64_t index, const sim_entry *e)
{
    sim_text *t = &r->text;
    sim_text_u64(t, index);
    sim_text_char(t, '@');
    sim_text_u64(t, e->term);
    sim_text_char(t, ' ');
    sim_text_put(t, sim_entry_kind_name((sim_entry_kind)e->kind));
    if (!e->bytes && e->kind != SIM_ENTRY_COMMAND)
        return keep_built(r);
    sim_text_put(t, " \"");
    for (uint32_t i = 0; i < e->bytes; i++) {
        const char c = (char)e->data[i];
        if (c == '"' || c == '\\' || c == '\n')
            sim_text_char(t, '\\');
        sim_text_char(t, c == '\n' ? 'n' : c);
    }
    sim_text_char(t, '"');
    return keep_built(r);
}

static const char *const *keep_entries(trace_recorder *r, const sim_field *f)
{
    const char **kept = sim_arena_take(&r->t->arena, (f->n + 1) * sizeof *kept);
    for (uint32_t i = 0; i < f->n; i++)
        kept[i] = keep_entry(r, f->number + i, &f->entries[i]);
    return kept;
}

static const char *const *keep_hashes(trace_recorder *r, const uint64_t *hashes, uint32_t n)
{
    const char **kept = sim_arena_take(&r->t->arena, (n + 1) * sizeof *kept);
    for (uint32_t i = 0; i < n; i++) {
        sim_text_hex16(&r->text, hashes[i]);
        kept[i] = keep_built(r);
    }
    return kept;
}

/* ---- values --------------------------------------------------------------------------- */

/* JSON has no number above INT64_MAX: of a field that only its engine knows, the reader cannot
 * tell that the text was one. */
static bool reads_as_text(const trace_recorder *r, const sim_field *f)
{
    return f->number > INT64_MAX && r->kind == SIM_EVENT_SEND &&
           !sim_value_named(sim_event_values(SIM_EVENT_SEND), f->name);
}

static trace_value texts_value(const sim_field *f, const char *const *texts)
{
    return (trace_value){.name = f->name, .kind = TRACE_TEXTS, .texts = texts, .n = f->n};
}

static trace_value value_of(trace_recorder *r, const sim_field *f)
{
    trace_value v = {.name = f->name, .kind = TRACE_TEXT};
    switch (f->kind) {
    case SIM_FIELD_NUMBER:
        if (reads_as_text(r, f)) {
            sim_text_u64(&r->text, f->number);
            v.text = keep_built(r);
            break;
        }
        v.kind = TRACE_NUMBER;
        v.number = f->number;
        break;
    case SIM_FIELD_NODE:
        v.text = node_name(r, f->number);
        break;
    case SIM_FIELD_POINT:
        v.text = keep_point(r, f->point);
        break;
    case SIM_FIELD_YESNO:
        v.text = f->number ? "yes" : "no";
        break;
    case SIM_FIELD_TEXT:
        v.text = keep(r, f->text, f->len);
        break;
    case SIM_FIELD_TEXTS:
        return texts_value(f, keep_texts(r, f->texts, f->n));
    case SIM_FIELD_HASHES:
        return texts_value(f, keep_hashes(r, f->hashes, f->n));
    case SIM_FIELD_ENTRIES:
        return texts_value(f, keep_entries(r, f));
    }
    return v;
}

static void take_field(void *self, const sim_field *f)
{
    trace_recorder *r = self;
    r->values = sim_grow(r->values, &r->capacity, r->values_n + 1U, sizeof *r->values);
    r->values[r->values_n++] = value_of(r, f);
}

/* What was taken since the last call. */
static const trace_value *keep_values(trace_recorder *r, uint32_t *n)
{
    trace_value *kept = sim_arena_take(&r->t->arena, r->values_n * sizeof *kept);
    if (r->values_n)
        memcpy(kept, r->values, r->values_n * sizeof *kept);
    *n = r->values_n;
    r->values_n = 0;
    return kept;
}

/* ---- events --------------------------------------------------------------------------- */

static void take_message(trace *t, const sim_event *n)
{
    if (n->kind == SIM_EVENT_SEND)
        (void)trace_add_message(t, n->as.message.id, t->events_n);
    else if (n->kind == SIM_EVENT_DUPLICATE)
        (void)trace_add_message(t, n->as.message.copy,
                                (uint64_t)(trace_message(t, n->as.message.id) - t->events));
}

static void record_event(void *self, const sim_event *n)
{
    trace_recorder *r = self;
    trace_footer_count(&r->counts, n);
    if (r->detail == TRACE_SECTIONS && n->kind != SIM_EVENT_SECTION)
        return;
    trace_event e = {.seq = n->seq,
                     .at_us = n->at,
                     .cause = n->cause,
                     .section = n->section,
                     .line = n->line,
                     .kind = n->kind,
                     .node = node_name(r, n->node),
                     .file_line = (uint32_t)(n->seq + 1)};
    r->kind = n->kind;
    sim_event_describe(r->engine, n, take_field, r);
    e.values = keep_values(r, &e.values_n);
    if (n->state.changed) {
        sim_state_describe(&n->state, take_field, r);
        e.state = keep_values(r, &e.state_n);
    }
    take_message(r->t, n);
    trace_add(r->t, &e);
}

sim_observer trace_recorder_observer(trace_recorder *r)
{
    return (sim_observer){record_event, r};
}

/* ---- header and footer ------------------------------------------------------------------ */

static void take_header(trace_recorder *r, const trace_header *from)
{
    sim_arena *arena = &r->t->arena;
    trace_header *h = &r->t->header;
    *h = *from;
    h->format = keep_text(r, from->format ? from->format : TRACE_FORMAT);
    h->program = keep_text(r, from->program ? from->program : TRACE_PROGRAM_VERSION);
    h->scenario = keep_text(r, from->scenario);
    h->title = keep_text(r, from->title);
    h->about = keep_text(r, from->about);
    h->cites = keep_texts(r, from->cites, from->cites_n);
    h->engine = keep_text(r, from->engine);
    h->app = keep_text(r, from->app);
    h->nodes = keep_texts(r, from->nodes, from->nodes_n);
    h->members = from->members ? keep_text(r, from->members) : NULL;
    h->bugs = from->bugs_n ? keep_texts(r, from->bugs, from->bugs_n) : NULL;
    trace_option *options = sim_arena_take(arena, (from->options_n + 1) * sizeof *options);
    for (uint32_t i = 0; i < from->options_n; i++)
        options[i] = (trace_option){keep_text(r, from->options[i].name),
                                    keep_text(r, from->options[i].value)};
    h->options = options;
    trace_source *source = sim_arena_take(arena, (from->source_n + 1) * sizeof *source);
    for (uint32_t i = 0; i < from->source_n; i++) {
        source[i].path = keep_text(r, from->source[i].path);
        source[i].text = keep(r, from->source[i].text, from->source[i].len);
        source[i].len = strlen(source[i].text);
    }
    h->source = source;
}

trace_recorder *trace_recorder_new(const sim_engine *engine, const trace_header *header,
                                   trace_detail detail)
{
    trace_recorder *r = sim_alloc(sizeof *r);
    r->t = trace_new();
    r->engine = engine;
    r->detail = detail;
    take_header(r, header);
    return r;
}

trace *trace_recorder_finish(trace_recorder *r, const char *result, const char *why,
                             uint64_t digest)
{
    trace *t = r->t;
    t->complete = result != NULL;
    t->footer = (trace_footer){.result = "", .why = "", .events = r->counts.events};
    if (t->complete) {
        t->footer = r->counts;
        t->footer.result = trace_result_word(result);
        t->footer.why = keep_text(r, why);
        t->footer.digest = digest;
    }
    r->t = NULL;
    trace_recorder_free(r);
    return t;
}

void trace_recorder_free(trace_recorder *r)
{
    if (!r)
        return;
    trace_free(r->t);
    free(r->values);
    sim_text_free(&r->text);
    sim_text_free(&r->clean);
    free(r);
}
