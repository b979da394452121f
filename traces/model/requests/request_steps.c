/* request_steps.c - see request_steps.h. */
#include "traces/model/requests/request_steps.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum { CITED_STEPS_MAX = 3, OLDER_ENTRY_STEPS_MAX = 5 };

static void add_step(trace_dependencies *d, uint64_t seq)
{
    if (d->handling_n < TRACE_HANDLING_STEPS && !trace_handles_request(d, d->step[seq]))
        d->handling[d->handling_n++] = d->step[seq];
}

static bool is_later_attempt(const trace *t, const trace_waiting *why, uint64_t step)
{
    const trace_event *e = &t->events[step - 1];
    return step > why->request && e->kind == SIM_EVENT_REQUEST &&
           e->as->request.id == t->events[why->request - 1].as->request.id;
}

/* These need not follow from the request, such as a reply that a later heartbeat released. */
static void add_cited(const trace *t, const trace_waiting *why, trace_dependencies *d)
{
    const uint32_t end = d->handling_n + CITED_STEPS_MAX;
    for (uint32_t i = 0; i < why->lines_n; i++) {
        for (uint32_t k = 0; k < why->lines[i].events_n && d->handling_n < end; k++) {
            const uint64_t seq = why->lines[i].events[k];
            if (seq > why->request && seq < d->failure && t->events[seq - 1].node_id &&
                !is_later_attempt(t, why, d->step[seq]))
                add_step(d, seq);
        }
    }
}

/* A timer ends the chain, because each heartbeat sets the next one. */
static void add_effects(const trace *t, uint64_t input, uint32_t steps_max,
                        trace_dependencies *d)
{
    bool *follows = sim_alloc(((size_t)d->failure + 1) * sizeof *follows);
    follows[input] = true;
    for (uint64_t seq = input + 1; seq < d->failure && d->handling_n < steps_max; seq++) {
        const trace_event *e = &t->events[seq - 1];
        follows[seq] = sim_event_is_message(e->kind) && e->kind != SIM_EVENT_SEND
                           ? follows[trace_send_of(t, e)->seq]
                           : e->kind != SIM_EVENT_TIMER && follows[e->cause];
        if (follows[seq] && e->node_id)
            add_step(d, seq);
    }
    free(follows);
}

void request_steps_find(const trace *t, const trace_waiting *why, trace_dependencies *d)
{
    if (!why->request || why->request >= d->failure)
        return;
    assert(t->events[why->request - 1].kind == SIM_EVENT_REQUEST);
    add_step(d, why->request);
    if (why->append && why->append < why->request) {
        add_step(d, why->append);
        add_effects(t, d->step[why->append], 1 + OLDER_ENTRY_STEPS_MAX, d);
    }
    add_cited(t, why, d);
    add_effects(t, why->request, TRACE_HANDLING_STEPS, d);
}

uint64_t request_steps_start(const trace *t, const trace_waiting *why, uint64_t reason)
{
    const trace_event *e = reason ? &t->events[reason - 1] : NULL;
    if (!why->request || !e || (e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_RESPONSE))
        return reason;
    for (uint64_t seq = why->request + 1; seq <= reason; seq++)
        if (is_later_attempt(t, why, seq) &&
            t->events[seq - 1].as->request.id == e->as->request.id)
            return why->request;
    return reason;
}
