/* campaigns.c - checks, in a trace, how a candidate begins its campaign, and how it wins.
 *
 * The trace does not show which replies a library has counted, so there are two counts.  To
 * accuse a server of leading without a quorum, we take all votes that it may have (votes_max).
 * To accuse it of staying a candidate, we take only those that it must have (votes_min).
 * review.h defines the words.  A name in capitals is a legal style of
 * tests/engines/styles/style.h. */
#include "sim/base/compare.h"
#include "sim/message_kind.h"
#include "sim/quorum.h"
#include "traces/conduct/review.h"

static bool is_quorum(const trace_node *n, sim_set set)
{
    return sim_is_quorum(set, n->members.voters, n->members.outgoing, /*half=*/false);
}

static void count_vote(server *s, const trace_event *e)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = trace_envelope_of(e);
    /* A library may tell a reply's term by the call that it answers. */
    const uint64_t asked_in = re->request ? trace_envelope_of(re->request)->head.term : 0;
    const uint64_t term = sim_max(asked_in, m->head.term);
    if (term < s->votes_term)
        return;
    if (m->answer == TRACE_NO) {
        /* A library may give up for a higher term, so its votes are no longer certain.  But it
         * may also ignore a late refusal, and win the lower term, so they stay possible. */
        if (term > s->votes_term)
            s->votes_min = 0;
        return;
    }
    if (term > s->votes_term) {
        s->votes_term = term;
        s->votes_min = s->votes_max = 0;
    }
    s->votes_max |= sim_one(m->head.from);
    if (m->answer == TRACE_YES && re->is_awaited && m->head.term == asked_in &&
        !e->as->message.ignored)
        s->votes_min |= sim_one(m->head.from);
}

/* A preset has no votes, and some designs go on leading after a restart
 * (tests/checkers/test_election_designs.py). */
static bool leads_without_election(const review *r, const trace_event *role)
{
    return !role->cause || role->as->role.resumed || role->as->role.from == SIM_LEADER ||
           r->t->header.leader_resumes;
}

static void judge_election(review *r, server *s, const trace_event *e)
{
    assert(e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER);
    const trace_node *n = review_node(r, s->id);
    const uint64_t term = review_term_of_office(s, n);
    /* Only the votes of the newest term are kept.  If that is a later one, they count in the
     * server's favor. */
    const sim_set votes = sim_one(s->id) | (s->votes_term >= term ? s->votes_max : 0);
    if (leads_without_election(r, e) || is_quorum(n, votes | s->unreadable))
        return;
    if (r->changes_members) {
        members_judge_election(r, s, e, votes | s->unreadable);
        return;
    }
    review_accuse(r, s, FIGURE_2_leader_needs_quorum, e,
                  "becomes leader of term %" PRIu64 " with the vote%s of %s, out of %" PRIu32
                  " voters",
                  term, sim_plural(sim_count(votes)), review_names(r, votes),
                  sim_count(n->members.voters));
}

/* The threads of hashicorp/raft may send after their leader has stepped down.  And the votes of
 * a term before votes_term are no longer kept, so it may have won that.  Test:
 * test_rule_excuses.py. */
static bool may_be_of_earlier_office(const server *s, uint64_t term)
{
    return term <= s->led_term || term < s->votes_term;
}

/* The count of Figure 2 does not hold while the members change, or in another design of
 * elections (LEADER_AS_VOTE). */
static bool counts_votes_otherwise(const review *r)
{
    return r->changes_members || r->has_other_votes || r->t->header.leader_resumes;
}

/* A follower may pass on what it has from the leader of its term (relays). */
static bool may_relay(const review *r, const server *s, const trace_envelope *m)
{
    const trace_node *n = review_node(r, s->id);
    const trace_fields f = trace_fields_of(m);
    return m->head.term == n->term && f.commit <= sim_max(n->commit, s->heard_commit) &&
           (f.end <= n->snapshot.index || logs_was_offered(r, s, f.end));
}

/* Only a leader sends AppendEntries.  But a server may show late that it leads, so this asks
 * only whether it can have won the request's term.  Votes of a later term are the matter of
 * may_be_of_earlier_office(). */
