/* data.c - a trace in memory (see data.h). Events are copied by the table of their kind. */
#include "traces/model/data.h"
#include "traces/model/kept.h"

#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/model/message_fields.h"
#include "traces/model/rules.h"
#include "traces/model/site_texts.h"

#include <stdlib.h>

enum { RECENT = 512 };
enum { KEPT_OF_PASS_MAX = 4 }; /* the debugger may ask about every event */

typedef struct kept_result {
    const trace_pass *pass;
    uint64_t seq, events_n;
    bool is_complete;
    void *value;
    struct kept_result *next;
} kept_result;

typedef struct message_slot {
    uint64_t id;
    const trace_envelope *message; /* NULL: the slot is free */
} message_slot;

struct trace_index {
    message_slot *slots; /* open addressing, at most half full */
    size_t slots_n, used, events_capacity;
    const void *recent[RECENT]; /* recently kept values, by their hash */
    size_t recent_bytes[RECENT];
    sim_text text;
    kept_result *kept;
};

/* ---- kept results ------------------------------------------------------------------- */

void *trace_recall(const trace *t, const trace_pass *pass, uint64_t seq)
{
    for (const kept_result *r = t->index ? t->index->kept : NULL; r; r = r->next)
        if (r->pass == pass && r->seq == seq && r->events_n == t->events_n &&
            r->is_complete == t->complete)
            return r->value;
    return NULL;
}

void *trace_remember(const trace *t, const trace_pass *pass, uint64_t seq, const void *result)
{
    uint32_t n = 0;
    for (const kept_result *r = t->index ? t->index->kept : NULL; r; r = r->next)
        n += r->pass == pass;
    if (!t->index || n == KEPT_OF_PASS_MAX)
        return NULL;
    kept_result *r = sim_alloc(sizeof *r);
    void *value = memcpy(sim_alloc(pass->result_bytes), result, pass->result_bytes);
    *r = (kept_result){pass, seq, t->events_n, t->complete, value, t->index->kept};
    t->index->kept = r;
    return value;
}

void trace_forget(trace *t)
{
    struct trace_index *index = t->index;
    for (kept_result *r; (r = index->kept); free(r)) {
        index->kept = r->next;
        r->pass->release(r->value);
        free(r->value);
    }
}

/* ---- messages by id ----------------------------------------------------------------- */

/* The slot of the id, or the free one where it belongs. Consecutive ids share a cache line. */
static message_slot *slot_of(message_slot *slots, size_t n, uint64_t id)
{
    size_t i = (size_t)(sim_hash_final(id / 4) * 4 + id % 4) & (n - 1);
    while (slots[i].message && slots[i].id != id)
        i = (i + 1) & (n - 1);
    return &slots[i];
}

void trace_add_envelope(trace *t, uint64_t id, const trace_envelope *message)
{
    struct trace_index *x = t->index;
    if (x->used++ >= x->slots_n / 2) {
        const size_t n = x->slots_n ? x->slots_n * 2 : 512;
        message_slot *slots = sim_alloc(n * sizeof *slots);
        for (size_t i = 0; i < x->slots_n; i++)
            if (x->slots[i].message)
                *slot_of(slots, n, x->slots[i].id) = x->slots[i];
        free(x->slots);
        x->slots = slots;
        x->slots_n = n;
    }
    *slot_of(x->slots, x->slots_n, id) = (message_slot){id, message};
}

const trace_envelope *trace_find_envelope(const trace *t, uint64_t id)
{
    return t->index->used ? slot_of(t->index->slots, t->index->slots_n, id)->message : NULL;
}

const trace_event *trace_message(const trace *t, uint64_t id)
{
    const trace_envelope *message = trace_find_envelope(t, id);
    return message ? &t->events[message->send] : NULL;
}

/* ---- deep copies ---------------------------------------------------------------------- */

static void *copy(trace *t, const void *from, size_t bytes)
{
    return sim_arena_text(&t->arena, from, bytes);
}

/* A constant copy. Several nodes usually do the same within a few events, and then share it. */
static const void *share(trace *t, const void *from, size_t bytes, bool with_nul)
{
    struct trace_index *x = t->index;
    const size_t i = (size_t)(sim_hash_bytes(0, from, bytes) % (RECENT / 2)) * 2 + with_nul;
    if (!x->recent[i] || x->recent_bytes[i] != bytes || memcmp(x->recent[i], from, bytes) != 0)
        x->recent[i] = memcpy(sim_arena_take(&t->arena, bytes + with_nul), from, bytes);
    x->recent_bytes[i] = bytes;
    return x->recent[i];
}

