/* message_filter.c - see message_filter.h. */
#include "tools/wavetank/replay/message_filter.h"
#include "sim/base/memory.h"
#include "tools/wavetank/replay/probe.h"
#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"

#include <stdlib.h>
#include <string.h>

/* A refusal stays, because it is news. */
static bool accepts_heartbeat(const trace *t, const trace_event *send)
{
    const trace_envelope *reply = trace_envelope_of(send);
    if (reply->rpc != TRACE_RPC_APPEND || !reply->reply || reply->answer == TRACE_NO)
        return false;
    /* It may have waited for the disk. */
    const trace_event *cause = trace_event_numbered(t, send->cause);
    while (cause && cause->kind != SIM_EVENT_DELIVER && cause->node_id == send->node_id)
        cause = trace_event_numbered(t, cause->cause);
    return cause && cause->kind == SIM_EVENT_DELIVER &&
           trace_is_empty_append(trace_envelope_of(cause));
}

static bool is_heartbeat(const trace *t, const trace_event *e)
{
    const trace_event *send = e->kind == SIM_EVENT_SEND ? e : trace_send_of(t, e);
    return trace_is_empty_append(trace_envelope_of(e)) || (send && accepts_heartbeat(t, send));
}

static bool matches(probe *p, const trace_event *e, bool is_both_ways)
{
    const trace_envelope *sent = trace_envelope_of(e);
    trace_envelope reversed = *sent;
    reversed.head.from = sent->head.to;
    reversed.head.to = sent->head.from;
    return probe_holds_for_message(p, e->as->message.id, sent) ||
           (is_both_ways && probe_holds_for_message(p, e->as->message.id, &reversed));
}

/* A filter is the condition `message FILTER`, which has only the arrow `->`. */
static bool select_matches(branches *b, const char *filter, sim_event_kind kind, bool *selected,
                           sim_text *error)
{
    const trace *t = branches_trace(b);
    sim_text condition = sim_text_formatted("message %s", filter);
    char *both_ways = strstr(condition.at, "<->");
    if (both_ways)
        *both_ways = ' ';
    probe *p = probe_new(b, condition.at, error);
    for (const trace_event *e = t->events; p && e < t->events + t->events_n; e++) {
        probe_step(p);
        selected[e->seq] = e->kind == kind && matches(p, e, both_ways != NULL);
    }
    sim_text_free(&condition);
    return p && probe_finish(p);
}

bool *message_filter_select(branches *b, const char *filter, sim_event_kind kind,
                            sim_text *error)
{
    const trace *t = branches_trace(b);
    bool *selected = sim_alloc((size_t)t->events_n + 1);
    if (strcmp(filter, "heartbeats") == 0) {
        for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
            selected[e->seq] = e->kind == kind && is_heartbeat(t, e);
    } else if (!select_matches(b, filter, kind, selected, error)) {
        free(selected);
        return NULL;
    }
    return selected;
}
