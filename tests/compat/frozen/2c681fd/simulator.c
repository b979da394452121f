/* The functions of the simulator that 0.4.0 added. */
#include "sim/sim.h"
#include <stdio.h>

int main(void)
{
    void (*sample)(sim *, sim_observer, uint64_t) = sim_sample;
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .counts_replaced_entries = false,
                                   .shares_seeds = false, .guesses_outcomes = false}, NULL);
    sim_error error;
    size_t n = 9;
    sim_elect(t, 1, NULL);
    printf("the core has no threads: %d\n", sim_preempt(t, 1, &(sim_place){.pick = 1}, &error));
    printf("proceed: %d\n", sim_proceed(t, 1, &error));
    const sim_preemption *all = sim_preemptions(t, &n);
    printf("preemptions: %zu\n", n);
    for (size_t i = 0; i < n; i++)
        printf("%d %d %s\n", all[i].state == SIM_PREEMPTION_ARMED, all[i].node, all[i].why);
    printf("stopped: %d %d %d\n", (int)sim_stopped_threads(t, 1), sim_is_preempted(t, 1),
           sim_engine_deadlocked(t));
    sim_free(t);
    return !sample;
}
