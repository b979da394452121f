/* ranks.c - leaders that are ordered by term and node (sim_engine.leaders_ordered_by_node).
 *
 * In that design the pair of term and node does all that a term does in the thesis: it orders
 * votes, it has at most one leader, and it identifies an entry.  So the checker numbers the
 * pairs in their order, calls that number a rank, and keeps ranks wherever it would keep terms.
 * Every rule then applies unchanged.  Without the declaration, a rank is the term itself.
 *
 * Events give only terms.  A node's rank follows from its term and vote.  The rank of an entry
 * is that of the leader that wrote it first, and this file finds it again for every copy. */
#include "sim/checker/inner.h"

static bool has_term(const sim_check *c, uint64_t rank, uint64_t term)
{
    return check_term_of_rank(c, rank) == term;
}

/* The rank at this index in a log that ends at `end`; 0: not known. */
static uint64_t rank_before(const sim_check *c, sim_entry_id end, uint64_t index)
{
    for (const check_entry *e; end.index > index; end.index--, end.term = e->prev_term)
        if (!(e = check_entry_at(c, end.index, end.term)))
            return 0;
    return end.index == index ? end.term : 0;
}

/* A leader only appends, so its whole log follows from where that ended at its election. */
static uint64_t rank_in_leaders_log(sim_check *c, uint64_t leadership, uint64_t index)
{
    const check_leader *leader = check_leader_of(c, leadership);
    return !leader || index > leader->end.index ? leadership
                                                : rank_before(c, leader->end, index);
}

/* Nothing is known of the entry.  But the first remembered one names the rank before it. */
static uint64_t unknown_rank(const sim_check *c, sim_entry_id entry)
{
    const check_index *next = check_index_at(c, entry.index + 1);
    return next && has_term(c, next->entry.prev_term, entry.term)
               ? next->entry.prev_term
               : check_rank(c, entry.term, 0);
}

/* How many known entries equal this one; *highest: the highest of their ranks. */
static uint32_t count_equal(const sim_check *c, const check_index *at, const sim_entry *e,
                            uint64_t *highest)
{
    uint32_t count = 0;
    const check_entry *known = &at->entry;
    for (uint32_t next = at->others;;
         known = &c->others[next].entry, next = c->others[next].next) {
        if (known->written && has_term(c, known->term, e->term) &&
            known->checksum == e->checksum) {
            *highest = known->term > *highest ? known->term : *highest;
            count++;
        }
        if (!next)
            return count;
    }
}

uint64_t check_rank_of_appended(sim_check *c, sim_id node, const sim_entry *e)
{
    const check_node *n = &c->at[node];
    const uint64_t index = n->last + 1;
    if (n->term == check_rank(c, e->term, node))
        return n->term;
    const check_index *at = check_index_at(c, index);
    if (!at && index < c->history_begin)
        return unknown_rank(c, (sim_entry_id){index, e->term});
    uint64_t equal = check_rank(c, e->term, 0);
    const uint32_t count = at ? count_equal(c, at, e, &equal) : 0;
    if (count == 1)
        return equal;
    /* Several leaders of a term can put equal no-ops at one index.  A follower has stored its
     * leader as its vote, and gets the entry from that one's log. */
    const uint64_t sent = rank_in_leaders_log(c, n->term, index);
    const bool fits = has_term(c, sent, e->term) && (!count || check_entry_at(c, index, sent));
    return fits ? sent : equal;
}

static bool log_has(const sim_check *c, const check_node *n, sim_entry_id entry)
{
    return n->base <= entry.index && entry.index <= n->last &&
           has_term(c, check_term_at(n, entry.index), entry.term);
}

sim_entry_id check_rank_committed(const sim_check *c, const check_node *n, sim_entry_id entry)
{
    const check_index *at = check_index_at(c, entry.index);
    if (!c->design.leaders_ordered_by_node)
        return entry;
    if (at && at->committed && has_term(c, at->entry.term, entry.term))
        return (sim_entry_id){entry.index, at->entry.term};
    return (sim_entry_id){entry.index, log_has(c, n, entry) ? check_term_at(n, entry.index)
                                                            : unknown_rank(c, entry)};
}

sim_entry_id check_rank_logged(const sim_check *c, const check_node *n, sim_entry_id entry)
{
    return log_has(c, n, entry) ? (sim_entry_id){entry.index, check_term_at(n, entry.index)}
                                : check_rank_committed(c, n, entry);
}

sim_entry_id check_rank_on_disk(const sim_check *c, const check_node *n, sim_entry_id last)
{
    if (!c->design.leaders_ordered_by_node)
        return last;
    /* A truncation that the crash has undone brings back what stood there before. */
    const uint64_t rank =
        n->truncations_n ? rank_before(c, n->truncations[0].end, last.index) : 0;
    return rank && has_term(c, rank, last.term) ? (sim_entry_id){last.index, rank}
                                                : check_rank_logged(c, n, last);
}

uint64_t check_rank_of_message(const sim_check *c, sim_id node, sim_id to, uint64_t term,
                               sim_claim claim)
{
    if (claim.kind == SIM_CLAIM_HOLDS || claim.kind == SIM_CLAIM_VOTE)
        return check_rank(c, term, claim.kind == SIM_CLAIM_HOLDS ? to : claim.who);
    const uint64_t own = check_rank(c, term, node);
    return c->at[node].term == own ? own : check_rank(c, term, 0);
}
