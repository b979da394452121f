/* check_engine.c - an engine is asked for everything that it can, in an order that makes sense
 * (see check_engine.h).
 *
 * Each trial has a cluster of its own: n1, n2 and n3 are members, and n4 may become one where
 * the engine can change that.  It ends with the first thing that is wrong, in words for whoever
 * writes the engine.  The first trials are what all others need: when one of them fails,
 * nothing else is tried.  The same holds after a contradiction in the engine's reports, because
 * the later trials would only accuse the library of it. */
#include "tools/check_engine.h"
#include "sim/engines/outside/audit.h"
#include "sim/engines/outside/outside.h"
#include "sim/sim.h"
#include "tools/check_repeatable.h"
#include "tools/cmd.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

/* What the trials of one engine share. */
typedef struct session {
    const sim_engine *engine;
    bool is_short; /* it only looks for a contradiction, and prints nothing */
    bool quiet;    /* it prints only what is wrong */
    bool reuses;   /* a program serves one trial after another, if it offers `reset` */
    random_runs random;
    size_t right, wrong, left_out;
    sim_text contradiction;
} session;

typedef struct trial {
    session *session;
    const sim_engine *engine;
    sim *t;
    sim_error error; /* of the last thing that was tried */
    sim_text wrong;
    sim_text contradiction; /* as from outside_audit_end() */
    sim_text remark;        /* on a trial that is passed, or the reason why it is not offered */
    bool breaks_rule;       /* `wrong` is a violation */
    bool is_unsupported, has_hung;
    const char *mode; /* that is on, or NULL */
    sim_view booted;  /* of n1: its log may begin with the first configuration */
} trial;

/* ---- what is wrong ----------------------------------------------------------------------- */

/* good, or false with the reason: the engine has broken, or it broke a rule of Raft, or the
 * text. */
static bool expect(trial *a, bool good, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
static bool expect(trial *a, bool good, const char *format, ...)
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
        sim_text_format(&a->wrong, "%s is violated (%s): %s; %s", v->invariant, v->cite, v->one,
                        v->other);
        if (v->detail && *v->detail)
            sim_text_format(&a->wrong, ": %.*s", (int)strcspn(v->detail, "\n"), v->detail);
    } else {
        va_list args;
        va_start(args, format);
        sim_text_vformat(&a->wrong, format, args);
        va_end(args);
    }
    return false;
}

/* The trial has shown that a declaration of the engine is not true.  Returns false. */
static bool refute(trial *a, outside_contradiction declaration, const char *facts)
{
    if (!a->contradiction.len)
        outside_contradiction_put(declaration, facts, &a->contradiction);
    return false;
}

static const sim_view *view(const trial *a, sim_id id)
{
    return sim_view_of(a->t, id);
}

static bool is_armed(const trial *a, sim_id id, sim_timer timer)
{
    return sim_deadline(a->t, id, timer) != SIM_US_MAX;
}

/* ---- what all trials begin with ------------------------------------------------------------
 */

static void end_run(trial *a, bool has_failed)
{
    if (a->t && sim_unsupported(a->t)) {
        a->is_unsupported = true;
        sim_text_put(&a->remark, sim_unsupported(a->t));
    }
    a->has_hung |= a->t && sim_engine_hung(a->t);
    sim_free(a->t);
    a->t = NULL;
    sim_text later = {0};
    outside_audit_end(has_failed, a->contradiction.len ? &later : &a->contradiction);
    sim_text_free(&later);
}

/* Begins a run, after the trial's earlier one if there is any. */
static bool boot_cluster(trial *a, uint32_t nodes, sim_set spares, const char *option)
{
    sim_options options;
    sim_options_default(&options);
    /* Far below the defaults, so that messages that circle forever cost little time. */
    options.settle_limit = 1000;
    options.advance_limit = 20000;
    if (option)
        sim_options_set(&options, option, "on", NULL);
    if (a->mode)
        sim_options_set(&options, "modes", a->mode, NULL);
    end_run(a, false);
    outside_audit_begin(a->engine);
    a->t = sim_new(&(sim_config){.nodes = nodes,
                                 .seed = 1,
                                 .engine = a->engine,
                                 .spares = spares,
                                 .options = options,
                                 .options_set = true},
                   &a->error);
    if (a->t)
        a->booted = *view(a, 1);
    return expect(a, a->t != NULL, "%s", a->error.text);
}

static bool boot(trial *a, const char *option)
{
    return a->engine->change ? boot_cluster(a, 4, sim_one(4), option)
                             : boot_cluster(a, 3, 0, option);
}

/* Lets the time pass until the wake-ups that are due in a moment.  False: nothing came of it. */
static bool await_wake_ups(trial *a)
{
    enum { MOMENT_US = 5000 };
    const sim_us now = sim_now(a->t);
    const uint64_t steps = sim_steps(a->t);
    sim_us wait = 0;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(a->t); id++) {
        const sim_us at = sim_deadline(a->t, id, SIM_TIMER_WAKE);
        const sim_us left = at > now ? at - now : 1;
        if (left <= MOMENT_US && left > wait)
            wait = left;
    }
    return wait && sim_advance(a->t, wait, NULL) && sim_steps(a->t) > steps;
}

/* An engine may leave a request, a commit or a change for a wake-up. */
static bool settle(trial *a)
{
    enum { WAKE_UP_ROUNDS = 4 };
    bool good = sim_settle(a->t, 0, NULL, NULL, &a->error);
    for (int i = 0; good && i < WAKE_UP_ROUNDS && await_wake_ups(a); i++)
        good = sim_settle(a->t, 0, NULL, NULL, &a->error);
    return expect(a, good, "messages go to and fro without an end: %s", a->error.text);
}

