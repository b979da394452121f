/* backward_walk.c - follows events into the past, and gives their causes a distance.
 *
 * Every dependency points to an earlier event, so one backward pass finds the shortest distance
 * of each event from the failure. A cause in another step, such as the send of a message, adds
 * 1, unless step_only_relays(). A piece of state adds what the table `uses` says: a vote, for
 * example, is 2 away from the last change of its server's log. These numbers are a heuristic,
 * which ranks the steps for a report that has no room for all. */
#include "traces/causes/backward_walk.h"
#include "traces/causes/distances.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/typed_fields.h"

#include <string.h>

enum {
    REQUESTS_OPEN_MAX = 256, /* that are searched for the request of a response */
    CHUNKS_MAX = 64,         /* of one snapshot */
    REPORTS_MAX = 64,        /* of a disk, that are searched for the one behind a commit */
    MEMBERSHIPS_MAX = 8,     /* of each server, that are searched for the origin of one */
};

/* ---- the state that an event uses ---- */

typedef enum state_use {
    USE_NONE,
    USE_FACT, /* of a violation, or a thread that goes on: any part may matter */
    USE_VOTE,
    USE_ELECTION,
    USE_ROLE,
    USE_COMMIT,
    USE_LOG,
    USE_MEMBERS,
    USE_SNAPSHOT,
    USE_SEND_ENTRIES,
    USE_SEND_SNAPSHOT,
    USE_REFUSE_VOTE,
    USE_REFUSE_ENTRIES,
    USE_RESTART,
    USE_READ,
    USE_COUNT
} state_use;

/* The distance to the last change of each part; 0: it does not use that part. */
static const uint8_t uses[USE_COUNT][NODE_LISTS] = {
    [USE_FACT] = {[LIST_TERMS] = 2,
                  [LIST_VOTES] = 2,
                  [LIST_ROLES] = 1,
                  [LIST_MEMBERS] = 1,
                  [LIST_LAST] = 1,
                  [LIST_COMMITS] = 3,
                  [LIST_SNAPSHOTS] = 1,
                  [LIST_TRANSFERS] = 1,
                  [LIST_LIFECYCLE] = 1},
    [USE_VOTE] = {[LIST_VOTES] = 2, [LIST_LAST] = 2},
    [USE_ELECTION] = {[LIST_ROLES] = 1,
                      [LIST_MEMBERS] = 1,
                      [LIST_LAST] = 2,
                      [LIST_SUPPORT] = 1},
    [USE_ROLE] = {[LIST_ROLES] = 3},
    [USE_COMMIT] = {[LIST_ROLES] = 2, [LIST_MEMBERS] = 1, [LIST_STORED] = 2},
    [USE_LOG] = {[LIST_LAST] = 2},
    [USE_MEMBERS] = {[LIST_MEMBERS] = 1},
    [USE_SNAPSHOT] = {[LIST_LAST] = 2, [LIST_MEMBERS] = 1},
    [USE_SEND_ENTRIES] = {[LIST_ROLES] = 2, [LIST_LAST] = 2},
    [USE_SEND_SNAPSHOT] = {[LIST_SNAPSHOTS] = 1},
    [USE_REFUSE_VOTE] = {[LIST_VOTES] = 3, [LIST_LAST] = 3},
    [USE_REFUSE_ENTRIES] = {[LIST_LAST] = 3},
    [USE_RESTART] = {[LIST_LIFECYCLE] = 1,
                     [LIST_TERMS] = 2,
                     [LIST_VOTES] = 2,
                     [LIST_LAST] = 2,
                     [LIST_MEMBERS] = 2,
                     [LIST_SNAPSHOTS] = 1},
    [USE_READ] = {[LIST_SUPPORT] = 2, [LIST_COMMITS] = 3, [LIST_REQUESTS] = 3},
};

static state_use use_of_send(const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (e->as->message.forged)
        return USE_NONE;
    if (!m->reply) {
        if (m->rpc == TRACE_RPC_SNAPSHOT)
            return USE_SEND_SNAPSHOT;
        return m->rpc == TRACE_RPC_APPEND ? USE_SEND_ENTRIES : USE_NONE;
    }
    /* A refusal changes nothing, so no other event of its step shows what it rests on. */
    if (m->answer != TRACE_NO)
        return USE_NONE;
    if (m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE)
        return USE_REFUSE_VOTE;
    return m->rpc == TRACE_RPC_APPEND ? USE_REFUSE_ENTRIES : USE_NONE;
}

