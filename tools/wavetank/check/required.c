/* required.c - the trials of what every engine must do: elections, replication and restarts.
 *
 * Each returns whether the engine passes (see trial.h).  The checkers of Raft's invariants
 * watch every step, so some trials only set up a situation, and expect nothing themselves.  An
 * engine's "greeting" is its first message, in which it declares what it has and lacks.
 *
 * trial_expect() notes what is wrong, and false from it ends the trial.  trial_refute() notes
 * that the greeting is untrue.  The trial then goes on, but fails, and no later one is made. */
#include "scenarios/run/judgment.h"
#include "sim/checker/waivers.h"
#include "sim/disk_kind.h"
#include "sim/message_kind.h"
#include "tools/wavetank/check/trials.h"

#include <inttypes.h>

bool try_start(trial *a)
{
    if (!trial_boot(a, NULL))
        return false;
    for (sim_id id = 1; id <= 3; id++) {
        if (!trial_expect(a, trial_has_role(a, id, SIM_FOLLOWER),
                          "after `start` n%d is %s, not follower", id,
                          sim_role_name(trial_view(a, id)->role)))
            return false;
        if (!trial_expect(
                a, trial_has_timer(a, id, SIM_TIMER_ELECTION),
                "after `start` n%d has not started its election timer: nobody would ever "
                "stand for election",
                id))
            return false;
    }
    return true;
}

bool try_timeout(trial *a)
{
    if (!trial_boot(a, NULL) ||
        !trial_expect(a, trial_do(a, DO_TIMEOUT, 1), "%s", a->error.text))
        return false;
    const sim_view *v = trial_view(a, 1);
    if (a->engine->always_pre_vote && v->role == SIM_CANDIDATE && v->term > a->booted.term)
        trial_refute(
            a, CONTRADICTS_DEVIATION,
            "the engine declares `always_pre_vote`, but reports an election without one");
    const char *sent = trial_first_message(a);
    const bool asks = sent && sim_is_about_votes(sim_message_classify(sent));
    return trial_expect(a,
                        trial_line(a,
                                   v->role != SIM_FOLLOWER || v->term > a->booted.term || !asks,
                                   "expect not n1 follower"),
                        "after `timer election` n1 sends a %s, but reports the role follower: "
                        "report `pre_candidate` while it asks for pre-votes",
                        sent ? sent : "") &&
           trial_expect(
               a, trial_line(a, v->role != SIM_FOLLOWER || v->term, "expect not n1 follower"),
               "after `timer election` n1 stays follower of term 0: it neither started an "
               "election nor said why not") &&
           trial_expect(a, trial_line(a, v->role != SIM_FOLLOWER, "expect not n1 follower"),
                        "after `timer election` n1 is in term %" PRIu64
                        ", and still a follower",
                        v->term) &&
           trial_expect(
               a,
               trial_line(a, !a->engine->always_pre_vote || v->term == a->booted.term,
                          "expect n1 term %" PRIu64, a->booted.term),
               "the engine declares always_pre_vote, but n1 enters a new term at once") &&
           trial_expect(a, trial_line(a, sim_queue_length(a->t) > 0, "expect queue at least 1"),
                        "after `timer election` n1 is %s, and has asked nobody for a vote",
                        sim_role_name(v->role)) &&
           trial_expect(
               a, trial_has_timer(a, 1, SIM_TIMER_ELECTION),
               "after `timer election` n1 has not started the timer anew: when votes are "
               "split, "
               "nobody would try again");
}

static bool is_waived(const trial *a, check_rule rule)
{
    return a->session->waivers.waived & check_waiver_of(rule);
}

static bool has_committed_log(void *self)
{
    const sim_view *v = trial_view(self, 1);
    return v->commit == v->last.index;
}

