/* entries.c - the heap of the library, its members and its entries (see craft.h). */
#include "sim/engines/craft/craft.h"

#include <stdio.h>

/* ---- its heap ------------------------------------------------------------------------- */

static block *owner; /* whose memory the library asks for */

static void *take(void *data, size_t bytes)
{
    (void)data;
    block *b = malloc(sizeof *b + bytes);
    assert(b);
    *b = (block){owner, owner->next};
    b->next->before = owner->next = b;
    return b + 1;
}

static void give(void *data, void *at)
{
    (void)data;
    if (!at)
        return;
    block *b = (block *)at - 1;
    b->before->next = b->next;
    b->next->before = b->before;
    free(b);
}

static void *take_zeroed(void *data, size_t n, size_t bytes)
{
    return memset(take(data, n * bytes), 0, n * bytes);
}

static void *take_more(void *data, void *at, size_t bytes)
{
    if (!at)
        return take(data, bytes);
    block *b = realloc((block *)at - 1, sizeof *b + bytes);
    assert(b);
    b->next->before = b->before->next = b;
    return b + 1;
}

static void *take_aligned(void *data, size_t alignment, size_t bytes)
{
    (void)alignment; /* only its own files on disk want it */
    return take(data, bytes);
}

static void give_aligned(void *data, size_t alignment, void *at)
{
    (void)alignment;
    give(data, at);
}

static struct raft_heap heap = {NULL,      take,         give,        take_zeroed,
                                take_more, take_aligned, give_aligned};

void craft_own(block *blocks)
{
    raft_heap_set(&heap);
    owner = blocks;
}

void craft_free_all(block *blocks)
{
    while (blocks->next != blocks)
        give(NULL, blocks->next + 1);
}

struct raft_buffer craft_copy(const void *bytes, size_t n)
{
    return (struct raft_buffer){memcpy(raft_malloc(n + 1), bytes, n), n};
}

/* ---- who is a member ------------------------------------------------------------------- */

void craft_members_out(const struct raft_configuration *c, sim_membership *out)
{
    *out = (sim_membership){0};
    for (unsigned i = 0; i < c->n; i++) {
        const sim_set one = sim_one((sim_id)c->servers[i].id);
        out->voters |= c->servers[i].role == RAFT_VOTER ? one : 0;
        out->learners |= c->servers[i].role == RAFT_STANDBY ? one : 0;
    }
}

void craft_members_in(const sim_membership *m, const char *const *names,
                      struct raft_configuration *out)
{
    raft_configuration_init(out);
    for (sim_id id = 0; (id = sim_next(m->voters | m->learners, id));)
        raft_configuration_add(out, id, names[id],
                               sim_has(m->voters, id) ? RAFT_VOTER : RAFT_STANDBY);
}

/* A version, how many there are, and for each its id, its address and its role. */
static sim_membership decode(const void *bytes)
{
    sim_membership m = {0};
    const char *at = (const char *)bytes + 1;
    uint64_t n, id;
    memcpy(&n, at, sizeof n);
    for (at += sizeof n; n; n--) {
        memcpy(&id, at, sizeof id);
        at += sizeof id + strlen(at + sizeof id) + 1;
        m.voters |= *at == RAFT_VOTER ? sim_one((sim_id)id) : 0;
        m.learners |= *at == RAFT_STANDBY ? sim_one((sim_id)id) : 0;
        at++;
    }
    return m;
}

static size_t put_names(sim_set set, const char *const *names, char *out)
{
    size_t n = 0;
    for (sim_id id = 0; (id = sim_next(set, id));)
        n += (size_t)sprintf(out + n, "%s%s", n ? " " : "", names[id]);
    return n;
}

static const config *new_config(const sim_engine_config *c, const void *bytes, size_t n)
{
    size_t text_max = sizeof " learners ";
    for (sim_id id = 1; c->names[id]; id++)
        text_max += strlen(c->names[id]) + 1;
    config *out = c->take_lasting(c->arena, sizeof *out + text_max + n);
    out->members = decode(bytes);
    out->bytes = memcpy(out->text + text_max, bytes, n);
    out->n = n;
    size_t text_n = put_names(out->members.voters, c->names, out->text);
    if (out->members.learners) {
        text_n += (size_t)sprintf(out->text + text_n, " learners ");
        text_n += put_names(out->members.learners, c->names, out->text + text_n);
    }
    out->text_n = (uint32_t)text_n;
    out->checksum = c->checksum(SIM_ENTRY_CONFIG, out->text, out->text_n);
    return out;
}

