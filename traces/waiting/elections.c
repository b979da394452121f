/* elections.c - says why none of some candidates is elected.
 *
 * A candidate needs three things, and the first that it lacks is the reason: a path to a
 * majority, a timer that expires, and the votes.
 *
 *     no path      Only n1 is left to vote; a quorum is 2 of 3.
 *     no timer     No timer fires while time stands still; try `timeout n1` or `advance`.
 *     no votes     n1 started 1 election: n2 refuses, because its log is ahead.
 *
 * wait_for_election(), at the end, sorts the candidates into these cases. */
#include "sim/engine_modes.h"
#include "traces/model/hindrances.h"
#include "traces/model/majorities.h"
#include "traces/waiting/inquiry.h"

void wait_say_no_timer(inquiry *q, const char *command, sim_id id)
{
    if (q->endless || q->later_seq) /* a timer would end no messages, and change no answer */
        return;
    const bool may_help = wait_may_advise_wait(q);
    /* With a leader, more time would only bring heartbeats, and a timeout alone elects no one.
     */
    const bool hears_leader =
        q->leader && q->leader != id && wait_role_is(q, id, SIM_FOLLOWER) &&
        sim_has(wait_reachable(q, q->leader, q->all, /*writes=*/true), id);
    if (!may_help || hears_leader) {
        wait_say(q, WAIT_DETAIL, "no timer fires while time stands still");
        return;
    }
    const bool has_own_timers =
        sim_modes_include(trace_model_options(q->model, id)->modes, "own_timers");
    /* Before the failed `converge`, the leader that it has deposed still led.  It had no timer
     * to fire, and its followers heard it. */
    const bool has_deposed = trace_verb(q->command) == SIM_VERB_CONVERGE && !q->leader &&
                             q->step_down && q->step_down->ended > q->command;
    wait_say(q, WAIT_DETAIL, "no timer fires while time stands still; try %s`advance`",
             has_own_timers || has_deposed
                 ? ""
                 : wait_format(q, "`%s %s` or ", command, wait_name(q, id)));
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
    const bool is_blocked =
        trace_model_fault_at(q->model, TRACE_FAULT_CUT, voter, id, answer).set ||
        trace_model_fault_at(q->model, TRACE_FAULT_LINK_HELD, voter, id, answer).set;
    return wait_is_turned_down(call) && !is_blocked ? call : NULL;
}

/* Whether an open campaign has this vote, or can still get it, although the voter is now out of
 * reach.  The candidate's own vote, and what is under way, count only in a first campaign. */
static bool may_vote_all_the_same(const inquiry *q, const trace_campaign *c, sim_id voter)
{
    const bool is_first = c->count == 1;
    const trace_need need = {TRACE_NEEDS_VOTE, c->node, c->began->seq, .campaign = c};
    const trace_path_leg leg = trace_last_leg(q->model, need, voter, q->seq, NULL);
    if (voter == c->node) /* it needs only its disk */
        return is_first && leg.kind != TRACE_LEG_DISK;
    const bool is_under_way = leg.send && leg.transit == TRACE_TRANSIT_FLYING &&
                              (leg.kind == TRACE_LEG_REPLY ||
                               wait_reachable(q, c->node, sim_one(voter), /*writes=*/false));
    return sim_has(c->votes, voter) || (is_first && is_under_way);
}

/* The nodes whose answer no fault keeps from the candidate, whether it is yes or no: those that
 * it reaches and whose disk is not held, and other voters that have answered already or may
 * still do so. */
static sim_set possible_votes(const inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    const bool is_open = c && !c->ended && !q->t->foreign;
    const sim_set reachable = wait_reachable(q, id, q->all, /*writes=*/true);
    sim_set votes = reachable;
    for (sim_id voter = 0; (voter = sim_next(wait_voters(q, id) & ~reachable, voter));)
        if ((is_open && may_vote_all_the_same(q, c, voter)) || refused_request(q, id, voter))
            votes |= sim_one(voter);
    return votes;
}

/* Such a vote does not count.  "" if the latest campaign has got none. */
static const char *votes_of_other_term(inquiry *q, sim_id id, sim_set peers)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    if (!c->term || q->t->foreign)
        return "";
    for (sim_id peer = 0; (peer = sim_next(peers, peer));) {
        const trace_call *call = wait_latest_call(q, id, peer, TRACE_CALL_VOTE);
        if (!call || call->campaign != c || !trace_message_arrived(call->reply))
            continue;
        const trace_envelope *reply = trace_envelope_of(call->reply.send);
        if (reply->rpc != TRACE_RPC_VOTE || reply->answer != TRACE_YES ||
            reply->head.term == c->term)
            continue;
        wait_cite(q, call->reply.send);
        return wait_format(q, "the reply of %s grants its vote in term %" PRIu64,
                           wait_name(q, peer), reply->head.term);
    }
    return "";
}

/* What has become of its recent vote requests to the voters of possible_votes(); "" if nothing
 * is known against them. */
