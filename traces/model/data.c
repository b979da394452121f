/* data.c - a trace in memory (see data.h), and how things are found in it. */
#include "traces/model/data.h"

#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/model/rules.h"

#include <stdlib.h>
#include <string.h>

/* ---- messages by id ----------------------------------------------------------------- */

typedef struct message_slot {
    uint64_t id;    /* 0: free */
    uint64_t event; /* its send, position in events */
} message_slot;

enum {
    NEAR_MIN = 1024,
    WORDS = 512, /* a power of two */
    WORD_BYTES_MAX = 48,
};

/* Ids are given out one after the other, so most stand in a list by id; one that is far ahead
 * of its trace is looked for by its hash: open addressing, at most half full. */
struct trace_index {
    uint64_t *near; /* by id: 1 + the position of its send; 0: none */
    size_t near_n, near_capacity;
    message_slot *at;
    size_t slots, used; /* slots: 0 or a power of two */
    size_t events_capacity;
    const char *words[WORDS]; /* short texts that came lately, by their hash */
};

/* The slot of the id, or the free one where it belongs. */
static message_slot *slot_of(const struct trace_index *x, uint64_t id)
{
    size_t i = (size_t)sim_hash_final(id) & (x->slots - 1);
    while (x->at[i].id && x->at[i].id != id)
        i = (i + 1) & (x->slots - 1);
    return &x->at[i];
}

/* 1 + the position of the message's send; 0: it has none. */
static uint64_t index_find(const struct trace_index *x, uint64_t id)
{
    if (id < x->near_n && x->near[id])
        return x->near[id];
    const message_slot *s = id && x->slots ? slot_of(x, id) : NULL;
    return s && s->id ? s->event + 1 : 0;
}

static void index_grow(struct trace_index *x)
{
    struct trace_index old = *x;
    x->slots = old.slots ? old.slots * 2 : 64;
    x->at = sim_alloc(x->slots * sizeof *x->at);
    for (size_t i = 0; i < old.slots; i++) {
        if (old.at[i].id)
            *slot_of(x, old.at[i].id) = old.at[i];
    }
    free(old.at);
}

static bool is_near(uint64_t id, uint64_t events)
{
    return id < NEAR_MIN || id / 4 < events;
}

bool trace_add_message(trace *t, uint64_t id, uint64_t event)
{
    struct trace_index *x = t->index;
    if (index_find(x, id))
        return false;
    if (is_near(id, t->events_n + 1)) {
        x->near = sim_grow(x->near, &x->near_capacity, (size_t)id + 1, sizeof *x->near);
        for (; x->near_n <= id; x->near_n++)
            x->near[x->near_n] = 0;
        x->near[id] = event + 1;
        return true;
    }
    if (x->used * 2 >= x->slots)
        index_grow(x);
    *slot_of(x, id) = (message_slot){id, event};
    x->used++;
    return true;
}

const trace_event *trace_message(const trace *t, uint64_t id)
{
    const uint64_t found = index_find(t->index, id);
    return found ? &t->events[found - 1] : NULL;
}

/* ---- values by name ------------------------------------------------------------------ */

static const trace_value *among(const trace_value *values, uint32_t n, const char *name)
{
    for (uint32_t i = 0; i < n; i++) {
        if (values[i].name[0] == name[0] && strcmp(values[i].name, name) == 0)
            return &values[i];
    }
    return NULL;
}

const trace_value *trace_value_of(const trace_event *e, const char *name)
{
    return among(e->values, e->values_n, name);
}

const trace_value *trace_state_of(const trace_event *e, const char *name)
{
    return among(e->state, e->state_n, name);
}

const char *trace_text_of(const trace_event *e, const char *name)
{
    const trace_value *v = trace_value_of(e, name);
    return v && v->kind == TRACE_TEXT ? v->text : "";
}

bool trace_text_is(const trace_event *e, const char *name, const char *text)
{
    return strcmp(trace_text_of(e, name), text) == 0;
}

bool trace_is_failure(const trace_event *e)
{
    return e->kind == SIM_EVENT_VIOLATION ||
           (e->kind == SIM_EVENT_EXPECT && !trace_text_is(e, "passed", "yes"));
}

uint64_t trace_number_of(const trace_event *e, const char *name)
{
    const trace_value *v = trace_value_of(e, name);
    return v && v->kind == TRACE_NUMBER ? v->number : 0;
}

int trace_node_index(const trace_header *h, const char *name, size_t len)
{
    for (uint32_t i = 0; i < h->nodes_n; i++) {
        if (strncmp(h->nodes[i], name, len) == 0 && h->nodes[i][len] == '\0')
            return (int)i;
    }
    return -1;
}

int trace_node_of(const trace *t, const char *name)
{
    return trace_node_index(&t->header, name, strlen(name));
}

/* ---- growing -------------------------------------------------------------------------- */

trace *trace_new(void)
{
    trace *t = sim_alloc(sizeof *t);
    t->index = sim_alloc(sizeof *t->index);
    trace_cut_short(t);
    return t;
}

void trace_add(trace *t, const trace_event *e)
{
    t->events = sim_grow(t->events, &t->index->events_capacity, (size_t)t->events_n + 1,
                         sizeof *t->events);
    t->events[t->events_n++] = *e;
}

void trace_insert(trace *t, uint64_t at, const trace_event *e)
{
    struct trace_index *x = t->index;
    trace_add(t, e);
    memmove(t->events + at + 1, t->events + at, (t->events_n - 1 - at) * sizeof *t->events);
    t->events[at] = *e;
    for (uint64_t i = at; i < t->events_n; i++) {
        t->events[i].seq = i + 1;
        t->events[i].cause += i > at && t->events[i].cause > at;
    }
    for (size_t id = 0; id < x->near_n; id++)
        x->near[id] += x->near[id] > at;
    for (size_t i = 0; i < x->slots; i++)
        x->at[i].event += x->at[i].id && x->at[i].event >= at;
}

const char *trace_keep(trace *t, const char *s, size_t len)
{
    if (len > WORD_BYTES_MAX)
        return sim_arena_text(&t->arena, s, len);
    const char **known =
        &t->index->words[sim_hash_final(sim_hash_bytes(0, s, len)) & (WORDS - 1)];
    if (!*known || strlen(*known) != len || memcmp(*known, s, len) != 0)
        *known = sim_arena_text(&t->arena, s, len);
    return *known;
}

void trace_cut_short(trace *t)
{
    t->footer = (trace_footer){.result = "", .why = "", .events = t->events_n};
}

const char *trace_result_word(const char *result)
{
    for (const char *const *word = trace_results; *word; word++) {
        if (strcmp(result, *word) == 0)
            return *word;
    }
    return strcmp(result, "no_progress") == 0 ? "failed" : "error";
}

void trace_free(trace *t)
{
    if (!t)
        return;
    free(t->events);
    free(t->index->near);
    free(t->index->at);
    free(t->index);
    sim_arena_free(&t->arena);
    free(t);
}
