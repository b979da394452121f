/* path_campaigns.c - sums the legs of the timers and the campaigns (see delays.h). */
#include "sim/base/compare.h"
#include "traces/model/elections/election_reader.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/majorities.h"
#include "traces/model/members.h"
#include "traces/model/node_options.h"
#include "traces/model/paths/delays.h"
#include "traces/model/paths/path_walk.h"
#include "traces/model/typed_fields.h"

/* ---- all voters ---- */

typedef struct stretch {
    const trace_elections *a;
    const trace_event *first, *last;
    trace_election_sum *sum;
    bool may_split;            /* it is so short that a split vote is ordinary */
    trace_election_sum beside; /* the campaigns beside prompt winners */
} stretch;

static path_walk walk_from(const stretch *s, const trace_event *e, trace_path *path)
{
    return (path_walk){.m = s->a->model, s->a->t, path, e, e->at_us};
}

sim_range trace_shortest_timeout(const trace_model *m)
{
    sim_range shortest = {SIM_US_MAX, SIM_US_MAX};
    for (sim_id id = 1; id <= trace_model_trace(m)->header.nodes_n; id++) {
        const sim_range own = trace_model_options(m, id)->election_timeout;
        shortest.low = sim_min(shortest.low, own.low);
        shortest.high = sim_min(shortest.high, own.high);
    }
    return shortest;
}

static sim_us timeout_of(const stretch *s, sim_id node)
{
    return trace_model_options(s->a->model, node)->election_timeout.high;
}

static bool is_closed(const path_walk *w, sim_id from, sim_id to)
{
    return trace_model_fault_at(w->m, TRACE_FAULT_CUT, from, to, w->at).set ||
           trace_model_fault_at(w->m, TRACE_FAULT_LINK_HELD, from, to, w->at).set;
}

/* The voters that the node can exchange messages with. */
static sim_set side_of(const path_walk *w, sim_id node)
{
    const sim_set voters = trace_voters(trace_members_at(w->m, node, w->at));
    sim_set side = 0;
    for (sim_id id = 0; !walk_stop_of(w, node, w->at).set && (id = sim_next(voters, id));)
        if (!is_closed(w, node, id) && !is_closed(w, id, node) &&
            !walk_stop_of(w, id, w->at).set)
            side |= sim_one(id);
    return side;
}

static bool reaches_quorum(const path_walk *w, sim_id node, bool half_suffices)
{
    const sim_membership members = trace_members_at(w->m, node, w->at);
    return members.voters &&
           !trace_lacking_quorum(&members, side_of(w, node), half_suffices).voters;
}

/* Adds the faults of the path to one voter, and frees it.  False: it has none.  No better link
 * would make a stopped voter answer, and no release one that is cut off.  A voter that is both
 * stopped and cut off gets both faults. */
static bool take_path(const path_walk *w, sim_us whole_us, trace_delays *of_all)
{
    trace_delays own, cuts = {.n = 0};
    trace_delays_of_path(w->path, whole_us, &own);
    for (const trace_delay *d = own.at; d < own.at + own.n; d++)
        if (d->leg.fault.kind == TRACE_FAULT_CUT)
            cuts.at[cuts.n++] = *d;
    for (size_t i = 0; i < w->path->legs_n; i++) {
        trace_path_leg *leg = &w->path->legs[i];
        const trace_fault cut =
            trace_model_fault_at(w->m, TRACE_FAULT_CUT, leg->node, leg->peer, leg->began);
        if (leg->hidden.set || (cut.set && leg->transit == TRACE_TRANSIT_HELD)) {
            leg->fault = leg->hidden.set ? leg->hidden : cut;
            leg->transit = TRACE_TRANSIT_LOST;
        }
    }
    trace_delays_of_path(w->path, whole_us, &own);
    trace_delays_add(of_all, &own, true);
    trace_delays_add(of_all, &cuts, true);
    trace_path_free(w->path);
    return own.n > 0;
}

typedef struct answers { /* to one failed campaign */
    bool objections[TRACE_OBJECTION_COUNT], has_late_reply;
} answers;

/* A reply that has waited for a slow disk is often unpaired, and may answer an earlier request.
 * It does not if it has the term of this request, and the previous one has its own reply. */
