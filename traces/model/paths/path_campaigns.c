/* path_campaigns.c - sums up which faults have delayed the elections (see delays.h).
 *
 * A *vacancy* is a time without a working leader.  In it, the voters first wait for their
 * timers, and then campaign.  Each timer, and each campaign's exchange with each voter, gets a
 * path (paths.h).  The faults on these paths count only if the other, willing voters are no
 * majority, or if the candidate itself is delayed.
 *
 * For example, the leader n1 of five nodes crashes, and n2 campaigns.  If only n3 has a slow
 * disk, that has delayed nothing, because n2, n4 and n5 suffice.  If n4 has one too, both
 * count. */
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

typedef struct vacancy { /* trace_sum_campaigns() also uses it for any time of campaigns */
    const trace_elections *elections;
    const trace_event *first, *last;
    trace_election_sum *sum;
    bool is_brief; /* a new role ends it within two timeouts, so a split vote is ordinary */
    trace_election_sum
        beside_winner; /* all campaigns of the vacancies that have a prompt winner */
} vacancy;

static path_walk walk_from(const vacancy *v, const trace_event *e, trace_path *path)
{
    return (path_walk){.m = v->elections->model,
                       .t = v->elections->t,
                       .path = path,
                       .at = e,
                       .at_us = e->at_us};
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

static sim_us longest_timeout(const vacancy *v, sim_id node)
{
    return trace_model_options(v->elections->model, node)->election_timeout.high;
}

static bool is_closed(const path_walk *w, sim_id from, sim_id to)
{
    return trace_model_fault_at(w->m, TRACE_FAULT_CUT, from, to, w->at).set ||
           trace_model_fault_at(w->m, TRACE_FAULT_LINK_HELD, from, to, w->at).set;
}

/* The voters that the node can exchange messages with. */
static sim_set side_of(const path_walk *w, sim_id node)
{
    if (walk_stop_of(w, node, w->at).set)
        return 0;
    const sim_set voters = trace_voters(trace_members_at(w->m, node, w->at));
    sim_set side = 0;
    for (sim_id id = 0; (id = sim_next(voters, id));)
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

static bool is_majority(const sim_membership *members, sim_set nodes)
{
    return !trace_lacking_quorum(members, nodes, /*half_suffices=*/false).voters;
}

static void keep_cuts(trace_delays *delays)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < delays->n; i++)
        if (delays->at[i].leg.fault.kind == TRACE_FAULT_CUT)
            delays->at[kept++] = delays->at[i];
    delays->n = kept;
}

/* Gives each leg the fault that would remain without its own.  No better link would make a
 * stopped voter answer, and no release one that is cut off. */
static void uncover_faults(const path_walk *w)
{
    for (size_t i = 0; i < w->path->legs_n; i++) {
        trace_path_leg *leg = &w->path->legs[i];
        const trace_fault cut =
            trace_model_fault_at(w->m, TRACE_FAULT_CUT, leg->node, leg->peer, leg->began);
        if (leg->hidden.set || (cut.set && leg->transit == TRACE_TRANSIT_HELD)) {
            leg->fault = leg->hidden.set ? leg->hidden : cut;
            leg->transit = TRACE_TRANSIT_LOST;
        }
    }
}

/* Adds the delays of one voter's path to those of all voters, and frees the path.  Returns
 * whether a fault has delayed it for more than a minor share of `whole_us`. */
