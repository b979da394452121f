/* direct_causes.c - the causes that one event names (see dependencies.h). */
#include "traces/causes/dependencies.h"
#include "traces/reason.h"

static uint32_t add_cause(uint64_t *list, uint32_t n, const trace_event *effect, uint64_t seq)
{
    for (uint32_t i = 0; i < n; i++)
        if (list[i] == seq)
            return n;
    if (seq && seq < effect->seq && n < TRACE_DIRECT_CAUSES_MAX)
        list[n++] = seq;
    return n;
}

uint32_t trace_direct_causes(const trace *t, const trace_event *e, uint64_t *out)
{
    uint32_t n = 0;
    uint32_t quorum_n;
    const uint64_t *quorum = trace_causes(e, &quorum_n);
    for (uint32_t i = 0; i < quorum_n; i++)
        n = add_cause(out, n, e, quorum[i]);
    if (e->kind == SIM_EVENT_VIOLATION) {
        n = add_cause(out, n, e, e->as->violation.one_seq);
        n = add_cause(out, n, e, e->as->violation.other_seq);
    }
    return add_cause(out, n, e, trace_reason(t, e));
}

bool trace_ends_chain(const trace *t, const trace_event *e)
{
    return e->kind == SIM_EVENT_TIMER &&
           (!e->cause || t->events[e->cause - 1].kind != SIM_EVENT_COMMAND);
}

const trace_event *trace_delivery_behind(const trace *t, const trace_event *e)
{
    enum { STEPS_MAX = 8 }; /* through writes */
    const sim_id node = e->node_id;
    for (int step = 0; step < STEPS_MAX && e->cause && e->kind != SIM_EVENT_TIMER; step++) {
        e = &t->events[e->cause - 1];
        if (e->kind == SIM_EVENT_DELIVER)
            return e->node_id == node ? e : NULL;
    }
    return NULL;
}

sim_set trace_quorum(const trace *t, const trace_event *e)
{
    uint32_t n;
    const uint64_t *causes = trace_causes(e, &n);
    sim_set quorum = 0;
    for (uint32_t i = 0; i < n; i++) {
        const trace_event *support = &t->events[causes[i] - 1];
        const sim_id id = support->kind == SIM_EVENT_DELIVER
                              ? trace_envelope_of(support)->head.from
                              : support->node_id;
        quorum |= id ? sim_one(id) : 0;
    }
    return quorum;
}
