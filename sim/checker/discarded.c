/* discarded.c - an old member that returns, and serves the entries that a recovery has given
 * up.
 *
 * Having them on disk is no violation, because a leader may overwrite them, or the operator may
 * wipe the node.  It is one when the node becomes leader with them, commits or applies them, or
 * answers a client from them, and when it takes, installs or starts on a snapshot of them.  So
 * is acknowledging them to a leader of the recovered cluster, or to any node if it has
 * inherited them.
 *
 * A log with such entries has a mark, check_node.discarded, which losses.c sets, and which a
 * follower can inherit from its leader. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"

#include <inttypes.h>

bool check_serves_discarded(sim_check *c, uint64_t seq, sim_id node, const char *deed)
{
    const check_discarded *mark = &c->at[node].discarded;
    assert(mark->first);
    check_say_one(c, mark->loss, 0, mark->first,
                  "a recovery gave up the entries from index %" PRIu64 " on", mark->first);
    check_say_other(c, seq, mark->first, "%s still has them, and %s", check_name(c, node),
                    deed);
    return check_violated(c, RULE_serves_discarded_entries);
}

/* The node has appended n entries, from `index` on.  If they include discarded entries of the
 * leader of its term, it gets that leader's mark. */
void check_inherit_discarded(sim_check *c, sim_id node, uint64_t index,
                             const sim_entry *entries, uint32_t n)
{
    check_node *follower = &c->at[node];
    const check_leader *known = check_leader_of(c, follower->term);
    if (!known)
        return;
    const check_node *leader = &c->at[check_node_of(known->elected)];
    if (follower->discarded.first || !leader->discarded.first)
        return; /* it is marked already, or its leader has nothing to pass on */
    const uint64_t first = sim_max(leader->discarded.first, index);
    if (first - index >= n)
        return; /* the append ends before the discarded entries */
    if (first > leader->last)
        return; /* the leader has no entry there */
    /* Inside the leader's snapshot, the terms cannot be compared. */
    if (first >= leader->base) {
        const uint64_t leaders_term = check_term_of_rank(c, check_term_at(leader, first));
        if (leaders_term != entries[first - index].term)
            return; /* the follower has appended another entry than the leader's */
    }
    follower->discarded = leader->discarded;
    follower->discarded.first = first;
    follower->discarded.is_inherited = true;
}

/* Whether the node's message to `to` acknowledges discarded entries, and that is a violation.
 * Old members that go on among themselves show that when they commit, or answer a client. */
bool check_acknowledges_discarded(const sim_check *c, sim_id node, sim_id to, sim_claim claim)
{
    const check_node *n = &c->at[node];
    if (claim.kind != SIM_CLAIM_HOLDS || !check_has_discarded(n, claim.last) || to > c->nodes)
        return false;
    const bool is_to_recovered_leader =
        c->at[to].role == SIM_LEADER && !c->at[to].discarded.first;
    return n->discarded.is_inherited || is_to_recovered_leader;
}