/* Three times: many leaders send new entries with their next heartbeat only, and what is
 * committed with the one after that. */
static bool heartbeat(trial *a, sim_id leader)
{
    for (int i = 0; i < 3; i++)
        if (!expect(a, sim_heartbeat(a->t, leader, &a->error),
                    "n%d leads, and its heartbeat timer does not run: start it anew in each "
                    "answer to `timer heartbeat`",
                    leader) ||
            !settle(a))
            return false;
    return true;
}

/* Lets the node's election timer expire, so that it no longer waits for its old leader.  Its
 * pre-vote is dropped: that would succeed, and elect this node instead of the intended one. */
static bool forget_leader(trial *a, sim_id id)
{
    if (!sim_timeout(a->t, id, &a->error))
        return false;
    if (view(a, id)->role == SIM_PRE_CANDIDATE)
        sim_drop_message(a->t, &(sim_filter){.from = id}, true, &a->error);
    return true;
}

/* Whoever has just heard a leader may refuse its vote (thesis 4.2.3): the other must have
 * missed it, too. */
static bool elect(trial *a, sim_id id, sim_id other)
{
    for (int i = 0; i < 4 && view(a, id)->role != SIM_LEADER; i++)
        if (!(i % 2 ? forget_leader(a, other) : sim_timeout(a->t, id, &a->error)) || !settle(a))
            break;
    return expect(a, view(a, id)->role == SIM_LEADER,
                  "n%d is not elected, though n%d would vote for it: it is %s of term %" PRIu64,
                  id, other, sim_role_name(view(a, id)->role), view(a, id)->term) &&
           heartbeat(a, id);
}

static bool lead(trial *a)
{
    return boot(a, NULL) && elect(a, 1, 2);
}

/* The request is answered ok, or it says what became of it. */
static bool answered(trial *a, uint64_t id, const char *what)
{
    sim_request r = {0};
    const bool known = id && sim_request_of(a->t, id, &r);
    if (known && r.status == SIM_STATUS_PENDING)
        return expect(a, false, "%s is not answered, and nothing is on its way any more", what);
    return expect(a, known && r.status == SIM_STATUS_OK, "%s is refused: %s", what,
                  known ? r.answer : a->error.text);
}

static bool propose(trial *a, sim_id to, const char *command)
{
    const uint64_t last = view(a, to)->last.index;
    const uint64_t id = sim_propose(a->t, to, command, strlen(command), "it", &a->error);
    sim_request r;
    if (!settle(a))
        return false;
    if (id && sim_request_of(a->t, id, &r) && r.status == SIM_STATUS_PENDING &&
        (!expect(a, view(a, to)->last.index > last,
                 "n%d leads, and neither refuses a command nor appends it to its log", to) ||
         !heartbeat(a, to)))
        return false;
    return answered(a, id, "a command to the leader");
}

static bool shows(trial *a, sim_id id, const char *state)
{
    sim_text text = {0};
    sim_text_put(&text, "");
    sim_app_show(a->t, id, &text);
    const bool good = expect(a, strcmp(text.at, state) == 0,
                             "n%d has not applied all that is committed: its sum is %s, not %s "
                             "(commit %" PRIu64 ", last %" PRIu64 ")",
                             id, text.at, state, view(a, id)->commit, view(a, id)->last.index);
    sim_text_free(&text);
    return good;
}

/* ---- elections and replication -------------------------------------------------------------
 */

static bool try_start(trial *a)
{
    if (!boot(a, NULL))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        if (!expect(a, view(a, id)->role == SIM_FOLLOWER,
                    "after `start` n%d is %s, not follower", id,
                    sim_role_name(view(a, id)->role)) ||
            !expect(a, is_armed(a, id, SIM_TIMER_ELECTION),
                    "after `start` n%d has not started its election timer: nobody would ever "
                    "stand for election",
                    id))
            return false;
    return true;
}

static bool try_timeout(trial *a)
{
    if (!boot(a, NULL) || !expect(a, sim_timeout(a->t, 1, &a->error), "%s", a->error.text))
        return false;
    const sim_view *v = view(a, 1);
    if (a->engine->always_pre_vote && v->role == SIM_CANDIDATE && v->term > a->booted.term)
        refute(a, CONTRADICTS_DEVIATION,
               "the engine declares `always_pre_vote`, but reports an election without one");
    return expect(a, v->role != SIM_FOLLOWER || v->term,
                  "after `timer election` n1 stays follower of term 0: it neither stood for "
                  "election nor said why not") &&
           expect(a, v->role != SIM_FOLLOWER,
                  "after `timer election` n1 is in term %" PRIu64 ", and still a follower",
                  v->term) &&
           expect(a, !a->engine->always_pre_vote || v->term == a->booted.term,
                  "the engine declares always_pre_vote, but n1 enters a new term at once") &&
           expect(a, sim_queue_length(a->t) >= 2,
                  "after `timer election` n1 is %s, and has asked %s for a vote",
                  sim_role_name(v->role),
                  sim_queue_length(a->t) ? "only one node" : "nobody") &&
           expect(a, is_armed(a, 1, SIM_TIMER_ELECTION),
                  "after `timer election` n1 has not started the timer anew: when votes are "
                  "split, "
                  "nobody would try again");
}

