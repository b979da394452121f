/* acknowledgments.c - judges a follower's acknowledgment when it is sent.
 *
 * An acknowledgment says "my log equals yours up to this index".  A false one rarely leads to a
 * wrong commit in the same run, so waiting for that commit would miss most of them. */
#include "sim/checker/inner.h"

#include <inttypes.h>

void sim_check_forged_field(void *claim, const sim_field *field)
{
    sim_claim *range = claim;
    if (field->kind != SIM_FIELD_ENTRIES)
        return;
    range->first = field->number;
    range->last = field->number + field->n - 1;
}

/* Widens what is_excused() lets pass.  Forged entries may mislead the receiver about any index,
 * and a forged heartbeat only up to its `prev`. */
void sim_check_forged(sim_check *c, sim_id to, uint64_t term, sim_claim claim)
{
    check_node *receiver = &c->at[to];
    /* The highest rank of the term (ranks.c), so that all of its leaders are covered.  The
     * receiver's `term` and `forged_term` are ranks too. */
    const uint64_t rank = check_rank(c, term, (sim_id)c->nodes);
    const bool is_heartbeat = claim.first == claim.last + 1;
    const uint64_t up_to = is_heartbeat ? claim.last : UINT64_MAX;
    /* The limit may fall only when the receiver has left the terms of the earlier forgeries. */
    const bool earlier_have_expired = receiver->forged_term < receiver->term;
    if (earlier_have_expired || receiver->forged_up_to < up_to)
        receiver->forged_up_to = up_to;
    if (receiver->forged_term < rank)
        receiver->forged_term = rank;
}

/* Whether the script has misled the follower about this index, or has damaged it on disk. */
static bool is_excused(const check_node *follower, uint64_t term, uint64_t index)
{
    return (term <= follower->forged_term && index <= follower->forged_up_to) ||
           follower->disk_damaged || index <= follower->lost.index;
}

/* Whether the node's log is known to end before the index.  If so, says that as the first of
 * the two facts of a violation. */
static bool say_if_log_ends_before(sim_check *c, sim_id node, uint64_t index)
{
    const check_node *n = &c->at[node];
    const bool log_is_recorded = n->log_seq || !c->without_disks;
    if (index <= n->last || !log_is_recorded)
        return false;
    check_say_one(c, n->log_seq, 0, n->last, "the log of %s ends at index %" PRIu64,
                  check_name(c, node), n->last);
    return true;
}

/* The term of the node's entry, which may be inside its snapshot.  0: unknown. */
static uint64_t known_term(const sim_check *c, const check_node *n, uint64_t index)
{
    if (index >= n->base)
        return index <= n->last ? check_term_at(n, index) : 0;
    const check_index *at = check_index_at(c, index);
    return at && at->committed ? at->entry.term : 0;
}

/* Whether the two logs are known to have different entries at the index.  If so, says that as
 * the first fact. */
static bool say_if_entries_differ(sim_check *c, sim_id follower, sim_id leader, uint64_t index)
{
    const uint64_t follower_term = known_term(c, &c->at[follower], index);
    const uint64_t leader_term = known_term(c, &c->at[leader], index);
    if (!follower_term || !leader_term || follower_term == leader_term)
        return false;
    check_say_one(c, c->at[follower].log_seq, follower, index,
                  "%s has %s where its leader %s has %s", check_name(c, follower),
                  check_entry_name(c, index, follower_term), check_name(c, leader),
                  check_entry_name(c, index, leader_term));
    return true;
}

/* A busy server can replace entries for a later leader before it ever writes them.  Its waiting
 * reply to the old leader (the event `seq`) then binds it only to what is on its disk.
 * `reported_last` is the highest index that binds it, and `reported_last_seq` the reply that
 * has named it.  A restart is judged by them (restart.c). */
static void limit_outdated_promise(const sim_check *c, check_node *follower, uint64_t seq,
                                   uint64_t term, uint64_t index)
{
    if (follower->term <= term || follower->reported_last_seq != seq ||
        index <= follower->synced)
        return;
    const bool is_replaced = index > follower->last || known_term(c, follower, index) > term;
    if (is_replaced)
        follower->reported_last = follower->synced;
}

/* In the event `seq`, `node` tells the leader `to` of `term` that their logs match up to
 * `index`.  False: that is a violation. */
bool check_acknowledgment(sim_check *c, uint64_t seq, sim_id node, sim_id to, uint64_t term,
                          uint64_t index)
{
    check_node *follower = &c->at[node];
    const check_node *leader = &c->at[to];
    limit_outdated_promise(c, follower, seq, term, index);
    /* A reply can wait for the disk until one of the two is in a later term.  Their logs may
     * have changed by then. */
    if (leader->role != SIM_LEADER || leader->role_term != term || leader->term != term ||
        follower->term != term || is_excused(follower, term, index))
        return true;
    check_rule rule = RULE_ack_beyond_own_log;
    if (say_if_log_ends_before(c, to, index))
        rule = RULE_ack_beyond_leader_log;
    else if (say_if_entries_differ(c, node, to, index))
        rule = RULE_ack_of_other_entry;
    else if (!say_if_log_ends_before(c, node, index))
        return true;
    check_say_other(c, seq, index,
                    "%s acknowledged that its log matches that of %s up to index %" PRIu64,
                    check_name(c, node), check_name(c, to), index);
    /* A recording may simply omit an append, so any other violation is the better evidence. */
    if (rule == RULE_ack_beyond_own_log && c->without_disks)
        return check_defer(c, node, rule);
    /* "Early": the rule is broken, but no damage is done yet. */
    return check_violated_early(c, node, rule);
}
