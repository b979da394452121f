/* blamed_faults.c - see blamed_faults.h. One pass goes forward with the model. */
#include "traces/causes/blamed_faults.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/rules.h"
#include "traces/model/transit.h"

#include <stdlib.h>

/* A fault that acts only on writes.  If it ends before there is one, it had no effect, so it is
 * blamed only once that is known. */
typedef struct write_fault {
    const trace_event *set; /* NULL: it is not in force */
    bool met_write;
    uint32_t distance; /* 0: no selected event has happened under it */
} write_fault;

typedef struct server_history { /* seqs; 0: none */
    uint64_t missed;            /* the fault that last kept entries from it */
    uint64_t resigned;          /* the end of its last leadership */
    uint64_t last;              /* its last selected event of the whole run */
    sim_id leader;              /* the last leader that it knew */
    /* Only the kinds that meet each write are ever set. */
    write_fault disk[TRACE_FAULT_COUNT];
    uint64_t error, order; /* its latest storage error since its start, and what ordered it */
} server_history;

typedef struct fault_history {
    const trace *t;
    trace_dependencies *d;
    trace_model *model;
    server_history at[SIM_NODES_MAX + 1];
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

static uint64_t seq_of(const trace_event *e)
{
    return e ? e->seq : 0;
}

static uint64_t cut_of(const fault_history *h, sim_id from, sim_id to)
{
    return seq_of(trace_model_fault(h->model, TRACE_FAULT_CUT, from, to));
}

typedef struct outage { /* seqs; 0: none */
    uint64_t stopped;   /* the latest crash or pause */
    uint64_t started;   /* the restart or resume after it */
} outage;

static outage outage_of(const fault_history *h, sim_id id)
{
    const trace_fault *down = trace_model_latest_fault(h->model, TRACE_FAULT_DOWN, id, 0);
    const trace_fault *paused = trace_model_latest_fault(h->model, TRACE_FAULT_PAUSED, id, 0);
    const trace_fault *latest =
        paused && (!down || paused->set->seq > seq_of(down->set ? down->set : down->ended))
            ? paused
            : down;
    return latest ? (outage){seq_of(latest->set), seq_of(latest->ended)} : (outage){0};
}

/* The seq of the latest append, or reply to one, that the server has received. */
static uint64_t last_contact(const fault_history *h, sim_id id)
{
    return seq_of(trace_model_heard(
        h->model, id, 0, TRACE_REQUESTS(TRACE_RPC_APPEND) | TRACE_REPLIES(TRACE_RPC_APPEND)));
}

/* The seq of the cut or crash behind a loss, else that of the loss itself. */
static uint64_t reason_for_drop(const fault_history *h, const trace_event *drop)
{
    const sim_message *m = &trace_envelope_of(drop)->head;
    if (drop->as->message.drop == SIM_DROP_CUT)
        return cut_of(h, m->from, m->to);
    return drop->as->message.drop == SIM_DROP_CRASHED ? outage_of(h, m->to).stopped : drop->seq;
}

/* Selects the end of a selected cut.  The model has not taken the event yet. */
static void blame_healing(fault_history *h, const trace_event *e)
{
    for (sim_id from = 1; from <= h->t->header.nodes_n; from++) {
        for (sim_id to = 0; (to = sim_next(e->as->links.to[from - 1], to));) {
            const uint64_t cut = cut_of(h, from, to);
            h->distance = h->d->distance[cut] + 1U;
            if (is_selected(h, cut))
                blame(h, e->seq);
        }
    }
}

static void remember_history(fault_history *h, const trace_event *e)
{
    server_history *server = &h->at[e->node_id];
    if (e->kind == SIM_EVENT_DROP && trace_event_fields(e).entries_n) {
        h->at[trace_envelope_of(e)->head.to].missed = reason_for_drop(h, e);
    } else if (e->kind == SIM_EVENT_ROLE &&
               (e->as->role.from == SIM_LEADER || e->as->role.to == SIM_LEADER)) {
        server->resigned = e->as->role.from == SIM_LEADER ? e->seq : 0;
        h->elected = server->resigned ? h->elected : e->node_id;
    }
    if (trace_is_storage_error(e)) {
        const trace_fault *ordered =
            trace_model_latest_fault(h->model, trace_fault_of_error(e), e->node_id, 0);
        server->error = e->seq;
        server->order = ordered ? seq_of(ordered->set) : 0;
    } else if (e->kind == SIM_EVENT_RESTART) {
        server->error = server->order = 0;
    }
    if (e->delta->changed & SIM_STATE_LEADER && e->delta->leader)
        server->leader = e->delta->leader;
}

/* Selects the reason why a server no longer hears from a leader. */
static void blame_silence(const fault_history *h, sim_id leader_id, sim_id id)
{
    const outage leader = outage_of(h, leader_id);
    blame(h, h->at[leader_id].resigned);
    blame(h, cut_of(h, leader_id, id));
    if (!leader.started || leader.started > last_contact(h, id))
        blame(h, leader.stopped);
}

static void blame_write_fault(fault_history *h, const write_fault *fault)
{
    h->distance = fault->distance;
    if (fault->distance)
        blame(h, seq_of(fault->set));
}

static void follow_write_faults(fault_history *h, sim_id id)
{
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        if (!trace_fault_kinds[kind].meets_each_write)
            continue;
        write_fault *fault = &h->at[id].disk[kind];
        const trace_event *set = trace_model_fault(h->model, kind, id, 0);
        if (set != fault->set) {
            if (fault->met_write)
                blame_write_fault(h, fault);
            *fault = (write_fault){.set = set};
        }
        /* A recording may omit writes. */
        fault->met_write |= h->t->foreign || trace_model_is_writing(h->model, id);
    }
}

