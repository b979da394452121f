/* path_requests.c - adds the legs (paths.h) of one attempt of a request, from its arrival at a
 * node to its answer.
 *
 * What the node waits for depends on its state.  A leader waits for a quorum, and then for its
 * own work.  Another node waits for the leader to which it has forwarded the request, for news
 * from a leader, or for an election.  For a write at the follower n2, that may be:
 *
 *     n2 forwards it to n1                walk_forward()
 *     n1 gets a quorum, and commits       walk_leading()
 *     n2 hears of the commit              walk_following()
 *     n2 applies it, and answers          walk_answer() */
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/members.h"
#include "traces/model/paths/delays.h"
#include "traces/model/paths/path_walk.h"
#include "traces/model/requests/request_records.h"
#include "traces/model/typed_fields.h"

enum { STEP_EVENTS_MAX = 256 }; /* after an input, among which its effects are looked for */

typedef struct attempt {
    const trace_event *request;
    const trace_event *arrival; /* at the node that has it now */
    uint64_t index;             /* of its entry, or the index of a read; 0: unknown */
    const trace_event *served;  /* the append of its entry, or else its success; or NULL */
} attempt;

/* ---- entries ---- */

static uint64_t last_index_of(const trace_event *append)
{
    return append ? append->as->append.index + append->as->append.n - 1 : 0;
}

static uint64_t commit_at(const path_walk *w, sim_id node)
{
    return event_state_at(w->m, node, LIST_COMMITS, w->at)->commit;
}

/* The event from the walk's on with which the node has committed this index, or else `until`.
 */
static const trace_event *commit_of(const path_walk *w, sim_id node, uint64_t index,
                                    const trace_event *until)
{
    const event_list *commits = events_of(w->m, node, LIST_COMMITS);
    if (commit_at(w, node) >= index)
        return w->at;
    for (size_t i = events_up_to(commits, w->at); i < commits->n && commits->at[i] < until; i++)
        if (commits->at[i]->delta->commit >= index)
            return commits->at[i];
    return until;
}

/* Stops when the leader has committed this index.  It counts acknowledgments from the append
 * on. */
static void walk_commit(path_walk *w, sim_id leader, uint64_t index, const trace_event *until)
{
    if (index <= commit_at(w, leader))
        return;
    const trace_event *append = event_append_of(w->m, leader, index, w->at);
    until = commit_of(w, leader, index, until);
    const trace_event *since = last_index_of(append) >= index ? append : w->at;
    walk_quorum(w, (path_round){.leader = leader, .index = index, .since = since}, until);
    walk_node(w, leader, (trace_path_leg){TRACE_LEG_NODE, .node = leader}, until);
}

/* What remains once the node has all that it needs from the others. */
static void walk_answer(path_walk *w, sim_id node, const trace_event *until)
{
    while (w->at < until) {
        const trace_fault app =
            trace_model_fault_at(w->m, TRACE_FAULT_APP_FAILS, node, 0, w->at);
        const trace_event *next =
            walk_earlier(event_after(events_of(w->m, node, LIST_CHANGES), w->at), until);
        if (app.set)
            walk_add(w, (trace_path_leg){TRACE_LEG_APPLY, .node = node, .fault = app}, next);
        walk_node(w, node, (trace_path_leg){TRACE_LEG_NODE, .node = node}, next);
    }
}

/* The index that the leader must commit before it can answer; 0: none. */
static uint64_t needed_index(const path_walk *w, const attempt *a, sim_id leader,
                             const trace_event *until)
{
    const event_list *appends = events_of(w->m, leader, LIST_APPENDS);
    const trace_event *append = event_after(appends, walk_office(w, leader, w->at));
    const uint64_t first_of_term = append && append <= until ? append->as->append.index : 0;
    /* A linearizable read needs a committed entry of the leader's term (thesis 6.4). */
    if (a->request->as->request.linearizable)
        return first_of_term;
    /* A write whose entry the leader has not appended by `until` waits behind its last one. */
    const uint64_t last = last_index_of(event_up_to(appends, until));
    const uint64_t index = a->index && a->index < last ? a->index : last;
    /* An entry of an earlier term is committed only with one of this term (thesis 3.6.2). */
    if (index < first_of_term && index > commit_at(w, leader))
        return first_of_term;
    return index;
}

/* The nodes that must catch up for a transfer or a change of members; none for other requests.
 */
static sim_set targets_of(const path_walk *w, const trace_event *request, sim_id leader)
{
    if (trace_load_of(w->t, request))
        return 0;
    return trace_request_targets(w->t, request, trace_members_at(w->m, leader, request).voters);
}