static state_use use_of(const trace_event *e)
{
    static const state_use by_kind[SIM_EVENT_COUNT] = {
        [SIM_EVENT_VOTE] = USE_VOTE,      [SIM_EVENT_APPEND] = USE_LOG,
        [SIM_EVENT_TRUNCATE] = USE_LOG,   [SIM_EVENT_SNAPSHOT] = USE_SNAPSHOT,
        [SIM_EVENT_CONFIG] = USE_MEMBERS, [SIM_EVENT_RESTART] = USE_RESTART};
    if (e->kind == SIM_EVENT_SEND)
        return use_of_send(e);
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.to == SIM_LEADER ? USE_ELECTION : USE_ROLE;
    if (e->kind == SIM_EVENT_COMMIT) /* only a leader's commit lists its quorum as causes */
        return e->as->range.causes_n ? USE_COMMIT : USE_LOG;
    if (e->kind == SIM_EVENT_REQUEST)
        return e->as->request.linearizable ? USE_READ : USE_NONE;
    return by_kind[e->kind];
}

/* ---- backward ---- */

typedef struct walk {
    const trace *t;
    trace_dependencies *d;
    trace_model *model;
    sim_set fact_nodes; /* on which the violation's facts have happened */
} walk;

/* The seq of the last change before that seq, or 0. */
static uint64_t changed_before(const walk *w, sim_id node, node_list part, uint64_t seq)
{
    const trace_event *e =
        event_up_to(events_of(w->model, node, part), trace_event_numbered(w->t, seq - 1));
    return e ? e->seq : 0;
}

/* A leader's commit rests on its disk's latest report that reaches the index, even if that was
 * about an older entry.  Without one, this is the latest report of all. */
static uint64_t report_behind(const walk *w, const trace_event *commit, uint64_t latest)
{
    uint64_t seq = latest;
    for (uint32_t i = 0; seq && i < REPORTS_MAX; i++) {
        const trace_event *e = &w->t->events[seq - 1];
        const bool is_late = trace_disk_op(e) == SIM_DISK_OP_NOTIFIED;
        if ((is_late ? e->as->disk.up_to.index : e->delta->durable) >= commit->as->range.to)
            return seq;
        if (!is_late)
            break;
        seq = changed_before(w, commit->node_id, LIST_STORED, seq);
    }
    return latest;
}

static void follow_state(const walk *w, const trace_event *e, state_use use, uint32_t distance)
{
    for (node_list part = 0; part < NODE_LISTS; part++) {
        if (!uses[use][part])
            continue;
        uint64_t change = changed_before(w, e->node_id, part, w->d->step[e->seq]);
        if (use == USE_COMMIT && part == LIST_STORED)
            change = report_behind(w, e, change);
        distance_lower(w->d, change, distance + uses[use][part]);
    }
}

/* A snapshot that arrives depends on the chunks that have come since the node's last one. */
static void follow_chunks(const walk *w, const trace_event *arrival, uint32_t distance)
{
    const uint64_t previous =
        changed_before(w, arrival->node_id, LIST_SNAPSHOTS, w->d->step[arrival->seq]);
    uint64_t seq = arrival->seq;
    for (uint32_t i = 0; i < CHUNKS_MAX; i++) {
        seq = changed_before(w, arrival->node_id, LIST_CHUNKS, seq);
        if (seq <= previous)
            return;
        distance_lower(w->d, seq, distance + 1);
    }
}

/* A response depends on its request, which may have come many steps earlier. */
static void follow_request(const walk *w, const trace_event *response, uint32_t distance)
{
    uint64_t seq = response->seq;
    for (uint32_t i = 0; i < REQUESTS_OPEN_MAX; i++) {
        seq = changed_before(w, response->node_id, LIST_REQUESTS, seq);
        if (!seq || w->t->events[seq - 1].as->request.id == response->as->request.id) {
            distance_lower(w->d, seq, distance + 1);
            return;
        }
    }
}

/* A membership comes from the node that first put it into force. */
static void follow_membership(const walk *w, const trace_event *e, uint32_t distance)
{
    if (!e->as->config.index)
        return; /* it names no entry, as when it comes from a snapshot */
    uint64_t first = e->seq;
    for (sim_id id = 1; id <= w->t->header.nodes_n; id++) {
        uint64_t seq = first;
        for (uint32_t i = 0; i < MEMBERSHIPS_MAX; i++) {
            seq = changed_before(w, id, LIST_MEMBERS, seq);
            if (!seq)
                break;
            const trace_event *other = &w->t->events[seq - 1];
            if (other->kind == SIM_EVENT_CONFIG &&
                other->as->config.index == e->as->config.index &&
                strcmp(other->as->config.text, e->as->config.text) == 0)
                first = seq;
        }
    }
    distance_lower(w->d, first, distance + 1);
}

