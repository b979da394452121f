/* sites.c - see sites.h. */
#include "sim/sites.h"

#include <assert.h>
#include <string.h>

void sim_site_add(sim_site *site, sim_id node)
{
    assert(node && node <= SIM_NODES_MAX && !sim_has(site->nodes, node));
    site->order[sim_count(site->nodes)] = node;
    site->nodes |= sim_one(node);
}

const sim_site *sim_site_of(const sim_sites *s, sim_id node)
{
    for (uint32_t i = 0; i < s->n; i++)
        if (sim_has(s->at[i].nodes, node))
            return &s->at[i];
    return NULL;
}

const sim_site *sim_site_named(const sim_sites *s, const char *name)
{
    for (uint32_t i = 0; i < s->n; i++)
        if (strcmp(s->at[i].name, name) == 0)
            return &s->at[i];
    return NULL;
}

sim_set sim_distance_targets(const sim_distance *d, sim_id from)
{
    const sim_set forth = sim_has(d->from, from) ? d->to : 0;
    const sim_set back = d->is_two_way && sim_has(d->to, from) ? d->from : 0;
    return (forth | back) & ~sim_one(from);
}

const sim_distance *sim_distance_of(const sim_sites *s, sim_id from, sim_id to)
{
    for (uint32_t i = 0; i < s->distances_n; i++)
        if (sim_has(sim_distance_targets(&s->distances[i], from), to))
            return &s->distances[i];
    return NULL;
}

sim_us sim_sites_slowest(const sim_sites *s, sim_range usual)
{
    sim_us slowest = usual.high;
    for (uint32_t i = 0; i < s->distances_n; i++)
        if (s->distances[i].latency.high > slowest)
            slowest = s->distances[i].latency.high;
    return slowest;
}

void sim_sites_put_nodes(const sim_sites *s, const char *const *names, sim_set nodes,
                         sim_text *out)
{
    const size_t start = out->len;
    sim_text_put(out, "");
    for (uint32_t i = 0; i < s->n; i++) {
        if (s->at[i].nodes & ~nodes)
            continue;
        sim_text_format(out, "%s%s", out->len > start ? " " : "", s->at[i].name);
        nodes &= ~s->at[i].nodes;
    }
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        sim_text_format(out, "%s%s", out->len > start ? " " : "", names[id]);
}

void sim_distance_put_latency(const sim_distance *d, sim_text *out)
{
    sim_text_us(out, d->latency.low);
    if (d->latency.high > d->latency.low) {
        sim_text_put(out, "..");
        sim_text_us(out, d->latency.high);
    }
}
