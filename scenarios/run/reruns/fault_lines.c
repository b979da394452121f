/* fault_lines.c - see fault_lines.h. */
#include "scenarios/run/reruns/fault_lines.h"
#include "scenarios/run/reruns/candidates.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/fault_events.h"

#include <stdlib.h>

static uint32_t line_of_step(const scenario *s, size_t step)
{
    scenario_origin origin;
    scenario_origin_of(s, step, &origin);
    return origin.event_line;
}

static void read_roles(const scenario *s, fault_lines *out)
{
    for (size_t i = 0; i < scenario_steps_n(s); i++)
        out->n = (uint32_t)sim_max(out->n, line_of_step(s, i) + 1);
    out->at = sim_alloc((out->n + 1) * sizeof *out->at);
    for (size_t i = 0; i < scenario_steps_n(s); i++) {
        const scenario_step step = scenario_step_at(s, i);
        fault_line *line = &out->at[line_of_step(s, i)];
        line->is_fault |= rerun_may_remove(step.role);
        line->is_repair |= step.role == SCENARIO_ROLE_REPAIR;
        line->is_restart |= step.verb == SIM_VERB_RESTART;
        line->checks |= step.has_condition;
    }
}

static void add_repair(fault_lines *lines, uint32_t fault, uint32_t repair)
{
    if (fault >= lines->n)
        return;
    for (size_t i = 0; i < lines->repairs_n; i++)
        if (lines->repairs[i].fault == fault && lines->repairs[i].repair == repair)
            return;
    SIM_APPEND(lines->repairs, lines->repairs_n, lines->repairs_capacity,
               (fault_repair){fault, repair});
}

/* The model has taken the event. */
static void add_ended_faults(const trace_model *model, const trace_event *end,
                             fault_lines *lines)
{
    const uint32_t nodes_n = trace_model_trace(model)->header.nodes_n;
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        const bool is_of_link = kind >= TRACE_FAULT_CUT;
        const uint32_t last_peer = is_of_link ? nodes_n : 0;
        for (sim_id node = 1; node <= nodes_n; node++) {
            for (sim_id peer = is_of_link ? 1 : 0; peer <= last_peer; peer++) {
                size_t n;
                const trace_fault *faults = trace_model_faults(model, kind, node, peer, &n);
                for (size_t i = 0; i < n; i++)
                    if (faults[i].ended == end && faults[i].set)
                        add_repair(lines, faults[i].set->line, end->line);
            }
        }
    }
}

/* A restart that has not run may be that of any node that is down at the end. */
static void add_later_restarts(const trace_model *model, fault_lines *lines)
{
    for (sim_id node = 1; node <= trace_model_trace(model)->header.nodes_n; node++) {
        const trace_event *crash = trace_model_fault(model, TRACE_FAULT_DOWN, node, 0);
        if (!crash)
            continue;
        for (uint32_t line = 1; line < lines->n; line++)
            if (lines->at[line].is_restart && !lines->at[line].has_run)
                add_repair(lines, crash->line, line);
    }
}

static void read_events(const trace *t, fault_lines *lines)
{
    trace_model *model = trace_model_new(t);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        trace_model_step(model);
        if (!e->line || e->line >= lines->n)
            continue;
        fault_line *line = &lines->at[e->line];
        line->has_run = true;
        const trace_fault_role role = trace_fault_role_of(e);
        /* It stops a running node, or replaces the disk. */
        line->is_fault |= line->is_restart && role == TRACE_BEGINS_FAULT &&
                          (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART);
        if (line->is_repair && role == TRACE_ENDS_FAULT)
            add_ended_faults(model, e, lines);
    }
    add_later_restarts(model, lines);
    trace_model_free(model);
}

void fault_lines_find(const scenario *s, const trace *t, fault_lines *out)
{
    *out = (fault_lines){0};
    read_roles(s, out);
    read_events(t, out);
    for (fault_line *line = out->at; line < out->at + out->n; line++) {
        out->faults_n += line->is_fault;
        if (line->is_fault)
            line->is_repair = line->is_restart = false;
    }
}

void fault_lines_free(fault_lines *lines)
{
    free(lines->at);
    free(lines->repairs);
}

bool fault_lines_is_left_over(const fault_lines *lines, const bool *is_gone, uint32_t line)
{
    if (!lines->at[line].is_repair)
        return false;
    bool has_fault = false;
    for (const fault_repair *r = lines->repairs; r < lines->repairs + lines->repairs_n; r++) {
        if (r->repair != line)
            continue;
        if (!is_gone[r->fault])
            return false;
        has_fault = true;
    }
    /* The crash of such a restart has not run either. */
    return has_fault || (lines->at[line].is_restart && !lines->at[line].has_run);
}