const char *trace_keep(trace *t, const char *s, size_t len)
{
    size_t bad;
    if (!s || !len)
        return "";
    return sim_text_utf8(s, len, &bad) ? share(t, s, len, true)
                                       : trace_clean_copy(&t->arena, s, len);
}

static const char *keep_text(trace *t, const char *s)
{
    return trace_keep(t, s, s ? strlen(s) : 0);
}

static const char *const *keep_texts(trace *t, const char *const *texts, uint32_t n)
{
    const char **kept = sim_arena_take(&t->arena, (n + 1) * sizeof *kept);
    for (uint32_t i = 0; i < n; i++)
        kept[i] = keep_text(t, texts[i]);
    return kept;
}

static void keep_entries(trace *t, sim_event_data *as)
{
    const sim_field field = {.kind = SIM_FIELD_ENTRIES, .entries = as->append.entries};
    sim_entry *entries = sim_arena_take(&t->arena, as->append.n * sizeof *entries);
    const char **texts = sim_arena_take(&t->arena, as->append.n * sizeof *texts);
    sim_text *text = &t->index->text;
    for (uint32_t i = 0; i < as->append.n; i++) {
        sim_text_clear(text);
        trace_field_print(t, &field, i, text);
        const size_t point_bytes = strcspn(text->at, " ") + 1;
        texts[i] = trace_keep(t, text->at + point_bytes, text->len - point_bytes);
        entries[i] = field.entries[i];
        if (entries[i].data)
            entries[i].data = share(t, entries[i].data, entries[i].bytes, true);
    }
    as->append.entries = entries;
    as->append.texts = texts;
}

/* Copies one row's value between two structs of the type that the row describes. */
static void keep_value(trace *t, const sim_event_value *row, const void *from, void *to)
{
    if (row->in_message || !sim_value_is_present(from, row))
        return;
    memcpy((char *)to + row->when, (const char *)from + row->when, row->when_bytes);
    void *at = memcpy((char *)to + row->at, (const char *)from + row->at, row->bytes);
    uint32_t *count = (uint32_t *)((char *)to + row->beside);
    sim_event *event = to;
    if (row->beside)
        memcpy(count, (const char *)from + row->beside, sizeof *count);
    if (row->type == SIM_TYPE_TEXT || row->type == SIM_TYPE_MEMBERS) {
        const char **text = at;
        *text = row->beside ? trace_keep(t, *text, *count) : keep_text(t, *text);
        if (row->beside)
            *count = (uint32_t)strlen(*text);
    } else if (row->type == SIM_TYPE_TEXTS) {
        *(const char *const **)at = keep_texts(t, *(const char *const **)at, *count);
    } else if (row->type == SIM_TYPE_EVENTS || row->type == SIM_TYPE_HASHES) {
        const uint64_t n = row->beside ? *count : event->as.apply.to - event->as.apply.from + 1;
        *(const uint64_t **)at = copy(t, *(const uint64_t **)at, (size_t)n * sizeof(uint64_t));
    } else if (row->type == SIM_TYPE_ENTRIES) {
        keep_entries(t, &event->as);
    }
}

static const trace_envelope *keep_envelope(trace *t, const trace_envelope *from, bool with_own)
{
    trace_envelope *kept = sim_arena_take(&t->arena, sizeof *kept);
    *kept = *from;
    kept->type = keep_text(t, from->type);
    kept->send = t->events_n;
    kept->own_n = with_own ? from->own_n : 0;
    trace_value *own = kept->own_n ? copy(t, from->own, kept->own_n * sizeof *own) : NULL;
    for (uint32_t i = 0; i < kept->own_n; i++) {
        own[i].name = keep_text(t, own[i].name);
        own[i].text = own[i].text ? keep_text(t, own[i].text) : NULL;
        own[i].texts = own[i].texts ? keep_texts(t, own[i].texts, own[i].n) : NULL;
    }
    kept->own = own;
    return kept;
}

static const trace_origin *keep_origin(trace *t, const trace_origin *from)
{
    if (!t->imported && !from->wall_us && !*trace_or_empty(from->source))
        return NULL;
    trace_origin kept;
    memset(&kept, 0, sizeof kept); /* with the padding, which share() compares */
    kept.wall_us = from->wall_us;
    kept.source = keep_text(t, from->source);
    kept.quote = keep_text(t, from->quote);
    kept.witness = from->witness;
    kept.term_unknown = from->term_unknown;
    return share(t, &kept, sizeof kept, false);
}

