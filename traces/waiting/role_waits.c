/* role_waits.c - explains why a node has not come to lead, to follow, or to step down.
 *
 * A node that should lead needs an election (elections.c).  One that should follow needs a call
 * of the leader (needed_replies.c).  A leader that should step down needs a higher term, the
 * end of its transfer, or to notice that it has lost its quorum. */
#include "traces/model/hindrances.h"
#include "traces/waiting/inquiry.h"

/* ---- the present leader ---- */

void wait_explain_no_leader(inquiry *q)
{
    wait_say(q, WAIT_SUBJECT, "no running node leads");
    wait_for_election(q, q->all);
}

void wait_explain_no_successor(inquiry *q, sim_id leader)
{
    if (!q->timers_run || leader != q->leader || wait_reaches_quorum(q, leader))
        return;
    const sim_us calm_since_us = q->calm_since ? q->t->events[q->calm_since - 1].at_us : 0;
    const bool is_election_due = q->now_us - calm_since_us >=
                                 trace_model_options(q->model, leader)->election_timeout.low;
    const bool others_are_quorum =
        !wait_lacking_quorum(q, leader, q->running & ~sim_one(leader));
    if (is_election_due && others_are_quorum)
        wait_for_election(q, q->all & ~sim_one(leader));
}

/* The wait ends if the leader gets its quorum back, or if another server replaces it. */
void wait_for_leader_with_quorum(inquiry *q, sim_id leader)
{
    if (wait_say_no_voter_left(q, leader))
        return;
    const bool is_paused = wait_blame(q, sim_one(leader), WAIT_STOPS);
    if (!is_paused)
        wait_explain_lost_quorum(q, leader);
    const sim_set others = q->all & ~sim_one(leader);
    if (wait_voters(q, leader) & others)
        wait_for_election(q, others);
}

void wait_say_leader(inquiry *q, wait_rank rank)
{
    wait_cite(q, wait_elected(q, q->leader));
    wait_say(q, rank, "%s leads term %" PRIu64, wait_name(q, q->leader),
             wait_node(q, q->leader)->term);
}

bool wait_explain_lost_quorum(inquiry *q, sim_id leader)
{
    if (wait_reaches_quorum(q, leader))
        return false;
    q->short_of_voters = leader;
    wait_blame_paths(q, leader, wait_voters(q, leader), /*writes=*/true);
    const char *value = trace_model_setting(q->model, leader, TRACE_OPTION_check_quorum)->value;
    const bool is_certain = trace_obeys_options(q->t) ||
                            trace_model_options(q->model, leader)->check_quorum == SIM_ON;
    const char *setting =
        value && is_certain ? wait_format(q, " (check_quorum is %s)", value) : "";
    wait_cite(q, wait_elected(q, leader));
    wait_say(q, WAIT_SUBJECT, "%s still leads, but reaches no quorum%s", wait_name(q, leader),
             setting);
    return true;
}

/* ---- a transfer of leadership, or the catch-up of a new member ---- */

/* The latest request in the leader's office that asks for this work for the target, or NULL.
 * report: the event in which the leader tells of the work; the search goes back from there. */
static const trace_event *request_behind(const inquiry *q, const trace_event *report,
                                         sim_id target, bool is_transfer)
{
    const sim_id leader = report->node_id;
    for (uint64_t seq = report->seq; seq > wait_seq(wait_elected(q, leader)); seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (e->kind != SIM_EVENT_REQUEST || e->node_id != leader)
            continue;
        const bool asks_for_transfer = trace_verb(wait_command_of(q, e)) == SIM_VERB_TRANSFER;
        if (asks_for_transfer == is_transfer &&
            sim_has(trace_request_targets(q->t, e, wait_voters(q, leader)), target))
            return e;
    }
    return NULL;
}

/* Why the target is not ready.  transfer: its request; NULL for a catch-up, or if unknown. */
static void explain_target(inquiry *q, sim_id leader, sim_id target,
                           const trace_event *transfer)
{
    if (!q->is_in_outage && wait_elector(q, target)->campaigns &&
        wait_reachable(q, leader, sim_one(target), /*writes=*/true)) {
        wait_for_election(q, sim_one(target));
        return;
    }
    const bool is_hindered = wait_for_calls(q, leader, sim_one(target));
    if (!transfer || q->t->foreign)
        return;
    if (is_hindered)
        wait_say_missing_order(q, transfer, target);
    else
        wait_say_transfer_progress(q, transfer, target);
}

/* Makes the work the subject of the inquiry.  Returns its request, or NULL. */
static const trace_event *begin_with_work(inquiry *q, const trace_event *report, sim_id target,
                                          bool is_transfer)
{
    const trace_event *request = request_behind(q, report, target, is_transfer);
    if (!q->awaited)
        q->awaited = request;
    wait_begin(q, request ? request : report);
    wait_cite(q, report);
    return request;
}

static const char *overdue_words(inquiry *q, const trace_event *report)
{
    const sim_us lasted_us = q->now_us - report->at_us;
    if (lasted_us < TRACE_STUCK_US)
        return "";
    return wait_format(q, "; %s has not given this up in %s", report->node,
                       wait_time(q, lasted_us));
}