const config *craft_config_of(const sim_entry *e)
{
    return (const config *)(const void *)(e->data - offsetof(config, text));
}

/* The same entry goes to the disk and to each of the others. */
static const config *find_config(server *s, const void *bytes, size_t n)
{
    const config *c = s->last_config;
    if (!c || c->n != n || memcmp(c->bytes, bytes, n) != 0)
        s->last_config = c = new_config(&s->config, bytes, n);
    return c;
}

const config *craft_config_now(server *s, const struct raft_configuration *c)
{
    struct raft_buffer bytes;
    raft_configuration_encode(c, &bytes);
    const config *out = find_config(s, bytes.base, bytes.len);
    raft_free(bytes.base);
    return out;
}

bool craft_membership_of(const sim_entry *e, sim_membership *out)
{
    *out = craft_config_of(e)->members;
    return true;
}

/* ---- entries ------------------------------------------------------------------------- */

static sim_entry from_library(server *s, const struct raft_entry *e)
{
    sim_entry out = {.kind = SIM_ENTRY_NOOP};
    if (e->type == RAFT_COMMAND) {
        memcpy(&out, e->buf.base, sizeof out);
    } else if (e->type == RAFT_CHANGE) {
        const config *c = find_config(s, e->buf.base, e->buf.len);
        out = (sim_entry){.kind = SIM_ENTRY_CONFIG,
                          .checksum = c->checksum,
                          .data = (const uint8_t *)c->text,
                          .bytes = c->text_n};
    } else {
        out.checksum = s->config.checksum(SIM_ENTRY_NOOP, NULL, 0);
    }
    out.term = e->term - 1;
    return out;
}

const sim_entry *craft_entries_out(server *s, const struct raft_entry *entries, unsigned n)
{
    s->entries = sim_outbox_grow(s->entries, &s->entries_capacity, n, sizeof *s->entries);
    for (unsigned i = 0; i < n; i++)
        s->entries[i] = from_library(s, &entries[i]);
    return s->entries;
}

static struct raft_buffer bytes_of(const sim_entry *e)
{
    if (e->kind == SIM_ENTRY_CONFIG)
        return (struct raft_buffer){(void *)craft_config_of(e)->bytes, craft_config_of(e)->n};
    return (struct raft_buffer){(void *)e, sizeof *e};
}

/* first: a configuration before the entries, or NULL. */
static struct raft_entry *new_batch(const sim_entry *entries, size_t n,
                                    const struct raft_buffer *first)
{
    static const unsigned short kinds[SIM_ENTRY_KIND_COUNT] = {
        [SIM_ENTRY_NOOP] = RAFT_BARRIER,    [SIM_ENTRY_COMMAND] = RAFT_COMMAND,
        [SIM_ENTRY_CONFIG] = RAFT_CHANGE,   [SIM_ENTRY_SESSION] = RAFT_COMMAND,
        [SIM_ENTRY_REQUEST] = RAFT_COMMAND,
    };
    const size_t all = n + (first != NULL);
    if (!all)
        return NULL;
    size_t size = first ? (first->len + 7) / 8 * 8 : 0;
    for (size_t i = 0; i < n; i++)
        size += (bytes_of(&entries[i]).len + 7) / 8 * 8;
    struct raft_entry *out = raft_calloc(all, sizeof *out);
    char *batch = raft_malloc(size), *at = batch;
    for (size_t i = 0; i < all; i++) {
        const bool is_first = first && !i;
        const sim_entry *e = is_first ? NULL : &entries[i - (first != NULL)];
        const struct raft_buffer bytes = is_first ? *first : bytes_of(e);
        out[i] = (struct raft_entry){is_first ? 1 : e->term + 1,
                                     is_first ? RAFT_CHANGE : kinds[e->kind],
                                     {memcpy(at, bytes.base, bytes.len), bytes.len},
                                     batch};
        at += (bytes.len + 7) / 8 * 8;
    }
    return out;
}

struct raft_entry *craft_entries_in(const server *s, const sim_entry *entries, size_t n,
                                    bool after_first_configuration)
{
    if (!after_first_configuration)
        return new_batch(entries, n, NULL);
    struct raft_configuration members;
    struct raft_buffer first;
    craft_members_in(&s->config.first, s->config.names, &members);
    raft_configuration_encode(&members, &first);
    struct raft_entry *out = new_batch(entries, n, &first);
    raft_free(first.base);
    raft_configuration_close(&members);
    return out;
}
