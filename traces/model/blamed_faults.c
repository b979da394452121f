/* blamed_faults.c - see blamed_faults.h. One pass goes forward with the faults in force. */
#include "traces/model/blamed_faults.h"
#include "sim/base/memory.h"
#include "traces/model/rules.h"
#include "traces/typed_fields.h"

#include <stdlib.h>

typedef struct server_faults { /* seqs; 0: none */
    uint64_t cut_to[SIM_NODES_MAX + 1];
    uint64_t stopped;  /* the latest crash or pause */
    uint64_t started;  /* the restart or resume after it */
    uint64_t disk;     /* a disk fault in force */
    uint64_t heard;    /* the latest append from a leader */
    uint64_t missed;   /* the fault that last kept entries from it */
    uint64_t resigned; /* the end of its last leadership */
    uint64_t last;     /* its last selected event of the whole run */
    sim_id leader;     /* the last leader that it knew */
} server_faults;

typedef struct fault_history {
    const trace *t;
    trace_dependencies *d;
    server_faults at[SIM_NODES_MAX + 1];
    sim_id elected;    /* the winner of the last election */
    uint64_t first;    /* the first selected event */
    uint32_t distance; /* of what is blamed now */
} fault_history;

static bool is_selected(const fault_history *h, uint64_t seq)
{
    return trace_depends_on(h->d, seq);
}

static void blame(const fault_history *h, uint64_t seq)
{
    if (!seq)
        return;
    const uint64_t cause = h->t->events[seq - 1].cause;
    distance_lower(h->d, seq, h->distance);
    distance_lower(h->d, h->d->step[seq], h->distance);
    if (cause && h->t->events[cause - 1].kind == SIM_EVENT_COMMAND)
        distance_lower(h->d, cause, h->distance);
}

/* NULL if the event's message carries none. */
static const trace_value *entries_of(const trace_event *e)
{
    const trace_value *entries = trace_own(trace_envelope_of(e), "entries", TRACE_TEXTS);
    return entries && entries->n ? entries : NULL;
}

/* The seq of the cut or crash behind a loss, else that of the loss itself. */
static uint64_t reason_for_drop(const fault_history *h, const trace_event *drop)
{
    const sim_message *m = &trace_envelope_of(drop)->head;
    if (drop->as->message.drop == SIM_DROP_CUT)
        return h->at[m->from].cut_to[m->to];
    return drop->as->message.drop == SIM_DROP_CRASHED ? h->at[m->to].stopped : drop->seq;
}

static void remember_links(fault_history *h, const trace_event *e)
{
    for (sim_id from = 1; from <= h->t->header.nodes_n; from++) {
        for (sim_id to = 0; (to = sim_next(e->as->links.to[from - 1], to));) {
            uint64_t *cut = &h->at[from].cut_to[to];
            h->distance = h->d->distance[*cut] + 1U;
            if (e->kind == SIM_EVENT_HEAL && is_selected(h, *cut))
                blame(h, e->seq);
            *cut = e->kind == SIM_EVENT_HEAL ? 0 : e->seq;
        }
    }
}

static void remember_faults(fault_history *h, const trace_event *e)
{
    server_faults *server = &h->at[e->node_id];
    if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL) {
        remember_links(h, e);
    } else if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_PAUSE) {
        server->stopped = e->seq;
        server->started = 0;
    } else if (e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_RESUME) {
        server->started = e->seq;
    } else if (e->kind == SIM_EVENT_DISK && !e->as->disk.write) {
        server->disk =
            trace_disk_op(e) == SIM_DISK_OP_OK || trace_disk_op(e) == SIM_DISK_OP_RELEASED
                ? 0
                : e->seq;
    } else if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND) {
        server->heard = e->seq;
    } else if (e->kind == SIM_EVENT_DROP && entries_of(e)) {
        h->at[trace_envelope_of(e)->head.to].missed = reason_for_drop(h, e);
    } else if (e->kind == SIM_EVENT_ROLE &&
               (e->as->role.from == SIM_LEADER || e->as->role.to == SIM_LEADER)) {
        server->resigned = e->as->role.from == SIM_LEADER ? e->seq : 0;
        h->elected = server->resigned ? h->elected : e->node_id;
    }
    if (e->delta->changed & SIM_STATE_LEADER && e->delta->leader)
        server->leader = e->delta->leader;
}