static void blame_disk(fault_history *h, sim_id id)
{
    blame(h, h->at[id].error); /* the library may still suffer from what that has left behind */
    blame(h, h->at[id].order);
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        write_fault *f = &h->at[id].disk[kind];
        if (f->set && (!f->distance || h->distance < f->distance))
            f->distance = h->distance;
        if (trace_fault_kinds[kind].is_damage || kind == TRACE_FAULT_REFUSES_START)
            blame(h, seq_of(trace_model_fault(h->model, kind, id, 0)));
    }
}

/* Selects the faults that shaped a selected event. */
static void blame_faults(fault_history *h, const trace_event *e)
{
    const server_history *server = &h->at[e->node_id];
    h->first = h->first ? h->first : e->seq;
    h->distance = h->d->distance[e->seq] + 1U;
    if (e->kind == SIM_EVENT_DROP) {
        blame(h, reason_for_drop(h, e));
        return;
    }
    blame_disk(h, e->node_id);
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
        trace_envelope_of(e)->answer == TRACE_NO)
        blame(h, server->missed);
    const outage own = outage_of(h, e->node_id);
    if (own.started >= h->first || own.started > last_contact(h, e->node_id)) {
        blame(h, own.stopped);
        blame(h, own.started);
    }
    if (e->kind == SIM_EVENT_TIMER) {
        blame_silence(h, server->leader, e->node_id);
        blame_silence(h, h->elected, e->node_id);
    }
}

static bool carries_evidence(const fault_history *h, const trace_event *e)
{
    const trace_fields f = trace_event_fields(e);
    uint64_t first;
    return f.entries_n && trace_parse_u64(f.entries[0], &first) &&
           h->d->evidence[0] - first < f.entries_n;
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

/* A message that TCP holds back is missed like a lost one, or else arrives late. */
static void blame_stall(fault_history *h, const trace_event *send)
{
    if (!is_selected(h, send->cause) ||
        trace_model_options(h->model, 1)->network != SIM_NETWORK_TCP)
        return;
    const trace_transit why = trace_model_transit(h->model, send, send->seq + 1);
    if (why.state != TRACE_TRANSIT_STALLED || !why.fault.set)
        return;
    h->distance = h->d->distance[send->cause] + 3U;
    blame(h, why.fault.set->seq);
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
    h->model = trace_model_new(t);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (is_selected(h, e->seq))
            h->at[e->node_id].last = e->seq;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_HEAL)
            blame_healing(h, e);
        trace_model_step(h->model);
        remember_history(h, e);
        if (e->node_id && (e->kind == SIM_EVENT_DISK || t->imported)) /* a section ends them */
            follow_write_faults(h, e->node_id);
        const uint64_t step = d->step[e->seq];
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD ||
            e->kind == SIM_EVENT_DUPLICATE)
            blame_message_fault(h, e);
        else if (e->kind == SIM_EVENT_SEND)
            blame_stall(h, e);
        else if (is_selected(h, step))
            distance_lower(d, e->seq, d->distance[step] + 1U);
        else if (moves_clock_of_read(h, e))
            distance_lower(d, e->seq, 2);
        if (is_selected(h, e->seq) && e->node_id)
            blame_faults(h, e);
    }
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
            blame_write_fault(h, &h->at[id].disk[kind]); /* it is still in force */
    trace_model_free(h->model);
    free(h);
}
