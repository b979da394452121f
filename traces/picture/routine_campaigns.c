/* routine_campaigns.c - finds the failed campaigns that a diagram only counts.
 *
 * A node that is cut off campaigns again and again.  After each cut or heal, the first failed
 * pre-vote and the first failed election are drawn as *examples*.  Those that fail like an
 * example become "7 more failed campaigns of n4 n5, up to T11".  See routine_choice.h. */
#include "traces/picture/routine_choice.h"

enum { GRANTS_MIN = 3 }; /* in counted campaigns, for a band without a load */

/* The node that wins the term after this event, or 0. */
static sim_id winner_of(const excerpt *s, uint64_t term, const trace_event *after)
{
    const trace_office *office = trace_latest_office(s->elections);
    while (office && office->began >= after && office->term != term)
        office = office->previous;
    return office && office->began >= after ? office->leader : 0;
}

/* If an election has a winner, only the grants to that node decide it.  Any other message about
 * its votes that arrives is idle, unless it changes its receiver or is evidence. */
static bool is_idle_vote(const excerpt *s, const moment *m)
{
    if (!m->received || m->effects || m->marks || m->kind != MOMENT_NODE)
        return false;
    const trace_envelope *received = trace_envelope_of(m->received->send);
    if (received->rpc != TRACE_RPC_VOTE)
        return false;
    const trace_event *request = routine_request_of(s, m->received->send);
    if (!request)
        return false;
    const sim_id winner = winner_of(s, trace_envelope_of(request)->head.term, request);
    const bool is_grant_to_winner =
        received->answer == TRACE_YES && received->head.to == winner;
    return winner && !is_grant_to_winner;
}

/* ---- the moments of a failed campaign ---- */

/* Whether the moment in which a failed pre-vote ends belongs to that pre-vote. */
static bool only_ends_pre_vote(const excerpt *s, const failed_campaign *c, const moment *end)
{
    if (c->of->term || end->load.campaign)
        return false; /* an election, or the moment begins the next failed campaign */
    const trace_campaign *next = trace_campaign_after(s->elections, c->of->node, c->of->ended);
    if (next && (next->term || next->motive != TRACE_MOTIVE_TIMER) &&
        moments_of(&s->index, next->began->seq) == end)
        return false; /* it begins a campaign of another kind, which may win */
    if (end->after.term != c->first->after.term || end->load.stage != c->first->load.stage)
        return false; /* more has changed than the role */
    /* The arrival of a message is routine only under load. */
    return !end->received || end->load.part != LOAD_NONE;
}

/* Gives each failed campaign to its first moment, and a pre-vote perhaps to its last too. */
static void place_failed_campaigns(excerpt *s)
{
    for (const trace_campaign *c = trace_latest_campaign(s->elections); c; c = c->previous) {
        moment *first = moments_of(&s->index, c->began->seq);
        if (!first || !c->ended || c->motive != TRACE_MOTIVE_TIMER ||
            winner_of(s, c->term, c->began))
            continue;
        failed_campaign *failed = sim_arena_take(&s->arena, sizeof *failed);
        *failed = (failed_campaign){c, first, .is_counted = false};
        first->load.campaign = failed;
        moment *end = moments_of(&s->index, c->ended->seq);
        if (end && only_ends_pre_vote(s, failed, end))
            end->load.campaign = failed;
    }
}

/* The campaign whose message the moment receives, or for whose write it has waited; or NULL. */
static failed_campaign *continued_campaign(const excerpt *s, const moment *m)
{
    const trace_event *send = m->received ? m->received->send : m->head.first;
    if (send->kind != SIM_EVENT_SEND || message_look(send) != LOOK_VOTE)
        return NULL;
    const trace_event *request = routine_request_of(s, send);
    const moment *before;
    if (request && request != send) /* an answer may have waited for another write */
        before = moments_of(&s->index, request->seq);
    else if (m->received)
        before = m->received->from;
    else
        before = moments_of(&s->index, send->cause);
    return before ? before->load.campaign : NULL;
}

/* ---- which of them are counted ---- */

static bool deposes_leader(const moment *m)
{
    for (const effect *x = m->effects; x; x = x->next)
        if (x->e->kind == SIM_EVENT_ROLE && x->e->as->role.from == SIM_LEADER)
            return true;
    return false;
}

/* A campaign that begins between a drawn request for a vote and its answer is drawn too.  It
 * may have split the vote, and a band for it would part the arrows. */
static void show_rivals(const excerpt *s, const moment *m)
{
    const message *x = m->received;
    if (!x || !message_answers(x) || message_look(x->send) != LOOK_VOTE || m->load.is_late ||
        routine_counts_campaign(m))
        return;
    const trace_campaign *own = trace_campaign_after(s->elections, message_to(x), x->send);
    for (uint64_t seq = own ? own->began->seq + 1 : m->seq; seq < m->seq; seq++) {
        const moment *between = moments_of(&s->index, seq);
        if (between && between->load.campaign && between->load.campaign->first == between)
            between->load.campaign->is_counted = false;
    }
}

/* In a later stage, a campaign is news if it misses another leader or gets a new voter. */
static bool fails_like(const failed_campaign *c, const failed_campaign *example)
{
    return c->first->load.stage == example->first->load.stage ||
           (c->of->missed == example->of->missed && !(c->of->votes & ~example->of->votes));
}

void routine_find_failed_campaigns(excerpt *s)
{
    const failed_campaign *example_pre_vote = NULL;
    const failed_campaign *example_election = NULL;
    place_failed_campaigns(s);
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->kind == MOMENT_LINKS)
            example_pre_vote = example_election = NULL;
        m->load.is_idle |= is_idle_vote(s, m);
        if (!m->load.campaign)
            m->load.campaign = continued_campaign(s, m);
        failed_campaign *c = m->load.campaign;
        if (!c || c == example_election || c == example_pre_vote)
            show_rivals(s, m);
        if (!c)
            continue;
        if (c->first == m) {
            const failed_campaign **example =
                c->of->term ? &example_election : &example_pre_vote;
            if (*example && fails_like(c, *example))
                c->is_counted = true;
            else
                *example = c;
        }
        if (m->marks || deposes_leader(m)) { /* it has had consequences after all */
            c->is_counted = false;
            m->load.campaign = NULL;
        }
    }
}

/* ---- without a load ---- */

bool routine_has_voting_minority(const excerpt *s)
{
    size_t grants = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        const bool receives_grant = m->kind == MOMENT_NODE && m->received &&
                                    trace_envelope_of(m->received->send)->answer == TRACE_YES;
        if (receives_grant && m->load.campaign && m->load.campaign->is_counted)
            grants++;
    }
    return grants >= GRANTS_MIN;
}

void routine_fold_minority(const excerpt *s)
{
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->load.part == LOAD_NONE && routine_counts_campaign(m))
            m->load.part = LOAD_ROUTINE;
    }
    /* A folded win would get lost among these bands.  A failure chooses its own wins. */
    if (s->focus.distance)
        return;
    for (const trace_office *o = trace_latest_office(s->elections); o; o = o->previous) {
        moment *win = moments_of(&s->index, o->began->seq);
        if (win)
            win->load.part = LOAD_KEPT;
    }
}
