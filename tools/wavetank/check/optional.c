/* optional.c - the trials of what an engine may offer, such as reads, snapshots and changes of
 * members.  Each returns whether the engine passes (see trial.h). */
#include "sim/disk_kind.h"
#include "tools/wavetank/check/trials.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

bool try_campaign(trial *a)
{
    if (!trial_boot(a, NULL))
        return false;
    const bool good = trial_do(a, DO_CAMPAIGN, 1) && trial_settle(a);
    return trial_expect(a, good && trial_has_role(a, 1, SIM_LEADER),
                        "n1 was told to stand for election, and is %s of term %" PRIu64,
                        sim_role_name(trial_view(a, 1)->role), trial_view(a, 1)->term);
}

bool try_step_down(trial *a)
{
    return trial_lead(a) &&
           trial_expect(a, trial_line(a, trial_do(a, DO_STEP_DOWN, 1), "expect not n1 leader"),
                        "%s", a->error.text) &&
           trial_expect(
               a, trial_line(a, trial_view(a, 1)->role != SIM_LEADER, "expect not n1 leader"),
               "n1 was told to step down, and leads on");
}

bool try_transfer(trial *a)
{
    if (!trial_lead(a))
        return false;
    const uint64_t id = sim_transfer(a->t, 1, 2, "it", &a->error);
    trial_record(a, id, "transfer n1 -> n2");
    trial_name(a, id);
    return trial_settle(a) &&
           trial_expect(a, trial_has_role(a, 2, SIM_LEADER),
                        "n1 was told to hand leadership over to n2, which is %s",
                        sim_role_name(trial_view(a, 2)->role)) &&
           trial_heartbeat(a, 2) && trial_answered(a, id, "the transfer");
}

static bool read_value(trial *a, sim_read_mode mode, const char *what)
{
    if (!trial_propose(a, 1, "add 5"))
        return false;
    const uint64_t id = sim_read(a->t, 1, "get", 3, mode, "read", &a->error);
    trial_record(a, id, "read n1 \"get\" %s", mode == SIM_READ_LEASE ? "lease" : "index");
    trial_name(a, id);
    if (!trial_settle(a) || !trial_heartbeat(a, 1) || !trial_answered(a, id, what))
        return false;
    sim_request r;
    sim_request_of(a->t, id, &r);
    return trial_expect(
        a, trial_line(a, strcmp(r.answer, "5") == 0, "expect r%" PRIu64 " ok \"5\"", id),
        "%s is answered with '%s', not '5'", what, r.answer);
}

bool try_read(trial *a)
{
    return trial_lead(a) && read_value(a, SIM_READ_INDEX, "a read at the leader");
}

bool try_lease_read(trial *a)
{
    return trial_boot(a, "lease_reads") && trial_elect(a, 1, 2) &&
           read_value(a, SIM_READ_LEASE, "a read under the leader's lease");
}

/* Asks n1 for a change of n4, or for the `wanted` members, and expects it to succeed. */
static bool change(trial *a, sim_change what, sim_id who, const sim_membership *wanted,
                   const char *words)
{
    static const char *const lines[] = {
        [SIM_CHANGE_ADD_VOTER] = "add n4",   [SIM_CHANGE_ADD_LEARNER] = "add n4 learner",
        [SIM_CHANGE_PROMOTE] = "promote n4", [SIM_CHANGE_REMOVE] = "remove n4",
        [SIM_CHANGE_DEMOTE] = "demote n4",   [SIM_CHANGE_RECONFIGURE] = "reconfigure n1 n2 n4",
    };
    assert(wanted ? wanted->voters == (sim_one(1) | sim_one(2) | sim_one(4)) : who == 4);
    const uint64_t id = sim_change_members(a->t, 1, what, who, wanted, "change", &a->error);
    trial_record(a, id, "%s at n1", lines[what]);
    trial_name(a, id);
    return trial_settle(a) && trial_heartbeat(a, 1) && trial_answered(a, id, words);
}

static const char *names_of(sim_set voters)
{
    if (!sim_has(voters, 4))
        return "n1 n2 n3";
    return sim_has(voters, 3) ? "n1 n2 n3 n4" : "n1 n2 n4";
}

