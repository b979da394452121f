/* test_verdicts.c - the excuses and causes of failures.  Each excuse has a case that it covers,
 * and the nearest case that it must not cover. */
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/verdict.h"
#include "tests/suite.h"

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

static search_verdict judge(const char *text)
{
    search_verdict verdict;
    search_judge(&(search_trial){.text = text}, &verdict);
    ck_assert_msg(verdict.result != VERDICT_INVALID, "%s in\n%s", verdict.message, text);
    return verdict;
}

/* Each of these ends in a violation, with or without the faults in its middle. */
#define DOUBLE_VOTE(setup, faults)                                                             \
    "cluster 3\nbug vote_twice\n" setup "preset elected n1\n" faults                           \
    "campaign n2\ncampaign n3\nsettle\n"
#define STALE_LEASE(setup, faults)                                                             \
    "cluster 3\noption check_quorum on\noption lease_reads on\nbug "                           \
    "lease_survives_transfer\n" setup "preset elected n1\nheartbeat n1\nsettle\n"              \
    "transfer n1 -> n2\ndeliver n1 -> n2 TimeoutNow\nisolate n1\nsettle\n" faults              \
    "read n1 \"get\" lease\n"
/* The correct core answers a stale read if the faults elect a successor within its lease. */
#define EARLY_VOTE(faults)                                                                     \
    "cluster 3\noption check_quorum on\noption lease_reads on\npreset elected n1\n"            \
    "heartbeat n1\nsettle\nisolate n1\n" faults "settle\nread n1 \"get\" lease\n"
#define PENDING_WRITE "hold disk n1\npropose n1 \"add 1\"\ndrop all\n"
#define REBOOT        "release disk n1\nrestart n1\n"

static const struct {
    const char *name, *text;
    search_excuse excuse;
} excuses[] = {
    {"a torn durable entry", DOUBLE_VOTE("", "torn crash n1\nrestart n1\n"), EXCUSE_DISK},
    {"a torn pending write", DOUBLE_VOTE("", PENDING_WRITE "torn crash n1\n" REBOOT),
     EXCUSE_NONE},
    {"a torn pending write, by selector",
     DOUBLE_VOTE("", PENDING_WRITE "torn crash leader\n" REBOOT), EXCUSE_NONE},
    {"damage that is skipped", DOUBLE_VOTE("tolerant\n", "corrupt disk n1 entry 9\n"),
     EXCUSE_NONE},
    {"a wiped disk", DOUBLE_VOTE("", "crash n1\nrestart n1 wiped\n"), EXCUSE_DISK},
    {"a restart", DOUBLE_VOTE("", "crash n1\nrestart n1\n"), EXCUSE_NONE},
    {"a corrupt entry", DOUBLE_VOTE("", "corrupt disk n1 entry 1\n"), EXCUSE_DISK},
    {"a corrupt message", DOUBLE_VOTE("", "heartbeat n1\ncorrupt n1 -> n2\n"), EXCUSE_NONE},
    {"an invented commit",
     DOUBLE_VOTE("", "inject n1 -> n2 AppendEntries prev 1@1 commit 2\ndrop all\n"),
     EXCUSE_FORGERY},
    {"an invented term",
     DOUBLE_VOTE("", "inject n1 -> n2 AppendEntries prev 1@1 commit 1 term 2\ndrop all\n"),
     EXCUSE_FORGERY},
    {"an invented entry",
     DOUBLE_VOTE("", "inject n1 -> n2 AppendEntries prev 1@1 commit 1 entries \"2@1\"\n"
                     "drop all\n"),
     EXCUSE_FORGERY},
    {"an overtaken heartbeat",
     DOUBLE_VOTE("", "inject n1 -> n2 AppendEntries prev 1@1 commit 1\ndrop all\n"),
     EXCUSE_NONE},
    {"the same in another order",
     DOUBLE_VOTE("", "inject leader -> n2 AppendEntries term 1 commit 1 prev 1@1\ndrop all\n"),
     EXCUSE_NONE},
    {"a clock jump that ends a promise",
     EARLY_VOTE("skew n2 +150ms\nskew n3 +150ms\ncampaign n2\n"), EXCUSE_CLOCK},
    {"a drift that ends a promise",
     EARLY_VOTE("drift n2 50%\ndrift n3 50%\ndrift n1 -50%\nadvance 210ms\n"), EXCUSE_CLOCK},
    {"a clock jump without effect", STALE_LEASE("", "skew n3 +1ms\n"), EXCUSE_NONE},
    {"a drift without effect", STALE_LEASE("", "drift n3 1%\n"), EXCUSE_NONE},
    {"drifting clocks without effect", STALE_LEASE("option clock_drift 1%\n", ""), EXCUSE_NONE},
    {"exact clocks under a lease", STALE_LEASE("", ""), EXCUSE_NONE},
    {"a clock jump and a double vote", DOUBLE_VOTE("", "skew n3 +1ms\n"), EXCUSE_NONE},
    {"drifting clocks and a double vote", DOUBLE_VOTE("option clock_drift 1%\n", ""),
     EXCUSE_NONE},
    {"a forced election under a lease",
     "cluster 3\noption lease_reads on\npreset elected n1\ncut n1 <-> n2\nrepeat 4\nheartbeat "
     "n1\n"
     "settle\nend\nisolate n1\ncampaign n3 anyway\nsettle\nread n1 \"get\" lease\n",
     EXCUSE_CAMPAIGN},
    {"a forced election without effect", STALE_LEASE("", "campaign n3 anyway\n"), EXCUSE_NONE},
    {"a forced election and a double vote",
     "cluster 3\nbug vote_twice\ncampaign n1 anyway\ncampaign n2 anyway\nsettle\n",
     EXCUSE_NONE},
};

