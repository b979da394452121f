/* violations.c - see violations.h. */
#include "traces/model/violations.h"
#include "traces/model/message_fields.h"
#include "traces/model/typed_fields.h"

const trace_event *trace_passed_violation(const trace *t)
{
    bool goes_on = false;
    for (uint64_t i = t->violated && !trace_is_recording(t) ? t->events_n : 0; i-- > 0;) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_VIOLATION)
            return goes_on ? e : NULL;
        /* A run that stops may still finish the step in which it is. */
        goes_on |= e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_DELIVER ||
                   e->kind == SIM_EVENT_TIMER;
    }
    return NULL;
}

check_waivers trace_waivers(const trace *t)
{
    check_waivers waived = 0;
    for (uint32_t i = 0; i < t->header.options_n; i++)
        if (sim_equals(t->header.options[i].name, "waive"))
            (void)check_waivers_add(t->header.options[i].value, &waived, NULL);
    return waived;
}

const trace_event *trace_disowning_request(const trace *t, const trace_event *violation)
{
    const uint64_t elected = trace_violation_seq(violation, 0);
    if (check_rule_named(violation->as->violation.rule) != RULE_leader_truncates || !elected)
        return NULL;
    const sim_id leader = t->events[elected - 1].node_id;
    const uint64_t index = trace_violation_index(violation, 1);
    for (uint64_t seq = trace_violation_seq(violation, 1); seq; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->node_id != leader)
            continue;
        if (e->kind == SIM_EVENT_TERM ||
            (e->kind == SIM_EVENT_APPEND && e->as->append.index <= index))
            return NULL; /* it has not campaigned, or has written the entry since */
        if (e->kind != SIM_EVENT_SEND || e->as->message.forged)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        const trace_fields f = trace_fields_of(m);
        if (m->rpc == TRACE_RPC_VOTE && !m->reply && f.has_last)
            return f.last.index < index ? e : NULL;
    }
    return NULL;
}
