/* episode_leaders.c - the episodes of elections and step-downs. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/server_logs/origin.h"

#include <stdlib.h>

static uint64_t known_term(const trace_node *n)
{
    return n->unknown & SIM_STATE_TERM ? 0 : n->term;
}

/* ---- leaders ---- */

/* A leader that has learnt of the term before the winner's campaign keeps its own row.  So does
 * every leader of a story, whose bar must end where it steps down. */
static trace_episode *add_election(episode_survey *s, const trace_event *e, sim_id leader,
                                   uint64_t term, const trace_campaign *campaign)
{
    sim_set deposed = 0;
    for (size_t place = s->story ? 0 : s->out->n; place; place--) {
        trace_episode *last = episode_at(s, place);
        if (last->kind != TRACE_EPISODE_STEP_DOWN || last->term.last != term ||
            last->term.first >= term || last->node == leader ||
            (campaign && last->first < campaign->began))
            break;
        deposed |= sim_one(last->node);
        last->is_removed = true;
    }
    trace_episode *x = episode_add_turning_point(s, TRACE_EPISODE_ELECTION, e);
    x->term.first = x->term.last = term;
    x->term.deposed = deposed;
    x->node = leader;
    s->copy_barrier = s->out->n;
    episode_involve(s, s->out->n, sim_one(leader) | deposed);
    return x;
}

void episode_add_reported_leader(episode_survey *s, const trace_event *e, sim_id leader,
                                 uint64_t term)
{
    add_election(s, e, leader, term, NULL);
}

/* The voters whose request for a vote has an episode.  `campaign` may be NULL. */
static sim_set told_requests(const episode_survey *s, const trace_campaign *campaign)
{
    sim_set asked = 0;
    for (const trace_call *c = campaign ? campaign->calls : NULL; c; c = c->of_campaign) {
        const trace_envelope *m = trace_envelope_of(c->request.send);
        if (m->rpc == TRACE_RPC_VOTE && episode_has_told(s, c->request.end))
            asked |= sim_one(m->head.to);
    }
    return asked;
}

static void read_election(episode_survey *s, const trace_event *e)
{
    const trace_node *n = episode_node(s, e->node_id);
    const trace_campaign *campaign = s->campaigns[e->seq];
    const sim_set quorum = e->kind == SIM_EVENT_ROLE ? trace_quorum(s->t, e) : 0;
    /* A recording may omit some votes. */
    const sim_set votes = campaign && !s->t->foreign ? campaign->votes : 0;
    trace_episode *x = add_election(s, e, e->node_id, known_term(n), campaign);
    x->miscount = trace_miscount_of(s->t, e, n);
    x->peers = (quorum ? quorum : votes) | x->miscount.old_votes | x->miscount.pre_votes;
    x->term.drawn_votes = x->peers & ~episode_told_votes(s, e->node_id, known_term(n));
    if (s->story)
        x->term.drawn_votes &= told_requests(s, campaign);
    episode_involve(s, s->out->n, x->peers);
    s->electors[e->node_id].term = known_term(n);
}

/* An engine may report the new term after the new role. */
static uint64_t term_after_step(const episode_survey *s, const trace_event *e)
{
    const trace_event *end = s->t->events + s->t->events_n;
    for (const trace_event *x = e + 1;
         x < end && x->node_id == e->node_id && x->cause == e->cause; x++)
        if (x->kind == SIM_EVENT_TERM)
            return x->as->term.to;
    return known_term(episode_node(s, e->node_id));
}

static void read_step_down(episode_survey *s, const trace_event *e)
{
    const uint64_t from = s->electors[e->node_id].term;
    const uint64_t to = term_after_step(s, e);
    trace_episode *election = episode_if_last(s, TRACE_EPISODE_ELECTION);
    if (!s->story && election && from < to && election->term.last == to) {
        election->term.deposed |= sim_one(e->node_id);
        episode_involve(s, s->out->n, sim_one(e->node_id));
        return;
    }
    trace_episode *x = episode_add(s, TRACE_EPISODE_STEP_DOWN, e);
    x->term.end = s->offices[e->seq] ? s->offices[e->seq]->end : TRACE_OFFICE_UNEXPLAINED;
    x->term.first = from;
    x->term.last = to;
    episode_involve(s, s->out->n, sim_one(e->node_id));
    const trace_event *delivery = trace_delivery_behind(s->t, e);
    if (from < to && delivery && trace_envelope_of(delivery)->head.term == to)
        episode_take_cause(s, delivery);
}

/* ---- all events ---- */

void episode_begin_leaders(episode_survey *s)
{
    s->elections = trace_elections_until(s->t, s->t->events_n);
    s->campaigns = (const trace_campaign **)sim_alloc(((size_t)s->t->events_n + 1) *
                                                      sizeof(trace_campaign *));
    for (const trace_campaign *c = trace_latest_campaign(s->elections); c; c = c->previous)
        s->campaigns[(c->won ? c->ended : c->stood)->seq] = c;
    s->offices =
        (const trace_office **)sim_alloc(((size_t)s->t->events_n + 1) * sizeof(trace_office *));
    for (const trace_office *o = trace_latest_office(s->elections); o; o = o->previous)
        s->offices[o->ended ? o->ended->seq : 0] = o;
    episode_list_led_terms(s);
}

void episode_read_leaders(episode_survey *s, const trace_event *e)
{
    if (!e->node_id)
        return;
    const trace_node *n = episode_node(s, e->node_id);
    const trace_campaign *campaign = s->campaigns[e->seq];
    const bool is_role = e->kind == SIM_EVENT_ROLE;
    if (trace_node_leads(n) && (!trace_node_leads(&s->before) || is_role ||
                                trace_opens(e->kind, e->unknown, e->delta)))
        read_election(s, e);
    else if (trace_node_leads(&s->before) && is_role)
        read_step_down(s, e);
    if (campaign && !campaign->won)
        episode_add_failed_campaign(s, campaign);
    else if (n->crashed || (is_role && !trace_campaigns(e)))
        s->electors[e->node_id].campaigns = 0;
}

void episode_end_leaders(episode_survey *s)
{
    trace_elections_free(s->elections);
    free((void *)s->campaigns);
    free((void *)s->offices);
    free(s->led);
}
