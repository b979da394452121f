/* calls.c - joins each request between two nodes with its reply, and says why a vote was
 * refused (see calls.h).
 *
 * The send of a request begins a call, and the send of a reply joins one.  Every later event
 * about either message finds the call through its send. */
#include "traces/model/elections/calls.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <stdlib.h>

struct trace_calls {
    const trace *t;
    trace_call **by_send;           /* by the position of the send of a request or a reply */
    trace_call **latest;            /* for each link and topic; see place_of() */
    bool has_sent[TRACE_RPC_COUNT]; /* any node has sent a message of this kind */
    sim_arena arena;
};

static size_t place_of(const trace *t, sim_id from, sim_id to, trace_call_topic topic)
{
    assert(from <= t->header.nodes_n && to <= t->header.nodes_n);
    const size_t link = ((size_t)from * (t->header.nodes_n + 1)) + to;
    return (link * TRACE_CALL_TOPICS) + topic;
}

trace_calls *trace_calls_new(const trace *t)
{
    trace_calls *calls = sim_alloc(sizeof *calls);
    const size_t ids = (size_t)t->header.nodes_n + 1;
    calls->t = t;
    calls->by_send = (trace_call **)sim_alloc(((size_t)t->events_n + 1) * sizeof(trace_call *));
    calls->latest =
        (trace_call **)sim_alloc(ids * ids * TRACE_CALL_TOPICS * sizeof(trace_call *));
    return calls;
}

void trace_calls_free(trace_calls *calls)
{
    free((void *)calls->by_send);
    free((void *)calls->latest);
    sim_arena_free(&calls->arena);
    free(calls);
}

const trace_call *trace_latest_call(const trace_calls *calls, sim_id from, sim_id to,
                                    trace_call_topic topic)
{
    return calls->latest[place_of(calls->t, from, to, topic)];
}

/* ---- reading ---- */

/* A type of an engine's own has no known `rpc`, so the sender's role decides: a leader sends
 * its log, and a candidate asks for votes.  But if votes have their usual name, a candidate's
 * other messages, such as a forwarded read, ask for none. */
static bool begins_call_by_role(const trace_calls *calls, const trace_node *sender,
                                trace_call_topic *topic)
{
    if (sender->crashed)
        return false;
    if (sender->role_id == SIM_LEADER) {
        *topic = TRACE_CALL_LOG;
        return true;
    }
    *topic = TRACE_CALL_VOTE;
    if (sender->role_id == SIM_CANDIDATE)
        return !calls->has_sent[TRACE_RPC_VOTE];
    return sender->role_id == SIM_PRE_CANDIDATE && !calls->has_sent[TRACE_RPC_PRE_VOTE];
}

/* Whether the message is a request.  If so, it sets its topic. */
static bool begins_call(const trace_calls *calls, const trace_model *model,
                        const trace_envelope *message, trace_call_topic *topic)
{
    if (message->reply)
        return false;
    if (message->rpc == TRACE_RPC_OTHER) /* with a yes or a no, it is a reply all the same */
        return message->answer == TRACE_UNSAID &&
               begins_call_by_role(calls, trace_model_node(model, message->head.from), topic);
    const bool is_about_votes =
        message->rpc == TRACE_RPC_PRE_VOTE || message->rpc == TRACE_RPC_VOTE;
    *topic = is_about_votes ? TRACE_CALL_VOTE : TRACE_CALL_LOG;
    return true;
}

/* A voter that was asked for a higher term while it was writing still answers the request of
 * the reply's term.  Returns that call if it has no reply yet, or else `latest`. */
static trace_call *call_of_term(trace_calls *calls, trace_call *latest, uint64_t term)
{
    const trace_call *call = latest;
    while (call && trace_envelope_of(call->request.send)->head.term > term)
        call = call->previous;
    if (!call)
        return latest;
    const trace_envelope *request = trace_envelope_of(call->request.send);
    const bool asks_in_term = request->rpc == TRACE_RPC_VOTE && request->head.term == term;
    const bool awaits_reply =
        trace_message_arrived(call->request) && !call->reply.send && !trace_call_reason(call);
    return asks_in_term && awaits_reply ? calls->by_send[request->send] : latest;
}