START_TEST(only_a_fault_outside_the_model_excuses_a_violation)
{
    const search_verdict v = judge(excuses[_i].text);
    ck_assert_msg(v.result == VERDICT_VIOLATION && v.excuse == excuses[_i].excuse,
                  "%s: result %d, excuse %d, %s", excuses[_i].name, v.result, v.excuse,
                  v.message);
}
END_TEST

#define STALE_READ(name)                                                                       \
    "cluster 3\nbug read_unconfirmed\npreset elected n1\nisolate n1\nelect n2\n"               \
    "read n1 \"get\"" name "\n"
#define UNWRITTEN(nodes, hops)                                                                 \
    "cluster " nodes "\nbug leader_counts_unwritten\npreset elected n1\nhold disk n1\n"        \
    "propose n1 \"add 1\"\n" hops
#define READ_FACTS                                                                             \
    ": had committed when request began to read at event; answered it with its state after "   \
    "index"

/* A finding's file name is a hash of its cause, so these texts must not change. */
static const char *const causes[][2] = {
    {DOUBLE_VOTE("", ""), "Election Safety: voted for in term; voted for in term"},
    {DOUBLE_VOTE("", "crash n1\nrestart n1\n"),
     "Election Safety: voted for in term; voted for in term"},
    {"cluster ann bob cy\nbug vote_not_durable\ntimeout ann\ndeliver ann -> cy\ncrash cy\n"
     "restart cy\ntimeout bob\ndeliver bob -> cy\n",
     "Election Safety, after a restart: voted for in term; voted for in term"},
    {UNWRITTEN("5", "settle only n1 n2 n3\n"),
     "Committed stays: committed; too few disks hold it"},
    {UNWRITTEN("3", "settle only n1 n2\n"),
     "Committed stays: committed; too few disks hold it"},
    {STALE_READ(""), "linearizable" READ_FACTS},
    {STALE_READ(" as balance"), "linearizable" READ_FACTS},
    {STALE_LEASE("", ""), "linearizable, with a lease during a transfer" READ_FACTS},
    {EARLY_VOTE("skew n2 +150ms\nskew n3 +150ms\ncampaign n2\n"),
     "linearizable, with leases" READ_FACTS},
};

START_TEST(a_cause_has_the_rule_and_its_circumstance_only)
{
    const search_verdict v = judge(causes[_i][0]);
    ck_assert_str_eq(v.cause, causes[_i][1]);
}
END_TEST

#define NO_RESIGNATION                                                                         \
    "cluster 3\noption check_quorum on\nbug quorum_heard_once\npreset elected n1\nisolate "    \
    "n1\n"
#define NO_TRANSFER                                                                            \
    "cluster 3\nbug transfer_never_ends\npreset elected n1\nisolate n2\ntransfer n1 -> "       \
    "n2\nadvance 1s\nheal\ncrash n2\n"
#define WRITE "request client_z \"add 1\" as probe\n"

#define NO_CATCH_UP                                                                            \
    "cluster 3\noption snapshot_every 3\nbug probe_stuck\npreset elected n3\ntimeout "         \
    "n1\nisolate n3\nsettle\nheal\n" WRITE
#define LOADED(rounds, pause)                                                                  \
    "cluster 2\nbug transfer_takes_writes\npreset elected n1\ntransfer n1 -> n2 as "           \
    "probe\nrepeat " rounds "\npropose n1 \"add 1\"\nadvance " pause                           \
    "\nend\nawait probe ok within 1s\n"
#define NO_READ "cluster 3\nbug no_noop\nelect n1\nadvance 1s\nread n1 \"get\" as "

