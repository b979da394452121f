/* Plants a bug as the manual showed it. */
#include "sim/sim.h"
#include <stdio.h>

int main(void)
{
    sim *t = sim_new(&(sim_config){.nodes = 3, .bugs = sim_engine_bug(&sim_engine_native, "vote_twice")}, NULL);
    sim_timeout(t, 1, NULL);
    sim_timeout(t, 2, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    puts(sim_violation(t) ? sim_violation(t)->invariant : "no violation");
    sim_free(t);
}
