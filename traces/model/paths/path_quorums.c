/* path_quorums.c - adds the legs (paths.h) in which a leader or a candidate waits for its
 * voters.
 *
 * A *call* is a request with its reply.  The *final* call to a voter is the one whose reply
 * brings the acknowledgment, and it is found backward from that reply.  All before it is the
 * detour.  There the leader waits for the oldest call that is under way.  If none is, the last
 * loss still counts, until the leader has made up for it.  For example, n1 needs n2 for
 * entry 5:
 *
 *     0 ms    n1 sends the entry, and a cut takes it     detour: MESSAGE, lost
 *     50 ms   n1 sends it again                          final call: MESSAGE, DISK, REPLY
 *
 * The voter whose reply completes the quorum gives the path its legs.  Those of the slower
 * voters go into `lacking`. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/majorities.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/paths/path_walk.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/sites.h"

#include <stdlib.h>

enum { EARLIER_CALLS_MAX = 512 }; /* from before the walk, which may still be under way */

typedef struct call {
    const trace_event *send, *arrival, *reply; /* the last two may be NULL */
    const trace_event *lost;                   /* the send of either message, or NULL */
    const trace_event *end;                    /* of the whole call; NULL: it is under way */
} call;

/* The message's delivery or drop, or NULL. */
static const trace_event *end_of(const path_walk *w, const trace_event *send,
                                 const trace_event *until)
{
    const trace_transit why = trace_model_transit(w->m, send, until->seq);
    return why.state == TRACE_TRANSIT_ARRIVED || why.state == TRACE_TRANSIT_LOST ? why.because
                                                                                 : NULL;
}

/* A call that never gets a reply lasts while its receiver writes what it had by then. */
static const trace_event *end_without_reply(const path_walk *w, const trace_event *arrival)
{
    const event_list *writes = events_of(w->m, arrival->node_id, LIST_WRITES);
    const trace_event *own = event_after(writes, arrival);
    const trace_event *write = own && own->cause == arrival->seq ? own : NULL;
    if (!write && walk_open_write(w, arrival->node_id, arrival))
        write = event_up_to(writes, arrival);
    return write ? event_sequel(w->m, write) : arrival;
}

/* The call as far as it has got by `until`.  `reply` is its reply in the whole trace, or NULL.
 */
static call call_with(const path_walk *w, const trace_event *send, const trace_event *reply,
                      const trace_event *until)
{
    call c = {.send = send, .end = end_of(w, send, until)};
    if (c.end && c.end->kind == SIM_EVENT_DELIVER) {
        c.arrival = c.end;
        if (!reply) {
            c.end = end_without_reply(w, c.arrival);
        } else if (reply <= until) {
            c.reply = reply;
            c.end = end_of(w, reply, until);
        } else {
            c.end = NULL;
        }
    }
    if (c.end && c.end > until)
        c.end = NULL;
    if (c.end && c.end->kind == SIM_EVENT_DROP)
        c.lost = c.reply ? c.reply : c.send;
    return c;
}

static call call_of(const path_walk *w, const trace_event *send, const trace_event *until)
{
    return call_with(w, send, event_reply(w->m, send), until);
}

/* The request, the voter's work, and the reply. */
static void walk_call(path_walk *w, const call *c, const trace_event *until)
{
    const sim_id voter = w->context.voter;
    until = walk_earlier(c->end, until);
    if (c->send)
        walk_message(w, c->send, walk_earlier(c->arrival, until));
    walk_node(w, voter, (trace_path_leg){TRACE_LEG_NODE, .node = voter},
              walk_earlier(c->reply, until));
    if (c->reply)
        walk_message(w, c->reply, until);
}

/* ---- the calls before the final one ---- */

static bool is_accepted(const call *c)
{
    return c->reply && c->end && !c->lost && trace_envelope_of(c->reply)->answer != TRACE_NO;
}

static bool is_refused(const call *c)
{
    return c->reply && trace_envelope_of(c->reply)->answer == TRACE_NO;
}

static bool is_caught(const call *c)
{
    return c->arrival && trace_is_caught(c->arrival);
}

/* The lost message that the leader has yet to make up for after this call, or NULL.  `loss` is
 * the same before the call. */
