/* An observer, a checkpoint and a planted bug. */
#include "sim/sim.h"
#include "sim/event/event.h"
#include <stdio.h>

static void watch(void *self, const sim_event *event)
{
    const char *note = sim_event_kind_name(event->kind);
    if (event->kind == SIM_EVENT_PARTITION || event->kind == SIM_EVENT_HEAL)
        fprintf(self, "%s %s\n", note, event->as.links.text);
    if (event->kind == SIM_EVENT_DISK && event->node == 2)
        fprintf(self, "%s %s\n", note, event->as.disk.op);
    if (event->kind == SIM_EVENT_ROLE)
        fprintf(self, "%s %s\n", note, sim_role_name(event->as.role.to));
}

int main(void)
{
    const sim_observer observer = {watch, stdout};
    const char *bug = sim_engine_bug(&sim_engine_native, "vote_twice");
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .observers = &observer, .observers_n = 1,
                                   .bugs = (const char *const[]){bug, NULL}}, NULL);
    sim_checkpoint *start = sim_checkpoint_new(t, NULL);
    sim_elect(t, 1, NULL);
    sim_partition(t, (sim_set[]){sim_one(3), sim_one(1) | sim_one(2)}, 2);
    const uint64_t id = sim_propose(t, 1, "add 5", 5, "five", NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    sim_heal(t);
    sim_request request;
    sim_request_of(t, id, &request);
    printf("%s %s after %d steps\n", sim_status_name(request.status), request.answer, (int)sim_steps(t));
    sim_checkpoint_restore(t, start);
    sim_timeout(t, 1, NULL);
    sim_timeout(t, 2, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    puts(sim_violation(t)->invariant);
    sim_checkpoint_free(start);
    sim_free(t);
}
