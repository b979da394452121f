/* scripted_steps.h - the steps that a script has taken in a node's place (sim/reactions.h). */
#ifndef TRACES_MODEL_SCRIPTED_STEPS_H
#define TRACES_MODEL_SCRIPTED_STEPS_H
#include "traces/trace.h"

/* A delivery that `ignore` or `refuse` has kept from the library. */
static inline bool trace_is_caught(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER && e->as->message.scripted;
}

/* A delivery that the library has got. */
static inline bool trace_is_heard(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER && !e->as->message.scripted;
}

/* The answer of `refuse`.  It is forged, but it answers a real request, and claims nothing. */
static inline bool trace_is_scripted_refusal(const trace_event *e)
{
    return e->kind == SIM_EVENT_SEND && e->as->message.scripted == SIM_SCRIPTED_REFUSE;
}

/* The scenario's reason for a delivery or a send, or NULL if the step is not scripted. */
static inline const char *trace_scripted_reason(const trace_event *e)
{
    if (!sim_event_is_message(e->kind) || !e->as->message.scripted)
        return NULL;
    return trace_or_empty(e->kind == SIM_EVENT_SEND ? e->as->message.why
                                                    : e->as->message.ignored);
}

#endif
