/* votes.c - checks, in a trace, what a server does when it is asked for a vote or a pre-vote.
 *
 * A wrong grant is plain to see.  A refusal has more excuses, above all that a server may
 * "guard" its leader: it turns candidates away while it believes that one leads (thesis 4.2.3).
 * review.h defines the other words.  A name in capitals is a legal style of
 * tests/engines/styles/style.h. */
#include "sim/base/compare.h"
#include "traces/conduct/review.h"

static sim_id vote_of(const review *r, const trace_node *n)
{
    return (sim_id)(trace_node_of(r->t, n->vote) + 1);
}

/* The latest of the server's boot, its own step-down as leader, and the arrival of a message
 * that may be a leader's; or NULL. */
static const trace_event *start_of_guard(const server *s)
{
    return s->contact > s->boot ? s->contact : s->boot;
}

/* Whether the server may guard a leader when this RequestVote arrives.  Test: random runs of
 * etcd raft. */
static bool may_guard_at_delivery(const review *r, const server *s, const trace_event *e)
{
    /* Libraries that count ticks or use a flag guard for as long as they know a leader.  One
     * that a server has learned of after a write shows only with its next input. */
    const trace_node *n = review_node(r, s->id);
    const bool shows_leader = e->delta->changed & SIM_STATE_LEADER && e->delta->leader;
    if (*n->leader || shows_leader || n->role_id == SIM_LEADER)
        return true;
    /* Others guard for an election timeout, which we can measure only on a clock that we know.
     */
    if (s->has_wrong_clock || r->habits.has_own_clock)
        return true;
    const trace_event *since = start_of_guard(s);
    if (!since)
        return e->at_us < review_timeout(r, s).low; /* from the start of the run */
    return e->at_us - since->at_us <= review_timeout(r, s).high;
}

/* The request may have come in any earlier step, or in a message that the trace cannot read
 * (LATE_SAVE, OPAQUE_MESSAGES). */
static bool may_have_asked(const server *s, sim_id candidate, uint64_t term)
{
    return s->asked_in[candidate] >= term || sim_has(s->unreadable, candidate);
}

/* A vote "binds" from when the server sends it or counts it.  Until then it is only a value in
 * the store, such as the vote of the term before while term and vote are two writes
 * (split_save). The vote of a preset counts as sent. */
static bool is_bound(const server *s, sim_id candidate, uint64_t term)
{
    return s->bound_vote == candidate && s->bound_term == term;
}

static void bind_vote(server *s, sim_id candidate, uint64_t term)
{
    if (term < s->bound_term)
        return;
    s->bound_vote = candidate;
    s->bound_term = term;
}

static void accuse_of_changed_vote(review *r, server *s, const trace_event *e, sim_id earlier)
{
    const sim_id candidate = e->as->vote.candidate;
    if (candidate)
        review_accuse(r, s, FIGURE_2_vote_is_kept, e,
                      "has voted for %s in term %" PRIu64 ", and now votes for %s",
                      r->t->names[earlier], e->as->vote.term, r->t->names[candidate]);
    else
        review_accuse(r, s, FIGURE_2_vote_is_kept, e,
                      "forgets its vote for %s in term %" PRIu64, r->t->names[earlier],
                      e->as->vote.term);
}

/* The server sends or counts this vote.  That may have waited for a write, while the server has
 * dropped the vote. */
static void use_vote(review *r, server *s, sim_id candidate, uint64_t term)
{
    const trace_node *n = review_node(r, s->id);
    if (s->dropped_vote && s->dropped_for == candidate &&
        s->dropped_vote->as->vote.term == term && n->term == term &&
        vote_of(r, n) != candidate) {
        accuse_of_changed_vote(r, s, s->dropped_vote, candidate);
        s->dropped_vote = NULL;
    }
    bind_vote(s, candidate, term);
}

/* Whether the same call changes the vote again. */
static bool only_passes_through(const review *r, const trace_event *vote)
{
    for (const trace_event *e = vote + 1; e < r->end && e->at_us == vote->at_us; e++) {
        if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_COMMAND)
            break;
        if (e->kind == SIM_EVENT_VOTE && e->cause == vote->cause)
            return true;
    }
    return false;
}

