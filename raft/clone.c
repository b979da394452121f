/* clone.c - deep copies of a server and of its parts. */
#include <string.h>

#include "raft/alloc.h"
#include "raft/server.h"
#include "raft/session.h"

static void *duplicate(const raft_memory *memory, const void *items, uint64_t n,
                       size_t item_bytes)
{
    if (n == 0)
        return NULL;
    return memcpy(raft_alloc(memory, NULL, 0, n, item_bytes), items, (size_t)n * item_bytes);
}

raft_log raft_log_copy(const raft_log *log)
{
    raft_log copy = *log;
    copy.at = duplicate(log->memory, log->at, log->capacity, sizeof *log->at);
    return copy;
}

raft_history raft_history_copy(const raft_history *h)
{
    raft_history copy = *h;
    copy.at = duplicate(h->memory, h->at, h->capacity, sizeof *h->at);
    return copy;
}

raft_sessions raft_sessions_copy(const raft_sessions *s)
{
    raft_sessions copy = *s;
    copy.at = duplicate(&s->memory, s->at, s->capacity, sizeof *s->at);
    copy.bucket = duplicate(&s->memory, s->bucket, s->capacity, sizeof *s->bucket);
    for (uint32_t i = 0; i < s->capacity; i++)
        copy.at[i].answer = duplicate(&s->memory, s->at[i].answer, s->at[i].capacity, 1);
    return copy;
}

raft *raft_clone(const raft *from)
{
    const raft_memory *memory = &from->config.memory;
    raft *r = duplicate(memory, from, 1, sizeof *r);
    r->fx = (raft_effects){0};
    r->log = raft_log_copy(&from->log);
    r->configs = raft_history_copy(&from->configs);
    r->log.memory = r->configs.memory = &r->config.memory;
    r->reads.at = duplicate(memory, from->reads.at, r->reads.capacity, sizeof *r->reads.at);

    const uint64_t slots = (uint64_t)r->peers_n * r->config.pipeline_max;
    r->rings = duplicate(memory, from->rings, slots, sizeof *r->rings);
    r->peers = duplicate(memory, from->peers, r->peers_n, sizeof *r->peers);
    for (uint32_t i = 0; i < r->peers_n; i++)
        r->peers[i].ring = r->rings + (from->peers[i].ring - from->rings);

    /* Without a keep function, the original frees the payloads of configuration entries. */
    r->kept = NULL;
    for (uint64_t i = 0; !r->config.keep && r->log.at && i < r->log.n; i++) {
        raft_entry *entry = &r->log.at[i];
        if (entry->kind == RAFT_ENTRY_CONFIG && entry->bytes == RAFT_CONFIGURATION_BYTES)
            entry->data = raft_keep(r, entry->data);
    }
    return r;
}