static bool try_votes(trial *a)
{
    if (!boot(a, NULL) || !sim_timeout(a->t, 1, &a->error) || !settle(a))
        return expect(a, false, "%s", a->error.text);
    const sim_view *v = view(a, 1);
    const bool no_op = !(a->engine->lacks & SIM_LACKS_NO_OP);
    if (!no_op && v->role == SIM_LEADER && v->last.index == a->booted.last.index + 2)
        refute(a, CONTRADICTS_DEVIATION,
               "the engine declares that it has no `no_op`, but a new leader appends one");
    return expect(a, view(a, 2)->vote == 1 || view(a, 3)->vote == 1,
                  "n1 has asked n2 and n3, and neither has voted for it (`vote` in their "
                  "answers)") &&
           expect(a, v->role == SIM_LEADER,
                  "n1 got the votes of all, and is %s of term %" PRIu64, sim_role_name(v->role),
                  v->term) &&
           expect(a, is_armed(a, 1, SIM_TIMER_HEARTBEAT),
                  "n1 is elected and has not started its heartbeat timer") &&
           expect(a, v->last.index > a->booted.last.index,
                  "n1 is elected and appends nothing: greet with \"no_op\": false") &&
           expect(a, no_op || v->last.index == a->booted.last.index + 1, /* the substitute */
                  "n1 is elected and appends an entry, which its greeting (no_op) denies") &&
           (v->commit == v->last.index || heartbeat(a, 1)) &&
           expect(a, v->commit == v->last.index,
                  "the log of n1 ends at %" PRIu64
                  " and all have it, and n1 has committed %" PRIu64
                  ": did it learn from `written` that its own disk has it?",
                  v->last.index, v->commit);
}

/* The node asks for votes.  If it must pass a pre-vote first, n2 supports it. */
static bool stand(trial *a, sim_id id)
{
    return sim_timeout(a->t, id, &a->error) &&
           (view(a, id)->role != SIM_PRE_CANDIDATE ||
            (sim_deliver(a->t, &(sim_filter){.from = id, .to = 2}, &a->error) &&
             sim_deliver(a->t, &(sim_filter){.from = 2, .to = id}, &a->error)));
}

/* n2 has voted for n1 when n3 asks it in the same term.  The checkers see a second vote. */
static bool two_candidates(trial *a, bool crash)
{
    const sim_filter request = {.from = 1, .to = 2};
    if (!boot(a, NULL) ||
        !expect(a,
                stand(a, 1) && stand(a, 3) && sim_deliver(a->t, &request, &a->error) &&
                    (!crash || (sim_crash(a->t, 2, false, &a->error) &&
                                sim_restart(a->t, 2, false, &a->error))),
                "%s", a->error.text))
        return false;
    return settle(a);
}

static bool try_second_vote(trial *a)
{
    return two_candidates(a, false);
}

static bool try_vote_kept(trial *a)
{
    return two_candidates(a, true);
}

/* Only here does a commit rest on one disk alone, which shows a synchronous storage.  A new
 * adapter need not support a cluster of one yet, so the trial demands no progress. */
static bool try_sole_voter(trial *a)
{
    if (!boot_cluster(a, 1, 0, NULL))
        return false;
    if (view(a, 1)->role != SIM_LEADER)
        sim_timeout(a->t, 1, NULL);
    sim_settle(a->t, 0, NULL, NULL, NULL);
    sim_propose(a->t, 1, "add 5", 5, NULL, NULL);
    return settle(a);
}

/* The same of entries would be seen by the checkers. */
static bool try_slow_disk(trial *a)
{
    if (!boot(a, NULL))
        return false;
    sim_isolate(a->t, sim_one(3));
    sim_disk_hold(a->t, 2, &a->error);
    if (!expect(a, sim_timeout(a->t, 1, &a->error), "%s", a->error.text) || !settle(a) ||
        !expect(a, view(a, 1)->role != SIM_LEADER,
                "n2 tells n1 of its vote before its disk has it: after a crash it would vote "
                "again. Save first, and send when that is written"))
        return false;
    sim_disk_release(a->t, 2, &a->error);
    if (!settle(a) || !elect(a, 1, 2))
        return false;
    sim_disk_hold(a->t, 2, &a->error);
    sim_propose(a->t, 1, "add 5", 5, NULL, &a->error);
    return settle(a) && heartbeat(a, 1);
}

static bool try_heartbeat(trial *a)
{
    if (!lead(a))
        return false;
    for (sim_id id = 2; id <= 3; id++)
        if (!expect(a, view(a, id)->leader == 1,
                    "n%d got a heartbeat of n1, and does not say that n1 is its leader", id))
            return false;
    const uint64_t term = view(a, 1)->term;
    return expect(a, sim_advance(a->t, 2000000, &a->error), "%s", a->error.text) &&
           expect(a, view(a, 1)->role == SIM_LEADER && view(a, 1)->term == term,
                  "n1 leads and is heard, and within two seconds another node stood for "
                  "election: who hears a leader starts its election timer anew");
}

static bool try_propose(trial *a)
{
    if (!lead(a) || !propose(a, 1, "add 5") || !heartbeat(a, 1))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        if (!shows(a, id, "5"))
            return false;
    sim_request r = {0};
    const uint64_t id = sim_propose(a->t, 2, "add 1", 5, "other", &a->error);
    return settle(a) && sim_request_of(a->t, id, &r) &&
           expect(
               a, r.status != SIM_STATUS_PENDING,
               "n2 follows n1, and neither refuses a command (not_leader) nor has it appended");
}

