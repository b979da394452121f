/* trial.c - the steps that the trials of `wavetank check --engine` are made of.
 *
 * A trial drives a small cluster by hand, to see whether an engine's adapter does one thing
 * right.  Its steps are chained with &&, because each returns false at the first thing that is
 * wrong (see trial.h).  The application is a sum: after "add 5" and "add 2" it shows "7". */
#include "tools/wavetank/check/trial.h"
#include "scenarios/search/probes.h"
#include "sim/engines/outside/audit.h"
#include "sim/going_on.h"
#include "sim/message_kind.h"

#include <inttypes.h>
#include <string.h>

/* ---- what is wrong ----------------------------------------------------------------------- */

bool trial_expect(trial *a, bool good, const char *format, ...)
{
    const sim_violation_info *v = a->t ? sim_violation(a->t) : NULL;
    if (good && !v)
        return true;
    if (a->wrong.len) /* the rest comes of it */
        return false;
    if (v && sim_failure(a->t)) {
        sim_text_put(&a->wrong, sim_failure(a->t));
    } else if (v) {
        a->breaks_rule = true;
        a->session->has_waivable_violation |= check_waiver_of(check_rule_named(v->rule)) != 0;
        sim_text_format(&a->wrong, "%s is violated (%s): %s; %s", v->invariant, v->cite, v->one,
                        v->other);
        if (v->detail && *v->detail)
            sim_text_format(&a->wrong, ": %.*s", (int)strcspn(v->detail, "\n"), v->detail);
    } else {
        SIM_TEXT_FORMAT_REST(&a->wrong, format);
    }
    return false;
}

bool trial_line(trial *a, bool good, const char *format, ...)
{
    if (good || a->wrong.len || sim_violation(a->t))
        return good;
    SIM_TEXT_FORMAT_REST(&a->script, format);
    sim_text_char(&a->script, '\n');
    a->script_fails = true;
    return false;
}

bool trial_has_role(trial *a, sim_id id, sim_role role)
{
    return trial_line(a, trial_view(a, id)->role == role, "expect n%d %s", id,
                      sim_role_name(role));
}

bool trial_has_timer(trial *a, sim_id id, sim_timer timer)
{
    return trial_line(a, sim_deadline(a->t, id, timer) != SIM_US_MAX,
                      "section \"The timer runs\"\n%s n%d\nexpect event timer n%d",
                      timer == SIM_TIMER_ELECTION ? "timeout" : "heartbeat", id, id);
}

bool trial_await(trial *a, sim_until_fn *holds, void *self, const char *format, ...)
{
    if (holds(self))
        return true;
    if (a->wrong.len || sim_violation(a->t))
        return false;
    const sim_us within =
        search_choose_wait(a->t, &(search_move){.verb = MOVE_PROBE_WRITE}, PATIENCE_FOR_LEADER);
    sim_text_put(&a->script, "await ");
    SIM_TEXT_FORMAT_REST(&a->script, format);
    sim_text_format(&a->script, " within %" PRIu64 "s\n", within / SEARCH_SECOND);
    sim_await(a->t, within, holds, self, &a->error);
    a->script_fails |= !holds(self);
    return holds(self);
}

bool trial_refute(trial *a, outside_contradiction declaration, const char *facts)
{
    if (!a->contradiction.len)
        outside_contradiction_put(declaration, facts, &a->contradiction);
    return false;
}

bool trial_give_up(trial *a, const char *why)
{
    if (!trial_expect(a, true, "%s", "") || a->wrong.len || a->is_unsupported)
        return false;
    a->is_unsupported = true;
    sim_text_clear(&a->remark);
    sim_text_format(&a->remark, "not judged: %s", why);
    return false;
}

const sim_view *trial_view(const trial *a, sim_id id)
{
    return sim_view_of(a->t, id);
}

