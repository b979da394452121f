/* leader_memberships.c - the memberships that leaders have used and use no more.
 *
 * A library may report a commit long after it decided it, for example only when the leader's
 * own write is confirmed.  The leader may have another membership by then, or a follower may be
 * the first to show the commit.  So any membership counts that the leader used in its term
 * while it held the entry. */
#include "sim/checker/inner.h"
#include "sim/quorum.h"

/* They accumulate only while nothing is committed. */
static void remember(sim_check *c, const check_node *leader, uint64_t last)
{
    if (leader->role != SIM_LEADER || last <= c->committed)
        return;
    size_t kept = 0;
    for (size_t i = 0; i < c->past_n; i++)
        if (c->past[i].last > c->committed)
            c->past[kept++] = c->past[i];
    c->past = sim_pool_grow(c->pool, c->past, &c->past_capacity, kept + 1, sizeof *c->past);
    c->past[kept] = (check_past_membership){leader->role_term, last, leader->active_members};
    c->past_n = kept + 1;
}

void check_membership_ends(sim_check *c, const check_node *n, uint64_t config_index)
{
    /* A configuration that counts when it is appended already counts for its own entry.  But a
     * thread may have stopped between the append and the leader's change of its members. */
    const bool at_append = !c->members_from_events && config_index && !n->has_stopped_thread;
    remember(c, n, at_append ? config_index - 1 : n->last);
}

void check_leadership_ends(sim_check *c, const check_node *n)
{
    check_note_last_deed(c, n);
    if (c->configs_n) /* else all nodes have the same membership */
        remember(c, n, n->last);
}

const sim_membership *check_past_membership_next(const sim_check *c, const check_node *n,
                                                 uint64_t index, size_t *cursor)
{
    /* A leader decides by itself.  Any other node may have heard it in an earlier term. */
    const bool leads = n->role == SIM_LEADER && n->role_term == n->term;
    const uint64_t first_term = leads ? n->term : check_term_at(n, index);
    while (*cursor < c->past_n) {
        const check_past_membership *past = &c->past[(*cursor)++];
        if (first_term <= past->term && past->term <= n->term && index <= past->last)
            return &past->members;
    }
    return NULL;
}

sim_set check_entry_holders(const sim_check *c, const check_node *n, uint64_t index)
{
    const uint64_t term = check_term_at(n, index);
    sim_set holders = 0;
    for (sim_id id = 1; id <= c->nodes; id++) {
        const check_node *other = &c->at[id];
        if ((other->synced >= index && check_term_at(other, index) == term) ||
            (other->lost.index >= index && other->lost.term == term))
            holders |= sim_one(id);
    }
    return holders;
}

bool check_could_be_committed(const sim_check *c, const check_node *leader, uint64_t index,
                              const sim_membership *members)
{
    const check_run *own = &leader->runs[leader->runs_n - 1];
    if (own->term != leader->term)
        return false; /* only an entry of its own term is committed by counting (3.6.2) */
    const uint64_t counted = index > own->first ? index : own->first;
    const sim_set holders = check_entry_holders(c, leader, counted);
    size_t cursor = 0;
    while (members &&
           !sim_is_quorum(holders, members->voters, members->outgoing, c->commits_with_half))
        members = check_past_membership_next(c, leader, counted, &cursor);
    return members != NULL;
}