static void judge_sender(review *r, server *s, const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    const trace_node *n = review_node(r, s->id);
    const uint64_t term = m->head.term;
    const sim_set votes = sim_one(s->id) | (s->votes_term == term ? s->votes_max : 0);
    if (n->role_id == SIM_LEADER || may_be_of_earlier_office(s, term) ||
        counts_votes_otherwise(r) || !trace_fields_of(m).end || may_relay(r, s, m) ||
        is_quorum(n, votes | s->unreadable))
        return;
    trace_breach *b =
        review_accuse(r, s, FIGURE_2_only_leader_replicates, send,
                      "has not won term %" PRIu64 ", and sends %s AppendEntries of that term",
                      term, r->t->names[m->head.to]);
    breach_set_entries(b, m->head.to, trace_fields_of(m).prev.index + 1,
                       trace_fields_of(m).end);
}

static void on_delivery(server *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc == TRACE_RPC_VOTE && m->reply)
        count_vote(s, e);
    if (m->rpc == TRACE_RPC_PRE_VOTE && m->reply && !is_yes(e))
        s->pre_vote_refusals |= sim_one(m->head.from);
    if (sim_is_request(m->kind, SIM_RPC_TIMEOUT_NOW))
        s->transfer = e;
}

static void on_sent_request(review *r, server *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc == TRACE_RPC_VOTE) {
        s->sent_term = m->head.term;
        if (!s->first_request || trace_envelope_of(s->first_request)->head.term < m->head.term)
            s->first_request = e;
    } else if (m->rpc == TRACE_RPC_APPEND) {
        judge_sender(r, s, e);
    } else if (m->rpc == TRACE_RPC_PRE_VOTE) {
        s->pre_vote_round = s->reaction.input ? s->reaction.input : e;
        s->pre_vote_requests[m->head.to] = e;
        s->pre_votes = s->pre_vote_refusals = 0;
    }
}

static void on_event(review *r, server *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_DELIVER)
        on_delivery(s, e);
    if (e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->reply)
        on_sent_request(r, s, e);
    if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate == s->id)
        s->campaign = s->reaction.is_alone ? s->reaction.input : NULL;
    if (e->kind == SIM_EVENT_RESTART) {
        s->sent_term = s->votes_term = s->votes_min = s->votes_max = 0;
        s->first_request = NULL;
    }
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        judge_election(r, s, e);
}

/* A candidate with its own timers may first ask only as many voters as it needs (habit
 * asks_few).  After a change, it may use other voters than it has shown (MEMBERS_APPLIED).
 * Test: test_rule_excuses.py. */
static bool may_ask_fewer(const review *r)
{
    return r->habits.has_own_clock || r->changes_members;
}

/* A new candidate names its own last entry, votes for itself, and asks every other voter.
 * first: its first RequestVote, or NULL. */
static void judge_requests(review *r, server *s, const trace_node *after,
                           const trace_event *first)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = first ? trace_envelope_of(first) : NULL;
    const trace_fields f = m ? trace_fields_of(m) : (trace_fields){0};
    if (f.has_last && (f.last.index != after->last.index || f.last.term != after->last.term))
        review_accuse(r, s, FIGURE_2_candidate_names_its_log, re->input,
                      "names %s, but its log ends at %s", trace_entry(f.last).text,
                      trace_entry(after->last).text)
            ->is_unsafe &= is_behind(after->last, f.last) && is_behind(re->before.last, f.last);
    if (!re->is_complete || !sim_has(trace_voters(after->members), s->id) ||
        after->term == re->before.term)
        return;
    /* After a failed write, it may give the campaign up without showing that. */
    if (trace_node_of(r->t, after->vote) + 1 != s->id)
        review_accuse(r, s, FIGURE_2_candidate_votes_for_itself, re->input,
                      "campaigns in term %" PRIu64 " without saving a vote for itself",
                      after->term)
            ->is_unsafe &= !has_had_storage_error(s);
    sim_set left_out = trace_voters(after->members) & ~sim_one(s->id);
    for (size_t i = 0; i < re->effects.n; i++)
        if (re->effects.at[i]->kind == SIM_EVENT_SEND)
            left_out &= ~sim_one(trace_envelope_of(re->effects.at[i])->head.to);
    if (left_out && !may_ask_fewer(r)) {
        trace_breach *b = review_accuse(r, s, FIGURE_2_candidate_asks_all, re->input,
                                        "campaigns in term %" PRIu64 ", and does not ask %s",
                                        after->term, review_names(r, left_out));
        b->voters = left_out;
    }
}

