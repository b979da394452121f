/* blamed_faults.c - adds the faults that have touched the events that a failure depends on.
 *
 * An event is "selected" if the failure depends on it, and to "blame" a fault is to select it
 * too.  For example, n2's election timer is selected, and the link from its leader is cut at
 * that moment.  No chain of causes leads from the timer to the cut, so the cut is blamed here.
 *
 * These are heuristics.  One pass goes forward with the model, which knows the faults in force.
 */
#include "traces/causes/blamed_faults.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/rules.h"
#include "traces/model/transit.h"

#include <stdlib.h>

/* How much further from the failure a fault is than the event that it has touched.  A report
 * with little room leaves out the further ones first. */
enum { DIRECT = 1, MISSED_MESSAGE = 3, DELAYED_MESSAGE = 4 };
enum { CLOCK_DISTANCE = 2 }; /* from the failure itself */

/* A fault that acts only on writes.  If it ends before there is one, it had no effect, so it is
 * blamed only once that is known. */
typedef struct write_fault {
    const trace_event *set; /* NULL: it is not in force */
    bool met_write;
    uint32_t distance; /* at which to blame it; 0: no selected event has happened under it */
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
    sim_id elected;          /* the winner of the last election */
    uint64_t first_selected; /* the first event of any server that the pass finds selected */
} fault_history;

static bool is_selected(const fault_history *h, uint64_t seq)
{
    return trace_depends_on(h->d, seq);
}

static uint32_t distance_of(const fault_history *h, uint64_t seq)
{
    return h->d->distance[seq];
}

/* Selects the event, its step, and the command that has ordered it.  Seq 0 stands for none. */
static void blame(const fault_history *h, uint64_t seq, uint32_t distance)
{
    if (!seq)
        return;
    const uint64_t cause = h->t->events[seq - 1].cause;
    distance_lower(h->d, seq, distance);
    distance_lower(h->d, h->d->step[seq], distance);
    if (cause && h->t->events[cause - 1].kind == SIM_EVENT_COMMAND)
        distance_lower(h->d, cause, distance);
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
    const trace_fault *latest = down ? down : paused;
    /* The trace may show a restart without the crash before it. */
    if (down && paused && paused->set->seq > seq_of(down->set ? down->set : down->ended))
        latest = paused;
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
            if (is_selected(h, cut))
                blame(h, e->seq, distance_of(h, cut) + DIRECT);
        }
    }
}

static void remember_history(fault_history *h, const trace_event *e)
{
    server_history *server = &h->at[e->node_id];
    if (e->kind == SIM_EVENT_DROP && trace_event_fields(e).entries_n) {
        h->at[trace_envelope_of(e)->head.to].missed = reason_for_drop(h, e);
    } else if (e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER) {
        server->resigned = e->seq;
    } else if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) {
        server->resigned = 0;
        h->elected = e->node_id;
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
static void blame_silence(const fault_history *h, sim_id leader_id, sim_id id,
                          uint32_t distance)
{
    const outage leader = outage_of(h, leader_id);
    blame(h, h->at[leader_id].resigned, distance);
    blame(h, cut_of(h, leader_id, id), distance);
    if (!leader.started || leader.started > last_contact(h, id))
        blame(h, leader.stopped, distance);
}

static void blame_write_fault(const fault_history *h, const write_fault *fault)
{
    if (fault->distance)
        blame(h, seq_of(fault->set), fault->distance);
}

/* Notes which write faults are in force, and blames one that has just ended, if it has met a
 * write and a selected event. */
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

static void blame_disk(fault_history *h, sim_id id, uint32_t distance)
{
    /* The library may still suffer from what a storage error has left behind. */
    blame(h, h->at[id].error, distance);
    blame(h, h->at[id].order, distance);
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        write_fault *fault = &h->at[id].disk[kind];
        if (fault->set && (!fault->distance || distance < fault->distance))
            fault->distance = distance; /* for blame_write_fault() */
        if (trace_fault_kinds[kind].is_damage || kind == TRACE_FAULT_REFUSES_START)
            blame(h, seq_of(trace_model_fault(h->model, kind, id, 0)), distance);
    }
}