static const char *election_result(inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    const trace_event *first = c->first->began;
    sim_set unasked;
    const sim_set peers = possible_votes(q, id) & wait_voters(q, id);
    const char *text =
        wait_replies(q, id, peers, TRACE_CALL_VOTE, first->seq - 1, NULL, &unasked);
    wait_cite(q, c->stood);
    if (*text)
        return text;
    if (!unasked)
        return votes_of_other_term(q, id, peers);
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
    if (c->count < 2 || wait_lacking_quorum(q, id, sim_one(id)))
        return;
    wait_cite(q, c->first->stood);
    wait_say(q, WAIT_OMISSION, "%s is a quorum by itself, but has not become leader%s",
             wait_name(q, id), wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
}

/* Whether the candidate has the votes of a quorum of several nodes, and waits for no write.
 * Its own vote counts only when its disk has it. */
static bool has_unused_votes(const inquiry *q, sim_id id)
{
    const trace_campaign *c = wait_elector(q, id)->campaign;
    return c && c->term && !c->ended && sim_count(c->votes) > 1 && !q->t->foreign &&
           !wait_lacking_quorum(q, id, c->votes) &&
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
    wait_drop_citations(q); /* these words were only for comparing */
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
        /* Without randomness, their timers expire together (thesis 3.4). */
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

/* Usually the newest log has the members that count.  But a change of members that only stopped
 * nodes have does not bind the others, if they can elect a leader without it. */
sim_id wait_best_informed(const inquiry *q)
{
    const sim_set informed = q->forced ? q->forced : q->all;
    const sim_id best = most_up_to_date(q, informed);
    const sim_id running = most_up_to_date(q, informed & q->running);
    const bool can_elect =
        running > 0 && !q->t->foreign && sim_has(wait_voters(q, running), running) &&
        !trace_lacking_quorum(&q->servers[running].members, q->running, /*half_suffices=*/false)
             .voters;
    return can_elect && wait_voters(q, running) != wait_voters(q, best) ? running : best;
}

/* Whether it reaches enough voters, but too few of them would accept its log. */
static bool is_too_far_behind(inquiry *q, sim_id id)
{
    sim_set answering = wait_reachable(q, id, q->all, /*writes=*/true);
    for (sim_id peer = 0; (peer = sim_next(q->all, peer));) {
        const trace_call *refused = refused_request(q, id, peer);
        if (refused && refused->reply.send)
            answering |= sim_one(peer);
    }
    sim_set ahead = 0;
    for (sim_id peer = 0; (peer = sim_next(answering, peer));)
        if (trace_log_is_ahead(wait_node(q, peer)->last, wait_node(q, id)->last))
            ahead |= sim_one(peer);
    return !wait_lacking_quorum(q, id, answering) &&
           wait_lacking_quorum(q, id, answering & ~ahead);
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

/* Says why the last leader has stepped down, for a cluster that has had none since. */
static void say_last_step_down(inquiry *q, bool has_candidate)
{
    if (q->step_downs) {
        wait_say_office_end(q, q->step_down);
        return;
    }
    /* `step_downs` counts only those since the last fault or repair, and no crash.  A leader
     * that is still down is named as an obstacle. */
    const trace_office *last = wait_latest_office(q);
    if (!has_candidate && last && last->ended && !q->t->foreign &&
        sim_has(q->running, last->leader))
        wait_say_office_end(q, last);
}

/* While there is a leader, this leaves out the nodes that have ever campaigned.  Otherwise it
 * leaves out those whose latest campaign began after event `since` and has not won. */
static sim_set without_former_candidates(const inquiry *q, sim_set nodes, uint64_t since)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const trace_campaign *c = wait_elector(q, id)->campaign;
        if (c && (q->leader || (!c->won && c->began->seq > since)))
            nodes &= ~sim_one(id);
    }
    return nodes;
}

/* Says why these voters do not campaign.  Each gets at most one reason, in order: something
 * keeps restarting its timer, its timer misbehaves while no node leads, or it just has not
 * begun yet.  has_candidate: another of the nodes in question campaigns, so the third reason is
 * left out. */
static void explain_idle_voters(inquiry *q, sim_set idle, bool has_candidate)
{
    const bool is_stable = q->step_downs < WAIT_UNSTABLE_STEP_DOWNS;
    const uint64_t since =
        q->step_downs && is_stable ? q->step_down->ended->seq : q->calm_since;
    sim_set unexplained = 0;
    for (sim_id id = 0; (id = sim_next(idle, id));)
        if (!wait_role_is(q, id, SIM_LEADER))
            unexplained |= sim_one(id);
    const sim_set quiet = wait_say_quiet_timers(q, unexplained, since);
    unexplained &= ~quiet;
    if (!q->leader) {
        const sim_set faulty = wait_say_faulty_timers(q, unexplained);
        unexplained &= ~faulty;
    }
    if (!unexplained || !is_stable)
        return;
    if (!q->leader)
        say_last_step_down(q, has_candidate);
    if (has_candidate || (q->leader && !q->is_about_election))
        return;
    unexplained = without_former_candidates(q, unexplained, since);
    if (unexplained)
        wait_say_no_election(q, unexplained, since);
}

void wait_for_campaign(inquiry *q, sim_set idle)
{
    explain_idle_voters(q, idle, /*has_candidate=*/false);
    if (!q->timers_run)
        suggest_timeout(q, sim_next(idle, 0));
}

/* ---- the whole ---- */

/* False: enough voters run. */
static bool explain_too_few(inquiry *q, sim_id informed)
{
    const sim_set lacking = wait_lacking_quorum(q, informed, q->running);
    const sim_set left = lacking & q->running;
    if (!lacking)
        return false;
    wait_blame_paths(q, sim_next(left, 0), wait_voters(q, informed) & ~q->running,
                     /*writes=*/false);
    const sim_membership *members = &q->servers[informed].members;
    const char *half = ""; /* of a joint configuration */
    if (members->outgoing)
        half = lacking == members->voters ? "of the new voters, " : "of the old voters, ";
    wait_say(q, WAIT_DETAIL, "%s%s %s left to vote; %s", half,
             left ? wait_format(q, "only %s", wait_names(q, left)) : "no node",
             sim_count(left) > 1 ? "are" : "is", wait_quorum(q, informed, q->running));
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
    trace_delays_add(&q->delays, &sum.delays, /*side_by_side=*/true);
    q->has_path |= sum.us > 0;
    wait_name_campaigns(q, started);
    if (q->leader)
        return;
    if (q->t->foreign) /* a recording may not show which stopped voters matter */
        wait_blame(q, wait_voters(q, wait_best_informed(q)), WAIT_STOPS);
    else if (office)
        wait_blame(q, sim_one(office->leader), WAIT_STOPS);
}

/* Those of the nodes that run, and take themselves for voters or campaign anyway.  If some of
 * them are voters for the best informed node, only these count. */
static sim_set serious_candidates(const inquiry *q, sim_set nodes, sim_id informed)
{
    sim_set candidates = 0;
    for (sim_id id = 0; (id = sim_next(nodes & q->running, id));)
        if (sim_has(wait_voters(q, id), id) || wait_campaigns(q, id))
            candidates |= sim_one(id);
    const sim_set voters = candidates & wait_voters(q, informed);
    return voters ? voters : candidates;
}

/* Enough voters run, but faults keep each candidate from a majority. */
static void explain_no_path(inquiry *q, sim_set candidates)
{
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        sim_set needed = wait_voters(q, id);
        /* A candidate that cannot store its term does not get as far as the running voters. */
        if (trace_model_fault(q->model, TRACE_FAULT_DISK_HELD, id, 0))
            needed = sim_one(id) | (needed & ~q->running);
        wait_blame_paths(q, id, needed, /*writes=*/true);
    }
    wait_say_no_majority(q, candidates);
    wait_say_instability(q);
    wait_drop_citations(q);
    /* Count now, before another part of the condition moves the wait's beginning. */
    if (!q->leader)
        wait_count(q);
}