const char *trial_first_message(const trial *a)
{
    uint64_t cursor = 0;
    sim_queued_message first;
    return sim_queue_next(a->t, &cursor, &first) ? a->engine->types[first.message->type].name
                                                 : NULL;
}

/* ---- what all trials begin with ---------------------------------------------------------- */

void trial_end_run(trial *a, bool has_failed)
{
    if (a->t && sim_unsupported(a->t)) {
        a->is_unsupported = true;
        a->has_led = trial_view(a, 1)->role == SIM_LEADER;
        sim_text_clear(&a->remark);
        sim_text_format(&a->remark, "not judged: %s", sim_unsupported(a->t));
    }
    if (a->t) {
        tally_count_waivers(&a->session->waivers,
                            &(run_caveats){.broken = sim_broken_waivers(a->t)});
        const run_caveats caveats = run_caveats_of(a->t);
        a->session->shown |= not_judged_shown_by(&caveats);
        a->script_fails |= sim_violation(a->t) != NULL;
        a->has_hung |= sim_engine_hung(a->t);
    }
    sim_free(a->t);
    a->t = NULL;
    sim_text later = {0}; /* only the trial's first contradiction is kept */
    if (!a->broken_rule.len)
        outside_audit_broken_rule(has_failed, &a->broken_rule);
    if (has_failed && !a->broken_rule.len && !a->advice.len)
        outside_audit_missing_declaration(&a->advice);
    outside_audit_end(has_failed, a->contradiction.len ? &later : &a->contradiction);
    sim_text_free(&later);
}

bool trial_boot_cluster(trial *a, uint32_t nodes, sim_set spares, const char *option)
{
    sim_options options;
    sim_options_default(&options);
    /* Far below the defaults, so that messages that circle forever cost little time. */
    enum { SETTLE_LIMIT = 1000, ADVANCE_LIMIT = 20000 };
    options.settle_limit = SETTLE_LIMIT;
    options.advance_limit = ADVANCE_LIMIT;
    options.waive = a->session->waivers.waived;
    if (option)
        sim_options_set(&options, option, "on", NULL);
    if (a->mode)
        sim_options_set(&options, "modes", a->mode, NULL);
    trial_end_run(a, /*has_failed=*/false);
    sim_text_clear(&a->script);
    sim_text_format(&a->script, "cluster %" PRIu32 "\n", nodes);
    if (spares)
        sim_text_format(&a->script, "spare n%d\n", sim_next(spares, 0));
    sim_text_format(&a->script, "seed 1\noption settle_limit %d\noption advance_limit %d\n",
                    SETTLE_LIMIT, ADVANCE_LIMIT);
    if (option)
        sim_text_format(&a->script, "option %s on\n", option);
    if (a->mode)
        sim_text_format(&a->script, "option modes \"%s\"\n", a->mode);
    check_waivers_put_line(options.waive, &a->script);
    sim_text_put(&a->script, "tolerant\n"); /* a trial goes on after an impossible command */
    outside_audit_begin(a->engine);
    a->t = sim_new(&(sim_config){.nodes = nodes,
                                 .seed = 1,
                                 .engine = a->engine,
                                 .spares = spares,
                                 .options = options,
                                 .options_set = true},
                   &a->error);
    if (a->t)
        a->booted = *trial_view(a, 1);
    return trial_expect(a, a->t != NULL, "%s", a->error.text);
}

bool trial_boot(trial *a, const char *option)
{
    return a->engine->change ? trial_boot_cluster(a, 4, sim_one(4), option)
                             : trial_boot_cluster(a, 3, 0, option);
}

/* A "wake-up" is a call that an engine has asked for at a certain time, for work of its own. */
enum { MOMENT_US = 5000 };

/* Lets the time pass until the wake-ups that are due in a moment.  False: nothing came of it.
 */
