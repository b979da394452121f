/* sites.h - where the nodes stand, and how far apart they are.
 *
 *     site east e1 e2
 *     option east <-> others latency 30ms..36ms
 *
 * A distance is the normal latency of some links.  It is no fault, so nothing that heals,
 * counts or blames faults may see it.  A scenario, a cluster and a trace share this
 * description. */
#ifndef SIM_SITES_H
#define SIM_SITES_H
#include "sim/options.h"
#include "sim/types.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct sim_site {
    const char *name;
    sim_set nodes;
    sim_id order[SIM_NODES_MAX + 1]; /* the same as the scenario lists them, and then 0 */
} sim_site;

typedef struct sim_distance {
    sim_set from, to;
    bool is_two_way;
    sim_range latency;
    uint32_t line; /* of the scenario */
} sim_distance;

/* Zero-initialized: none.  No node has two sites, and no link has two distances. */
typedef struct sim_sites {
    const sim_site *at;
    const sim_distance *distances;
    uint32_t n, distances_n;
} sim_sites;

void sim_site_add(sim_site *site, sim_id node);
/* These return NULL if there is none. */
const sim_site *sim_site_of(const sim_sites *s, sim_id node);
const sim_site *sim_site_named(const sim_sites *s, const char *name);
const sim_distance *sim_distance_of(const sim_sites *s, sim_id from, sim_id to);

/* The nodes to which the distance gives this node's links their latency. */
sim_set sim_distance_targets(const sim_distance *d, sim_id from);
/* The highest latency of any link, if those without a distance have the usual one. */
sim_us sim_sites_slowest(const sim_sites *s, sim_range usual);

/* "east tie w1": whole sites by their names, and then the other nodes.  names are by id. */
void sim_sites_put_nodes(const sim_sites *s, const char *const *names, sim_set nodes,
                         sim_text *out);
/* "30ms..36ms", or "50ms". */
void sim_distance_put_latency(const sim_distance *d, sim_text *out);

#ifdef __cplusplus
}
#endif
#endif