/* connected: the candidates with a path to a majority.  started: all candidates that have
 * campaigned since they last had a leader. */
static void explain_timers_and_votes(inquiry *q, sim_set connected, sim_set started)
{
    const sim_set campaigning = connected & started;
    name_elections(q, started);
    wait_say_instability(q);
    const sim_set with_quorum = say_unused_votes(q, campaigning);
    explain_candidates(q, campaigning & ~with_quorum);
    explain_idle_voters(q, connected & ~started, /*has_candidate=*/campaigning != 0);
    uint32_t in_flight;
    trace_model_queue(q->model, &in_flight);
    const bool may_go_on_without_timer = with_quorum || (campaigning && in_flight);
    if (!q->timers_run && !may_go_on_without_timer)
        suggest_timeout(q, most_up_to_date(q, connected));
}

void wait_for_election(inquiry *q, sim_set nodes)
{
    const sim_id informed = wait_best_informed(q);
    if (wait_say_no_voter_left(q, informed))
        return;
    const sim_set candidates = serious_candidates(q, nodes, informed);
    sim_set connected = 0;
    sim_set started = 0;
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        const sim_set votes = possible_votes(q, id);
        if (sim_has(votes, id) && !wait_lacking_quorum(q, id, votes))
            connected |= sim_one(id);
        if (wait_elector(q, id)->campaigns)
            started |= sim_one(id);
    }
    if (!q->leader || !wait_reaches_quorum(q, q->leader))
        wait_say_member_views(q);
    if (connected) {
        explain_timers_and_votes(q, connected, started);
        return;
    }
    if (!q->leader) /* none of them can win, so no further obstacle needs to be searched for */
        q->has_path = true;
    const bool are_too_few = explain_too_few(q, informed);
    if (!are_too_few)
        explain_no_path(q, candidates);
}
