/* episode_campaigns.c - tells of campaigns that elect nobody, and why each vote was missing.
 *
 * If n3 is cut off and stands in terms 2, 3 and 4, that is one episode (episodes.h) with the
 * count 3.  Its *setback* with n1 and n2, the reason why it lacks their votes, is SILENCE.  A
 * campaign with term 0 has not got beyond its pre-vote. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"

#include <assert.h>
#include <stdlib.h>

typedef struct campaign_result {
    sim_set setbacks[TRACE_SETBACK_COUNT];
    sim_set answered; /* the voters that are not to be called silent */
    sim_set awaited;  /* the run ends while the request or its answer is on its way */
    bool has_winner;  /* another node leads its term */
    bool is_unsent;   /* the run ends before its first request leaves */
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

/* Whether a message has ended the pre-vote, such as the request of a real candidate.  The
 * answers that were on their way are then not what it lacked. */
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

static bool is_before_end(const trace_campaign *c, const trace_event *e)
{
    return !c->ended || e < c->ended;
}

/* Whether the voter has said no, or has ignored the request and given a reason. */
static bool is_denied(const trace_call *call)
{
    if (call->reply.send)
        return trace_envelope_of(call->reply.send)->answer == TRACE_NO;
    return trace_call_reason(call) != NULL;
}

/* Whether the run ends while the answer can still come and decide the campaign. */
static bool is_awaited(const episode_survey *s, const trace_call *call, bool has_winner)
{
    if (call->campaign->ended || has_winner)
        return false;
    const trace_event *end = trace_last_message(call)->end;
    return !end || end->kind == SIM_EVENT_HOLD || is_storing_vote(s, call);
}

/* Notes why this request has not brought a vote, unless it has.  A pre-vote does not count if
 * the campaign has gone on to an election. */
static void read_call(const episode_survey *s, const trace_call *call, campaign_result *result)
{
    const trace_campaign *c = call->campaign;
    const trace_envelope *asked = trace_envelope_of(call->request.send);
    const sim_set voter = sim_one(asked->head.to);
    const bool asks_for_pre_vote = asked->rpc == TRACE_RPC_PRE_VOTE;
    const bool is_of_last_stage = c->term ? !asks_for_pre_vote : asks_for_pre_vote;
    if (!is_of_last_stage || c->votes & voter)
        return;
    result->is_unsent = false;
    if (c->ended && call->request.send > c->ended)
        return; /* the request has waited for the disk until too late */

    /* A refusal is the reason only if the voter was asked in time, or if the campaign has ended
     * at a refusal and this one has arrived too. */
    const bool has_reply = trace_message_arrived(call->reply);
    const bool is_answered_in_time =
        has_reply && (is_before_end(c, call->reply.end) || ends_at_refusal(s->t, c));
    const bool is_asked_in_time =
        trace_message_arrived(call->request) && is_before_end(c, call->request.end);
    trace_setback setback = TRACE_SETBACK_SILENCE;
    if ((is_answered_in_time || is_asked_in_time) && is_denied(call))
        setback = setback_of(s->t, call, result->has_winner);

    if (setback != TRACE_SETBACK_SILENCE || is_answered_in_time ||
        (has_reply && is_overtaken_pre_vote(s->t, c)))
        result->answered |= voter;
    else if (is_awaited(s, call, result->has_winner))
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

/* A story's reader takes the time of a row for that of each node in it.  A brief story shows no
 * times. */
static bool would_mislead(const episode_survey *s, const trace_episode *others,
                          const trace_campaign *c)
{
    return s->story && !s->story->is_brief &&
           others->first->at_us / 1000 != c->stood->at_us / 1000;
}

/* Returns the place of the episode that tells this campaign.  A node that keeps trying adds to
 * its own episode, and others join one that is still open; else a new one is added. */
static size_t find_or_add_episode(episode_survey *s, const trace_campaign *c)
{
    /* To keep the order of the story, the campaign moves above neither its node's `acted` and
     * `snapshot_or_answer`, nor a snapshot that the scenario has ordered. */
    const size_t own_latest =
        episode_later(s->acted[c->node], s->electors[c->node].snapshot_or_answer);
    const size_t earliest = episode_later(own_latest, s->ordered_snapshot);
    const size_t own = s->electors[c->node].campaigns;
    if (own && own >= earliest)
        return own;
    const trace_episode *others = episode_if_open(s, s->campaigns_place);
    if (others && s->campaigns_place >= earliest && !would_mislead(s, others, c))
        return s->campaigns_place;

    trace_episode *added = episode_add(s, TRACE_EPISODE_CAMPAIGNS, c->stood);
    added->count = 0;
    added->term.votes = sim_arena_take(&s->out->arena, s->t->header.nodes_n * sizeof(sim_set));
    s->campaigns_place = s->out->n;
    return s->campaigns_place;
}

static campaign_result result_of(const episode_survey *s, const trace_campaign *c)
{
    campaign_result result = {0};
    result.has_winner =
        bsearch(&c->term, s->led, s->led_n, sizeof *s->led, sim_order_of_u64) != NULL;
    if (s->t->foreign)
        return result; /* a recording may omit requests and answers */
    result.is_unsent = !c->ended && !result.has_winner; /* until read_call() meets a request */
    for (const trace_call *call = c->calls; call; call = call->of_campaign)
        read_call(s, call, &result);
    return result;
}

void episode_add_failed_campaign(episode_survey *s, const trace_campaign *c)
{
    assert(!c->won);
    const campaign_result result = result_of(s, c);
    const size_t place = find_or_add_episode(s, c);
    s->electors[c->node].campaigns = place;
    episode_note_campaign(s, c, place);
    episode_involve(s, place, sim_one(c->node));
    /* It may move above the node's answers to writes, or a steady client would split it. */
    const size_t write_answer = s->electors[c->node].write_answer;
    if (write_answer > place)
        episode_at(s, write_answer)->is_meanwhile = true;

    trace_episode *episode = episode_at(s, place);
    episode->nodes |= sim_one(c->node);
    episode->count++;
    if (result.awaited || result.is_unsent)
        episode->term.undecided++;
    for (int i = 0; i < TRACE_SETBACK_COUNT; i++)
        episode->term.setbacks[i] |= result.setbacks[i];
    if (!c->term) {
        const bool has_unknown_term = c->began->origin && c->began->origin->term_unknown &&
                                      c->began->kind == SIM_EVENT_ROLE &&
                                      c->began->as->role.to == SIM_CANDIDATE;
        if (!has_unknown_term)
            episode->term.pre_votes++;
        return;
    }
    /* Candidates can split the votes without hearing each other, as in a partition. */
    const bool has_rival = c->term == episode->term.last;
    if (has_rival && !result.has_winner && !episode->term.undecided && sim_count(c->votes) > 1)
        episode->term.setbacks[TRACE_SETBACK_SPLIT] |= c->votes;
    episode->term.votes[c->node - 1] = c->votes;
    if (!episode->term.first || c->term < episode->term.first)
        episode->term.first = c->term;
    episode->term.last = sim_max(episode->term.last, c->term);
}
