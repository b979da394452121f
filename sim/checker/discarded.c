/* discarded.c - an old member that returns, and serves the entries that a recovery has given
 * up.
 *
 * Having them on disk is no violation, because a leader may overwrite them, or the operator may
 * wipe the node.  It is one when the node leads with them, commits or applies them, answers a
 * client from them, or makes a leader of the recovered cluster count them as its own. */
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

void check_inherit_discarded(sim_check *c, sim_id node, uint64_t index,
                             const sim_entry *entries, uint32_t n)
{
    check_node *follower = &c->at[node];
    const check_leader *known = check_leader_of(c, follower->term);
    if (!known)
        return;
    const check_node *leader = &c->at[check_node_of(known->elected)];
    const uint64_t first = leader->discarded.first > index ? leader->discarded.first : index;
    if (follower->discarded.first || !leader->discarded.first || first - index >= n ||
        first > leader->last ||
        (first >= leader->base &&
         check_term_of_rank(c, check_term_at(leader, first)) != entries[first - index].term))
        return;
    follower->discarded = leader->discarded;
    follower->discarded.first = first;
    follower->discarded.is_inherited = true;
}

/* Old members that go on among themselves show that when they commit, or answer a client. */
bool check_acknowledges_discarded(const sim_check *c, sim_id node, sim_id to, sim_claim claim)
{
    const check_node *n = &c->at[node];
    return claim.kind == SIM_CLAIM_HOLDS && check_has_discarded(n, claim.last) &&
           to <= c->nodes &&
           (n->discarded.is_inherited ||
            (c->at[to].role == SIM_LEADER && !c->at[to].discarded.first));
}
