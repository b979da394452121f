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

/* A client's command does not have the id yet.  One above the name's previous id stands in for
 * it, so that late events with that previous id are ignored. */
static void read_client_command(trace_request *request)
{
    sim_request *state = &request->state;
    *state = (sim_request){.id = state->id + 1, .name = state->name};
    request->retries = true;
}

static void read_answer(trace_request *request, const trace_event *response)
{
    sim_request *state = &request->state;
    const sim_event_data *as = response->as;
    if (as->request.point.index)
        state->point = as->request.point;
    state->answer = trace_or_empty(as->request.answer);
    state->leader = as->request.leader;
    /* A client gives up only when its session has expired.  Until then, it stays pending. */
    const bool is_final = !request->retries || as->request.status == SIM_STATUS_OK ||
                          strcmp(state->answer, "session_expired") == 0;
    if (is_final)
        state->status = as->request.status;
}

void trace_request_update(trace_request *request, const trace_event *e)
{
    request->exists = true;
    if (e->kind == SIM_EVENT_COMMAND) {
        read_client_command(request);
        return;
    }
    sim_request *state = &request->state;
    const uint64_t id = e->as->request.id;
    if (id < state->id) /* an older request of the same name */
        return;
    /* A client's command would have cleared `node`, so this request counts as no client's. */
    if (id > state->id && state->node) {
        request->retries = false;
        state->point = (sim_entry_id){0};
    }
    *state =
        (sim_request){.id = id, .name = state->name, .node = e->node_id, .point = state->point};
    if (e->kind == SIM_EVENT_REQUEST)
        request->attempt_seq = e->seq;
    else
        read_answer(request, e);
}
