/* elections.c - see elections.h. */
#include "sim/base/memory.h"
#include "traces/model/elections/election_reader.h"
#include "traces/model/scripted_steps.h"

#include <assert.h>
#include <stdlib.h>

trace_elections *trace_elections_until(const trace *t, uint64_t seq)
{
    assert(seq <= t->events_n);
    trace_elections *a = sim_alloc(sizeof *a);
    uint32_t nodes_n;
    a->t = t;
    a->model = trace_model_new(t);
    a->nodes = trace_model_nodes(a->model, &nodes_n);
    a->calls = trace_calls_new(t);
    while (trace_model_seq(a->model) < seq)
        trace_elections_step(a);
    return a;
}

void trace_elections_free(trace_elections *a)
{
    for (size_t id = 0; id <= SIM_NODES_MAX; id++)
        free((void *)a->electors[id].all);
    trace_model_free(a->model);
    trace_calls_free(a->calls);
    sim_arena_free(&a->arena);
    free(a);
}

/* Whether the delivery brings a leader's request.  A forged one belongs to no call, but its
 * receiver cannot tell it from a real one. */
static bool is_from_leader(const trace *t, const trace_call *call, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (call)
        return !call->campaign && call->request.end == e && !m->kind.seems_reply &&
               !is_timeout_now(e, SIM_EVENT_DELIVER);
    return trace_send_of(t, e)->as->message.forged && m->head.from && m->head.to && !m->reply &&
           (m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_SNAPSHOT);
}

/* The model has not taken the delivery yet. */
static void read_contact(trace_elections *a, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->head.term < a->nodes[m->head.to - 1].term && !m->term_unknown)
        return;
    trace_elector *follower = &a->electors[m->head.to].shown;
    follower->heard = e;
    follower->followed = a->electors[m->head.from].office;
    follower->campaigns = 0;
}

bool trace_elections_step(trace_elections *a)
{
    const uint64_t seq = trace_model_seq(a->model);
    if (seq == a->t->events_n)
        return false;
    const trace_event *e = &a->t->events[seq];
    trace_call *call =
        sim_event_is_message(e->kind) ? trace_calls_read(a->calls, a->model, e) : NULL;
    if (trace_is_heard(e) && is_from_leader(a->t, call, e))
        read_contact(a, e);
    trace_model_step(a->model);
    if (call)
        campaigns_read_call(a, call, e);
    if (e->kind == SIM_EVENT_COMMAND)
        a->command = e;
    if (!e->node_id)
        return true;
    if (e->kind == SIM_EVENT_TERM) {
        a->electors[e->node_id].earlier_term = a->electors[e->node_id].shown.new_term;
        a->electors[e->node_id].shown.new_term = e;
    }
    campaigns_read(a, e);
    offices_read(a, e);
    return true;
}

const trace_model *trace_elections_model(const trace_elections *a)
{
    return a->model;
}

const trace_calls *trace_elections_calls(const trace_elections *a)
{
    return a->calls;
}

const trace_elector *trace_elector_of(const trace_elections *a, sim_id node)
{
    assert(node <= a->t->header.nodes_n);
    return &a->electors[node].shown;
}

const trace_campaign *trace_latest_campaign(const trace_elections *a)
{
    return a->campaign;
}

const trace_office *trace_latest_office(const trace_elections *a)
{
    return a->office;
}

const trace_office *trace_office_at(const trace_elections *a, sim_us us)
{
    const trace_office *best = NULL;
    for (const trace_office *o = a->office; o; o = o->previous)
        best = o->began->at_us <= us && (!best || o->term > best->term) ? o : best;
    return best;
}
