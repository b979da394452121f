/* requests.c - rebuilds the state of a named request from its events (see requests.h).
 *
 * A name may be used again, and then stands for the newer request.  Ids ascend, so they tell
 * which request an event belongs to.  A request of a client with a session begins with its
 * `request` command.  Any other begins with its first REQUEST event. */
#include "traces/model/requests.h"
#include "traces/model/typed_fields.h"

const char *trace_request_name(const trace_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        return trace_or_empty(e->as->request.name);
    return trace_verb(e) == SIM_VERB_REQUEST ? trace_command_request(e) : "";
}

void trace_request_update(trace_request *request, const trace_event *e)
{
    sim_request *state = &request->state;
    request->exists = true;
    if (e->kind == SIM_EVENT_COMMAND) {
        /* The new request's id is not known yet, but is higher than the previous one.  This
         * lower bound shuts out late events of that one.  `node` stays 0 until the first
         * attempt. */
        *state = (sim_request){.id = state->id + 1, .name = state->name};
        request->retries = true;
        return;
    }
    if (e->as->request.id < state->id) /* an older request of the same name */
        return;
    const bool begins_without_command = e->as->request.id > state->id && state->node;
    if (begins_without_command) {
        request->retries = false;
        state->point = (sim_entry_id){0};
    }
    *state = (sim_request){.id = e->as->request.id,
                           .name = state->name,
                           .node = e->node_id,
                           .point = state->point};
    if (e->kind == SIM_EVENT_REQUEST) {
        request->attempt_seq = e->seq;
        return;
    }
    if (e->as->request.point.index)
        state->point = e->as->request.point;
    state->answer = trace_or_empty(e->as->request.answer);
    state->leader = e->as->request.leader;
    /* A client with a session tries again until it succeeds, or hears that its session has
     * expired. Until then, the request stays pending. */
    const bool is_final = !request->retries || e->as->request.status == SIM_STATUS_OK ||
                          strcmp(state->answer, "session_expired") == 0;
    if (is_final)
        state->status = e->as->request.status;
}