/* Whether a request for a vote has a reply of its own that is not lost. */
static bool has_vote_reply(const trace_call *call)
{
    const trace_event *end = call->reply.end;
    const bool is_lost = end && end->kind == SIM_EVENT_DROP;
    return call->campaign && call->reply.send && !call->is_reply_unpaired && !is_lost;
}

/* Returns the call that gets this reply, or NULL.
 *
 * A reply whose request is unknown still shows that its sender answers.  So it is kept with the
 * latest call of its kind that has arrived, or with the one that call_of_term() finds.  It is
 * "unpaired" there: it may answer another request. */
static trace_call *read_reply(trace_calls *calls, const trace_model *model,
                              const trace_event *send)
{
    const trace_envelope *reply = trace_envelope_of(send);
    const trace_event *delivery = trace_model_request(model, send);
    const bool is_unpaired = !delivery;
    if (is_unpaired)
        delivery = trace_model_heard(model, reply->head.from, reply->head.to,
                                     TRACE_REQUESTS(reply->rpc));
    trace_call *call = delivery ? calls->by_send[trace_envelope_of(delivery)->send] : NULL;
    if (!call || call->request.send != trace_send_of(calls->t, delivery))
        return NULL;
    if (is_unpaired && reply->rpc == TRACE_RPC_VOTE && !reply->term_unknown)
        call = call_of_term(calls, call, reply->head.term);

    /* A duplicated request is answered twice, and either reply may bring the vote.  So the
     * second one gets a copy of the call, which only `by_send` leads to. */
    if (has_vote_reply(call)) {
        trace_call *copy = sim_arena_take(&calls->arena, sizeof *copy);
        *copy = *call;
        call = copy;
    }
    call->reply = (trace_call_message){.send = send};
    call->is_reply_unpaired = is_unpaired;
    return call;
}

static trace_call *read_send(trace_calls *calls, const trace_model *model,
                             const trace_event *send)
{
    const trace_envelope *message = trace_envelope_of(send);
    trace_call_topic topic = TRACE_CALL_LOG;
    const bool is_request = begins_call(calls, model, message, &topic);
    calls->has_sent[message->rpc] = true;
    if (!is_request)
        return read_reply(calls, model, send);
    trace_call **latest =
        &calls->latest[place_of(calls->t, message->head.from, message->head.to, topic)];
    trace_call *call = sim_arena_take(&calls->arena, sizeof *call);
    *call = (trace_call){.request = {.send = send}, .previous = *latest};
    *latest = call;
    return call;
}

/* Keeps the state in which a request for a vote finds its receiver. */
static void remember_voter(const trace_model *model, trace_call *call)
{
    const trace *t = trace_model_trace(model);
    const trace_event *send = call->request.send;
    const trace_node *voter = trace_model_node(model, trace_envelope_of(send)->head.to);
    call->voter.term = voter->term;
    call->voter.last = voter->last;
    call->voter.excludes_caller =
        voter->members.voters && !sim_has(trace_all_members(voter->members), send->node_id);
    call->voter.vote = (sim_id)(trace_node_of(t, voter->vote) + 1);
    call->voter.leader = (sim_id)(trace_node_of(t, voter->leader) + 1);
}

/* Takes a delivery, a drop or a hold.  Returns the call, or NULL if the event does not count:
 * a copy of the message has arrived already, or the call has got another reply since. */
static trace_call *read_end(const trace_model *model, trace_call *call, const trace_event *e)
{
    const trace_event *send = trace_send_of(trace_model_trace(model), e);
    const bool is_request = send == call->request.send;
    trace_call_message *message = is_request ? &call->request : &call->reply;
    if (message->send != send || trace_message_arrived(*message))
        return NULL;
    const bool is_release = e->kind == SIM_EVENT_HOLD && e->as->message.released;
    message->end = is_release ? NULL : e;
    if (e->kind == SIM_EVENT_DELIVER && is_request && call->campaign)
        remember_voter(model, call);
    return call;
}

