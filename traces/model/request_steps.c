/* request_steps.c - see request_steps.h. */
#include "traces/model/request_steps.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum { CITED_STEPS_MAX = 3 };

static void add_step(trace_dependencies *d, uint64_t seq)
{
    if (d->handling_n < TRACE_HANDLING_STEPS && !trace_handles_request(d, d->step[seq]))
        d->handling[d->handling_n++] = d->step[seq];
}

/* These need not follow from the request, such as a reply that a later heartbeat released. */
static void add_cited(const trace *t, const trace_waiting *why, trace_dependencies *d)
{
    const uint32_t end = d->handling_n + CITED_STEPS_MAX;
    for (uint32_t i = 0; i < why->lines_n; i++) {
        for (uint32_t k = 0; k < why->lines[i].events_n && d->handling_n < end; k++) {
            const uint64_t seq = why->lines[i].events[k];
            if (seq > why->request && seq < d->failure && t->events[seq - 1].node_id)
                add_step(d, seq);
        }
    }
}

/* A timer ends the chain, because each heartbeat sets the next one. */
static void add_effects(const trace *t, uint64_t request, trace_dependencies *d)
{
    bool *follows = sim_alloc(((size_t)d->failure + 1) * sizeof *follows);
    follows[request] = true;
    for (uint64_t seq = request + 1; seq < d->failure; seq++) {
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
    add_cited(t, why, d);
    add_effects(t, why->request, d);
}
