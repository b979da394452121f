/* test_fairness.c - when a cluster may wait.  Each excuse has a case that it covers, and the
 * nearest case that it must not cover. */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/probes.h"
#include "tests/suite.h"

#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))
#define ELECTED      "cluster 3\npreset elected n1\n"
#define SPARE        "cluster 3\nspare n4\npreset elected n1\n"
#define WRITE        "propose n1 \"add 1\"\nsettle\n"
#define PROPOSALS(n) "for i in 1.." n "\npropose n1 \"add 1\"\nend\n"
#define TOLERANT(n)                                                                            \
    "cluster " n "\noption pre_vote on\noption check_quorum on\npreset elected n1\n"

typedef struct fixture {
    scenario *script;
    sim *cluster;
} fixture;

static fixture play(const char *text)
{
    scenario_diagnostics mistakes = {0};
    fixture f = {.script = scenario_parse("", text, strlen(text), NULL, NULL, &mistakes)};
    ck_assert_msg(!mistakes.errors, "%s", mistakes.at[0].text);
    f.cluster = scenario_cluster(f.script, NULL, &mistakes);
    scenario_outcome outcome;
    /* The faults are only set up here, so they need not have acted. */
    const scenario_overrides only_lists = {.allows_idle_lines = true};
    scenario_run_with(f.script, f.cluster, &only_lists, NULL, &outcome);
    ck_assert_msg(outcome.result == SCENARIO_PASSED, "%s", outcome.where.text);
    scenario_outcome_free(&outcome);
    scenario_diagnostics_free(&mistakes);
    return f;
}

static void fixture_free(fixture f)
{
    sim_free(f.cluster);
    scenario_free(f.script);
}

/* After the whole wait of a probe that began in term 1. */
static const char *stuck_reason(const sim *t, search_verb verb, sim_id node)
{
    search_wait wait = search_wait_begin(t, &(search_move){.verb = verb, .node = node});
    wait.term = 1;
    const search_symptom *symptom = search_stall_of(t, &wait).symptom;
    return symptom ? symptom->text : NULL;
}

static const struct {
    const char *name, *text;
    bool may_wait;
} stalls[] = {
    {"the snapshot is older than the new member",
     SPARE "snapshot n1\nisolate n4\nadd n4 learner\nsettle\nheal\n", true},
    {"the snapshot ends at the removal of a member that is added again",
     ELECTED
     "remove n1\nsettle\ninject n1 -> n2 AppendEntries prev 2@1 commit 2\nsettle\n"
     "snapshot n2\nexpect n1 n2 commit 2\nisolate n1\nelect n2\nadd n1 learner\nsettle\nheal\n",
     true},
    {"the snapshot ends just before the removal of a member",
     ELECTED "snapshot n1\nisolate n1\nremove n3\nheal\nexpect n2 commit 1\n", false},
    {"the snapshot has the new member",
     SPARE "isolate n4\nadd n4 learner\nsettle\nsnapshot n1\nheal\n", false},
    {"an old member is behind the snapshot", ELECTED "isolate n3\n" WRITE "snapshot n1\nheal\n",
     false},
    {"a timer is an hour away", ELECTED "skew n2 -1h\n", true},
    {"a timer is a little late", ELECTED "skew n2 -10ms\n", false},
    {"a majority is down", ELECTED "crash n2 n3\n", true},
    {"a minority is down", ELECTED "crash n3\n", false},
    {"a minority is isolated", ELECTED "isolate n3\n", false},
    {"a link is cut", ELECTED "cut n1 -> n3\n", true},
    {"a link is cut, with pre-vote and check-quorum", TOLERANT("3") "cut n1 -> n3\n", false},
    {"no quorum has intact links", TOLERANT("3") "cut n1 -> n3 n2\ncut n2 -> n3\n", true},
    {"two of five are apart", "cluster 5\npreset elected n1\npartition n1 n2 | others\n",
     false},
    {"two of four are apart", "cluster 4\npreset elected n1\npartition n1 n2 | others\n", true},
    {"removed servers are down", ELECTED "remove n3\nsettle\nremove n2\nsettle\ncrash n2 n3\n",
     false},
    {"a link is held", ELECTED "hold n1 -> n3\n", true},
    {"a disk is held", ELECTED "hold disk n3\n", true},
    {"a node is paused", ELECTED "pause n3\n", true},
    {"only a server that has removed itself has the newest entry",
     "cluster 2\npreset elected n1\nremove n1\ndrop all\ncrash n1\nrestart n1\n", false},
    {"the same while another server is down",
     "cluster 2\nspare n3\npreset elected n1\nremove n1\ndrop all\ncrash n1 n3\nrestart n1\n",
     false},
    {"a deposed leader needs the vote of a learner that has a later leader's log",
     "cluster 4\nlearner n4\ntolerant\n"
     "preset elected n1\nisolate n1\npromote n4\ndisk n2 full\nelect "
     "n2\n"
     "disk n2 ok\nrestart n2\nheal\ncrash n3\n",
     true},
    {"the remaining voter has that entry, too",
     "cluster 2\npreset elected n1\nremove n1\ndeliver n1 -> n2\ncrash n1\nrestart n1\n",
     false},
};

