/* unmapped_names.c - notices an adapter whose votes or acknowledgments have other names.
 *
 * The checkers know a vote only as a RequestVoteReply with `granted`, and an acknowledgment
 * only as an AppendEntriesReply with `ok` and `match`.  Suppose that a library calls its vote
 * Ballot, and the adapter passes that on.  n1 then wins, although no vote was seen in the whole
 * run, and every rule about votes is off.
 *
 * A library that leads or commits without any reply must not look like that.  So the mistake is
 * the adapter's only if the node has received a message that may have been the missing one. */
#include "sim/message.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <string.h>

static bool has_field(const sim_message_type *type, const char *name)
{
    for (const sim_message_value *v = type->values; v->name; v++)
        if (strcmp(v->name, name) == 0)
            return true;
    return false;
}

static void note_refusal(void *self, const sim_field *field)
{
    bool *refuses = self;
    if (field->kind == SIM_FIELD_YESNO && !field->number && strcmp(field->name, "ok") == 0)
        *refuses = true;
}

static bool is_refusal(const sim *t, const sim_message *m)
{
    bool refuses = false;
    sim_message_describe(t->engine, m, note_refusal, &refuses);
    return refuses;
}

/* Whether the run has shown both kinds, so that nothing is left to notice. */
static bool has_seen_both(const sim *t)
{
    return t->replies.has_vote && t->replies.has_acknowledgment;
}

void sim_names_sent(sim *t, const sim_message *m, sim_claim claim)
{
    if (has_seen_both(t))
        return;
    const bool is_vote_reply =
        sim_is_reply(sim_message_kind_of(t->engine, m->type), SIM_RPC_VOTE) &&
        has_field(&t->engine->types[m->type], "granted");
    t->replies.has_vote |=
        is_vote_reply || (claim.kind == SIM_CLAIM_VOTE && claim.who == m->to);
    t->replies.has_acknowledgment |= claim.kind == SIM_CLAIM_HOLDS;
}

void sim_names_hear(sim *t, sim_node *n, const sim_message *m)
{
    if (has_seen_both(t))
        return;
    const sim_message_kind kind = sim_message_kind_of(t->engine, m->type);
    const bool is_unknown = kind.rpc == SIM_RPC_OTHER;
    const char *name = t->engine->types[m->type].name;
    if (n->view.role != SIM_LEADER) {
        if (is_unknown || sim_is_reply(kind, SIM_RPC_VOTE))
            n->unmapped.vote = name;
    } else if (is_unknown || (sim_is_reply(kind, SIM_RPC_APPEND) && !is_refusal(t, m))) {
        n->unmapped.acknowledgment = name;
    }
}

SIM_COLD static void blame(sim *t, const sim_node *n, uint64_t seq, const char *deed,
                           const char *heard, const char *wanted)
{
    sim_text text = sim_text_formatted(
        "the adapter of '%s' has not mapped the names of its messages: a node %s (node %s)\n"
        "It has received a message of the type %s. Report the library's reply as %s; see "
        "docs/reference/engine_protocol.md#the-greeting, or docs/library/python.md#messages.\n"
        "If the library has no such message, list \"standard_messages\" in `cannot`.\n",
        t->engine->name, deed, t->names[n->id], heard, wanted);
    sim_engine_failed(t, n->id, text.at, seq);
    sim_text_free(&text);
}

static bool has_committed_own_entry(const sim_node *n)
{
    const sim_entry *e = sim_disk_written(&n->disk, n->view.commit);
    return e && e->term == n->view.term;
}

void sim_names_end_step(sim *t, const sim_node *n, uint64_t seq)
{
    if (has_seen_both(t) || n->view.role != SIM_LEADER ||
        t->engine->cannot & SIM_CAN_STANDARD_MESSAGES)
        return;
    /* Such a leader needs no reply, and may show its commit only when it has more members. */
    t->replies.has_sole_leader |= sim_is_quorum(sim_one(n->id), n->view.voters,
                                                n->view.outgoing, t->engine->commits_with_half);
    if (t->replies.has_sole_leader)
        return;
    if (!t->replies.has_vote && n->unmapped.vote && n->view.term > n->resumable_term)
        blame(t, n, seq, "wins without one recognized vote", n->unmapped.vote,
              "RequestVoteReply with `granted`");
    else if (!t->replies.has_acknowledgment && n->unmapped.acknowledgment &&
             has_committed_own_entry(n))
        blame(t, n, seq, "commits without one recognized acknowledgment",
              n->unmapped.acknowledgment, "AppendEntriesReply with `ok` and `match`");
}

bool sim_library_has_vote(const sim *t)
{
    return t->replies.has_vote;
}

bool sim_library_has_acknowledgment(const sim *t)
{
    return t->replies.has_acknowledgment;
}
