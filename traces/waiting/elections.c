/* elections.c - says why none of some candidates is elected.
 *
 * A candidate needs three things, and the first that it lacks is the reason: a path to a
 * majority, a timer that expires, and the votes. */
#include "sim/engine_modes.h"
#include "traces/model/hindrances.h"
#include "traces/model/majorities.h"
#include "traces/waiting/inquiry.h"

void wait_say_no_timer(inquiry *q, const char *command, sim_id id)
{
    if (q->endless || q->later_seq) /* a timer would end no messages, and change no answer */
        return;
    /* With a leader, more time would only bring heartbeats, and a timeout alone elects no one.
     */
    if (!wait_may_advise_wait(q) ||
        (q->leader && q->leader != id && wait_role_is(q, id, SIM_FOLLOWER) &&
         sim_has(wait_reachable(q, q->leader, q->all, true), id))) {
        wait_say(q, WAIT_DETAIL, "no timer fires while time stands still");
        return;
    }
    const bool are_own =
        sim_modes_include(trace_model_options(q->model, id)->modes, "own_timers");
    wait_say(q, WAIT_DETAIL, "no timer fires while time stands still; try %s`advance`",
             are_own ? "" : wait_format(q, "`%s %s` or ", command, wait_name(q, id)));
}

/* ---- candidates ---- */

/* The request of the node's latest campaign, if the voter has turned it down while the two
 * could reach each other; else NULL.  A later fault of that voter changes nothing. */
static const trace_call *refused_request(const inquiry *q, sim_id id, sim_id voter)
{
    const trace_call *call = wait_latest_call(q, id, voter, TRACE_CALL_VOTE);
    if (!call || call->campaign != wait_elector(q, id)->campaign ||
        !wait_elector(q, id)->campaigns || !trace_message_arrived(call->request) ||
        q->t->foreign)
        return NULL;
    const trace_event *answer = call->reply.send ? call->reply.send : call->request.end;
    const bool is_no = call->reply.send ? trace_envelope_of(answer)->answer == TRACE_NO
                                        : trace_call_reason(call) != NULL;
    return is_no && !trace_model_fault_at(q->model, TRACE_FAULT_CUT, voter, id, answer).set &&
                   !trace_model_fault_at(q->model, TRACE_FAULT_LINK_HELD, voter, id, answer).set
               ? call
               : NULL;
}

/* The voters that it reaches, and those that have answered before they were cut off. */
static sim_set possible_votes(const inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    const bool is_open = c && !c->ended && !q->t->foreign;
    sim_set votes = wait_reachable(q, id, q->all, true);
    for (sim_id voter = 0; is_open && (voter = sim_next(wait_voters(q, id) & ~votes, voter));) {
        const trace_need need = {TRACE_NEEDS_VOTE, id, c->began->seq, .campaign = c};
        const trace_path_leg leg = trace_last_leg(q->model, need, voter, q->seq, NULL);
        const bool is_under_way =
            leg.send && leg.transit == TRACE_TRANSIT_FLYING &&
            (leg.kind == TRACE_LEG_REPLY || wait_reachable(q, id, sim_one(voter), false));
        if (voter == id ? c->count == 1 && leg.kind != TRACE_LEG_DISK
                        : sim_has(c->votes, voter) || (is_under_way && c->count == 1))
            votes |= sim_one(voter);
    }
    for (sim_id voter = 0; (voter = sim_next(wait_voters(q, id), voter));)
        votes |= refused_request(q, id, voter) ? sim_one(voter) : 0;
    return votes;
}