static void judge_new_vote(review *r, server *s, const trace_event *e)
{
    assert(e->kind == SIM_EVENT_VOTE && !r->has_other_votes);
    const trace_node *n = review_node(r, s->id);
    const sim_id candidate = e->as->vote.candidate;
    const uint64_t term = e->as->vote.term;
    const sim_id earlier = *n->vote && term == n->term ? vote_of(r, n) : 0;
    if (earlier && is_bound(s, earlier, term)) {
        accuse_of_changed_vote(r, s, e, earlier);
    } else if (earlier) {
        s->dropped_vote = e;
        s->dropped_for = earlier;
    } else if (candidate && candidate != s->id && !may_have_asked(s, candidate, term) &&
               !only_passes_through(r, e)) {
        review_accuse(r, s, FIGURE_2_new_term_has_no_vote, e,
                      "has a vote for %s in term %" PRIu64 ", in which %s has not asked for it",
                      r->t->names[candidate], term, r->t->names[candidate]);
    }
}

static void follow_used_votes(review *r, server *s, const trace_event *e)
{
    const trace_node *n = review_node(r, s->id);
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        use_vote(r, s, s->id, n->term);
    if (e->kind == SIM_EVENT_VOTE && !e->cause)
        bind_vote(s, e->as->vote.candidate, e->as->vote.term);
    if (e->kind != SIM_EVENT_SEND)
        return;
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc == TRACE_RPC_VOTE && !m->reply)
        use_vote(r, s, s->id, m->head.term);
    else if (m->rpc == TRACE_RPC_VOTE && m->answer != TRACE_NO)
        use_vote(r, s, m->head.to, m->head.term);
    else if (m->kind.rpc == SIM_RPC_OTHER && *n->vote) /* it may mean anything */
        bind_vote(s, vote_of(r, n), n->term);
}

static void judge_sent_vote(review *r, server *s, const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    const bool is_saved =
        s->saved_term > m->head.term || (s->saved_term == m->head.term && s->saved_vote);
    if (!is_saved && !review_write_completes(r, s, send))
        review_accuse(r, s, FIGURE_2_vote_is_saved, send,
                      "grants its vote to %s in term %" PRIu64
                      ", and its disk does not have it",
                      r->t->names[m->head.to], m->head.term);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    const trace_envelope *m = sim_event_is_message(e->kind) ? trace_envelope_of(e) : NULL;
    if (e->kind == SIM_EVENT_DELIVER && m->rpc == TRACE_RPC_VOTE && !m->reply) {
        const trace_node *n = review_node(r, s->id);
        s->reaction.may_guard = !r->only_safety && may_guard_at_delivery(r, s, e);
        s->reaction.was_vote_bound = is_bound(s, vote_of(r, n), n->term);
        if (m->head.term > s->asked_in[m->head.from])
            s->asked_in[m->head.from] = m->head.term;
    }
    if (e->kind == SIM_EVENT_DELIVER)
        s->reaction.is_term_new = m->head.term > r->highest_term;
    if (e->kind == SIM_EVENT_SEND && m->rpc == TRACE_RPC_PRE_VOTE && !m->reply)
        r->pre_votes_name_next_term |= m->head.term > review_node(r, s->id)->term;
    if (r->has_other_votes)
        return;
    follow_used_votes(r, s, e);
    if (e->kind == SIM_EVENT_VOTE && e->cause)
        judge_new_vote(r, s, e);
    if (e->kind == SIM_EVENT_SEND && m->rpc == TRACE_RPC_VOTE && m->reply && is_yes(e))
        judge_sent_vote(r, s, e);
}

/* A node that truncates its log in this step may have compared the shorter one. */
static bool is_behind_voter(const review *r, const server *s, sim_entry_id log)
{
    return is_behind(log, s->reaction.before.last) &&
           is_behind(log, review_node(r, s->id)->last);
}

/* A server may answer any request with its present term and vote (answers_from_state). */
static bool repeats_own_vote(const review *r, const server *s)
{
    const reaction *re = &s->reaction;
    const trace_event *reply = reaction_reply(re);
    return reply && trace_envelope_of(reply)->head.term == re->before.term &&
           vote_of(r, &re->before) == re->message->head.from;
}

