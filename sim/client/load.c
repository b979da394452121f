/* load.c - see sim/load.h. */
#include "sim/load.h"
#include "sim/client/client.h"
#include "sim/measures.h"
#include "sim/node/node.h"

#include <assert.h>

void sim_load(sim *t, const char *command, size_t len, sim_us every, sim_set nodes)
{
    if (!every) /* a load that replaces another also takes over its outage */
        sim_measure_load_ends(t);
    t->load = (sim_steady_client){.command = command,
                                  .len = len,
                                  .every = every,
                                  .due = t->now,
                                  .cause = t->command,
                                  .nodes = nodes};
}

void sim_load_propose(sim *t)
{
    sim_steady_client *load = &t->load;
    assert(load->every && t->now >= load->due);
    load->due = t->now + load->every;
    const sim_id leader = load->nodes ? 0 : sim_newest_leader(t);
    const sim_set nodes = leader ? sim_one(leader) : load->nodes;
    if (!nodes)
        sim_measure_write(t, 0);
    for (sim_id id = 0; (id = sim_next(nodes, id)) && !t->violation.invariant;) {
        const uint64_t request =
            sim_request_new(t, SIM_REQUEST_COMMAND, NULL, load->command, load->len, NULL);
        sim_measure_write(t, request);
        sim_input_request(t, request, id, load->cause);
    }
}
