/* errors.c - the legal reactions to a storage error (docs/reference/storage.md).
 *
 * The core cannot take a write back.  So a server either gives up before the core has seen the
 * input, or it retries until the write succeeds, or it dies. */
#include "tests/engines/styles/server.h"

static bool would_write(const raft *r, const raft_event *input)
{
    if (input->kind == RAFT_EV_PROPOSE)
        return input->as.propose.ticket && r->role == RAFT_LEADER;
    return input->kind == RAFT_EV_RECEIVE && input->as.receive->term > r->term;
}

bool server_would_skip(const server *s, const raft_event *input)
{
    return s->due_errors.writes && would_write(s->core, input) && server_has(s, SKIPS_WORK);
}

void server_skip(server *s, const raft_event *input)
{
    server_uses(s, SKIPS_WORK);
    s->due_errors.writes--;
    s->errors.writes++;
    if (input->kind == RAFT_EV_PROPOSE) {
        raft_effect *e = &server_add_action(s, RAFT_FX_REFUSE)->effect;
        e->as.refuse.ticket = input->as.propose.ticket;
        e->as.refuse.why = RAFT_REFUSED_DISK_FAILED;
    }
}

static bool writes(const raft_effect *e)
{
    return e->kind == RAFT_FX_HARD_STATE || e->kind == RAFT_FX_TRUNCATE ||
           e->kind == RAFT_FX_APPEND || e->kind == RAFT_FX_SNAPSHOT_INSTALL ||
           e->kind == RAFT_FX_COMPACT;
}

static bool reads(const raft_effect *e)
{
    const raft_msg *m = &e->as.send.msg;
    return e->kind == RAFT_FX_SEND && (m->kind == RAFT_MSG_INSTALL_SNAPSHOT ||
                                       (m->kind == RAFT_MSG_APPEND_ENTRIES && m->as.append.n));
}

/* A server that dies meets only the first error, and the others retry. */
static void meet(server *s, uint32_t *due, uint32_t *met)
{
    if (!*due || s->fate == DIES)
        return;
    s->fate = server_has(s, DIES_AT_ERROR) ? DIES : s->fate;
    const uint32_t count = s->fate == DIES ? 1 : *due;
    *due -= count;
    *met += count;
    if (s->fate != DIES)
        server_uses(s, STORAGE_ERRORS);
}

void server_meet_errors(server *s, bool starts)
{
    /* The reports of a call that ends the node are not read, so these styles count as shown as
     * soon as an error is due. */
    if (s->due_errors.writes || s->due_errors.reads) {
        server_uses(s, DIES_AT_ERROR);
        server_uses(s, HALTS_AFTER_STEP);
    }
    if (starts)
        meet(s, &s->due_errors.reads, &s->errors.reads);
    for (size_t i = 0; i < s->actions_n; i++) {
        if (writes(&s->actions[i].effect))
            meet(s, &s->due_errors.writes, &s->errors.writes);
        if (reads(&s->actions[i].effect))
            meet(s, &s->due_errors.reads, &s->errors.reads);
    }
    if (!s->errors.writes && !s->errors.reads)
        return;
    s->has_had_error = true;
    if (s->fate == GOES_ON && server_has(s, HALTS_AFTER_STEP))
        s->fate = HALTS;
}