static bool has_known_round_trip(const trace_call *call)
{
    const trace_envelope *asked = trace_envelope_of(call->request.send);
    return !call->is_reply_unpaired ||
           (asked->rpc == TRACE_RPC_VOTE && !asked->term_unknown &&
            asked->head.term == trace_envelope_of(call->reply.send)->head.term &&
            (!call->previous || call->previous->reply.send));
}

static void count_answer(const stretch *s, const trace_call *call, answers *met)
{
    trace_election_sum *sum = s->sum;
    const trace_leg_outcome outcome = walk_outcome_of(call);
    if (outcome == TRACE_LEG_LATE && trace_message_arrived(call->reply)) {
        met->has_late_reply = true;
        if (!has_known_round_trip(call))
            return;
        sum->late_replies++;
        sum->late_from = call->reply.send->node_id;
        sum->late_to = call->campaign->node;
        sum->late_us += call->reply.end->at_us - call->request.send->at_us;
    } else if ((outcome == TRACE_LEG_REFUSED && call->reply.send <= s->last) ||
               (outcome == TRACE_LEG_IGNORED && call->request.end <= s->last)) {
        const trace_objection objection = trace_call_objection(s->a->t, call);
        sum->objections[objection] += !met->objections[objection];
        sum->example[objection] = call;
        met->objections[objection] = true;
    }
}

static void add_campaign(const stretch *s, const trace_campaign *c)
{
    answers met = {0};
    trace_election_sum *sum = s->sum;
    const trace_event *from = c->began > s->first ? c->began : s->first;
    const trace_event *until = walk_earlier(c->ended, s->last);
    const sim_membership members = trace_members_at(s->a->model, c->node, until);
    const bool has_failed = until == c->ended && !c->won;
    trace_delays delays = {.n = 0};
    sim_set willing = sim_one(c->node);
    const path_walk start = walk_from(s, from, NULL);
    /* Within a minority, no fault makes a difference. */
    const sim_set in_vain =
        reaches_quorum(&start, c->node, false) ? 0 : side_of(&start, c->node);
    for (sim_id id = 0; (id = sim_next(trace_voters(members), id));) {
        trace_path path = {0};
        path_walk w = walk_from(s, from, &path);
        const trace_call *call = walk_campaign(&w, c, id, until);
        const trace_leg_outcome outcome = call ? walk_outcome_of(call) : TRACE_LEG_OPEN;
        if (id == c->node && trace_voters(members) != sim_one(id) &&
            trace_lacking_quorum(&members, c->votes, false).voters)
            path.legs_n = 0; /* its disk counts where a request or the victory waits for it */
        path.legs_n = sim_has(in_vain, id) ? 0 : path.legs_n;
        if (take_path(&w, until->at_us - from->at_us, &delays))
            willing = id == c->node ? 0 : willing;
        else if (willing && (s->may_split || (has_failed ? outcome == TRACE_LEG_DONE
                                                         : outcome != TRACE_LEG_REFUSED)))
            willing |= sim_one(id);
        if (has_failed && call)
            count_answer(s, call, &met);
    }
    sum->late += met.has_late_reply;
    sum->failed += has_failed;
    sum->has_open |= !c->ended;
    const trace_campaign *next = has_failed ? trace_campaign_after(s->a, c->node, until) : NULL;
    if (next && next->began->at_us == until->at_us) {
        sum->timeouts++;
        sum->timeouts_us += until->at_us - c->began->at_us;
    }
    if (trace_lacking_quorum(&members, willing, false).voters)
        trace_delays_add(&sum->delays, &delays, false);
}

static void add_campaigns_of(const stretch *s, sim_id node)
{
    const trace_campaign *c;
    for (const trace_event *e = s->first;
         e && (c = trace_campaign_after(s->a, node, e)) && c->began < s->last; e = c->ended)
        add_campaign(s, c);
}

/* ---- the timers ---- */

/* Each heartbeat of the lost leader that is still on its way restarts the node's timer. */
static void walk_late_heartbeat(path_walk *w, sim_id leader, sim_id node,
                                const trace_event *until)
{
    const trace_event *send = event_up_to(events_on(w->m, leader, node, LIST_CALLS), w->at);
    w->context = (trace_path_leg){.purpose = TRACE_FOR_TIMER, .leader = leader, .voter = node};
    if (send && w->at < until &&
        trace_model_transit(w->m, send, w->at->seq).state == TRACE_TRANSIT_FLYING &&
        trace_model_transit(w->m, send, until->seq).state != TRACE_TRANSIT_LOST)
        walk_message(w, send, until);
}

