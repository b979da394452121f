/* quiet_timers.c - see quiet_timers.h. */
#include "traces/model/elections/quiet_timers.h"
#include "traces/model/elections/contacts.h"
#include "traces/model/elections/election_reader.h"
#include "traces/model/node_options.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>

enum { CERTAIN = 1000000, CREDIBLE = CERTAIN / 1000 };

typedef struct restarts { /* of a timer, if one reason is right */
    trace_quiet_timer why;
    sim_range timeout;
    uint64_t last_us, longest_gap_us;
    uint64_t chance; /* that a running timer has outlasted all gaps, out of CERTAIN */
} restarts;

static void restart_at(restarts *r, uint64_t at_us)
{
    const uint64_t gap_us = at_us - r->last_us;
    if (gap_us > r->longest_gap_us)
        r->longest_gap_us = gap_us;
    if (gap_us > r->timeout.high)
        r->chance = 0;
    else if (gap_us > r->timeout.low)
        r->chance = r->chance * (r->timeout.high - gap_us) / (r->timeout.high - r->timeout.low);
    r->last_us = at_us;
}

static void add_restart(restarts *r, const trace_event *e, sim_id sender)
{
    restart_at(r, e->at_us);
    r->why.senders |= sim_one(sender);
    r->why.shown = r->why.count++ ? r->why.shown : e;
}

/* Whether the leader has been sending in vain for longer than a heartbeat, for whatever reason.
 */
static bool misses_messages(const trace_elections *a, sim_id leader, sim_id node)
{
    const trace_event *end = a->t->events + trace_model_seq(a->model);
    for (const trace_event *e = a->electors[node].shown.heard; e < end; e++)
        if (e->kind == SIM_EVENT_SEND && e->node_id == leader &&
            trace_envelope_of(e)->head.to == node &&
            trace_envelope_of(e)->rpc == TRACE_RPC_APPEND)
            return !trace_fate_unknown(a->t, e) &&
                   trace_model_at_us(a->model) - e->at_us >
                       trace_model_options(a->model, leader)->heartbeat;
    return false;
}

static bool hears_leader(const trace_elections *a, sim_id node, uint64_t timeout_us)
{
    const trace_elector *s = &a->electors[node].shown;
    const trace_office *office = s->followed;
    return office && !office->ended && !s->campaigns &&
           a->nodes[node - 1].term == office->term &&
           trace_node_of(a->t, a->nodes[node - 1].leader) + 1 == office->leader &&
           trace_model_at_us(a->model) - s->heard->at_us < timeout_us &&
           !a->nodes[office->leader - 1].paused &&
           !trace_model_fault(a->model, TRACE_FAULT_CUT, office->leader, node) &&
           !trace_model_fault(a->model, TRACE_FAULT_LINK_HELD, office->leader, node) &&
           !misses_messages(a, office->leader, node);
}

/* The candidate whose request has brought the node into this term, if it got no vote; or 0. */
static sim_id refused_candidate(const trace_elections *a, const trace_event *term)
{
    const trace_event *input = input_behind(a->t, term);
    if (!input || input->kind != SIM_EVENT_DELIVER ||
        !sim_is_request(trace_envelope_of(input)->kind, SIM_RPC_VOTE))
        return 0;
    const trace_event *end = a->t->events + trace_model_seq(a->model);
    for (const trace_event *e = term; e < end && e->node_id == term->node_id; e++)
        if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate && e->cause == term->cause)
            return 0;
    return trace_envelope_of(input)->head.from;
}

/* Whether the timer had to fire on time if nothing restarted it. */
static bool keeps_time(const trace_elections *a, sim_id node, uint64_t since)
{
    const trace_fault *pause = trace_model_latest_fault(a->model, TRACE_FAULT_PAUSED, node, 0);
    const trace_event *fired = trace_model_firing(a->model, node, SIM_TIMER_ELECTION, false);
    return (!pause || (pause->ended && pause->ended->seq <= since)) &&
           (!fired || fired->seq <= since) &&
           !trace_model_fault(a->model, TRACE_FAULT_CLOCK_SKEWED, node, 0) &&
           !trace_model_fault(a->model, TRACE_FAULT_CLOCK_DRIFTS, node, 0);
}

static uint64_t later(uint64_t seq, const trace_event *e)
{
    return e && e->seq > seq ? e->seq : seq;
}

trace_quiet_timer trace_why_timer_is_quiet(const trace_elections *a, sim_id node,
                                           uint64_t since)
{
    assert(node && !a->nodes[node - 1].crashed && since <= trace_model_seq(a->model));
    const elector *s = &a->electors[node];
    const sim_range timeout = trace_model_options(a->model, node)->election_timeout;
    const uint64_t timeout_us = timeout.high;
    if (hears_leader(a, node, timeout_us))
        return (trace_quiet_timer){TRACE_QUIET_LEADER, sim_one(s->shown.followed->leader),
                                   .shown = s->shown.heard};
    since = later(later(since, s->shown.heard), s->restart);
    if (s->campaign) /* a change of role restarts the timer too */
        since = later(later(since, s->campaign->stood), s->campaign->ended);
    since = later(since, s->office ? s->office->ended : NULL);
    const uint64_t from_us = since ? a->t->events[since - 1].at_us : 0;
    const uint64_t now_us = trace_model_at_us(a->model);
    restarts votes = {.why.reason = TRACE_QUIET_VOTES, .last_us = from_us};
    restarts refusals = {.why.reason = TRACE_QUIET_REFUSALS,
                         .timeout = timeout,
                         .last_us = from_us,
                         .chance = CERTAIN};
    for (uint64_t i = since; i < trace_model_seq(a->model); i++) {
        const trace_event *e = &a->t->events[i];
        if (e->node_id != node)
            continue;
        if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate && !e->as->vote.leads &&
            e->as->vote.candidate != node && e->cause) {
            add_restart(&votes, e, e->as->vote.candidate);
            restart_at(&refusals, e->at_us);
        } else if (e->kind == SIM_EVENT_TERM && refused_candidate(a, e)) {
            add_restart(&refusals, e, refused_candidate(a, e));
        }
    }
    restart_at(&votes, now_us);
    restart_at(&refusals, now_us);
    if (votes.why.count && votes.longest_gap_us <= timeout_us)
        return votes.why;
    if (now_us - from_us <= timeout_us)
        return (trace_quiet_timer){.reason = TRACE_QUIET_NOT_DUE};
    if (refusals.why.count && refusals.chance >= CREDIBLE && keeps_time(a, node, since))
        return refusals.why;
    return (trace_quiet_timer){.reason = TRACE_QUIET_UNEXPLAINED};
}