bool try_votes(trial *a)
{
    if (!trial_boot(a, NULL) || !trial_do(a, DO_TIMEOUT, 1) || !trial_settle(a))
        return trial_expect(a, false, "%s", a->error.text);
    const sim_view *v = trial_view(a, 1);
    const sim_view *voter = trial_view(a, trial_view(a, 2)->vote == 1 ? 2 : 3);
    /* An adapter that only watches a library's memory cannot know whether it has a no-op. */
    const bool denies_no_op =
        a->engine->lacks & SIM_LACKS_NO_OP && !sim_disk_kind_in(a->t).shows_memory;
    /* Wavetank gives the new leader of such an engine one entry in place of the no-op.  So a
     * second entry is the engine's own. */
    const uint64_t with_one_entry = a->booted.last.index + 1;
    if (denies_no_op && v->role == SIM_LEADER && v->last.index == with_one_entry + 1)
        trial_refute(
            a, CONTRADICTS_DEVIATION,
            "the engine declares that it has no `no_op`, but a new leader appends one");
    return trial_expect(
               a, trial_line(a, voter->vote == 1, "expect n2 vote n1 or n3 vote n1"),
               "n1 has asked n2 and n3, and neither reports a vote for it in its state") &&
           trial_expect(a,
                        trial_line(a, v->role == SIM_LEADER || voter->term == v->term,
                                   "expect n1 leader"),
                        "n1 has asked for votes in term %" PRIu64
                        ", but the replies grant them in term %" PRIu64
                        ": does the library get the term of each message?",
                        v->term, voter->term) &&
           trial_expect(a, trial_line(a, v->role == SIM_LEADER, "expect n1 leader"),
                        "n1 got the votes of all, and is %s of term %" PRIu64,
                        sim_role_name(v->role), v->term) &&
           trial_expect(a, trial_has_timer(a, 1, SIM_TIMER_HEARTBEAT),
                        "n1 is elected and has not started its heartbeat timer") &&
           trial_expect(a,
                        trial_line(a, v->last.index > a->booted.last.index,
                                   "expect n1.last > %" PRIu64, a->booted.last.index),
                        "n1 is elected and appends nothing: greet with \"no_op\": false") &&
           trial_expect(
               a,
               trial_line(a, !denies_no_op || v->last.index == with_one_entry,
                          "expect n1.last == %" PRIu64, with_one_entry),
               "n1 is elected and appends an entry, which its greeting (no_op) denies") &&
           (v->commit == v->last.index || trial_heartbeat(a, 1)) &&
           trial_expect(a, trial_await(a, has_committed_log, a, "n1.commit == n1.last"),
                        "the log of n1 ends at %" PRIu64
                        " and all have it, and n1 has committed %" PRIu64
                        ": did it learn from `written` that its own disk has it?",
                        v->last.index, v->commit);
}

/* The node asks for votes.  If it must pass a pre-vote first, n2 supports it. */
static bool stand(trial *a, sim_id id)
{
    return trial_do(a, DO_TIMEOUT, id) &&
           (trial_view(a, id)->role != SIM_PRE_CANDIDATE ||
            (trial_deliver(a, id, 2) && trial_deliver(a, 2, id)));
}

/* n2 has voted for n1 when n3 asks it in the same term.  The checkers see a second vote. */
static bool two_candidates(trial *a, bool crash)
{
    if (!trial_boot(a, NULL) ||
        !trial_expect(a,
                      stand(a, 1) && stand(a, 3) && trial_deliver(a, 1, 2) &&
                          (!crash || (trial_do(a, DO_CRASH, 2) && trial_do(a, DO_RESTART, 2))),
                      "%s", a->error.text))
        return false;
    /* n2 answers before the candidates ask each other.  n3 may have lost its pre-vote. */
    const bool is_contest = trial_view(a, 1)->term == trial_view(a, 3)->term &&
                            trial_view(a, 3)->role == SIM_CANDIDATE;
    trial_deliver(a, 3, 2);
    return trial_settle(a) &&
           (is_contest || trial_give_up(a, "n1 and n3 did not stand in the same term"));
}

bool try_second_vote(trial *a)
{
    return two_candidates(a, /*crash=*/false);
}

bool try_vote_kept(trial *a)
{
    return two_candidates(a, /*crash=*/true);
}

/* Only here does a commit rest on one disk alone, which shows a synchronous storage. */
bool try_sole_voter(trial *a)
{
    if (!trial_boot_cluster(a, 1, 0, NULL))
        return false;
    if (trial_view(a, 1)->role != SIM_LEADER)
        trial_do(a, DO_TIMEOUT, 1);
    enum { STEP_US = 50000, STEPS_MAX = 40 };
    trial_deliver_all(a);
    for (int i = 0; i < STEPS_MAX && trial_view(a, 1)->role != SIM_LEADER; i++)
        trial_advance(a, STEP_US);
    if (!trial_expect(
            a, trial_has_role(a, 1, SIM_LEADER),
            "n1 is the only voter, and is still %s two seconds after its timeout: its "
            "own vote is a majority",
            sim_role_name(trial_view(a, 1)->role)) ||
        !trial_propose(a, 1, "add 5"))
        return false;
    if (sim_has_own_files(a->t)) { /* only a crash shows which of their bytes are durable */
        trial_do(a, DO_CRASH, 1);
        trial_do(a, DO_RESTART, 1);
    }
    return trial_settle(a);
}

