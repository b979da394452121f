/* core.c - see core.h.  It takes the place of three files of raft/. */
#include "tests/engines/styles/core.h"

/* NOLINTBEGIN(bugprone-suspicious-include) */
#define raft_history_find(history, bound) ((void)(bound), members_within_limit(r))
static const raft_configuration_at *members_within_limit(const raft *r)
{
    return (raft_history_find)(&r->configs, core_members_limit(r));
}
#include "raft/membership_change.c"
#undef raft_history_find

#define raft_change_committed(r)                                                               \
    (core_uses_newest_members(r) ? raft_change_committed(r) : (void)0)
#include "raft/replicate.c"
#undef raft_change_committed

#include "raft/step.c"
/* NOLINTEND(bugprone-suspicious-include) */

static bool is_in_force(const raft *r, const raft_configuration_at *c)
{
    return r->conf_at == (c->index > r->log.base.index ? c->index : 0) &&
           raft_configuration_equal(&c->c, &r->conf);
}

bool core_uses_newest_members(const raft *r)
{
    return is_in_force(r, &r->configs.at[r->configs.n - 1]);
}

static bool change_can_end(const raft *r)
{
    return r->role == RAFT_LEADER && r->change.at && r->commit >= r->change.at &&
           core_uses_newest_members(r);
}

bool core_members_are_outdated(const raft *r)
{
    return !is_in_force(r, members_within_limit(r)) || change_can_end(r);
}

static void begin_step(raft *r)
{
    r->fx.n = 0;
    r->hard_at = RAFT_NO_EFFECT;
    r->grew = r->voted = false;
    r->arm = r->disarm = 0;
}

static const raft_effects *end_step(raft *r)
{
    emit_timers(r);
    check_invariants(r);
    return &r->fx;
}

const raft_effects *core_update_members(raft *r)
{
    begin_step(r);
    if (r->role == RAFT_CANDIDATE || r->role == RAFT_PRE_CANDIDATE)
        raft_become_follower(r, 0, "it has asked other members");
    const raft_set known = r->targets;
    raft_configure(r, "in force");
    if (r->role == RAFT_LEADER)
        raft_advance_commit(r); /* the quorum may be smaller now */
    if (change_can_end(r))
        raft_change_committed(r);
    for (raft_set left = r->role == RAFT_LEADER ? r->targets & ~known : 0; left;)
        raft_send_heartbeat(r, raft_set_pop(&left));
    return end_step(r);
}

const raft_effects *core_learn_commit(raft *r, raft_index commit)
{
    begin_step(r);
    raft_set_commit(r, commit);
    return end_step(r);
}

const raft_effects *core_append_void_change(raft *r, uint64_t ticket)
{
    const raft_configuration same = r->conf;
    begin_step(r);
    begin_change(r, ticket, &same);
    return end_step(r);
}
