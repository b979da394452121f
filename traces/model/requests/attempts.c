/* attempts.c - see attempts.h. */
#include "traces/model/requests/attempts.h"

#include "traces/model/event_times.h"
#include "traces/model/requests/outages.h"

const sim_service_client *trace_client_of(const sim_service *service, const trace_event *e)
{
    return service && e->kind == SIM_EVENT_CLIENT
               ? sim_service_client_named(service, trace_or_empty(e->as->client.name))
               : NULL;
}

const trace_event *trace_turn_timeout(const trace *t, const sim_turn *turn)
{
    const trace_event *e = trace_event_numbered(t, turn->answer);
    return e && e->kind == SIM_EVENT_CLIENT && e->as->client.outcome == SIM_CLIENT_TIMEOUT
               ? e
               : NULL;
}

const trace_event *trace_turn_response(const trace *t, const sim_turn *turn)
{
    const trace_event *e = trace_event_numbered(t, turn->answer);
    if (!e || e->kind != SIM_EVENT_CLIENT)
        return e;
    const sim_client_outcome outcome = e->as->client.outcome;
    return outcome == SIM_CLIENT_TIMEOUT || outcome == SIM_CLIENT_DOWN
               ? NULL
               : trace_event_numbered(t, e->cause);
}

sim_id trace_turn_server(const trace *t, const sim_turn *turn)
{
    const trace_event *e = trace_event_numbered(t, turn->answer);
    return !e ? 0 : e->kind == SIM_EVENT_CLIENT ? e->as->client.server : e->node_id;
}

/* The last event before the turn.  The one before it may have ended in the same instant. */
static uint64_t last_before(const trace *t, const sim_service_client *client,
                            const sim_turn *turn)
{
    const uint64_t seq = turn->due ? trace_events_until(t, turn->due - 1) : 0;
    while (turn > client->turns && turn[-1].fate >= SIM_TURN_NO_LEADER)
        turn--;
    return turn > client->turns && turn[-1].answer > seq ? turn[-1].answer : seq;
}

static bool is_about(const trace_event *e, const sim_service_client *client)
{
    return e->kind == SIM_EVENT_CLIENT &&
           strcmp(trace_or_empty(e->as->client.name), client->name) == 0;
}

static trace_attempt_fate fate_in(const trace_event *e)
{
    switch (e->as->client.outcome) {
    case SIM_CLIENT_REQUEST_CUT:
        return TRACE_ATTEMPT_REQUEST_CUT;
    case SIM_CLIENT_ANSWER_CUT: /* without a request, it was the news that the node is down */
        return e->as->client.id ? TRACE_ATTEMPT_ANSWER_CUT : TRACE_ATTEMPT_NODE_DOWN;
    case SIM_CLIENT_DOWN:
        return TRACE_ATTEMPT_NODE_DOWN;
    case SIM_CLIENT_TIMEOUT:
        return TRACE_ATTEMPT_UNANSWERED;
    case SIM_CLIENT_SERVED:
    case SIM_CLIENT_REFUSED:
    case SIM_CLIENT_UNKNOWN:
        break;
    }
    return TRACE_ATTEMPT_ANSWERED;
}

bool trace_next_attempt(const trace_model *m, const sim_service_client *client,
                        const sim_turn *turn, trace_attempt *a)
{
    const trace *t = trace_model_trace(m);
    const uint64_t last = turn->answer ? turn->answer : t->events_n;
    if (turn->fate >= SIM_TURN_NO_LEADER)
        return false;
    *a = (trace_attempt){.read_until =
                             a->read_until ? a->read_until : last_before(t, client, turn)};
    for (; a->read_until < last; a->read_until++) {
        const trace_event *e = &t->events[a->read_until];
        const bool is_request = trace_is_request_of(t, e, client);
        if (!is_request && !is_about(e, client))
            continue;
        if (a->request && (is_request || e->as->client.id != a->request->as->request.id)) {
            a->fate = TRACE_ATTEMPT_ANSWERED; /* with a redirect, and `e` is of the next one */
            return true;
        }
        if (!is_request) {
            a->node = e->as->client.server;
            a->fate = fate_in(e);
            a->end = a->request && a->fate == TRACE_ATTEMPT_UNANSWERED ? NULL : e;
            if (a->request && a->fate != TRACE_ATTEMPT_UNANSWERED)
                a->response = trace_event_numbered(t, e->cause);
            a->read_until = last;
            return a->node != 0;
        }
        const request_record *followed = request_record_of(m, e);
        a->node = e->node_id;
        a->request = e;
        a->response = followed ? followed->outcome : NULL;
    }
    return a->request != NULL;
}
