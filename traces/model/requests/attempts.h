/* attempts.h - the attempts of one request of a named load, as its client has made them.
 *
 *     for (trace_attempt a = {0}; trace_next_attempt(m, client, turn, &a);)
 *         printf("it asks %s\n", t->names[a.node]);
 *
 * A *turn* is all that a load does to get one operation done (sim_turn, in sim/service.h).  An
 * *attempt* asks one node, and only a redirect leads to another.  paths.h says what an attempt
 * has waited for. */
#ifndef TRACES_MODEL_REQUESTS_ATTEMPTS_H
#define TRACES_MODEL_REQUESTS_ATTEMPTS_H
#include "sim/service.h"
#include "traces/model/requests/request_records.h"

typedef enum trace_attempt_fate {
    TRACE_ATTEMPT_UNANSWERED, /* until the client's timeout, or the end of the run */
    TRACE_ATTEMPT_ANSWERED,   /* the client has got `response` */
    TRACE_ATTEMPT_REQUEST_CUT,
    TRACE_ATTEMPT_REQUEST_LOST, /* on a lossy link */
    TRACE_ATTEMPT_ANSWER_CUT,
    TRACE_ATTEMPT_NODE_DOWN,
} trace_attempt_fate;

typedef struct trace_attempt {
    sim_id node;
    trace_attempt_fate fate;
    const trace_event *request; /* NULL: it has not reached a running node */
    /* The event in which the node answers, or NULL.  It may come after the client's timeout. It
     * is no RESPONSE if the outcome is unknown, and Wavetank still watches the write. */
    const trace_event *response;
    /* Where the client's side shows the fate.  NULL for a redirect that the client follows, and
     * for an attempt that has reached its node and got no answer. */
    const trace_event *end;
    uint64_t read_until; /* private */
} trace_attempt;

/* Whether a timer that was fired by hand has moved the clock past the turn. */
static inline bool trace_turn_is_skipped(const sim_turn *turn)
{
    return turn->fate == SIM_TURN_SKIPPED || turn->fate == SIM_TURN_UNOBSERVED;
}

/* Whether the load has set out to ask a node. */
static inline bool trace_turn_has_attempts(const sim_turn *turn)
{
    return turn->fate != SIM_TURN_NO_LEADER && !trace_turn_is_skipped(turn);
}

/* Start with a zero-initialized attempt.  False: there is no further one.  All attempts of a
 * turn take time in proportion to the events between its ends. */
bool trace_next_attempt(const trace_model *m, const sim_service_client *client,
                        const sim_turn *turn, trace_attempt *attempt);
/* The event in which the client has given this request up, or NULL. */
const trace_event *trace_turn_timeout(const trace *t, const sim_turn *turn);
/* The `response` of the last attempt, if that has reached the client; else NULL. */
const trace_event *trace_turn_response(const trace *t, const sim_turn *turn);
/* The node at which this request has ended; 0 if it has not. */
sim_id trace_turn_server(const trace *t, const sim_turn *turn);
/* The load that a `client` event is about; NULL for any other event. */
const sim_service_client *trace_client_of(const sim_service *service, const trace_event *e);

#endif