/* The result of its campaigns since it last had a leader. */
static const char *election_result(inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    const trace_event *first = c->first->began;
    sim_set unasked;
    const sim_set peers = possible_votes(q, id) & wait_voters(q, id);
    const char *text =
        wait_replies(q, id, peers, TRACE_CALL_VOTE, first->seq - 1, NULL, &unasked);
    wait_cite(q, c->stood);
    if (*text || !unasked)
        return text;
    const bool asked = c->calls || c->first->calls;
    if (!q->t->foreign)
        return wait_format(q, "no vote request has been sent%s%s yet%s", asked ? " to " : "",
                           asked ? wait_names(q, unasked) : "",
                           wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
    for (sim_id peer = 0; (peer = sim_next(peers, peer));) /* a recording without messages */
        if (!wait_role_is(q, peer, SIM_CANDIDATE) ||
            wait_node(q, peer)->term != wait_node(q, id)->term)
            return "";
    q->blocked = true;
    return "the others had voted for themselves";
}

static void say_sole_candidate(inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    if (c->count < 2 || wait_lacking_quorum(q, id, sim_one(id), false))
        return;
    wait_cite(q, c->first->stood);
    wait_say(q, WAIT_OMISSION, "%s is a quorum by itself, but has not become leader%s",
             wait_name(q, id), wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
}

/* Its own vote counts only when its disk has it. */
static bool has_unused_votes(const inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    return c && c->term && !c->ended && sim_count(c->votes) > 1 && !q->t->foreign &&
           !wait_lacking_quorum(q, id, c->votes, false) &&
           !trace_model_unconfirmed(q->model, id).oldest;
}

/* Returns the candidates that have a quorum, and so wait for no further vote. */
static sim_set say_unused_votes(inquiry *q, sim_set candidates)
{
    sim_set told = 0;
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        if (!has_unused_votes(q, id))
            continue;
        const trace_campaign *c = wait_elector(q, id)->campaign;
        wait_cite(q, c->stood);
        wait_say(q, WAIT_OMISSION,
                 "%s has the votes of a quorum (%s) in term %" PRIu64
                 ", but has not become leader",
                 wait_name(q, id), wait_names(q, c->votes), c->term);
        told |= sim_one(id);
    }
    return told;
}

/* Candidates with the same result share a sentence. */
static void explain_candidates(inquiry *q, sim_set candidates)
{
    const char *results[SIM_NODES_MAX + 1] = {0};
    for (sim_id id = 0; (id = sim_next(candidates, id));)
        results[id] = election_result(q, id);
    wait_drop_citations(q);
    for (sim_id first; (first = sim_next(candidates, 0));) {
        sim_set alike = 0;
        uint64_t campaigns = 0, elections = 0;
        for (sim_id id = 0; (id = sim_next(candidates, id));)
            if (strcmp(trace_or_empty(results[id]), trace_or_empty(results[first])) == 0) {
                alike |= sim_one(id);
                campaigns += wait_elector(q, id)->campaigns;
                elections += trace_elections_in_a_row(wait_elector(q, id)->campaign);
                wait_cite(q, wait_elector(q, id)->campaign->stood);
            }
        const char *result = election_result(q, first); /* again, for its events */
        const sim_range timeout = trace_model_options(q->model, first)->election_timeout;
        const bool are_in_step = timeout.low == timeout.high && sim_count(alike) > 1;
        wait_say(q, *result ? WAIT_SYMPTOM : WAIT_SUBJECT, "%s started %s%s%s%s",
                 wait_names(q, alike),
                 wait_join(q, wait_counted(q, elections, "election"), " and ",
                           wait_counted(q, campaigns - elections, "pre-vote")),
                 wait_option(q, TRACE_OPTION_election_timeout,
                             are_in_step && q->timers_run ? alike : 0),
                 *result ? ": " : "", result);
        for (sim_id id = 0; (id = sim_next(alike, id));)
            say_sole_candidate(q, id);
        candidates &= ~alike;
    }
}

/* ---- servers that do not campaign ---- */

static sim_id most_up_to_date(const inquiry *q, sim_set set)
{
    sim_id best = sim_next(set, 0);
    for (sim_id id = best; (id = sim_next(set, id));)
        if (trace_log_is_ahead(wait_node(q, id)->last, wait_node(q, best)->last))
            best = id;
    return best;
}

/* A change of members that only stopped nodes have does not bind the others' election. */
sim_id wait_best_informed(const inquiry *q)
{
    const sim_set informed = q->forced ? q->forced : q->all;
    const sim_id best = most_up_to_date(q, informed);
    const sim_id running = most_up_to_date(q, informed & q->running);
    const bool can_elect =
        running && !q->t->foreign && sim_has(wait_voters(q, running), running) &&
        !trace_lacking_quorum(&q->servers[running].members, q->running, false).voters;
    return can_elect && wait_voters(q, running) != wait_voters(q, best) ? running : best;
}

/* Whether it reaches enough voters, but too few of them would accept its log. */
static bool is_too_far_behind(inquiry *q, sim_id id)
{
    sim_set willing = wait_reachable(q, id, q->all, true);
    for (sim_id peer = 0; (peer = sim_next(q->all, peer));) {
        const trace_call *refused = refused_request(q, id, peer);
        willing |= refused && refused->reply.send ? sim_one(peer) : 0;
    }
    if (wait_lacking_quorum(q, id, willing, false))
        return false;
    for (sim_id peer = 0; (peer = sim_next(willing, peer));)
        if (trace_log_is_ahead(wait_node(q, peer)->last, wait_node(q, id)->last))
            willing &= ~sim_one(peer);
    return wait_lacking_quorum(q, id, willing, false);
}

/* Another timeout is no remedy for a candidate that has lost because of its log. */
static void suggest_timeout(inquiry *q, sim_id id)
{
    if (wait_elector(q, id)->campaigns && is_too_far_behind(q, id))
        wait_say(q, WAIT_DETAIL, "%s cannot win these votes until a leader has updated its log",
                 wait_name(q, id));
    else if (!q->suggests_timeout) { /* one is enough for all alternatives of an `or` */
        wait_say_no_timer(q, "timeout", id);
        q->suggests_timeout = true;
    }
    q->explained |= !q->endless;
}

/* are_all: none of the servers in question has campaigned. */
static void explain_idle_voters(inquiry *q, sim_set idle, bool are_all)
{
    const bool is_stable = q->step_downs < WAIT_UNSTABLE_STEP_DOWNS;
    const uint64_t since = q->step_downs && is_stable ? q->step_down->ended->seq : q->changed;
    for (sim_id id = 0; (id = sim_next(idle, id));)
        idle &= wait_role_is(q, id, SIM_LEADER) ? ~sim_one(id) : q->all;
    idle &= ~wait_say_quiet_timers(q, idle, since);
    if (!q->leader)
        idle &= ~wait_say_faulty_timers(q, idle);
    const trace_office *last = are_all ? wait_latest_office(q) : NULL;
    /* `step_downs` counts only those since the last fault or repair, and no crash.  A leader
     * that is still down is named as an obstacle. */
    if (idle && is_stable && q->step_downs && !q->leader)
        wait_say_office_end(q, q->step_down);
    else if (idle && is_stable && !q->leader && last && last->ended && !q->t->foreign &&
             sim_has(q->running, last->leader))
        wait_say_office_end(q, last);
    if (!idle || !are_all || !is_stable || (q->leader && !q->is_about_election))
        return;
    for (sim_id id = 0; (id = sim_next(idle, id));) { /* one that has lost is told elsewhere */
        const trace_campaign *c = wait_elector(q, id)->campaign;
        idle &= c && (q->leader || (!c->won && c->began->seq > since)) ? ~sim_one(id) : q->all;
    }
    if (idle)
        wait_say_no_election(q, idle, since);
}

void wait_for_campaign(inquiry *q, sim_set idle)
{
    explain_idle_voters(q, idle, true);
    if (!q->timers_run)
        suggest_timeout(q, sim_next(idle, 0));
}

/* ---- the whole ---- */

/* False: enough voters run. */
static bool explain_too_few(inquiry *q, sim_id informed)
{
    const sim_set lacking = wait_lacking_quorum(q, informed, q->running, false);
    const sim_set left = lacking & q->running;
    if (!lacking)
        return false;
    wait_blame_paths(q, sim_next(left, 0), wait_voters(q, informed) & ~q->running, false);
    const sim_membership *members = &q->servers[informed].members;
    const char *half = !members->outgoing           ? ""
                       : lacking == members->voters ? "of the new voters, "
                                                    : "of the old voters, ";
    wait_say(q, WAIT_DETAIL, "%s%s %s left to vote; %s", half,
             left ? wait_format(q, "only %s", wait_names(q, left)) : "no node",
             sim_count(left) > 1 ? "are" : "is", wait_quorum(q, informed, q->running, false));
    return true;
}

/* Names what has delayed the timers and the campaigns since a leader last worked. */
static void name_elections(inquiry *q, sim_set started)
{
    const trace_office *office = wait_latest_office(q);
    trace_election_sum sum = {.us = 0};
    if (q->timers_run && q->seq && (!q->leader || !wait_reaches_quorum(q, q->leader))) {
        const trace_event *lost = trace_leader_lost_at(q->model, q->now);
        wait_begin(q, lost);
        trace_sum_elections(q->account, wait_seq(q->began) > lost->seq ? q->began : lost,
                            q->now, &sum);
    }
    trace_delays_add(&q->delays, &sum.delays, true);
    q->has_path |= sum.us > 0;
    wait_name_campaigns(q, started);
    if (!q->leader)
        wait_blame(q,
                   q->t->foreign ? wait_voters(q, wait_best_informed(q))
                   : office      ? sim_one(office->leader)
                                 : 0,
                   WAIT_STOPS);
}

void wait_for_election(inquiry *q, sim_set candidates)
{
    const sim_id informed = wait_best_informed(q);
    if (wait_say_no_voter_left(q, informed))
        return;
    sim_set able = 0;
    sim_set started = 0;
    for (sim_id id = 0; (id = sim_next(candidates, id));)
        if (!sim_has(wait_voters(q, id) & q->running, id) &&
            !(wait_campaigns(q, id) && sim_has(q->running, id)))
            candidates &= ~sim_one(id);
    if (candidates & wait_voters(q, informed))
        candidates &= wait_voters(q, informed);
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        const sim_set votes = possible_votes(q, id);
        able |= wait_lacking_quorum(q, id, votes, false) ? 0 : votes & sim_one(id);
        started |= wait_elector(q, id)->campaigns ? sim_one(id) : 0;
    }
    if (!q->leader || !wait_reaches_quorum(q, q->leader))
        wait_say_member_views(q);
    q->has_path |= !able && !q->leader;
    if (!able && explain_too_few(q, informed))
        return;
    for (sim_id id = 0; !able && (id = sim_next(candidates, id));) /* none can act */
        wait_blame_paths(q, id,
                         trace_model_fault(q->model, TRACE_FAULT_DISK_HELD, id, 0)
                             ? sim_one(id) | (wait_voters(q, id) & ~q->running)
                             : wait_voters(q, id),
                         true);
    if (able)
        name_elections(q, started);
    else
        wait_say_no_majority(q, candidates);
    wait_say_instability(q);
    const sim_set elected = say_unused_votes(q, able & started);
    explain_candidates(q, able & started & ~elected);
    explain_idle_voters(q, able & ~started, !(able & started));
    uint32_t in_flight;
    trace_model_queue(q->model, &in_flight);
    if (able && !elected && !q->timers_run && (!in_flight || !(able & started)))
        suggest_timeout(q, most_up_to_date(q, able));
}
