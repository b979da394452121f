/* node_states.h - questions about the roles and the logs of the nodes at the model's moment. */
#ifndef TRACES_MODEL_NODE_STATES_H
#define TRACES_MODEL_NODE_STATES_H
#include "traces/model/typed_fields.h"

/* This one moves the model to the moment after event seq. */
static inline trace_node trace_node_after(trace_model *m, sim_id id, uint64_t seq)
{
    trace_model_seek(m, seq);
    return *trace_model_node(m, id);
}

static inline bool trace_node_leads(const trace_node *n)
{
    return !n->crashed && n->role_id == SIM_LEADER;
}

/* The one with the highest term among these nodes, or 0.  It may be paused. */
static inline sim_id trace_model_leader(const trace_model *m, sim_set nodes)
{
    sim_id best = 0;
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const trace_node *n = trace_model_node(m, id);
        if (trace_node_leads(n) && (!best || n->term > trace_model_node(m, best)->term))
            best = id;
    }
    return best;
}

/* The event that has written this entry of its log, or NULL. */
const trace_event *trace_model_append(const trace_model *m, sim_id node, uint64_t index);

/* Its term is 0 if the node's log does not show it. */
static inline sim_entry_id trace_entry_at(const trace_model *m, sim_id id, uint64_t index)
{
    sim_entry_id entry = {index, 0};
    trace_model_entry(m, id - 1U, index, &entry.term, NULL);
    return index == trace_model_node(m, id)->last.index ? trace_model_node(m, id)->last : entry;
}

/* SIM_ENTRY_KIND_COUNT if the node's log does not show it. */
static inline sim_entry_kind trace_kind_at(const trace_model *m, sim_id id, uint64_t index)
{
    const char *text = NULL;
    trace_model_entry(m, id - 1U, index, NULL, &text);
    return trace_entry_kind(text);
}

/* A snapshot holds only what was committed.  Where a term is unknown, the index decides. */
bool trace_has_entry(const trace_model *m, sim_id id, sim_entry_id entry);

/* The index of the node's last change of members, if that comes after this index; else 0. */
static inline uint64_t trace_change_after(const trace_model *m, sim_id id, uint64_t index)
{
    for (uint64_t last = trace_model_node(m, id)->last.index; last > index; last--)
        if (trace_kind_at(m, id, last) == SIM_ENTRY_CONFIG)
            return last;
    return 0;
}

#endif
