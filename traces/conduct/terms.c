/* terms.c - checks, in a trace, the rules about terms, which hold for every role, and for each
 * message that has_real_term(): a term never falls, is saved before it is sent, and is adopted
 * from a message with a higher one. review.h defines the words. A name in capitals is a legal
 * style of tests/engines/styles/style.h. */
#include "sim/base/compare.h"
#include "sim/checker/rules.h"
#include "traces/conduct/review.h"

/* A pre-vote carries a term that nobody is in yet, and other types need not carry any. */
static bool has_real_term(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_APPEND ||
           m->rpc == TRACE_RPC_SNAPSHOT;
}

/* Even an unreadable message cannot acknowledge an entry that does not exist yet.  Either node
 * may show its log late, so the longer one counts. */
static void note_unreadable(const review *r, server *s, sim_id sender)
{
    const uint64_t last =
        sim_max(review_node(r, s->id)->last.index, review_node(r, sender)->last.index);
    s->unreadable |= sim_one(sender);
    s->unreadable_up_to[sender] = sim_max(s->unreadable_up_to[sender], last);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_DELIVER) {
        const trace_envelope *m = trace_envelope_of(e);
        s->heard_term = sim_max(s->heard_term, m->head.term);
        if (m->kind.rpc == SIM_RPC_OTHER && m->head.from)
            note_unreadable(r, s, m->head.from);
    }
    if (e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER)
        s->led_term = s->reaction.before.term;
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        s->sent_term_max = sim_max(s->sent_term_max, review_node(r, s->id)->term);
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc != TRACE_RPC_PRE_VOTE)
        s->sent_term_max = sim_max(s->sent_term_max, trace_envelope_of(e)->head.term);
    if (e->kind != SIM_EVENT_TERM)
        return;
    const bool falls = e->as->term.to < e->as->term.from;
    if (falls && review_shows_what_was_saved(r, s) && s->term_step)
        review_accuse(r, s, FIGURE_2_term_is_saved, s->term_step,
                      "enters term %" PRIu64 ", and later restarts in term %" PRIu64
                      ": term %" PRIu64 " was never saved, or is not restored",
                      e->as->term.from, e->as->term.to, e->as->term.from);
    else if (falls)
        review_accuse(r, s, FIGURE_2_term_never_falls, e,
                      "goes from term %" PRIu64 " back to term %" PRIu64, e->as->term.from,
                      e->as->term.to)
            ->is_unsafe &= s->sent_term_max > e->as->term.to;
    s->term_step = e->cause ? e : NULL; /* a preset is no step */
}

/* For a message with a real term: the role that sends its kind of request. */
static sim_role role_that_asks(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_VOTE ? SIM_CANDIDATE : SIM_LEADER;
}

/* A server may ignore a node that is not among its voters, a candidate while it believes in a
 * leader, a reply that it no longer waits for, and whatever it reports as ignored. Some
 * libraries look at a heartbeat's reply only to renew their lease. Test: random runs of the
 * core. */
static bool must_heed_term(const reaction *re)
{
    const trace_envelope *m = re->message;
    if (re->input->as->message.ignored || !sim_has(certain_voters(re), m->head.from))
        return false;
    if (!m->reply)
        return m->rpc != TRACE_RPC_VOTE || !re->may_guard;
    return re->is_awaited && !trace_event_fields(re->request).is_bare &&
           re->before.role_id == role_that_asks(m);
}

/* Whether the run's violation is that the server still leads after this input.  That needs no
 * complete reaction, and may end the run before the term is saved. */
static bool leads_by_verdict(const review *r, const reaction *re)
{
    return r->verdict == RULE_leads_without_majority && re->before.role_id == SIM_LEADER &&
           re->input == review_fact(r, 1);
}

/* The message has a higher term than the server.  A term shows only when it is saved or sent,
 * and saving may wait until the server acts.  So only its role or its reply can accuse it. */
static void judge_higher_term(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = re->message;
    assert(m->head.term > re->before.term);
    const trace_event *reply = reaction_reply(re);
    const bool has_role = after->role_id == SIM_LEADER || after->role_id == SIM_CANDIDATE;
    /* A server that is beyond the message's term may have begun a campaign of its own. */
    const bool adopts_term = after->term == m->head.term;
    const bool wrongly_ignores_term = after->term < m->head.term && must_heed_term(re);
    const bool is_final = re->is_complete || leads_by_verdict(r, re);
    if (is_final && has_role && (adopts_term || wrongly_ignores_term))
        review_accuse(r, s, FIGURE_2_higher_term_is_adopted, re->input,
                      "gets %s of term %" PRIu64 " in term %" PRIu64 ", and stays %s", m->type,
                      m->head.term, re->before.term, after->role);
    else if (wrongly_ignores_term && reply &&
             trace_envelope_of(reply)->head.term < m->head.term)
        review_accuse(r, s, FIGURE_2_higher_term_is_adopted, re->input,
                      "gets %s of term %" PRIu64 ", and stays in term %" PRIu64, m->type,
                      m->head.term, after->term);
}

/* A server may also resign for its removal, for its own timer, for a term that it saves only
 * later (LATE_SAVE), or by another design of elections (LEADER_AS_VOTE). */
