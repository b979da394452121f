/* choose.c - a decision that somebody else takes than the seed. */
#include "sim/choose.h"

#include <assert.h>

uint64_t sim_choose_asked(sim *t, sim_purpose purpose, sim_id who, uint64_t low, uint64_t high)
{
    const uint64_t v = t->chooser.choose(t->chooser.self, purpose, who, low, high);
    assert(low <= v && v <= high);
    return v;
}

sim_id sim_choose_node(sim *t, sim_set among)
{
    assert(among && !(among & ~sim_first_nodes(t->nodes)));
    sim_id id = sim_next(among, 0);
    for (uint64_t skip = sim_choose(t, SIM_CHOOSE_NODE, 0, 0, sim_count(among) - 1U); skip;
         skip--)
        id = sim_next(among, id);
    return id;
}