/* Until its longest timeout has passed, nothing else can be said to have held a timer up. */
static void walk_timer(const stretch *s, path_walk *w, sim_id node, const trace_event *until)
{
    const sim_us due_us = w->at_us + timeout_of(s, node);
    const trace_fault drift =
        trace_model_fault_at(w->m, TRACE_FAULT_CLOCK_DRIFTS, node, 0, until);
    trace_path_leg timer = {TRACE_LEG_TIMER, .node = node};
    if (due_us >= until->at_us ||
        (walk_office(w, node, w->at) && !walk_stop_of(w, node, w->at).set))
        return;
    timer.fault = drift.amount < 0 ? drift : timer.fault;
    walk_add_until_time(w, timer, &w->t->events[trace_events_until(w->t, due_us) - 1], due_us);
    walk_node(w, node, timer, until);
}

static void add_stretch(stretch *s, sim_id lost_leader)
{
    const sim_us us = s->last->at_us - s->first->at_us;
    const sim_membership members = trace_members_at(s->a->model, lost_leader, s->first);
    const sim_set all = sim_first_nodes(s->a->t->header.nodes_n);
    const trace_campaign *prompt = NULL; /* it has won at the first attempt */
    trace_delays delays = {.n = 0};
    sim_set ready = 0;
    s->may_split =
        us <= 2 * trace_shortest_timeout(s->a->model).high && s->last->kind == SIM_EVENT_ROLE;
    for (sim_id id = 0; (id = sim_next(trace_voters(members), id));) {
        const trace_campaign *c = trace_campaign_after(s->a, id, s->first);
        trace_path path = {0};
        path_walk w = walk_from(s, s->first, &path);
        const trace_event *until = walk_earlier(c ? c->began : NULL, s->last);
        const bool is_lost =
            id == lost_leader && (walk_office(&w, id, w.at) || walk_stop_of(&w, id, w.at).set);
        walk_late_heartbeat(&w, lost_leader, id, until);
        walk_timer(s, &w, id, until);
        ready |= take_path(&w, us, &delays) || is_lost ? 0 : sim_one(id);
        if (c && c->won && c->ended == s->last &&
            c->began->at_us <= s->first->at_us + timeout_of(s, id))
            prompt = c;
    }
    if (prompt) /* the faults of the other candidates have then delayed nothing */
        add_campaign(s, prompt);
    stretch others = *s;
    others.sum = prompt ? &s->beside : s->sum;
    for (sim_id id = 0; (id = sim_next(all, id));)
        add_campaigns_of(&others, id);
    if (trace_lacking_quorum(&members, ready, false).voters)
        trace_delays_add(&s->sum->delays, &delays, false);
    s->sum->us += us;
    if (us >= s->sum->to_us - s->sum->from_us) {
        s->sum->from_us = s->first->at_us;
        s->sum->to_us = s->last->at_us;
    }
}

/* ---- the time without a working leader ---- */

static bool has_majority(const path_walk *w)
{
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(w->t->header.nodes_n), id));)
        if (reaches_quorum(w, id, false))
            return true;
    return false;
}

/* The next event at which a role, a node's members or a fault changes, or else `until`. */
static const trace_event *next_turn(const path_walk *w, const trace_event *until)
{
    static const node_list lists[] = {LIST_STATUS, LIST_MEMBERS, LIST_CHANGES};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        until = walk_earlier(event_after(events_of(w->m, 0, lists[i]), w->at), until);
    return until;
}

/* It may have lost its office since.  0: no node has led yet. */
static sim_id latest_leader(const trace_model *m, const trace_event *e)
{
    const trace_event *victory = trace_victory_before(m, e);
    return victory ? victory->node_id : 0;
}

static bool has_working_leader(const path_walk *w)
{
    const sim_id leader = latest_leader(w->m, w->at);
    return leader && walk_office(w, leader, w->at) &&
           reaches_quorum(w, leader, w->t->header.commits_with_half);
}

