/* test_model_elections.c - the account of elections against the simulator, in random runs.
 *
 * The account reads none of the built-in core's words for its decisions, so these are an
 * independent witness: of why it campaigns, refuses a vote or steps down.  The simulator also
 * names the votes of each winner, and the step that has set each timer. */
#include "scenarios/run/test/random_runs.h"
#include "traces/causes/dependencies.h"
#include "traces/model/elections/quiet_timers.h"
#include "traces/model/majorities.h"

enum { RUNS = 1000, COMMANDS = 16 };

/* clang-format off */
static const char *const options[] = {
    "", "option pre_vote on", "option check_quorum on",
    "option check_quorum on\noption pre_vote on", "option A election_timeout 100ms..120ms"};

static const char *const commands[] = {
    "elect A", "elect A", "timeout A", "timeout A\ntimeout B\nsettle", "campaign A", "settle",
    "deliver", "deliver\ndeliver", "drop", "duplicate", "advance 20ms", "advance 200ms",
    "advance 700ms", "advance 700ms", "propose leader \"add 1\"\nsettle", "step_down leader",
    "transfer leader -> A\nsettle", "isolate A", "isolate leader", "cut A -> B", "cut A <-> B",
    "cut B C -> A", "heal", "heal", "hold A -> B", "release all <-> all", "hold disk A",
    "release disk A B C", "crash A", "shutdown A", "restart all", "pause A", "resume all",
    "remove A\nsettle", "add A\nsettle", "reconfigure A B by hand\nsettle", "leave",
    "fail app leader\npropose leader \"add 2\"\nsettle",
};

/* Each of these keeps some follower from hearing n1. */
static const char *const silencers[] = {
    "crash n1", "shutdown n1", "pause n1", "isolate A", "cut n1 -> n2", "hold n1 -> n3",
    "hold AppendEntries", "link n1 -> n2 loss 100%", "link n1 -> n3 latency 2s", "skew n2 +1s",
    "partition A | B C", "step_down n1",
};
/* clang-format on */

static struct {
    uint64_t ends[TRACE_OFFICE_UNEXPLAINED + 1], motives[TRACE_MOTIVE_TRANSFER + 1];
    uint64_t objections[TRACE_OBJECTION_LEADER + 1], quiet[TRACE_QUIET_UNEXPLAINED + 1];
    uint64_t minorities;
} seen;

typedef struct check {
    const trace *t;
    trace_elections *account;
    const trace_event *e; /* the account has taken it */
    const char *text;
} check;

static void demand(const check *c, bool holds, const char *what)
{
    if (!holds)
        ck_abort_msg("%s, at event %llu in\n%s", what, (unsigned long long)c->e->seq, c->text);
}

static bool is(const char *word, const char *other)
{
    return word && strcmp(word, other) == 0;
}

static const trace_node *node_of(const check *c, sim_id id)
{
    uint32_t n;
    return &trace_model_nodes(trace_elections_model(c->account), &n)[id - 1];
}

static void check_step_down(const check *c)
{
    const trace_office *o = trace_elector_of(c->account, c->e->node_id)->office;
    const char *why = c->e->as->role.why;
    demand(c, o && o->ended == c->e, "the office goes on");
    seen.ends[o->end]++;
    if (is(why, "heard a higher term")) {
        demand(c, o->rival && o->rival->term == node_of(c, o->leader)->term, "another origin");
        demand(
            c,
            o->end == TRACE_OFFICE_HIGHER_TERM ||
                (o->end == TRACE_OFFICE_TRANSFER && o->rival->motive == TRACE_MOTIVE_TRANSFER),
            "no higher term");
        return;
    }
    const trace_office_end end = is(why, "heard no majority for an election timeout")
                                     ? TRACE_OFFICE_LOST_QUORUM
                                 : is(why, "it is no voter any more") ? TRACE_OFFICE_REMOVED
                                 : is(why, "its application failed")  ? TRACE_OFFICE_APP_FAILED
                                                                      : TRACE_OFFICE_STEP_DOWN;
    /* A leader whose application fails first tries to hand over.  Meanwhile it may also lose
     * its quorum or its vote, and only its own words tell which of these came first. */
    const bool has_both =
        end == TRACE_OFFICE_APP_FAILED &&
        (o->end == TRACE_OFFICE_LOST_QUORUM || o->end == TRACE_OFFICE_REMOVED);
    demand(c, (o->end == end || has_both) && o->because, why);
}

