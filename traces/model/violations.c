/* violations.c - see violations.h. */
#include "traces/model/violations.h"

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