static const trace_event *loss_after(const call *c, const trace_event *loss, bool needs_entries)
{
    if (c->lost)
        return c->lost;
    if (is_caught(c)) /* from here on, the script keeps the voter behind */
        return NULL;
    const bool is_answered = c->reply && c->end;
    if (!loss || !is_answered)
        return loss;
    /* A bare heartbeat says nothing about the log, so it does not make up for lost entries. */
    if (needs_entries && trace_event_fields(c->send).is_bare &&
        !trace_event_fields(loss).is_bare)
        return loss;
    return NULL;
}

/* Whether a call that is under way at the walk's event is stuck: on a held disk, on its link,
 * or at a paused receiver. */
static bool is_held_up(const path_walk *w, const call *c)
{
    if (c->arrival && !c->reply)
        return walk_open_write(w, c->arrival->node_id, w->at) &&
               trace_model_fault_at(w->m, TRACE_FAULT_DISK_HELD, c->arrival->node_id, 0, w->at)
                   .set;
    return trace_model_transit(w->m, c->reply ? c->reply : c->send, w->at->seq).state !=
           TRACE_TRANSIT_FLYING;
}

/* The position of the first call that can still matter at the walk's event.  It goes back to
 * the leader's election, or to the latest call that was accepted, lost or is stuck.  Bare
 * heartbeats do not stop it. */
static size_t first_call(const path_walk *w, const event_list *calls)
{
    const trace_event *elected = walk_office(w, w->context.leader, w->at);
    const size_t sent = events_up_to(calls, w->at);
    size_t first = sent;
    for (; first && sent - first < EARLIER_CALLS_MAX; first--) {
        const trace_event *send = calls->at[first - 1];
        if (elected && send <= elected)
            break;
        if (trace_event_fields(send).is_bare)
            continue;
        const call c = call_of(w, send, w->at);
        if (is_accepted(&c))
            break;
        if (c.lost || (!c.end && is_held_up(w, &c)))
            return first - 1; /* the older ones have fared no better */
    }
    return first;
}

/* The time in which no call is under way.  It belongs to the lost message, if there is one. */
static void walk_gap(path_walk *w, const trace_event *loss, const trace_event *until)
{
    const sim_id leader = w->context.leader;
    if (loss)
        walk_message(w, loss, until);
    walk_node(w, leader,
              (trace_path_leg){TRACE_LEG_UNSENT, .node = leader, .peer = w->context.voter},
              until);
}

/* Follows the calls from the context's leader to its voter, the oldest first. */
static void walk_detour(path_walk *w, bool needs_entries, const trace_event *until)
{
    const event_list *calls = events_on(w->m, w->context.leader, w->context.voter, LIST_CALLS);
    const trace_event *loss = NULL;
    w->context.is_detour = true;
    const size_t first = w->at < until ? first_call(w, calls) : calls->n;
    for (size_t i = first; i < calls->n && calls->at[i] < until && w->at < until; i++) {
        const call c = call_of(w, calls->at[i], until);
        walk_gap(w, loss, c.send);
        /* A refusal or a snapshot after a loss is taken to mean that the voter catches up. */
        if (is_caught(&c))
            w->context.behind = (trace_fault){0};
        else if (loss &&
                 (is_refused(&c) || trace_envelope_of(c.send)->rpc == TRACE_RPC_SNAPSHOT))
            w->context.behind = trace_model_transit(w->m, loss, until->seq).fault;
        walk_call(w, &c, until);
        loss = loss_after(&c, loss, needs_entries);
    }
    walk_gap(w, loss, until);
    w->context.is_detour = false;
    w->context.behind = (trace_fault){0};
}

void walk_news(path_walk *w, sim_id leader, sim_id node, const trace_event *until)
{
    const trace_path_leg outer = w->context;
    w->context = (trace_path_leg){
        .request = outer.request, .purpose = TRACE_FOR_NEWS, .leader = leader, .voter = node};
    walk_detour(w, /*needs_entries=*/true, until);
    w->context = outer;
}

/* ---- the final call ---- */

/* Whether an accepting reply to this call would be the acknowledgment. */
static bool asks_for(path_round round, const trace_event *send)
{
    const trace_fields fields = trace_event_fields(send);
    const bool shows_content = fields.has_range || fields.is_bare;
    if (!round.index || !shows_content)
        return send > round.since;
    return !fields.is_bare && fields.end >= round.index;
}

/* The send of the request that this reply answers, or NULL.  If the model has not paired the
 * two, the reply's causes decide. */