static bool await_wake_ups(trial *a)
{
    const sim_us now = sim_now(a->t);
    const uint64_t steps = sim_steps(a->t);
    sim_us wait = 0;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(a->t); id++) {
        const sim_us at = sim_deadline(a->t, id, SIM_TIMER_WAKE);
        const sim_us left = at > now ? at - now : 1;
        if (left <= MOMENT_US && left > wait)
            wait = left;
    }
    return wait && trial_advance(a, wait) && sim_steps(a->t) > steps;
}

bool trial_settle(trial *a)
{
    enum { WAKE_UP_ROUNDS = 4 };
    bool good = trial_deliver_all(a);
    for (int i = 0; good && i < WAKE_UP_ROUNDS && await_wake_ups(a); i++)
        good = trial_deliver_all(a);
    return trial_expect(a, good, "messages go to and fro without an end: %s", a->error.text);
}

/* Fires the heartbeat timer, and notes the message's type if it is none of Raft's own. */
static bool beat(trial *a, sim_id leader)
{
    const bool is_sent = trial_do(a, DO_HEARTBEAT, leader);
    const char *type = trial_first_message(a);
    a->heartbeat = type && sim_message_classify(type).rpc == SIM_RPC_OTHER ? type : NULL;
    return is_sent;
}

bool trial_heartbeat(trial *a, sim_id leader)
{
    for (int i = 0; i < 3; i++)
        if (!trial_expect(a, trial_has_role(a, leader, SIM_LEADER),
                          "n%d has stopped leading: it is %s of term %" PRIu64, leader,
                          sim_role_name(trial_view(a, leader)->role),
                          trial_view(a, leader)->term) ||
            !trial_expect(
                a, trial_has_timer(a, leader, SIM_TIMER_HEARTBEAT) && beat(a, leader),
                "n%d leads, and its heartbeat timer does not run: start it anew in each "
                "answer to `timer heartbeat`",
                leader) ||
            !trial_settle(a))
            return false;
    return true;
}

/* Lets the node's election timer expire, so that it no longer waits for its old leader.  Its
 * pre-vote is dropped: that would succeed, and elect this node instead of the intended one. */
static bool forget_leader(trial *a, sim_id id)
{
    if (!trial_do(a, DO_TIMEOUT, id))
        return false;
    if (trial_view(a, id)->role == SIM_PRE_CANDIDATE)
        trial_record(a, sim_drop_message(a->t, &(sim_filter){.from = id}, true, &a->error),
                     "drop all n%d -> all", id);
    return true;
}

/* A candidate may become a follower at its timeout, and stand again only at the next one. */
static bool stand(trial *a, sim_id id)
{
    const bool has_stood = trial_view(a, id)->role != SIM_FOLLOWER;
    return trial_do(a, DO_TIMEOUT, id) &&
           (!has_stood || trial_view(a, id)->role != SIM_FOLLOWER ||
            trial_do(a, DO_TIMEOUT, id));
}

/* Fires election timers until the node leads, and delivers the messages after each.  The first
 * four attempts alternate between the node and `other`, which may refuse its vote until it has
 * missed the old leader too.  A library that repeats its pre-votes may split the vote that way,
 * so the last two attempts leave `other` alone. */
bool trial_elect(trial *a, sim_id id, sim_id other)
{
    enum { ALTERNATING = 4, ATTEMPTS = 6 };
    for (int i = 0; i < ATTEMPTS && trial_view(a, id)->role != SIM_LEADER; i++) {
        const bool is_others_turn = i % 2 == 1 && i < ALTERNATING;
        const bool has_fired = is_others_turn ? forget_leader(a, other) : stand(a, id);
        if (!has_fired)
            break;
        /* With equal timeouts, the other node would stand and win as soon as time passes.  So
         * the first attempt then only delivers, whereas trial_settle() also awaits wake-ups. */
        const bool is_due =
            sim_deadline(a->t, other, SIM_TIMER_ELECTION) <= sim_now(a->t) + MOMENT_US;
        if (i == 0 && is_due && trial_deliver_all(a))
            continue;
        if (!trial_settle(a))
            break;
    }
    return trial_expect(
               a, trial_has_role(a, id, SIM_LEADER),
               "n%d is not elected, though n%d would vote for it: it is %s of term %" PRIu64,
               id, other, sim_role_name(trial_view(a, id)->role), trial_view(a, id)->term) &&
           trial_heartbeat(a, id);
}