START_TEST(a_stall_is_excused_only_for_a_reason)
{
    const fixture f = play(stalls[_i].text);
    const char *reason = stuck_reason(f.cluster, MOVE_PROBE_WRITE, 0);
    ck_assert_msg((reason == NULL) == stalls[_i].may_wait, "%s", stalls[_i].name);
    fixture_free(f);
}
END_TEST

#define SET(option) "cluster 3\noption " option "\npreset elected n1\n"
#define SETTLED     "heartbeat n1\nsettle\n"

/* A probe or a fault is at n1, and its other node is n3. */
static const struct {
    const char *text;
    search_verb verb;
    bool fair;
} moves[] = {
    {ELECTED, MOVE_PROBE_WRITE, true},
    {ELECTED "crash n2 n3\n", MOVE_PROBE_WRITE, false},
    {ELECTED "crash n1\n", MOVE_PROBE_WRITE, true},
    {ELECTED "disk n3 slow 1ms\n", MOVE_PROBE_WRITE, false},
    {ELECTED "hold persisted n3\n", MOVE_PROBE_WRITE, false},
    {ELECTED "hold noop n3\n", MOVE_PROBE_WRITE, false},
    {ELECTED "fail app n3\n", MOVE_PROBE_WRITE, false},
    {ELECTED "cut n1 n2 -> n3\n", MOVE_PROBE_WRITE, false},
    {ELECTED "cut n3 -> n1 n2\n", MOVE_PROBE_WRITE, false},
    {"cluster 1\n", MOVE_PROBE_WRITE, true},
    {"cluster 2\npreset log n1 \"1@1\"\n", MOVE_PROBE_WRITE, true},
    {"cluster 2\npreset log n2 \"1@1\"\n", MOVE_PROBE_WRITE, true},
    {SET("election_timeout 500ms..1s"), MOVE_PROBE_WRITE, true},
    {SET("election_timeout 500ms..1001ms"), MOVE_PROBE_WRITE, false},
    {SET("election_timeout 200ms..300ms"), MOVE_PROBE_WRITE, true},
    {SET("election_timeout 200ms..299ms"), MOVE_PROBE_WRITE, false},
    {SET("latency 90ms"), MOVE_PROBE_WRITE, true},
    {SET("latency 100ms"), MOVE_PROBE_WRITE, false},
    {SET("disk_latency 100ms"), MOVE_PROBE_WRITE, false},
    {SET("persisted_latency 100ms"), MOVE_PROBE_WRITE, false},
    {SET("log_max 1000"), MOVE_PROBE_WRITE, false},
    {SET("sessions_max 100"), MOVE_PROBE_WRITE, true},
    {SET("sessions_max 99"), MOVE_PROBE_WRITE, false},
    {SET("session_ttl 9"), MOVE_PROBE_WRITE, false},
    {ELECTED, MOVE_PROBE_CATCH_UP, true},
    {ELECTED "crash n3\n", MOVE_PROBE_CATCH_UP, false},
    {"cluster 3\n", MOVE_PROBE_CATCH_UP, false},
    {ELECTED, MOVE_PROBE_READ, true},
    {ELECTED "timeout n3\n", MOVE_PROBE_READ, false},
    {ELECTED "isolate n1\n", MOVE_PROBE_READ, false},
    {ELECTED "transfer n1 -> n2\n", MOVE_PROBE_READ, false},
    {ELECTED "remove n3\n", MOVE_PROBE_READ, false},
    {"cluster 3\npreset elected n2\n", MOVE_PROBE_READ, false},
    {ELECTED "crash n3\n", MOVE_PROBE_ADD, true},
    {SET("latency 1ms") SETTLED, MOVE_PROBE_TRANSFER, true},
    {SET("latency 9ms") SETTLED, MOVE_PROBE_TRANSFER, false},
    {SET("latency 1ms") SETTLED "crash n3\n", MOVE_PROBE_TRANSFER, false},
    {SET("latency 1ms") "propose n1 \"add 1\"\n", MOVE_PROBE_TRANSFER, true},
    {SET("latency 1ms") "repeat 2\npropose n1 \"add 1\"\nend\n", MOVE_PROBE_TRANSFER, false},
    {SET("latency 1ms") "heartbeat n1\ndelay all 1ms\n", MOVE_PROBE_TRANSFER, false},
    {SET("latency 1ms\noption snapshot_every 9") SETTLED, MOVE_PROBE_TRANSFER, false},
    {SET("check_quorum on") "isolate n1\n", MOVE_PROBE_RESIGN, true},
    {SET("check_quorum on") "isolate n1\npause n1\n", MOVE_PROBE_RESIGN, false},
    {SET("check_quorum on"), MOVE_PROBE_RESIGN, false},
    {ELECTED "isolate n1\n", MOVE_PROBE_RESIGN, false},
    {SET("check_quorum on") "cut n2 n3 -> n1\n", MOVE_PROBE_RESIGN, true},
    {SET("check_quorum on") "cut n2 -> n1\n", MOVE_PROBE_RESIGN, false},
    {TOLERANT("3") "cut n2 n3 -> n1\n", MOVE_PROBE_WRITE, true},
    {TOLERANT("3") "cut n2 n3 -> n1\n", MOVE_PROBE_CATCH_UP, false},
    {SET("pre_vote on") "cut n2 n3 -> n1\n", MOVE_PROBE_WRITE, false},
    {SET("check_quorum on") "cut n2 n3 -> n1\n", MOVE_PROBE_WRITE, false},
    {SET("pre_vote on\noption check_quorum on\noption disruption_guard off") "cut n1 -> n3\n",
     MOVE_PROBE_WRITE, false},
    {ELECTED, MOVE_PROBE_ANSWER, true},
    {ELECTED "propose n1 \"add 1\"\n", MOVE_PROBE_ANSWER, false},
    {ELECTED "propose n1 \"add 1\"\ndrop all\n", MOVE_PROBE_ANSWER, false},
    {SET("latency 50ms"), MOVE_PROBE_ANSWER, false},
    {ELECTED, MOVE_PROBE_REMOVE, true},
    {ELECTED "crash n3\n", MOVE_PROBE_REMOVE, true},
    {ELECTED "crash n2\n", MOVE_PROBE_REMOVE, false},
    {SPARE "isolate n4\nadd n4\nsettle\n", MOVE_PROBE_REMOVE, false},
    {ELECTED, MOVE_PROBE_DEMOTE, true},
    {ELECTED, MOVE_PROBE_JOIN, false},
    {ELECTED, MOVE_PROBE_PROMOTE, false},
    {"cluster 2\nspare n3\npreset elected n1\n", MOVE_PROBE_JOIN, true},
    {"cluster 2\nspare n3\npreset elected n1\ncrash n3\n", MOVE_PROBE_JOIN, false},
    {"cluster 2\nspare n3\noption catch_up_rounds 1\npreset elected n1\n", MOVE_PROBE_JOIN,
     false},
    {"cluster 2\nlearner n3\npreset elected n1\n", MOVE_PROBE_PROMOTE, true},
    {"cluster 2\nlearner n3\npreset elected n1\n", MOVE_PROBE_DEMOTE, false},
    {"cluster 2\nlearner n3\npreset elected n1\n", MOVE_PROBE_HANDOVER, false},
    {ELECTED, MOVE_PROBE_RECONFIGURE, true},
    {ELECTED "crash n2\n", MOVE_PROBE_RECONFIGURE, false},
    {ELECTED, MOVE_PROBE_HANDOVER, true},
    {ELECTED "request anna \"add 1\"\nsettle\n", MOVE_PROBE_HANDOVER, true},
    {"cluster 3\nrequest anna \"add 1\"\nelect n1\n", MOVE_PROBE_HANDOVER, false},
    {ELECTED "disk n3 slow 400ms\n" WRITE "disk n3 ok\n", MOVE_PROBE_HANDOVER, false},
    {ELECTED "isolate n3\n" WRITE "heal\n", MOVE_PROBE_HANDOVER, false},
    {ELECTED "link n1 -> n3 loss 1%\n", MOVE_PROBE_HANDOVER, false},
    {SET("latency 20ms"), MOVE_PROBE_HANDOVER, false},
    {ELECTED, MOVE_PROBE_STAY, true},
    {ELECTED "cut n1 -> n3\n", MOVE_PROBE_STAY, false},
    {ELECTED "skew n1 -1s\n", MOVE_PROBE_STAY, false},
    {ELECTED "skew n2 +300ms\n", MOVE_PROBE_STAY, false},
    {TOLERANT("3") "cut n1 -> n3\n", MOVE_PROBE_STAY, true},
    {TOLERANT("3") "cut n1 -> n2 n3\n", MOVE_PROBE_STAY, false},
    {TOLERANT("3") "isolate n3\n", MOVE_PROBE_REJOIN, true},
    {ELECTED "isolate n3\n", MOVE_PROBE_REJOIN, false},
    {ELECTED, MOVE_PROBE_LEAVE_JOINT, false},
    {ELECTED "reconfigure n1 n2 by hand\nsettle\n", MOVE_PROBE_LEAVE_JOINT, false},
    {ELECTED "reconfigure n1 n2\n", MOVE_PROBE_LEAVE_JOINT, false},
    {ELECTED, MOVE_TORN_CRASH, false},
    {ELECTED "hold disk n1\n" WRITE, MOVE_TORN_CRASH, true},
    {ELECTED, MOVE_DRIFT, true},
    {SET("check_quorum on\noption lease_reads on"), MOVE_DRIFT, false},
    {SET("check_quorum on\noption lease_reads on"), MOVE_SKEW_BACK, false},
    {SET("check_quorum on\noption lease_reads on"), MOVE_SKEW_FORWARD, false},
    {SET("check_quorum on\noption lease_reads on"), MOVE_CRASH, true},
};

