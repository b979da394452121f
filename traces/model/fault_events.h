/* fault_events.h - whether an event begins a fault, ends one, or shows what one does.
 *
 *     isolate n1          the command has no role, because its next event says the same
 *     partition           TRACE_BEGINS_FAULT
 *     drop, by the cut    TRACE_SHOWS_FAULT
 *     heal                TRACE_ENDS_FAULT
 *
 * It looks only at the event.  traces/faults.h says which faults are in force. */
#ifndef TRACES_MODEL_FAULT_EVENTS_H
#define TRACES_MODEL_FAULT_EVENTS_H
#include "traces/trace.h"

typedef enum trace_fault_role {
    TRACE_IS_NO_FAULT,
    TRACE_BEGINS_FAULT, /* also one without an end, such as a `drop` or a wiped disk */
    TRACE_ENDS_FAULT,
    TRACE_SHOWS_FAULT,
} trace_fault_role;

trace_fault_role trace_fault_role_of(const trace_event *e);

static inline bool trace_begins_fault(const trace_event *e)
{
    return trace_fault_role_of(e) == TRACE_BEGINS_FAULT;
}
/* The `ignore` or `refuse` that has caught the latest delivery from one node to the other, up
 * to this event; or NULL. */
const trace_event *trace_catching_rule(const trace *t, sim_id from, sim_id to,
                                       const trace_event *until);

#endif
