/* ranks.c - leaders that are ordered by term and node (sim_engine.leaders_ordered_by_node).
 *
 * In that design the pair of term and node does all that a term does in the thesis: it orders
 * votes, it has at most one leader, and it identifies an entry.  So the checker numbers the
 * pairs in their order, calls that number a rank, and keeps ranks wherever it would keep terms.
 * Most rules then apply unchanged.  Without the declaration, a rank is the term itself.
 *
 * Events give only terms.  A node's rank follows from its term and vote.  The rank of an entry
 * is that of the leader that wrote it first, and this file finds or guesses it for each copy.
 *
 * With three nodes, term 2 of n1 has the rank 2 * 4 + 1 = 9.  Node 0 stands for "no leader
 * known", so 8 is the lowest rank of that term.  In the structs of inner.h, `term` holds a
 * rank; in a sim_entry or an event, it holds a term. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"

enum { UNKNOWN_LEADER = 0 }; /* as the node of a rank */
static bool has_term(const sim_check *c, uint64_t rank, uint64_t term)
{
    return check_term_of_rank(c, rank) == term;
}

/* The rank at this index in a log that ends at `end`; 0: not known. */
static uint64_t rank_before(const sim_check *c, sim_entry_id end, uint64_t index)
{
    while (end.index > index) {
        const check_entry *e = check_entry_at(c, end.index, end.term);
        if (!e)
            return 0;
        end = (sim_entry_id){end.index - 1, e->prev_term};
    }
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
               : check_rank(c, entry.term, UNKNOWN_LEADER);
}

/* The known entries of one index that have the term and the checksum of a given entry. */
typedef struct equal_entries {
    uint32_t count;
    uint64_t highest_rank;
} equal_entries;

static equal_entries find_equal(const sim_check *c, const check_index *at, const sim_entry *e)
{
    equal_entries equal = {0};
    const check_entry *known = &at->entry;
    for (uint32_t next = at->others;; next = c->others[next].next) {
        if (known->written && has_term(c, known->term, e->term) &&
            known->checksum == e->checksum) {
            equal.highest_rank = sim_max(equal.highest_rank, known->term);
            equal.count++;
        }
        if (!next)
            return equal;
        known = &c->others[next].entry;
    }
}

uint64_t check_rank_of_appended(sim_check *c, sim_id node, const sim_entry *e)
{
    const check_node *n = &c->at[node];
    const uint64_t index = n->last + 1;
    const uint64_t own_rank = check_rank(c, e->term, node);
    if (n->term == own_rank)
        return own_rank; /* the node writes the entry as that term's leader */
    const check_index *at = check_index_at(c, index);
    if (!at && index < c->history_begin)
        return unknown_rank(c, (sim_entry_id){index, e->term});
    const equal_entries equal = at ? find_equal(c, at, e) : (equal_entries){0};
    if (equal.count == 1)
        return equal.highest_rank; /* it is a copy of that one */
    /* Several leaders of a term can put equal no-ops at one index.  A follower has stored its
     * leader as its vote, and gets the entry from that one's log. */
    const uint64_t sent = rank_in_leaders_log(c, n->term, index);
    if (has_term(c, sent, e->term) && (!equal.count || check_entry_at(c, index, sent)))
        return sent;
    /* Nothing tells which leader has written it, so this is a guess. */
    return equal.count ? equal.highest_rank : check_rank(c, e->term, UNKNOWN_LEADER);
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

/* A message has the rank of the leader or candidate that it acknowledges or votes for, or that
 * sends it.  Any other has the lowest rank of its term. */
uint64_t check_rank_of_message(const sim_check *c, sim_id node, sim_id to, uint64_t term,
                               sim_claim claim)
{
    if (claim.kind == SIM_CLAIM_HOLDS)
        return check_rank(c, term, to);
    if (claim.kind == SIM_CLAIM_VOTE)
        return check_rank(c, term, claim.who);
    const uint64_t own_rank = check_rank(c, term, node);
    return c->at[node].term == own_rank ? own_rank : check_rank(c, term, UNKNOWN_LEADER);
}
