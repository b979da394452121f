/* campaign_counts.c - counts elections and failed pre-votes by looking ahead from the timer
 * that begins each (see campaign_counts.h). */
#include "traces/model/elections/campaign_counts.h"
#include "traces/model/elections/election_reader.h"

/* NULL after the event `last`. */
static const trace_event *event_after(const trace *t, uint64_t last, const trace_event *e)
{
    return e->seq < last ? &t->events[e->seq] : NULL;
}

static bool sends_request(const trace_event *e, trace_rpc rpc)
{
    if (e->kind != SIM_EVENT_SEND)
        return false;
    const trace_envelope *message = trace_envelope_of(e);
    return !message->reply && message->rpc == rpc;
}

static bool takes_role(const trace_event *e, sim_role role)
{
    return e->kind == SIM_EVENT_ROLE && e->as->role.to == role;
}

/* A recording may give no causes, and then the node and the time must do. */
static bool is_effect_of(const trace_event *e, const trace_event *timer)
{
    return e && e->node_id == timer->node_id && e->at_us == timer->at_us &&
           (e->cause == timer->seq || !e->cause);
}

bool trace_timer_campaigns(const trace *t, uint64_t last, const trace_event *timer,
                           bool with_new_role)
{
    if (timer->kind != SIM_EVENT_TIMER)
        return false;
    for (const trace_event *e = event_after(t, last, timer); is_effect_of(e, timer);
         e = event_after(t, last, e)) {
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_FOLLOWER)
            return true;
        const bool tries_again = e->kind == SIM_EVENT_TERM ||
                                 sends_request(e, TRACE_RPC_PRE_VOTE) ||
                                 sends_request(e, TRACE_RPC_VOTE);
        if (tries_again && !with_new_role)
            return true;
    }
    return false;
}

static bool shows_pre_vote(const trace_event *e)
{
    return takes_role(e, SIM_PRE_CANDIDATE) || sends_request(e, TRACE_RPC_PRE_VOTE);
}

static bool shows_election(const trace_event *e)
{
    return takes_role(e, SIM_CANDIDATE) || takes_role(e, SIM_LEADER) ||
           sends_request(e, TRACE_RPC_VOTE);
}

typedef enum campaign_outcome { ELECTION, FAILED_PRE_VOTE, OPEN_PRE_VOTE } campaign_outcome;

/* A campaign is an election unless it shows a pre-vote that does not go on to one. */
static campaign_outcome outcome_of(const trace *t, uint64_t last, const trace_event *timer)
{
    bool has_pre_vote = false;
    for (const trace_event *e = timer; (e = event_after(t, last, e));) {
        if (e->node_id != timer->node_id)
            continue;
        /* A command or a TimeoutNow begins another campaign, so this one is over. */
        if (shows_election(e))
            return has_pre_vote && orders_campaign(input_behind(t, e)) ? FAILED_PRE_VOTE
                                                                       : ELECTION;
        if (shows_pre_vote(e)) {
            has_pre_vote = true;
            if (orders_campaign(input_behind(t, e)))
                return FAILED_PRE_VOTE;
        } else if (e->kind == SIM_EVENT_ROLE && has_pre_vote) { /* it follows again */
            return FAILED_PRE_VOTE;
        } else if (e->kind == SIM_EVENT_CRASH ||
                   trace_timer_campaigns(t, last, e, /*with_new_role=*/false)) {
            return has_pre_vote ? FAILED_PRE_VOTE : ELECTION;
        }
    }
    return has_pre_vote ? OPEN_PRE_VOTE : ELECTION;
}

void trace_campaign_count(const trace *t, uint64_t last, trace_campaign_counts *counts,
                          const trace_event *timer)
{
    const campaign_outcome outcome = outcome_of(t, last, timer);
    if (outcome == ELECTION)
        counts->elections++;
    else
        counts->pre_votes++;
    if (outcome == OPEN_PRE_VOTE)
        counts->some_undecided = true;
}