/* earlier_vote: the one that the server had given in the request's term, or 0. */
static void judge_grant(review *r, server *s, sim_id earlier_vote)
{
    const reaction *re = &s->reaction;
    const sim_message *m = &re->message->head;
    const char *candidate = r->t->names[m->from];
    const trace_fields f = trace_fields_of(re->message);
    if (m->term < re->before.term && repeats_own_vote(r, s))
        return;
    if (m->term < re->before.term)
        review_accuse(r, s, FIGURE_2_stale_candidate_is_refused, re->input,
                      "is in term %" PRIu64
                      ", and grants %s a vote that it asked for in term %" PRIu64,
                      re->before.term, candidate, m->term)
            ->whose = m->from;
    else if (earlier_vote && earlier_vote != m->from && re->was_vote_bound)
        review_accuse(r, s, FIGURE_2_second_candidate_is_refused, re->input,
                      "has voted for %s in term %" PRIu64 ", and grants its vote to %s, too",
                      re->before.vote, m->term, candidate);
    else if (!earlier_vote && f.has_last && is_behind_voter(r, s, f.last))
        review_accuse(r, s, FIGURE_2_outdated_log_is_refused, re->input,
                      "votes for %s, whose log ends at %s, although its own ends at %s",
                      candidate, trace_entry(f.last).text, trace_entry(re->before.last).text)
            ->whose = m->from;
}

/* The server owed its vote, and has not granted it.  reply: NULL if it has sent none. */
static void judge_refusal(review *r, server *s, const trace_event *reply)
{
    const reaction *re = &s->reaction;
    const sim_message *m = &re->message->head;
    const trace_fields f = trace_fields_of(re->message);
    const trace_node *after = review_node(r, s->id);
    /* A candidate has voted for itself, whether or not it has saved that. */
    const bool is_rival = after->role_id == SIM_CANDIDATE || after->role_id == SIM_LEADER;
    const sim_id vote = is_rival ? s->id : vote_of(r, after);
    /* A vote for another that it has carried into the term is the matter of judge_new_vote().
     */
    const bool is_free = !vote || vote == m->from;
    trace_breach *b = NULL;
    if (!reply && re->is_complete && !reaction_effect(re, SIM_EVENT_SEND))
        b = review_accuse(r, s, FIGURE_2_request_is_answered, re->input,
                          "does not answer the RequestVote of %s in term %" PRIu64,
                          r->t->names[m->from], m->term);
    else if (is_refusal_without_reason(reply) && is_free)
        b = review_accuse(r, s, FIGURE_2_vote_is_granted, re->input,
                          "refuses %s in term %" PRIu64
                          ", although it has voted for no other, and "
                          "the candidate's %s is not behind its own %s",
                          r->t->names[m->from], m->term, trace_entry(f.last).text,
                          trace_entry(re->before.last).text);
    if (!b)
        return;
    b->topic = TRACE_TOPIC_NO_BALLOT;
    b->whose = m->from;
    b->voters = sim_one(s->id);
}

/* A server may refuse a candidate that is no voter, and need not vote if it is none itself.  It
 * may show its members only in this step
 * (test_a_node_may_refuse_for_a_state_that_it_reports_only_in_that_step). */
static bool either_may_be_no_voter(const server *s)
{
    const sim_set both = sim_one(s->id) | sim_one(s->reaction.message->head.from);
    return (certain_voters(&s->reaction) & both) != both;
}

/* Whether guarding may explain the refusal of a vote (ALWAYS_GUARDS).  It does not if a server
 * without a known leader has entered the candidate's term, since a guard does not do that. */
static bool may_have_refused_to_guard(const review *r, const server *s)
{
    const reaction *re = &s->reaction;
    const uint64_t term = re->message->head.term;
    const bool enters_term = term > re->before.term && review_node(r, s->id)->term == term;
    const bool has_leader = *re->before.leader || re->before.role_id == SIM_LEADER;
    return re->may_guard && (!enters_term || has_leader);
}

static bool has_log_for_vote(const reaction *re)
{
    const trace_fields f = trace_fields_of(re->message);
    return f.has_last && !is_behind(f.last, re->before.last);
}

static bool owes_vote(const review *r, const server *s, sim_id earlier_vote)
{
    const reaction *re = &s->reaction;
    assert(reaction_takes(re, TRACE_RPC_VOTE, /*reply=*/false));
    const bool is_stale = re->message->head.term < re->before.term || is_of_passed_term(r, s);
    if (is_stale || earlier_vote || !has_log_for_vote(re))
        return false;
    return !may_have_refused_to_guard(r, s) && !either_may_be_no_voter(s) &&
           !re->input->as->message.ignored;
}

/* Unlike may_guard_at_delivery(), this also judges a library with its own clock.  The limit of
 * twice the timeout is a heuristic. */