const trace_event *trace_leader_lost_at(const trace_model *m, const trace_event *last)
{
    const trace *t = trace_model_trace(m);
    const trace_event *victory = trace_victory_before(m, last);
    path_walk w = {.m = m, t, .at = victory ? victory : t->events};
    const trace_event *lost = w.at;
    for (; w.at < last; w.at = next_turn(&w, last))
        lost = has_working_leader(&w) ? next_turn(&w, last) : lost;
    return lost;
}

/* No node reaches a majority between these times. */
static void add_minority(trace_election_sum *sum, sim_us from_us, sim_us to_us)
{
    if (!sum->minority_us)
        sum->minority_from_us = from_us;
    sum->minority_to_us = to_us;
    sum->minority_us += to_us - from_us;
}

void trace_sum_elections(const trace_elections *a, const trace_event *first,
                         const trace_event *last, trace_election_sum *out)
{
    *out = (trace_election_sum){.first_us = first->at_us, .last_us = last->at_us};
    stretch s = {a, .sum = out};
    for (path_walk w = walk_from(&s, first, NULL); w.at < last;) {
        const bool works = has_working_leader(&w);
        const trace_event *next = next_turn(&w, last);
        if (!works) {
            s.first = s.first ? s.first : w.at;
            s.last = next;
            if (next->at_us > w.at->at_us && !has_majority(&w))
                add_minority(out, w.at->at_us, next->at_us);
        }
        if (s.first && (works || next == last)) {
            add_stretch(&s, latest_leader(w.m, s.first));
            s.first = NULL;
        }
        w.at = next;
    }
    /* A campaign that has lost to a prompt winner has delayed nothing, so such campaigns alone
     * are not reported.  But once a reason says "3 campaigns fail", a reader compares that
     * number with all failures of the period, so it must include them. */
    if (out->failed > 1) {
        out->failed += s.beside.failed;
        out->timeouts += s.beside.timeouts;
        out->timeouts_us += s.beside.timeouts_us;
    }
    trace_delays_keep_major(&out->delays, out->us);
}

/* A client that asks only a stopped node would never learn of its successor, and a stale read
 * needs none. */
static bool needs_leader(const trace *t, const trace_path_leg *leg)
{
    const trace_event *load = leg->turn ? &t->events[leg->turn->command - 1] : NULL;
    if (!load || leg->kind == TRACE_LEG_ELECTION ||
        (leg->purpose != TRACE_FOR_CLIENT && leg->kind != TRACE_LEG_STOPPED))
        return true;
    const trace_event *request = trace_event_numbered(t, leg->turn->request);
    const bool is_stale =
        load->as->command.reads && !(request && request->as->request.linearizable);
    const bool is_kept_out = leg->fault.set && !(leg->kind == TRACE_LEG_RETRY && leg->peer);
    return !is_stale && !(is_kept_out && sim_count(trace_command_nodes(t, load)) == 1);
}

void trace_sum_elections_of(const trace_elections *a, const trace_path *path,
                            trace_election_sum *out)
{
    const trace_path_leg *first = NULL;
    const trace_path_leg *last = NULL;
    sim_us us = 0, whole_us = 0;
    for (size_t i = 0; i < path->legs_n; i++) {
        last = trace_leg_us(&path->legs[i]) && needs_leader(a->t, &path->legs[i])
                   ? &path->legs[i]
                   : last;
        first = first ? first : last;
        us += last == &path->legs[i] ? trace_leg_us(last) : 0;
        whole_us += trace_leg_us(&path->legs[i]);
    }
    *out = (trace_election_sum){.us = 0};
    if (!first || us * TRACE_MINOR_SHARE < whole_us)
        return;
    trace_sum_elections(a, first->began, last->ended, out);
    trace_delays_keep_major(&out->delays, whole_us / 2);
}

void trace_sum_campaigns(const trace_elections *a, sim_set nodes, const trace_event *since,
                         trace_election_sum *out)
{
    *out = (trace_election_sum){.us = 0};
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const trace_campaign *c = a->electors[id].campaign;
        if (!c || c->won || (since && c->ended && c->ended < since))
            continue;
        const stretch s = {a, since && since > c->first->began ? since : c->first->began,
                           &a->t->events[trace_model_seq(a->model) - 1], .sum = out};
        const sim_us us = walk_earlier(c->ended, s.last)->at_us - s.first->at_us;
        add_campaigns_of(&s, id);
        out->us = us > out->us ? us : out->us;
    }
    trace_delays_keep_major(&out->delays, out->us);
}