/* n1 needs n2, whose disk is held.  First n2 must not grant a vote that is not stored.  Then it
 * must not acknowledge an entry that is not stored, which is left to the checkers. */
bool try_slow_disk(trial *a)
{
    if (!trial_boot(a, NULL))
        return false;
    trial_do(a, DO_ISOLATE, 3);
    trial_do(a, DO_HOLD_DISK, 2);
    if (!trial_expect(a, trial_do(a, DO_TIMEOUT, 1), "%s", a->error.text) || !trial_settle(a) ||
        !trial_expect(
            a,
            trial_line(a,
                       trial_view(a, 1)->role != SIM_LEADER ||
                           is_waived(a, RULE_restart_lowers_vote),
                       "expect not n1 leader"),
            "n2 tells n1 of its vote before its disk has it: after a crash it would vote "
            "again. Save first, and send when that is written"))
        return false;
    trial_do(a, DO_RELEASE_DISK, 2);
    if (!trial_settle(a) || !trial_elect(a, 1, 2))
        return false;
    trial_do(a, DO_HOLD_DISK, 2);
    trial_submit(a, 1, "add 5");
    return trial_settle(a) && trial_heartbeat(a, 1);
}

bool try_heartbeat(trial *a)
{
    if (!trial_lead(a))
        return false;
    for (sim_id id = 2; id <= 3; id++)
        if (!trial_expect(
                a, trial_line(a, trial_view(a, id)->leader == 1, "expect n%d follows n1", id),
                "n%d got a heartbeat of n1, and does not say that n1 is its leader", id))
            return false;
    const uint64_t term = trial_view(a, 1)->term;
    if (!trial_expect(a, trial_advance(a, 2000000), "%s", a->error.text))
        return false;
    /* a->heartbeat is the name of the heartbeat's type if that is none of Raft's, or NULL. */
    const bool lasts = trial_view(a, 1)->role == SIM_LEADER && trial_view(a, 1)->term == term;
    return trial_expect(
               a, trial_line(a, lasts || !a->heartbeat, "expect n1 leader term %" PRIu64, term),
               "the heartbeat of n1 is a message of the type %s, and within two seconds "
               "another node started an election: the adapter must start the election "
               "timer anew for that type, as for an AppendEntries",
               a->heartbeat ? a->heartbeat : "") &&
           trial_expect(a, trial_line(a, lasts, "expect n1 leader term %" PRIu64, term),
                        "n1 leads and is heard, and within two seconds another node started an "
                        "election: who hears a leader starts its election timer anew");
}

bool try_propose(trial *a)
{
    if (!trial_lead(a) || !trial_propose(a, 1, "add 5") || !trial_heartbeat(a, 1))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        if (!trial_shows(a, id, "5"))
            return false;
    if (!trial_expect(a,
                      !(a->engine->can & SIM_CAN_ANSWERS) || run_caveats_of(a->t).has_confirmed,
                      "the engine declares `answers`, but n1 reports no success for a command "
                      "that it has committed as the leader"))
        return false;
    sim_request r = {0};
    const uint64_t id = trial_submit(a, 2, "add 1");
    return trial_settle(a) && sim_request_of(a->t, id, &r) &&
           trial_expect(
               a,
               trial_line(a, r.status != SIM_STATUS_PENDING, "expect not r%" PRIu64 " pending",
                          id),
               "n2 follows n1, and gets a command, but neither refuses it (not_leader) "
               "nor gets it committed through n1");
}

bool try_crash(trial *a)
{
    if (!trial_lead(a) || !trial_propose(a, 1, "add 5"))
        return false;
    const sim_view before = *trial_view(a, 1);
    trial_do(a, DO_CRASH, 1);
    const bool has_term = trial_view(a, 1)->term == before.term;
    const bool has_vote = trial_view(a, 1)->vote == before.vote;
    /* The checkers would tell the same at the restart, as a rule that can be waived. */
    a->session->has_waivable_violation |= has_term && !has_vote;
    if (!trial_expect(
            a,
            trial_line(a, has_term && (has_vote || is_waived(a, RULE_restart_lowers_vote)),
                       "restart n1\nexpect n1 term %" PRIu64, before.term),
            "n1 was in term %" PRIu64 " with a vote, and its disk has term %" PRIu64
            ": it has to `save` both",
            before.term, trial_view(a, 1)->term) ||
        !trial_elect(a, 2, 3) || !trial_propose(a, 2, "add 2"))
        return false;
    trial_do(a, DO_RESTART, 1);
    if (!trial_view(a, 1)->term || sim_failure(a->t))
        sim_text_set(&a->advice,
                     "if the library keeps nothing on disk, list `restarts` in `cannot`");
    if (!trial_expect(a,
                      trial_line(a, trial_view(a, 1)->term >= before.term,
                                 "expect n1.term >= %" PRIu64, before.term),
                      "n1 comes back in term %" PRIu64 ", and its disk had %" PRIu64,
                      trial_view(a, 1)->term, before.term) ||
        !trial_heartbeat(a, 2) || !trial_shows(a, 1, "7") || !trial_shows(a, 3, "7"))
        return false;
    for (sim_id id = 1; id <= 3; id++) /* only the disks know now */
        trial_do(a, DO_CRASH, id);
    for (sim_id id = 1; id <= 3; id++)
        trial_do(a, DO_RESTART, id);
    return trial_elect(a, 1, 2) && trial_shows(a, 1, "7") && trial_shows(a, 3, "7");
}

