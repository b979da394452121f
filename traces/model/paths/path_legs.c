/* path_legs.c - adds legs to a path (paths.h): those of one message, and of one node's own
 * work.
 *
 * A leg ends whenever the reason for the wait may change.  A message that a link holds until 2s
 * and that arrives at 2.01s has two legs, and only the first has a fault.  Legs that turn out
 * to be alike are joined again.  path_walk.h describes the functions that other files use. */
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/fault_history.h"
#include "traces/model/paths/path_walk.h"

#include <assert.h>
#include <stdlib.h>

/* ---- the list ---- */

/* Retries that meet the same fate continue the leg of the first. */
static bool continues(const trace_path_leg *a, const trace_path_leg *b)
{
    const bool is_same_message = a->send == b->send || a->transit == TRACE_TRANSIT_LOST;
    return a->kind == b->kind && a->node == b->node && a->peer == b->peer && is_same_message &&
           a->outcome == b->outcome && a->request == b->request && a->transit == b->transit &&
           a->fault.set == b->fault.set && a->fault.ended == b->fault.ended &&
           a->hidden.set == b->hidden.set && a->until_us == b->until_us &&
           a->purpose == b->purpose && a->voter == b->voter && a->is_detour == b->is_detour &&
           a->slow_end == b->slow_end &&
           (a->kind != TRACE_LEG_RETRY || a->evidence == b->evidence);
}

void walk_add_until_time(path_walk *w, trace_path_leg leg, const trace_event *until, sim_us us)
{
    if (until <= w->at && us <= w->at_us)
        return;
    leg.began = w->at;
    leg.from_us = w->at_us;
    if (until > w->at)
        w->at = until;
    w->at_us = sim_max(w->at_us, us);
    leg.ended = w->at;
    leg.to_us = w->at_us;
    leg.request = w->context.request;
    leg.purpose = w->context.purpose;
    leg.leader = w->context.leader;
    leg.voter = w->context.voter;
    leg.is_detour = w->context.is_detour;
    leg.is_far = w->context.is_far;
    leg.behind = w->context.behind;
    leg.spare_voters = w->context.spare_voters;
    leg.turn = w->turn;
    trace_path *p = w->path;
    trace_path_leg *last = p->legs_n ? &p->legs[p->legs_n - 1] : NULL;
    assert(!last || (last->ended == leg.began && last->to_us == leg.from_us));
    if (last && continues(last, &leg)) {
        last->ended = leg.ended;
        last->to_us = leg.to_us;
        return;
    }
    SIM_APPEND(p->legs, p->legs_n, p->legs_capacity, leg);
}

void walk_add(path_walk *w, trace_path_leg leg, const trace_event *until)
{
    if (until > w->at)
        walk_add_until_time(w, leg, until, until->at_us);
}

void walk_prolong(path_walk *w, sim_us us)
{
    trace_path *p = w->path;
    if (us <= w->at_us || !p->legs_n)
        return;
    p->legs[p->legs_n - 1].to_us = w->at_us = us;
    for (size_t i = 0; i < p->lacking_n; i++)
        if (p->lacking[i].ended == w->at)
            p->lacking[i].to_us = us;
}

/* Returns how many legs are left. */
static size_t keep_since(trace_path_leg *legs, size_t n, const trace_event *start)
{
    size_t kept = 0;
    for (trace_path_leg *leg = legs; leg < legs + n; leg++) {
        if (leg->ended <= start)
            continue;
        if (leg->began < start) {
            leg->began = start;
            leg->from_us = sim_max(leg->from_us, start->at_us);
        }
        legs[kept++] = *leg;
    }
    return kept;
}

void trace_path_keep_since(trace_path *path, const trace_event *start)
{
    if (!start)
        return;
    path->legs_n = keep_since(path->legs, path->legs_n, start);
    path->lacking_n = keep_since(path->lacking, path->lacking_n, start);
}

void trace_path_free(trace_path *path)
{
    free(path->legs);
    free(path->lacking);
    *path = (trace_path){0};
}

/* The next event at which a fault or a TCP stall begins or ends on the node or its links, or
 * else `until`. */
static const trace_event *next_change(const path_walk *w, sim_id node, const trace_event *until)
{
    return walk_earlier(event_after(events_of(w->m, node, LIST_CHANGES), w->at), until);
}

trace_fault walk_stop_of(const path_walk *w, sim_id node, const trace_event *e)
{
    const trace_fault down = trace_model_fault_at(w->m, TRACE_FAULT_DOWN, node, 0, e);
    return down.set ? down : trace_model_fault_at(w->m, TRACE_FAULT_PAUSED, node, 0, e);
}

/* ---- leaders ---- */

const trace_event *walk_office(const path_walk *w, sim_id node, const trace_event *e)
{
    const trace_event *role = event_up_to(events_of(w->m, node, LIST_ROLES), e);
    const trace_event *life = event_up_to(events_of(w->m, node, LIST_LIFECYCLE), e);
    return role && role->delta->role == SIM_LEADER && (!life || life < role) ? role : NULL;
}

