/* debugger_stops.c - one pass over the trace for each search (see debugger_stops.h). */
#include "tools/wavetank/replay/debugger_stops.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/probe.h"

#include <stdlib.h>
#include <string.h>

static void read_value(probe *p, debugger_stop stop, sim_text *value)
{
    const char *leader = stop.leader_of ? probe_node(p, stop.leader_of)->leader : NULL;
    sim_text_set(value, "");
    if (leader)
        sim_text_set(value, *leader ? leader : "nobody");
    const probe_truth truth =
        leader ? PROBE_TRUE : probe_evaluate(p, stop.of_truth ? NULL : value);
    if (truth == PROBE_UNKNOWN)
        sim_text_set(value, "unknown");
    else if (stop.of_truth)
        sim_text_set(value, truth == PROBE_TRUE ? "true" : "false");
}

static bool goes_on(const stop_range *range, uint64_t seq, const stop_hit *hit)
{
    return seq <= range->high && (range->wants_last || !hit->seq) && !cmd_interrupted;
}

static void compare_value(sim_text *before, const char *value, uint64_t seq,
                          const stop_range *range, stop_hit *hit)
{
    if (strcmp(value, before->at) == 0)
        return;
    if (stop_range_takes(range, seq)) {
        hit->seq = seq;
        sim_text_set(&hit->was, before->at);
        sim_text_set(&hit->is_now, value);
    }
    sim_text_set(before, value);
}

const char *debugger_bare_value(const char *value, const char *label)
{
    for (size_t len; *label; label += len + (label[len] == ' ')) {
        len = strcspn(label, " ");
        if (strncmp(value, label, len) != 0 || value[len] != ' ')
            break;
        value += len + 1;
    }
    return value;
}

static void find_change(probe *p, debugger_stop stop, const stop_range *range, stop_hit *hit)
{
    sim_text before = {0}, value = {0};
    read_value(p, stop, &before);
    for (uint64_t seq = range->low; goes_on(range, seq, hit); seq++) {
        if (!probe_step(p))
            continue;
        read_value(p, stop, &value);
        compare_value(&before, value.at, seq, range, hit);
    }
    sim_text_free(&before);
    sim_text_free(&value);
}

static void find_rise(probe *p, const stop_range *range, stop_hit *hit)
{
    probe_truth before = probe_evaluate(p, NULL);
    (void)probe_has_new_match(p); /* those so far lie before the range */
    for (uint64_t seq = range->low; goes_on(range, seq, hit); seq++) {
        const bool may_differ = probe_step(p);
        const probe_truth now = may_differ ? probe_evaluate(p, NULL) : before;
        const bool has_new_match = may_differ && probe_has_new_match(p);
        hit->met_unknown |= now == PROBE_UNKNOWN;
        if (now == PROBE_TRUE && (before != PROBE_TRUE || has_new_match) &&
            stop_range_takes(range, seq))
            hit->seq = seq;
        before = now;
    }
}

bool *debugger_where_true(branches *b, const char *condition, uint64_t last, sim_text *error)
{
    probe *p = probe_new(b, condition, error);
    if (!p)
        return NULL;
    bool *holds = sim_alloc((size_t)last + 1);
    holds[0] = probe_evaluate(p, NULL) == PROBE_TRUE;
    for (uint64_t seq = 1; seq <= last && !cmd_interrupted; seq++)
        holds[seq] = probe_step(p) ? probe_evaluate(p, NULL) == PROBE_TRUE : holds[seq - 1];
    if (probe_finish(p) && !cmd_interrupted)
        return holds;
    free(holds);
    return NULL;
}

/* ---- a watch of changing nodes ---------------------------------------------------------- */

typedef struct selection_watch {
    debugger_stop stop;
    const trace *trace;
    probe *probes[SIM_NODES_MAX + 1]; /* the selector's, then one for each node */
    uint32_t probes_n;
} selection_watch;

static bool step_all(selection_watch *w)
{
    bool matters = false;
    for (uint32_t i = 0; i < w->probes_n; i++)
        matters |= probe_step(w->probes[i]);
    return matters;
}

/* "2 (n1), 1 (n3)" */
static void read_selection(selection_watch *w, sim_text *out)
{
    sim_set nodes = 0;
    sim_text value = {0}, label = {0};
    const char *field = w->stop.watched + strlen(w->stop.selector) + 1;
    probe_select(w->probes[0], w->stop.selector, &nodes);
    sim_text_set(out, nodes ? "" : "no node");
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        read_value(w->probes[id], (debugger_stop){.leader_of = w->stop.leader_of ? id : 0},
                   &value);
        sim_text_clear(&label);
        sim_text_format(&label, "%s %s", w->trace->names[id], field);
        sim_text_format(out, "%s%s (%s)", out->len ? ", " : "",
                        debugger_bare_value(value.at, label.at), w->trace->names[id]);
    }
    sim_text_free(&value);
    sim_text_free(&label);
}

static void find_selection_change(selection_watch *w, const stop_range *range, stop_hit *hit)
{
    sim_text before = {0}, value = {0};
    for (uint64_t seq = 1; seq < range->low; seq++)
        step_all(w);
    read_selection(w, &before);
    for (uint64_t seq = range->low; goes_on(range, seq, hit); seq++) {
        if (!step_all(w))
            continue;
        read_selection(w, &value);
        compare_value(&before, value.at, seq, range, hit);
    }
    sim_text_free(&before);
    sim_text_free(&value);
}

static bool find_in_selection(branches *b, debugger_stop stop, const stop_range *range,
                              stop_hit *hit, sim_text *error)
{
    selection_watch w = {stop, branches_trace(b), {probe_new_selector(b, error)}, 1};
    bool valid = true;
    while (valid && w.probes_n <= w.trace->header.nodes_n) {
        sim_text condition =
            sim_text_formatted("%s %s", w.trace->names[w.probes_n], stop.condition);
        w.probes[w.probes_n] = probe_new(b, condition.at, error);
        valid = w.probes[w.probes_n] != NULL;
        w.probes_n += valid;
        sim_text_free(&condition);
    }
    if (valid)
        find_selection_change(&w, range, hit);
    while (w.probes_n)
        valid &= probe_finish(w.probes[--w.probes_n]);
    return valid && !cmd_interrupted;
}

/* ---- any stop --------------------------------------------------------------------------- */

bool debugger_stop_find(branches *b, debugger_stop stop, const stop_range *range, stop_hit *hit,
                        sim_text *error)
{
    *hit = (stop_hit){0};
    if (stop.selector)
        return find_in_selection(b, stop, range, hit, error);
    probe *p = probe_new(b, stop.condition, error);
    if (!p)
        return false;
    for (uint64_t seq = 1; seq < range->low; seq++)
        probe_step(p);
    if (stop.watched)
        find_change(p, stop, range, hit);
    else
        find_rise(p, range, hit);
    return probe_finish(p) && !cmd_interrupted;
}

void stop_hit_free(stop_hit *hit)
{
    sim_text_free(&hit->was);
    sim_text_free(&hit->is_now);
}
