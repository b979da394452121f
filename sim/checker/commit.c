/* commit.c - what is committed: State Machine Safety, and Leader Completeness the other way
 * round. */
#include "sim/checker/inner.h"

#include <inttypes.h>

SIM_COLD static bool commit_falls(sim_check *c, sim_id node, uint64_t to, uint64_t seq)
{
    check_node *n = &c->at[node];
    if (n->commit > n->fallen_commit.index)
        n->fallen_commit = (check_commit){n->commit, n->commit_source};
    check_say_one(c, check_seq_of(n->commit_source), node, n->commit,
                  "%s had committed up to index %" PRIu64, check_name(c, node), n->commit);
    check_say_other(c, seq, to, "%s shows commit index %" PRIu64, check_name(c, node), to);
    return check_violated_by(c, node, RULE_commit_falls);
}

SIM_COLD static bool beyond_end(sim_check *c, sim_id node, uint64_t to, uint64_t seq)
{
    check_say_one(c, c->at[node].log_seq, 0, c->at[node].last,
                  "the log of %s ends at index %" PRIu64, check_name(c, node),
                  c->at[node].last);
    check_say_other(c, seq, to, "%s committed up to index %" PRIu64, check_name(c, node), to);
    return check_violated(c, RULE_commit_beyond_log);
}

/* The node's log is not the committed one at index, which it says it has committed. */
SIM_COLD static bool commits_differ(sim_check *c, sim_id node, uint64_t index, uint64_t seq)
{
    const check_node *n = &c->at[node];
    const uint64_t low = check_first_lacking(c, n, index);
    check_say_committed(c, low);
    check_say_other(c, seq, low, "%s committed another entry there, %s", check_name(c, node),
                    check_entry_name(c, low, check_term_at(n, low)));
    return check_violated(c, RULE_commit_of_other_entry);
}

/* The entry that was committed just now is on too few disks.  If the logs with another entry in
 * its place would complete a quorum, the leader may have taken theirs for its own.  The checker
 * does not know whom it has counted, so the facts do not say that. */
SIM_COLD static bool too_few_disks(sim_check *c, sim_id node, uint64_t index, sim_set holders,
                                   uint64_t seq)
{
    sim_set differing = 0;
    for (sim_id id = 0;
         (id = sim_next(c->members.voters | c->members.outgoing, id)) && id <= c->nodes;)
        if (c->at[id].last >= index && !check_agrees(c, &c->at[id], index))
            differing |= sim_one(id);
    check_say_committed(c, index);
    check_say_holders(c, holders, index, seq, 0);
    if (!check_is_quorum(c, holders | differing))
        return check_violated_by(c, node, RULE_commit_without_quorum);
    const sim_id differs = sim_next(differing, 0);
    check_say_other(c, c->at[differs].log_seq, index,
                    "too few disks have it, and %s has another entry there, %s",
                    check_name(c, differs),
                    check_entry_name(c, index, check_term_at(&c->at[differs], index)));
    return check_violated_by(c, node, RULE_commit_counts_other_entry);
}

static void store(sim_check *c, sim_id node, uint64_t to, uint64_t seq)
{
    const check_node *n = &c->at[node];
    const uint64_t before = c->committed;
    /* The committing leader's term does not fall from commit to commit as long as all is well;
     * where it does, Leader Completeness or this check speaks. */
    if (!c->commits_n || c->commits[c->commits_n - 1].term < n->term) {
        if (c->commits_n == c->commits_capacity)
            c->commits = sim_pool_grow(c->pool, c->commits, &c->commits_capacity,
                                       c->commits_n + 1, sizeof *c->commits);
        c->commits[c->commits_n++] = (check_run){before + 1, n->term};
    }
    for (uint64_t i = before + 1; i <= to; i++) {
        check_index *at = check_index_at(c, i);
        if (at)
            check_entry_commit(c, at, check_term_at(n, i), check_source_of(seq, node));
    }
    c->committed = to;
    if (c->configs_n && c->configs[c->configs_n - 1].index > before)
        check_config_commit(c, n, before);
}

