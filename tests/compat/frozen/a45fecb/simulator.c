/* The functions of the simulator that 0.3.0 added. */
#include "sim/sim.h"
#include <stdio.h>

int main(void)
{
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1}, NULL);
    sim_elect(t, 1, NULL);
    sim_link_set_loss(t, 1, 2, 1000000);
    sim_link_set_latency(t, 1, 3, &(sim_range){10, 20});
    printf("degraded: %d %d %d\n", sim_link_is_degraded(t, 1, 2), sim_link_is_degraded(t, 1, 3),
           sim_link_is_degraded(t, 2, 1));
    sim_partition(t, (sim_set[]){sim_one(3), sim_one(1) | sim_one(2)}, 2);
    sim_heal_node(t, 3);
    printf("reachable: %d\n", sim_reachable(t, 1, 3));
    printf("chosen: %d\n", sim_choose_node(t, sim_one(2)));
    sim_shutdown(t, 2, NULL);
    printf("option: %d\n", sim_node_option_set(t, &(sim_node_option){2, "pre_vote", "on"}, NULL));
    printf("pre_vote: %d %d\n", (int)sim_options_of(t)->pre_vote,
           (int)sim_node_options_of(t, 2)->pre_vote);
    printf("corrupt: %d\n", sim_disk_corrupt_record(t, 2, SIM_RECORD_VOTE, NULL));
    printf("no snapshot: %d\n", sim_disk_corrupt_record(t, 2, SIM_RECORD_SNAPSHOT, NULL));
    printf("library: %d %d %d\n", (int)sim_library_unapplied(t, 1), (int)sim_library_reached(t),
           sim_engine_hung(t));
    sim_free(t);
}
