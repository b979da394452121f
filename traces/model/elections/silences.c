/* silences.c - finds why one node has not heard another since some event (see elections.h).
 *
 * The fault may be over when the timer expires, so the faults in force are not enough.  A cut
 * that was healed a moment ago is the reason if it has lost a message, and otherwise not. */
#include "traces/model/elections/election_reader.h"
#include "traces/model/fault_history.h"
#include "traces/model/transit.h"

enum { CALLS_MAX = 32 }; /* the latest ones, which are examined */

typedef struct search {
    const trace_elections *a;
    const trace_event *since;
    trace_silence found;
} search;

/* Takes the fault if it is in force, or with `also_ended` has been since the last contact. */
static bool finds(search *s, trace_fault_kind kind, sim_id node, sim_id peer, bool also_ended)
{
    const trace_fault *f = trace_model_latest_fault(s->a->model, kind, node, peer);
    if (!f || !f->set || (f->ended && (!also_ended || f->ended < s->since)))
        return false;
    s->found.cause = TRACE_SILENCE_FAULT;
    s->found.fault = *f;
    if (peer) /* the first of two cuts */
        s->found.fault.set =
            trace_model_fault_before(s->a->model, kind, node, peer, f->set)->set;
    return true;
}

static bool finds_stop(search *s, sim_id node)
{
    return finds(s, TRACE_FAULT_DOWN, node, 0, true) ||
           finds(s, TRACE_FAULT_PAUSED, node, 0, true);
}

static bool finds_closed_link(search *s, sim_id from, sim_id to)
{
    return finds(s, TRACE_FAULT_CUT, from, to, false) ||
           finds(s, TRACE_FAULT_LINK_HELD, from, to, false);
}

/* A voter that was cut off from its leader before it stopped, or that runs again and is still
 * cut off, was silent for the cut. */
static bool finds_stop_or_earlier_cut(search *s, sim_id leader, sim_id voter)
{
    if (!finds_stop(s, voter))
        return false;
    search cut = *s;
    if ((finds_closed_link(&cut, leader, voter) || finds_closed_link(&cut, voter, leader)) &&
        (s->found.fault.ended || cut.found.fault.set->at_us <= s->found.fault.set->at_us))
        *s = cut;
    return true;
}

static bool finds_busy_disk(search *s, sim_id node)
{
    if (!trace_model_is_writing(s->a->model, node))
        return false;
    bool is_found = finds(s, TRACE_FAULT_DISK_HELD, node, 0, false);
    for (trace_fault_kind kind = 0; !is_found && kind < TRACE_FAULT_COUNT; kind++)
        is_found = trace_fault_slows_writes(kind) && finds(s, kind, node, 0, false);
    return is_found;
}

static bool finds_wrong_clock(search *s, sim_id node)
{
    return finds(s, TRACE_FAULT_CLOCK_SKEWED, node, 0, false) ||
           finds(s, TRACE_FAULT_CLOCK_DRIFTS, node, 0, false);
}

/* Of the leader's calls after the last one that got through, the latest that was lost or held,
 * or else the oldest in flight.  needs_reply: a call has got through when its reply has. */
static trace_call_message missing_message(const search *s, const trace_office *office,
                                          sim_id peer, bool needs_reply)
{
    trace_call_message oldest = {0};
    const trace_call *call =
        trace_latest_call(s->a->calls, office->leader, peer, TRACE_CALL_LOG);
    for (int i = 0; call && i < CALLS_MAX && call->request.send > office->began;
         i++, call = call->previous) {
        const trace_call_message leg = needs_reply ? *trace_last_message(call) : call->request;
        if (trace_message_arrived(leg) && (!needs_reply || call->reply.send))
            break;
        if (leg.end && !trace_message_arrived(leg))
            return leg;
        oldest = leg.end ? oldest : leg;
    }
    return oldest;
}