/* An entry that is committed after a leader of a higher term was elected must be in that
 * leader's log already. */
static inline bool leaders_have(sim_check *c, sim_id node, uint64_t index, uint64_t seq)
{
    const uint64_t term = c->at[node].term;
    for (uint32_t i = 1; i <= c->nodes; i++) {
        const check_node *n = &c->at[i];
        if (SIM_LIKELY(n->role != SIM_LEADER || n->role_term <= term) ||
            n->role_term != n->term || check_agrees(c, n, index))
            continue;
        check_say_one(c, n->role_seq, (sim_id)i, index, "%s leads term %" PRIu64 " without %s",
                      check_name(c, (sim_id)i), check_term_of_rank(c, n->term),
                      check_entry_name(c, index, check_term_at(&c->at[node], index)));
        check_say_other(c, seq, 0, "%s committed it in term %" PRIu64, check_name(c, node),
                        check_term_of_rank(c, term));
        return check_violated(c, RULE_commit_behind_newer_leader);
    }
    return true;
}

/* Whether these members can have decided the commit up to `index`. */
static bool is_decided_by(sim_check *c, const sim_membership *members, uint64_t index)
{
    if (!check_is_held_by(c, members, index))
        return false;
    c->deciders = *members;
    c->deciders_index = index;
    return true;
}

/* A sole voter may commit this entry alone, because it is part of every majority of two. */
static bool adds_second_voter(const check_node *n, uint64_t index)
{
    const sim_membership *before = &n->previous_members, *now = &n->active_members;
    return index == n->config.index && !before->outgoing && !now->outgoing &&
           sim_count(before->voters) == 1 && sim_count(now->voters) == 2 &&
           before->voters & now->voters;
}

/* Whether n may know of the commit from a leader of an earlier term that is still in office. */
static bool may_have_told(const check_node *leader, const check_node *n, uint64_t index)
{
    return leader->role == SIM_LEADER && n->role != SIM_LEADER && leader->role_term < n->term &&
           check_term_at(n, index) <= leader->role_term;
}

/* The commit may have been decided by another membership than the node's present one: an
 * earlier one of a leader (leader_memberships.c), or the present one of the node's leader.  A
 * recording may lack the leader, so a node's own previous membership counts too, where members
 * count from their events. */
SIM_COLD static bool held_by_other_members(sim_check *c, const check_node *n, uint64_t to,
                                           uint64_t seq)
{
    const sim_membership *past;
    if (to <= n->forced.index) /* the operator has decided it, and no quorum */
        return true;
    for (size_t cursor = 0; (past = check_past_membership_next(c, n, to, &cursor));)
        if (is_decided_by(c, past, to))
            return true;
    for (const check_node *old = &c->at[1]; old <= &c->at[c->nodes]; old++)
        if (may_have_told(old, n, to) && is_decided_by(c, &old->active_members, to))
            return true;
    const check_leader *known = check_leader_of(c, n->term);
    const check_node *leader = known ? &c->at[check_node_of(known->elected)] : n;
    const bool follows = leader != n;
    if (follows && is_decided_by(c, &leader->active_members, to))
        return true;
    const bool previous_counts = c->members_from_events ? follows || seq == n->active_since + 1
                                                        : adds_second_voter(n, to);
    return previous_counts && is_decided_by(c, &n->previous_members, to);
}

/* Whether a quorum of c->members has the node's entry on disk.  It need not be committed. */
static bool entry_is_on_quorum(const sim_check *c, const check_node *n, uint64_t index)
{
    return check_is_quorum(c, check_entry_holders(c, n, index));
}

static bool own_term_is_on_quorum(const sim_check *c, const check_node *leader)
{
    const check_run *own = &leader->runs[leader->runs_n - 1];
    return own->term == leader->term && entry_is_on_quorum(c, leader, own->first);
}