static const trace_event *request_of(const path_walk *w, const trace_event *reply)
{
    const trace_event *arrival = trace_model_request(w->m, reply);
    if (!arrival)
        arrival = trace_delivery_behind(w->t, reply);
    if (!arrival || trace_envelope_of(arrival)->head.from != trace_envelope_of(reply)->head.to)
        return NULL;
    return trace_send_of(w->t, arrival);
}

static bool acknowledges(const path_walk *w, path_round round, const trace_event *reply)
{
    uint64_t index;
    if (trace_envelope_of(reply)->answer == TRACE_NO || walk_reply_is_late(w, reply))
        return false;
    if (round.index && trace_model_acknowledged(w->m, reply, &index))
        return index >= round.index;
    const trace_event *request = request_of(w, reply);
    return request && asks_for(round, request);
}

/* The acknowledgment that has arrived first, or else the oldest that is under way; or NULL. */
static const trace_event *find_acknowledgment(const path_walk *w, path_round round,
                                              sim_id voter, const trace_event *until)
{
    const event_list *replies = events_on(w->m, voter, round.leader, LIST_REPLIES);
    const trace_event *found = NULL;
    const trace_event *arrival = NULL;
    for (size_t i = events_up_to(replies, round.since);
         i < replies->n && replies->at[i] <= walk_earlier(arrival, until); i++) {
        if (!acknowledges(w, round, replies->at[i]))
            continue;
        const trace_event *end = end_of(w, replies->at[i], until);
        const bool arrives_first =
            end && end->kind == SIM_EVENT_DELIVER && (!arrival || end < arrival);
        const bool is_oldest_under_way = !end && !found;
        if (arrives_first || is_oldest_under_way) {
            found = replies->at[i];
            arrival = end;
        }
    }
    return found;
}

/* The call of the acknowledgment, which lacks `send` if the request is unknown.  Or else the
 * oldest call that is under way and can still bring one.  Without either, all members are NULL.
 */
static call find_final_call(const path_walk *w, path_round round, sim_id voter,
                            const trace_event *until)
{
    const trace_event *reply = find_acknowledgment(w, round, voter, until);
    const trace_event *request = reply ? request_of(w, reply) : NULL;
    if (request)
        return call_with(w, request, reply, until);
    if (reply)
        return (call){.reply = reply, .end = end_of(w, reply, until)};
    const event_list *calls = events_on(w->m, round.leader, voter, LIST_CALLS);
    for (size_t i = events_up_to(calls, round.since); i < calls->n && calls->at[i] <= until;
         i++) {
        const call c = call_of(w, calls->at[i], until);
        if (!c.end && !c.reply && asks_for(round, c.send))
            return c;
    }
    return (call){0};
}

/* ---- one voter ---- */

static bool is_commit_quorum(const path_walk *w, const sim_membership *members, sim_set nodes)
{
    return !trace_lacking_quorum(members, nodes, w->t->header.commits_with_half).voters;
}

/* The event with which the leader knows that its own disk has the entry, or NULL. */
static const trace_event *own_acknowledgment(const path_walk *w, path_round round)
{
    if (!round.index || w->t->without_disks)
        return round.since;
    const event_list *changes = events_of(w->m, round.leader, LIST_DURABLE);
    size_t i =
        events_up_to(changes, event_append_of(w->m, round.leader, round.index, round.since));
    while (i < changes->n && changes->at[i]->delta->durable < round.index)
        i++;
    if (i == changes->n)
        return NULL;
    const trace_event *durable = changes->at[i];
    const trace_event *report =
        durable->kind == SIM_EVENT_DISK ? event_sequel(w->m, durable) : NULL;
    const bool is_held =
        trace_model_fault_at(w->m, TRACE_FAULT_REPORTS_HELD, round.leader, 0, durable).set;
    if (report)
        return report;
    return is_held ? NULL : durable;
}

typedef struct voter_state {
    call final;
    const trace_event *done; /* the end of the leader's wait for it; NULL: it goes on */
} voter_state;

static voter_state state_of(const path_walk *w, path_round round, sim_id voter,
                            const trace_event *until)
{
    if (voter == round.leader) {
        const trace_event *done = own_acknowledgment(w, round);
        return (voter_state){.done = done && done <= until ? done : NULL};
    }
    const call final = find_final_call(w, round, voter, until);
    return (voter_state){final, final.end};
}