static bool consume_path(const path_walk *w, sim_us whole_us, trace_delays *of_all)
{
    /* A voter that is both stopped and cut off gets both faults, so the cuts are noted first.
     */
    trace_delays cuts;
    trace_delays_of_path(w->path, whole_us, &cuts);
    keep_cuts(&cuts);
    uncover_faults(w);
    trace_delays own;
    trace_delays_of_path(w->path, whole_us, &own);
    trace_delays_add(of_all, &own, /*side_by_side=*/true);
    trace_delays_add(of_all, &cuts, /*side_by_side=*/true);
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

/* Counts a late reply or an objection.  `met` has what the same campaign has met so far. */
static void count_answer(const vacancy *v, const trace_call *call, answers *met)
{
    trace_election_sum *sum = v->sum;
    const trace_leg_outcome outcome = walk_outcome_of(call);
    if (outcome == TRACE_LEG_LATE && trace_message_arrived(call->reply)) {
        met->has_late_reply = true;
        if (!has_known_round_trip(call))
            return;
        sum->late_replies++;
        sum->late_from = call->reply.send->node_id;
        sum->late_to = call->campaign->node;
        sum->late_us += call->reply.end->at_us - call->request.send->at_us;
    } else if ((outcome == TRACE_LEG_REFUSED && call->reply.send <= v->last) ||
               (outcome == TRACE_LEG_IGNORED && call->request.end <= v->last)) {
        const trace_objection objection = trace_call_objection(v->elections->t, call);
        if (!met->objections[objection])
            sum->objections[objection]++;
        sum->example[objection] = call;
        met->objections[objection] = true;
    }
}

static void count_failure(const vacancy *v, const trace_campaign *c, const answers *met)
{
    v->sum->failed++;
    if (met->has_late_reply)
        v->sum->late++;
    const trace_campaign *next = trace_campaign_after(v->elections, c->node, c->ended);
    if (next && next->began->at_us == c->ended->at_us) {
        v->sum->timeouts++;
        v->sum->timeouts_us += c->ended->at_us - c->began->at_us;
    }
}

/* Whether a voter that no fault has delayed counts toward the candidate's majority.  `call` is
 * the request to it, or NULL. */
static bool is_willing(const vacancy *v, const trace_call *call, bool has_failed)
{
    if (v->is_brief)
        return true; /* an ordinary split vote does not make the other voters' faults matter */
    const trace_leg_outcome outcome = call ? walk_outcome_of(call) : TRACE_LEG_OPEN;
    return has_failed ? outcome == TRACE_LEG_DONE : outcome != TRACE_LEG_REFUSED;
}

/* Counts the campaign if it has failed.  Adds its delays if the candidate was delayed, or if
 * the willing voters are no majority. */
static void add_campaign(const vacancy *v, const trace_campaign *c)
{
    const trace_event *from = c->began > v->first ? c->began : v->first;
    const trace_event *until = walk_earlier(c->ended, v->last);
    const sim_membership members = trace_members_at(v->elections->model, c->node, until);
    const bool has_failed = until == c->ended && !c->won;

    /* The voters whose faults make no difference: those on the side of a candidate that is in a
     * minority.  And while it lacks the votes of others, the candidate itself, whose disk then
     * counts only where a request waits for it. */
    sim_set irrelevant = 0;
    const path_walk start = walk_from(v, from, NULL);
    if (!reaches_quorum(&start, c->node, /*half_suffices=*/false))
        irrelevant = side_of(&start, c->node);
    if (trace_voters(members) != sim_one(c->node) && !is_majority(&members, c->votes))
        irrelevant |= sim_one(c->node);

    trace_delays delays = {.n = 0};
    answers met = {0};
    sim_set delayed = 0;                /* voters that a fault has held up */
    sim_set willing = sim_one(c->node); /* and undelayed voters for which is_willing() holds */
    for (sim_id id = 0; (id = sim_next(trace_voters(members), id));) {
        trace_path path = {0};
        path_walk w = walk_from(v, from, &path);
        const trace_call *call = walk_campaign(&w, c, id, until);
        if (sim_has(irrelevant, id))
            path.legs_n = 0;
        const bool is_delayed = consume_path(&w, until->at_us - from->at_us, &delays);
        if (is_delayed)
            delayed |= sim_one(id);
        else if (is_willing(v, call, has_failed))
            willing |= sim_one(id);
        if (has_failed && call)
            count_answer(v, call, &met);
    }
    if (has_failed)
        count_failure(v, c, &met);
    if (!c->ended)
        v->sum->has_open = true;
    /* No voter can make up for a delay of the candidate itself. */
    if (sim_has(delayed, c->node) || !is_majority(&members, willing))
        trace_delays_add(&v->sum->delays, &delays, /*side_by_side=*/false);
}

static void add_campaigns_of(const vacancy *v, sim_id node)
{
    const trace_campaign *c = trace_campaign_after(v->elections, node, v->first);
    while (c && c->began < v->last) {
        add_campaign(v, c);
        c = c->ended ? trace_campaign_after(v->elections, node, c->ended) : NULL;
    }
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
static void walk_timer(const vacancy *v, path_walk *w, sim_id node, const trace_event *until)
{
    const sim_us due_us = w->at_us + longest_timeout(v, node);
    const bool still_leads = walk_office(w, node, w->at) && !walk_stop_of(w, node, w->at).set;
    if (due_us >= until->at_us || still_leads)
        return;
    trace_path_leg timer = {TRACE_LEG_TIMER, .node = node};
    const trace_fault drift =
        trace_model_fault_at(w->m, TRACE_FAULT_CLOCK_DRIFTS, node, 0, until);
    if (drift.amount < 0) /* a slow clock */
        timer.fault = drift;
    walk_add_until_time(w, timer, &w->t->events[trace_events_until(w->t, due_us) - 1], due_us);
    walk_node(w, node, timer, until);
}

/* Collects what has kept the voters from their first campaigns.  Returns those that nothing
 * has. */
static sim_set collect_timers(const vacancy *v, sim_set voters, sim_id lost_leader,
                              trace_delays *delays)
{
    sim_set ready = 0;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const trace_campaign *c = trace_campaign_after(v->elections, id, v->first);
        const trace_event *until = walk_earlier(c ? c->began : NULL, v->last);
        trace_path path = {0};
        path_walk w = walk_from(v, v->first, &path);
        /* The lost leader cannot stand while it is in office or stopped. */
        const bool cannot_stand =
            id == lost_leader && (walk_office(&w, id, w.at) || walk_stop_of(&w, id, w.at).set);
        walk_late_heartbeat(&w, lost_leader, id, until);
        walk_timer(v, &w, id, until);
        const bool is_delayed = consume_path(&w, v->last->at_us - v->first->at_us, delays);
        if (!is_delayed && !cannot_stand)
            ready |= sim_one(id);
    }
    return ready;
}

/* A node's first campaign, if it began within its timeout and has ended the vacancy; or NULL.
 */
static const trace_campaign *prompt_winner(const vacancy *v, sim_set voters)
{
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const trace_campaign *c = trace_campaign_after(v->elections, id, v->first);
        if (c && c->won && c->ended == v->last &&
            c->began->at_us <= v->first->at_us + longest_timeout(v, id))
            return c;
    }
    return NULL;
}

