/* An observer, the message queue and the life of a node. */
#include "sim/sim.h"
#include "sim/note.h"
#include <stdio.h>

static void print_field(void *self, const sim_field *field)
{
    if (field->kind != SIM_FIELD_SET)
        fprintf(self, " %s", field->name);
}

static void watch(void *self, const struct sim_note *note)
{
    const sim_note_kind event = note->kind; /* `note` and `event` are the user's names */
    if (event == SIM_NOTE_DROP)
        printf("lost: %s\n", sim_drop_name(note->as.message.drop));
    if (event == SIM_NOTE_RESTART && note->as.life.how)
        printf("restart: %s\n", note->as.life.how);
    if (event == SIM_NOTE_VOTE) {
        printf("%s (%s):", sim_note_kind_name(event), sim_note_field_names(event)[0]);
        sim_note_describe(&sim_engine_native, note, print_field, self);
        puts("");
    }
}

int main(void)
{
    const sim_observer observer = {.note = watch, .self = stdout};
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .observers = &observer, .observers_n = 1}, NULL);
    sim_timeout(t, 1, NULL);
    sim_flight flight;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &flight);)
        printf("message %d\n", (int)flight.id);
    sim_crash(t, 3, false, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    const sim_life life = sim_life_of(t, 3);
    const sim_point last = sim_view_of(t, 1)->last;
    printf("crashed %d, last %d@%d, steps %d\n", life == SIM_CRASHED, (int)last.index, (int)last.term,
           (int)sim_events(t));
    sim_restart(t, 3, true, NULL);
    sim_change_members(t, 1, SIM_CHANGE_RECONFIGURE, 0, &(sim_membership){.voters = 3, .by_hand = true}, NULL, NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    printf("still joint at index %d\n", (int)sim_view_of(t, 1)->commit);
    sim_free(t);
}