START_TEST(a_move_is_fair_only_within_the_model)
{
    const fixture f = play(moves[_i].text);
    const search_move move = {.verb = moves[_i].verb, .node = 1, .other = 3};
    ck_assert_msg(search_is_fair(f.cluster, &move) == moves[_i].fair, "%s", moves[_i].text);
    fixture_free(f);
}
END_TEST

/* The probe was sent to n1 in term 1. */
static const struct {
    const char *text;
    search_verb probe;
    const char *reason; /* "": none */
} reasons[] = {
    {ELECTED, MOVE_PROBE_WRITE, "a write is never answered"},
    {"cluster 3\n", MOVE_PROBE_WRITE, "no leader is elected"},
    {ELECTED, MOVE_PROBE_CATCH_UP, "a member never catches up"},
    {ELECTED, MOVE_PROBE_READ, "a read is never answered"},
    {ELECTED PROPOSALS("5"), MOVE_PROBE_READ, "a read is never answered"},
    {ELECTED PROPOSALS("100"), MOVE_PROBE_READ, ""},
    {ELECTED PROPOSALS("100") "settle\n", MOVE_PROBE_READ, "a read is never answered"},
    {ELECTED "elect n2\n", MOVE_PROBE_READ, ""},
    {ELECTED "elect n2\nelect n1\n", MOVE_PROBE_READ, ""},
    {ELECTED "crash n2 n3\n", MOVE_PROBE_ADD, "a membership change is never answered"},
    {ELECTED "elect n2\n", MOVE_PROBE_ADD, ""},
    {ELECTED, MOVE_PROBE_TRANSFER,
     "a leadership transfer under a load of writes neither succeeds nor fails"},
    {SET("check_quorum on") "isolate n1\n", MOVE_PROBE_RESIGN,
     "an isolated leader does not step down"},
    {SET("check_quorum on"), MOVE_PROBE_RESIGN, ""},
    {ELECTED "skew n1 -1h\n", MOVE_PROBE_WRITE, ""},
    {ELECTED "skew n3 -1h\n", MOVE_PROBE_WRITE, ""},
};

