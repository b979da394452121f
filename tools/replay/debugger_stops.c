/* debugger_stops.c - one pass over the trace for each search (see debugger_stops.h). */
#include "tools/replay/debugger_stops.h"
#include "tools/cmd.h"
#include "tools/replay/probe.h"

#include <string.h>

static void assign(sim_text *text, const char *value)
{
    sim_text_clear(text);
    sim_text_put(text, value);
}

static void read_value(probe *p, debugger_stop stop, sim_text *value)
{
    const char *leader = stop.leader_of ? probe_node(p, stop.leader_of)->leader : NULL;
    assign(value, "");
    if (leader)
        assign(value, *leader ? leader : "nobody");
    else if (probe_evaluate(p, value) == PROBE_UNKNOWN)
        assign(value, "unknown");
}

static void find_change(probe *p, debugger_stop stop, uint64_t low, uint64_t high,
                        bool wants_last, stop_hit *hit)
{
    sim_text value = {0};
    read_value(p, stop, &hit->is_now);
    for (uint64_t seq = low; seq <= high && (wants_last || !hit->seq) && !cmd_interrupted;
         seq++) {
        if (!probe_step(p))
            continue;
        read_value(p, stop, &value);
        if (strcmp(value.at, hit->is_now.at) == 0)
            continue;
        hit->seq = seq;
        assign(&hit->was, hit->is_now.at);
        assign(&hit->is_now, value.at);
    }
    sim_text_free(&value);
}

static void find_rise(probe *p, uint64_t low, uint64_t high, bool wants_last, stop_hit *hit)
{
    probe_truth before = probe_evaluate(p, NULL);
    for (uint64_t seq = low; seq <= high && (wants_last || !hit->seq) && !cmd_interrupted;
         seq++) {
        const probe_truth now = probe_step(p) ? probe_evaluate(p, NULL) : before;
        hit->met_unknown |= now == PROBE_UNKNOWN;
        if (now == PROBE_TRUE && before != PROBE_TRUE)
            hit->seq = seq;
        before = now;
    }
}

bool debugger_stop_find(branches *b, debugger_stop stop, uint64_t low, uint64_t high,
                        bool wants_last, stop_hit *hit, sim_text *error)
{
    *hit = (stop_hit){0};
    probe *p = probe_new(b, stop.condition, error);
    if (!p)
        return false;
    for (uint64_t seq = 1; seq < low; seq++)
        probe_step(p);
    if (stop.watched)
        find_change(p, stop, low, high, wants_last, hit);
    else
        find_rise(p, low, high, wants_last, hit);
    return probe_finish(p) && !cmd_interrupted;
}

void stop_hit_free(stop_hit *hit)
{
    sim_text_free(&hit->was);
    sim_text_free(&hit->is_now);
}