static void add_vacancy(vacancy *v, sim_id lost_leader)
{
    const trace_model *m = v->elections->model;
    const sim_us us = v->last->at_us - v->first->at_us;
    const sim_membership members = trace_members_at(m, lost_leader, v->first);
    v->is_brief = us <= 2 * trace_shortest_timeout(m).high && v->last->kind == SIM_EVENT_ROLE;

    /* With a prompt winner, the sum of all campaigns is kept apart, in `beside_winner`. */
    vacancy of_all = *v;
    const trace_campaign *winner = prompt_winner(v, trace_voters(members));
    if (winner) { /* the faults of the other candidates have then delayed nothing */
        add_campaign(v, winner);
        of_all.sum = &v->beside_winner;
    }
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(v->elections->t->header.nodes_n), id));)
        add_campaigns_of(&of_all, id);

    trace_delays of_timers = {.n = 0};
    const sim_set ready = collect_timers(v, trace_voters(members), lost_leader, &of_timers);
    if (!is_majority(&members, ready))
        trace_delays_add(&v->sum->delays, &of_timers, /*side_by_side=*/false);

    v->sum->us += us;
    if (us >= v->sum->to_us - v->sum->from_us) { /* the longest so far */
        v->sum->from_us = v->first->at_us;
        v->sum->to_us = v->last->at_us;
    }
}

/* ---- the time without a working leader ---- */

static bool some_node_reaches_majority(const path_walk *w)
{
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(w->t->header.nodes_n), id));)
        if (reaches_quorum(w, id, /*half_suffices=*/false))
            return true;
    return false;
}

