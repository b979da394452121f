/* heartbeats.c - see heartbeats.h. */
#include "traces/model/heartbeats.h"

#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"

#include <string.h>

static bool is_built_in(const trace *t)
{
    return strcmp(t->header.engine, "native") == 0;
}

/* An ordinary append names no previous entry either, but only to a follower without entries. */
bool trace_has_own_heartbeat(const trace *t)
{
    if (is_built_in(t))
        return false;
    sim_set with_entries = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind != SIM_EVENT_SEND && e->kind != SIM_EVENT_DELIVER)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        if (m->rpc != TRACE_RPC_APPEND)
            continue;
        const trace_fields fields = trace_fields_of(m);
        if (e->kind == SIM_EVENT_DELIVER && m->answer == TRACE_YES && fields.match)
            with_entries |= sim_one(m->head.from);
        if (e->kind == SIM_EVENT_SEND && trace_is_empty_append(m) && !fields.prev.index &&
            sim_has(with_entries, m->head.to))
            return true;
    }
    return false;
}

bool trace_sends_heartbeat(const trace *t, const trace_event *send, bool has_own)
{
    const trace_envelope *m = trace_envelope_of(send);
    if (!trace_is_empty_append(m))
        return false;
    if (is_built_in(t) || !trace_fields_of(m).prev.index)
        return true;
    /* A run may end before its first heartbeat.  Then only a timer makes it certain. */
    const trace_event *cause = trace_event_numbered(t, send->cause);
    return !has_own && (!cause || cause->kind == SIM_EVENT_TIMER);
}
