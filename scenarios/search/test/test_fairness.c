/* test_fairness.c - when a cluster may wait.  Each excuse has a case that it covers, and the
 * nearest case that it must not cover. */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/moves.h"
#include "tests/suite.h"

#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))
#define ELECTED      "cluster 3\npreset elected n1\n"
#define SPARE        "cluster 3\nspare n4\npreset elected n1\n"
#define WRITE        "propose n1 \"add 1\"\nsettle\n"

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
    scenario_run(f.script, f.cluster, NULL, &outcome);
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

static const struct {
    const char *name, *text;
    bool may_wait;
} stalls[] = {
    {"the snapshot is older than the new member",
     SPARE "snapshot n1\nisolate n4\nadd n4 learner\nsettle\nheal\n", true},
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
    {"a link is held", ELECTED "hold n1 -> n3\n", true},
    {"a disk is held", ELECTED "hold disk n3\n", true},
    {"a node is paused", ELECTED "pause n3\n", true},
    {"only a server that has removed itself has the newest entry",
     "cluster 2\npreset elected n1\nremove n1\ndrop all\ncrash n1\nrestart n1\n", true},
    {"the remaining voter has that entry, too",
     "cluster 2\npreset elected n1\nremove n1\ndeliver n1 -> n2\ncrash n1\nrestart n1\n",
     false},
};

START_TEST(a_stall_is_excused_only_for_a_reason)
{
    const fixture f = play(stalls[_i].text);
    const char *reason =
        search_stuck_reason(f.cluster, &(search_move){.verb = MOVE_PROBE_WRITE}, 0, 0);
    ck_assert_msg((reason == NULL) == stalls[_i].may_wait, "%s", stalls[_i].name);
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
    tcase_add_loop_test(all, an_overtaken_heartbeat_needs_links_that_reorder, 0, 2);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