static bool has_members(trial *a, sim_set voters, sim_set learners)
{
    const sim_view *v = trial_view(a, 1);
    return trial_expect(
        a,
        trial_line(a, v->voters == voters && v->learners == learners && !v->outgoing,
                   "expect n1 config %s and n1 learners %s", names_of(voters),
                   learners ? "n4" : "nobody"),
        "the change is answered, and n1 says otherwise in `members`: it has %" PRIu32
        " voters and %" PRIu32 " learners%s",
        sim_count(v->voters), sim_count(v->learners),
        v->outgoing ? ", and joint consensus goes on" : "");
}

bool try_change(trial *a)
{
    const sim_set three = sim_first_nodes(3), four = sim_first_nodes(4);
    return trial_lead(a) && trial_propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_ADD_VOTER, 4, NULL, "adding n4") && has_members(a, four, 0) &&
           trial_shows(a, 4, "5") && change(a, SIM_CHANGE_REMOVE, 4, NULL, "removing n4") &&
           has_members(a, three, 0);
}

bool try_learner(trial *a)
{
    const sim_set three = sim_first_nodes(3), four = sim_first_nodes(4);
    return trial_lead(a) && trial_propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_ADD_LEARNER, 4, NULL, "adding n4 as a learner") &&
           has_members(a, three, sim_one(4)) && trial_shows(a, 4, "5") &&
           change(a, SIM_CHANGE_PROMOTE, 4, NULL, "promoting n4") && has_members(a, four, 0) &&
           (sim_engine_cannot(a->engine, SIM_NEEDS_DEMOTE) ||
            (change(a, SIM_CHANGE_DEMOTE, 4, NULL, "demoting n4") &&
             has_members(a, three, sim_one(4))));
}

bool try_joint(trial *a)
{
    const sim_membership wanted = {.voters = sim_one(1) | sim_one(2) | sim_one(4)};
    return trial_lead(a) && trial_propose(a, 1, "add 5") &&
           change(a, SIM_CHANGE_RECONFIGURE, 0, &wanted, "replacing n3 by n4") &&
           has_members(a, wanted.voters, 0) && trial_shows(a, 4, "5");
}

/* A follower that lags needs more heartbeats than one that only lacks the newest entry. */
static bool catch_up(trial *a, sim_id leader)
{
    if (!trial_heartbeat(a, leader))
        return false;
    return trial_heartbeat(a, leader);
}

static bool has_failed(const trial *a, uint64_t request)
{
    sim_request r;
    return request && sim_request_of(a->t, request, &r) && r.status == SIM_STATUS_FAILED;
}

/* False if the request for a snapshot has failed, which ends the trial.  Whether the library
 * has declined the snapshot, or is still at work, cannot be seen. */
static bool expect_snapshot(trial *a, uint64_t request)
{
    if (!has_failed(a, request))
        return true;
    /* An adapter that reports its library's memory may be unable to take one, through no fault
     * of its own: that for a course's lab takes none if CommandIndex is not the log's index. */
    if (sim_disk_kind_in(a->t).shows_memory) {
        a->is_unsupported = true;
        sim_text_put(&a->remark, "not judged, because no snapshot was taken");
        return false;
    }
    return trial_expect(
        a, trial_line(a, false, "expect r%" PRIu64 " ok", request),
        "n1 has applied a command, but takes no snapshot when it is asked "
        "to, neither as a leader nor as a follower: `compact` in the answer to `snapshot`");
}

/* n3 is cut off, so the other two need each other's vote. */
static bool change_leader(trial *a, sim_id from, sim_id to)
{
    return trial_expect(a, trial_do(a, DO_CRASH, from) && trial_do(a, DO_RESTART, from), "%s",
                        a->error.text) &&
           trial_elect(a, to, from);
}

/* Leaves n1 as the leader, with a snapshot.  A leader may decline to take one, so that it does
 * not stall.  Then n1 takes it as a follower, and is elected again. */
static bool give_leader_snapshot(trial *a)
{
    uint64_t id = trial_snapshot(a, 1);
    if (!trial_settle(a))
        return false;
    const bool has_declined = has_failed(a, id);
    if (has_declined) {
        /* Without a no-op, a leader commits the earlier write only with one of its own. */
        if (!change_leader(a, 1, 2) || !trial_propose(a, 2, "add 0") || !trial_heartbeat(a, 2))
            return false;
        id = trial_snapshot(a, 1);
        if (!trial_settle(a))
            return false;
    }
    return expect_snapshot(a, id) &&
           trial_answered(a, id, "a snapshot of n1 (`compact` in the answer to it)") &&
           (!has_declined || change_leader(a, 2, 1));
}

