/* episode_campaigns.c - the episodes of campaigns that elect nobody, and what the voters had
 * against them. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"

#include <assert.h>
#include <stdlib.h>

typedef struct campaign_result {
    sim_set setbacks[TRACE_SETBACK_COUNT];
    sim_set answered;
    sim_set awaited; /* the run ends while the request or its answer is on its way */
    bool has_winner; /* another node leads its term */
    bool is_unsent;  /* the run ends before its first request leaves */
} campaign_result;

/* A library gives no reason, and may refuse a stranger before it looks at the request. */
static trace_setback setback_of(const trace *t, const trace_call *call, bool has_winner)
{
    const char *why = trace_call_reason(call);
    if (why ? trace_reason_is_membership(why) : call->voter.excludes_caller)
        return TRACE_SETBACK_MEMBER;
    switch (trace_call_objection(t, call)) {
    case TRACE_OBJECTION_LOG:
        return TRACE_SETBACK_LOG;
    case TRACE_OBJECTION_TERM:
        return TRACE_SETBACK_TERM;
    case TRACE_OBJECTION_VOTE:
        return has_winner ? TRACE_SETBACK_RIVAL : TRACE_SETBACK_SPLIT;
    case TRACE_OBJECTION_LEADER:
        return TRACE_SETBACK_LEADER;
    case TRACE_OBJECTION_UNKNOWN:
    case TRACE_OBJECTION_COUNT:
        break;
    }
    return call->reply.send ? TRACE_SETBACK_REFUSED : TRACE_SETBACK_SILENCE;
}

/* A candidate that gives up at a refusal has not been waiting for the other answers. */
static bool ends_at_refusal(const trace *t, const trace_campaign *c)
{
    const trace_event *delivery = c->ended ? trace_delivery_behind(t, c->ended) : NULL;
    return delivery && trace_envelope_of(delivery)->answer == TRACE_NO;
}

/* Such as by the request of a real candidate.  The answers on their way are not what it lacked.
 */
static bool is_overtaken_pre_vote(const trace *t, const trace_campaign *c)
{
    return !c->term && c->ended && trace_delivery_behind(t, c->ended);
}

/* The voter has given its vote, and the reply waits for its disk when the run ends. */
static bool is_storing_vote(const episode_survey *s, const trace_call *call)
{
    const trace_campaign *c = call->campaign;
    const sim_id id = trace_envelope_of(call->request.send)->head.to;
    uint32_t nodes_n;
    const trace_node *voter =
        &trace_model_nodes(trace_elections_model(s->elections), &nodes_n)[id - 1];
    return c->term && !call->reply.send && !voter->crashed && voter->term == c->term &&
           sim_equals(voter->vote, c->stood->node);
}

static void read_call(const episode_survey *s, const trace_call *call, campaign_result *result)
{
    const trace_campaign *c = call->campaign;
    const trace_envelope *asked = trace_envelope_of(call->request.send);
    const sim_set voter = sim_one(asked->head.to);
    if ((asked->rpc == TRACE_RPC_PRE_VOTE) != !c->term || c->votes & voter)
        return;
    result->is_unsent = false;
    if (c->ended &&
        call->request.send > c->ended) /* it has waited for the disk until too late */
        return;
    const bool is_answered =
        trace_message_arrived(call->reply) &&
        (!c->ended || call->reply.end < c->ended || ends_at_refusal(s->t, c));
    const bool has_arrived = is_answered || (trace_message_arrived(call->request) &&
                                             (!c->ended || call->request.end < c->ended));
    const bool objects = call->reply.send
                             ? trace_envelope_of(call->reply.send)->answer == TRACE_NO
                             : trace_call_reason(call) != NULL;
    const trace_setback setback = has_arrived && objects
                                      ? setback_of(s->t, call, result->has_winner)
                                      : TRACE_SETBACK_SILENCE;
    const trace_event *end = trace_last_message(call)->end;
    if (setback != TRACE_SETBACK_SILENCE || is_answered ||
        (trace_message_arrived(call->reply) && is_overtaken_pre_vote(s->t, c)))
        result->answered |= voter;
    else if (!c->ended && !result->has_winner &&
             (!end || end->kind == SIM_EVENT_HOLD || is_storing_vote(s, call)))
        result->awaited |= voter;
    result->setbacks[setback] |= voter;
    result->setbacks[TRACE_SETBACK_SILENCE] &= ~result->answered; /* it may be asked twice */
}

void episode_list_led_terms(episode_survey *s)
{
    s->led = sim_alloc(((size_t)s->t->events_n + 1) * sizeof *s->led);
    for (const trace_office *o = trace_latest_office(s->elections); o; o = o->previous)
        s->led[s->led_n++] = o->term;
    qsort(s->led, s->led_n, sizeof *s->led, sim_order_of_u64);
}

/* A node that keeps trying adds to its episode, and others join one that is still open. */
static size_t place_for(episode_survey *s, const trace_campaign *c)
{
    const size_t own = s->electors[c->node].campaigns;
    const size_t earliest = episode_later(
        s->acted[c->node], episode_later(s->electors[c->node].served, s->ordered_snapshot));
    if (own && own >= earliest)
        return own;
    if (!episode_if_open(s, s->campaigns_place) || s->campaigns_place < earliest) {
        trace_episode *x = episode_add(s, TRACE_EPISODE_CAMPAIGNS, c->stood);
        x->count = 0;
        x->term.votes = sim_arena_take(&s->out->arena, s->t->header.nodes_n * sizeof(sim_set));
        s->campaigns_place = s->out->n;
    }
    return s->campaigns_place;
}

void episode_add_failed_campaign(episode_survey *s, const trace_campaign *c)
{
    assert(!c->won);
    campaign_result result = {0};
    result.has_winner =
        bsearch(&c->term, s->led, s->led_n, sizeof *s->led, sim_order_of_u64) != NULL;
    result.is_unsent = !c->ended && !result.has_winner && !s->t->foreign;
    /* A recording may omit answers. */
    for (const trace_call *call = c->calls; call && !s->t->foreign; call = call->of_campaign)
        read_call(s, call, &result);
    const size_t place = s->electors[c->node].campaigns = place_for(s, c);
    trace_episode *x = episode_at(s, place);
    episode_involve(s, place, sim_one(c->node));
    if (s->electors[c->node].refused > place) /* a steady client must not split the episode */
        episode_at(s, s->electors[c->node].refused)->is_meanwhile = true;
    x->nodes |= sim_one(c->node);
    x->count++;
    x->term.undecided += result.awaited || result.is_unsent;
    for (int i = 0; i < TRACE_SETBACK_COUNT; i++)
        x->term.setbacks[i] |= result.setbacks[i];
    x->term.pre_votes += !c->term;
    if (!c->term)
        return;
    /* Candidates can split the votes without hearing each other, as in a partition. */
    if (c->term == x->term.last && !result.has_winner && !x->term.undecided &&
        sim_count(c->votes) > 1)
        x->term.setbacks[TRACE_SETBACK_SPLIT] |= c->votes;
    x->term.votes[c->node - 1] = c->votes;
    x->term.first = x->term.first && x->term.first < c->term ? x->term.first : c->term;
    x->term.last = c->term > x->term.last ? c->term : x->term.last;
}