/* A trace that is read may come from anywhere, so its text is made plain once more. */
static const char *keep_plain(trace *t, const char *s)
{
    if (!s || !*s)
        return NULL;
    sim_text *text = &t->index->text;
    sim_text_clear(text);
    sim_text_plain(text, s, strlen(s));
    return copy(t, text->at, text->len);
}

void trace_set_library_text(trace *t, trace_event *e, trace_library_text text)
{
    const trace_library_text kept = {keep_plain(t, text.output), keep_plain(t, text.reports)};
    e->library = kept.output || kept.reports ? copy(t, &kept, sizeof kept) : NULL;
}

void trace_reserve_events(trace *t, size_t n)
{
    t->events = sim_grow(t->events, &t->index->events_capacity, n, sizeof *t->events);
}

trace_event *trace_new_event(trace *t)
{
    if (t->events_n >= t->index->events_capacity)
        trace_reserve_events(t, (size_t)t->events_n + 1);
    return &t->events[t->events_n++];
}

static void keep_event(trace *t, const trace_record *record)
{
    static const sim_state unchanged;
    const sim_event *from = &record->is;
    sim_event kept;
    memset(&kept, 0, sizeof kept); /* with the padding, which share() compares */
    for (const sim_event_value *row = sim_event_values(from->kind); row->name; row++)
        keep_value(t, row, from, &kept);
    kept.state.changed = from->state.changed;
    for (uint32_t i = 0; kept.state.changed >> i; i++)
        if (kept.state.changed >> i & 1)
            keep_value(t, &sim_state_values[i], &from->state, &kept.state);
    if (kept.state.changed & SIM_STATE_CONFIG)
        kept.state.config = from->state.config;
    if (sim_event_is_message(from->kind))
        kept.as.message.message = from->as.message.message;
    else
        sim_event_identify(from->kind, &kept.as);
    if (from->kind == SIM_EVENT_SEND) {
        kept.as.message.claim = from->as.message.claim;
    } else if (from->kind == SIM_EVENT_CONFIG) {
        kept.as.config.now = from->as.config.now;
    } else if (from->kind == SIM_EVENT_PARTITION || from->kind == SIM_EVENT_HEAL) {
        sim_set to[SIM_NODES_MAX] = {0};
        trace_parse_links(&t->header, kept.as.links.text, to);
        kept.as.links.to = share(t, to, t->header.nodes_n * sizeof *to, false);
    }
    *trace_new_event(t) = (trace_event){
        from->seq,
        from->at,
        from->cause,
        from->section,
        from->line,
        from->kind,
        t->names[from->node],
        .file_line = record->file_line,
        .node_id = from->node,
        .unknown = record->unknown,
        .as = share(t, &kept.as, sim_event_table[from->kind].bytes, false),
        .delta =
            kept.state.changed ? share(t, &kept.state, sizeof kept.state, false) : &unchanged,
        .origin = keep_origin(t, &record->origin)};
    if (record->library.output || record->library.reports)
        trace_set_library_text(t, &t->events[t->events_n - 1], record->library);
    if (trace_is_failure(&t->events[t->events_n - 1]) &&
        (!t->first_failure || from->seq < t->first_failure))
        t->first_failure = from->seq;
}

/* ---- growing -------------------------------------------------------------------------- */

static sim_membership members_of(const trace *t, const char *text)
{
    sim_membership m;
    return text && sim_membership_parse(text, strlen(text), t->names, &m) ? m
                                                                          : (sim_membership){0};
}

trace *trace_new(void)
{
    trace *t = sim_alloc(sizeof *t);
    t->index = sim_alloc(sizeof *t->index);
    /* Loops add events_n to this pointer, and C does not allow NULL + 0. */
    t->events = sim_grow(NULL, &t->index->events_capacity, 1, sizeof *t->events);
    t->footer.result = t->footer.why = t->names[0] = "";
    return t;
}

trace *trace_renew(trace *t)
{
    enum { KEPT_SLOTS_MAX = 2048, KEPT_EVENTS_MAX = 1 << 14 };
    struct trace_index *x = t->index;
    if (x->slots_n > KEPT_SLOTS_MAX || x->events_capacity > KEPT_EVENTS_MAX) {
        trace_free(t);
        return trace_new();
    }
    trace_forget(t);
    sim_arena_clear(&t->arena);
    if (x->used)
        memset(x->slots, 0, x->slots_n * sizeof *x->slots);
    x->used = 0;
    memset((void *)x->recent, 0, sizeof x->recent);
    *t = (trace){.events = t->events, .index = x, .arena = t->arena};
    t->footer.result = t->footer.why = t->names[0] = "";
    return t;
}

