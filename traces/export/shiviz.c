/* shiviz.c - a log with vector clocks, for ShiViz and other programs that read its
 * format.
 *
 * Its first line is the regular expression that takes an event apart, the second one, which
 * would part several runs, is empty.  An event has two lines: what happened, and the node with
 * its clock.  What the script does stands under "script", what becomes of messages on their way
 * under "network". */
#include "sim/base/memory.h"
#include "traces/out.h"
#include "traces/shorthand.h"

#include <stdlib.h>

enum { SCRIPT, NETWORK, OTHERS }; /* hosts after the nodes */

static uint32_t host_of(const trace *t, const trace_event *e)
{
    const uint32_t nodes = t->header.nodes_n;
    if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD ||
        e->kind == SIM_EVENT_DUPLICATE || e->kind == SIM_EVENT_CONNECTION)
        return nodes + NETWORK;
    return e->node_id ? e->node_id - 1U : nodes + SCRIPT;
}

static const char *host_name(const trace *t, uint32_t host)
{
    static const char *const others[OTHERS] = {[SCRIPT] = "script", [NETWORK] = "network"};
    const uint32_t nodes = t->header.nodes_n;
    static const char *const spare[OTHERS] = {"|script|", "|network|"}; /* no node has a bar */
    if (host < nodes)
        return t->header.nodes[host];
    return (trace_node_of(t, others[host - nodes]) < 0 ? others : spare)[host - nodes];
}

static void put_event(trace_out *o, const trace *t, const trace_event *e, const uint64_t *clock,
                      uint32_t hosts, sim_text *words)
{
    sim_text_clear(words);
    trace_event_words(t, e, words);
    trace_out_bytes(o, words->at, words->len);
    trace_out_char(o, '\n');
    trace_out_put(o, host_name(t, host_of(t, e)));
    const char *before = " {";
    for (uint32_t i = 0; i < hosts; i++) {
        if (!clock[i])
            continue;
        trace_out_put(o, before);
        trace_out_json_text(o, host_name(t, i));
        trace_out_char(o, ':');
        trace_out_u64(o, clock[i]);
        before = ",";
    }
    trace_out_put(o, "}\n");
}

bool trace_export_shiviz(const trace *t, trace_sink sink)
{
    const uint32_t hosts = t->header.nodes_n + OTHERS;
    const size_t bytes = hosts * sizeof(uint64_t);
    sim_arena arena = {0};
    sim_text words = {0};
    trace_out *o = trace_out_new(sink);
    uint64_t *now = sim_alloc(hosts * bytes); /* each host's clock */
    /* The clocks of events with far effects. */
    uint64_t **at = sim_alloc((size_t)(t->events_n + 1) * sizeof *at);
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->cause && !at[e->cause] && host_of(t, e) != host_of(t, &t->events[e->cause - 1]))
            at[e->cause] = sim_arena_take(&arena, bytes);
    }
    trace_out_put(o, "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n");
    for (uint64_t i = 0; i < t->events_n && !o->failed; i++) {
        const trace_event *e = &t->events[i];
        uint64_t *clock = now + host_of(t, e) * hosts;
        for (uint32_t k = 0; at[e->cause] && k < hosts; k++)
            clock[k] = at[e->cause][k] > clock[k] ? at[e->cause][k] : clock[k];
        clock[host_of(t, e)]++;
        if (at[e->seq])
            memcpy(at[e->seq], clock, bytes);
        put_event(o, t, e, clock, hosts, &words);
    }
    const bool all_arrived = trace_out_flush(o);
    trace_out_free(o);
    sim_text_free(&words);
    sim_arena_free(&arena);
    free(now);
    free(at);
    return all_arrived;
}