/* A candidate may send its requests late, also after a restart (habit goes_on).  Test:
 * test_rule_excuses.py. */
static bool continues_campaign(const server *s)
{
    const reaction *re = &s->reaction;
    if (re->input->kind == SIM_EVENT_RESTART && re->input->delta->vote == s->id)
        return true;
    return re->before.role_id == SIM_CANDIDATE && !is_timer(re->input, SIM_TIMER_ELECTION);
}

/* Whether the server has asked for that term before, and has not become a candidate anew. */
static bool repeats_request(const server *s, const trace_event *request)
{
    const trace_event *role = reaction_effect(&s->reaction, SIM_EVENT_ROLE);
    return request && s->first_request && s->first_request < s->reaction.input &&
           trace_envelope_of(request)->head.term <=
               trace_envelope_of(s->first_request)->head.term &&
           !(role && role->as->role.to == SIM_CANDIDATE);
}

/* A voter that has refused will refuse again, so repeating cannot end a split vote.  It is
 * allowed for a while. */
static void judge_repetition(review *r, server *s, const trace_node *after)
{
    enum { PATIENCE_FACTOR = 3 }; /* a heuristic */
    const reaction *re = &s->reaction;
    const sim_us us = re->input->at_us - s->first_request->at_us;
    if (is_timer(re->input, SIM_TIMER_ELECTION) && after->role_id == SIM_CANDIDATE &&
        after->term == trace_envelope_of(s->first_request)->head.term && !s->has_wrong_clock &&
        !r->habits.has_own_clock && us > PATIENCE_FACTOR * review_patience(r, s))
        review_accuse(r, s, FIGURE_2_campaign_is_repeated, re->input,
                      "still repeats its RequestVote of term %" PRIu64
                      " after %s, and does not raise its term",
                      after->term, review_duration(r, us));
}

static void judge_campaign(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const trace_event *request = reaction_sent(re, TRACE_RPC_VOTE, /*reply=*/false, /*to=*/0);
    if (repeats_request(s, request)) {
        judge_repetition(r, s, after);
        return;
    }
    const bool is_new_campaign = !continues_campaign(s);
    if (request && is_new_campaign && trace_envelope_of(request)->head.term <= re->before.term)
        review_accuse(r, s, FIGURE_2_campaign_raises_term, re->input,
                      "is in term %" PRIu64 ", and campaigns in term %" PRIu64, re->before.term,
                      trace_envelope_of(request)->head.term);
    /* A candidate that sends nothing at all is judged too, for it may have asked nobody. */
    const bool sends_only_other_messages = !request && reaction_effect(re, SIM_EVENT_SEND);
    if (is_new_campaign && after->role_id == SIM_CANDIDATE && !sends_only_other_messages)
        judge_requests(r, s, after, request);
}

/* A library may count by the members that it had when its campaign began (MEMBERS_APPLIED). */
static bool may_count_by_other_members(const server *s)
{
    return !s->campaign || s->membership > s->campaign;
}

/* A sole voter can win, commit and resign in its reaction to one timeout, for example if its
 * application fails.  Test: test_rule_excuses.py. */
static bool has_won_and_resigned(const server *s)
{
    return s->elected && s->elected > s->campaign;
}

/* The server has not become leader.  It must have, if this reaction has given it a vote, be it
 * its own, with which it certainly has a quorum. */
static void judge_count(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const sim_set others = s->votes_term == after->term ? s->votes_min : 0;
    const sim_set votes = others | sim_one(s->id);
    const bool gets_vote = reaction_takes(re, TRACE_RPC_VOTE, /*reply=*/true)
                               ? sim_has(others, re->message->head.from)
                               : s->campaign == re->input;
    if (!gets_vote || may_count_by_other_members(s) || has_won_and_resigned(s) ||
        !is_quorum(after, votes))
        return;
    if (others)
        review_accuse(r, s, FIGURE_2_quorum_elects, re->input,
                      "has the votes of %s in term %" PRIu64 ", and stays candidate",
                      review_names(r, votes), after->term);
    else
        review_accuse(r, s, FIGURE_2_quorum_elects, re->input,
                      "is a majority by itself in term %" PRIu64 ", and stays %s", after->term,
                      after->role);
}

/* The requests of several rounds can wait for one write, and then leave together
 * (WRITES_FIRST).  Only an answer to the latest one must count, while its call is open. */
