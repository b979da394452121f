/* victories.c - a node of a hosted engine acts as the leader only of a term that it has won.
 *
 * A node that leads with too few votes, or a deposed leader that sends AppendEntries with its
 * new term, does harm only in the few runs where a rival is there at the right moment.  The
 * votes that have reached the node show the mistake in every run.  Likewise, a leader's request
 * that names an entry of a later term was put together after its sender had left office.
 *
 * Every doubt counts for the engine.  A message whose meaning is unknown may be a vote, a vote
 * in a later term also counts for earlier ones, and a majority of any membership suffices that
 * the node has used in the term.  Nothing is judged before some node has sent a RequestVote,
 * because an engine may elect its leaders in another way.
 *
 * These findings are deferred to the end of the run, so that a run in which the mistake does
 * harm reports the harm. */
#include "sim/checker/library.h"
#include "sim/message_values.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <assert.h>
#include <string.h>

/* ---- votes ------------------------------------------------------------------------------- */

static bool has_value(const sim_message_type *type, const char *name)
{
    for (const sim_message_value *v = type->values; v->name; v++)
        if (strcmp(v->name, name) == 0)
            return true;
    return false;
}

static void note_supporter(sim *t, sim_node *n, sim_id voter, uint64_t term)
{
    if (!n->election.voted_in)
        n->election.voted_in = sim_pool_alloc(t->pool, (t->nodes + 1) * sizeof(uint64_t));
    if (n->election.voted_in[voter] < term)
        n->election.voted_in[voter] = term;
}

void sim_victory_hear(sim *t, sim_node *n, const sim_message *m, sim_claim claim)
{
    assert(t->hosted && m->to == n->id);
    const uint64_t term = m->term > n->view.term ? m->term : n->view.term;
    if (term <= n->election.won_term)
        return;
    const sim_message_kind kind = sim_message_kind_of(t->engine, m->type);
    const bool is_vote_reply = sim_is_reply(kind, SIM_RPC_VOTE);
    if (kind.rpc == SIM_RPC_OTHER ||
        (is_vote_reply && (!m->term || !has_value(&t->engine->types[m->type], "granted"))))
        note_supporter(t, n, m->from, term);
    else if ((claim.kind == SIM_CLAIM_VOTE && claim.who == n->id) ||
             (is_vote_reply && sim_message_standard_claim(t->engine, m).kind == SIM_CLAIM_VOTE))
        note_supporter(t, n, m->from, m->term);
}

sim_set sim_victory_supporters(const sim *t, const sim_node *n, uint64_t term)
{
    sim_set supporters = sim_one(n->id);
    for (sim_id id = 1; n->election.voted_in && id <= t->nodes; id++)
        supporters |= n->election.voted_in[id] >= term ? sim_one(id) : 0;
    return supporters;
}

static sim_membership members_of(const sim_view *v)
{
    return (sim_membership){.voters = v->voters, .outgoing = v->outgoing};
}

static bool is_majority(sim_set supporters, const sim_membership *m)
{
    if (!(supporters & (supporters - 1)) && m->voters != supporters)
        return false; /* as after nearly every step of a follower */
    return m->voters && sim_is_quorum(supporters, m->voters, m->outgoing, false);
}

static bool has_won(const sim *t, const sim_node *n, uint64_t term)
{
    if (term <= n->election.won_term ||
        (t->engine->leader_resumes && term <= n->resumable_term))
        return true;
    const sim_set supporters = sim_victory_supporters(t, n, term);
    const sim_membership now = members_of(&n->view);
    return is_majority(supporters, &now) || is_majority(supporters, &n->election.before_call) ||
           (term == n->election.term && is_majority(supporters, &n->election.before_term));
}

/* to: the receiver of its AppendEntries; 0: it has taken the role. */
static void judge_leader(sim *t, sim_node *n, uint64_t term, sim_id to, uint64_t seq)
{
    if (term <= n->election.won_term)
        return;
    if (t->has_vote_requests && n->view.voters && !has_won(t, n, term)) {
        const sim_membership members = members_of(&n->view);
        sim_check_leads_without_majority(t->check, seq, n->id, to, term,
                                         sim_victory_supporters(t, n, term), &members);
    }
    n->election.won_term = term;
}

void sim_victory_begin_step(sim_node *n)
{
    n->election.before_call = members_of(&n->view);
}

void sim_victory_end_step(sim *t, sim_node *n, uint64_t seq)
{
    const uint64_t term = n->view.term;
    if (term != n->election.term) {
        n->election.term = term;
        n->election.before_term = n->election.before_call;
    }
    if (n->view.role == SIM_LEADER)
        judge_leader(t, n, term, 0, seq);
    else if (term > n->election.won_term && has_won(t, n, term))
        n->election.won_term = term; /* its members may change before it takes the role */
}

/* ---- requests ---------------------------------------------------------------------------- */

static void note_newest_entry(sim_entry_id *newest, const sim_field *field)
{
    if (field->kind == SIM_FIELD_POINT && field->point.term > newest->term &&
        (strcmp(field->name, "prev") == 0 || strcmp(field->name, "last") == 0))
        *newest = field->point;
    for (uint32_t i = 0; field->kind == SIM_FIELD_ENTRIES && i < field->n; i++)
        if (field->entries[i].term > newest->term)
            *newest = (sim_entry_id){field->number + i, field->entries[i].term};
}

static void note_entries(void *self, const sim_field *field)
{
    *(bool *)self |= field->kind == SIM_FIELD_ENTRIES && field->n;
}

/* A follower may pass on its leader's entries.  Whether it has them from there is the matter of
 * the rule only_leader_replicates (step_rules.h). */
static bool may_relay(const sim *t, const sim_node *n, const sim_message *m)
{
    bool has_entries = false;
    if (n->view.role == SIM_FOLLOWER && n->view.term == m->term && n->view.leader &&
        n->view.leader != n->id)
        sim_message_describe(t->engine, m, note_entries, &has_entries);
    return has_entries;
}

void sim_victory_sent(sim *t, const sim_message *m, uint64_t seq)
{
    assert(t->hosted);
    const sim_message_kind kind = sim_message_kind_of(t->engine, m->type);
    const bool appends = sim_is_request(kind, SIM_RPC_APPEND);
    t->has_vote_requests |= kind.rpc == SIM_RPC_VOTE; /* a reply shows a request too */
    if (!sim_is_node(t, m->from) || !m->term || t->violation.invariant)
        return;
    /* In some libraries, a follower also sends snapshots. */
    if (appends && !may_relay(t, sim_node_at(t, m->from), m))
        judge_leader(t, sim_node_at(t, m->from), m->term, m->to, seq);
    if (!appends && !sim_is_request(kind, SIM_RPC_SNAPSHOT))
        return;
    /* Only an entry of a later term than the message's matters. */
    sim_entry_id newest = {.term = m->term};
    const sim_message_type *type = &t->engine->types[m->type];
    for (const sim_message_value *v = type->values; v->name && v->kind != SIM_VALUE_RAW; v++) {
        sim_field field = {.name = v->name};
        if (sim_message_read(type, m, v, &field))
            note_newest_entry(&newest, &field);
    }
    if (newest.term > m->term)
        sim_check_sends_later_entry(t->check, seq, m, newest);
}