bool trial_lead(trial *a)
{
    return trial_boot(a, NULL) && trial_elect(a, 1, 2);
}

typedef struct asked {
    const sim *t;
    uint64_t request;
} asked;

static bool has_answer(void *self)
{
    const asked *x = self;
    sim_request r;
    return !sim_request_of(x->t, x->request, &r) || r.status != SIM_STATUS_PENDING;
}

bool trial_answered(trial *a, uint64_t id, const char *what)
{
    if (!id)
        return trial_expect(a, false, "%s is refused: %s", what, a->error.text);
    if (!trial_await(a, has_answer, &(asked){a->t, id}, "not r%" PRIu64 " pending", id))
        return trial_expect(a, false, "%s is not answered", what);
    sim_request r = {.answer = ""};
    const bool is_ok = sim_request_of(a->t, id, &r) && r.status == SIM_STATUS_OK;
    return trial_expect(a, trial_line(a, is_ok, "expect r%" PRIu64 " ok", id),
                        "%s is refused: %s", what, r.answer);
}

/* A leader with one event loop may be waiting for a stopped server until that call times out.
 * It takes up the command only then, so time has to pass. */
static bool await_append(trial *a, sim_id leader, uint64_t last, uint64_t request)
{
    enum { STEP_US = 10000, STEPS_MAX = 100 };
    sim_request r;
    for (int i = 0; i < STEPS_MAX && trial_view(a, leader)->last.index <= last; i++)
        if (!sim_request_of(a->t, request, &r) || r.status != SIM_STATUS_PENDING ||
            !trial_advance(a, STEP_US))
            break;
    return trial_view(a, leader)->last.index > last ||
           (sim_request_of(a->t, request, &r) && r.status != SIM_STATUS_PENDING &&
            r.status != SIM_STATUS_TIMEOUT);
}

bool trial_propose(trial *a, sim_id to, const char *command)
{
    const uint64_t last = trial_view(a, to)->last.index;
    const uint64_t id = trial_submit(a, to, command);
    sim_request r;
    if (!trial_settle(a))
        return false;
    if (id && sim_request_of(a->t, id, &r) && r.status == SIM_STATUS_PENDING) {
        const bool is_taken_up = await_append(a, to, last, id);
        if (!trial_expect(a, trial_line(a, is_taken_up, "await r%" PRIu64 " ok within 2s", id),
                          "n%d leads, and neither refuses a command nor appends it to its log",
                          to) ||
            !trial_heartbeat(a, to))
            return false;
    }
    return trial_answered(a, id, "a command to the leader");
}

typedef struct wanted_state {
    const sim *t;
    sim_id node;
    const char *state;
} wanted_state;

static bool has_state(void *self)
{
    const wanted_state *w = self;
    sim_text text = sim_text_of("");
    sim_app_show(w->t, w->node, &text);
    const bool is_equal = strcmp(text.at, w->state) == 0;
    sim_text_free(&text);
    return is_equal;
}

bool trial_shows(trial *a, sim_id id, const char *state)
{
    const bool shows = trial_await(a, has_state, &(wanted_state){a->t, id, state},
                                   "n%d state \"%s\"", id, state);
    sim_text text = sim_text_of("");
    sim_app_show(a->t, id, &text);
    const bool good = trial_expect(
        a, shows,
        "n%d has not applied all that is committed: its sum is %s, not %s "
        "(commit %" PRIu64 ", last %" PRIu64 ")",
        id, text.at, state, trial_view(a, id)->commit, trial_view(a, id)->last.index);
    sim_text_free(&text);
    return good;
}