static void check_crash(const check *c)
{
    const trace_office *o = trace_elector_of(c->account, c->e->node_id)->office;
    demand(c, !o || o->ended, "a node that is down leads");
    if (o && o->ended == c->e) {
        const bool is_clean = is(c->e->as->lifecycle.how, "shutdown");
        demand(c, o->end == (is_clean ? TRACE_OFFICE_SHUTDOWN : TRACE_OFFICE_CRASH), "a stop");
        seen.ends[o->end]++;
    }
}

static void check_victory(const check *c)
{
    const trace_office *o = trace_latest_office(c->account);
    demand(c, o->began == c->e && o->campaign && o->campaign->term == o->term, "no campaign");
    /* A candidate that is being removed votes for itself, but does not count that. */
    const sim_membership *members = &node_of(c, o->leader)->members;
    const sim_set votes = o->campaign->votes & (members->voters | members->outgoing);
    demand(c, votes == trace_quorum(c->t, c->e), "other votes");
}

/* The core changes its role at the first campaign of a series, and says why. */
static void check_motive(const check *c)
{
    const trace_campaign *campaign = trace_elector_of(c->account, c->e->node_id)->campaign;
    const char *why = c->e->as->role.why;
    demand(c, campaign && !campaign->ended, "no campaign");
    if (is(why, "a majority would vote for it"))
        demand(c, campaign->began < campaign->stood, "the pre-vote is another campaign");
    else if (is(why, "election timeout"))
        demand(c,
               campaign->motive == TRACE_MOTIVE_TIMER ||
                   campaign->motive == TRACE_MOTIVE_COMMAND,
               why);
    else if (is(why, "the leader hands over"))
        demand(c, campaign->motive == TRACE_MOTIVE_TRANSFER, why);
    else
        demand(c, campaign->motive == TRACE_MOTIVE_COMMAND, why);
    seen.motives[campaign->motive]++;
}

/* Several objections can be true at once, and the one that the core states counts. */
static void check_refusal(const check *c)
{
    const trace_envelope *m = trace_envelope_of(c->e);
    const trace_call *call = trace_latest_call(trace_elections_calls(c->account), m->head.to,
                                               m->head.from, TRACE_CALL_VOTE);
    while (call && call->reply.send != c->e)
        call = call->previous;
    if (!call || call->is_reply_unpaired)
        return;
    const trace_objection objection = trace_call_objection(c->t, call);
    const char *why = c->e->as->message.why;
    seen.objections[objection]++;
    if (is(why, "it has voted for itself") || is(why, "it has voted for another candidate"))
        demand(c,
               objection == TRACE_OBJECTION_VOTE &&
                   (call->voter.vote == m->head.from) == is(why, "it has voted for itself"),
               why);
    else if (is(why, "its log is more up to date"))
        demand(c, objection == TRACE_OBJECTION_LOG, why);
    if (objection == TRACE_OBJECTION_LEADER)
        demand(c, is(why, "it still hears a leader"), why);
    if (objection == TRACE_OBJECTION_TERM)
        demand(c, is(why, "it is in a later term"), why);
}

/* `elect` fails for a node that the account finds without a majority. */
static void check_majority(const check *c)
{
    const trace_model *m = trace_elections_model(c->account);
    const int node = trace_node_of(c->t, c->e->as->command.on);
    const trace_node *n = node_of(c, (sim_id)(node + 1));
    const sim_set side = trace_model_reachable(m, (sim_id)(node + 1), sim_first_nodes(NODES));
    if (!trace_lacking_quorum(&n->members, side, false).voters)
        return;
    seen.minorities++;
    for (const trace_event *e = c->e;
         e < c->t->events + c->t->events_n && e->line == c->e->line; e++)
        demand(c,
               e->kind != SIM_EVENT_ROLE || e->as->role.to != SIM_LEADER ||
                   e->node_id != node + 1,
               "it is elected without a majority");
}

/* The next firing of a timer has the step that last restarted it as its cause. */
static void check_quiet_timer(const check *c, sim_id node)
{
    const trace_node *n = node_of(c, node);
    if (n->crashed || n->paused || n->role_id != SIM_FOLLOWER)
        return;
    const trace_quiet_timer why = trace_why_timer_is_quiet(c->account, node, 0);
    seen.quiet[why.reason]++;
    demand(c, why.reason != TRACE_QUIET_REFUSALS, "this core's refusals restart no timer");
    for (const trace_event *e = c->e; why.shown && e < c->t->events + c->t->events_n; e++)
        if (e->kind == SIM_EVENT_TIMER && e->node_id == node &&
            e->as->timer.timer == SIM_TIMER_ELECTION) {
            const uint64_t step =
                why.shown->kind == SIM_EVENT_VOTE ? why.shown->cause : why.shown->seq;
            demand(c, e->cause >= step, "it has not restarted the timer");
            return;
        }
}

