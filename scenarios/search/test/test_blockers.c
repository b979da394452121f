/* test_blockers.c - the step of the protocol that a stuck run is blamed on.  Faults stand in
 * for the bugs that would keep a healed cluster in these states. */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/blockers.h"
#include "tests/suite.h"

#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))
#define ELECTED      "cluster 3\noption pre_vote on\npreset elected n1\n"
#define WRITE        "propose n1 \"add 1\"\n"
#define WAIT         "advance 1min\n"
#define STUCK        ELECTED WAIT "hold disk n2 n3\n" WRITE
#define TRANSFER     "settle\ntransfer n1 -> n2\nsettle\nexpect n2 leader\n"
#define REELECT      "release disk n2 n3\n" TRANSFER

static const struct {
    const char *text;
    search_verb probe;
    const char *blocker; /* "": none */
} runs[] = {
    {ELECTED WRITE WAIT, MOVE_PROBE_CATCH_UP, ""},
    {"cluster 3\npause all\n" WAIT, MOVE_PROBE_WRITE, "no node asks for votes"},
    {"cluster 3\nisolate all\n" WAIT, MOVE_PROBE_WRITE, "candidates get no answers"},
    {"cluster 3\noption pre_vote on\nisolate all\n" WAIT, MOVE_PROBE_WRITE,
     "candidates get no answers"},
    {"cluster 3\nisolate all\n" WAIT, MOVE_PROBE_RESIGN, ""},
    {"cluster 3\nisolate all\n" WAIT, MOVE_PROBE_TRANSFER, ""},
    {"cluster 5\ncrash n3 n4 n5\n" WAIT, MOVE_PROBE_WRITE, "elections fail again and again"},
    {ELECTED WAIT "transfer n1 -> n2\nsettle\n", MOVE_PROBE_WRITE, "leaders keep changing"},
    {STUCK WAIT REELECT, MOVE_PROBE_WRITE, "a member has the entries, but does not answer"},
    {STUCK WAIT REELECT "crash n2\n", MOVE_PROBE_WRITE,
     "a member has the entries, but does not answer"},
    {STUCK WAIT REELECT "advance 3s\n", MOVE_PROBE_WRITE, "leaders keep changing"},
    {"cluster 1\nelect n1\nhold disk n1\n" WRITE WAIT "release disk n1\ncrash n1\nrestart n1\n"
     "elect n1\n",
     MOVE_PROBE_WRITE, "the leader does not commit an entry that a quorum has"},
    {STUCK "advance 1500ms\n" REELECT, MOVE_PROBE_WRITE, "leaders keep changing"},
    {STUCK WAIT REELECT "repeat 20\ntransfer n2 -> n1\nadvance 1s\ntransfer n1 -> n2\n"
                        "advance 1s\nend\n",
     MOVE_PROBE_WRITE, "leaders keep changing"},
    {ELECTED "repeat 6000\n" WRITE "advance 10ms\nend\n" TRANSFER, MOVE_PROBE_WRITE,
     "leaders keep changing"},
    {ELECTED "fail app n3\n" WRITE WAIT TRANSFER, MOVE_PROBE_WRITE, "leaders keep changing"},
    {ELECTED "fail app n3\n" WRITE WAIT TRANSFER, MOVE_PROBE_CATCH_UP,
     "committed entries are not applied"},
    {"cluster 3\npreset elected n1\n" WAIT "timeout n3\n", MOVE_PROBE_WRITE,
     "a member stays in a higher term than the leader"},
    {ELECTED "hold disk n2 n3\n" WRITE WAIT, MOVE_PROBE_WRITE,
     "a member has the entries, but does not answer"},
    {ELECTED "hold n2 n3 -> n1\n" WRITE WAIT, MOVE_PROBE_WRITE,
     "the leader does not commit an entry that a quorum has"},
    {"cluster 3\nbug no_noop\nelect n1\nhold n2 n3 -> n1\n" WRITE "settle\ncrash n1\n" WAIT,
     MOVE_PROBE_WRITE, "the leader has no entry of its own term"},
    {"cluster 2\noption pre_vote on\npreset log n1 n2 \"1@1\"\ntimeout n1\nsettle until n1 "
     "leader\n"
     "hold n1 -> n2\n" WAIT,
     MOVE_PROBE_WRITE, "the leader sends entries again and again"},
    {ELECTED WAIT WRITE, MOVE_PROBE_WRITE, "the leader sends entries again and again"},
    {ELECTED
     "hold n2 n3 -> n1\n" WRITE WAIT
     "inject n2 -> n1 AppendEntriesReply ok no\ninject n3 -> n1 AppendEntriesReply ok no\n"
     "inject n1 -> n2 AppendEntries prev 1@1 entries \"2@1\"\n"
     "inject n1 -> n3 AppendEntries prev 1@1 entries \"2@1\"\n",
     MOVE_PROBE_WRITE, "the leader sends entries again and again"},
    {ELECTED "hold n1 -> n3\n" WRITE WAIT, MOVE_PROBE_WRITE, ""},
    {ELECTED "hold n1 -> n3\n" WRITE WAIT, MOVE_PROBE_CATCH_UP,
     "the leader sends only heartbeats to a member that lacks entries"},
    {ELECTED "crash n3\n" WRITE WAIT, MOVE_PROBE_CATCH_UP, ""},
    {ELECTED "isolate n3\n" WRITE WAIT, MOVE_PROBE_CATCH_UP, ""},
    {ELECTED WAIT WRITE "settle\n", MOVE_PROBE_CATCH_UP,
     "a member does not learn that its entries are committed"},
    {ELECTED "fail app n3\n" WRITE WAIT, MOVE_PROBE_CATCH_UP,
     "committed entries are not applied"},
    {ELECTED "fail app n3\n" WRITE WAIT, MOVE_PROBE_WRITE, ""},
    {ELECTED WAIT "transfer n1 -> n2\n", MOVE_PROBE_WRITE, "a leadership transfer never ends"},
};

