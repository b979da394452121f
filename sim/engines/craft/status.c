/* status.c - what the debugger shows of a server, in the words of `struct raft`. */
#include "sim/engines/craft/craft.h"

#include <stdio.h>

void craft_status(void *self, char *text, size_t capacity)
{
    static const char *const states[] = {"unavailable", "follower", "candidate", "leader"};
    static const char *const modes[] = {"probe", "pipeline", "snapshot"}; /* src/progress.h */
    const server *s = self;
    const struct raft *r = &s->raft;
    size_t len = (size_t)snprintf(
        text, capacity,
        "(each index and term is 1 higher than in the trace)\n"
        "%s current_term=%llu commit_index=%llu last_applied=%llu last_stored=%llu\n"
        "configuration_index=%llu configuration_uncommitted_index=%llu\n",
        states[r->state], r->current_term, r->commit_index, r->last_applied, r->last_stored,
        r->configuration_index, r->configuration_uncommitted_index);
    if (r->state != RAFT_LEADER)
        return;
    for (unsigned i = 0; i < r->configuration.n && len < capacity; i++) {
        const raft_id id = r->configuration.servers[i].id;
        const struct raft_progress *p = &r->leader_state.progress[i];
        if (id == r->id)
            continue;
        len += (size_t)snprintf(
            text + len, capacity - len,
            "%s: %s next_index=%llu match_index=%llu snapshot_index=%llu recent_recv=%d%s\n",
            s->config.names[id], modes[p->state], p->next_index, p->match_index,
            p->snapshot_index, p->recent_recv,
            id == r->leader_state.promotee_id ? " promotee" : "");
    }
}