/* A transfer or a change does not wait for the old heartbeats to a target that has acknowledged
 * the whole log.  The leader's next call can still wait for its disk. */
static void walk_to_ready_target(path_walk *w, sim_id leader, sim_id target,
                                 const trace_event *until)
{
    const trace_event *append = event_up_to(events_of(w->m, leader, LIST_APPENDS), w->at);
    const uint64_t last = event_state_at(w->m, leader, LIST_LAST, w->at)->last.index;
    const path_round log = {.leader = leader, .index = last, .since = append};
    const trace_event *next = event_after(events_on(w->m, leader, target, LIST_CALLS), w->at);
    if (append && walk_open_write(w, leader, w->at) && state_of(w, log, target, w->at).done)
        walk_gap(w, NULL, walk_earlier(next, until));
}

/* The time from a call to its reply without any fault.  Only an entry needs the voter's disk.
 */
static sim_range round_trip(const path_walk *w, path_round round, sim_id voter)
{
    const sim_range out = trace_normal_latency(w->m, round.leader, voter);
    const sim_range back = trace_normal_latency(w->m, voter, round.leader);
    const sim_range disk =
        round.index ? trace_model_options(w->m, voter)->disk_latency : (sim_range){0};
    return (sim_range){out.low + disk.low + back.low, out.high + disk.high + back.high};
}

/* See trace_path_leg.is_far.  In a catch-up, no nearer voter can stand in for this one. */
static bool is_far(const path_walk *w, path_round round, sim_id voter)
{
    if (voter == round.leader || round.is_catch_up)
        return false;
    const sim_membership members = trace_members_at(w->m, round.leader, w->at);
    const sim_us fastest_us = round_trip(w, round, voter).low;
    sim_set nearer = sim_one(round.leader);
    for (sim_id id = 0; (id = sim_next(trace_voters(members), id));)
        if (round_trip(w, round, id).high < fastest_us)
            nearer |= sim_one(id);
    return is_commit_quorum(w, &members, nearer);
}

/* The detour and the final call; or, for the leader itself, its own work. */
static void walk_voter(path_walk *w, path_round round, sim_id voter, const call *final,
                       const trace_event *until)
{
    w->context.voter = voter;
    w->context.is_far = is_far(w, round, voter);
    if (voter == round.leader) {
        walk_node(w, voter, (trace_path_leg){TRACE_LEG_NODE, .node = voter}, until);
        return;
    }
    if (round.is_catch_up)
        walk_to_ready_target(w, round.leader, voter, until);
    const bool needs_entries = round.index || round.is_catch_up;
    const trace_event *final_began = final->send ? final->send : final->reply;
    walk_detour(w, needs_entries, walk_earlier(final_began, until));
    if (final_began)
        walk_call(w, final, until);
}

/* ---- all voters ---- */

static int by_beginning(const void *one, const void *other)
{
    const trace_path_leg *a = one;
    const trace_path_leg *b = other;
    if (a->began != b->began)
        return a->began < b->began ? -1 : 1;
    return (a->voter > b->voter) - (a->voter < b->voter);
}

/* Puts the legs of these voters into the path's `lacking`.  The walk itself does not move. */
static void add_lacking(const path_walk *w, path_round round, sim_set lacking,
                        const voter_state *states, const trace_event *until)
{
    trace_path *path = w->path;
    const size_t before = path->lacking_n;
    for (sim_id id = 0; (id = sim_next(lacking, id));) {
        trace_path own = {0};
        path_walk beside = *w;
        beside.path = &own;
        walk_voter(&beside, round, id, &states[id].final, until);
        path->lacking = sim_grow(path->lacking, &path->lacking_capacity,
                                 path->lacking_n + own.legs_n, sizeof *path->lacking);
        for (size_t i = 0; i < own.legs_n; i++) {
            own.legs[i].has_higher_term =
                event_state_at(w->m, id, LIST_TERMS, own.legs[i].began)->term >
                event_state_at(w->m, round.leader, LIST_TERMS, w->at)->term;
            path->lacking[path->lacking_n++] = own.legs[i];
        }
        trace_path_free(&own);
    }
    if (path->lacking_n > before)
        qsort(path->lacking + before, path->lacking_n - before, sizeof *path->lacking,
              by_beginning);
}

