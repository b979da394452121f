/* effects.c - see sim/effects.h. */
#include "sim/effects.h"
#include "sim/client/steady_client.h"
#include "sim/node/node.h"

#include <string.h>

sim_tally sim_tally_of(const sim *t, sim_id node)
{
    const sim_node *n = sim_node_at(t, node);
    return (sim_tally){.writes_done = n->disk.done,
                       .disk_failures = n->disk.failures,
                       .damage_found = n->disk.damage_found,
                       .has_led = n->has_led,
                       .write_errors = n->disk.write_errors,
                       .read_errors = n->disk.read_errors,
                       .slowness = n->disk.slow,
                       .drift_ppm = n->clock.ppm,
                       .has_unreported_writes = sim_notifications_left(n),
                       .has_failed_to_apply = n->app_stuck};
}

uint64_t sim_messages_sent(const sim *t)
{
    return t->network.last_id;
}

bool sim_link_loses_all(const sim *t, sim_id from, sim_id to)
{
    const sim_link_quality *quality = sim_link_quality_at(t, from, to);
    return quality && quality->loss_ppm == SIM_LOSS_ALL;
}

bool sim_link_holds_all(const sim *t, sim_id from, sim_id to)
{
    return sim_network_is_held(&t->network, from, to);
}

bool sim_link_is_slow(const sim *t, sim_id from, sim_id to)
{
    const sim_link_quality *quality = sim_link_quality_at(t, from, to);
    return quality && quality->has_latency;
}

bool sim_answer_will_be_lost(const sim *t, sim_id node, const char *client)
{
    for (size_t i = 0; i < t->clients_n; i++)
        if (strcmp(t->clients[i].name, client) == 0)
            return sim_has(t->clients[i].loses, node);
    return false;
}

/* NULL once another has replaced it. */
static const sim_steady_client *load_of(const sim *t, uint64_t command)
{
    for (size_t i = 0; i < t->loads_n; i++)
        if (t->loads[i].cause == command)
            return &t->loads[i];
    return NULL;
}

bool sim_load_is_on(const sim *t, uint64_t command)
{
    const sim_steady_client *c = load_of(t, command);
    return c && c->load.every;
}

bool sim_load_was_accepted(const sim *t, uint64_t command)
{
    const sim_steady_client *c = load_of(t, command);
    return c && c->was_accepted;
}

/* ---- writes that wait for time ----------------------------------------------------------- */

static bool is_slower(sim_range range, sim_range usual)
{
    return range.low > usual.low || range.high > usual.high;
}

static bool has_own_latency(const sim_options *o, const sim_options *usual)
{
    return is_slower(o->disk_latency, usual->disk_latency) ||
           is_slower(o->persisted_latency, usual->persisted_latency);
}

bool sim_time_flows(const sim *t)
{
    return t->timed;
}

sim_us sim_write_delay(const sim *t, sim_id node)
{
    const sim_node *n = sim_node_at(t, node);
    sim_options usual;
    sim_options_default(&usual);
    if (!has_own_latency(n->options, &usual))
        return n->disk.slow;
    return n->disk.slow + n->options->disk_latency.high + n->options->persisted_latency.high;
}

void sim_writes_defer(sim *t)
{
    sim_options usual;
    sim_options_default(&usual);
    for (sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        n->disk.defers = n->disk.slow || has_own_latency(n->options, &usual);
        n->disk.last_before_deferring = sim_disk_last_number(&n->disk);
    }
}

void sim_writes_stop_deferring(sim *t, bool was_requested, sim_deferred *add_to)
{
    for (sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        const uint64_t last = sim_disk_last_number(&n->disk);
        const bool has_written = last > n->disk.last_before_deferring;
        if (n->disk.defers && sim_disk_busy(&n->disk) &&
            (has_written || (n->disk.slow && was_requested))) {
            n->disk.deferred = last;
            add_to->nodes |= sim_one(n->id);
            if (!n->disk.slow)
                add_to->ordinary |= sim_one(n->id);
        }
        n->disk.defers = false;
    }
}

void sim_writes_complete_deferred(sim *t, sim_set nodes)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        sim_node *n = &t->node[id];
        if (n->disk.deferred <= n->disk.done || n->disk.held || t->violation.invariant)
            continue;
        sim_input_disk(t, n, true);
        sim_clients_run(t);
    }
}
