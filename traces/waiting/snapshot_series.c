/* snapshot_series.c - finds snapshots that replace each other without progress (thesis 5.1). */
#include "traces/waiting/inquiry.h"

typedef struct snapshot_series { /* those that a node has got since it last appended an entry */
    uint64_t begun, arrived, installed;
    uint64_t index; /* of the latest */
    const trace_event *last;
} snapshot_series;

static uint64_t incoming_snapshot(const trace_event *e)
{
    if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_CHUNK ||
        trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED)
        return e->as->snapshot.last.index;
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    return m && m->rpc == TRACE_RPC_SNAPSHOT && !m->reply ? trace_fields_of(m).last.index : 0;
}

const char *wait_replaced_snapshots(inquiry *q, sim_id id, sim_us until_us)
{
    enum { SERIES_MIN = 3 };
    snapshot_series s = {0};
    for (const trace_event *e = q->t->events; e < q->t->events + q->seq && e->at_us <= until_us;
         e++) {
        if (e->node_id != id)
            continue;
        if (e->kind == SIM_EVENT_APPEND || e->kind == SIM_EVENT_RESTART)
            s = (snapshot_series){0};
        if (incoming_snapshot(e) > s.index) {
            s.index = incoming_snapshot(e);
            s.last = e;
            s.begun++;
        }
        s.arrived += trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED;
        s.installed += trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED;
    }
    if (s.begun < SERIES_MIN && (s.installed || s.arrived < 2))
        return "";
    wait_cite(q, s.last);
    return wait_format(
        q,
        "%s has begun to receive %s snapshots in a row, and a newer one replaces each before "
        "%s",
        wait_name(q, id), wait_number(q, s.begun),
        s.installed ? "it has caught up"
        : s.arrived ? "it is stored"
                    : "it has arrived in full");
}