sim_id trace_leader_at(const trace_model *m, const trace_event *e)
{
    const path_walk w = {.m = m};
    const sim_set all = sim_first_nodes(trace_model_trace(m)->header.nodes_n);
    sim_id best = 0;
    for (sim_id id = 0; (id = sim_next(all, id));)
        if (walk_office(&w, id, e) &&
            (!best || event_state_at(m, id, LIST_TERMS, e)->term >
                          event_state_at(m, best, LIST_TERMS, e)->term))
            best = id;
    return best;
}

const trace_event *trace_victory_before(const trace_model *m, const trace_event *e)
{
    const trace_event *last = event_up_to(events_of(m, 0, LIST_VICTORIES), e);
    return last ? walk_office(&(path_walk){.m = m}, trace_leader_at(m, last), last) : NULL;
}

/* ---- a message ---- */

/* Whether the message has come to the end of its flight before the stopped node runs again. */
static bool outlasts_flight(const path_walk *w, const trace_fault *stop,
                            const trace_event *send)
{
    const trace_fault *whole =
        trace_model_fault_before(w->m, stop->kind, stop->node, 0, stop->set);
    return !whole || !whole->ended ||
           trace_model_transit(w->m, send, whole->ended->seq - 1).state != TRACE_TRANSIT_FLYING;
}

bool walk_reply_is_late(const path_walk *w, const trace_event *send)
{
    const trace_event *e = send;
    while (e && e->kind != SIM_EVENT_DELIVER)
        e = event_sequel(w->m, e);
    return e && e->as->message.ignored && trace_envelope_of(send)->answer != TRACE_NO &&
           walk_office(w, e->node_id, e);
}

/* A message may also be on its way to a voter that is down or paused.  That stop may replace
 * a slow or lossy link as the leg's fault.  Otherwise it is noted as hidden. */
static void add_stop_of_receiver(const path_walk *w, trace_path_leg *leg)
{
    const trace_fault stop = walk_stop_of(w, w->context.voter, w->at);
    if (!stop.set || stop.set == leg->fault.set)
        return;
    const bool would_be_lost_anyway =
        leg->fault.kind == TRACE_FAULT_LOSSY && stop.kind == TRACE_FAULT_DOWN;
    const bool is_only_slow = leg->transit == TRACE_TRANSIT_FLYING && leg->fault.set;
    if (would_be_lost_anyway || (is_only_slow && outlasts_flight(w, &stop, leg->send)))
        leg->fault = stop;
    else
        leg->hidden = stop;
}

static trace_path_leg leg_of_message(const path_walk *w, const trace_event *send,
                                     trace_transit why)
{
    const trace_envelope *m = trace_envelope_of(send);
    const bool is_reply = w->context.voter == m->head.from;
    trace_path_leg leg = {.kind = is_reply ? TRACE_LEG_REPLY : TRACE_LEG_MESSAGE,
                          .node = m->head.from,
                          .peer = m->head.to,
                          .send = send,
                          .evidence = why.because,
                          .fault = why.fault,
                          .transit = why.state,
                          .until_us = why.until_us,
                          .dials = why.dials};
    if (why.state == TRACE_TRANSIT_LOST)
        leg.outcome = TRACE_LEG_LOST;
    else if (is_reply && walk_reply_is_late(w, send))
        leg.outcome = TRACE_LEG_LATE;
    else if (is_reply && m->answer == TRACE_NO)
        leg.outcome = TRACE_LEG_REFUSED;
    if (!is_reply)
        add_stop_of_receiver(w, &leg);
    return leg;
}

/* The next event about this message after the walk's event, or NULL. */
static const trace_event *next_about(const path_walk *w, const trace_event *send)
{
    const trace_event *e = event_sequel(w->m, send);
    while (e && e <= w->at)
        e = event_sequel(w->m, e);
    return e;
}

void walk_message(path_walk *w, const trace_event *send, const trace_event *until)
{
    assert(send <= w->at || until <= w->at);
    if (until <= w->at)
        return;
    const sim_id receiver = trace_envelope_of(send)->head.to;
    const trace_transit last = trace_model_transit(w->m, send, until->seq);
    const trace_event *end = last.state == TRACE_TRANSIT_ARRIVED ? last.because : until;
    while (w->at < end) {
        const trace_event *next =
            walk_earlier(next_change(w, receiver, end), next_about(w, send));
        trace_transit why = trace_model_transit(w->m, send, w->at->seq);
        /* Two flights get no leg of their own, but take the state that follows them.  One is an
         * ordinary flight that ends in a loss.  The other takes no time, because the very next
         * event changes it, as a hold or a stall does. */
        const bool ends_lost = why.state == TRACE_TRANSIT_FLYING && next == last.because &&
                               last.state == TRACE_TRANSIT_LOST &&
                               (!why.fault.set || next->at_us == w->at_us);
        const bool changes_at_once =
            w->at == send && next == send + 1 && next < end && next->at_us == send->at_us;
        if (ends_lost || changes_at_once)
            why = trace_model_transit(w->m, send, next->seq);
        walk_add(w, leg_of_message(w, send, why), next);
    }
}