void trace_set_header(trace *t, const trace_header *from)
{
    trace_header *h = &t->header;
    *h = *from;
    for (const sim_event_value *row = trace_header_rows; row->name; row++)
        keep_value(t, row, from, h);
    trace_option *options = copy(t, from->options, from->options_n * sizeof *options);
    for (trace_option *o = options; o < options + from->options_n; o++)
        *o = (trace_option){keep_text(t, o->name), keep_text(t, o->value)};
    trace_source *source = copy(t, from->source, from->source_n * sizeof *source);
    for (trace_source *s = source; s < source + from->source_n; s++) {
        const char *text = trace_keep(t, s->text, s->len);
        *s = (trace_source){keep_text(t, s->path), text, strlen(text)};
    }
    h->options = options;
    h->source = source;
    memcpy(t->names + 1, h->nodes, h->nodes_n * sizeof *h->nodes);
    for (uint32_t i = 0; i < h->logs_n; i++)
        t->logged |= sim_one((sim_id)(trace_node_of(t, h->logs[i]) + 1));
    trace_read_sites(h, &t->arena, &t->sites); /* the reader has checked them */
    t->members = members_of(t, h->members);
    if (!h->members)
        t->members.voters = sim_first_nodes(h->nodes_n);
}

void trace_add(trace *t, trace_record *record, bool keep)
{
    sim_event *e = &record->is;
    if (e->kind == SIM_EVENT_SEND) {
        e->as.message.claim = record->message.claim = trace_classify(&record->message);
        trace_add_envelope(t, e->as.message.id, keep_envelope(t, &record->message, keep));
    }
    if (sim_event_is_message(e->kind)) {
        const trace_envelope *message = trace_find_envelope(t, e->as.message.id);
        e->as.message.message =
            &(message ? message : keep_envelope(t, &record->message, false))->head;
        if (message && (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP))
            ((trace_envelope *)message)->ends = true;
        if (e->kind == SIM_EVENT_DUPLICATE)
            trace_add_envelope(t, e->as.message.copy, message);
    }
    if (e->kind == SIM_EVENT_VIOLATION && !t->violated)
        t->violated = keep_text(t, e->as.violation.invariant);
    if (e->kind == SIM_EVENT_CONFIG)
        e->as.config.now = members_of(t, e->as.config.text);
    if (e->state.changed & SIM_STATE_CONFIG)
        e->state.config = members_of(t, e->state.config_text);
    const sim_event_value *rows = sim_event_values(e->kind);
    for (uint32_t i = 0; trace_is_recording(t) && rows[i].name; i++)
        t->has[e->kind] |= (uint32_t)sim_value_is_present(e, &rows[i]) << i;
    if (keep)
        keep_event(t, record);
}

void trace_insert(trace *t, trace_record *record)
{
    const uint64_t at = record->is.seq - 1;
    trace_add(t, record, true);
    const trace_event added = t->events[t->events_n - 1];
    for (trace_event *e = &t->events[t->events_n - 1]; e > &t->events[at]; e--) {
        *e = e[-1];
        e->seq++;
        e->cause += e->cause > at;
        uint32_t n;
        for (uint64_t *causes = (uint64_t *)trace_causes(e, &n); n--;)
            causes[n] += causes[n] > at;
        if (e->kind == SIM_EVENT_SEND)
            ((trace_envelope *)trace_envelope_of(e))->send++;
    }
    t->events[at] = added;
}

const uint64_t *trace_causes(const trace_event *e, uint32_t *n)
{
    *n = e->kind == SIM_EVENT_ROLE     ? e->as->role.causes_n
         : e->kind == SIM_EVENT_COMMIT ? e->as->range.causes_n
                                       : 0;
    return !*n ? NULL : e->kind == SIM_EVENT_ROLE ? e->as->role.causes : e->as->range.causes;
}

bool trace_is_failure(const trace_event *e)
{
    return e->kind == SIM_EVENT_VIOLATION ||
           (e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed);
}

uint64_t trace_failing_seq(const trace *t)
{
    return t->first_failure ? t->first_failure : t->events_n;
}

void trace_free(trace *t)
{
    if (!t)
        return;
    trace_forget(t);
    free(t->events);
    free(t->index->slots);
    sim_text_free(&t->index->text);
    free(t->index);
    sim_arena_free(&t->arena);
    free(t);
}