bool step_only_relays(const trace *t, const trace_dependencies *d, uint64_t step)
{
    const trace_event *e = &t->events[step - 1];
    if (e->kind != SIM_EVENT_DELIVER || !trace_envelope_of(e)->reply)
        return false;
    for (uint64_t at = d->next[step]; at; at = d->next[at])
        if (t->events[at - 1].kind != SIM_EVENT_SEND)
            return false;
    return true;
}

static void follow_causes(const walk *w, const trace_event *e, uint32_t distance)
{
    const uint64_t step = w->d->step[e->seq];
    distance_lower(w->d, step, distance);
    if (trace_ends_chain(w->t, e))
        return;
    uint64_t causes[TRACE_DIRECT_CAUSES_MAX + 1];
    uint32_t n = trace_direct_causes(w->t, e, causes);
    if (sim_event_is_message(e->kind) && e->kind != SIM_EVENT_SEND)
        causes[n++] = trace_send_of(w->t, e)->seq;
    const bool relays = e->seq == step && step_only_relays(w->t, w->d, step);
    for (uint32_t i = 0; i < n; i++) {
        const bool is_as_near = relays || w->d->step[causes[i]] == step;
        distance_lower(w->d, causes[i], is_as_near ? distance : distance + 1);
    }
}

/* Gives a distance to all that this event directly depends on. */
static void follow(const walk *w, const trace_event *e, uint32_t distance)
{
    follow_causes(w, e, distance);
    if (!e->node_id)
        return;
    follow_state(w, e, use_of(e), distance);
    if (e->seq == w->d->facts[0] || e->seq == w->d->facts[1])
        follow_state(w, e, USE_FACT, distance);
    if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED)
        follow_chunks(w, e, distance);
    if (e->kind == SIM_EVENT_CONFIG)
        follow_membership(w, e, distance);
    if (e->kind == SIM_EVENT_PROCEED) /* it meets whatever has changed meanwhile */
        follow_state(w, e, USE_FACT, distance);
    if (e->kind == SIM_EVENT_PREEMPT && e->as->thread.asked < e->seq) /* what ordered it */
        distance_lower(w->d, e->as->thread.asked, DISTANCE_FAR);
    if (e->kind == SIM_EVENT_RESTART && e->as->lifecycle.copied < e->seq) /* its backup */
        distance_lower(w->d, e->as->lifecycle.copied, distance + 1);
    if (e->kind == SIM_EVENT_RESPONSE)
        follow_request(w, e, distance);
}

static bool appends_index(const trace_event *append, uint64_t index)
{
    return index >= append->as->append.index &&
           index - append->as->append.index < append->as->append.n;
}

/* Whether the event appends, before the failure, at an index of d->evidence. */
static bool writes_evidence(const walk *w, const trace_event *e)
{
    return e->kind == SIM_EVENT_APPEND && e->seq < w->d->failure &&
           (appends_index(e, w->d->evidence[0]) || appends_index(e, w->d->evidence[1]));
}

void walk_backward(trace_model *model, trace_dependencies *d)
{
    const trace *t = trace_model_trace(model);
    walk w = {.t = t, .d = d, .model = model};
    for (int i = 0; i < 2; i++)
        if (d->facts[i] && t->events[d->facts[i] - 1].node_id)
            w.fact_nodes |= sim_one(t->events[d->facts[i] - 1].node_id);

    for (uint64_t seq = t->events_n; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (writes_evidence(&w, e))
            distance_lower(d, seq, sim_has(w.fact_nodes, e->node_id) ? 1 : 3);
        if (!trace_depends_on(d, seq) || trace_is_failure(e))
            continue;
        follow(&w, e, d->distance[seq]);
        if (d->step[seq] != seq)
            continue;
        /* A reply depends on the decision beside it, which is not its cause.  So at the first
         * event of a step, all the step's decisions are followed. */
        for (uint64_t at = d->next[seq]; at; at = d->next[at])
            if (t->events[at - 1].kind != SIM_EVENT_SEND)
                follow(&w, &t->events[at - 1], d->distance[seq] + 1U);
    }
}
