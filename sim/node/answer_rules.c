/* answer_rules.c - who may answer a request, and how often.
 *
 * answers.c judges whether the first answer to a write is true.  But a library can also mix up
 * its callers.  For example, it completes one future twice, first with an error and then with a
 * success, or it hands a follower's confirmed read to the leader.  A client hears only the
 * first answer of the node that it has asked, so no event would show either mistake.
 *
 * So each `done`, `refuse` and `ready` of a hosted engine must be for a request that this node
 * was given, and must agree with the first definite answer.  A read has no effect that an
 * answer could promise, so it may be both confirmed and refused. */
#include "sim/checker/library.h"
#include "sim/node/node.h"
#include "sim/refusals.h"

#include <assert.h>
#include <string.h>

/* What a ticket stands for. */
typedef struct asked {
    sim_set nodes;              /* that were given it; none: there is no such request */
    sim_definite_answer *first; /* NULL: its answers promise nothing */
    bool is_change;
} asked;

static asked find_ticket(const sim *t, const sim_action *answer)
{
    const uint64_t ticket = answer->ticket, id = sim_ticket_request(ticket);
    if (!id || id > t->requests_n)
        return (asked){0};
    const sim_asked given = sim_request_asked(t, id);
    if (answer->kind == SIM_DO_READ_READY && !given.is_read)
        return (asked){0};
    sim_proposal *p = sim_proposal_of(t, ticket);
    if (p)
        return (asked){.nodes = sim_one(p->node), .first = &p->first_answer};
    sim_request unused;
    const sim_record *r = sim_request_of(t, id, &unused) ? sim_request_record(t, id) : NULL;
    if (ticket != id && !(r && r->kind == SIM_REQUEST_SESSION && ticket <= r->args->ticket))
        return (asked){0};
    const bool is_change = r && r->kind == SIM_REQUEST_CHANGE;
    return (asked){given.nodes, is_change ? &r->args->first_answer : NULL, is_change};
}

/* A leader that loses its office during a change refuses it, but its successor may complete it.
 */
static bool is_definite(const sim *t, const asked *request, const sim_action *answer)
{
    if (answer->kind == SIM_DO_DONE)
        return true;
    const bool has_lost_office =
        t->asking != answer->ticket &&
        (strcmp(answer->text, "not_leader") == 0 ||
         strcmp(answer->text, "no_leader_yet") == 0 || strcmp(answer->text, "no_lease") == 0);
    return !sim_outcome_is_unknown(answer->text) && !(request->is_change && has_lost_office);
}

static bool agrees_with_first(sim *t, const asked *request, const sim_action *answer,
                              const sim_check_answer *given)
{
    assert(request->first && answer->kind != SIM_DO_READ_READY);
    const bool succeeds = answer->kind == SIM_DO_DONE;
    const sim_definite_answer now = {.is_given = true,
                                     .succeeds = succeeds,
                                     .index =
                                         succeeds && !request->is_change ? answer->index : 0,
                                     .seq = given->seq};
    sim_definite_answer *first = request->first;
    if (!first->is_given)
        *first = now;
    if (first->succeeds == succeeds &&
        (!first->index || !now.index || first->index == now.index))
        return true;
    const sim_check_outcome one = {first->succeeds, first->index, first->seq};
    const sim_check_outcome other = {now.succeeds, now.index, now.seq};
    return sim_check_answers_contradict(t->check, given, &one, &other);
}

/* No client has the ticket 0.  It stands for a transfer, which the library may have begun
 * itself, and for the substitute no-op.  A refusal may also be that of the running call. */
static bool may_lack_ticket(const sim *t, const sim_action *answer)
{
    if (answer->kind == SIM_DO_DONE)
        return t->engine->transfer || t->engine->lacks & SIM_LACKS_NO_OP;
    return answer->kind == SIM_DO_REFUSE;
}

static bool is_proper(sim *t, const sim_node *n, const sim_action *answer, uint64_t seq)
{
    if (answer->kind == SIM_DO_READ_READY && t->reuses_entry_ids)
        return true; /* a forged message may have brought that ticket */
    if (!answer->ticket && may_lack_ticket(t, answer))
        return true;
    const asked request = find_ticket(t, answer);
    const sim_check_answer given = {n->id, sim_ticket_request(answer->ticket), seq};
    if (!request.nodes)
        return sim_check_answer_without_request(t->check, &given, answer->ticket,
                                                answer->kind == SIM_DO_READ_READY);
    if (!sim_has(request.nodes, n->id))
        return sim_check_answer_at_other_node(t->check, &given, sim_next(request.nodes, 0));
    return !request.first || !is_definite(t, &request, answer) ||
           agrees_with_first(t, &request, answer, &given);
}

void sim_answers_judge(sim *t, const sim_node *n, uint64_t seq)
{
    assert(t->hosted);
    const sim_actions *todo = t->engine->outbox(n->engine);
    for (uint32_t i = 0; i < todo->n && !t->violation.invariant; i++) {
        const sim_action *a = &todo->at[i];
        const bool is_answer =
            a->kind == SIM_DO_DONE || a->kind == SIM_DO_REFUSE || a->kind == SIM_DO_READ_READY;
        if (is_answer && !is_proper(t, n, a, seq))
            sim_violated(t, n->id, seq);
    }
}
