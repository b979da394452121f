/* requests.c - see requests.h. */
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
        *state = (sim_request){.id = state->id + 1, .name = state->name};
        request->retries = true;
        return;
    }
    if (e->as->request.id < state->id) /* an older request of the same name */
        return;
    if (e->as->request.id > state->id && state->node) {
        request->retries = false;
        state->point = (sim_entry_id){0};
    }
    *state = (sim_request){e->as->request.id, state->name, e->node_id, .point = state->point};
    if (e->kind == SIM_EVENT_REQUEST) {
        request->attempt_seq = e->seq;
        return;
    }
    if (e->as->request.point.index)
        state->point = e->as->request.point;
    state->answer = trace_or_empty(e->as->request.answer);
    state->leader = e->as->request.leader;
    if (!request->retries || e->as->request.status == SIM_STATUS_OK ||
        strcmp(state->answer, "session_expired") == 0)
        state->status = e->as->request.status;
}