static bool try_crash(trial *a)
{
    if (!lead(a) || !propose(a, 1, "add 5"))
        return false;
    const sim_view before = *view(a, 1);
    sim_crash(a->t, 1, false, &a->error);
    if (!expect(a, view(a, 1)->term == before.term && view(a, 1)->vote == before.vote,
                "n1 was in term %" PRIu64 " with a vote, and its disk has term %" PRIu64
                ": it has to `save` both",
                before.term, view(a, 1)->term) ||
        !elect(a, 2, 3) || !propose(a, 2, "add 2"))
        return false;
    sim_restart(a->t, 1, false, &a->error);
    if (!expect(a, view(a, 1)->term >= before.term,
                "n1 comes back in term %" PRIu64 ", and its disk had %" PRIu64,
                view(a, 1)->term, before.term) ||
        !heartbeat(a, 2) || !shows(a, 1, "7") || !shows(a, 3, "7"))
        return false;
    for (sim_id id = 1; id <= 3; id++) /* only the disks know now */
        sim_crash(a->t, id, false, &a->error);
    for (sim_id id = 1; id <= 3; id++)
        sim_restart(a->t, id, false, &a->error);
    return elect(a, 1, 2) && shows(a, 1, "7") && shows(a, 3, "7");
}

/* The same with votes for a log that is behind, and a leader that lacks what is committed. */
static bool try_missed_entry(trial *a)
{
    if (!lead(a))
        return false;
    sim_isolate(a->t, sim_one(3));
    if (!propose(a, 1, "add 5"))
        return false;
    sim_heal(a->t);
    return expect(a, sim_timeout(a->t, 3, &a->error), "%s", a->error.text) && settle(a);
}

static bool try_conflict(trial *a)
{
    if (!lead(a))
        return false;
    sim_isolate(a->t, sim_one(1));
    sim_propose(a->t, 1, "add 100", 7, NULL, &a->error);
    if (!settle(a) || !elect(a, 2, 3) || !propose(a, 2, "add 2"))
        return false;
    sim_heal(a->t);
    return heartbeat(a, 2) && shows(a, 1, "2");
}

/* ---- what an engine may offer --------------------------------------------------------------
 */

static bool try_campaign(trial *a)
{
    if (!boot(a, NULL))
        return false;
    const bool good = sim_campaign(a->t, 1, &a->error) && settle(a);
    return expect(a, good && view(a, 1)->role == SIM_LEADER,
                  "n1 was told to stand for election, and is %s of term %" PRIu64,
                  sim_role_name(view(a, 1)->role), view(a, 1)->term);
}

static bool try_step_down(trial *a)
{
    return lead(a) && expect(a, sim_step_down(a->t, 1, &a->error), "%s", a->error.text) &&
           expect(a, view(a, 1)->role != SIM_LEADER, "n1 was told to step down, and leads on");
}

static bool try_transfer(trial *a)
{
    if (!lead(a))
        return false;
    const uint64_t id = sim_transfer(a->t, 1, 2, "it", &a->error);
    return settle(a) &&
           expect(a, view(a, 2)->role == SIM_LEADER,
                  "n1 was told to hand leadership over to n2, which is %s",
                  sim_role_name(view(a, 2)->role)) &&
           heartbeat(a, 2) && answered(a, id, "the transfer");
}

static bool read_value(trial *a, sim_read_mode mode, const char *what)
{
    if (!propose(a, 1, "add 5"))
        return false;
    const uint64_t id = sim_read(a->t, 1, "get", 3, mode, "read", &a->error);
    if (!settle(a) || !heartbeat(a, 1) || !answered(a, id, what))
        return false;
    sim_request r;
    sim_request_of(a->t, id, &r);
    return expect(a, strcmp(r.answer, "5") == 0, "%s is answered with '%s', not '5'", what,
                  r.answer);
}

static bool try_read(trial *a)
{
    return lead(a) && read_value(a, SIM_READ_INDEX, "a read at the leader");
}

static bool try_lease_read(trial *a)
{
    return boot(a, "lease_reads") && elect(a, 1, 2) &&
           read_value(a, SIM_READ_LEASE, "a read under the leader's lease");
}

static bool change(trial *a, sim_change what, sim_id who, const sim_membership *wanted,
                   const char *words)
{
    const uint64_t id = sim_change_members(a->t, 1, what, who, wanted, "change", &a->error);
    return settle(a) && heartbeat(a, 1) && answered(a, id, words);
}

static bool has_members(trial *a, sim_set voters, sim_set learners)
{
    const sim_view *v = view(a, 1);
    return expect(a, v->voters == voters && v->learners == learners && !v->outgoing,
                  "the change is answered, and n1 says otherwise in `members`: it has %" PRIu32
                  " voters and %" PRIu32 " learners%s",
                  sim_count(v->voters), sim_count(v->learners),
                  v->outgoing ? ", and joint consensus goes on" : "");
}

static bool try_change(trial *a)
{
    const sim_set three = sim_first_nodes(3), four = sim_first_nodes(4);
    return lead(a) && propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_ADD_VOTER, 4, NULL, "adding n4") && has_members(a, four, 0) &&
           shows(a, 4, "5") && change(a, SIM_CHANGE_REMOVE, 4, NULL, "removing n4") &&
           has_members(a, three, 0);
}

static bool try_learner(trial *a)
{
    const sim_set three = sim_first_nodes(3), four = sim_first_nodes(4);
    return lead(a) && propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_ADD_LEARNER, 4, NULL, "adding n4 as a learner") &&
           has_members(a, three, sim_one(4)) && shows(a, 4, "5") &&
           change(a, SIM_CHANGE_PROMOTE, 4, NULL, "promoting n4") && has_members(a, four, 0) &&
           (sim_engine_cannot(a->engine, SIM_NEEDS_DEMOTE) ||
            (change(a, SIM_CHANGE_DEMOTE, 4, NULL, "demoting n4") &&
             has_members(a, three, sim_one(4))));
}