/* n3 misses a committed entry, and then stands.  If the others vote for its shorter log, the
 * checkers see a leader that lacks what is committed. */
bool try_missed_entry(trial *a)
{
    if (!trial_lead(a))
        return false;
    trial_do(a, DO_ISOLATE, 3);
    if (!trial_propose(a, 1, "add 5"))
        return false;
    trial_heal(a);
    return trial_expect(a, trial_do(a, DO_TIMEOUT, 3), "%s", a->error.text) && trial_settle(a);
}

/* No vote and no leader's message starts the election timer of n1 here.  If it does not do that
 * itself, the only node that can win never stands.  With pre-votes, n3 deposes nobody. */
bool try_deposed(trial *a)
{
    enum { TIMEOUTS_US = 2000000 }; /* several election timeouts of any engine */
    if (!trial_lead(a) || !trial_expect(a, trial_advance(a, TIMEOUTS_US), "%s", a->error.text))
        return false;
    trial_do(a, DO_ISOLATE, 3);
    if (!trial_propose(a, 1, "add 5"))
        return false;
    const uint64_t term = trial_view(a, 1)->term;
    trial_do(a, DO_CRASH, 2);
    trial_heal(a);
    if (!trial_expect(a, trial_do(a, DO_TIMEOUT, 3), "%s", a->error.text) || !trial_settle(a))
        return false;
    if (trial_view(a, 1)->term == term)
        return trial_give_up(a, "n3 has not deposed n1, as with pre-votes");
    return trial_expect(
        a, trial_view(a, 1)->role != SIM_FOLLOWER || trial_has_timer(a, 1, SIM_TIMER_ELECTION),
        "n1 has stepped down for the higher term of n3, and has refused its vote, but has not "
        "started its election timer: only n1 can win, and it would never stand");
}

/* n1 is cut off with an entry that nobody else has, and must replace it by that of n2. */
bool try_conflict(trial *a)
{
    if (!trial_lead(a))
        return false;
    trial_do(a, DO_ISOLATE, 1);
    trial_submit(a, 1, "add 100");
    if (!trial_settle(a) || !trial_elect(a, 2, 3) || !trial_propose(a, 2, "add 2"))
        return false;
    trial_heal(a);
    return trial_heartbeat(a, 2) && trial_shows(a, 1, "2");
}

/* Time flows, with commands to all nodes.  In each of six rounds, one node is down or cut off
 * for two seconds.  Afterwards all must have the same state. */
bool try_time(trial *a)
{
    if (!trial_boot(a, NULL))
        return false;
    for (int i = 0; i < 6; i++) {
        const sim_id who = (sim_id)(i % 3 + 1);
        const bool is_cut_off = i % 2 == 1 || sim_engine_cannot(a->engine, SIM_NEEDS_RESTART);
        if (is_cut_off)
            trial_do(a, DO_ISOLATE, who);
        else
            trial_do(a, DO_CRASH, who);
        for (int k = 0; k < 2; k++) {
            if (!trial_advance(a, 1000000))
                return trial_expect(a, false, "%s", a->error.text);
            for (sim_id id = 1; id <= 3; id++)
                trial_submit(a, id, "add 1");
        }
        trial_heal(a);
        if (!is_cut_off)
            trial_do(a, DO_RESTART, who);
    }
    const bool good = trial_advance(a, 2000000);
    return trial_expect(a, good, "%s", a->error.text) &&
           trial_expect(
               a,
               trial_line(
                   a,
                   sim_applied(a->t, 1) && sim_app_hash(a->t, 1) == sim_app_hash(a->t, 2) &&
                       sim_app_hash(a->t, 1) == sim_app_hash(a->t, 3),
                   "expect n1.applied > 0 and n1.state == n2.state and n1.state == n3.state"),
               "two seconds after the last crash not all nodes have the same state, or nothing "
               "was committed at all");
}
