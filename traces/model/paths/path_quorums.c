/* path_quorums.c - follows the calls of a leader or a candidate to each voter.
 *
 * The *final* call to a voter is the one whose reply brings the acknowledgment.  It is found
 * backward from that reply.  Before it, the leader waits for the oldest call that is under way.
 * If none is, the last loss still counts, because the leader has not made up for it. */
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
#include "traces/model/sites.h"

#include <stdlib.h>

enum { EARLIER_CALLS_MAX = 512 }; /* from before the walk, which may still be under way */

typedef struct call {
    const trace_event *send, *arrival, *reply; /* the last two may be NULL */
    const trace_event *lost;                   /* the send of either message, or NULL */
    const trace_event *end;                    /* NULL: it is under way */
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

static call call_with(const path_walk *w, const trace_event *send, const trace_event *reply,
                      const trace_event *until)
{
    call c = {send, .end = end_of(w, send, until)};
    if (c.end && c.end->kind == SIM_EVENT_DELIVER) {
        c.arrival = c.end;
        c.reply = reply && reply <= until ? reply : NULL;
        c.end = c.reply ? end_of(w, reply, until)
                : reply ? NULL
                        : end_without_reply(w, c.arrival);
    }
    c.end = c.end && c.end <= until ? c.end : NULL;
    if (c.end && c.end->kind == SIM_EVENT_DROP)
        c.lost = c.reply ? c.reply : c.send;
    return c;
}

static call call_of(const path_walk *w, const trace_event *send, const trace_event *until)
{
    return call_with(w, send, event_reply(w->m, send), until);
}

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

/* A bare heartbeat says nothing about the log, so it does not make up for lost entries. */
static const trace_event *loss_after(const call *c, const trace_event *loss, bool needs_entries)
{
    const bool is_minor = needs_entries && trace_event_fields(c->send).is_bare;
    if (c->lost)
        return c->lost;
    if (!loss || !c->reply || !c->end)
        return loss;
    return is_minor && !trace_event_fields(loss).is_bare ? loss : NULL;
}

/* For a call that is under way at the walk's event. */
static bool is_held_up(const path_walk *w, const call *c)
{
    if (c->arrival && !c->reply)
        return walk_open_write(w, c->arrival->node_id, w->at) &&
               trace_model_fault_at(w->m, TRACE_FAULT_DISK_HELD, c->arrival->node_id, 0, w->at)
                   .set;
    return trace_model_transit(w->m, c->reply ? c->reply : c->send, w->at->seq).state !=
           TRACE_TRANSIT_FLYING;
}

/* The position of the first call that can still matter at the walk's event. */
static size_t first_call(const path_walk *w, const event_list *calls)
{
    const trace_event *elected = walk_office(w, w->context.leader, w->at);
    const size_t n = events_up_to(calls, w->at);
    size_t i = n;
    for (; i && n - i < EARLIER_CALLS_MAX && (!elected || calls->at[i - 1] > elected); i--) {
        const call c = call_of(w, calls->at[i - 1], w->at);
        if (trace_event_fields(c.send).is_bare)
            continue;
        if (is_accepted(&c))
            break;
        if (c.lost || (!c.end && is_held_up(w, &c)))
            return i - 1; /* the older ones have fared no better */
    }
    return i;
}

static void walk_gap(path_walk *w, const trace_event *loss, const trace_event *until)
{
    const sim_id leader = w->context.leader;
    if (loss)
        walk_message(w, loss, until);
    walk_node(w, leader,
              (trace_path_leg){TRACE_LEG_UNSENT, .node = leader, .peer = w->context.voter},
              until);
}

static void walk_detour(path_walk *w, bool needs_entries, const trace_event *until)
{
    const event_list *calls = events_on(w->m, w->context.leader, w->context.voter, LIST_CALLS);
    const trace_event *loss = NULL;
    w->context.is_detour = true;
    for (size_t i = w->at < until ? first_call(w, calls) : calls->n;
         i < calls->n && calls->at[i] < until && w->at < until; i++) {
        const call c = call_of(w, calls->at[i], until);
        walk_gap(w, loss, c.send);
        if (loss && (is_refused(&c) || trace_envelope_of(c.send)->rpc == TRACE_RPC_SNAPSHOT))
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
    walk_detour(w, true, until);
    w->context = outer;
}

/* ---- the final call ---- */

/* Whether an accepting reply to this call would be the acknowledgment. */
static bool asks_for(path_round round, const trace_event *send)
{
    const trace_fields f = trace_event_fields(send);
    if (!round.index || !(f.has_range || f.is_bare))
        return send > round.since;
    return !f.is_bare && f.end >= round.index;
}

static const trace_event *request_of(const path_walk *w, const trace_event *reply)
{
    const trace_event *arrival = trace_model_request(w->m, reply);
    arrival = arrival ? arrival : trace_delivery_behind(w->t, reply);
    return arrival && trace_envelope_of(arrival)->head.from == trace_envelope_of(reply)->head.to
               ? trace_send_of(w->t, arrival)
               : NULL;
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
        if (end ? end->kind == SIM_EVENT_DELIVER && (!arrival || end < arrival) : !found) {
            found = replies->at[i];
            arrival = end;
        }
    }
    return found;
}

/* Without a final call, all members are NULL. */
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
    return report || is_held ? report : durable;
}

