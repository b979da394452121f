/* note.h - aliases that keep released C programs compiling (docs/compatibility.md).
 *
 * sim/sim.h and traces/trace.h include this header.  Type aliases are macros so that they also
 * work as tags, as in `struct sim_note`.  Aliases of members are unions in their structs. */
#ifndef SIM_NOTE_H
#define SIM_NOTE_H
#include "sim/event/event.h"

#define sim_note           sim_event
#define sim_note_kind      sim_event_kind
#define sim_note_kind_name sim_event_kind_name
#define sim_note_describe  sim_event_describe
#define sim_flight         sim_queued_message
#define sim_life           sim_lifecycle
#define sim_life_of        sim_lifecycle_of
#define sim_events         sim_steps

/* A second enum would be shorter, but compilers warn when two enum types are compared. */
#define SIM_NOTES          SIM_EVENTS
#define SIM_NOTE_SECTION   SIM_EVENT_SECTION
#define SIM_NOTE_NOTE      SIM_EVENT_NOTE
#define SIM_NOTE_COMMAND   SIM_EVENT_COMMAND
#define SIM_NOTE_TIMER     SIM_EVENT_TIMER
#define SIM_NOTE_SEND      SIM_EVENT_SEND
#define SIM_NOTE_DELIVER   SIM_EVENT_DELIVER
#define SIM_NOTE_DROP      SIM_EVENT_DROP
#define SIM_NOTE_DUPLICATE SIM_EVENT_DUPLICATE
#define SIM_NOTE_HOLD      SIM_EVENT_HOLD
#define SIM_NOTE_ROLE      SIM_EVENT_ROLE
#define SIM_NOTE_TERM      SIM_EVENT_TERM
#define SIM_NOTE_VOTE      SIM_EVENT_VOTE
#define SIM_NOTE_APPEND    SIM_EVENT_APPEND
#define SIM_NOTE_TRUNCATE  SIM_EVENT_TRUNCATE
#define SIM_NOTE_COMMIT    SIM_EVENT_COMMIT
#define SIM_NOTE_APPLY     SIM_EVENT_APPLY
#define SIM_NOTE_SNAPSHOT  SIM_EVENT_SNAPSHOT
#define SIM_NOTE_CONFIG    SIM_EVENT_CONFIG
#define SIM_NOTE_DISK      SIM_EVENT_DISK
#define SIM_NOTE_CRASH     SIM_EVENT_CRASH
#define SIM_NOTE_RESTART   SIM_EVENT_RESTART
#define SIM_NOTE_PAUSE     SIM_EVENT_PAUSE
#define SIM_NOTE_RESUME    SIM_EVENT_RESUME
#define SIM_NOTE_PARTITION SIM_EVENT_PARTITION
#define SIM_NOTE_HEAL      SIM_EVENT_HEAL
#define SIM_NOTE_REQUEST   SIM_EVENT_REQUEST
#define SIM_NOTE_RESPONSE  SIM_EVENT_RESPONSE
#define SIM_NOTE_EXPECT    SIM_EVENT_EXPECT
#define SIM_NOTE_VIOLATION SIM_EVENT_VIOLATION
#define SIM_NOTE_COUNT     SIM_EVENT_COUNT

/* No field has this kind: sets of nodes are described as text. */
#define SIM_FIELD_SET ((sim_field_kind)-1)

/* Returns the field names of an event kind, followed by NULL.  The list is static. */
static inline const char *const *sim_note_field_names(sim_event_kind kind)
{
    enum { NAMES_MAX = 31 };
    static const char *names[SIM_EVENT_COUNT][NAMES_MAX + 1];
    const sim_event_value *values = sim_event_values(kind);
    for (size_t i = 0; i < NAMES_MAX && values[i].name; i++)
        names[kind][i] = values[i].name;
    return names[kind];
}

#endif