/* The next event at which a role, a node's members or a fault changes, or else `until`. */
static const trace_event *next_change(const path_walk *w, const trace_event *until)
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
    path_walk w = {.m = m, .t = t, .at = victory ? victory : t->events};
    const trace_event *lost = w.at;
    for (; w.at < last; w.at = next_change(&w, last))
        if (has_working_leader(&w))
            lost = next_change(&w, last);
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
    vacancy v = {.elections = a, .sum = out}; /* `v.first` is NULL while a leader works */
    for (path_walk w = walk_from(&v, first, NULL); w.at < last;) {
        const bool works = has_working_leader(&w);
        const trace_event *next = next_change(&w, last);
        if (!works) {
            if (!v.first)
                v.first = w.at;
            v.last = next;
            if (next->at_us > w.at->at_us && !some_node_reaches_majority(&w))
                add_minority(out, w.at->at_us, next->at_us);
        }
        if (v.first && (works || next == last)) {
            add_vacancy(&v, latest_leader(w.m, v.first));
            v.first = NULL;
        }
        w.at = next;
    }
    /* A campaign that has lost to a prompt winner has delayed nothing, so such campaigns alone
     * are not reported.  But once a reason says "3 campaigns fail", a reader compares that
     * number with all failures of the period, so it must include them. */
    if (out->failed > 1) {
        out->failed += v.beside_winner.failed;
        out->timeouts += v.beside_winner.timeouts;
        out->timeouts_us += v.beside_winner.timeouts_us;
    }
    trace_delays_keep_major(&out->delays, out->us);
}

/* Whether a new leader would have helped the request in this leg. */
static bool needs_leader(const trace *t, const trace_path_leg *leg)
{
    if (!leg->turn || leg->kind == TRACE_LEG_ELECTION)
        return true;
    if (leg->purpose != TRACE_FOR_CLIENT && leg->kind != TRACE_LEG_STOPPED)
        return true; /* the asked node waits for the others */
    const trace_event *load = &t->events[leg->turn->command - 1];
    const trace_event *request = trace_event_numbered(t, leg->turn->request);
    if (load->as->command.reads && !(request && request->as->request.linearizable))
        return false; /* any node answers a stale read */
    /* A client that asks only one node, and is kept from it by a fault, would never learn of a
     * new leader.  The fault of a RETRY with a peer lies between that node and the leader
     * instead. */
    const bool is_kept_from_node =
        leg->fault.set && !(leg->kind == TRACE_LEG_RETRY && leg->peer);
    return !is_kept_from_node || sim_count(trace_command_nodes(t, load)) != 1;
}

void trace_sum_elections_of(const trace_elections *a, const trace_path *path,
                            trace_election_sum *out)
{
    const trace_path_leg *first = NULL; /* of the legs that take time and need a leader */
    const trace_path_leg *last = NULL;
    sim_us needing_us = 0;
    sim_us whole_us = 0;
    for (size_t i = 0; i < path->legs_n; i++) {
        const trace_path_leg *leg = &path->legs[i];
        whole_us += trace_leg_us(leg);
        if (!trace_leg_us(leg) || !needs_leader(a->t, leg))
            continue;
        if (!first)
            first = leg;
        last = leg;
        needing_us += trace_leg_us(leg);
    }
    *out = (trace_election_sum){.us = 0};
    if (!first || needing_us * TRACE_MINOR_SHARE < whole_us)
        return;
    trace_sum_elections(a, first->began, last->ended, out);
    /* A heuristic: against the whole path, half of the usual share suffices. */
    trace_delays_keep_major(&out->delays, whole_us / 2);
}

void trace_sum_campaigns(const trace_elections *a, sim_set nodes, const trace_event *since,
                         trace_election_sum *out)
{
    *out = (trace_election_sum){.us = 0};
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const trace_campaign *latest = a->electors[id].campaign;
        if (!latest || latest->won || (since && latest->ended && latest->ended < since))
            continue;
        const trace_event *began = latest->first->began;
        const vacancy v = {.elections = a,
                           .first = since && since > began ? since : began,
                           .last = &a->t->events[trace_model_seq(a->model) - 1],
                           .sum = out};
        add_campaigns_of(&v, id);
        out->us = sim_max(out->us, walk_earlier(latest->ended, v.last)->at_us - v.first->at_us);
    }
    trace_delays_keep_major(&out->delays, out->us);
}
