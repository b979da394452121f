/* silences.c - finds why one node has not heard another since some event (see elections.h).
 *
 * For example, n2's election timer expires, and it last heard its leader n1 in event 40.  The
 * answer may be "n1 has crashed (line 7)", or "its latest AppendEntries was dropped".
 *
 * The fault may be over when the timer expires, so the faults in force are not enough.  A cut
 * that was healed a moment ago is the reason only if it has lost or stalled a message.
 *
 * Each function by_…() offers one reason, or TRACE_SILENCE_UNEXPLAINED if that does not apply.
 * Several may apply.  The last two functions rank them, by a heuristic. */
#include "traces/model/elections/election_reader.h"
#include "traces/model/fault_history.h"
#include "traces/model/members.h"
#include "traces/model/transit.h"

enum { CALLS_MAX = 32 }; /* the latest ones, which are examined */

typedef struct search {
    const trace_elections *account;
    /* The "last contact": of a follower with a leader, or of a leader with a quorum.  It is
     * the leader's election if there was none since. */
    const trace_event *since;
    sim_id peer; /* the node that is not heard */
} search;

static trace_silence silence_with(const search *s, trace_silence_cause cause)
{
    return (trace_silence){.cause = cause, .peer = s->peer};
}

static trace_silence unexplained(const search *s)
{
    return silence_with(s, TRACE_SILENCE_UNEXPLAINED);
}

static bool is_explained(trace_silence silence)
{
    return silence.cause != TRACE_SILENCE_UNEXPLAINED;
}

static trace_silence either(trace_silence first, trace_silence second)
{
    return is_explained(first) ? first : second;
}

static trace_silence first_explained(const search *s, const trace_silence *reasons, size_t n)
{
    for (size_t i = 0; i < n; i++)
        if (is_explained(reasons[i]))
            return reasons[i];
    return unexplained(s);
}

/* ---- faults ---- */

static trace_silence silence_with_fault(const search *s, const trace_fault *fault)
{
    return (trace_silence){.cause = TRACE_SILENCE_FAULT, .peer = s->peer, .fault = *fault};
}

/* to: 0 for a fault of the node, and else the other end of its link. */
static trace_silence by_fault_in_force(const search *s, trace_fault_kind kind, sim_id node,
                                       sim_id to)
{
    const trace_model *model = s->account->model;
    const trace_fault *fault = trace_model_latest_fault(model, kind, node, to);
    if (!fault || !fault->set || fault->ended)
        return unexplained(s);
    trace_silence found = silence_with_fault(s, fault);
    if (to) /* of two cuts of one link, the first is to blame */
        found.fault.set = trace_model_fault_before(model, kind, node, to, fault->set)->set;
    return found;
}

/* A fault of the node that was in force at some time since the last contact. */
static trace_silence by_recent_fault(const search *s, trace_fault_kind kind, sim_id node)
{
    const trace_fault *fault = trace_model_latest_fault(s->account->model, kind, node, 0);
    if (!fault || !fault->set || (fault->ended && fault->ended < s->since))
        return unexplained(s);
    return silence_with_fault(s, fault);
}

static trace_silence by_stop(const search *s, sim_id node)
{
    return either(by_recent_fault(s, TRACE_FAULT_DOWN, node),
                  by_recent_fault(s, TRACE_FAULT_PAUSED, node));
}

static trace_silence by_closed_link(const search *s, sim_id from, sim_id to)
{
    return either(by_fault_in_force(s, TRACE_FAULT_CUT, from, to),
                  by_fault_in_force(s, TRACE_FAULT_LINK_HELD, from, to));
}

/* A held or slow disk matters only while its node writes. */
static trace_silence by_busy_disk(const search *s, sim_id node)
{
    if (!trace_model_is_writing(s->account->model, node))
        return unexplained(s);
    trace_silence found = by_fault_in_force(s, TRACE_FAULT_DISK_HELD, node, 0);
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
        if (trace_fault_slows_writes(kind))
            found = either(found, by_fault_in_force(s, kind, node, 0));
    return found;
}

static trace_silence by_wrong_clock(const search *s, sim_id node)
{
    return either(by_fault_in_force(s, TRACE_FAULT_CLOCK_SKEWED, node, 0),
                  by_fault_in_force(s, TRACE_FAULT_CLOCK_DRIFTS, node, 0));
}

/* ---- messages ---- */

/* Of the leader's calls after the last one that got through, the latest message that was lost
 * or held, or else the oldest in flight.  Its `send` is NULL if there is none.  needs_reply: a
 * call has got through only when its reply has. */
static trace_call_message missing_message(const search *s, const trace_office *office,
                                          sim_id follower, bool needs_reply)
{
    trace_call_message oldest_in_flight = {0};
    const trace_call *call =
        trace_latest_call(s->account->calls, office->leader, follower, TRACE_CALL_LOG);
    for (int i = 0; call && i < CALLS_MAX; i++, call = call->previous) {
        if (call->request.send <= office->began)
            break;
        const trace_call_message message =
            needs_reply ? *trace_last_message(call) : call->request;
        if (!needs_reply && message.end && message.end->kind == SIM_EVENT_DROP &&
            message.end < s->since)
            break; /* a forged message has been a contact since */
        if (!message.end)
            oldest_in_flight = message;
        else if (!trace_message_arrived(message))
            return message;
        else if (!needs_reply || call->reply.send)
            break; /* this call has got through */
    }
    return oldest_in_flight;
}

/* Whether the fault's own words, such as "the link is cut", say what has happened to the
 * message. They do not for a hold, a delay, a single drop, or anything that TCP does. */
