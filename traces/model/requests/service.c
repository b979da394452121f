/* service.c - see service.h. */
#include "traces/model/requests/service.h"
#include "traces/model/event_times.h"
#include "traces/model/typed_fields.h"

sim_service *trace_service_new(const trace *t, uint64_t up_to_seq)
{
    sim_pool *pool = sim_pool_new(NULL);
    sim_service *s = sim_pool_alloc(pool, sizeof *s);
    s->pool = pool;
    for (uint64_t i = 0; i < t->events_n && i < up_to_seq; i++) {
        const trace_event *e = trace_event_after(t, i);
        if (!s->clients_n && !(sim_service_kinds >> e->kind & 1))
            continue;
        sim_event event = trace_sim_event(e);
        if (e->kind == SIM_EVENT_COMMAND)
            trace_complete_load(t, e, &event.as);
        sim_service_take(s, &event);
    }
    if (up_to_seq >= t->events_n && s->clients_n)
        sim_service_pass(s, trace_end_us(t));
    return s;
}

void trace_service_free(sim_service *s)
{
    if (s)
        sim_pool_free(s->pool);
}

size_t trace_first_under_way(const sim_service_client *c)
{
    size_t first = c->turns_n;
    while (first && !(c->gaps_n && c->gaps[c->gaps_n - 1].is_incomplete) &&
           c->turns[first - 1].fate == SIM_TURN_UNDER_WAY)
        first--;
    return first;
}