/* Stops when the leader has committed the write, or confirmed the read. */
static void walk_leading(path_walk *w, const attempt *a, sim_id leader,
                         const trace_event *until)
{
    const sim_set targets = targets_of(w, a->request, leader);
    if (targets) { /* they catch up before the leader appends a change of members */
        const request_entry *change = request_entry_of(w->m, a->request, until->seq);
        walk_targets(w, leader, targets, change ? change->append : until);
        if (change)
            walk_commit(w, leader, change->id.index, until);
        return;
    }
    walk_commit(w, leader, needed_index(w, a, leader, until), until);
    if (a->request->as->request.linearizable)
        walk_quorum(w, (path_round){.leader = leader, .since = a->arrival}, until);
}

/* ---- nodes that do not lead ---- */

/* Whether the node sends another node a request that is none of Raft's own calls. */
static bool may_forward(const trace_event *e, sim_id node)
{
    if (e->kind != SIM_EVENT_SEND || !e->cause || e->node_id != node)
        return false;
    const trace_envelope *m = trace_envelope_of(e);
    return m->rpc == TRACE_RPC_OTHER && !m->reply && m->head.to;
}

/* The same, in a later step than the request's own.  The cause of such a message does not name
 * the request, so this is a heuristic: it must come before the request is served, result from
 * no request directly, and have a type such as "ReadIndex" if and only if the request is a
 * linearizable read. */
static bool may_forward_late(const path_walk *w, const attempt *a, const trace_event *e)
{
    return a->served && e < a->served && may_forward(e, a->request->node_id) &&
           w->t->events[e->cause - 1].kind != SIM_EVENT_REQUEST &&
           sim_starts_with(trace_envelope_of(e)->type, "Read") ==
               a->request->as->request.linearizable;
}

/* The first message that forwards the request, or NULL.  A follower sends it at once, or after
 * it has waited for its disk. */
static const trace_event *first_forward(const path_walk *w, const attempt *a)
{
    const trace_event *request = a->request;
    for (const trace_event *e = request + 1; e < w->t->events + w->t->events_n; e++) {
        const bool is_in_step = e - request < STEP_EVENTS_MAX && e->at_us == request->at_us;
        const bool is_before_served = a->served && e < a->served;
        if (!is_in_step && !is_before_served)
            break;
        if ((e->cause == request->seq && may_forward(e, request->node_id)) ||
            may_forward_late(w, a, e))
            return e;
    }
    return NULL;
}

/* The next message that forwards the request again, or NULL.  A follower may repeat a read, in
 * a new term or after the previous message was lost. */
static const trace_event *repeated_forward(const path_walk *w, const attempt *a,
                                           const trace_event *previous)
{
    if (!a->served || !a->request->as->request.linearizable)
        return NULL;
    for (const trace_event *e = previous + 1; e < a->served; e++)
        if (may_forward_late(w, a, e) &&
            (trace_envelope_of(e)->head.term != trace_envelope_of(previous)->head.term ||
             trace_model_transit(w->m, previous, e->seq).state == TRACE_TRANSIT_LOST))
            return e;
    return NULL;
}

/* The next event at which the node changes its role, stops or goes on, or else `until`.  Node 0
 * stands for any node. */
static const trace_event *next_status(const path_walk *w, sim_id node, const trace_event *until)
{
    return walk_earlier(event_after(events_of(w->m, node, LIST_STATUS), w->at), until);
}

/* Stops when the leader has done its part, or has lost its office. */
static void walk_forward(path_walk *w, const attempt *a, const trace_event *send,
                         const trace_event *until)
{
    const sim_id node = a->request->node_id;
    const trace_event *elected = a->served ? walk_office(w, node, a->served) : NULL;
    if (elected && elected > send) /* the node has won, and served the request itself */
        until = walk_earlier(elected, until);
    const trace_transit why = trace_model_transit(w->m, send, until->seq);
    const sim_id leader = trace_envelope_of(send)->head.to;
    w->context.purpose = TRACE_FOR_FORWARD;
    walk_add(w, (trace_path_leg){TRACE_LEG_NODE, .node = node}, send);
    walk_message(w, send, until);
    w->context.purpose = TRACE_FOR_CLIENT;
    if (why.state != TRACE_TRANSIT_ARRIVED)
        return;
    attempt there = *a;
    there.arrival = why.because;
    while (w->at < until && walk_office(w, leader, w->at)) {
        const trace_event *next = next_status(w, leader, until);
        if (walk_stop_of(w, leader, w->at).set)
            walk_answer(w, leader, next);
        walk_leading(w, &there, leader, next);
        if (w->at < next)
            return; /* it has done its part */
    }
}

/* The next event at which the node's application fails or is mended, or else `until`. */
static const trace_event *next_app_change(const path_walk *w, sim_id node,
                                          const trace_event *until)
{
    const trace_fault *f =
        trace_model_fault_before(w->m, TRACE_FAULT_APP_FAILS, node, 0, until);
    while (f && f->set > w->at) {
        until = f->set;
        f = trace_model_fault_before(w->m, TRACE_FAULT_APP_FAILS, node, 0, until - 1);
    }
    return f && f->ended && f->ended > w->at ? walk_earlier(f->ended, until) : until;
}