trace_call *trace_calls_read(trace_calls *calls, const trace_model *model, const trace_event *e)
{
    assert(sim_event_is_message(e->kind) && trace_model_seq(model) + 1 == e->seq);
    const trace_envelope *message = trace_envelope_of(e);
    trace_call **call = &calls->by_send[message->send];
    if (e->kind == SIM_EVENT_SEND) {
        const bool is_between_nodes = e->node_id && message->head.from && message->head.to;
        if (is_between_nodes && (!e->as->message.forged || trace_is_scripted_refusal(e)))
            *call = read_send(calls, model, e);
        return *call;
    }
    if (!*call || e->kind == SIM_EVENT_DUPLICATE)
        return NULL;
    return read_end(model, *call, e);
}

/* ---- refusals ---- */

const char *trace_call_reason(const trace_call *call)
{
    if (call->reply.send)
        return call->reply.send->as->message.why;
    return trace_message_arrived(call->request) ? call->request.end->as->message.ignored : NULL;
}

static bool has_newer_log(const trace *t, const trace_call *call)
{
    const trace_fields offered = trace_event_fields(call->request.send);
    if (!offered.has_last || call->is_reply_unpaired)
        return false;
    /* Where one term can have several leaders, those decide, and a trace does not give them. */
    if (t->header.leaders_ordered_by_node && call->voter.last.term == offered.last.term)
        return false;
    return trace_log_is_ahead(call->voter.last, offered.last);
}

static bool has_voted_for_another(const trace *t, const trace_call *call)
{
    const trace_envelope *request = trace_envelope_of(call->request.send);
    const sim_id candidate = request->head.from;
    const sim_id vote = call->voter.vote;
    if (request->rpc == TRACE_RPC_PRE_VOTE || request->head.term != call->voter.term)
        return false;
    /* In such a library, a candidate with a higher id can take over a vote of its term. */
    if (t->header.leaders_ordered_by_node && vote < candidate)
        return false;
    return vote && vote != candidate;
}

/* A reply that has waited for the disk can be older than the request that it is kept with. */
static bool answers_earlier_request(const trace_call *call)
{
    if (!call->is_reply_unpaired)
        return false;
    const trace_envelope *reply = trace_envelope_of(call->reply.send);
    return !reply->term_unknown && reply->head.term < call->voter.term;
}

/* The voter's own reason.  That it has a leader counts only if the trace shows one. */
static trace_objection stated_objection(const trace_call *call, const char *why)
{
    const trace_objection stated = trace_reason_objection(why);
    if (stated == TRACE_OBJECTION_LEADER)
        return call->voter.leader ? stated : TRACE_OBJECTION_UNKNOWN;
    /* An unpaired reply may be about an earlier state of the voter. */
    return call->is_reply_unpaired ? TRACE_OBJECTION_UNKNOWN : stated;
}

trace_objection trace_call_objection(const trace *t, const trace_call *call)
{
    if (!call->campaign || (call->request.end && trace_is_caught(call->request.end)))
        return TRACE_OBJECTION_UNKNOWN;
    const char *why = trace_call_reason(call);
    if (why)
        return stated_objection(call, why);
    if (answers_earlier_request(call))
        return TRACE_OBJECTION_UNKNOWN;

    const trace_envelope *request = trace_envelope_of(call->request.send);
    const bool has_voted = has_voted_for_another(t, call);
    /* An entry of the request's own term comes from the winner of this election.  The newer log
     * is then only a result of the election, so the vote is the reason. */
    const bool has_entry_of_rival = has_voted && call->voter.last.term == request->head.term;
    if (has_newer_log(t, call) && !has_entry_of_rival)
        return TRACE_OBJECTION_LOG;
    /* A pre-vote asks for a term that has yet to begin (thesis 9.6). */
    const uint64_t least_term = call->voter.term + (request->rpc == TRACE_RPC_PRE_VOTE);
    if (!request->term_unknown && request->head.term < least_term)
        return TRACE_OBJECTION_TERM;
    return has_voted ? TRACE_OBJECTION_VOTE : TRACE_OBJECTION_UNKNOWN;
}