typedef struct voter_state {
    call final;
    const trace_event *done; /* NULL: not up to `until` */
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
    const path_round log = {leader, event_state_at(w->m, leader, LIST_LAST, w->at)->last.index,
                            append};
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

static bool is_far(const path_walk *w, path_round round, sim_id voter)
{
    const sim_membership members = trace_members_at(w->m, round.leader, w->at);
    const sim_us fastest_us = round_trip(w, round, voter).low;
    sim_set nearer = sim_one(round.leader);
    for (sim_id id = 0; (id = sim_next(trace_voters(members), id));)
        nearer |= round_trip(w, round, id).high < fastest_us ? sim_one(id) : 0;
    return voter != round.leader && round.index != UINT64_MAX &&
           !trace_lacking_quorum(&members, nearer, w->t->header.commits_with_half).voters;
}

static void walk_voter(path_walk *w, path_round round, sim_id voter, const call *final,
                       const trace_event *until)
{
    w->context.voter = voter;
    w->context.is_far = is_far(w, round, voter);
    if (voter == round.leader) {
        walk_node(w, voter, (trace_path_leg){TRACE_LEG_NODE, .node = voter}, until);
        return;
    }
    if (round.index == UINT64_MAX)
        walk_to_ready_target(w, round.leader, voter, until);
    const trace_event *first = final->send ? final->send : final->reply;
    walk_detour(w, round.index != 0, walk_earlier(first, until));
    if (first)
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

static void add_lacking(const path_walk *w, path_round round, sim_set lacking,
                        const voter_state *states, const trace_event *until)
{
    trace_path *p = w->path;
    const size_t before = p->lacking_n;
    for (sim_id id = 0; (id = sim_next(lacking, id));) {
        trace_path own = {0};
        path_walk beside = *w;
        beside.path = &own;
        walk_voter(&beside, round, id, &states[id].final, until);
        p->lacking = sim_grow(p->lacking, &p->lacking_capacity, p->lacking_n + own.legs_n,
                              sizeof *p->lacking);
        for (size_t i = 0; i < own.legs_n; i++) {
            own.legs[i].has_higher_term =
                event_state_at(w->m, id, LIST_TERMS, own.legs[i].began)->term >
                event_state_at(w->m, round.leader, LIST_TERMS, w->at)->term;
            p->lacking[p->lacking_n++] = own.legs[i];
        }
        trace_path_free(&own);
    }
    if (p->lacking_n > before)
        qsort(p->lacking + before, p->lacking_n - before, sizeof *p->lacking, by_beginning);
}

/* The voter whose acknowledgment completes a quorum, or 0.  *lacking: those after it. */
static sim_id decisive_voter(const path_walk *w, const sim_membership *members,
                             const voter_state *states, sim_set *lacking)
{
    const sim_set voters = *lacking;
    for (;;) {
        sim_id next = 0;
        for (sim_id id = 0; (id = sim_next(*lacking, id));)
            if (states[id].done && (!next || states[id].done < states[next].done))
                next = id;
        if (!next)
            return 0;
        *lacking &= ~sim_one(next);
        if (!trace_lacking_quorum(members, voters & ~*lacking, w->t->header.commits_with_half)
                 .voters)
            return next;
    }
}

/* When the leader first asks one of these voters, or UINT64_MAX if it does not up to `until`.
 * It is 0 if the trace does not show the leader's calls. */
static sim_us first_asking_us(const path_walk *w, path_round round, sim_set voters,
                              const trace_event *until)
{
    const trace_event *first = NULL;
    bool has_calls = false;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const event_list *calls = events_on(w->m, round.leader, id, LIST_CALLS);
        has_calls |= calls->n > 0;
        for (size_t i = events_up_to(calls, round.since);
             i < calls->n && calls->at[i] <= walk_earlier(first, until); i++)
            first = asks_for(round, calls->at[i]) ? calls->at[i] : first;
    }
    return !has_calls || w->t->foreign ? 0 : first ? first->at_us : UINT64_MAX;
}

/* A library may collect requests until its next heartbeat.  No voter could reply sooner then.
 */
static void mark_withheld(trace_path_leg *legs, size_t from, size_t n, sim_us asking_us)
{
    for (size_t i = from; i < n; i++)
        legs[i].is_withheld = legs[i].kind == TRACE_LEG_UNSENT && !legs[i].behind.set &&
                              legs[i].from_us < asking_us && legs[i].to_us <= asking_us;
}

/* With the members that count at the walk's event.  True: a quorum has acknowledged. */
static bool walk_members(path_walk *w, path_round round, const trace_event *until)
{
    const sim_membership members = trace_members_at(w->m, round.leader, w->at);
    sim_set lacking = members.voters | members.outgoing;
    voter_state states[SIM_NODES_MAX + 1];
    for (sim_id id = 0; (id = sim_next(lacking, id));)
        states[id] = state_of(w, round, id, until);
    const sim_id decisive = decisive_voter(w, &members, states, &lacking);
    until = decisive ? states[decisive].done : until;
    w->context.spare_voters =
        members.outgoing || !members.voters ? 0 : (sim_count(members.voters) - 1) / 2;
    trace_path *p = w->path;
    const size_t legs_n = p->legs_n;
    const size_t lacking_n = p->lacking_n;
    add_lacking(w, round, lacking, states, until);
    if (decisive)
        walk_voter(w, round, decisive, &states[decisive].final, until);
    else
        walk_add(w, (trace_path_leg){TRACE_LEG_QUORUM, .node = round.leader}, until);
    const sim_us asking_us =
        first_asking_us(w, round, members.voters | members.outgoing, until);
    mark_withheld(p->legs, legs_n, p->legs_n, asking_us);
    mark_withheld(p->lacking, lacking_n, p->lacking_n, asking_us);
    w->context.voter = 0;
    w->context.is_far = false;
    return decisive != 0;
}

/* A leader that has a successor gets no quorum any more.  Its wait ends with the message that
 * deposes it at `until`.  Returns the event from which only TCP holds that message up, and sets
 * *send; or else returns `until`. */
static const trace_event *find_stalled_deposal(const path_walk *w, sim_id leader,
                                               const trace_event *until,
                                               const trace_event **send)
{
    const trace_event *arrival = trace_event_numbered(w->t, until->cause);
    if (until <= w->at || walk_office(w, leader, until) || !walk_office(w, leader, until - 1) ||
        !arrival || arrival->kind != SIM_EVENT_DELIVER ||
        !(*send = trace_send_of(w->t, arrival)))
        return until;
    for (const trace_event *e = *send > w->at ? *send : w->at; e && e < arrival;
         e = event_after(events_of(w->m, leader, LIST_CHANGES), e)) {
        const trace_transit why = trace_model_transit(w->m, *send, e->seq);
        if (why.state == TRACE_TRANSIT_STALLED && why.fault.ended &&
            trace_leader_at(w->m, e) != leader)
            return e;
    }
    return until;
}

void walk_quorum(path_walk *w, path_round round, const trace_event *until)
{
    const trace_path_leg outer = w->context;
    const event_list *changes = events_of(w->m, round.leader, LIST_MEMBERS);
    w->context = (trace_path_leg){
        .request = outer.request, .purpose = TRACE_FOR_QUORUM, .leader = round.leader};
    const trace_event *deposal = NULL;
    const trace_event *end = find_stalled_deposal(w, round.leader, until, &deposal);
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
    add_lacking(w, (path_round){leader, UINT64_MAX, w->at}, targets & ~sim_one(leader),
                without_final_call, until);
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

const trace_call *walk_campaign(path_walk *w, const trace_campaign *c, sim_id voter,
                                const trace_event *until)
{
    const trace_call *stages[2] = {NULL}; /* the pre-vote and the vote */
    for (const trace_call *vote = c->calls; vote; vote = vote->of_campaign) {
        const trace_envelope *m = trace_envelope_of(vote->request.send);
        const trace_call **stage = &stages[m->rpc != TRACE_RPC_PRE_VOTE];
        if (m->head.to == voter && !(*stage && (*stage)->reply.send))
            *stage = vote;
    }
    w->context = (trace_path_leg){.purpose = TRACE_FOR_VOTE, .leader = c->node, .voter = voter};
    if (stages[0])
        walk_vote(w, stages[0], c->term ? walk_earlier(c->stood, until) : until);
    if (stages[1])
        walk_vote(w, stages[1], until);
    else if (c->term || !stages[0])
        walk_node(w, c->node,
                  (trace_path_leg){TRACE_LEG_UNSENT, .node = c->node, .peer = voter}, until);
    return stages[1] || c->term ? stages[1] : stages[0];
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

/* The next heartbeat brings the news, whatever has become of the earlier calls.  False: that is
 * overdue, or has not brought it. */
static bool walk_next_call(path_walk *w, sim_id leader, sim_id node, const trace_event *until)
{
    const trace_event *send =
        walk_earlier(event_after(events_on(w->m, leader, node, LIST_CALLS), w->at), until);
    const trace_event *end = send < until ? end_of(w, send, until) : NULL;
    if (send->at_us - w->at_us > trace_model_options(w->m, leader)->heartbeat ||
        (end && end->kind != SIM_EVENT_DROP))
        return false;
    walk_add(w, (trace_path_leg){TRACE_LEG_UNSENT, .node = leader, .peer = node}, send);
    /* The path goes on with this loss.  It would lead to the node's disk, which only keeps back
     * the reply to an older call, if no call has got through since. */
    if (end && !(walk_open_write(w, node, until) && are_all_lost(w, send, until)))
        return false;
    walk_message(w, send, until);
    return true;
}

trace_path_leg trace_last_leg(const trace_model *m, trace_need need, sim_id peer, uint64_t seq,
                              trace_path *whole)
{
    const trace *t = trace_model_trace(m);
    const trace_event *from = &t->events[need.since ? need.since - 1 : 0];
    const trace_event *now = &t->events[seq - 1];
    trace_path path = {0};
    path_walk w = {
        .m = m, t, &path, from, from->at_us, {.purpose = TRACE_FOR_QUORUM, need.caller, peer}};
    if (need.kind == TRACE_NEEDS_VOTE) {
        walk_campaign(&w, need.campaign, peer, now);
    } else if (need.kind == TRACE_NEEDS_ENTRY || need.kind == TRACE_NEEDS_REPLY) {
        const path_round round = {need.caller, need.index, from};
        const voter_state s = state_of(&w, round, peer, now);
        if (!s.done)
            walk_voter(&w, round, peer, &s.final, now);
    } else if (need.kind == TRACE_NEEDS_CONTACT ||
               !walk_next_call(&w, need.caller, peer, now)) {
        walk_news(&w, need.caller, peer, now);
    }
    const trace_path_leg last =
        path.legs_n && w.at == now ? path.legs[path.legs_n - 1] : (trace_path_leg){0};
    if (whole)
        *whole = path;
    else
        trace_path_free(&path);
    return last;
}
