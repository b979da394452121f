/* removing_plugin.c - the C template with one membership change: a leader removes a follower.
 *
 * It sets out.members and leaves the order to sim_outbox_end(), which puts a commit of older
 * entries before the change.  Only the leader learns of the change, which is enough for one
 * call.  With -DCOMMITS_ALONE it has a real bug. */
#include "sim/outbox.h"

/* The template's engine is the base of the exported one. */
#define wavetank_engine template_engine
#include "sim/engines/new/c/my_raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_engine

static void remove_follower(void *self, sim_us now, uint64_t ticket, sim_change what,
                            sim_id who, const sim_membership *wanted)
{
    server *s = self;
    (void)now, (void)ticket, (void)what, (void)wanted;
    const sim_membership members = {.voters = s->out.view.voters & ~sim_one(who)};
    const sim_entry entry = {.kind = SIM_ENTRY_CONFIG,
                             .checksum = s->config.checksum(SIM_ENTRY_CONFIG, NULL, 0)};
    raft *r = s->raft;
    sim_outbox_begin(&s->out);
    r->servers_n = 0;
    for (sim_id id = 0; (id = sim_next(members.voters, id));)
        r->servers[r->servers_n++] = id;
    const uint64_t older = r->last;
    s->out.members_index = raft_propose(r, &entry, sizeof entry);
    s->out.members = &members;
    raft_written(r, older, r->term); /* counts again */
#ifdef COMMITS_ALONE
    r->commit = older;
#endif
    end(s);
}

sim_engine wavetank_engine;

__attribute__((constructor)) static void add_change(void)
{
    wavetank_engine = template_engine;
    wavetank_engine.change = remove_follower;
}
