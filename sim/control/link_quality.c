/* link_quality.c - links that lose some messages, or that have their own latency.
 *
 * node/transport.c applies both when a message is sent. */
#include "sim/node/node.h"

#include <assert.h>

static sim_link_quality *quality_to_change(sim *t, sim_id from, sim_id to)
{
    assert(sim_is_node(t, from) && sim_is_node(t, to) && from != to);
    sim_network *w = &t->network;
    if (!w->qualities)
        w->qualities =
            sim_pool_alloc(t->pool, (size_t)t->nodes * t->nodes * sizeof *w->qualities);
    return sim_link_quality_at(t, from, to);
}

void sim_link_set_loss(sim *t, sim_id from, sim_id to, uint32_t loss_ppm)
{
    assert(loss_ppm <= SIM_LOSS_ALL);
    if (!sim_may_move(t, NULL))
        return;
    sim_link_quality *quality = quality_to_change(t, from, to);
    quality->loss_ppm = loss_ppm;
    quality->loss_cause = t->command;
    if (t->tcp)
        sim_tcp_links_changed(t, t->command);
}

void sim_link_set_latency(sim *t, sim_id from, sim_id to, const sim_range *latency)
{
    assert(!latency || latency->low <= latency->high);
    if (!sim_may_move(t, NULL))
        return;
    sim_link_quality *quality = quality_to_change(t, from, to);
    quality->has_latency = latency != NULL;
    quality->latency = latency ? *latency : (sim_range){0};
}

bool sim_link_is_degraded(const sim *t, sim_id from, sim_id to)
{
    assert(sim_is_node(t, from) && sim_is_node(t, to));
    const sim_link_quality *quality = sim_link_quality_at(t, from, to);
    return quality && (quality->loss_ppm || quality->has_latency);
}

void sim_set_distances(sim *t, const sim_sites *sites)
{
    if (!sites->distances_n)
        return;
    sim_range *normal = sim_pool_alloc(t->pool, (size_t)t->nodes * t->nodes * sizeof *normal);
    t->network.normal_latencies = normal;
    for (sim_id from = 1; from <= (sim_id)t->nodes; from++) {
        for (sim_id to = 1; to <= (sim_id)t->nodes; to++) {
            const sim_distance *distance = sim_distance_of(sites, from, to);
            *normal++ = distance ? distance->latency : t->options.latency;
        }
    }
}

sim_us sim_slowest_latency(const sim *t)
{
    const sim_range *normal = t->network.normal_latencies;
    sim_us slowest = t->options.latency.high;
    for (uint32_t i = 0; normal && i < t->nodes * t->nodes; i++)
        slowest = normal[i].high > slowest ? normal[i].high : slowest;
    return slowest;
}
