/* path_requests.c - follows one attempt of a request, from its arrival at a node to its answer.
 *
 * What the node waits for depends on its state.  A leader waits for a quorum, and then for its
 * own work.  Another node waits for the leader to which it has forwarded the request, for news
 * from a leader, or for an election. */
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

/* The leader's acknowledgments for an entry begin with its append. */
static void walk_commit(path_walk *w, sim_id leader, uint64_t index, const trace_event *until)
{
    if (index <= commit_at(w, leader))
        return;
    const trace_event *append = event_append_of(w->m, leader, index, w->at);
    until = commit_of(w, leader, index, until);
    walk_quorum(w, (path_round){leader, index, last_index_of(append) >= index ? append : w->at},
                until);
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

/* Stops when the leader has committed the write, or confirmed the read.  A read, and a write
 * of an earlier term, also need a committed entry of the leader's term (thesis 3.6.2, 6.4). */
static void walk_leading(path_walk *w, const attempt *a, sim_id leader,
                         const trace_event *until)
{
    const bool reads = a->request->as->request.linearizable;
    const sim_set targets =
        trace_load_of(w->t, a->request)
            ? 0
            : trace_request_targets(w->t, a->request,
                                    trace_members_at(w->m, leader, a->request).voters);
    if (targets) { /* they catch up before the leader appends a change of members */
        const request_entry *change = request_entry_of(w->m, a->request, until->seq);
        walk_targets(w, leader, targets, change ? change->append : until);
        walk_commit(w, leader, change ? change->id.index : 0, until);
        return;
    }
    const event_list *appends = events_of(w->m, leader, LIST_APPENDS);
    const trace_event *first = event_after(appends, walk_office(w, leader, w->at));
    const uint64_t own = first && first <= until ? first->as->append.index : 0;
    /* A write that has no entry yet waits behind those that the leader has. */
    const uint64_t last = last_index_of(event_up_to(appends, until));
    const uint64_t written = reads ? 0 : a->index && a->index < last ? a->index : last;
    const uint64_t index =
        own > written && (reads || written > commit_at(w, leader)) ? own : written;
    walk_commit(w, leader, index, until);
    if (reads)
        walk_quorum(w, (path_round){leader, 0, a->arrival}, until);
}

/* ---- nodes that do not lead ---- */

/* The next message after `last` that forwards the request, or NULL.  A follower may first wait
 * for its disk, and may repeat a read after a loss or an election.  The request is not the
 * cause of such a late message, so only a type such as "ReadIndex" tells a read from a write.
 */
static const trace_event *forward_after(const path_walk *w, const attempt *a,
                                        const trace_event *last)
{
    const bool reads = a->request->as->request.linearizable, is_first = last == a->request;
    const trace_event *end = w->t->events + w->t->events_n;
    const trace_event *served = a->served && (is_first || reads) ? a->served : last;
    for (const trace_event *e = last + 1;
         e < served || (e < end && e < last + STEP_EVENTS_MAX && e->at_us == last->at_us);
         e++) {
        const trace_envelope *m =
            e->kind == SIM_EVENT_SEND && e->cause ? trace_envelope_of(e) : NULL;
        if (!m || m->rpc || m->reply || !m->head.to || e->node_id != last->node_id)
            continue;
        const bool is_late = e < served &&
                             w->t->events[e->cause - 1].kind != SIM_EVENT_REQUEST &&
                             sim_starts_with(m->type, "Read") == reads;
        if (is_first && (is_late || e->cause == last->seq))
            return e;
        if (is_late && (m->head.term != trace_envelope_of(last)->head.term ||
                        trace_model_transit(w->m, last, e->seq).state == TRACE_TRANSIT_LOST))
            return e;
    }
    return NULL;
}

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
    const attempt there = {a->request, why.because, a->index, a->served};
    while (why.state == TRACE_TRANSIT_ARRIVED && w->at < until &&
           walk_office(w, leader, w->at)) {
        const trace_event *next = next_status(w, leader, until);
        if (walk_stop_of(w, leader, w->at).set)
            walk_answer(w, leader, next);
        walk_leading(w, &there, leader, next);
        if (w->at < next)
            return;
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

void walk_attempt(path_walk *w, const trace_event *request, const trace_event *until)
{
    const sim_id node = request->node_id;
    const trace_event *response = walk_response(w, request);
    const request_entry *entry = request_entry_of(w->m, request, w->t->events_n);
    const uint64_t answered = response ? response->as->request.point.index : 0;
    const trace_event *success =
        response && response->as->request.status == SIM_STATUS_OK ? response : NULL;
    const attempt a = {request, request, entry ? entry->id.index : answered,
                       entry ? entry->append : success};
    until = walk_earlier(response, until);
    w->context = (trace_path_leg){.request = request};
    if (response && response->cause == request->seq) /* it needs no other node */
        walk_add(w, (trace_path_leg){TRACE_LEG_NODE, .node = node}, until);
    const trace_event *send =
        walk_office(w, node, request) ? NULL : forward_after(w, &a, request);
    while (w->at < until) {
        if (send && send <= until && send->at_us <= w->at_us) {
            const trace_event *again = forward_after(w, &a, send);
            walk_forward(w, &a, send, walk_earlier(again, until));
            send = again;
            continue;
        }
        const trace_event *next = next_status(w, node, walk_earlier(send, until));
        const bool runs = !walk_stop_of(w, node, w->at).set;
        if (runs && walk_office(w, node, w->at))
            walk_leading(w, &a, node, next);
        else if (runs && !(send && walk_open_write(w, node, w->at)))
            walk_following(w, &a, next);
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
        walk_commit(&(path_walk){.m = m, t, out, append, append->at_us}, leader, index, until);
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
    const trace_event *call = event_up_to(
        events_on(m, leader, follower, LIST_CALLS),
        walk_earlier(trace_event_numbered(t, trace_events_until(t, commit_us)), until));
    if (!call || call->at_us <= out->legs->from_us || call->at_us + delay_us < commit_us)
        out->legs_n = 0;
}
