/* majorities.c - see majorities.h. */
#include "traces/model/majorities.h"
#include "sim/quorum.h"
#include "traces/faults.h"

#include <assert.h>

static bool is_open(const trace_model *m, sim_id from, sim_id to)
{
    return !trace_model_fault(m, TRACE_FAULT_CUT, from, to) &&
           !trace_model_fault(m, TRACE_FAULT_LINK_HELD, from, to);
}

sim_set trace_model_reachable(const trace_model *m, sim_id caller, sim_set peers)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    assert(caller <= n);
    sim_set reachable = 0;
    for (sim_id id = 0; (id = sim_next(peers & sim_first_nodes(n), id));)
        if (!nodes[id - 1].crashed && !nodes[id - 1].paused && is_open(m, caller, id) &&
            is_open(m, id, caller))
            reachable |= sim_one(id);
    return reachable;
}

trace_shortfall trace_lacking_quorum(const sim_membership *members, sim_set nodes,
                                     bool half_suffices)
{
    const bool is_old = sim_has_quorum_of(nodes, members->voters, half_suffices);
    const sim_set voters = is_old ? members->outgoing : members->voters;
    if (!voters || sim_has_quorum_of(nodes, voters, half_suffices))
        return (trace_shortfall){0};
    const trace_half half = is_old ? TRACE_HALF_OLD : TRACE_HALF_NEW;
    return (trace_shortfall){voters, sim_quorum_size(voters, half_suffices),
                             members->outgoing ? half : TRACE_HALF_ONLY};
}

uint32_t trace_model_sides(const trace_model *m, sim_set nodes, sim_set sides[SIM_NODES_MAX])
{
    uint32_t n = 0;
    for (sim_set left = nodes; left; left &= ~sides[n++]) {
        const sim_id first = sim_next(left, 0);
        sides[n] = trace_model_reachable(m, first, nodes) | sim_one(first);
        for (sim_id id = first; (id = sim_next(sides[n], id));)
            if (trace_model_reachable(m, id, nodes) != sides[n])
                return 0;
    }
    return n;
}
