/* calls.c - see calls.h. */
#include "traces/model/elections/calls.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <stdlib.h>

struct trace_calls {
    const trace *t;
    trace_call **by_send; /* by the position of the send of a request or a reply */
    trace_call **latest;  /* see place_of() */
    bool has_sent[TRACE_RPC_COUNT];
    sim_arena arena;
};

static size_t place_of(const trace *t, sim_id from, sim_id to, trace_call_topic topic)
{
    assert(from <= t->header.nodes_n && to <= t->header.nodes_n);
    return ((((size_t)from * (t->header.nodes_n + 1)) + to) * TRACE_CALL_TOPICS) + topic;
}

trace_calls *trace_calls_new(const trace *t)
{
    trace_calls *calls = sim_alloc(sizeof *calls);
    const sim_id last = (sim_id)t->header.nodes_n;
    calls->t = t;
    calls->by_send = (trace_call **)sim_alloc(((size_t)t->events_n + 1) * sizeof(trace_call *));
    calls->latest = (trace_call **)sim_alloc(place_of(t, last, last, TRACE_CALL_TOPICS) *
                                             sizeof(trace_call *));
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

/* TRACE_CALL_TOPICS for a reply.  With an engine's own type names, the sender's role decides.
 * If votes have their usual name, a candidate's other messages, such as a forwarded read, ask
 * for none. */
static trace_call_topic topic_of(const trace_calls *calls, const trace_model *model,
                                 const trace_envelope *m)
{
    if (m->reply || (!m->rpc && m->answer != TRACE_UNSAID))
        return TRACE_CALL_TOPICS;
    if (m->rpc)
        return m->rpc <= TRACE_RPC_VOTE ? TRACE_CALL_VOTE : TRACE_CALL_LOG;
    const trace_node *sender = trace_model_node(model, m->head.from);
    if (sender->crashed)
        return TRACE_CALL_TOPICS;
    if (sender->role_id == SIM_LEADER)
        return TRACE_CALL_LOG;
    return (sender->role_id == SIM_CANDIDATE && !calls->has_sent[TRACE_RPC_VOTE]) ||
                   (sender->role_id == SIM_PRE_CANDIDATE &&
                    !calls->has_sent[TRACE_RPC_PRE_VOTE])
               ? TRACE_CALL_VOTE
               : TRACE_CALL_TOPICS;
}

/* A voter that was asked for a higher term while it was writing still answers the request of
 * the reply's term.  Returns that call if it has no reply yet, or else `latest`. */
static trace_call *call_of_term(trace_calls *calls, trace_call *latest, uint64_t term)
{
    const trace_call *call = latest;
    while (call && trace_envelope_of(call->request.send)->head.term > term)
        call = call->previous;
    const trace_envelope *m = call ? trace_envelope_of(call->request.send) : NULL;
    const bool fits = m && m->rpc == TRACE_RPC_VOTE && m->head.term == term;
    return fits && trace_message_arrived(call->request) && !call->reply.send &&
                   !trace_call_reason(call)
               ? calls->by_send[m->send]
               : latest;
}

/* A reply whose request is unknown still shows that its sender answers.  So it is kept with the
 * latest call that has arrived, and no sentence may compare the two. */
static trace_call *read_reply(trace_calls *calls, const trace_model *model,
                              const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *request = trace_model_request(model, e);
    const trace_event *delivery =
        request ? request
                : trace_model_heard(model, m->head.from, m->head.to, TRACE_REQUESTS(m->rpc));
    trace_call *call = delivery ? calls->by_send[trace_envelope_of(delivery)->send] : NULL;
    if (!call || call->request.send != trace_send_of(calls->t, delivery))
        return NULL;
    if (!request && m->rpc == TRACE_RPC_VOTE && !m->term_unknown)
        call = call_of_term(calls, call, m->head.term);
    /* A duplicated request is answered twice, and either reply may bring the vote. */
    const trace_event *end = call->reply.end;
    if (call->campaign && call->reply.send && !call->is_reply_unpaired &&
        !(end && end->kind == SIM_EVENT_DROP))
        call = memcpy(sim_arena_take(&calls->arena, sizeof *call), call, sizeof *call);
    call->reply = (trace_call_message){e, NULL};
    call->is_reply_unpaired = !request;
    return call;
}

static trace_call *read_send(trace_calls *calls, const trace_model *model, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_call_topic topic = topic_of(calls, model, m);
    calls->has_sent[m->rpc] = true;
    if (topic == TRACE_CALL_TOPICS)
        return read_reply(calls, model, e);
    trace_call **latest = &calls->latest[place_of(calls->t, m->head.from, m->head.to, topic)];
    trace_call *call = sim_arena_take(&calls->arena, sizeof *call);
    *call = (trace_call){.request = {e, NULL}, .previous = *latest};
    *latest = call;
    return call;
}

/* A delivery, drop or hold.  False: it is that of a copy. */
static bool read_end(const trace_model *model, trace_call *call, const trace_event *e)
{
    const trace *t = trace_model_trace(model);
    const trace_event *send = trace_send_of(t, e);
    trace_call_message *leg = send == call->request.send ? &call->request : &call->reply;
    if (leg->send != send || trace_message_arrived(*leg))
        return false;
    leg->end = e->kind == SIM_EVENT_HOLD && e->as->message.released ? NULL : e;
    if (e->kind == SIM_EVENT_DELIVER && leg == &call->request && call->campaign) {
        const trace_node *voter = trace_model_node(model, trace_envelope_of(e)->head.to);
        call->voter.term = voter->term;
        call->voter.last = voter->last;
        call->voter.excludes_caller =
            voter->members.voters && !sim_has(trace_all_members(voter->members), send->node_id);
        call->voter.vote = (sim_id)(trace_node_of(t, voter->vote) + 1);
        call->voter.leader = (sim_id)(trace_node_of(t, voter->leader) + 1);
    }
    return true;
}

trace_call *trace_calls_read(trace_calls *calls, const trace_model *model, const trace_event *e)
{
    assert(sim_event_is_message(e->kind) && trace_model_seq(model) + 1 == e->seq);
    const trace_envelope *m = trace_envelope_of(e);
    trace_call **call = &calls->by_send[m->send];
    if (e->kind != SIM_EVENT_SEND)
        return *call && e->kind != SIM_EVENT_DUPLICATE && read_end(model, *call, e) ? *call
                                                                                    : NULL;
    if (e->node_id && m->head.from && m->head.to && !e->as->message.forged)
        *call = read_send(calls, model, e);
    return *call;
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
    return offered.has_last && !call->is_reply_unpaired &&
           trace_log_is_ahead(call->voter.last, offered.last) &&
           /* else the entries' leaders decide, which a trace does not give */
           !(t->header.leaders_ordered_by_node && call->voter.last.term == offered.last.term);
}

static bool has_voted_for_another(const trace *t, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const sim_id vote = call->voter.vote;
    return m->rpc != TRACE_RPC_PRE_VOTE && m->head.term == call->voter.term && vote &&
           vote != m->head.from && !(t->header.leaders_ordered_by_node && vote < m->head.from);
}

/* A reply that has waited for the disk can be older than the request that it is kept with. */
static bool answers_earlier_request(const trace_call *call)
{
    const trace_envelope *m =
        call->is_reply_unpaired ? trace_envelope_of(call->reply.send) : NULL;
    return m && !m->term_unknown && m->head.term < call->voter.term;
}

trace_objection trace_call_objection(const trace *t, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const char *why = trace_call_reason(call);
    const trace_objection stated = trace_reason_objection(trace_or_empty(why));
    if (!call->campaign || (stated == TRACE_OBJECTION_LEADER && !call->voter.leader))
        return TRACE_OBJECTION_UNKNOWN;
    if (why) /* an unpaired reply may be about an earlier state of the voter */
        return call->is_reply_unpaired && stated != TRACE_OBJECTION_LEADER
                   ? TRACE_OBJECTION_UNKNOWN
                   : stated;
    if (answers_earlier_request(call))
        return TRACE_OBJECTION_UNKNOWN;
    const bool has_voted = has_voted_for_another(t, call);
    /* An entry of the request's own term comes from the rival that has won this election. */
    if (has_newer_log(t, call) && !(has_voted && call->voter.last.term == m->head.term))
        return TRACE_OBJECTION_LOG;
    if (!m->term_unknown && m->head.term < call->voter.term)
        return TRACE_OBJECTION_TERM;
    return has_voted ? TRACE_OBJECTION_VOTE : TRACE_OBJECTION_UNKNOWN;
}