static bool may_guard_against_pre_vote(const review *r, const server *s)
{
    const reaction *re = &s->reaction;
    const trace_event *since = start_of_guard(s);
    if (*re->before.leader || *review_node(r, s->id)->leader ||
        re->before.role_id == SIM_LEADER)
        return true;
    return s->has_wrong_clock ||
           re->input->at_us - (since ? since->at_us : 0) <= 2 * review_timeout(r, s).high;
}

/* A server may refuse a pre-vote for a term that it is in
 * (test_a_pre_vote_for_a_term_that_has_begun_may_be_refused). */
static bool has_term_begun(const review *r, const server *s)
{
    const reaction *re = &s->reaction;
    const sim_message *m = &re->message->head;
    /* Some libraries name their present term in a PreVote, and not the one that they ask for.
     */
    const bool is_senders_term = !r->pre_votes_name_next_term &&
                                 m->term == review_node(r, m->from)->term &&
                                 r->servers[m->from].term_step < trace_send_of(r->t, re->input);
    const uint64_t wanted_term = is_senders_term ? m->term + 1 : m->term;
    return wanted_term <= review_node(r, s->id)->term;
}

static bool owes_pre_vote(const review *r, const server *s)
{
    assert(reaction_takes(&s->reaction, TRACE_RPC_PRE_VOTE, /*reply=*/false));
    return has_log_for_vote(&s->reaction) && !has_term_begun(r, s) &&
           !may_guard_against_pre_vote(r, s) && !either_may_be_no_voter(s);
}

/* Some libraries send their present term in a PreVote, and the receiver may adopt that one. */
static void judge_pre_vote(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const sim_message *m = &re->message->head;
    const trace_event *reply = reaction_reply(re);
    if (re->is_term_new && after->term == m->term && after->role_id == SIM_FOLLOWER)
        review_accuse(r, s, THESIS_pre_vote_keeps_term, re->input,
                      "enters term %" PRIu64 " on the PreVote of %s, which is not in that term",
                      m->term, r->t->names[m->from]);
    if (!is_refusal_without_reason(reply) || !owes_pre_vote(r, s))
        return;
    trace_breach *b =
        review_accuse(r, s, THESIS_pre_vote_is_granted, re->input,
                      "refuses %s a pre-vote, although it reports no leader, and that node's "
                      "%s is not behind its own %s",
                      r->t->names[m->from], trace_entry(trace_fields_of(re->message).last).text,
                      trace_entry(re->before.last).text);
    b->whose = m->from;
    b->voters = sim_one(s->id);
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    if (r->has_other_votes || !re->message)
        return;
    const trace_node *after = review_node(r, s->id);
    if (re->message->rpc != TRACE_RPC_OTHER && re->message->rpc != TRACE_RPC_PRE_VOTE &&
        after->term > re->before.term && after->term == re->message->head.term &&
        vote_of(r, after) == s->id && re->is_complete)
        review_accuse(r, s, FIGURE_2_new_term_has_no_vote, re->input,
                      "enters term %" PRIu64 " with a vote for itself, without a campaign",
                      after->term);
    if (!r->only_safety && reaction_takes(re, TRACE_RPC_PRE_VOTE, /*reply=*/false))
        judge_pre_vote(r, s, after);
    if (!reaction_takes(re, TRACE_RPC_VOTE, /*reply=*/false))
        return;
    const trace_event *reply = reaction_reply(re);
    const sim_id earlier_vote =
        re->message->head.term == re->before.term ? vote_of(r, &re->before) : 0;
    /* Without a refusal, a grant may be waiting for the disk. */
    const bool has_new_vote = reaction_effect(re, SIM_EVENT_VOTE) &&
                              vote_of(r, after) == re->message->head.from &&
                              after->term == re->message->head.term;
    const bool refuses = reply && trace_envelope_of(reply)->answer == TRACE_NO;
    if (is_yes(reply) || (has_new_vote && !refuses))
        judge_grant(r, s, earlier_vote);
    if (!r->only_safety && !is_yes(reply) && owes_vote(r, s, earlier_vote))
        judge_refusal(r, s, reply);
}

static uint64_t kinds_read(const review *r)
{
    (void)r;
    return SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(SEND) | SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(VOTE);
}

const subject review_votes = {.kinds = kinds_read, .event = on_event, .reaction = on_reaction};