/* The asked node does not lead.  Stops when it knows that the request's index is committed. */
static void walk_following(path_walk *w, const attempt *a, const trace_event *until)
{
    const sim_id node = a->request->node_id;
    const trace_event *known = a->index ? commit_of(w, node, a->index, until) : until;
    while (w->at < known) {
        const sim_id leader = trace_leader_at(w->m, w->at);
        const trace_event *next = next_app_change(w, node, next_status(w, 0, known));
        if (leader && trace_model_fault_at(w->m, TRACE_FAULT_APP_FAILS, node, 0, w->at).set &&
            !walk_leg_towards(w, leader, node, next).fault.set)
            walk_answer(w, node, next); /* no news would let it answer */
        else if (leader)
            walk_news(w, leader, node, next);
        else
            walk_add(w, (trace_path_leg){TRACE_LEG_ELECTION, .node = node}, next);
    }
}

/* ---- the whole ---- */

const trace_event *walk_response(const path_walk *w, const trace_event *request)
{
    const trace_event *next = event_sequel(w->m, request);
    return next && next->kind == SIM_EVENT_RESPONSE ? next : NULL;
}

static attempt attempt_of(const path_walk *w, const trace_event *request)
{
    attempt a = {.request = request, .arrival = request};
    const request_entry *entry = request_entry_of(w->m, request, w->t->events_n);
    const trace_event *response = walk_response(w, request);
    if (entry) {
        a.index = entry->id.index;
        a.served = entry->append;
    } else if (response) {
        a.index = response->as->request.point.index;
        a.served = response->as->request.status == SIM_STATUS_OK ? response : NULL;
    }
    return a;
}

void walk_attempt(path_walk *w, const trace_event *request, const trace_event *until)
{
    const sim_id node = request->node_id;
    const attempt a = attempt_of(w, request);
    const trace_event *response = walk_response(w, request);
    until = walk_earlier(response, until);
    w->context = (trace_path_leg){.request = request};
    if (response && response->cause == request->seq) /* it needs no other node */
        walk_add(w, (trace_path_leg){TRACE_LEG_NODE, .node = node}, until);
    /* The next message that forwards it, or NULL. */
    const trace_event *forward = walk_office(w, node, request) ? NULL : first_forward(w, &a);
    while (w->at < until) {
        if (forward && forward <= until && forward->at_us <= w->at_us) {
            const trace_event *again = repeated_forward(w, &a, forward);
            walk_forward(w, &a, forward, walk_earlier(again, until));
            forward = again;
            continue;
        }
        /* Up to `next`, the node first waits for the others, and then for its own work.  If it
         * is stopped, or must write before it forwards the request, there is only the latter.
         */
        const trace_event *next = next_status(w, node, walk_earlier(forward, until));
        if (!walk_stop_of(w, node, w->at).set) {
            if (walk_office(w, node, w->at))
                walk_leading(w, &a, node, next);
            else if (!forward || !walk_open_write(w, node, w->at))
                walk_following(w, &a, next);
        }
        walk_answer(w, node, next);
    }
}

static void path_of_entry(const trace_model *m, sim_id leader, uint64_t index,
                          const trace_event *until, trace_path *out)
{
    *out = (trace_path){0};
    const trace *t = trace_model_trace(m);
    const trace_event *append = event_append_of(m, leader, index, until);
    if (append && !t->foreign)
        walk_commit(
            &(path_walk){.m = m, .t = t, .path = out, .at = append, .at_us = append->at_us},
            leader, index, until);
}

void trace_path_of_late_commit(const trace_model *m, sim_id leader, sim_id follower,
                               uint64_t index, const trace_event *until, trace_path *out)
{
    path_of_entry(m, leader, index, until, out);
    if (!out->legs_n)
        return;
    trace_delays delays;
    trace_delays_of_path(out, 0, &delays);
    sim_us delay_us = 0;
    for (uint32_t i = 0; i < delays.n; i++)
        delay_us += delays.at[i].us;
    const sim_us commit_us = out->legs[out->legs_n - 1].to_us;
    const trace *t = trace_model_trace(m);
    const trace_event *commit =
        walk_earlier(trace_event_numbered(t, trace_events_until(t, commit_us)), until);
    /* Without the faults' delay, would the commit have preceded this last call before it? */
    const trace_event *call = event_up_to(events_on(m, leader, follower, LIST_CALLS), commit);
    const sim_us undelayed_commit_us = commit_us > delay_us ? commit_us - delay_us : 0;
    const bool has_missed_call =
        call && call->at_us > out->legs->from_us && undelayed_commit_us <= call->at_us;
    if (!has_missed_call)
        out->legs_n = 0;
}
