/* load.c - the intervals of all loads, and the writes of the one without a name. */
#include "sim/base/fold.h"
#include "sim/client/steady_client.h"
#include "sim/node/node.h"

#include <assert.h>

static bool has_name(const sim_steady_client *c, const char *name)
{
    return name && c->load.name ? strcmp(c->load.name, name) == 0 : name == c->load.name;
}

void sim_load_begin(sim *t, const sim_load *load)
{
    assert(load->every && (!load->name || load->timeout));
    size_t i = 0;
    while (i < t->loads_n && !has_name(&t->loads[i], load->name))
        i++;
    if (i == t->loads_n) {
        t->loads = sim_pool_grow(t->pool, t->loads, &t->loads_capacity, ++t->loads_n,
                                 sizeof *t->loads);
        t->loads[i] = (sim_steady_client){0};
    }
    t->loads[i] = (sim_steady_client){
        .load = *load, .cause = t->command, .due = t->now, .trip = t->loads[i].trip};
    t->has_named_load |= load->name != NULL;
    t->named_load_awaits = sim_named_load_awaits;
}

void sim_load_end(sim *t, const char *name)
{
    for (size_t i = 0; i < t->loads_n; i++)
        if (!name || has_name(&t->loads[i], name))
            t->loads[i].load.every = 0;
}

/* A timer that was fired by hand can have moved the clock past a load's time.  The intervals in
 * between get no requests, and sim/service.h accounts for them. */
sim_us sim_loads_due(const sim *t)
{
    sim_us due = SIM_US_MAX;
    for (size_t i = 0; i < t->loads_n; i++)
        if (t->loads[i].load.every && t->loads[i].due < due)
            due = t->loads[i].due;
    return due > t->now ? due : t->now;
}

static void propose(sim *t, sim_steady_client *c)
{
    const sim_id leader = c->load.nodes ? 0 : sim_newest_leader(t);
    const sim_set nodes = leader ? sim_one(leader) : c->load.nodes;
    for (sim_id id = 0; (id = sim_next(nodes, id)) && !t->violation.invariant;) {
        const uint64_t request =
            sim_request_new(t, SIM_REQUEST_COMMAND, NULL, c->load.text, c->load.len, NULL);
        sim_load_ask(t, c, request, id, c->cause);
    }
}

void sim_loads_begin_interval(sim *t)
{
    assert(sim_loads_due(t) == t->now);
    sim_steady_client *c = t->loads;
    while (!c->load.every || c->due > t->now)
        c++;
    c->due = t->now + c->load.every;
    if (c->load.name)
        sim_named_load_ask(t, c);
    else
        propose(t, c);
}

uint64_t sim_loads_fingerprint(const sim *t)
{
    uint64_t hash = t->streams[0][SIM_CHOOSE_LATENCY].n;
    SIM_FOLD(&hash, t->streams[0][SIM_CHOOSE_LOSS].n);
    for (size_t i = 0; i < t->loads_n; i++) {
        const sim_steady_client *c = &t->loads[i];
        const sim_trip *trip = &c->trip;
        if (c->load.every)
            SIM_FOLD(&hash, i, c->due, c->load.nodes, c->load.site, c->server);
        if (trip->stage != SIM_TRIP_OVER)
            SIM_FOLD(&hash, i, trip->stage, trip->load.site, trip->began, trip->arrives,
                     trip->first, trip->server, trip->hops, trip->request, trip->outcome,
                     trip->leader);
    }
    return hash;
}