/* ---- a node ---- */

static bool has_ended(const path_walk *w, const trace_event *write, const trace_event *by)
{
    const trace_event *end = event_sequel(w->m, write);
    return end && end <= by;
}

/* A disk does its writes in order, so those that have not ended are the last ones. */
const trace_event *walk_open_write(const path_walk *w, sim_id node, const trace_event *e)
{
    const event_list *writes = events_of(w->m, node, LIST_WRITES);
    const trace_fault *down = trace_model_fault_before(w->m, TRACE_FAULT_DOWN, node, 0, e);
    const size_t n = events_up_to(writes, e);
    size_t low = down ? events_up_to(writes, down->set) : 0;
    SIM_LOWER_BOUND(low, n, has_ended(w, writes->at[low], e));
    return low < n ? writes->at[low] : NULL;
}

/* A write gets its duration when it is submitted, so `disk ok` does not speed it up.  In manual
 * mode, it takes no time even on a slow disk. */
static trace_fault fault_of_write(const path_walk *w, const trace_event *write)
{
    const sim_id node = write->node_id;
    const trace_fault held = trace_model_fault_at(w->m, TRACE_FAULT_DISK_HELD, node, 0, w->at);
    const trace_event *end = event_sequel(w->m, write);
    if (held.set || (end && end->at_us == write->at_us))
        return held;
    trace_fault slow = {0};
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        if (trace_fault_slows_writes(kind))
            slow = trace_model_fault_at(w->m, kind, node, 0, write);
        if (slow.set)
            break;
    }
    return slow;
}

/* The latest write, if it is durable and the node has not been told so; else NULL. */
static const trace_event *unreported_write(const path_walk *w, sim_id node, trace_fault held)
{
    const trace_event *write = event_up_to(events_of(w->m, node, LIST_WRITES), w->at);
    const trace_event *durable = write ? event_sequel(w->m, write) : NULL;
    const trace_event *report = durable ? event_sequel(w->m, durable) : NULL;
    if (!durable || trace_disk_op(durable) != SIM_DISK_OP_DURABLE)
        return NULL;
    if (report)
        return report > w->at ? write : NULL;
    /* A report that comes at once has no event.  So assume that, unless a hold has kept it. */
    return held.set && held.set < durable ? write : NULL;
}

/* Sets the leg if the node is busy.  Returns the event at which that ends by itself, or NULL.
 */
static const trace_event *find_work(const path_walk *w, sim_id node, trace_path_leg *leg)
{
    trace_fault stop = walk_stop_of(w, node, w->at);
    if (!stop.set)
        stop = trace_model_fault_at(w->m, TRACE_FAULT_THREAD_STOPPED, node, 0, w->at);
    if (stop.set) {
        *leg = (trace_path_leg){TRACE_LEG_STOPPED, .node = node, .fault = stop};
        return NULL;
    }
    const trace_event *write = walk_open_write(w, node, w->at);
    if (write) {
        *leg = (trace_path_leg){TRACE_LEG_DISK, .node = node, .evidence = write,
                                .fault = fault_of_write(w, write)};
        return event_sequel(w->m, write);
    }
    const trace_fault held =
        trace_model_fault_at(w->m, TRACE_FAULT_REPORTS_HELD, node, 0, w->at);
    write = unreported_write(w, node, held);
    if (!write)
        return NULL;
    *leg = (trace_path_leg){TRACE_LEG_DISK, .node = node, .evidence = write, .fault = held};
    return event_sequel(w->m, event_sequel(w->m, write));
}

void walk_node(path_walk *w, sim_id node, trace_path_leg idle, const trace_event *until)
{
    while (w->at < until) {
        trace_path_leg leg = idle;
        const trace_event *end_of_work = find_work(w, node, &leg);
        const trace_event *next_write = event_after(events_of(w->m, node, LIST_WRITES), w->at);
        const trace_event *next =
            walk_earlier(walk_earlier(end_of_work, next_write), next_change(w, node, until));
        if (leg.kind == TRACE_LEG_DISK && !leg.fault.set && idle.fault.set)
            leg = idle; /* a fault says more than an ordinary write */
        /* A step emits several events at once, and only the state after all of them lasts.  So
         * a node that submits a write in this very instant is not idle before that. */
        const bool is_about_to_write = next < until && next->at_us == w->at_us &&
                                       leg.kind == idle.kind && next->node_id == node &&
                                       trace_disk_op(next) == SIM_DISK_OP_SUBMITTED;
        if (is_about_to_write) {
            path_walk ahead = *w;
            ahead.at = next;
            find_work(&ahead, node, &leg);
        }
        walk_add(w, leg, next);
    }
}