static const struct {
    const char *text;
    search_result result;
} waits[] = {
    {NO_CATCH_UP "await all applied equal within 1min\n", VERDICT_STUCK},
    {NO_CATCH_UP "await all applied equal within 9s\n", VERDICT_STUCK},
    {NO_CATCH_UP "await all applied equal within 3s\n", VERDICT_UNMET},
    {NO_CATCH_UP "await logs equal within 1min\n", VERDICT_UNMET},
    {NO_READ "probe\nawait not probe pending within 5s\n", VERDICT_STUCK},
    {NO_READ "probe\nawait not probe pending within 4s\n", VERDICT_UNMET},
    {LOADED("50", "4ms"), VERDICT_STUCK},
    {LOADED("51", "4ms"), VERDICT_UNMET},
    {LOADED("50", "3900us"), VERDICT_UNMET},
    {NO_READ "mine\nawait not mine pending within 5s\n", VERDICT_UNMET},
    {NO_RESIGNATION "await not n1 leader within 5s\n", VERDICT_STUCK},
    {NO_RESIGNATION "await not n1 leader within 50ms\n", VERDICT_UNMET},
    {NO_RESIGNATION "await n2 leader within 5s\nexpect not n1 leader\n", VERDICT_UNMET},
    {NO_TRANSFER WRITE "await probe ok within 1min\n", VERDICT_STUCK},
    {NO_TRANSFER WRITE "await probe ok within 1s\n", VERDICT_UNMET},
    {NO_TRANSFER WRITE "crash n3\nrestart n3\nawait probe ok within 1min\n", VERDICT_UNMET},
    {"cluster 3\n" WRITE "await probe ok \"2\" within 1min\n", VERDICT_UNMET},
};

START_TEST(only_a_whole_probe_shows_that_a_cluster_is_stuck)
{
    ck_assert_int_eq(judge(waits[_i].text).result, waits[_i].result);
}
END_TEST

START_TEST(a_stuck_run_names_its_symptom_and_then_its_blocker)
{
    const search_verdict v = judge(NO_CATCH_UP "await all applied equal within 1min\n");
    ck_assert_str_eq(v.message,
                     "a member never catches up: the leader sends snapshots again and again");
}
END_TEST

START_TEST(a_mistake_is_no_result)
{
    search_verdict v;
    search_judge(&(search_trial){.text = "cluster 3\ncrash n7\n"}, &v);
    ck_assert_int_eq(v.result, VERDICT_INVALID);
    ck_assert_str_eq(v.message, "there is no node 'n7' in this cluster");
}
END_TEST

START_TEST(an_unmet_scenario_is_described_by_its_first_failure)
{
    search_verdict v;
    const char *text = "cluster 3\nelect n1\nexpect n1 term 2\ncrash n2 n3\nexpect n2 leader\n";
    search_judge(&(search_trial){.text = text, .keep_going = true}, &v);
    ck_assert_str_eq(v.cause,
                     "failed expectation: under faults: expected n1 term 2, found n1 term 1");
    ck_assert_str_eq(v.subject, "term");
    ck_assert_uint_eq(v.line, 3);
    ck_assert(v.must_write && v.must_catch_up && !v.pending && !v.endless);
    v = judge("cluster 3\ncrash n2 n3\nresume n1\n");
    ck_assert_str_eq(v.title, "failed command");
    ck_assert_str_eq(v.subject, "resume");
    ck_assert(!v.must_write && !v.must_catch_up);
}
END_TEST

START_TEST(a_note_of_the_author_is_no_skipped_command)
{
    const search_verdict v =
        judge("cluster 3\ntolerant\nnote \"skipped: nothing\"\nresume n1\n");
    ck_assert_uint_eq(v.skipped_n, 1);
    ck_assert_uint_eq(v.skipped[0], 4);
}
END_TEST

/* Few runs reach this bug without the tactic that deposes a leader unnoticed. */
START_TEST(the_search_asks_a_deposed_leader_to_read)
{
    static search_run run;
    const search_space space = {.bugs = (const char *const[]){"read_unconfirmed", NULL}};
    int found = 0;
    for (uint64_t seed = 1; seed <= 600; seed++)
        found += search_is_finding(search_run_seed(&space, seed, NULL, &run));
    ck_assert_int_ge(found, 8);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("verdicts");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, only_a_fault_outside_the_model_excuses_a_violation, 0,
                        COUNT(excuses));
    tcase_add_loop_test(all, a_cause_has_the_rule_and_its_circumstance_only, 0, COUNT(causes));
    tcase_add_loop_test(all, only_a_whole_probe_shows_that_a_cluster_is_stuck, 0, COUNT(waits));
    tcase_add_test(all, a_stuck_run_names_its_symptom_and_then_its_blocker);
    tcase_add_test(all, a_mistake_is_no_result);
    tcase_add_test(all, an_unmet_scenario_is_described_by_its_first_failure);
    tcase_add_test(all, a_note_of_the_author_is_no_skipped_command);
    tcase_add_test(all, the_search_asks_a_deposed_leader_to_read);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