static bool try_joint(trial *a)
{
    const sim_membership wanted = {.voters = sim_one(1) | sim_one(2) | sim_one(4)};
    return lead(a) && propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_RECONFIGURE, 0, &wanted, "replacing n3 by n4") &&
           has_members(a, wanted.voters, 0) && shows(a, 4, "5");
}

static bool try_snapshot(trial *a)
{
    if (!lead(a))
        return false;
    sim_isolate(a->t, sim_one(3));
    if (!propose(a, 1, "add 5"))
        return false;
    const uint64_t id = sim_snapshot_now(a->t, 1, "snapshot", &a->error);
    if (!settle(a) || !answered(a, id, "a snapshot of n1 (`compact` in the answer to it)"))
        return false;
    sim_heal(a->t);
    if (!heartbeat(a, 1) || !heartbeat(a, 1) ||
        !expect(
            a, view(a, 3)->last.index >= view(a, 1)->snapshot.index,
            "n3 lacks what n1 has only in its snapshot, and does not get that: `install`") ||
        !shows(a, 3, "5"))
        return false;
    return expect(a,
                  sim_crash(a->t, 1, false, &a->error) &&
                      sim_restart(a->t, 1, false, &a->error),
                  "%s", a->error.text) &&
           expect(a, view(a, 1)->commit >= view(a, 1)->snapshot.index,
                  "n1 comes back with a snapshot, and says that less than it is committed") &&
           elect(a, 2, 3) && heartbeat(a, 2) && shows(a, 1, "5");
}

/* A snapshot comes back from the disk of the server that took it, and of one that installed it.
 */
static bool try_snapshot_kept(trial *a)
{
    if (!try_snapshot(a) || !propose(a, 2, "add 2") || !heartbeat(a, 2))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        sim_crash(a->t, id, false, NULL);
    for (sim_id id = 1; id <= 3; id++)
        sim_restart(a->t, id, false, NULL);
    return elect(a, 3, 2) && propose(a, 3, "add 1") && heartbeat(a, 3) && shows(a, 1, "8") &&
           shows(a, 3, "8");
}

/* The application of n2 lags, so its snapshot is of an earlier state than its library has.  The
 * engine may decline that. */
static bool try_late_snapshot(trial *a)
{
    if (!lead(a) || !propose(a, 1, "add 5") || !heartbeat(a, 1))
        return false;
    sim_app_fail(a->t, 2, true, NULL);
    if (!propose(a, 1, "add 2") || !heartbeat(a, 1))
        return false;
    sim_snapshot_now(a->t, 2, NULL, NULL);
    if (!settle(a))
        return false;
    sim_crash(a->t, 2, false, NULL);
    sim_restart(a->t, 2, false, NULL);
    return heartbeat(a, 1) && heartbeat(a, 1) && shows(a, 2, "7");
}

static bool has_got_all(void *self)
{
    const trial *a = self;
    return !sim_library_unapplied(a->t, 1) && !sim_library_unapplied(a->t, 2) &&
           !sim_library_unapplied(a->t, 3);
}

/* A library may apply in a task of its own, which needs time. */
static bool applies_all(trial *a, const char *when)
{
    sim_await(a->t, 2000000, has_got_all, a, &a->error);
    for (sim_id id = 1; id <= 3; id++)
        if (!expect(a, !sim_library_unapplied(a->t, id),
                    "%s, n%d has committed the command at index %" PRIu64
                    ", but reports neither `applied` nor `restored` for it",
                    when, id, sim_library_unapplied(a->t, id)))
            return false;
    return true;
}

static bool try_applied(trial *a)
{
    if (!lead(a) || !propose(a, 1, "add 5") || !propose(a, 1, "add 2") || !heartbeat(a, 1) ||
        !applies_all(a, "after two commands"))
        return false;
    sim_crash(a->t, 2, false, &a->error);
    sim_restart(a->t, 2, false, &a->error);
    if (!heartbeat(a, 1) || !applies_all(a, "after a restart"))
        return false;
    if (!a->engine->snapshot)
        return true;
    return try_snapshot(a) && applies_all(a, "after a snapshot") && propose(a, 2, "add 2") &&
           heartbeat(a, 2) && applies_all(a, "after a snapshot");
}

static bool try_match(trial *a)
{
    if (!lead(a))
        return false;
    const uint64_t before = view(a, 1)->last.index;
    sim_isolate(a->t, sim_one(3));
    return propose(a, 1, "add 5") &&
           expect(a,
                  sim_match(a->t, 1, 2) == view(a, 1)->last.index &&
                      sim_match(a->t, 1, 3) == before,
                  "n2 and n3 have acknowledged %" PRIu64 " and %" PRIu64
                  ", but `match` of n1 has %" PRIu64 " and %" PRIu64,
                  view(a, 1)->last.index, before, sim_match(a->t, 1, 2), sim_match(a->t, 1, 3));
}

static bool try_pre_vote(trial *a)
{
    if (!boot(a, "pre_vote") ||
        !expect(a, sim_timeout(a->t, 1, &a->error), "%s", a->error.text))
        return false;
    if (view(a, 1)->role == SIM_CANDIDATE && view(a, 1)->term > a->booted.term)
        refute(
            a, CONTRADICTS_DECLARATION,
            "the engine declares `pre_vote`, but reports an election without one when `start` "
            "asks for it");
    return expect(a,
                  view(a, 1)->role == SIM_PRE_CANDIDATE && view(a, 1)->term == a->booted.term,
                  "with pre_vote n1 asks before it stands for election: a pre_candidate of "
                  "term 0, "
                  "not %s of term %" PRIu64,
                  sim_role_name(view(a, 1)->role), view(a, 1)->term) &&
           settle(a) &&
           expect(a, view(a, 1)->role == SIM_LEADER, "n1 is not elected with pre_vote");
}

