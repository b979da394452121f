/* The functions and fields of the simulator that 0.5.0 added. */
#include "sim/sim.h"
#include <stdio.h>

int main(void)
{
    sim_config config = {.nodes = 3, .seed = 1};
    sim_error error;
    printf("zero: %d", sim_options_are_zero(&config.options));
    sim_options_default(&config.options);
    printf(" %d\n", sim_options_are_zero(&config.options));
    sim *t = sim_new(&config, NULL);
    sim_elect(t, 1, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    printf("backup: %d\n", sim_backup(t, 3, "monday", &error));
    sim_propose(t, 1, "add 1", 5, "write", NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    printf("while it runs: %d\n", sim_recover(t, 3, "monday", 0, &error));
    sim_crash(t, 3, false, NULL);
    printf("no such backup: %d\n", sim_recover(t, 3, "tuesday", 0, &error));
    printf("from the backup: %d", sim_recover(t, 3, "monday", 0, &error));
    printf(", last %d\n", (int)sim_view_of(t, 3)->last.index);
    for (sim_id node = 1; node <= 3; node++)
        sim_crash(t, node, false, NULL);
    printf("forced: %d\n", sim_recover(t, 2, NULL, sim_one(2), &error));
    sim_timeout(t, 2, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    printf("leads alone: %d\n", sim_view_of(t, 2)->role == SIM_LEADER);
    sim_free(t);

    /* The rest only has to compile. */
    void (*forget)(const sim_engine *) = sim_engine_forget;
    sim_event e = {.kind = SIM_EVENT_RESTART};
    e.as.disk.backup = e.as.lifecycle.backup = (sim_violation_info){0}.last_words;
    e.as.lifecycle.copied = SIM_DISK_OP_BACKUP + SIM_NEEDS_FORCE_CONFIG + sizeof SIM_OUTCOME_UNKNOWN;
    e.as.lifecycle.forced = false;
    return !forget || e.as.lifecycle.forced;
}