/* Takes the voters out of *lacking in the order of their acknowledgments, until those are a
 * quorum.  Returns the one that completes it, or 0. */
static sim_id take_quorum(const path_walk *w, const sim_membership *members,
                          const voter_state *states, sim_set *lacking)
{
    sim_set acknowledged = 0;
    for (;;) {
        sim_id next = 0;
        for (sim_id id = 0; (id = sim_next(*lacking, id));)
            if (states[id].done && (!next || states[id].done < states[next].done))
                next = id;
        if (!next)
            return 0;
        *lacking &= ~sim_one(next);
        acknowledged |= sim_one(next);
        if (is_commit_quorum(w, members, acknowledged))
            return next;
    }
}

/* The time until which the leader is known to have asked none of these voters. */
static sim_us unasked_until_us(const path_walk *w, path_round round, sim_set voters,
                               const trace_event *until)
{
    const trace_event *first = NULL;
    bool has_calls = false;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const event_list *calls = events_on(w->m, round.leader, id, LIST_CALLS);
        has_calls |= calls->n > 0;
        for (size_t i = events_up_to(calls, round.since);
             i < calls->n && calls->at[i] <= walk_earlier(first, until); i++)
            if (asks_for(round, calls->at[i]))
                first = calls->at[i];
    }
    if (!has_calls || w->t->foreign)
        return 0; /* the trace may not show the leader's calls */
    return first ? first->at_us : UINT64_MAX;
}

/* A library may collect requests until its next heartbeat.  No voter could reply sooner then.
 */
static void mark_withheld(trace_path_leg *legs, size_t from, size_t n, sim_us until_us)
{
    for (size_t i = from; i < n; i++)
        legs[i].is_withheld = legs[i].kind == TRACE_LEG_UNSENT && !legs[i].behind.set &&
                              legs[i].from_us < until_us && legs[i].to_us <= until_us;
}

/* Follows the round while the members stay those of the walk's event.  Returns whether a quorum
 * has acknowledged it. */
static bool walk_members(path_walk *w, path_round round, const trace_event *until)
{
    const sim_membership members = trace_members_at(w->m, round.leader, w->at);
    const sim_set voters = members.voters | members.outgoing;
    voter_state states[SIM_NODES_MAX + 1];
    for (sim_id id = 0; (id = sim_next(voters, id));)
        states[id] = state_of(w, round, id, until);
    sim_set lacking = voters;
    const sim_id decisive = take_quorum(w, &members, states, &lacking);
    if (decisive)
        until = states[decisive].done;
    w->context.spare_voters =
        members.outgoing || !members.voters ? 0 : (sim_count(members.voters) - 1) / 2;

    trace_path *path = w->path;
    const size_t first_leg = path->legs_n;
    const size_t first_lacking = path->lacking_n;
    add_lacking(w, round, lacking, states, until);
    if (decisive)
        walk_voter(w, round, decisive, &states[decisive].final, until);
    else
        walk_add(w, (trace_path_leg){TRACE_LEG_QUORUM, .node = round.leader}, until);
    const sim_us unasked_us = unasked_until_us(w, round, voters, until);
    mark_withheld(path->legs, first_leg, path->legs_n, unasked_us);
    mark_withheld(path->lacking, first_lacking, path->lacking_n, unasked_us);
    w->context.voter = 0;
    w->context.is_far = false;
    return decisive != 0;
}

/* The send of the message whose arrival ends the leader's office in event e, or NULL. */
static const trace_event *deposing_message(const path_walk *w, sim_id leader,
                                           const trace_event *e)
{
    if (walk_office(w, leader, e) || !walk_office(w, leader, e - 1))
        return NULL;
    const trace_event *arrival = trace_event_numbered(w->t, e->cause);
    return arrival && arrival->kind == SIM_EVENT_DELIVER ? trace_send_of(w->t, arrival) : NULL;
}

/* An event at which the leader has a successor, and the message that deposes it at `until`
 * waits only for TCP to recover from a fault that has ended; `until` if none is found. */
static const trace_event *stalled_since(const path_walk *w, sim_id leader,
                                        const trace_event *deposal, const trace_event *until)
{
    const trace_event *arrival = trace_event_numbered(w->t, until->cause);
    for (const trace_event *e = deposal > w->at ? deposal : w->at; e && e < arrival;
         e = event_after(events_of(w->m, leader, LIST_CHANGES), e)) {
        const trace_transit why = trace_model_transit(w->m, deposal, e->seq);
        if (why.state == TRACE_TRANSIT_STALLED && why.fault.ended &&
            trace_leader_at(w->m, e) != leader)
            return e;
    }
    return until;
}

