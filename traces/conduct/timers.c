/* timers.c - the rules about the election timer.
 *
 * A trace does not show that a timer is set.  It shows when one expires, and its cause is the
 * step that set it.  So a timer that was not restarted is found when it starts an election too
 * early, and one that was never set is found when the election does not come. */
#include "traces/conduct/review.h"
#include "traces/model/event_times.h"

static void wait_anew(server *s, const trace_event *step)
{
    s->election = (duty){.step = step, .since_us = s->free_us};
    s->ignored_timer = NULL;
}

static bool may_be_from_leader(const review *r, const server *s, const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_OTHER || (!m->reply && m->rpc >= TRACE_RPC_APPEND &&
                                         m->head.term >= review_node(r, s->id)->term);
}

/* Libraries put off a campaign while a change or a snapshot is not applied yet.  Test: random
 * runs of the core. */
static bool must_campaign(const review *r, const server *s)
{
    const trace_node *n = review_node(r, s->id);
    return n->role_id != SIM_LEADER && sim_has(n->members.voters, s->id) &&
           !r->changes_members && !s->has_wrong_clock &&
           !trace_model_fault(r->model, TRACE_FAULT_DISK_FULL, s->id, 0);
}

/* A candidate that cannot win could keep the others waiting in this way.  A refusal that raises
 * the term is no such case, because wait_anew() has taken it. */
static void judge_late_timer(review *r, server *s, const trace_event *timer)
{
    const trace_event *cause = trace_event_numbered(r->t, timer->cause);
    const trace_event *since = s->election.step;
    if (!cause || cause->kind != SIM_EVENT_DELIVER || !since || cause <= since ||
        r->habits.has_own_clock || !must_campaign(r, s))
        return;
    const trace_envelope *m = trace_envelope_of(cause);
    if (m->rpc == TRACE_RPC_VOTE && !m->reply && s->boot < since &&
        timer->at_us - since->at_us > review_timeout(r, s).high &&
        timer->at_us - cause->at_us <= review_timeout(r, s).high)
        review_accuse(r, s, FIGURE_2_timeout_starts_election, cause,
                      "refuses %s its vote, but starts its election timer anew",
                      r->t->names[m->head.from]);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    const bool hears =
        e->kind == SIM_EVENT_DELIVER && may_be_from_leader(r, s, trace_envelope_of(e));
    const bool resigns = e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER;
    const bool speaks =
        e->kind == SIM_EVENT_SEND && (!trace_envelope_of(e)->reply || is_yes(e));
    if (is_timer(e, SIM_TIMER_ELECTION))
        judge_late_timer(r, s, e);
    if (hears || resigns)
        s->contact = e;
    if (hears || speaks || e->kind == SIM_EVENT_RESUME ||
        e->delta->changed & (SIM_STATE_ROLE | SIM_STATE_TERM | SIM_STATE_VOTE))
        wait_anew(s, s->reaction.input ? s->reaction.input : e);
}

/* A library may let its timer run, and look at its last contact when it expires, as
 * hashicorp/raft does.  One with its own timers may campaign in a later wake-up.  Test:
 * test_rule_excuses.py. */
static bool may_wait_on(const review *r, const server *s, sim_us waited_us)
{
    return r->habits.has_own_clock || (s->contact && waited_us < review_timeout(r, s).high);
}

static void judge_idle_timer(review *r, server *s)
{
    const trace_event *timer = s->reaction.input;
    assert(is_timer(timer, SIM_TIMER_ELECTION));
    const sim_us waited_us = timer->at_us - (s->election.step ? s->election.step->at_us : 0);
    if (timer->as->timer.ignored || waited_us < review_timeout(r, s).low ||
        !must_campaign(r, s))
        return;
    if (!s->ignored_timer)
        s->ignored_timer = timer;
    if (!may_wait_on(r, s, waited_us)) {
        s->election.is_reported = true;
        review_accuse(r, s, FIGURE_2_timeout_starts_election, timer,
                      "starts no election when its timer expires");
    }
}

