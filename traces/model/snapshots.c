/* snapshots.c - see snapshots.h. */
#include "traces/model/snapshots.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"

#include <inttypes.h>

static bool is_new_snapshot(const trace_event *e)
{
    return trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN ||
           trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED;
}

const trace_event *trace_snapshot_event(const trace *t, sim_id node, sim_entry_id last,
                                        const trace_event *e)
{
    for (uint64_t seq = e->seq; seq > 0; seq--) {
        const trace_event *x = &t->events[seq - 1];
        if (x->node_id == node && is_new_snapshot(x) &&
            sim_same_entry(x->as->snapshot.last, last))
            return x;
    }
    return NULL;
}

const trace_event *trace_loaded_snapshot(const trace *t, const trace_event *e)
{
    if (e->kind != SIM_EVENT_RESTART || !e->delta->snapshot.index)
        return NULL;
    /* A backup has the snapshot of its own time. */
    const uint64_t copied = e->as->lifecycle.copied;
    return trace_snapshot_event(t, e->node_id, e->delta->snapshot,
                                copied && copied < e->seq ? &t->events[copied - 1] : e);
}

/* Each of these two returns the members if e shows those of the snapshot, and else NULL. */
static const char *members_sent(const trace_event *snapshot, const trace_event *e)
{
    if (e->kind != SIM_EVENT_SEND || e->as->message.forged)
        return NULL;
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc != TRACE_RPC_SNAPSHOT || m->reply ||
        !sim_same_entry(trace_fields_of(m).last, snapshot->as->snapshot.last))
        return NULL;
    const trace_value *config = trace_own(m, "config", TRACE_TEXT);
    return config ? config->text : NULL;
}

static const char *members_loaded(const trace *t, const trace_event *snapshot,
                                  const trace_event *e)
{
    if (t->foreign || trace_loaded_snapshot(t, e) != snapshot || e->as->lifecycle.forced)
        return NULL;
    trace_model *model = trace_model_new(t);
    trace_model_seek(model, e->seq);
    const bool has_later_change =
        trace_change_after(model, e->node_id, snapshot->as->snapshot.last.index) != 0;
    trace_model_free(model);
    return has_later_change ? NULL : e->delta->config_text;
}

void trace_put_snapshot_members(const trace *t, const trace_event *e, sim_text *out)
{
    if (!e || !is_new_snapshot(e))
        return;
    for (uint64_t seq = e->seq + 1; seq <= t->events_n; seq++) {
        const trace_event *later = &t->events[seq - 1];
        if (later->node_id != e->node_id)
            continue;
        if (is_new_snapshot(later))
            return;
        const bool restarts = later->kind == SIM_EVENT_RESTART;
        const char *members = restarts ? members_loaded(t, e, later) : members_sent(e, later);
        if (members && *members) {
            sim_text_format(out, " (members %s when %s at event %" PRIu64 ")", members,
                            restarts ? "loaded" : "sent", later->seq);
            return;
        }
    }
}