/* Selects the reason why a server no longer hears from a leader. */
static void blame_silence(const fault_history *h, sim_id leader_id, sim_id id)
{
    const server_faults *leader = &h->at[leader_id];
    blame(h, leader->resigned);
    blame(h, leader->cut_to[id]);
    if (!leader->started || leader->started > h->at[id].heard)
        blame(h, leader->stopped);
}

/* Selects the faults that shaped a selected event. */
static void blame_faults(fault_history *h, const trace_event *e)
{
    const server_faults *server = &h->at[e->node_id];
    h->first = h->first ? h->first : e->seq;
    h->distance = h->d->distance[e->seq] + 1U;
    if (e->kind == SIM_EVENT_DROP) {
        blame(h, reason_for_drop(h, e));
        return;
    }
    blame(h, server->disk);
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
        trace_envelope_of(e)->answer == TRACE_NO)
        blame(h, server->missed);
    if (server->started >= h->first || server->started > server->heard) {
        blame(h, server->stopped);
        blame(h, server->started);
    }
    if (e->kind == SIM_EVENT_TIMER) {
        blame_silence(h, server->leader, e->node_id);
        blame_silence(h, h->elected, e->node_id);
    }
}

static bool carries_evidence(const fault_history *h, const trace_event *e)
{
    const trace_value *entries = entries_of(e);
    uint64_t first;
    return entries && trace_parse_u64(entries->texts[0], &first) &&
           h->d->evidence[0] - first < entries->n;
}

/* A lost or held message that a selected step sent is missed if it carries the evidence, or if
 * its receiver has a selected event later. A cut drops many, so the cut stands for them. */
static void blame_missed(fault_history *h, const trace_event *e)
{
    const trace_event *send = trace_send_of(h->t, e);
    const bool has_evidence = carries_evidence(h, e);
    if (!is_selected(h, send->cause) ||
        (!has_evidence && h->at[trace_envelope_of(e)->head.to].last <= send->seq))
        return;
    h->distance = h->d->distance[send->cause] + (has_evidence ? 1U : 3U);
    if (e->kind == SIM_EVENT_DROP)
        blame(h, reason_for_drop(h, e));
    distance_lower(h->d, e->seq, DISTANCE_FAR);
    distance_lower(h->d, send->seq, DISTANCE_FAR);
}

static void blame_message_fault(fault_history *h, const trace_event *e)
{
    const uint64_t send = trace_send_of(h->t, e)->seq;
    if (e->kind != SIM_EVENT_DROP && is_selected(h, send)) {
        h->distance = h->d->distance[send] + (e->kind == SIM_EVENT_HOLD ? 4U : 1U);
        blame(h, e->seq);
    } else if (e->kind != SIM_EVENT_DUPLICATE) {
        blame_missed(h, e);
    }
}

/* A clock has no events. Its faults can only explain what is decided by time: a lease. */
static bool moves_clock_of_read(const fault_history *h, const trace_event *e)
{
    return (trace_verb(e) == SIM_VERB_SKEW || trace_verb(e) == SIM_VERB_DRIFT) &&
           h->d->facts[1] && h->t->events[h->d->facts[1] - 1].kind == SIM_EVENT_RESPONSE;
}

void blamed_faults_add(const trace *t, trace_dependencies *d)
{
    fault_history *h = sim_alloc(sizeof *h);
    h->t = t;
    h->d = d;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (is_selected(h, e->seq))
            h->at[e->node_id].last = e->seq;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        remember_faults(h, e);
        const uint64_t step = d->step[e->seq];
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD ||
            e->kind == SIM_EVENT_DUPLICATE)
            blame_message_fault(h, e);
        else if (e->kind != SIM_EVENT_SEND && is_selected(h, step))
            distance_lower(d, e->seq, d->distance[step] + 1U);
        else if (moves_clock_of_read(h, e))
            distance_lower(d, e->seq, 2);
        if (is_selected(h, e->seq) && e->node_id)
            blame_faults(h, e);
    }
    free(h);
}