static void check_event(const check *c, const trace_event *previous_command)
{
    const trace_event *e = c->e;
    const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
    if (e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER)
        check_step_down(c);
    else if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        check_victory(c);
    else if (e->kind == SIM_EVENT_ROLE &&
             (e->as->role.to == SIM_CANDIDATE || e->as->role.to == SIM_PRE_CANDIDATE))
        check_motive(c);
    else if (e->kind == SIM_EVENT_CRASH)
        check_crash(c);
    else if (m && m->reply && m->answer == TRACE_NO && sim_is_about_votes(m->kind))
        check_refusal(c);
    else if (trace_verb(e) == SIM_VERB_ELECT && e->as->command.on)
        check_majority(c);
    for (sim_id id = 1; e->kind == SIM_EVENT_COMMAND &&
                        trace_verb(previous_command) == SIM_VERB_ADVANCE && id <= NODES;
         id++)
        check_quiet_timer(c, id);
}

static void compare_run(uint64_t seed)
{
    sim_text text = {0};
    sim_text_format(&text, "cluster %d\ntolerant\nseed %u\n", NODES, draw(&seed, 1000));
    RANDOM_LINE(&seed, options, &text);
    for (int i = 0; i < COMMANDS; i++)
        RANDOM_LINE(&seed, commands, &text);
    run r = recorded_run(text.at);
    check c = {r.trace, trace_elections_until(r.trace, 0), r.trace->events, text.at};
    for (const trace_event *command = NULL; trace_elections_step(c.account); c.e++) {
        check_event(&c, command);
        command = c.e->kind == SIM_EVENT_COMMAND ? c.e : command;
    }
    trace_elections_free(c.account);
    run_free(&r);
    sim_text_free(&text);
}

/* Without line 5 nobody campaigns again, so the account must lead back to it. */
static void trace_back(uint64_t seed)
{
    sim_text text = {0};
    sim_text_format(&text, "cluster %d\nseed %u\nelect n1\nadvance %ums\n", NODES,
                    draw(&seed, 1000), 10 + draw(&seed, 200));
    RANDOM_LINE(&seed, silencers, &text);
    sim_text_put(&text, "advance 400ms\n");
    run r = recorded_run(text.at);
    check c = {r.trace, trace_elections_until(r.trace, r.trace->events_n), r.trace->events,
               text.at};
    const trace_campaign *second = trace_latest_campaign(c.account);
    while (second->previous && second->previous->previous)
        second = second->previous;
    demand(&c, second->previous && second->motive == TRACE_MOTIVE_TIMER, "no second campaign");
    const trace_event *cause = second->silence.cause == TRACE_SILENCE_NO_OFFICE
                                   ? second->missed->because
                                   : second->silence.fault.set;
    demand(&c, cause && cause->line == 5, "another line is blamed");
    trace_elections_free(c.account);
    run_free(&r);
    sim_text_free(&text);
}

START_TEST(fifty_runs_agree_at_every_event)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS / 20; seed++)
        compare_run(seed);
    ck_assert(seen.ends[TRACE_OFFICE_HIGHER_TERM] && seen.objections[TRACE_OBJECTION_VOTE]);
}
END_TEST

START_TEST(a_thousand_runs_agree_and_show_every_reason)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS; seed++)
        compare_run(seed);
    for (trace_office_end end = TRACE_OFFICE_HIGHER_TERM; end < TRACE_OFFICE_UNEXPLAINED; end++)
        ck_assert_msg(seen.ends[end], "no office ends with %d", (int)end);
    for (trace_motive motive = TRACE_MOTIVE_TIMER; motive <= TRACE_MOTIVE_TRANSFER; motive++)
        ck_assert(seen.motives[motive]);
    for (trace_objection o = TRACE_OBJECTION_LOG; o <= TRACE_OBJECTION_LEADER; o++)
        ck_assert(seen.objections[o]);
    ck_assert(seen.quiet[TRACE_QUIET_LEADER] && seen.quiet[TRACE_QUIET_VOTES] &&
              seen.minorities);
}
END_TEST

START_TEST(a_campaign_leads_back_to_the_only_fault)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS / 10; seed++)
        trace_back(seed);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model elections");
    TCase *c = tcase_create("model elections");
    tcase_add_test(c, fifty_runs_agree_at_every_event);
    tcase_add_test(c, a_campaign_leads_back_to_the_only_fault);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s), a_thousand_runs_agree_and_show_every_reason);
    return suite_main(s);
}
