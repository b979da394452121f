/* message_claims.c - see message_claims.h. */
#include "traces/model/message_claims.h"
#include "traces/model/message_fields.h"
#include "traces/model/rules.h"

/* The index up to which a reply accepts a log: its `match`, or the "5@2" of a snapshot. */
static uint64_t accepted_index(const trace_envelope *reply)
{
    if (reply->fields)
        return reply->rpc == TRACE_RPC_APPEND ? reply->fields->match
                                              : reply->fields->last.index;
    const trace_value *held = reply->rpc == TRACE_RPC_APPEND
                                  ? trace_own(reply, "match", TRACE_NUMBER)
                                  : trace_own(reply, "last", TRACE_TEXT);
    if (!held)
        return 0;
    uint64_t index = held->number;
    if (held->text)
        trace_parse_u64(held->text, &index);
    return index;
}

/* A request for a vote shows that its sender has voted for itself.  Of other requests, the
 * checkers need only the range of the entries, in case the message is forged. */
static sim_claim claim_of_request(const trace_envelope *request)
{
    if (request->rpc == TRACE_RPC_VOTE)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = request->head.from};
    if (!request->own_n)
        return (sim_claim){0};
    const trace_value *prev = trace_own(request, "prev", TRACE_TEXT);
    const trace_value *entries = trace_own(request, "entries", TRACE_TEXTS);
    uint64_t before;
    if (prev && entries && trace_parse_u64(prev->text, &before))
        return (sim_claim){.first = before + 1, .last = before + entries->n};
    return (sim_claim){0};
}

/* Beyond its term, only a yes promises something: a vote, or that the sender holds the log. */
static sim_claim claim_of_reply(const trace_envelope *reply)
{
    if (reply->rpc == TRACE_RPC_OTHER || reply->answer != TRACE_YES)
        return (sim_claim){0};
    if (reply->rpc == TRACE_RPC_VOTE)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = reply->head.to};
    return (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = accepted_index(reply)};
}

sim_claim trace_claim_of(const trace_envelope *m)
{
    if (m->kind.topic == SIM_RPC_PRE_VOTE) /* nobody may have entered its term yet */
        return (sim_claim){.kind = SIM_CLAIM_FUTURE};
    return m->reply ? claim_of_reply(m) : claim_of_request(m);
}