typedef struct fixture {
    sim *cluster;
    scenario *script;
    search_traffic traffic;
} fixture;

static void observe(void *self, const sim_event *e)
{
    fixture *f = self;
    search_traffic_observe(&f->traffic, f->cluster, e);
}

static void play(fixture *f, const char *text)
{
    scenario_diagnostics mistakes = {0};
    *f = (fixture){.script = scenario_parse("", text, strlen(text), NULL, NULL, &mistakes)};
    ck_assert_msg(!mistakes.errors, "%s", mistakes.at[0].text);
    f->cluster = scenario_cluster(f->script, NULL, &mistakes);
    sim_observe(f->cluster, (sim_observer){observe, f});
    scenario_outcome outcome;
    /* A forged message may stay in flight. */
    const scenario_overrides only_lists = {.allows_idle_lines = true};
    scenario_run_with(f->script, f->cluster, &only_lists, NULL, &outcome);
    ck_assert_msg(outcome.result == SCENARIO_PASSED, "%s", outcome.where.text);
    scenario_outcome_free(&outcome);
    scenario_diagnostics_free(&mistakes);
}

static void assert_blocker(fixture *f, search_verb probe, const char *wanted)
{
    const search_wait wait = search_wait_begin(f->cluster, &(search_move){.verb = probe});
    const search_blocker_info *found = search_blocker(&f->traffic, f->cluster, &wait);
    const char *blocker = found ? found->text : NULL;
    ck_assert_str_eq(blocker ? blocker : "", wanted);
    sim_free(f->cluster);
    scenario_free(f->script);
}

START_TEST(the_first_missing_step_is_the_blocker)
{
    fixture f;
    play(&f, runs[_i].text);
    assert_blocker(&f, runs[_i].probe, runs[_i].blocker);
}
END_TEST

/* Times from the middle of the wait. */
enum { OLD, NEW };
static const struct {
    struct times {
        sim_us heartbeat, entries, snapshot, answered;
    } traffic;
    const char *blocker;
} laggards[] = {
    {{NEW, NEW, NEW, NEW}, "the leader sends snapshots again and again"},
    {{NEW, NEW, NEW, OLD}, "a member does not answer snapshots"},
    {{NEW, NEW, OLD, NEW}, "the leader sends entries again and again"},
    {{NEW, NEW, OLD, OLD}, "a member does not answer entries"},
    {{NEW, OLD, OLD, NEW}, "the leader sends only heartbeats to a member that lacks entries"},
    {{NEW, OLD, OLD, OLD}, "a member does not answer heartbeats"},
    {{OLD, OLD, OLD, OLD}, "the leader sends nothing to a member that lacks entries"},
};

START_TEST(only_recent_messages_describe_a_member_that_lags)
{
    fixture f;
    play(&f, ELECTED "hold n1 -> n3\n" WRITE WAIT);
    const sim_us middle = sim_now(f.cluster) - SEARCH_MINUTE / 2;
    const struct times at = laggards[_i].traffic;
    f.traffic.nodes[3] = (struct search_node_traffic){.heartbeat = middle + at.heartbeat,
                                                      .entries = middle + at.entries,
                                                      .snapshot = middle + at.snapshot,
                                                      .answered = middle + at.answered};
    assert_blocker(&f, MOVE_PROBE_CATCH_UP, laggards[_i].blocker);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("blockers");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, the_first_missing_step_is_the_blocker, 0, COUNT(runs));
    tcase_add_loop_test(all, only_recent_messages_describe_a_member_that_lags, 0,
                        COUNT(laggards));
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
