/* sides.c - divides a run into phases and steps (see comparison.h).
 *
 * These steps are longer than those of traces/model/steps.h.  One engine acts before its write
 * is durable and another after it, so all that follows from a write belongs to its input. */
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/replies.h"
#include "traces/model/requests/request_records.h"
#include "traces/parting/comparison.h"

#include <stdlib.h>

static bool is_input(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_TIMER ||
           e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_REQUEST ||
           e->kind == SIM_EVENT_RESTART;
}

static uint64_t find_step(const parting_side *side, const trace_event *e)
{
    if (is_input(e) || !e->cause)
        return e->seq;
    const uint64_t of_cause = side->step[e->cause];
    /* One write can release the replies to several requests. */
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->reply &&
        side->t->events[e->cause - 1].kind == SIM_EVENT_DISK) {
        const trace_event *request = trace_model_request(side->model, e);
        return request ? request->seq : of_cause;
    }
    /* The cause of an answer can be older than its request. */
    if (e->kind == SIM_EVENT_RESPONSE) {
        const request_record *record = request_record_of(side->model, e);
        if (record && record->last_attempt < e && record->last_attempt->seq > of_cause)
            return record->last_attempt->seq;
    }
    return of_cause;
}

void parting_side_open(parting_side *out, const trace *t)
{
    const size_t n = (size_t)t->events_n + 1;
    *out = (parting_side){.t = t,
                          .model = trace_model_new(t),
                          .phase = sim_alloc(n * sizeof *out->phase),
                          .step = sim_alloc(n * sizeof *out->step),
                          .next = sim_alloc(n * sizeof *out->next)};
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_COMMAND)
            event_list_add(&out->commands, e);
        if (e->kind == SIM_EVENT_REQUEST &&
            request_record_of(out->model, e)->first_attempt == e)
            event_list_add(&out->requests, e);
        out->phase[e->seq] = (uint32_t)out->commands.n;
        out->step[e->seq] = find_step(out, e);
    }
    for (uint64_t seq = t->events_n; seq > 0; seq--) {
        const uint64_t input = out->step[seq];
        if (input == seq)
            continue;
        out->next[seq] = out->next[input];
        out->next[input] = seq;
    }
}

void parting_side_close(parting_side *side)
{
    trace_model_free(side->model);
    free(side->phase);
    free(side->step);
    free(side->next);
    free((void *)side->commands.at);
    free((void *)side->requests.at);
}

uint64_t parting_end_of(const parting_side *side, uint32_t phase)
{
    return phase < side->commands.n ? side->commands.at[phase]->seq : side->t->events_n + 1;
}