bool try_snapshot(trial *a)
{
    if (!trial_lead(a))
        return false;
    trial_do(a, DO_ISOLATE, 3);
    if (!trial_propose(a, 1, "add 5") || !give_leader_snapshot(a))
        return false;
    trial_heal(a);
    if (!catch_up(a, 1) ||
        !trial_expect(
            a,
            trial_line(a, trial_view(a, 3)->last.index >= trial_view(a, 1)->snapshot.index,
                       "expect n3.last >= n1.snapshot"),
            "n3 lacks what n1 has only in its snapshot, and does not get that: `install`") ||
        !trial_shows(a, 3, "5"))
        return false;
    return trial_expect(a, trial_do(a, DO_CRASH, 1) && trial_do(a, DO_RESTART, 1), "%s",
                        a->error.text) &&
           trial_expect(
               a,
               trial_line(a, trial_view(a, 1)->commit >= trial_view(a, 1)->snapshot.index,
                          "expect n1.commit >= n1.snapshot"),
               "n1 comes back with a snapshot, and says that less than it is committed") &&
           trial_elect(a, 2, 3) && trial_heartbeat(a, 2) && trial_shows(a, 1, "5");
}

/* A snapshot comes back from the disk of the server that took it, and of one that installed it.
 */
bool try_snapshot_kept(trial *a)
{
    if (!try_snapshot(a) || !trial_propose(a, 2, "add 2") || !trial_heartbeat(a, 2))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        trial_do(a, DO_CRASH, id);
    for (sim_id id = 1; id <= 3; id++)
        trial_do(a, DO_RESTART, id);
    return trial_elect(a, 3, 2) && trial_propose(a, 3, "add 1") && trial_heartbeat(a, 3) &&
           trial_shows(a, 1, "8") && trial_shows(a, 3, "8");
}

/* The application of n2 lags, so its snapshot is of an earlier state than its library has.  The
 * engine may decline that. */
bool try_late_snapshot(trial *a)
{
    if (!trial_lead(a) || !trial_propose(a, 1, "add 5") || !trial_heartbeat(a, 1))
        return false;
    trial_do(a, DO_FAIL_APP, 2);
    if (!trial_propose(a, 1, "add 2") || !trial_heartbeat(a, 1))
        return false;
    trial_snapshot(a, 2);
    if (!trial_settle(a))
        return false;
    const bool has_taken_one = trial_view(a, 2)->snapshot.index;
    trial_do(a, DO_CRASH, 2);
    trial_do(a, DO_RESTART, 2);
    return catch_up(a, 1) && trial_shows(a, 2, "7") &&
           (has_taken_one || trial_give_up(a, "n2 has declined the snapshot"));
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
    const sim_us began = sim_now(a->t);
    sim_await(a->t, 2000000, has_got_all, a, &a->error);
    if (sim_now(a->t) > began)
        trial_record(a, true, "advance %" PRIu64 "us", sim_now(a->t) - began);
    for (sim_id id = 1; id <= 3; id++)
        if (!trial_expect(a, !sim_library_unapplied(a->t, id),
                          "%s, n%d has committed the command at index %" PRIu64
                          ", but reports neither `applied` nor `restored` for it",
                          when, id, sim_library_unapplied(a->t, id)))
            return false;
    return true;
}

/* Gathers evidence for a trial that has failed.  n2 takes and restores a snapshot twice, with a
 * write in between.  The audit (sim/engines/outside/audit.h) watches this: if the two states
 * differ although no node has reported a command as applied, that report is missing. */
static void restore_two_snapshots(trial *a)
{
    if (!a->engine->snapshot)
        return;
    for (int i = 0; i < 2 && !sim_violation(a->t); i++)
        if (!trial_propose(a, 1, "add 1") || !trial_heartbeat(a, 1) || !trial_snapshot(a, 2) ||
            !trial_settle(a) || !trial_do(a, DO_CRASH, 2) || !trial_do(a, DO_RESTART, 2) ||
            !trial_heartbeat(a, 1))
            return;
}