/* A timer may fire early if a command of the scenario sets it, or changes the clock.  Test:
 * test_a_long_list_of_broken_rules_is_visibly_shortened. */
static bool is_timer_forced(const review *r, const server *s, const trace_event *timer)
{
    const trace_event *cause = trace_event_numbered(r->t, timer->cause);
    return s->has_wrong_clock || (cause && cause->kind == SIM_EVENT_COMMAND);
}

static void judge_early_timer(review *r, server *s)
{
    const trace_event *timer = s->reaction.input;
    const event_list *restarts = &s->timer_restarts;
    size_t first = restarts->n;
    while (first && restarts->at[first - 1]->seq > timer->cause)
        first--;
    if (first == restarts->n || is_timer_forced(r, s, timer))
        return;
    const trace_event *last = restarts->at[restarts->n - 1];
    const trace_rpc rpc = trace_envelope_of(last)->rpc;
    if (timer->at_us - last->at_us >= review_timeout(r, s).low)
        return;
    while (trace_envelope_of(restarts->at[first])->rpc != rpc)
        first++;
    review_accuse(r, s,
                  rpc == TRACE_RPC_VOTE ? FIGURE_2_vote_restarts_timer
                                        : FIGURE_2_leader_restarts_timer,
                  restarts->at[first], "lets its timer run on, and campaigns only %s after %s",
                  review_duration(r, timer->at_us - last->at_us),
                  rpc == TRACE_RPC_VOTE ? "it has voted" : "it has heard its leader");
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    const bool is_request =
        reaction_takes(re, TRACE_RPC_APPEND, false) ||
        (reaction_takes(re, TRACE_RPC_VOTE, false) && reaction_effect(re, SIM_EVENT_VOTE));
    if (is_request && is_yes(reaction_reply(re)) && re->message->head.term >= re->before.term)
        event_list_add(&s->timer_restarts, re->input);
    if (!is_timer(re->input, SIM_TIMER_ELECTION))
        return;
    if (reaction_sent(re, TRACE_RPC_VOTE, false, 0) ||
        reaction_sent(re, TRACE_RPC_PRE_VOTE, false, 0))
        judge_early_timer(r, s);
    else if (re->is_complete && !re->effects.n)
        judge_idle_timer(r, s);
}

/* An engine may ignore its election timer if it states a reason.  Test: test_rule_excuses.py.
 */
static bool has_declined_election(const server *s)
{
    assert(!s->ignored_timer);
    return s->timer > s->election.step && is_timer(s->timer, SIM_TIMER_ELECTION);
}

static void on_time(review *r, server *s)
{
    if (!s->election.step) /* its first boot has no event */
        s->election.step = r->command;
    if (!must_campaign(r, s))
        s->election.since_us = s->free_us;
    /* Libraries double their timeouts, or wait longer after a lost election. */
    if (!duty_expires(&s->election, s, 3 * review_patience(r, s)))
        return;
    const char *waited = review_duration(r, 3 * review_patience(r, s));
    const trace_node *n = review_node(r, s->id);
    if (s->ignored_timer)
        review_accuse(r, s, FIGURE_2_timeout_starts_election, s->ignored_timer,
                      "starts no election when its timer expires, nor in %s without a leader",
                      waited);
    else if (has_declined_election(s))
        return;
    else if (n->role_id == SIM_CANDIDATE || n->role_id == SIM_PRE_CANDIDATE)
        review_accuse(r, s, FIGURE_2_campaign_is_repeated, s->election.step,
                      "campaigns here, and its election timer does not expire in the next %s",
                      waited);
    else
        review_accuse(
            r, s, FIGURE_2_timeout_starts_election, s->election.step,
            "hears no leader for %s from here on, and its election timer never expires",
            waited);
}

static uint64_t kinds_read(const review *r)
{
    return r->only_safety ? 0 : ALL_KINDS;
}

const subject review_timers = {
    .kinds = kinds_read, .event = on_event, .reaction = on_reaction, .time = on_time};
