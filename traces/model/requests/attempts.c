/* attempts.c - finds the attempts of a load's turn among the events (see attempts.h).
 *
 * An attempt that reaches a running node has a REQUEST event.  A CLIENT event says how the last
 * attempt has ended.  A redirect that the client follows has none, so the events of a turn may
 * be:
 *
 *     REQUEST at n2, RESPONSE (redirect),    REQUEST at n1, RESPONSE (ok), CLIENT (served) */
#include "traces/model/requests/attempts.h"

#include "sim/base/compare.h"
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
    if (!e)
        return 0;
    return e->kind == SIM_EVENT_CLIENT ? e->as->client.server : e->node_id;
}

/* The seq of the last event before the turn.  The previous turn may have ended in the instant
 * in which this one is due. */
static uint64_t last_before(const trace *t, const sim_service_client *client,
                            const sim_turn *turn)
{
    const uint64_t seq = turn->due ? trace_events_until(t, turn->due - 1) : 0;
    while (turn > client->turns) {
        turn--;
        if (trace_turn_has_attempts(turn))
            return sim_max(turn->answer, seq);
    }
    return seq;
}

static bool is_client_event_of(const trace_event *e, const sim_service_client *client)
{
    return e->kind == SIM_EVENT_CLIENT &&
           strcmp(trace_or_empty(e->as->client.name), client->name) == 0;
}

static trace_attempt_fate fate_in(const trace_event *e)
{
    switch (e->as->client.outcome) {
    case SIM_CLIENT_REQUEST_CUT:
        return TRACE_ATTEMPT_REQUEST_CUT;
    case SIM_CLIENT_REQUEST_LOST:
        return TRACE_ATTEMPT_REQUEST_LOST;
    case SIM_CLIENT_ANSWER_LOST:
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

/* Completes the last attempt of a turn from its CLIENT event. */
static void read_end(const trace *t, const trace_event *e, trace_attempt *attempt)
{
    attempt->node = e->as->client.server;
    attempt->fate = fate_in(e);
    if (attempt->request && attempt->fate == TRACE_ATTEMPT_UNANSWERED)
        return; /* see trace_attempt.end */
    attempt->end = e;
    if (attempt->request)
        attempt->response = trace_event_numbered(t, e->cause);
}

bool trace_next_attempt(const trace_model *m, const sim_service_client *client,
                        const sim_turn *turn, trace_attempt *attempt)
{
    if (!trace_turn_has_attempts(turn))
        return false;
    const trace *t = trace_model_trace(m);
    const uint64_t last = turn->answer ? turn->answer : t->events_n;
    const uint64_t start =
        attempt->read_until ? attempt->read_until : last_before(t, client, turn);
    *attempt = (trace_attempt){.fate = TRACE_ATTEMPT_UNANSWERED, .read_until = start};
    for (; attempt->read_until < last; attempt->read_until++) {
        const trace_event *e = &t->events[attempt->read_until];
        const bool is_request = trace_is_request_of(t, e, client);
        if (!is_request && !is_client_event_of(e, client))
            continue;
        const bool is_of_next_attempt =
            attempt->request &&
            (is_request || e->as->client.id != attempt->request->as->request.id);
        if (is_of_next_attempt) { /* so this one has got a redirect */
            attempt->fate = TRACE_ATTEMPT_ANSWERED;
            return true;
        }
        if (!is_request) { /* a CLIENT event, after which the turn has no further attempt */
            read_end(t, e, attempt);
            attempt->read_until = last;
            return attempt->node != 0;
        }
        const request_record *record = request_record_of(m, e);
        attempt->node = e->node_id;
        attempt->request = e;
        attempt->response = record ? record->outcome : NULL;
    }
    /* Without a CLIENT event, a request that was found stays UNANSWERED. */
    return attempt->request != NULL;
}
