/* examples.c - what the documentation shows runs as it stands there. */
#include "scenarios/lang/test/lang_test.h"

/* clang-format off */
static const char partitioned_leader[] =
    "scenario \"A partitioned leader steps down when the partition heals\"\n"
    "about \"\"\"\n"
    "The leader is cut off from the majority; the others elect a new one. When the\n"
    "partition heals, the old leader meets the higher term, follows, and its\n"
    "uncommitted entry is replaced.\n"
    "\"\"\"\n"
    "cite \"Raft thesis 3.4, 3.5\"\n"
    "\n"
    "cluster 3\n"
    "option pre_vote on\n"
    "\n"
    "prepare \"n3 becomes leader\"\n"
    "  uses leader_election.all_yes_votes.with_pre_vote\n"
    "  timeout n3\n"
    "  settle\n"
    "  expect n3 leader term 1 commit 1          # the no-op of its term\n"
    "  expect n1 n2 follower follows n3\n"
    "\n"
    "section \"The leader is cut off\"\n"
    "  tests network_partition.leader_isolation\n"
    "  partition n3 | n1 n2\n"
    "  propose n3 \"add 1\" as lost\n"
    "  settle\n"
    "  expect n3 commit 1 last 2\n"
    "  expect lost pending\n"
    "\n"
    "section \"The majority elects n1\"\n"
    "  tests leader_election.post_partition\n"
    "  timeout n1\n"
    "  settle\n"
    "  expect n1 leader term 2 commit 2\n"
    "  expect n3 leader term 1                    # it has not heard\n"
    "\n"
    "section \"The partition heals\"\n"
    "  tests leader_election.step_down_on_higher_term\n"
    "  tests log_replication.conflict_resolution\n"
    "  heal\n"
    "  heartbeat n1\n"
    "  settle\n"
    "  expect n3 follower term 2 follows n1\n"
    "  expect all commit 2 log \"1@1 2@2\"\n"
    "  expect lost failed\n";

static const char lost_vote_reply[] =
    "scenario \"A lost vote reply splits nothing: one vote is enough with the candidate's own\"\n"
    "cluster 3\n"
    "section \"One reply is dropped, one is delivered\"\n"
    "  tests leader_election.partial_election\n"
    "  timeout n1\n"
    "  expect message n1 -> n2 RequestVote term 1 last 0@0\n"
    "  expect message n1 -> n3 RequestVote term 1\n"
    "  deliver n1 -> n2\n"
    "  deliver n1 -> n3\n"
    "  drop n3 -> n1 RequestVoteReply\n"
    "  expect n1 candidate term 1 vote n1\n"
    "  deliver n2 -> n1\n"
    "  expect n1 leader\n"
    "  expect queue 2                              # the first AppendEntries to n2 and n3\n";

static const char unsynced_entries[] =
    "scenario \"Entries that were never synced are lost in a crash, acknowledged ones are not\"\n"
    "cluster 3\n"
    "prepare \"A leader\"\n"
    "  uses leader_election.all_yes_votes.without_pre_vote\n"
    "  elect n1\n"
    "section \"n2 crashes before its disk is synced\"\n"
    "  tests node_lifecycle.crash_simulation\n"
    "  hold disk n2\n"
    "  propose n1 \"add 5\" as first\n"
    "  settle\n"
    "  expect n2 last 2 durable 1\n"
    "  expect first ok                             # n1 and n3 are a majority\n"
    "  crash n2\n"
    "  restart n2\n"
    "  expect n2 follower last 1\n"
    "  release disk n2\n"
    "  heartbeat n1\n"
    "  settle\n"
    "  expect all log \"1@1 2@1\" commit 2\n";

static const char storm[] =
    "scenario \"Five nodes keep their promises in a storm\"\n"
    "cluster 5\n"
    "option pre_vote on\n"
    "option check_quorum on\n"
    "app kv\n"
    "seed 7\n"
    "\n"
    "section \"Storm\"\n"
    "  tests system_reliability.fault_tolerance\n"
    "  clients 4 rate 50/s mix put 40% get 40% cas 20% keys 8\n"
    "  nemesis loss 5% duplicate 1% latency 1ms..40ms\n"
    "  nemesis partitions every 5s for 1s..4s\n"
    "  nemesis crashes every 7s down 100ms..3s\n"
    "  nemesis slow_disks 5ms..80ms\n"
    "  advance 2min\n"
    "section \"Calm\"\n"
    "  calm\n"
    "  await leader within 5s\n"
    "  await all applied equal within 10s\n"
    "  expect linearizable\n"
    "  expect logs equal\n";

/* clang-format on */