/* Selects the faults that shaped a selected event. */
static void blame_faults(fault_history *h, const trace_event *e)
{
    const server_history *server = &h->at[e->node_id];
    const uint32_t distance = distance_of(h, e->seq) + DIRECT;
    if (!h->first_selected)
        h->first_selected = e->seq;
    if (e->kind == SIM_EVENT_DROP) {
        blame(h, reason_for_drop(h, e), distance);
        return;
    }
    blame_disk(h, e->node_id, distance);

    const bool refuses_entries = e->kind == SIM_EVENT_SEND &&
                                 trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
                                 trace_envelope_of(e)->answer == TRACE_NO;
    if (refuses_entries)
        blame(h, server->missed, distance);

    /* The server's own outage is left out if it had ended before the selected events began, and
     * the server has been in contact again. */
    const outage own = outage_of(h, e->node_id);
    if (own.started >= h->first_selected || own.started > last_contact(h, e->node_id)) {
        blame(h, own.stopped, distance);
        blame(h, own.started, distance);
    }
    if (e->kind == SIM_EVENT_TIMER) {
        blame_silence(h, server->leader, e->node_id, distance);
        blame_silence(h, h->elected, e->node_id, distance);
    }
}

/* Whether the message has an entry at the index that the violation's first fact names. */
static bool carries_evidence(const fault_history *h, const trace_event *e)
{
    const trace_fields f = trace_event_fields(e);
    const uint64_t named = h->d->evidence[0];
    uint64_t first;
    return f.entries_n && trace_parse_u64(f.entries[0], &first) && named >= first &&
           named - first < f.entries_n;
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
    const uint32_t further = has_evidence ? DIRECT : MISSED_MESSAGE;
    if (e->kind == SIM_EVENT_DROP)
        blame(h, reason_for_drop(h, e), distance_of(h, send->cause) + further);
    distance_lower(h->d, e->seq, DISTANCE_FAR);
    distance_lower(h->d, send->seq, DISTANCE_FAR);
}

/* e: a drop, a hold or a duplication. */
static void blame_message_fault(fault_history *h, const trace_event *e)
{
    const uint64_t send = trace_send_of(h->t, e)->seq;
    if (e->kind != SIM_EVENT_DROP && is_selected(h, send)) {
        const uint32_t further = e->kind == SIM_EVENT_HOLD ? DELAYED_MESSAGE : DIRECT;
        blame(h, e->seq, distance_of(h, send) + further);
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
    blame(h, why.fault.set->seq, distance_of(h, send->cause) + MISSED_MESSAGE);
}

/* A clock has no events. Its faults can break a lease, so they count if the violation's second
 * fact is the answer to a client. */
static bool moves_clock_of_read(const fault_history *h, const trace_event *e)
{
    const uint64_t second_fact = h->d->facts[1];
    return (trace_verb(e) == SIM_VERB_SKEW || trace_verb(e) == SIM_VERB_DRIFT) && second_fact &&
           h->t->events[second_fact - 1].kind == SIM_EVENT_RESPONSE;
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
        /* In imported logs, a write fault can end without a disk event. */
        if (e->node_id && (e->kind == SIM_EVENT_DISK || t->imported))
            follow_write_faults(h, e->node_id);
        const uint64_t step = d->step[e->seq];
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD ||
            e->kind == SIM_EVENT_DUPLICATE)
            blame_message_fault(h, e);
        else if (e->kind == SIM_EVENT_SEND)
            blame_stall(h, e);
        else if (is_selected(h, step)) /* the other changes of a selected step */
            distance_lower(d, e->seq, d->distance[step] + 1U);
        else if (moves_clock_of_read(h, e))
            distance_lower(d, e->seq, CLOCK_DISTANCE);
        if (is_selected(h, e->seq) && e->node_id)
            blame_faults(h, e);
    }
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
            blame_write_fault(h, &h->at[id].disk[kind]); /* it is still in force */
    trace_model_free(h->model);
    free(h);
}
