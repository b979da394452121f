/* miscounts.c - see miscounts.h. */
#include "traces/model/elections/miscounts.h"

#include "sim/quorum.h"
#include "traces/causes/dependencies.h"

/* The message, if the event brings this node a vote or a pre-vote that it does not ignore. */
static const trace_envelope *grant_in(const trace_event *e, sim_id node)
{
    if (!e || e->kind != SIM_EVENT_DELIVER || e->node_id != node || e->as->message.ignored)
        return NULL;
    const trace_envelope *m = trace_envelope_of(e);
    const bool is_about_votes = m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE;
    return is_about_votes && m->reply && m->answer == TRACE_YES ? m : NULL;
}

static bool begins_campaign(const trace_event *e, sim_id node)
{
    return e->node_id == node && (e->kind == SIM_EVENT_TERM ||
                                  (e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->reply &&
                                   trace_envelope_of(e)->rpc == TRACE_RPC_PRE_VOTE));
}

trace_miscount trace_miscount_of(const trace *t, const trace_event *e, const trace_node *node)
{
    trace_miscount out = {0};
    const sim_set votes = e->kind == SIM_EVENT_ROLE ? trace_quorum(t, e) : 0;
    const trace_event *x = votes && !trace_is_recording(t) ? trace_delivery_behind(t, e) : NULL;
    if (!grant_in(x, e->node_id) ||
        sim_is_quorum(votes, node->members.voters, node->members.outgoing, false))
        return out;
    for (; x > t->events && !begins_campaign(x, e->node_id); x--) {
        const trace_envelope *m = grant_in(x, e->node_id);
        if (m && m->rpc == TRACE_RPC_PRE_VOTE)
            out.pre_votes |= sim_one(m->head.from);
        else if (m && m->head.term < node->term)
            out.old_votes |= sim_one(m->head.from);
    }
    out.old_votes &= ~votes;
    out.pre_votes &= ~(votes | out.old_votes);
    return out;
}
