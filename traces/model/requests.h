/* requests.h - the state of a named request, rebuilt from the events about it. */
#ifndef TRACES_MODEL_REQUESTS_H
#define TRACES_MODEL_REQUESTS_H
#include "sim/sim.h"
#include "traces/trace.h"

/* The newest request of one name.  Zero-initialized, apart from state.name, there is none. */
typedef struct trace_request {
    sim_request state;
    uint64_t attempt_seq; /* its latest REQUEST event */
    bool exists;
    bool retries; /* a client with a session tries again after a refusal */
} trace_request;

/* The name of the request that an event is about, or "".  The command counts too, because a
 * client's request has no event while it waits behind an earlier one. */
const char *trace_request_name(const trace_event *e);
/* Takes the next event that has the request's name. */
void trace_request_update(trace_request *request, const trace_event *e);

#endif