static bool may_answer_earlier_round(const server *s)
{
    const reaction *re = &s->reaction;
    const sim_id voter = re->message->head.from;
    return !re->request || re->request->seq < s->calls[voter].given_up_at ||
           re->request != s->pre_vote_requests[voter] || re->request < s->pre_vote_round;
}

/* etcd raft counts only the first answer of each node, even if that is the late refusal of an
 * earlier round.  Test: test_rule_excuses.py. */
static bool has_refused_pre_vote(const server *s)
{
    return sim_has(s->pre_vote_refusals, s->reaction.message->head.from);
}

/* A library may put off its campaign until it has applied a change, or until a wake-up.  Test:
 * test_rule_excuses.py. */
static bool may_campaign_later(const review *r)
{
    return r->changes_members || r->habits.has_own_clock;
}

/* With pre-vote (thesis 9.6), a server must start its election once a quorum has granted it a
 * pre-vote. */
static void judge_pre_votes(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    if (!reaction_takes(re, TRACE_RPC_PRE_VOTE, /*reply=*/true) || !is_yes(re->input))
        return;
    if (has_refused_pre_vote(s) || may_answer_earlier_round(s) ||
        re->input->as->message.ignored)
        return;
    s->pre_votes |= sim_one(re->message->head.from) | sim_one(s->id);
    if (!re->effects.n && !may_campaign_later(r) && is_quorum(after, s->pre_votes))
        review_accuse(r, s, FIGURE_2_timeout_starts_election, re->input,
                      "has the pre-votes of %s, and starts no election",
                      review_names(r, s->pre_votes));
}

/* A campaign may go on although a leader is heard if a transfer or a command orders it, also
 * afterwards.  Test: test_rule_excuses.py. */
static bool is_campaign_ordered(const server *s)
{
    assert(s->campaign);
    const bool is_own_idea = is_timer(s->campaign, SIM_TIMER_ELECTION) ||
                             (s->campaign->kind == SIM_EVENT_DELIVER &&
                              trace_envelope_of(s->campaign)->rpc == TRACE_RPC_PRE_VOTE);
    return !is_own_idea || (s->transfer && s->transfer >= s->campaign);
}

/* A candidate need not follow a leader that is not among its voters, or any leader in another
 * design of elections (LEADER_AS_VOTE). */
static bool may_reject_leader(const review *r, const trace_node *after, sim_id leader)
{
    return r->has_other_votes || !sim_has(trace_voters(after->members), leader);
}

static void judge_leader_heard(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = re->message;
    if (m->head.term != after->term || m->head.term != re->before.term || !s->campaign ||
        may_reject_leader(r, after, m->head.from))
        return;
    if (!is_campaign_ordered(s))
        review_accuse(r, s, FIGURE_2_candidate_follows_leader, re->input,
                      "gets %s from %s, the leader of its term %" PRIu64
                      ", and stays candidate",
                      m->type, r->t->names[m->head.from], after->term);
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    const trace_node *after = review_node(r, s->id);
    if (!re->input->cause && re->input->kind != SIM_EVENT_TIMER) /* a preset */
        return;
    judge_campaign(r, s, after);
    if (re->is_complete && after->role_id == SIM_PRE_CANDIDATE)
        judge_pre_votes(r, s, after);
    /* A sole voter that votes for itself at a timeout, and is a follower again at once, has
     * missed its victory just like one that stays a candidate. */
    const bool gives_up_at_once = s->campaign == re->input && after->role_id == SIM_FOLLOWER &&
                                  is_timer(re->input, SIM_TIMER_ELECTION) &&
                                  !r->changes_members;
    if (!re->is_complete || (after->role_id != SIM_CANDIDATE && !gives_up_at_once))
        return;
    judge_count(r, s, after);
    if (reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/false) ||
        reaction_takes(re, TRACE_RPC_SNAPSHOT, /*reply=*/false))
        judge_leader_heard(r, s, after);
}

static uint64_t kinds_read(const review *r)
{
    (void)r;
    return SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(SEND) | SENT_APPENDS | SIM_KIND_BIT(ROLE) |
           SIM_KIND_BIT(VOTE) | SIM_KIND_BIT(RESTART);
}

const subject review_campaigns = {
    .kinds = kinds_read, .event = on_event, .reaction = on_reaction};
