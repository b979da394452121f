/* records.c - what is known of each request, and the texts that it brought. */
#include "sim/base/ring.h"
#include "sim/node/node.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#ifndef SIM_REQUEST_CHUNK /* a test has fewer, so that their texts go soon */
#define SIM_REQUEST_CHUNK 1024
#endif

/* The texts of requests, which are also the bytes of the entries that are made from them: these
 * stand in logs at indexes from first to last.  0: no log has taken one. */
struct sim_texts {
    sim_arena arena;
    uint64_t request; /* the first that they belong to */
    uint64_t first, last;
};

struct sim_record_chunk {
    uint32_t open; /* not answered yet, or not made yet */
    bool named;    /* a scenario may ask for one of them, or an engine may answer it again */
    sim_texts texts;
    sim_record *at; /* they move when one is made, as long as there are few */
    size_t capacity;
};

static sim_record_chunk *chunk_of(const sim *t, uint64_t id)
{
    assert(id && id <= t->requests_n);
    return t->requests[(id - 1) / SIM_REQUEST_CHUNK];
}

sim_record *sim_request_record(const sim *t, uint64_t id)
{
    sim_record_chunk *c = chunk_of(t, id);
    assert(c); /* whoever is pending, or has a name, is not forgotten */
    return &c->at[(id - 1) % SIM_REQUEST_CHUNK];
}

const char *sim_request_name(const void *self, uint64_t session, uint64_t number)
{
    const sim *t = self;
    for (uint64_t id = 1; id <= t->requests_n; id++) {
        const sim_record *r = chunk_of(t, id) ? sim_request_record(t, id) : NULL;
        if (!r || !r->name)
            continue;
        if (!session && id == number)
            return r->name;
        /* A session's entry is "SESSION SERIAL COMMAND". */
        if (session && r->args && r->args->session == session &&
            strtoull(r->args->entry + strcspn(r->args->entry, " "), NULL, 10) == number)
            return r->name;
    }
    return NULL;
}

bool sim_request_is_pending(const sim *t, uint64_t id)
{
    if (!id || id > t->requests_n)
        return false; /* nobody gave the node such a ticket */
    const sim_record_chunk *c = chunk_of(t, id);
    return c && c->at[(id - 1) % SIM_REQUEST_CHUNK].status == SIM_STATUS_PENDING;
}

sim_asked sim_request_asked(const sim *t, uint64_t id)
{
    if (!chunk_of(t, id))
        return t->asked[id];
    const sim_record *r = sim_request_record(t, id);
    if (r->kind == SIM_REQUEST_SESSION)
        return (sim_asked){.nodes = r->args->asked};
    /* An engine never learns the number of a transfer or a snapshot. */
    if (r->kind == SIM_REQUEST_TRANSFER || r->kind == SIM_REQUEST_SNAPSHOT || !r->node)
        return (sim_asked){0};
    return (sim_asked){sim_one(r->node), r->kind == SIM_REQUEST_READ};
}

/* ---- the texts of requests that are over ------------------------------------------- */

static bool message_brings(const sim *t, const sim_message *m, const sim_texts *x)
{
    const sim_claim word = t->engine->message_claim(m);
    return (word.kind == SIM_CLAIM_BRINGS || word.kind == SIM_CLAIM_FUTURE) &&
           word.first <= x->last && x->first <= word.last;
}

static bool disk_has(const sim_disk *d, const sim_texts *x)
{
    bool has = d->base < x->last && x->first <= sim_disk_last(d);
    for (uint64_t i = d->done + 1; i <= sim_disk_last_number(d) && !has; i++) {
        const sim_write *w = sim_disk_write(d, i);
        has = w->n && w->index <= x->last && x->first < w->index + w->n;
    }
    return has;
}

static bool node_has(const sim *t, const sim_node *n, const sim_texts *x)
{
    const sim_waiting_ring *r = &n->outbox;
    bool has =
        (n->view.first <= x->last && x->first <= n->view.last.index) || disk_has(&n->disk, x);
    for (uint64_t i = r->first; i != r->last && !has; i++)
        has = message_brings(t, SIM_RING_AT(r, i)->message, x);
    return has;
}

/* No log, disk or message has an entry where those stood that were made from these texts. */
static bool is_over(const sim *t, const sim_texts *x)
{
    const sim_network *w = &t->network;
    if (!x->last)
        return true;
    if (!t->engine->message_claim || sim_has_own_files(t))
        return false;
    for (uint32_t id = 1; id <= t->nodes; id++)
        if (node_has(t, &t->node[id], x))
            return false;
    for (const sim_disk_backup *backup = t->backups; backup; backup = backup->next)
        if (disk_has(&backup->disk, x))
            return false;
    for (uint32_t slot = sim_network_oldest(w); slot; slot = w->slots[slot].younger)
        if (message_brings(t, w->slots[slot].message, x))
            return false;
    return true;
}

/* The requests are answered, but the entries made from them may still be anywhere: their texts
 * wait until no log, disk or message can have them.  Each time the newest of those that wait is
 * asked and two others, so that all have their turn. */
static void retire_texts(sim *t, sim_texts *x)
{
    t->texts =
        sim_pool_grow(t->pool, t->texts, &t->texts_capacity, t->texts_n + 1, sizeof *t->texts);
    t->texts[t->texts_n++] = *x;
    *x = (sim_texts){.arena.pool = t->pool};
    for (int i = 0; i < 3 && t->texts_n; i++) {
        sim_texts *asked = &t->texts[(i ? t->texts_asked++ : t->texts_n - 1) % t->texts_n];
        if (!is_over(t, asked))
            continue;
        if (t->engine->forget && t->engine_shared)
            t->engine->forget(t->engine_shared, asked->request,
                              asked->request + SIM_REQUEST_CHUNK - 1);
        sim_arena_free(&asked->arena);
        *asked = t->texts[--t->texts_n];
    }
}