static bool try_check_quorum(trial *a)
{
    if (!boot(a, "check_quorum") || !elect(a, 1, 2))
        return false;
    sim_isolate(a->t, sim_one(1));
    return expect(a, sim_advance(a->t, 2000000, &a->error), "%s", a->error.text) &&
           expect(a, view(a, 1)->role != SIM_LEADER,
                  "n1 has heard nobody for two seconds with check_quorum, and leads on");
}

static bool try_busy(trial *a)
{
    if (!lead(a))
        return false;
    sim_propose(a->t, 1, "add 5", 5, NULL, NULL);
    sim_propose(a->t, 1, "add 2", 5, NULL, NULL);
    sim_heartbeat(a->t, 1, NULL);
    return expect(a, sim_busy(a->t, 2, &a->error), "%s", a->error.text) &&
           expect(a, sim_busy(a->t, 1, &a->error),
                  "n2 does not reply after its last message, which came without `more`") &&
           heartbeat(a, 1) && shows(a, 2, "7");
}

static bool try_shutdown(trial *a)
{
    if (!lead(a) || !propose(a, 1, "add 5"))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        sim_shutdown(a->t, id, NULL);
    if (!settle(a))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        sim_restart(a->t, id, false, NULL);
    return elect(a, 1, 2) && shows(a, 1, "5") && shows(a, 3, "5");
}

/* ---- in time -------------------------------------------------------------------------------
 */

/* Time flows, nodes crash and are cut off. */
static bool try_time(trial *a)
{
    if (!boot(a, NULL))
        return false;
    for (int i = 0; i < 6; i++) {
        const sim_id who = (sim_id)(i % 3 + 1);
        if (i % 2)
            sim_isolate(a->t, sim_one(who));
        else
            sim_crash(a->t, who, false, &a->error);
        for (int k = 0; k < 2; k++) {
            if (!sim_advance(a->t, 1000000, &a->error))
                return expect(a, false, "%s", a->error.text);
            for (sim_id id = 1; id <= 3; id++)
                sim_propose(a->t, id, "add 1", 5, NULL, NULL);
        }
        sim_heal(a->t);
        if (i % 2 == 0)
            sim_restart(a->t, who, false, &a->error);
    }
    const bool good = sim_advance(a->t, 2000000, &a->error);
    return expect(a, good, "%s", a->error.text) &&
           expect(
               a,
               sim_applied(a->t, 1) && sim_app_hash(a->t, 1) == sim_app_hash(a->t, 2) &&
                   sim_app_hash(a->t, 1) == sim_app_hash(a->t, 3),
               "two seconds after the last crash not all nodes have the same state, or nothing "
               "was committed at all");
}

static bool try_modes(trial *a);

static bool try_random_runs(trial *a)
{
    random_runs *runs = &a->session->random;
    check_random_runs(runs);
    if (runs->contradiction.len)
        sim_text_put(&a->contradiction, runs->contradiction.at);
    if (runs->crash.len)
        sim_text_put(&a->wrong, runs->crash.at);
    if (runs->violation.len)
        sim_text_format(&a->remark, "; %s, so run `wavetank fuzz`", runs->violation.at);
    return !runs->crash.len;
}

/* ---- declarations --------------------------------------------------------------------------
 */

static bool differs(trial *a, const char *how)
{
    sim_text_format(
        &a->wrong,
        "%s the second time: it looks at a clock, rolls dice of its own, or walks a "
        "table in no order (or greet with \"deterministic\": false)",
        how);
    return refute(a, CONTRADICTS_REPEATABLE,
                  "the engine declares that it is deterministic, but answers the same calls "
                  "differently");
}

/* Three leaders take turns, so that every node has inputs of every kind.  It demands nothing,
 * because only its course matters.  Returns its digest. */
static uint64_t take_turns(trial *a)
{
    if (!boot(a, NULL))
        return 0;
    for (sim_id id = 1; id <= 3; id++) {
        sim_elect(a->t, id, NULL);
        sim_propose(a->t, id, "add 1", 5, NULL, NULL);
        sim_advance(a->t, 200000, NULL);
    }
    return sim_digest(a->t);
}

/* The first two runs have processes of their own, and the third follows the second. */
static bool try_turns_again(trial *a)
{
    outside_reuse(false);
    const uint64_t first = take_turns(a);
    const bool has_failed = !a->t || sim_failure(a->t); /* a crash may say anything */
    end_run(a, false);
    if (has_failed)
        return true;
    outside_reuse(true);
    if (take_turns(a) != first)
        return differs(a, "the same run took another course");
    return !outside_resets(a->engine) || take_turns(a) == first ||
           refute(a, CONTRADICTS_RESET,
                  "the engine declares `reset`, but a run takes another course after a reset "
                  "than in a new process");
}

static bool try_random_runs_again(trial *a)
{
    sim_text difference = {0};
    const bool same =
        check_repeatable(&a->session->random, &difference) || differs(a, difference.at);
    sim_text_free(&difference);
    return same;
}

/* The second run is answered from the table of remembered.c.  Then each node gets a new input,
 * and with it all its earlier calls at once, while the others have had none or all of theirs.
 */
static bool try_independent(trial *a)
{
    outside_remember(true);
    take_turns(a);
    take_turns(a);
    for (sim_id id = 3; a->t && id >= 1; id--)
        sim_propose(a->t, id, "add 2", 5, NULL, NULL);
    const bool is_dependent = outside_remembered_wrongly();
    end_run(a, false);
    outside_remember(false);
    return !is_dependent ||
           refute(a, CONTRADICTS_INDEPENDENT,
                  "the engine declares `independent_nodes`, but a node answers the same calls "
                  "differently when the other nodes have had other calls");
}