static void explain_transfer(inquiry *q, sim_id leader)
{
    const trace_event *report = q->servers[leader].transfer;
    const sim_id target = report->delta->transferring;
    const trace_event *request = begin_with_work(q, report, target, /*is_transfer=*/true);
    const char *place =
        q->is_in_outage && request ? wait_format(q, " (%s)", wait_place(q, request)) : "";
    wait_say(q, WAIT_SUBJECT, "%s is transferring leadership to %s%s%s", report->node,
             wait_name(q, target), place, overdue_words(q, report));
    const uint32_t sentences_before_details = q->sentences_n;
    explain_target(q, leader, target, request);
    /* A row of an outage covers the whole transfer.  A step that nothing holds up is soon over,
     * so its sentences are taken back. */
    if (q->is_in_outage && !q->blocked && !q->has_omission && !q->delays.n)
        q->sentences_n = sentences_before_details;
}

static void explain_catch_up(inquiry *q, sim_id leader)
{
    const trace_event *report = q->servers[leader].catch_up;
    const sim_id target = report->delta->catching_up;
    begin_with_work(q, report, target, /*is_transfer=*/false);
    wait_say(q, WAIT_SUBJECT, "%s must catch up first (round %u of %u)%s", wait_name(q, target),
             report->delta->round, report->delta->rounds, overdue_words(q, report));
    explain_target(q, leader, target, NULL);
}

bool wait_explain_administration(inquiry *q, sim_id leader)
{
    const wait_server *server = &q->servers[leader];
    if (server->transfer)
        explain_transfer(q, leader);
    else if (server->catch_up)
        explain_catch_up(q, leader);
    return server->transfer || server->catch_up;
}

/* ---- a node that should lead ---- */

/* Explains the cases that come before the node's own campaign: no voter is left, the node is
 * stopped, the leader is handing over, or the node is no voter.  False: none applies. */
static bool explain_no_campaign(inquiry *q, sim_id id)
{
    const sim_id informed = wait_best_informed(q);
    if (wait_say_no_voter_left(q, informed))
        return true;
    if (!sim_has(q->running, id)) {
        const sim_id running_voter = sim_next(wait_voters(q, id) & q->running, 0);
        wait_blame_paths(q, running_voter, sim_one(id), /*writes=*/false);
        return true;
    }
    if (q->leader && q->servers[q->leader].transfer) {
        explain_transfer(q, q->leader);
        return true;
    }
    if (!sim_has(wait_voters(q, informed), id)) {
        const bool learns = sim_has(q->servers[informed].members.learners, id);
        wait_say_no_voter(q, WAIT_DETAIL, id,
                          learns ? "a learner, not a voter" : "not a voter");
        return true;
    }
    return false;
}

static void say_leader_and_past_attempts(inquiry *q, sim_id id)
{
    if (q->leader)
        wait_say_leader(q, WAIT_SUBJECT);
    wait_say_past_attempts(q, id);
}

static void explain_failed_transfer(inquiry *q, sim_id id)
{
    const wait_request failed = wait_failed_operation(q, TRACE_REQUEST_TRANSFER, sim_one(id));
    if (!failed.attempt || failed.attempt->seq < wait_seq(wait_elected(q, id)))
        return;
    if (!q->awaited)
        q->awaited = failed.attempt;
    if (!q->t->foreign && !wait_is_answered_at_once(failed))
        wait_say_transfer_progress(q, failed.attempt, id);
}

void wait_for_leadership(inquiry *q, sim_id id)
{
    if (explain_no_campaign(q, id))
        return;
    say_leader_and_past_attempts(q, id);
    const trace_office *office = q->leader ? wait_elector(q, q->leader)->office : NULL;
    const trace_campaign *won = office ? office->campaign : NULL;
    /* Why the present leader has campaigned is left out if that was a timeout and this node has
     * led before: the end of its own office has been told, and the timeouts follow from that.
     */
    if (won && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS &&
        !(wait_deposed(q, id) && won->motive == TRACE_MOTIVE_TIMER))
        wait_say_campaign(q, WAIT_SUBJECT, won);
    wait_for_election(q, sim_one(id));
    if (wait_reaches_quorum(q, id))
        wait_say_objections(q, id);
    else
        wait_say_earlier_refusal(q, id);
    explain_failed_transfer(q, id);
}

void wait_for_candidacy(inquiry *q, sim_id id)
{
    if (explain_no_campaign(q, id))
        return;
    say_leader_and_past_attempts(q, id);
    if (wait_elector(q, id)->campaigns)
        wait_for_election(q, sim_one(id));
    else
        wait_for_campaign(q, sim_one(id));
}

/* ---- a node that should stop leading, or follow ---- */