static bool fault_says_it_all(trace_transit why)
{
    if (!why.fault.set)
        return false;
    if (why.state != TRACE_TRANSIT_LOST)
        return why.state == TRACE_TRANSIT_FLYING || why.state == TRACE_TRANSIT_PAUSED;
    const sim_drop drop = why.because->as->message.drop;
    const bool is_lost_by_tcp = drop == SIM_DROP_RESET || drop == SIM_DROP_OVERFLOW;
    return why.fault.kind != TRACE_FAULT_OF_MESSAGE && !is_lost_by_tcp;
}

/* The message has not arrived.  The result's `fault` is the one that has acted on it, if any.
 */
static trace_silence by_message(const search *s, trace_call_message missing)
{
    if (!missing.send)
        return unexplained(s);
    const trace_model *model = s->account->model;
    uint64_t seq = trace_model_seq(model);
    trace_transit why = trace_model_transit(model, missing.send, seq);
    if (!why.fault.set && trace_is_sent_into_stall(model, missing.send)) {
        seq = missing.send->seq + 1; /* the stall is to blame, though it may have left it */
        why = trace_model_transit(model, missing.send, seq);
    }
    return (trace_silence){.cause = fault_says_it_all(why) ? TRACE_SILENCE_FAULT
                                                           : TRACE_SILENCE_MESSAGE,
                           .peer = s->peer,
                           .fault = why.fault,
                           .message = missing,
                           .seq = seq};
}

/* Whether the leader's last request to the follower, if any, was delivered, dropped or held by
 * the last contact.  A recording may omit calls, so it never shows that. */
static bool has_sent_nothing(const search *s, sim_id leader, sim_id follower)
{
    if (s->account->t->foreign)
        return false;
    const trace_call *call =
        trace_latest_call(s->account->calls, leader, follower, TRACE_CALL_LOG);
    return !call || (call->request.end && call->request.end <= s->since);
}

/* ---- the ranking ---- */

/* A message that has reached a crashed follower says nothing about the leader's silence. */
static bool is_lost_on_the_way(trace_call_message missing)
{
    const trace_event *end = missing.end;
    return end && !(end->kind == SIM_EVENT_DROP && end->as->message.drop == SIM_DROP_CRASHED);
}

trace_silence silence_of_leader(const trace_elections *a, const trace_office *office,
                                sim_id follower, const trace_event *since)
{
    const sim_id leader = office->leader;
    const search s = {a, since, .peer = leader};
    if (leader == follower) /* it was the latest leader itself */
        return silence_with(&s, TRACE_SILENCE_NO_OFFICE);

    const trace_silence stop = by_stop(&s, leader);
    const bool has_ended_by_stop =
        office->end == TRACE_OFFICE_CRASH || office->end == TRACE_OFFICE_SHUTDOWN;
    if (has_ended_by_stop && is_explained(stop))
        return stop;
    const trace_call_message missing =
        missing_message(&s, office, follower, /*needs_reply=*/false);
    if (is_lost_on_the_way(missing)) /* then the silence began while it still led */
        return by_message(&s, missing);
    if (office->ended)
        return silence_with(&s, TRACE_SILENCE_NO_OFFICE);

    const trace_silence none = unexplained(&s);
    const trace_silence message = by_message(&s, missing);
    const bool is_idle = has_sent_nothing(&s, leader, follower);
    const bool is_excluded =
        !a->t->foreign && !sim_has(trace_all_members(a->nodes[leader - 1].members), follower);
    const trace_silence reasons[] = {
        stop,
        by_closed_link(&s, leader, follower),
        by_recent_fault(&s, TRACE_FAULT_PAUSED, follower),
        message.fault.set ? message : none, /* a fault has acted on it */
        by_wrong_clock(&s, follower),
        by_wrong_clock(&s, leader),
        is_idle ? by_busy_disk(&s, leader) : none,
        /* No fault is to blame for the rest. */
        message,
        is_excluded ? silence_with(&s, TRACE_SILENCE_NO_MEMBER) : none,
        is_idle ? silence_with(&s, TRACE_SILENCE_NO_REQUEST) : none,
    };
    return first_explained(&s, reasons, sizeof reasons / sizeof *reasons);
}

trace_silence silence_of_voter(const trace_elections *a, const trace_office *office,
                               sim_id voter, const trace_event *since)
{
    const sim_id leader = office->leader;
    const search s = {a, since, .peer = voter};
    const trace_silence stop = by_stop(&s, voter);
    const trace_silence link =
        either(by_closed_link(&s, leader, voter), by_closed_link(&s, voter, leader));
    if (is_explained(stop)) {
        /* A voter that was cut off before it stopped, or that runs again and is still cut off,
         * was silent for the cut. */
        const bool link_decides =
            is_explained(link) &&
            (stop.fault.ended || link.fault.set->at_us <= stop.fault.set->at_us);
        return link_decides ? link : stop;
    }

    const trace_call_message missing = missing_message(&s, office, voter, /*needs_reply=*/true);
    const trace_silence none = unexplained(&s);
    const trace_silence message = by_message(&s, missing);
    const trace_silence reasons[] = {
        missing.end ? message : none, /* it was lost or held */
        link,
        by_recent_fault(&s, TRACE_FAULT_PAUSED, leader),
        message.fault.set ? message : none, /* a fault has acted on it */
        by_busy_disk(&s, voter),
        by_busy_disk(&s, leader),
        by_wrong_clock(&s, leader),
        /* No fault is to blame for the rest. */
        message,
        has_sent_nothing(&s, leader, voter) ? silence_with(&s, TRACE_SILENCE_NO_REQUEST) : none,
    };
    return first_explained(&s, reasons, sizeof reasons / sizeof *reasons);
}