START_TEST(each_probe_has_its_reason)
{
    const fixture f = play(reasons[_i].text);
    const char *reason = stuck_reason(f.cluster, reasons[_i].probe, 1);
    ck_assert_str_eq(reason ? reason : "", reasons[_i].reason);
    fixture_free(f);
}
END_TEST

START_TEST(only_declared_follower_reads_are_demanded)
{
    static sim_engine engine;
    engine = sim_engine_native;
    engine.name = "hosted";
    engine.can &= _i ? UINT64_MAX : ~(uint64_t)SIM_CAN_FOLLOWER_READS;
    ck_assert(sim_engine_use(&engine));
    const fixture f = play(ELECTED);
    ck_assert(search_is_fair(f.cluster, &(search_move){.verb = MOVE_PROBE_ANSWER, .node = 1}));
    ck_assert_int_eq(
        search_is_fair(f.cluster, &(search_move){.verb = MOVE_PROBE_ANSWER, .node = 2}), _i);
    fixture_free(f);
}
END_TEST

START_TEST(an_overtaken_heartbeat_needs_links_that_reorder)
{
    static sim_engine engine;
    engine = sim_engine_native;
    engine.name = "hosted";
    engine.ordered_links = _i;
    ck_assert(sim_engine_use(&engine));
    const fixture f = play(ELECTED);
    const search_move heartbeat = {
        .verb = MOVE_INJECT, .node = 1, .other = 2, .entry = {1, 1}, .amount = 1};
    ck_assert_int_eq(search_is_fair(f.cluster, &heartbeat), !engine.ordered_links);
    fixture_free(f);
    sim_engine_use(&sim_engine_native);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("fairness");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, a_stall_is_excused_only_for_a_reason, 0, COUNT(stalls));
    tcase_add_loop_test(all, only_declared_follower_reads_are_demanded, 0, 2);
    tcase_add_loop_test(all, an_overtaken_heartbeat_needs_links_that_reorder, 0, 2);
    tcase_add_loop_test(all, a_move_is_fair_only_within_the_model, 0, COUNT(moves));
    tcase_add_loop_test(all, each_probe_has_its_reason, 0, COUNT(reasons));
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