/* The two cases of older_entry_is_safe(), by the leader's earlier memberships. */
static bool was_safe_by_past_members(sim_check *c, const check_node *leader, uint64_t index)
{
    const sim_membership in_force = c->members, *past;
    const uint64_t own_first = leader->runs[leader->runs_n - 1].first;
    bool safe = false;
    for (size_t at = 0; !safe && (past = check_past_membership_next(c, leader, index, &at));) {
        c->members = *past;
        safe = !check_voters_lacking(c, index);
    }
    for (size_t at = 0;
         !safe && (past = check_past_membership_next(c, leader, own_first, &at));) {
        c->members = *past;
        safe = own_term_is_on_quorum(c, leader);
    }
    c->members = in_force;
    return safe;
}

uint64_t sim_check_committed(const sim_check *c)
{
    return c->committed;
}

sim_set sim_check_voters(const sim_check *c)
{
    return c->members.voters;
}

uint64_t sim_check_committable(sim_check *c, sim_id node, uint64_t to)
{
    const check_node *n = &c->at[node];
    if (to <= c->committed)
        return to;
    const sim_membership in_force = c->members;
    c->members = n->active_members;
    uint64_t index = to < n->last ? to : n->last;
    /* Below `to`, only an entry of the node's own term is committed by counting (3.6.2). */
    while (index > c->committed && !((index == to || check_term_at(n, index) == n->term) &&
                                     entry_is_on_quorum(c, n, index)))
        index--;
    c->members = in_force;
    return index;
}

/* Thesis 3.6.2: a later leader can overwrite an entry of an older term although a majority
 * stores it.  The entry is safe once every voter stores it, or a majority stores an entry of
 * the leader's own term.  The second case is that of a leader that raises its commit index one
 * entry at a time. */
SIM_COLD static bool older_entry_is_safe(sim_check *c, sim_id node, uint64_t index,
                                         uint64_t seq)
{
    const check_node *n = &c->at[node];
    const uint64_t term = check_term_at(n, index);
    const sim_set lacking = check_voters_lacking(c, index);
    if (n->role != SIM_LEADER || n->role_term != n->term || !term || !lacking ||
        own_term_is_on_quorum(c, n) || check_was_decided(c, n, index) ||
        was_safe_by_past_members(c, n, index))
        return true;
    const bool ranked = c->design.leaders_ordered_by_node;
    check_say_one(
        c, n->role_seq, 0, index,
        "%s is an older entry: %s does not store it, and no majority "
        "stores an entry of %s %" PRIu64 ", which %s leads",
        check_entry_name(c, index, term), check_name(c, sim_next(lacking, 0)),
        ranked ? "the present leader of term" : "term", check_term_of_rank(c, n->term),
        check_name(c, node));
    check_say_other(
        c, seq, index,
        "%s committed %s by counting replicas, which thesis 3.6.2 forbids for an older %s",
        check_name(c, node), check_entry_name(c, index, term), ranked ? "leader" : "term");
    return check_violated_early(c, node, RULE_commit_of_older_term);
}

bool sim_check_commit(sim_check *c, uint64_t seq, sim_id node, uint64_t to)
{
    check_node *n = &c->at[node];
    const uint64_t both = to < c->committed ? to : c->committed;
    if (c->unusual && (c->violated || check_has_discarded(n, to)))
        return c->violated || check_serves_discarded(c, seq, node, "committed them");
    if (c->unusual && c->early_answers_n && !check_early_answers_hold(c, seq, node, to))
        return false;
    if (to < n->commit && !commit_falls(c, node, to, seq))
        return false;
    if (to > n->last)
        return beyond_end(c, node, to, seq);
    if (both && !check_agrees(c, n, both))
        return commits_differ(c, node, both, seq);
    n->commit = to;
    n->commit_source = check_source_of(seq, node);
    if (to <= c->committed)
        return true;
    store(c, node, to, seq);
    /* By the membership in force on the node that committed it (thesis 4.1, 4.3). */
    c->members = n->active_members;
    sim_set holders;
    if (!check_quorum_holds(c, to, &holders) && !held_by_other_members(c, n, to, seq) &&
        !too_few_disks(c, node, to, holders, seq))
        return false;
    return leaders_have(c, node, to, seq) && (SIM_LIKELY(check_term_at(n, to) >= n->term) ||
                                              older_entry_is_safe(c, node, to, seq));
}
