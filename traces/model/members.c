/* members.c - see members.h. */
#include "traces/model/members.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/node_states.h"

sim_membership trace_members_at(const trace_model *m, sim_id node, const trace_event *e)
{
    const trace_event *change = node ? event_up_to(events_of(m, node, LIST_MEMBERS), e) : NULL;
    return change ? change->delta->config : trace_model_trace(m)->members;
}

/* The entry that the node's members come from, as far as its log still shows it. */
static sim_entry_id source_of_view(const trace_model *m, sim_id node, const trace_event *now)
{
    const event_list *changes = events_of(m, node, LIST_MEMBERS);
    const sim_set voters = trace_voters(trace_members_at(m, node, now));
    sim_entry_id entry = {0};
    for (size_t i = events_up_to(changes, now); !entry.index && i--;) {
        const trace_event *e = changes->at[i];
        if (e->kind == SIM_EVENT_CONFIG && trace_voters(e->as->config.now) == voters)
            entry.index = e->as->config.index;
    }
    trace_model_entry(m, node - 1U, entry.index, &entry.term, NULL);
    return entry;
}

static trace_view_lag lag_with_entry(const trace *t, const trace_node *node, uint64_t index)
{
    const bool counts_when_applied = t->header.members_count == SIM_MEMBERS_FROM_APPLY;
    if (counts_when_applied && node->commit < index)
        return TRACE_VIEW_LACKS_COMMIT;
    const uint64_t reached = counts_when_applied ? node->applied : node->durable;
    return reached < index ? TRACE_VIEW_PENDING : TRACE_VIEW_IGNORES_ENTRY;
}

trace_view trace_model_view(const trace_model *m, sim_id node)
{
    const trace *t = trace_model_trace(m);
    const trace_event *now = trace_event_numbered(t, trace_model_seq(m));
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    const trace_node *own = &nodes[node - 1];
    trace_view view = {own->members, own->members, TRACE_VIEW_CURRENT};
    sim_entry_id newest = source_of_view(m, node, now);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));) {
        const sim_entry_id entry = source_of_view(m, id, now);
        const bool has_it = trace_has_entry(m, node, entry);
        const bool is_lost_in_crash = entry.index > nodes[id - 1].last.index;
        /* A deposed leader may keep a change that a later term has overtaken. */
        if (entry.index <= newest.index || is_lost_in_crash ||
            (!has_it && entry.term && entry.term < own->last.term))
            continue;
        newest = entry;
        view.newest = nodes[id - 1].members;
        view.lag = has_it ? lag_with_entry(t, own, entry.index) : TRACE_VIEW_LACKS_ENTRY;
    }
    view.lag =
        trace_voters(view.own) == trace_voters(view.newest) ? TRACE_VIEW_CURRENT : view.lag;
    return view;
}
