/* restarts.c - finds the restart with which a node has lost entries, its commit index or its
 * term. */
#include "traces/waiting/inquiry.h"

const trace_event *wait_lowering_restart(const inquiry *q, sim_id id, uint32_t value,
                                         uint64_t had)
{
    const event_list *lives = events_of(q->model, id, LIST_LIFECYCLE);
    const trace_event *restart = NULL;
    bool had_it = false; /* at the previous look */
    for (size_t i = 0; i < events_up_to(lives, q->now); i++) {
        const trace_event *e = lives->at[i];
        const bool is_restart = e->kind == SIM_EVENT_RESTART;
        /* Look just after a restart, and just before any other such event, like a crash. */
        const trace_node n = trace_node_after(q->past, id, is_restart ? e->seq : e->seq - 1);
        const bool has_it = wait_value_of(&n, value) >= had;
        if (has_it)
            restart = NULL; /* an earlier loss has been made up for */
        else if (is_restart && had_it)
            restart = e;
        had_it = has_it;
    }
    return wait_value_of(wait_node(q, id), value) < had ? restart : NULL;
}

const char *wait_shortening_restart(inquiry *q, sim_id id, uint64_t index)
{
    const trace_event *restart = wait_lowering_restart(q, id, SIM_STATE_LAST, index);
    if (!restart)
        return "";
    const char *how = restart->as->lifecycle.how;
    const trace_event *damage =
        trace_model_fault_at(q->model, TRACE_FAULT_ENTRY_DAMAGED, id, 0, restart - 1).set;
    const bool is_damaged = damage && damage->as->disk.index == restart->delta->last.index + 1;
    return wait_format(
        q, "; it had that index before its restart (%s%s%s)%s", trace_or_empty(how),
        how ? ", " : "", wait_place(q, restart),
        is_damaged ? wait_format(q, ", which found damage (%s)", wait_place(q, damage)) : "");
}

const char *wait_forgetful_restart(inquiry *q, sim_id id, uint64_t index)
{
    const trace_event *restart = wait_lowering_restart(q, id, SIM_STATE_COMMIT, index);
    return restart ? wait_format(q, "; its restart (%s) reset its commit index",
                                 wait_place(q, restart))
                   : "";
}
