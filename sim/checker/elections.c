/* elections.c - terms, votes and leaders; and what a node has reported of them, which binds
 * it across crashes. */
#include "sim/checker/inner.h"

#include <inttypes.h>

bool check_term(sim_check *c, const sim_event *event)
{
    check_node *n = &c->at[event->node];
    const uint64_t term = event->as.term.to;
    if (term < n->term) {
        check_say_one(c, check_seq_of(n->term_source), event->node, 0,
                      "%s was in term %" PRIu64, check_name(c, event->node), n->term);
        check_say_other(c, event->seq, 0, "%s is in term %" PRIu64, check_name(c, event->node),
                        term);
        return check_violated(c, RULE_term_falls);
    }
    if (term != n->term)
        n->voted = 0;
    n->term = term;
    n->term_source = check_source_of(event->seq, event->node);
    return true;
}

static bool votes_twice(sim_check *c, sim_id node, uint64_t term, sim_id first,
                        check_source source, sim_id second, uint64_t seq)
{
    const char *name = check_name(c, node);
    check_say_one(c, check_seq_of(source), node, 0, "%s voted for %s in term %" PRIu64, name,
                  check_name(c, first), term);
    check_say_other(c, seq, 0, "%s voted for %s in term %" PRIu64, name, check_name(c, second),
                    term);
    return check_violated(c, RULE_two_votes);
}

/* A vote that is cleared and given again in the same term counts as well as one that changes
 * (thesis 3.4: each server votes for at most one candidate in a term). */
bool check_vote(sim_check *c, uint64_t seq, sim_id node, sim_id candidate)
{
    check_node *n = &c->at[node];
    if (!candidate || candidate == n->voted)
        return true;
    if (n->voted)
        return votes_twice(c, node, n->term, n->voted, n->voted_source, candidate, seq);
    n->voted = candidate;
    n->voted_source = check_source_of(seq, node);
    return true;
}

/* ---- leaders ----------------------------------------------------------------------------- */

static bool is_only_leader(sim_check *c, sim_id node, uint64_t term, uint64_t seq)
{
    check_fact *first = check_facts_place(c, &c->leaders, term);
    if (first->number > term)
        return true; /* the term was over long ago */
    if (first->source && first->number == term && !check_is_void(c, first->source, term)) {
        const sim_id leader = check_node_of(first->source);
        check_say_one(c, check_seq_of(first->source), leader, 0,
                      "%s became leader of term %" PRIu64, check_name(c, leader), term);
        check_say_other(c, seq, 0, "%s became leader of term %" PRIu64 "%s",
                        check_name(c, node), term, leader == node ? " once more" : "");
        return check_violated(c, leader == node ? RULE_term_led_twice : RULE_two_leaders);
    }
    *first = (check_fact){.number = term, .source = check_source_of(seq, node)};
    return true;
}

/* The highest index that was committed in a term below this one: nearly always all of them, for
 * the winner of an election is of the newest term. */
static uint64_t committed_before(const sim_check *c, uint64_t term)
{
    size_t i = c->commits_n;
    while (i && c->commits[i - 1].term >= term)
        i--;
    if (i == c->commits_n)
        return c->committed;
    return i ? c->commits[i].first - 1 : 0; /* 0: that was forgotten, or there was none */
}

static bool is_complete(sim_check *c, sim_id node, uint64_t term, uint64_t seq)
{
    const check_node *n = &c->at[node];
    const uint64_t index = committed_before(c, term);
    if (!index || check_agrees(c, n, index))
        return true;
    const uint64_t low = check_first_lacking(c, n, index);
    const char *name = check_name(c, node);
    check_say_committed(c, low);
    if (n->last < low)
        check_say_other(c, seq, n->last,
                        "%s became leader of term %" PRIu64 " with a log that ends at %" PRIu64
                        "@%" PRIu64,
                        name, term, n->last, check_last_term(n));
    else
        check_say_other(c, seq, low,
                        "%s became leader of term %" PRIu64 " with another entry there, "
                        "%" PRIu64 "@%" PRIu64,
                        name, term, low, check_term_at(n, low));
    return check_violated(c, n->last < low ? RULE_elected_with_short_log
                                           : RULE_elected_with_other_entry);
}

bool check_role(sim_check *c, const sim_event *event)
{
    check_node *n = &c->at[event->node];
    check_leadership_ends(c, n);
    n->role = event->as.role.to;
    n->role_term = n->term;
    n->role_seq = event->seq;
    return n->role != SIM_LEADER || (is_only_leader(c, event->node, n->term, event->seq) &&
                                     is_complete(c, event->node, n->term, event->seq));
}

/* ---- what a node has sent to others (thesis 3.8)
 * ------------------------------------------------ */

bool sim_check_claim(sim_check *c, uint64_t seq, sim_id node, sim_id to, uint64_t term,
                     sim_claim claim)
{
    check_node *n = &c->at[node];
    if (c->violated || claim.kind == SIM_CLAIM_FUTURE)
        return true;
    if (term > n->reported_term) {
        n->reported_term = term;
        n->reported_term_source = check_source_of(seq, node);
    }
    if (claim.kind == SIM_CLAIM_HOLDS && claim.last > n->reported_last &&
        term >= n->truncate_term) {
        /* A message that waited for the disk may speak of what its node has cut off since, for
         * the leader of a later term. */
        n->reported_last = claim.last;
        n->reported_last_to = to;
        n->reported_last_seq = seq;
    }
    if (claim.kind == SIM_CLAIM_HOLDS) {
        /* Only this leader writes entries of its term, so such an entry is in its log. */
        const check_run *newest = &n->runs[n->runs_n - 1];
        return SIM_LIKELY(newest->term == term && newest->first <= claim.last &&
                          claim.last <= n->last) ||
               check_acknowledgment(c, seq, node, to, term, claim.last);
    }
    if (claim.kind != SIM_CLAIM_VOTE || term < n->reported_vote_term)
        return true;
    if (term == n->reported_vote_term && n->reported_vote)
        return n->reported_vote == claim.who ||
               votes_twice(c, node, term, n->reported_vote, n->reported_vote_source, claim.who,
                           seq);
    n->reported_vote_term = term;
    n->reported_vote = claim.who;
    n->reported_vote_source = check_source_of(seq, node);
    return true;
}