bool try_applied(trial *a)
{
    if (!trial_lead(a) || !trial_propose(a, 1, "add 5") || !trial_propose(a, 1, "add 2") ||
        !trial_heartbeat(a, 1))
        return false;
    if (!applies_all(a, "after two commands")) {
        restore_two_snapshots(a);
        return false;
    }
    trial_do(a, DO_CRASH, 2);
    trial_do(a, DO_RESTART, 2);
    if (!trial_heartbeat(a, 1) || !applies_all(a, "after a restart"))
        return false;
    if (!a->engine->snapshot)
        return true;
    return try_snapshot(a) && applies_all(a, "after a snapshot") &&
           trial_propose(a, 2, "add 2") && trial_heartbeat(a, 2) &&
           applies_all(a, "after a snapshot");
}

bool try_match(trial *a)
{
    if (!trial_lead(a))
        return false;
    const uint64_t before = trial_view(a, 1)->last.index;
    trial_do(a, DO_ISOLATE, 3);
    return trial_propose(a, 1, "add 5") &&
           trial_expect(a,
                        trial_line(a,
                                   sim_match(a->t, 1, 2) == trial_view(a, 1)->last.index &&
                                       sim_match(a->t, 1, 3) == before,
                                   "expect n1 sees n2 match %" PRIu64
                                   " and n1 sees n3 match %" PRIu64,
                                   trial_view(a, 1)->last.index, before),
                        "n2 and n3 have acknowledged %" PRIu64 " and %" PRIu64
                        ", but `match` of n1 has %" PRIu64 " and %" PRIu64,
                        trial_view(a, 1)->last.index, before, sim_match(a->t, 1, 2),
                        sim_match(a->t, 1, 3));
}

bool try_pre_vote(trial *a)
{
    if (!trial_boot(a, "pre_vote") ||
        !trial_expect(a, trial_do(a, DO_TIMEOUT, 1), "%s", a->error.text))
        return false;
    if (trial_view(a, 1)->role == SIM_CANDIDATE && trial_view(a, 1)->term > a->booted.term)
        trial_refute(
            a, CONTRADICTS_DECLARATION,
            "the engine declares `pre_vote`, but reports an election without one when `start` "
            "asks for it");
    return trial_expect(
               a,
               trial_line(a,
                          trial_view(a, 1)->role == SIM_PRE_CANDIDATE &&
                              trial_view(a, 1)->term == a->booted.term,
                          "expect n1 pre_candidate term %" PRIu64, a->booted.term),
               "with pre_vote n1 asks before it starts an election: a pre_candidate of "
               "term %" PRIu64 ", not %s of term %" PRIu64,
               a->booted.term, sim_role_name(trial_view(a, 1)->role), trial_view(a, 1)->term) &&
           trial_settle(a) &&
           trial_expect(a, trial_has_role(a, 1, SIM_LEADER), "n1 is not elected with pre_vote");
}

bool try_check_quorum(trial *a)
{
    if (!trial_boot(a, "check_quorum") || !trial_elect(a, 1, 2))
        return false;
    trial_do(a, DO_ISOLATE, 1);
    return trial_expect(a, trial_advance(a, 2000000), "%s", a->error.text) &&
           trial_expect(
               a, trial_line(a, trial_view(a, 1)->role != SIM_LEADER, "expect not n1 leader"),
               "n1 has heard nobody for two seconds with check_quorum, and leads on");
}

bool try_busy(trial *a)
{
    if (!trial_lead(a))
        return false;
    trial_submit(a, 1, "add 5");
    trial_submit(a, 1, "add 2");
    trial_do(a, DO_HEARTBEAT, 1);
    return trial_expect(a, trial_do(a, DO_BUSY, 2), "%s", a->error.text) &&
           trial_expect(
               a, trial_line(a, trial_do(a, DO_BUSY, 1), "expect n1.commit == n1.last"),
               "n2 does not reply after its last message, which came without `more`") &&
           trial_heartbeat(a, 1) && trial_shows(a, 2, "7");
}

bool try_shutdown(trial *a)
{
    if (!trial_lead(a) || !trial_propose(a, 1, "add 5"))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        trial_do(a, DO_SHUTDOWN, id);
    if (!trial_settle(a))
        return false;
    for (sim_id id = 1; id <= 3; id++)
        trial_do(a, DO_RESTART, id);
    return trial_elect(a, 1, 2) && trial_shows(a, 1, "5") && trial_shows(a, 3, "5");
}
