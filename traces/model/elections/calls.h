/* calls.h - the requests between two nodes, each with its reply and the fate of both.
 *
 *     for (const trace_call *c = trace_latest_call(calls, n1, n2, TRACE_CALL_VOTE); c;
 *          c = c->previous)
 *         if (!c->request.end)
 *             printf("a vote request of n1 is still on its way to n2\n");
 *
 * The account of elections (elections.h) reads them, and owns them. */
#ifndef TRACES_MODEL_ELECTIONS_CALLS_H
#define TRACES_MODEL_ELECTIONS_CALLS_H
#include "traces/model/typed_fields.h"

typedef enum trace_call_topic {
    TRACE_CALL_VOTE,
    TRACE_CALL_LOG,
    TRACE_CALL_TOPICS
} trace_call_topic;

typedef struct trace_call_message { /* one message */
    const trace_event *send, *end;  /* end: its delivery, drop or hold; NULL: in flight */
} trace_call_message;

typedef struct trace_call {
    trace_call_message request, reply;
    const struct trace_call *previous; /* on the same link and topic */
    bool is_reply_unpaired;            /* the reply may answer an earlier call instead */
    /* The rest describes a request for a vote or a pre-vote. */
    struct trace_campaign *campaign;      /* NULL for other calls */
    const struct trace_call *of_campaign; /* its previous call to any voter */
    bool is_late;                         /* the caller had started its next campaign */
    struct {                              /* the receiver, before the request arrived */
        uint64_t term;
        sim_entry_id last;
        sim_id vote, leader;
        bool excludes_caller; /* from its members */
    } voter;
} trace_call;

static inline bool trace_message_arrived(trace_call_message leg)
{
    return leg.end && leg.end->kind == SIM_EVENT_DELIVER;
}
static inline const trace_call_message *trace_last_message(const trace_call *call)
{
    return call->reply.send ? &call->reply : &call->request;
}
static inline bool trace_log_is_ahead(sim_entry_id a, sim_entry_id b) /* thesis 3.6.1 */
{
    return a.term != b.term ? a.term > b.term : a.index > b.index;
}
/* The engine's own words for refusing or ignoring the request, or NULL. */
const char *trace_call_reason(const trace_call *call);
/* For a request that has arrived, and was not granted.  If the voter states a reason, it is
 * that one or UNKNOWN, whatever else speaks against the vote. */
trace_objection trace_call_objection(const trace *t, const trace_call *call);

typedef struct trace_calls trace_calls;

trace_calls *trace_calls_new(const trace *t);
void trace_calls_free(trace_calls *calls);
/* Takes each event about a message, before the model does.  Returns the call that the message
 * belongs to, or NULL.  It is NULL for a forged message, and for the second end of a copy. */
trace_call *trace_calls_read(trace_calls *calls, const trace_model *m, const trace_event *e);
const trace_call *trace_latest_call(const trace_calls *calls, sim_id from, sim_id to,
                                    trace_call_topic topic);

#endif