sim_arena *sim_request_texts(const sim *t, uint64_t id)
{
    return &chunk_of(t, id)->texts.arena;
}

/* A hosted engine's late answers are still judged (answer_rules.c). */
static void remember_who_was_asked(sim *t, size_t chunk)
{
    const uint64_t first = ((uint64_t)chunk * SIM_REQUEST_CHUNK) + 1;
    t->asked = sim_pool_grow(t->pool, t->asked, &t->asked_capacity,
                             (size_t)first + SIM_REQUEST_CHUNK, sizeof *t->asked);
    for (uint64_t id = first; id < first + SIM_REQUEST_CHUNK; id++)
        t->asked[id] = sim_request_asked(t, id);
}

/* Nobody can ask for requests that are all answered and have no name; so a long run does not
 * keep them.  One such chunk, for the next requests; NULL: there is none. */
static sim_record_chunk *forget(sim *t)
{
    for (size_t i = t->chunks_first; i < t->chunks_n; i++) {
        sim_record_chunk *c = t->requests[i];
        const bool over = !c || c->named;
        if (over && i == t->chunks_first)
            t->chunks_first++;
        if (over || c->open)
            continue;
        if (t->hosted)
            remember_who_was_asked(t, i);
        t->requests[i] = NULL;
        retire_texts(t, &c->texts);
        return c;
    }
    return NULL;
}

/* In chunks, so that a long run never copies what it has. */
static uint64_t new_record(sim *t)
{
    if (t->requests_n == (uint64_t)t->chunks_n * SIM_REQUEST_CHUNK) {
        t->requests = sim_pool_grow(t->pool, t->requests, &t->chunks_capacity, t->chunks_n + 1,
                                    sizeof *t->requests);
        sim_record_chunk *c = t->loss.is_expected ? NULL : forget(t);
        if (!c) {
            c = sim_pool_alloc(t->pool, sizeof *c);
            c->texts.arena.pool = t->pool;
        }
        c->open = SIM_REQUEST_CHUNK;
        c->texts.request = t->requests_n + 1;
        t->requests[t->chunks_n++] = c;
    }
    sim_record_chunk *c = t->requests[t->chunks_n - 1];
    const size_t place = (size_t)(t->requests_n % SIM_REQUEST_CHUNK);
    if (place == c->capacity)
        c->at = sim_pool_grow(t->pool, c->at, &c->capacity, place + 1, sizeof *c->at);
    return ++t->requests_n;
}

bool sim_request_of(const sim *t, uint64_t id, sim_request *out)
{
    if (!id || id > t->requests_n || !chunk_of(t, id))
        return false;
    const sim_record *r = sim_request_record(t, id);
    *out = (sim_request){.id = id,
                         .name = r->name,
                         .node = r->node,
                         .status = (sim_status)r->status,
                         .leader = r->leader,
                         .point = r->point,
                         .answer = r->answer,
                         .lease = r->kind == SIM_REQUEST_READ &&
                                  r->args->mode == SIM_READ_LEASE};
    return true;
}

static sim_request_args *keep_args(sim_arena *texts, const sim_request_args *args)
{
    if (!args)
        return NULL;
    sim_request_args *w = sim_arena_take(texts, sizeof *w);
    *w = *args;
    if (w->query)
        w->query = sim_arena_text(texts, w->query, w->query_len);
    return w;
}

uint64_t sim_request_new(sim *t, sim_request_kind kind, const sim_request_args *args,
                         const char *command, size_t len, const char *name)
{
    assert(len <= UINT32_MAX);
    const uint64_t id = new_record(t);
    sim_arena *texts = sim_request_texts(t, id);
    *sim_request_record(t, id) =
        (sim_record){.command = (const uint8_t *)sim_arena_text(texts, command, len),
                     .command_len = (uint32_t)len,
                     .name = name ? sim_arena_text(texts, name, strlen(name)) : NULL,
                     .args = keep_args(texts, args),
                     .kind = (uint8_t)kind,
                     .status = SIM_STATUS_PENDING};
    chunk_of(t, id)->named |= name != NULL || (t->hosted && kind == SIM_REQUEST_CHANGE);
    return id;
}

void sim_read_put(const sim_request_args *read, sim_text *out)
{
    static const char *const modes[] = {
        [SIM_READ_INDEX] = "index", [SIM_READ_LEASE] = "lease", [SIM_READ_STALE] = "stale"};
    sim_text_put(out, "read \"");
    sim_text_add(out, read->query, read->query_len);
    sim_text_put(out, "\" ");
    sim_text_put(out, modes[read->mode]);
}

sim_record *sim_request_close(sim *t, uint64_t id, sim_status status)
{
    sim_record *r = sim_request_record(t, id);
    assert(r->status == SIM_STATUS_PENDING && status != SIM_STATUS_PENDING);
    r->status = (uint8_t)status;
    chunk_of(t, id)->open--;
    /* A change can be refused long after its line, which then fails. */
    chunk_of(t, id)->named |= r->kind == SIM_REQUEST_CHANGE && status == SIM_STATUS_FAILED;
    return r;
}

void sim_request_placed(sim *t, uint64_t id, sim_entry_id point)
{
    sim_texts *x = &chunk_of(t, id)->texts;
    sim_request_record(t, id)->point = point;
    if (!x->last || point.index < x->first)
        x->first = point.index;
    if (point.index > x->last)
        x->last = point.index;
}
