/* campaign_counts.c - see campaign_counts.h. */
#include "traces/model/elections/campaign_counts.h"
#include "traces/model/elections/election_reader.h"

static const trace_event *event_after(const trace *t, uint64_t last, const trace_event *e)
{
    return e->seq < last ? &t->events[e->seq] : NULL;
}

static bool is_vote_request(const trace_event *e)
{
    const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
    return m && !m->reply && (m->rpc == TRACE_RPC_PRE_VOTE || m->rpc == TRACE_RPC_VOTE);
}

bool trace_timer_campaigns(const trace *t, uint64_t last, const trace_event *e,
                           bool with_new_role)
{
    if (e->kind != SIM_EVENT_TIMER)
        return false;
    for (const trace_event *x = e; (x = event_after(t, last, x)) && x->node_id == e->node_id &&
                                   x->at_us == e->at_us && (x->cause == e->seq || !x->cause);)
        if ((x->kind == SIM_EVENT_ROLE && x->as->role.to != SIM_FOLLOWER) ||
            (!with_new_role && (x->kind == SIM_EVENT_TERM || is_vote_request(x))))
            return true;
    return false;
}

static bool is_pre_vote(const trace_event *e)
{
    return e->kind == SIM_EVENT_ROLE
               ? e->as->role.to == SIM_PRE_CANDIDATE
               : is_vote_request(e) && trace_envelope_of(e)->rpc == TRACE_RPC_PRE_VOTE;
}

static bool shows_candidate(const trace_event *e)
{
    return e->kind == SIM_EVENT_ROLE
               ? e->as->role.to == SIM_CANDIDATE || e->as->role.to == SIM_LEADER
               : is_vote_request(e) && trace_envelope_of(e)->rpc == TRACE_RPC_VOTE;
}

void trace_campaign_count(const trace *t, uint64_t last, trace_campaign_counts *c,
                          const trace_event *timer)
{
    bool asks_first = false;
    const trace_event *e = timer;
    while ((e = event_after(t, last, e))) {
        if (e->node_id != timer->node_id)
            continue;
        asks_first |= is_pre_vote(e);
        if (shows_candidate(e) || (is_pre_vote(e) && orders_campaign(input_behind(t, e))) ||
            (asks_first && e->kind == SIM_EVENT_ROLE && !is_pre_vote(e)) ||
            e->kind == SIM_EVENT_CRASH || trace_timer_campaigns(t, last, e, false))
            break;
    }
    const bool elects =
        !asks_first || (e && shows_candidate(e) && !orders_campaign(input_behind(t, e)));
    c->elections += elects;
    c->pre_votes += !elects;
    c->some_undecided |= !elects && !e;
}