static bool has_other_reason_to_resign(const review *r, const server *s, uint64_t term)
{
    return r->has_other_votes || r->changes_members || r->habits.has_own_clock ||
           s->heard_term > term;
}

/* Whether a message can be a reason to become a follower without a new term.  This is a
 * heuristic.  Test: random runs of the core. */
static bool may_resign_on_message(const reaction *re)
{
    const trace_envelope *m = re->message;
    const bool sends = reaction_effect(re, SIM_EVENT_SEND);
    const bool is_current = m->head.term >= re->before.term;
    if (m->reply) {
        /* A leader that sends a last message may have completed its removal or a transfer.  A
         * candidate may give up when voters refuse. */
        return sends || (is_current && m->answer != TRACE_YES);
    }
    /* A server that sends nothing may have resigned for a reason of its own, such as a lease
     * that has run out.  And a leader's request ends a campaign. */
    return !sends || (is_current && m->rpc != TRACE_RPC_VOTE);
}

static void judge_lost_role(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = re->message;
    const sim_role role = re->before.role_id;
    const bool resigns =
        after->role_id == SIM_FOLLOWER && (role == SIM_LEADER || role == SIM_CANDIDATE);
    if (!resigns || after->term != re->before.term ||
        has_other_reason_to_resign(r, s, after->term))
        return;
    if (!may_resign_on_message(re))
        review_accuse(r, s, FIGURE_2_role_is_kept, re->input,
                      "is %s in term %" PRIu64
                      ", and becomes a follower on %s of term %" PRIu64,
                      re->before.role, after->term, m->type, m->head.term);
}

/* Whether this send is the run's violation, which ends the run before the reaction is complete.
 */
static bool is_unsaved_by_verdict(const review *r, const trace_event *send)
{
    return r->verdict == RULE_tells_unsaved_term && send == review_fact(r, 1);
}

/* The threads of hashicorp/raft may still send the requests of an earlier leadership.  Test:
 * test_rule_excuses.py. */
static bool is_of_earlier_office(const server *s, const trace_envelope *m)
{
    return !m->reply && s->led_term && m->head.term <= s->led_term;
}

/* A server may save a term later than it has heard of it, or has asked for votes in it
 * (LATE_SAVE). */
static bool has_source(const server *s, uint64_t term)
{
    return term <= s->heard_term || term <= s->sent_term;
}

/* A server may answer in the request's term, and then begin a campaign that has waited for this
 * request, as openraft does in a transfer.  Test: test_rule_excuses.py. */
static bool may_precede_campaign(const server *s, const trace_envelope *m)
{
    const reaction *re = &s->reaction;
    const trace_event *vote = reaction_effect(re, SIM_EVENT_VOTE);
    if (!m->reply || !vote || vote->as->vote.candidate != s->id)
        return false;
    return m->head.term >= re->before.term && m->head.term >= re->message->head.term;
}

/* A refusal promises nothing.  A request may leave while its term is written, and the server
 * may then stop because that write has failed. */
static bool needs_saved_term(const server *s, const trace_event *send)
{
    return trace_envelope_of(send)->reply ? is_yes(send) : !has_had_storage_error(s);
}

/* The term of a message must be saved, and must not be lower than the server's. */
static void judge_sent_term(review *r, server *s, const trace_node *after,
                            const trace_event *send)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = trace_envelope_of(send);
    /* Any other message may have been made in an earlier term, and have waited. */
    const bool is_current =
        m->reply ? send == reaction_reply(re) : after->role_id == role_that_asks(m);
    if (m->head.term > s->saved_term && (re->is_complete || is_unsaved_by_verdict(r, send)))
        review_accuse(r, s, FIGURE_2_term_is_saved, re->input,
                      "sends %s in term %" PRIu64 ", but has saved only term %" PRIu64, m->type,
                      m->head.term, s->saved_term)
            ->is_unsafe &= needs_saved_term(s, send);
    else if (m->head.term < after->term && is_current && !is_of_earlier_office(s, m) &&
             !may_precede_campaign(s, m))
        review_accuse(r, s, FIGURE_2_message_has_current_term, re->input,
                      "is in term %" PRIu64 ", but its %s says term %" PRIu64, after->term,
                      m->type, m->head.term);
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    const trace_node *after = review_node(r, s->id);
    if (re->message && has_real_term(re->message)) {
        if (re->message->head.term > re->before.term)
            judge_higher_term(r, s, after);
        judge_lost_role(r, s, after);
        if (after->term > re->before.term && after->role_id == SIM_FOLLOWER &&
            !has_source(s, after->term))
            review_accuse(r, s, FIGURE_2_term_has_a_source, re->input,
                          "gets %s of term %" PRIu64 ", and enters term %" PRIu64,
                          re->message->type, re->message->head.term, after->term);
    }
    for (size_t i = 0; i < re->effects.n; i++)
        if (re->effects.at[i]->kind == SIM_EVENT_SEND &&
            has_real_term(trace_envelope_of(re->effects.at[i])))
            judge_sent_term(r, s, after, re->effects.at[i]);
}

static uint64_t kinds_read(const review *r)
{
    (void)r;
    return ALL_DELIVERIES | ALL_SENDS | SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(TERM);
}

const subject review_terms = {.kinds = kinds_read, .event = on_event, .reaction = on_reaction};