/* ---- all of them ---------------------------------------------------------------------------
 */

#define OFFERED(member) offsetof(sim_engine, member)
static const struct {
    const char *name, *says;
    bool (*try)(trial *a);
    bool is_basic;
    size_t function; /* that it needs; 0: only what all have */
    uint32_t lacks;  /* that it must not */
} trials[] = {
    {"start", "three nodes boot as followers", try_start, true, 0, 0},
    {"timer election", "n1 stands for election and asks the others", try_timeout, true, 0, 0},
    {"receive, written", "it gets their votes and leads", try_votes, true, 0, 0},
    {"second vote", "n1 and n3 ask n2 in one term, and it votes for one", try_second_vote,
     false, 0, 0},
    {"timer heartbeat", "they hear that it does", try_heartbeat, true, 0, 0},
    {"propose", "a command is committed and applied by all", try_propose, true, 0, 0},
    {"stop, start", "n1 crashes and comes back, and then all do", try_crash, false, 0, 0},
    {"vote kept", "n2 votes, crashes, and votes for nobody else", try_vote_kept, false, 0, 0},
    {"sole voter", "a cluster of one commits only what is durable", try_sole_voter, false, 0,
     0},
    {"slow disk", "n2 says nothing that its disk does not have yet", try_slow_disk, false, 0,
     0},
    {"missed entry", "n3 lacks what is committed, and is not elected", try_missed_entry, false,
     0, 0},
    {"append", "an entry that nobody else had is replaced", try_conflict, false, 0, 0},
    {"campaign", "n1 stands for election by hand", try_campaign, false, OFFERED(campaign), 0},
    {"step_down", "n1 leads no more", try_step_down, false, OFFERED(step_down), 0},
    {"transfer", "n1 hands leadership over to n2", try_transfer, false, OFFERED(transfer), 0},
    {"read", "a client reads what it has written", try_read, false, OFFERED(read), 0},
    {"lease_read", "the same by the leader's lease", try_lease_read, false, OFFERED(read),
     SIM_LACKS_LEASE_READ},
    {"change", "n4 becomes a member and leaves again", try_change, false, OFFERED(change), 0},
    {"learners", "n4 learns before it votes", try_learner, false, OFFERED(change),
     SIM_LACKS_LEARNERS},
    {"joint", "n4 takes the place of n3 in one change", try_joint, false, OFFERED(change),
     SIM_LACKS_JOINT},
    {"snapshot", "n3 gets what is no longer in the log of n1", try_snapshot, false,
     OFFERED(snapshot), 0},
    {"snapshot kept", "all restart from their snapshots and logs", try_snapshot_kept, false,
     OFFERED(snapshot), 0},
    {"late snapshot", "n2 takes one while its application lags", try_late_snapshot, false,
     OFFERED(snapshot), 0},
    {"pre_vote", "n1 asks before it stands", try_pre_vote, false, 0, SIM_LACKS_PRE_VOTE},
    {"check_quorum", "n1 leads no more when it is cut off", try_check_quorum, false, 0,
     SIM_LACKS_CHECK_QUORUM},
    {"busy", "n2 receives several messages before it acts", try_busy, false,
     OFFERED(receive_more), 0},
    {"shutdown", "all nodes shut down cleanly and keep their data", try_shutdown, false,
     OFFERED(shutdown), 0},
    {"applied", "each state machine gets every command once", try_applied, false, 0, 0},
    {"match", "n1 shows how far its followers are", try_match, false, OFFERED(match), 0},
    {"deterministic", "a short run takes the same course again", try_turns_again, false, 0, 0},
    {"independent_nodes", "a node's answers depend only on its own calls", try_independent,
     false, 0, 0},
    {"time", "14 seconds with crashes and partitions", try_time, false, 0, 0},
    {"modes", "restarts, snapshots, applies and time in each mode", try_modes, false, 0, 0},
    {"random runs", "they do not crash it", try_random_runs, false, 0, 0},
    {"deterministic", "the random runs take the same course again", try_random_runs_again,
     false, 0, 0},
};
enum { TRIALS = sizeof trials / sizeof *trials, NAME_COLUMN = 8, SAYS_COLUMN = 26 };

static bool is_offered(const sim_engine *e, size_t i)
{
    void (*function)(void) = NULL;
    if (trials[i].function)
        memcpy(&function, (const char *)e + trials[i].function, sizeof function);
    const uint32_t lacks = e->lacks & ~(e->always_pre_vote ? SIM_LACKS_PRE_VOTE : 0U);
    return (!trials[i].function || function) && !(lacks & trials[i].lacks) &&
           (trials[i].try != try_slow_disk || !e->synchronous_writes) &&
           (trials[i].try != try_applied || e->can & SIM_CAN_APPLIED) &&
           (trials[i].try != try_modes || (e->modes && *e->modes)) &&
           (trials[i].try != try_turns_again || !e->unrepeatable) &&
           (trials[i].try != try_random_runs_again || !e->unrepeatable) &&
           (trials[i].try != try_independent || outside_has_independent_nodes(e));
}

