/* calls.c - whether a server still waits for the reply to a request.
 *
 * In Figure 2 every reply counts.  A library that makes blocking calls ignores a reply whose
 * call has ended, and any timer may end a call.  One with a pipeline takes the replies only in
 * order, and gives up all calls in it when one is refused or lost.  So a leader may rightly
 * ignore a reply with a higher term, because the request before it got lost. */
#include "traces/conduct/review.h"
#include "traces/model/scripted_steps.h"

static bool is_pipelined(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_APPEND && !m->reply && !trace_fields_of(m).is_bare;
}

bool calls_await(const review *r, const server *s, const trace_event *request)
{
    const trace_envelope *m = trace_envelope_of(request);
    const calls *link = &s->calls[m->head.to];
    return m->head.term == review_node(r, s->id)->term && request->seq >= link->given_up_at &&
           (!is_pipelined(m) || request == link->oldest);
}

/* now_us: of a timer, or 0.  No call outlasts a timer that comes an election timeout later. */
static void close_calls(const review *r, const server *s, calls *link, sim_us now_us)
{
    while (link->oldest && (r->messages[link->oldest->seq].is_answered ||
                            link->oldest->at_us + review_timeout(r, s).high < now_us))
        link->oldest = r->messages[link->oldest->seq].next;
}

static void open_call(review *r, calls *link, const trace_event *send)
{
    if (link->oldest &&
        trace_envelope_of(link->newest)->head.term == trace_envelope_of(send)->head.term)
        r->messages[link->newest->seq].next = send;
    else
        link->oldest = send;
    link->newest = send;
}

static void follow_message(review *r, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    calls *forth = &r->servers[m->head.from].calls[m->head.to];
    calls *back = &r->servers[m->head.to].calls[m->head.from];
    const trace_event *request = review_request(r, e);
    if (e->kind == SIM_EVENT_SEND && is_pipelined(m)) {
        /* A server that goes on after a reply does not wait for any earlier one. */
        const reaction *re = &r->servers[m->head.from].reaction;
        while (re->request && re->message->head.from == m->head.to && forth->oldest &&
               forth->oldest <= re->request)
            forth->oldest = r->messages[forth->oldest->seq].next;
        open_call(r, forth, e);
    }
    if (e->kind == SIM_EVENT_DROP || trace_is_caught(e))
        forth->given_up_at = back->given_up_at = e->seq;
    if (!trace_is_heard(e) || !request)
        return;
    if (m->answer == TRACE_NO && m->rpc >= TRACE_RPC_APPEND)
        back->given_up_at = e->seq;
    r->messages[request->seq].is_answered = true;
    close_calls(r, &r->servers[m->head.to], back, 0);
}

void calls_follow(review *r, const trace_event *e)
{
    if (sim_event_is_message(e->kind))
        follow_message(r, e);
    if (e->kind != SIM_EVENT_TIMER && e->kind != SIM_EVENT_RESTART)
        return;
    for (sim_id id = 1; id <= r->t->header.nodes_n; id++) {
        r->servers[e->node_id].calls[id].given_up_at = e->seq;
        close_calls(r, &r->servers[e->node_id], &r->servers[e->node_id].calls[id], e->at_us);
    }
}
