/* proven_faults.c - see proven_faults.h. */
#include "traces/causes/proven_faults.h"
#include "traces/causes/distances.h"
#include "traces/faults.h"
#include "traces/model/proof.h"

/* Whether the event is a command, or belongs to the step that one has caused directly. */
static bool is_commanded(const trace *t, const trace_dependencies *d, const trace_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND)
        return true;
    const trace_event *first = &t->events[d->step[e->seq] - 1];
    return first->cause && t->events[first->cause - 1].kind == SIM_EVENT_COMMAND;
}

/* The line of the fault that has made this message or write fail, or 0.  The model has taken
 * the event. */
static uint32_t line_of_obstacle(const trace_model *model, const trace_event *e)
{
    const trace_fault *fault = NULL;
    if (trace_is_storage_error(e)) {
        fault = trace_model_latest_fault(model, trace_fault_of_error(e), e->node_id, 0);
    } else if (e->kind == SIM_EVENT_DROP) {
        const sim_message *m = &trace_envelope_of(e)->head;
        if (e->as->message.drop == SIM_DROP_CUT)
            fault = trace_model_latest_fault(model, TRACE_FAULT_CUT, m->from, m->to);
        else if (e->as->message.drop == SIM_DROP_CRASHED)
            fault = trace_model_latest_fault(model, TRACE_FAULT_DOWN, m->to, 0);
    } else if (e->kind == SIM_EVENT_HOLD) {
        const sim_message *m = &trace_envelope_of(e)->head;
        fault = trace_model_latest_fault(model, TRACE_FAULT_LINK_HELD, m->from, m->to);
    }
    return fault && fault->set ? fault->set->line : 0;
}

/* A cut stops many messages.  Only those of the steps that the failure depends on are added. */
static void add_stopped(const trace *t, const trace_event *e, trace_dependencies *d)
{
    if (trace_is_storage_error(e)) {
        distance_lower(d, e->seq, 1);
        distance_lower(d, d->step[e->seq], 1);
        return;
    }
    const trace_event *send = trace_send_of(t, e);
    if (!trace_depends_on(d, d->step[send->seq]))
        return;
    distance_lower(d, e->seq, DISTANCE_FAR);
    distance_lower(d, send->seq, DISTANCE_FAR);
}

void proven_faults_add(const trace *t, trace_dependencies *d)
{
    const trace_proof *proof = trace_proof_of(t, d->failure);
    if (!proof || !proof->causes_n)
        return;
    trace_model *model = trace_model_new(t);
    for (const trace_event *e = t->events; e < t->events + d->failure; e++) {
        trace_model_step(model);
        if (trace_proof_cites(proof, e->line) && is_commanded(t, d, e))
            distance_lower(d, e->seq, 1);
        else if (trace_proof_cites(proof, line_of_obstacle(model, e)))
            add_stopped(t, e, d);
    }
    trace_model_free(model);
}

void proven_faults_clear_others(const trace *t, trace_dependencies *d)
{
    const trace_proof *proof = trace_proof_of(t, d->failure);
    if (!proof)
        return;
    for (const trace_event *e = t->events; e < t->events + d->failure; e++) {
        const uint64_t step = d->step[e->seq];
        const bool shows_failure = trace_mark_of(d, step) || trace_is_failure(e);
        if (!shows_failure && is_commanded(t, d, e) && trace_proof_clears(proof, e->line))
            d->distance[e->seq] = TRACE_UNRELATED;
    }
    for (uint32_t line = 1; line < d->lines_n; line++) {
        if (trace_proof_clears(proof, line))
            d->idle[line] = true;
        else if (trace_proof_cites(proof, line))
            d->idle[line] = false;
    }
}