/* A mode changes how the library is driven, so the trials that drive it most are repeated. */
static bool try_modes(trial *a)
{
    static bool (*const repeated[])(trial * a) = {try_heartbeat, try_crash, try_snapshot,
                                                  try_applied, try_time};
    for (const char *const *mode = a->engine->modes; *mode; mode++)
        for (size_t i = 0; i < TRIALS; i++) {
            bool is_repeated = false;
            for (size_t k = 0; k < sizeof repeated / sizeof *repeated; k++)
                is_repeated |= trials[i].try == repeated[k];
            a->mode = *mode;
            if (is_repeated && is_offered(a->engine, i) && !trials[i].try(a)) {
                sim_text_format(&a->wrong, " (in the mode %s)", *mode);
                return false;
            }
        }
    return true;
}

static void tell(const char *result, size_t i, const char *says)
{
    sim_text line = {0};
    sim_text_put(&line, result);
    sim_text_pad(&line, NAME_COLUMN);
    sim_text_put(&line, trials[i].name);
    sim_text_pad(&line, SAYS_COLUMN);
    sim_text_put(&line, says);
    puts(line.at);
    fflush(stdout);
    sim_text_free(&line);
}

static void print_below(const char *lines)
{
    for (size_t len; *lines; lines += len + (lines[len] == '\n')) {
        len = strcspn(lines, "\n");
        printf("%*s%.*s\n", SAYS_COLUMN, "", (int)len, lines);
    }
}

/* A violation that follows from a contradiction is no news about the library, so it comes last.
 */
static void tell_wrong(trial *a, size_t i)
{
    char *first = a->contradiction.at;
    const bool says_more = a->wrong.len && !(first && strstr(first, a->wrong.at));
    if (a->contradiction.len && (a->breaks_rule || !says_more)) {
        char *second = strchr(first, '\n');
        *second = '\0';
        tell("wrong", i, first);
        *second = '\n';
        print_below(second + 1);
        if (says_more)
            printf("%*sit leads to: %s\n", SAYS_COLUMN, "", a->wrong.at);
        return;
    }
    tell("wrong", i, a->wrong.at);
    if (a->contradiction.len)
        print_below(first);
    else if (!strchr(a->wrong.at, '\n')) /* else the engine itself has failed */
        printf("%*sexpected: %s\n", SAYS_COLUMN, "", trials[i].says);
}

static void trial_free(trial *a)
{
    sim_text_free(&a->wrong);
    sim_text_free(&a->contradiction);
    sim_text_free(&a->remark);
}

static bool attempt(session *s, size_t i, trial *a)
{
    *a = (trial){.session = s, .engine = s->engine};
    outside_reuse(s->reuses);
    const bool passes = trials[i].try(a);
    end_run(a, !passes);
    return passes && !a->contradiction.len;
}

/* An earlier trial may have left something in the process, so a failure counts only in a new
 * one. The trial "deterministic" tells of a wrong `reset`. */
static bool attempt_twice(session *s, size_t i, trial *a)
{
    const bool passes = attempt(s, i, a);
    const bool has_own_processes = trials[i].try == try_turns_again ||
                                   trials[i].try == try_random_runs ||
                                   trials[i].try == try_random_runs_again;
    if (passes || a->is_unsupported || a->has_hung || !s->reuses || has_own_processes)
        return passes;
    trial_free(a);
    s->reuses = false;
    const bool passes_alone = attempt(s, i, a);
    s->reuses = !passes_alone;
    return passes_alone;
}

/* Returns whether the later trials can be made. */
static bool play(session *s, size_t i)
{
    trial a = {0};
    const bool offered = is_offered(s->engine, i);
    const bool passes = offered && attempt_twice(s, i, &a);
    const bool is_wrong = offered && !passes && !a.is_unsupported;
    ++*(passes ? &s->right : is_wrong ? &s->wrong : &s->left_out);
    if (is_wrong && a.contradiction.len)
        sim_text_put(&s->contradiction, a.contradiction.at);
    sim_text says = {0};
    sim_text_format(&says, "%s%s",
                    passes    ? trials[i].says
                    : offered ? ""
                              : "not offered",
                    a.remark.len ? a.remark.at : "");
    if (is_wrong && !s->is_short)
        tell_wrong(&a, i);
    else if (!s->quiet)
        tell(passes ? "ok" : "-", i, says.at);
    sim_text_free(&says);
    const bool ends = trials[i].is_basic || a.contradiction.len || (a.has_hung && s->is_short);
    trial_free(&a);
    return !is_wrong || !ends;
}

static bool is_long(size_t i)
{
    return trials[i].try == try_time || trials[i].try == try_modes ||
           trials[i].try == try_random_runs || trials[i].try == try_random_runs_again;
}

/* Returns false if a trial has ended them early. */
static bool play_all(session *s)
{
    bool goes_on = true;
    s->reuses = outside_resets(s->engine);
    for (size_t i = 0; i < TRIALS && goes_on && !cmd_interrupted; i++)
        goes_on = (s->is_short && is_long(i)) || play(s, i);
    outside_reuse(false);
    random_runs_free(&s->random);
    return goes_on;
}

int check_engine(const sim_engine *e, bool quiet)
{
    session s = {.engine = e, .quiet = quiet};
    const bool is_complete = play_all(&s);
    if (!quiet)
        printf("%s%s%s: %zu right, %zu wrong, %zu not offered%s\n", e->name,
               e->version ? " " : "", e->version ? e->version : "", s.right, s.wrong,
               s.left_out, is_complete ? "" : "; the others need this first");
    sim_text_free(&s.contradiction);
    return s.wrong ? CMD_FAILED : CMD_OK;
}

bool check_engine_contradiction(const sim_engine *e, sim_text *out)
{
    session s = {.engine = e, .is_short = true, .quiet = true};
    play_all(&s);
    const bool has_one = s.contradiction.len > 0;
    if (has_one)
        sim_text_put(out, s.contradiction.at);
    sim_text_free(&s.contradiction);
    return has_one;
}