void walk_quorum(path_walk *w, path_round round, const trace_event *until)
{
    if (until <= w->at)
        return;
    const trace_path_leg outer = w->context;
    const event_list *changes = events_of(w->m, round.leader, LIST_MEMBERS);
    w->context = (trace_path_leg){
        .request = outer.request, .purpose = TRACE_FOR_QUORUM, .leader = round.leader};
    /* If the leader has a successor, and TCP still holds up the message that deposes it after a
     * fault has ended, the request waits for that message. */
    const trace_event *deposal = deposing_message(w, round.leader, until);
    const trace_event *end = deposal ? stalled_since(w, round.leader, deposal, until) : until;
    bool has_quorum = false;
    while (w->at < end && !has_quorum)
        has_quorum = walk_members(w, round, walk_earlier(event_after(changes, w->at), end));
    if (end < until && !has_quorum) {
        w->context.voter = trace_envelope_of(deposal)->head.from;
        walk_message(w, deposal, until);
    }
    w->context = outer;
}

void walk_targets(path_walk *w, sim_id leader, sim_set targets, const trace_event *until)
{
    static const voter_state without_final_call[SIM_NODES_MAX + 1];
    const trace_path_leg outer = w->context;
    w->context = (trace_path_leg){
        .request = outer.request, .purpose = TRACE_FOR_QUORUM, .leader = leader};
    const path_round round = {.leader = leader, .since = w->at, .is_catch_up = true};
    add_lacking(w, round, targets & ~sim_one(leader), without_final_call, until);
    walk_add(w, (trace_path_leg){TRACE_LEG_QUORUM, .node = leader}, until);
    w->context = outer;
}

/* ---- a candidate ---- */

trace_leg_outcome walk_outcome_of(const trace_call *vote)
{
    const trace_call_message *last = trace_last_message(vote);
    const trace_event *ended = vote->campaign->ended;
    if (vote->reply.send && trace_envelope_of(vote->reply.send)->answer == TRACE_NO)
        return vote->is_late ? TRACE_LEG_LATE : TRACE_LEG_REFUSED;
    if (!trace_message_arrived(*last))
        return last->end && last->end->kind == SIM_EVENT_DROP ? TRACE_LEG_LOST : TRACE_LEG_OPEN;
    if (!vote->reply.send)
        return TRACE_LEG_IGNORED;
    return ended && last->end > ended ? TRACE_LEG_LATE : TRACE_LEG_DONE;
}

/* A faster refusal would not have helped, so its path ends at the voter. */
static void walk_vote(path_walk *w, const trace_call *vote, const trace_event *until)
{
    const sim_id node = vote->campaign->node;
    const trace_leg_outcome outcome = walk_outcome_of(vote);
    const bool is_denied = outcome == TRACE_LEG_REFUSED ||
                           (outcome == TRACE_LEG_IGNORED && trace_call_reason(vote));
    walk_node(w, node, (trace_path_leg){TRACE_LEG_NODE, .node = node},
              walk_earlier(vote->request.send, until));
    if (vote->request.send > until)
        return;
    const call c = call_with(w, vote->request.send, vote->reply.send, until);
    walk_call(w, &c, is_denied ? walk_earlier(vote->request.end, until) : until);
    if (outcome == TRACE_LEG_LOST)
        walk_message(w, trace_last_message(vote)->send, until);
    if (w->path->legs_n)
        w->path->legs[w->path->legs_n - 1].outcome = outcome;
}

/* The campaign's request to this voter for a vote, or with `is_pre_vote` for a pre-vote; or
 * NULL.  If it was repeated, it is the latest one that has a reply, or else the first. */
static const trace_call *call_to(const trace_campaign *c, sim_id voter, bool is_pre_vote)
{
    const trace_call *found = NULL;
    for (const trace_call *vote = c->calls; vote; vote = vote->of_campaign) {
        const trace_envelope *m = trace_envelope_of(vote->request.send);
        if (m->head.to != voter || (m->rpc == TRACE_RPC_PRE_VOTE) != is_pre_vote)
            continue;
        if (vote->reply.send)
            return vote;
        found = vote;
    }
    return found;
}

