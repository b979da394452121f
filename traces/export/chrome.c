/* chrome.c - Chrome's trace events, which Perfetto and chrome://tracing show: a track
 * for each node with its roles, what it does in them, and arrows for messages.
 *
 * An event takes a microsecond at least, so that what happens at once can be seen one after the
 * other; the true time stands among its arguments. */
#include "sim/base/memory.h"
#include "traces/out.h"
#include "traces/shorthand.h"

#include <stdlib.h>

typedef struct track { /* of a node; 0 is the script */
    uint64_t since;    /* its role began */
    sim_text role;     /* "leader, term 2" */
} track;

typedef struct exporter {
    trace_out *o;
    const trace *t;
    sim_text words;
    bool any;
} exporter;

/* Up to its arguments, which may follow. */
static void begin(exporter *x, const char *phase, uint32_t tid, uint64_t ts, const char *name)
{
    trace_out *o = x->o;
    trace_out_put(o, x->any ? ",\n" : "\n");
    trace_out_put(o, "{\"ph\":\"");
    trace_out_put(o, phase);
    trace_out_put(o, "\",\"pid\":1,\"tid\":");
    trace_out_u64(o,
                  tid ? tid : x->t->header.nodes_n + 1); /* Perfetto reads tid 0 as the pid */
    trace_out_put(o, ",\"ts\":");
    trace_out_u64(o, ts);
    trace_out_put(o, ",\"name\":");
    trace_out_json_text(o, name);
    x->any = true;
}

static void put_number(exporter *x, const char *key, uint64_t n)
{
    trace_out_put(x->o, ",\"");
    trace_out_put(x->o, key);
    trace_out_put(x->o, "\":");
    trace_out_u64(x->o, n);
}

static void put_name(exporter *x, const char *what, uint32_t tid, const char *name)
{
    begin(x, "M", tid, 0, what);
    trace_out_put(x->o, ",\"args\":{\"name\":");
    trace_out_json_text(x->o, name);
    trace_out_put(x->o, "}}");
}

/* The role that ends now. */
static void put_role(exporter *x, track *tracks, uint32_t node, uint64_t ts)
{
    track *role = &tracks[node];
    if (role->role.len && ts > role->since) {
        begin(x, "X", node, role->since, role->role.at);
        put_number(x, "dur", ts - role->since);
        trace_out_char(x->o, '}');
    }
    role->since = ts;
}

static void put_event(exporter *x, const trace_event *e, uint32_t tid, uint64_t ts)
{
    sim_text_clear(&x->words);
    trace_event_words(x->t, e, &x->words);
    begin(x, "X", tid, ts, x->words.at);
    put_number(x, "dur", 1);
    trace_out_put(x->o, ",\"args\":{\"at_us\":");
    trace_out_u64(x->o, e->at_us);
    put_number(x, "seq", e->seq);
    put_number(x, "cause", e->cause);
    put_number(x, "line", e->line);
    trace_out_put(x->o, "}}");
}

/* An arrow begins where its message leaves, and ends where it arrives. */
static void put_arrow(exporter *x, const trace_event *e, uint32_t tid, uint64_t ts)
{
    if (e->kind != SIM_EVENT_SEND && e->kind != SIM_EVENT_DELIVER)
        return;
    const trace_event *send = trace_send_of(x->t, e);
    begin(x, e->kind == SIM_EVENT_SEND ? "s" : "f", tid, ts, trace_envelope_of(e)->type);
    trace_out_put(x->o, e->kind == SIM_EVENT_SEND ? ",\"cat\":\"message\""
                                                  : ",\"cat\":\"message\",\"bp\":\"e\"");
    put_number(x, "id", send->seq);
    trace_out_char(x->o, '}');
}

static void name_role(const trace_node *n, sim_text *role)
{
    sim_text_clear(role);
    if (n->crashed || n->paused)
        sim_text_put(role, n->crashed ? "crashed" : "paused");
    else if (n->unknown & SIM_STATE_TERM)
        sim_text_put(role, n->role);
    else
        sim_text_format(role, "%s, term %llu", n->role, (unsigned long long)n->term);
}

bool trace_export_chrome(const trace *t, trace_sink sink)
{
    exporter x = {.o = trace_out_new(sink), .t = t};
    trace_model *m = trace_model_new(t);
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    track *tracks = sim_alloc((n + 1) * sizeof *tracks);
    sim_text role = {0};
    uint64_t ts = 0;
    trace_out_put(x.o, "{\"displayTimeUnit\":\"ms\",\"traceEvents\":[");
    put_name(&x, "process_name", 0, *t->header.title ? t->header.title : "A run");
    put_name(&x, "thread_name", 0, "script");
    for (uint32_t i = 0; i < n; i++) {
        put_name(&x, "thread_name", i + 1, nodes[i].name);
        name_role(&nodes[i], &tracks[i + 1].role);
    }
    for (uint64_t i = 0; i < t->events_n && !x.o->failed; i++) {
        const trace_event *e = &t->events[i];
        const int node = e->node_id - 1;
        const uint32_t tid = (uint32_t)(node + 1);
        ts = e->at_us > ts ? e->at_us : ts + 1;
        (void)trace_model_step(m);
        if (node >= 0) {
            name_role(&nodes[node], &role);
            if (strcmp(role.at, tracks[tid].role.at) != 0) {
                put_role(&x, tracks, tid, ts);
                sim_text_clear(&tracks[tid].role);
                sim_text_put(&tracks[tid].role, role.at);
            }
        }
        put_event(&x, e, tid, ts);
        put_arrow(&x, e, tid, ts);
    }
    for (uint32_t i = 1; i <= n; i++) {
        put_role(&x, tracks, i, ts + 1);
        sim_text_free(&tracks[i].role);
    }
    trace_out_put(x.o, "\n]}\n");
    const bool all_arrived = trace_out_flush(x.o);
    trace_out_free(x.o);
    trace_model_free(m);
    sim_text_free(&x.words);
    sim_text_free(&role);
    free(tracks);
    return all_arrived;
}
