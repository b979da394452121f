/* unreported_commits.c - commits that a leader may have decided without showing them.
 *
 * A library's commit index is only a lower bound: its adapter may know no more than what has
 * been applied.  For example, n1 commits 2@1, is deposed, wins term 3, and only then applies
 * that entry.  It looks as if the leader of term 3 had counted the copies of an older entry.
 * What tells the two apart is whether the leader of term 1 had heard from a majority.
 *
 * So each message that may acknowledge a leader's uncommitted entry is noted in the sender's
 * check_node.heard.  sim_check.decided is the newest such entry that a leader may know a
 * majority to hold. */
#include "sim/checker/inner.h"
#include "sim/quorum.h"

/* The highest index that a message can acknowledge.  One that claims nothing may acknowledge
 * all that its sender has stored. */
static uint64_t acknowledged_by(const check_node *sender, sim_claim claim)
{
    if (claim.kind == SIM_CLAIM_HOLDS && claim.last)
        return claim.last;
    return claim.kind == SIM_CLAIM_VOTE ? 0 : sender->synced;
}

static bool has_heard_quorum(const sim_check *c, sim_id leader, uint64_t index)
{
    const check_node *n = &c->at[leader];
    sim_set heard = sim_one(leader);
    for (sim_id id = 1; id <= c->nodes; id++)
        if (c->at[id].heard.term == n->term && c->at[id].heard.index >= index)
            heard |= sim_one(id);
    return sim_is_quorum(heard, n->active_members.voters, n->active_members.outgoing,
                         c->commits_with_half);
}

void sim_check_delivered(sim_check *c, const sim_message *m, sim_claim claim)
{
    assert(m->from <= c->nodes && m->to <= c->nodes);
    const check_node *leader = &c->at[m->to];
    check_node *sender = &c->at[m->from];
    if (c->violated || leader->role != SIM_LEADER ||
        check_term_of_rank(c, leader->term) != m->term)
        return;
    const uint64_t index = acknowledged_by(sender, claim);
    if (index <= c->committed)
        return; /* its commit is known */
    if (index <= leader->base || index > leader->last ||
        check_term_at(leader, index) != leader->term)
        return; /* a leader counts only the entries of its own term (thesis 3.6.2) */
    if (claim.kind != SIM_CLAIM_HOLDS && check_term_at(sender, index) != leader->term)
        return; /* the index is only inferred, and the sender has another entry there */
    if (sender->heard.term == leader->term && sender->heard.index >= index)
        return; /* the leader has heard as much from this sender before */
    sender->heard = (sim_entry_id){index, leader->term};
    /* The highest index with a majority is one that some node has acknowledged. */
    for (const check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++)
        if (n->heard.term == leader->term && n->heard.index > c->decided.index &&
            has_heard_quorum(c, m->to, n->heard.index))
            c->decided = n->heard;
}

bool check_was_decided(const sim_check *c, const check_node *n, uint64_t index)
{
    return index <= c->decided.index && c->decided.index >= n->base &&
           c->decided.index <= n->last && check_term_at(n, c->decided.index) == c->decided.term;
}

/* The decided index, if the node has that entry and its leader no longer leads; or 0. */
uint64_t sim_check_decided_by_former_leader(const sim_check *c, sim_id node)
{
    assert(node && node <= c->nodes);
    for (const check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++)
        if (!n->crashed && n->role == SIM_LEADER && n->term == c->decided.term)
            return 0;
    return check_was_decided(c, &c->at[node], c->decided.index) ? c->decided.index : 0;
}
