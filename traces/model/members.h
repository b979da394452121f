/* members.h - each node's own view of the members, and why it is behind that of another.
 *
 * Nodes adopt a change of members at different times: when they append, store or apply its
 * entry.  Without a leader, their views can stay apart for ever (thesis 4.1). */
#ifndef TRACES_MODEL_MEMBERS_H
#define TRACES_MODEL_MEMBERS_H
#include "traces/trace.h"

static inline sim_set trace_voters(sim_membership members)
{
    return members.voters | members.outgoing;
}
static inline sim_set trace_all_members(sim_membership members)
{
    return trace_voters(members) | members.learners;
}
/* After event e, wherever the model is.  Node 0 has the members at the start. */
sim_membership trace_members_at(const trace_model *m, sim_id node, const trace_event *e);

typedef enum trace_view_lag {
    TRACE_VIEW_CURRENT, /* no node is known to have newer voters */
    TRACE_VIEW_LACKS_ENTRY,
    TRACE_VIEW_LACKS_COMMIT,  /* it has the entry, which counts only when it is applied */
    TRACE_VIEW_PENDING,       /* it has yet to store or to apply the entry */
    TRACE_VIEW_IGNORES_ENTRY, /* it has done that, and keeps its view all the same */
} trace_view_lag;

typedef struct trace_view {
    sim_membership own, newest;
    trace_view_lag lag;
} trace_view;

/* At the model's moment. */
trace_view trace_model_view(const trace_model *m, sim_id node);

#endif
