/* fault_events.c - see fault_events.h. */
#include "traces/model/fault_events.h"
#include "traces/faults.h"
#include "traces/model/event_times.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <string.h>

static bool differs_from(const char *value, const char *usual)
{
    return value && strcmp(value, usual) != 0;
}

/* Only some commands have no event of their own for what they do. */
static trace_fault_role role_of_command(const trace_event *e)
{
    const sim_command_op op = trace_command_op(e);
    const sim_verb verb = trace_verb(e);
    if (op == SIM_COMMAND_OP_HOLD || op == SIM_COMMAND_OP_FAIL_APP || verb == SIM_VERB_SKEW ||
        verb == SIM_VERB_IGNORE || verb == SIM_VERB_REFUSE || verb == SIM_VERB_DRIFT ||
        differs_from(e->as->command.loss, TRACE_NO_LOSS) ||
        differs_from(e->as->command.latency, TRACE_USUAL_LATENCY))
        return TRACE_BEGINS_FAULT;
    const bool ends = op == SIM_COMMAND_OP_RELEASE || op == SIM_COMMAND_OP_MEND_APP ||
                      e->as->command.loss || e->as->command.latency;
    return ends ? TRACE_ENDS_FAULT : TRACE_IS_NO_FAULT;
}

static trace_fault_role role_of_disk(sim_disk_op op)
{
    static const trace_fault_role roles[SIM_DISK_OP_COUNT] = {
        [SIM_DISK_OP_HELD] = TRACE_BEGINS_FAULT,    [SIM_DISK_OP_ERROR] = TRACE_BEGINS_FAULT,
        [SIM_DISK_OP_DAMAGED] = TRACE_BEGINS_FAULT, [SIM_DISK_OP_RELEASED] = TRACE_ENDS_FAULT,
        [SIM_DISK_OP_OK] = TRACE_ENDS_FAULT,        [SIM_DISK_OP_LOST] = TRACE_SHOWS_FAULT,
        [SIM_DISK_OP_FAILED] = TRACE_SHOWS_FAULT,   [SIM_DISK_OP_TORN] = TRACE_SHOWS_FAULT,
        [SIM_DISK_OP_NOTIFIED] = TRACE_SHOWS_FAULT, [SIM_DISK_OP_DISCARDED] = TRACE_SHOWS_FAULT,
        [SIM_DISK_OP_CORRUPT] = TRACE_SHOWS_FAULT,  [SIM_DISK_OP_UNSYNCED] = TRACE_SHOWS_FAULT,
    };
    return trace_fault_of_disk_mode(op) != TRACE_FAULT_COUNT ? TRACE_BEGINS_FAULT : roles[op];
}

trace_fault_role trace_fault_role_of(const trace_event *e)
{
    static const trace_fault_role roles[SIM_EVENT_COUNT] = {
        [SIM_EVENT_CRASH] = TRACE_BEGINS_FAULT,     [SIM_EVENT_RESTART] = TRACE_ENDS_FAULT,
        [SIM_EVENT_PAUSE] = TRACE_BEGINS_FAULT,     [SIM_EVENT_RESUME] = TRACE_ENDS_FAULT,
        [SIM_EVENT_PARTITION] = TRACE_BEGINS_FAULT, [SIM_EVENT_HEAL] = TRACE_ENDS_FAULT,
        [SIM_EVENT_PREEMPT] = TRACE_BEGINS_FAULT,   [SIM_EVENT_PROCEED] = TRACE_ENDS_FAULT,
        [SIM_EVENT_DUPLICATE] = TRACE_BEGINS_FAULT,
    };
    if (e->kind == SIM_EVENT_COMMAND)
        return role_of_command(e);
    if (e->kind == SIM_EVENT_DISK)
        return role_of_disk(trace_disk_op(e));
    if (e->kind == SIM_EVENT_DROP)
        return e->as->message.drop == SIM_DROP_SCRIPT ? TRACE_BEGINS_FAULT : TRACE_SHOWS_FAULT;
    if (trace_is_caught(e))
        return TRACE_SHOWS_FAULT;
    if (e->kind == SIM_EVENT_HOLD)
        return e->as->message.released ? TRACE_IS_NO_FAULT : TRACE_SHOWS_FAULT;
    const bool replaces_disk =
        trace_is_recovery(e) ||
        (e->kind == SIM_EVENT_RESTART && e->as->lifecycle.how_id == SIM_HOW_WIPED);
    return replaces_disk ? TRACE_BEGINS_FAULT : roles[e->kind];
}

const trace_event *trace_catching_rule(const trace *t, sim_id from, sim_id to,
                                       const trace_event *until)
{
    enum { EVENTS_MAX = 4096 }; /* a link that is silent for longer has another fault */
    for (uint64_t seq = until->seq; seq && until->seq - seq < EVENTS_MAX; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_DELIVER && e->node_id == to && trace_sender(e) == from)
            return trace_is_caught(e) ? trace_event_numbered(t, e->as->message.rule) : NULL;
    }
    return NULL;
}