static bool finds_message(search *s, trace_call_message leg)
{
    if (!leg.send)
        return false;
    s->found.seq = trace_model_seq(s->a->model);
    trace_transit why = trace_model_transit(s->a->model, leg.send, s->found.seq);
    if (!why.fault.set &&
        trace_is_sent_into_stall(s->a->model, leg.send)) { /* it has just left */
        s->found.seq = leg.send->seq + 1;
        why = trace_model_transit(s->a->model, leg.send, s->found.seq);
    }
    /* Where the fault says it all, the message needs no mention. */
    const bool is_plain =
        why.state == TRACE_TRANSIT_FLYING || why.state == TRACE_TRANSIT_PAUSED ||
        (why.state == TRACE_TRANSIT_LOST && why.fault.kind != TRACE_FAULT_OF_MESSAGE &&
         why.because->as->message.drop < SIM_DROP_RESET);
    s->found.cause = why.fault.set && is_plain ? TRACE_SILENCE_FAULT : TRACE_SILENCE_MESSAGE;
    s->found.message = leg;
    s->found.fault = why.fault;
    return true;
}

/* The same, but only if a fault is known to have acted on the message. */
static bool finds_hindered_message(search *s, trace_call_message leg)
{
    search tried = *s;
    if (!finds_message(&tried, leg) || !tried.found.fault.set)
        return false;
    *s = tried;
    return true;
}

/* Whether the leader's last call to the follower came before the follower's last contact. */
static bool has_sent_nothing(const search *s, sim_id leader, sim_id follower)
{
    const trace_call *call = trace_latest_call(s->a->calls, leader, follower, TRACE_CALL_LOG);
    return !s->a->t->foreign && (!call || (call->request.end && call->request.end <= s->since));
}

trace_silence silence_of_leader(const trace_elections *a, const trace_office *office,
                                sim_id follower, const trace_event *since)
{
    const sim_id leader = office->leader;
    const sim_membership *members = &a->nodes[leader - 1].members;
    search s = {a, since, {.peer = leader}};
    if (leader == follower) {
        s.found.cause = TRACE_SILENCE_NO_OFFICE;
        return s.found;
    }
    const trace_call_message missing = missing_message(&s, office, follower, false);
    const bool has_stopped =
        office->end == TRACE_OFFICE_CRASH || office->end == TRACE_OFFICE_SHUTDOWN;
    const bool is_lost = missing.end && !(missing.end->kind == SIM_EVENT_DROP &&
                                          missing.end->as->message.drop == SIM_DROP_CRASHED);
    if ((has_stopped && finds_stop(&s, leader)) || (is_lost && finds_message(&s, missing)))
        return s.found;
    if (office->ended) {
        s.found.cause = TRACE_SILENCE_NO_OFFICE;
        return s.found;
    }
    if (finds_stop(&s, leader) || finds_closed_link(&s, leader, follower) ||
        finds(&s, TRACE_FAULT_PAUSED, follower, 0, true) ||
        finds_hindered_message(&s, missing) || finds_wrong_clock(&s, follower) ||
        finds_wrong_clock(&s, leader) ||
        (has_sent_nothing(&s, leader, follower) && finds_busy_disk(&s, leader)) ||
        finds_message(&s, missing))
        return s.found;
    if (!a->t->foreign &&
        !sim_has(members->voters | members->outgoing | members->learners, follower))
        s.found.cause = TRACE_SILENCE_NO_MEMBER;
    else if (has_sent_nothing(&s, leader, follower))
        s.found.cause = TRACE_SILENCE_NO_REQUEST;
    return s.found;
}

trace_silence silence_of_voter(const trace_elections *a, const trace_office *office,
                               sim_id voter, const trace_event *since)
{
    const sim_id leader = office->leader;
    search s = {a, since, {.peer = voter}};
    const trace_call_message missing = missing_message(&s, office, voter, true);
    if (finds_stop_or_earlier_cut(&s, leader, voter) ||
        (missing.end && finds_message(&s, missing)) || finds_closed_link(&s, leader, voter) ||
        finds_closed_link(&s, voter, leader) ||
        finds(&s, TRACE_FAULT_PAUSED, leader, 0, true) || finds_hindered_message(&s, missing) ||
        finds_busy_disk(&s, voter) || finds_busy_disk(&s, leader) ||
        finds_wrong_clock(&s, leader) || finds_message(&s, missing))
        return s.found;
    if (has_sent_nothing(&s, leader, voter))
        s.found.cause = TRACE_SILENCE_NO_REQUEST;
    return s.found;
}
