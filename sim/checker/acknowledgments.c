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

void sim_check_forged(sim_check *c, sim_id to, uint64_t term, sim_claim claim)
{
    check_node *receiver = &c->at[to];
    term = check_rank(c, term, (sim_id)c->nodes);
    const bool is_heartbeat = claim.first == claim.last + 1;
    const uint64_t up_to = is_heartbeat ? claim.last : UINT64_MAX;
    if (receiver->forged_term < receiver->term || receiver->forged_up_to < up_to)
        receiver->forged_up_to = up_to;
    if (receiver->forged_term < term)
        receiver->forged_term = term;
}

/* Whether the script has misled the follower about this index, or has damaged it on disk. */
static bool is_excused(const check_node *follower, uint64_t term, uint64_t index)
{
    return (term <= follower->forged_term && index <= follower->forged_up_to) ||
           follower->disk_damaged || index <= follower->lost.index;
}

/* States the first fact if the node's log ends before the index. */
static bool ends_before(sim_check *c, sim_id node, uint64_t index)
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

/* States the first fact if the two logs have different entries at the index. */
static bool entries_differ(sim_check *c, sim_id follower, sim_id leader, uint64_t index)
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

bool check_acknowledgment(sim_check *c, uint64_t seq, sim_id node, sim_id to, uint64_t term,
                          uint64_t index)
{
    check_node *follower = &c->at[node];
    const check_node *leader = &c->at[to];
    /* A busy server can replace the entries for a later leader before it ever writes them. */
    if (follower->term > term && follower->reported_last_seq == seq &&
        index > follower->synced &&
        (index > follower->last || known_term(c, follower, index) > term))
        follower->reported_last = follower->synced;
    /* A reply can wait for the disk until one of the two is in a later term.  Their logs may
     * have changed by then. */
    if (leader->role != SIM_LEADER || leader->role_term != term || leader->term != term ||
        follower->term != term || is_excused(follower, term, index))
        return true;
    check_rule rule = RULE_ack_beyond_own_log;
    if (ends_before(c, to, index))
        rule = RULE_ack_beyond_leader_log;
    else if (entries_differ(c, node, to, index))
        rule = RULE_ack_of_other_entry;
    else if (!ends_before(c, node, index))
        return true;
    check_say_other(c, seq, index,
                    "%s acknowledged that its log matches that of %s up to index %" PRIu64,
                    check_name(c, node), check_name(c, to), index);
    /* A recording may simply omit an append, so any other violation is the better evidence. */
    if (rule == RULE_ack_beyond_own_log && c->without_disks)
        return check_defer(c, node, rule);
    return check_violated_early(c, node, rule);
}