static void passes(const char *name, const char *text, uint32_t expects)
{
    scenario_diagnostics d = {0};
    scenario_outcome q = {0};
    sim_text told = {0};
    scenario *s = scenario_parse("x.scenario", text, strlen(text), NULL, NULL, &d);
    lang_test_mistakes(&d, &told);
    ck_assert_msg(!d.errors, "%s: %s", name, told.at);
    sim *t = scenario_cluster(s, NULL, &d);
    ck_assert_ptr_nonnull(t);
    scenario_run(s, t, NULL, &q);
    ck_assert_msg(q.result == SCENARIO_PASSED, "%s: line %u: %s; expected %s, actual %s", name,
                  q.where.line, q.where.text, q.expected, q.actual);
    if (expects)
        ck_assert_uint_eq(q.expects, expects);
    scenario_outcome_free(&q);
    sim_free(t);
    scenario_free(s);
    sim_text_free(&told);
    scenario_diagnostics_free(&d);
}

START_TEST(the_examples_of_the_language_run_verbatim)
{
    passes("partitioned leader", partitioned_leader, 9);
    passes("lost vote reply", lost_vote_reply, 5);
    passes("unsynced entries", unsynced_entries, 4);
}
END_TEST

/* Clients and weather are not there yet: each line that needs them is told, and no other. */
START_TEST(what_is_not_there_yet_is_told_clearly)
{
    scenario_diagnostics d = {0};
    sim_text told = {0};
    scenario_free(scenario_parse("x.scenario", storm, strlen(storm), NULL, NULL, &d));
    lang_test_mistakes(&d, &told);
    static const uint32_t lines[] = {10, 11, 12, 13, 14, 17, 20};
    ck_assert_msg(d.n == sizeof lines / sizeof *lines, "%s", told.at);
    for (uint32_t i = 0; i < d.n; i++)
        ck_assert_msg(d.at[i].line == lines[i] && d.at[i].hint, "%s", told.at);
    sim_text_free(&told);
    scenario_diagnostics_free(&d);
}
END_TEST

START_TEST(each_command_has_an_example_that_passes)
{
    const scenario_command_info *c = scenario_row(scenario_commands, (uint32_t)_i, NULL);
    /* The built-in core has no threads, so tests/language/test_threads.py runs these examples. */
    if (lang_test_can_run(c->example) && !strstr(c->example, "\npreempt "))
        passes(c->name, c->example, 0);
    ck_assert_msg(strstr(c->example, c->name) != NULL, "%s is not in its example", c->name);
    ck_assert_msg(*c->summary && *c->text && *c->forms, "%s is not documented", c->name);
}
END_TEST

START_TEST(each_condition_has_an_example_that_passes)
{
    const scenario_command_info *c = scenario_row(scenario_conditions, (uint32_t)_i, NULL);
    if (lang_test_can_run(c->example))
        passes(c->name, c->example, 0);
    ck_assert_msg(strstr(c->example, c->name) != NULL, "%s is not in its example", c->name);
    ck_assert_msg(*c->summary && *c->forms, "%s is not documented", c->name);
}
END_TEST

/* The first release refused its commands as names.  Any later one may be in use as a name. */
START_TEST(only_the_first_commands_cannot_be_defined)
{
    enum { FIRST_COMMANDS = 67 };
    const scenario_command_info *c;
    int refused = 0;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        scenario_diagnostics d = {0};
        sim_text text = {0};
        sim_text_format(&text, "cluster 3\ndefine %s\n  crash n1\nend\n", c->name);
        scenario_free(scenario_parse("x.scenario", text.at, text.len, NULL, NULL, &d));
        refused += d.errors != 0;
        if (d.errors)
            ck_assert_ptr_nonnull(strstr(d.at[0].text, "is a command already"));
        scenario_diagnostics_free(&d);
        sim_text_free(&text);
    }
    ck_assert_int_eq(refused, FIRST_COMMANDS);
    passes("later", "cluster 3\ndefine busy\n  crash n1\nend\nbusy\nexpect n1 crashed\n", 1);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("examples");
    TCase *all = tcase_create("examples");
    const int commands = lang_test_count(scenario_commands);
    const int conditions = lang_test_count(scenario_conditions);
    tcase_add_test(all, the_examples_of_the_language_run_verbatim);
    tcase_add_test(all, what_is_not_there_yet_is_told_clearly);
    tcase_add_test(all, only_the_first_commands_cannot_be_defined);
    tcase_add_loop_test(all, each_command_has_an_example_that_passes, 0, commands);
    tcase_add_loop_test(all, each_condition_has_an_example_that_passes, 0, conditions);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