void wait_for_successor(inquiry *q)
{
    const trace_office *office = wait_elector(q, q->leader)->office;
    if (wait_say_no_voter_left(q, q->leader))
        return;
    if (wait_reaches_quorum(q, q->leader)) {
        wait_cite(q, wait_elected(q, q->leader));
        wait_say(q, WAIT_OMISSION, "%s still leads, and is not cut off from a quorum",
                 wait_name(q, q->leader));
    }
    if (office && office->previous) /* it may have been replaced, and elected again */
        wait_say_campaign(q, WAIT_SUBJECT, office->campaign);
    wait_for_election(q, q->all & ~sim_one(q->leader));
    /* Only the leader can end the wait, or it has satisfied an `await leader` at once. */
    if (q->has_content_followers || wait_took_no_time(q))
        wait_explain_lost_quorum(q, q->leader);
}

/* The latest campaign in a term above the leader's, or NULL.  The search ends with the last
 * campaign from before its election. */
static const trace_campaign *rival_of(const inquiry *q, sim_id leader)
{
    for (const trace_campaign *c = trace_latest_campaign(q->account); c; c = c->previous) {
        if (c->term > wait_node(q, leader)->term)
            return c;
        if (c->began <= wait_elected(q, leader))
            break;
    }
    return NULL;
}

void wait_for_step_down(inquiry *q, sim_id id)
{
    if (wait_blame(q, sim_one(id), WAIT_STOPS))
        return;
    if (wait_say_no_voter_left(q, id))
        return;
    if (wait_explain_administration(q, id))
        return;
    const bool lacks_quorum = wait_explain_lost_quorum(q, id);
    if (lacks_quorum) {
        q->has_omission = true; /* that it stays is the reason, whatever has cut it off */
        wait_say_unheard_leader(q, id);
    }
    const trace_campaign *rival = q->t->foreign ? NULL : rival_of(q, id);
    if (id != q->leader) { /* it has yet to hear its successor */
        wait_for_contact(q, id);
    } else if (lacks_quorum) {
        if (!q->timers_run)
            wait_say_no_timer(q, "heartbeat", id);
    } else if (rival) {
        wait_say_unheard_term(q, id, rival);
    } else if (q->timers_run) {
        wait_say_role(q, id);
        wait_say(q, WAIT_DETAIL, "%s has entered no higher term, and is connected to a quorum",
                 wait_name(q, id));
    }
}

bool wait_explain_outsider(inquiry *q, sim_id id)
{
    const wait_server *leader = &q->servers[q->leader];
    if (wait_say_no_voter_left(q, q->leader))
        return true;
    if (id == q->leader || sim_has(wait_voters(q, q->leader) | leader->members.learners, id))
        return false;
    if (leader->catch_up) {
        wait_explain_administration(q, q->leader);
        return true;
    }
    wait_say(q, WAIT_DETAIL, "%s is not a member%s; the voters are %s", wait_name(q, id),
             wait_no_vote_since(q, id), wait_names(q, wait_voters(q, q->leader)));
    q->is_complete = true;
    return true;
}

/* A node that may not campaign, such as a learner, only forgets its leader at a timeout. */
static void say_forgotten_leader(inquiry *q, sim_id id)
{
    const trace_event *timer = q->servers[id].latest[SIM_EVENT_TIMER];
    const trace_elector *own = wait_elector(q, id);
    if (q->t->foreign || *wait_node(q, id)->leader || own->campaigns || !own->heard ||
        wait_seq(timer) < own->heard->seq || timer->as->timer.timer != SIM_TIMER_ELECTION)
        return;
    wait_say(q, WAIT_SUBJECT, "%s has heard no leader since its timer fired (%s)",
             wait_name(q, id), wait_moment(q, timer));
}

void wait_for_contact(inquiry *q, sim_id id)
{
    if (q->is_about_election && wait_elector(q, id)->campaigns)
        wait_say_campaign(q, WAIT_SUBJECT, wait_elector(q, id)->campaign);
    if (!q->leader) {
        wait_explain_no_leader(q);
        return;
    }
    wait_begin_with_contact(q, id);
    wait_say_leader(q, WAIT_SUBJECT);
    const trace_fault *down = trace_model_latest_fault(q->model, TRACE_FAULT_DOWN, id, 0);
    const bool has_heard_none_since_restart =
        down && wait_seq(down->ended) > wait_seq(wait_elector(q, id)->heard) && !q->t->foreign;
    if (id != q->leader && has_heard_none_since_restart && down->set)
        wait_say(q, WAIT_SUBJECT, "%s has heard no leader since it was down (%s)",
                 wait_name(q, id), wait_place(q, trace_fault_origin(down)));
    if (wait_explain_outsider(q, id))
        return;
    if (!has_heard_none_since_restart)
        say_forgotten_leader(q, id);
    const bool is_hindered = wait_for_calls(q, q->leader, sim_one(id));
    if (is_hindered || wait_id(q, wait_node(q, id)->leader) == q->leader)
        return;
    /* Nothing is in the way, so the node only lacks the leader's next call. */
    const trace_event *call =
        event_up_to(events_on(q->model, q->leader, id, LIST_CALLS), q->now);
    if (!q->timers_run)
        wait_say_no_timer(q, "heartbeat", q->leader);
    else if (has_heard_none_since_restart && call &&
             wait_is_before_heartbeat(q, q->leader, call))
        wait_say_next_heartbeat(q, q->leader, sim_one(id));
}