const trace_call *walk_campaign(path_walk *w, const trace_campaign *c, sim_id voter,
                                const trace_event *until)
{
    const trace_call *pre_vote = call_to(c, voter, /*is_pre_vote=*/true);
    const trace_call *vote = call_to(c, voter, /*is_pre_vote=*/false);
    const bool has_stood = c->term != 0; /* it has got beyond any pre-vote */
    w->context = (trace_path_leg){.purpose = TRACE_FOR_VOTE, .leader = c->node, .voter = voter};
    if (pre_vote)
        walk_vote(w, pre_vote, has_stood ? walk_earlier(c->stood, until) : until);
    if (vote) {
        walk_vote(w, vote, until);
        return vote;
    }
    if (pre_vote && !has_stood)
        return pre_vote;
    walk_node(w, c->node, (trace_path_leg){TRACE_LEG_UNSENT, .node = c->node, .peer = voter},
              until);
    return NULL;
}

/* ---- any need ---- */

/* Whether this call and all later ones on its link are lost. */
static bool are_all_lost(const path_walk *w, const trace_event *send, const trace_event *until)
{
    const sim_message *m = &trace_envelope_of(send)->head;
    for (; send && send < until;
         send = event_after(events_on(w->m, m->from, m->to, LIST_CALLS), send)) {
        const trace_event *end = end_of(w, send, until);
        if (!end || end->kind != SIM_EVENT_DROP)
            return false;
    }
    return true;
}

/* Follows what a node waits for that needs only the arrival of one later call of the leader. */
static void walk_next_call(path_walk *w, sim_id leader, sim_id node, const trace_event *until)
{
    const trace_event *send =
        walk_earlier(event_after(events_on(w->m, leader, node, LIST_CALLS), w->at), until);
    const trace_event *end = send < until ? end_of(w, send, until) : NULL;
    const bool is_overdue =
        send->at_us - w->at_us > trace_model_options(w->m, leader)->heartbeat;
    const bool has_arrived_in_vain = end && end->kind != SIM_EVENT_DROP;
    if (is_overdue || has_arrived_in_vain) {
        walk_news(w, leader, node, until);
        return;
    }
    /* The next heartbeat brings the news, whatever has become of the earlier calls. */
    walk_add(w, (trace_path_leg){TRACE_LEG_UNSENT, .node = leader, .peer = node}, send);
    /* If it is lost, walk_news() follows the later calls.  But if none has got through, that
     * would lead to the node's disk, which only keeps back the reply to an older call. */
    const bool is_lost = end != NULL;
    if (!is_lost || (walk_open_write(w, node, until) && are_all_lost(w, send, until)))
        walk_message(w, send, until);
    else
        walk_news(w, leader, node, until);
}

trace_path_leg trace_last_leg(const trace_model *m, trace_need need, sim_id peer, uint64_t seq,
                              trace_path *whole)
{
    const trace *t = trace_model_trace(m);
    const trace_event *from = &t->events[need.since ? need.since - 1 : 0];
    const trace_event *now = &t->events[seq - 1];
    trace_path path = {0};
    path_walk w = {.m = m, .t = t, .path = &path, .at = from, .at_us = from->at_us};
    w.context =
        (trace_path_leg){.purpose = TRACE_FOR_QUORUM, .leader = need.caller, .voter = peer};
    switch (need.kind) {
    case TRACE_NEEDS_VOTE:
        walk_campaign(&w, need.campaign, peer, now);
        break;
    case TRACE_NEEDS_ENTRY:
    case TRACE_NEEDS_REPLY: {
        const path_round round = {.leader = need.caller, .index = need.index, .since = from};
        const voter_state state = state_of(&w, round, peer, now);
        if (!state.done)
            walk_voter(&w, round, peer, &state.final, now);
        break;
    }
    case TRACE_NEEDS_NEWS:
        walk_next_call(&w, need.caller, peer, now);
        break;
    case TRACE_NEEDS_CONTACT:
        walk_news(&w, need.caller, peer, now);
        break;
    }
    const trace_path_leg last =
        path.legs_n && w.at == now ? path.legs[path.legs_n - 1] : (trace_path_leg){0};
    if (whole)
        *whole = path;
    else
        trace_path_free(&path);
    return last;
}
