/* test_random_search.c - the generator, the judge of progress, and flat text. */
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/verdict.h"
#include "tests/suite.h"

#include <stdlib.h>
#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

START_TEST(every_verb_is_generated)
{
    static search_run run;
    const search_space space = {.books = search_books_new()};
    bool used[MOVE_COUNT] = {0};
    int repeated = 0;
    for (uint64_t seed = 1; seed <= 1500; seed++) {
        ck_assert(search_run_seed(&space, seed, NULL, &run) == VERDICT_PASSED);
        repeated += run.was_repeated;
        for (uint32_t i = 0; i < run.moves_n; i++)
            used[run.moves[i].verb] = true;
    }
    search_books_free(space.books);
    ck_assert_int_lt(repeated, 30);
    /* This engine appends its own no-op, reads at followers, leaves a joint configuration at
     * once, and has no threads or files. */
    for (int verb = 0; verb < MOVE_COUNT; verb++)
        ck_assert_msg(used[verb] || verb == MOVE_HOLD_NOOP || verb == MOVE_RELEASE_NOOP ||
                          verb == MOVE_PROBE_REDIRECT || verb == MOVE_PROBE_LEAVE_JOINT ||
                          search_verbs[verb].need == SIM_NEEDS_PREEMPT ||
                          search_verbs[verb].need == SIM_NEEDS_STORAGE_ERRORS,
                      "no run has: %s", search_verbs[verb].text);
    ck_assert(!used[MOVE_HOLD_NOOP] && !used[MOVE_PROBE_REDIRECT]);
}
END_TEST

START_TEST(what_was_parsed_before_changes_no_run)
{
    static search_run fresh, later;
    const search_space with_books = {.books = search_books_new()};
    for (uint64_t seed = 1; seed <= 60; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &fresh);
        search_run_seed(&with_books, seed, NULL, &later);
        ck_assert_uint_eq(fresh.digest, later.digest);
        ck_assert_uint_eq(fresh.events, later.events);
    }
    search_books_free(with_books.books);
}
END_TEST

START_TEST(degraded_links_and_timeouts_are_repaired_before_a_probe)
{
    static search_run run;
    uint32_t repaired[MOVE_COUNT] = {0};
    for (uint64_t seed = 1; seed <= 400; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &run);
        bool used[MOVE_COUNT] = {0};
        bool degraded[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1] = {0}; /* [n][0]: its timeout */
        const search_move *m = run.moves;
        for (; m < run.moves + run.moves_n && !search_is_probe(m->verb); m++) {
            used[m->verb] = true;
            if (m->verb == MOVE_SET_TIMEOUT)
                degraded[m->node][0] = m->timeout.low != 150000 || m->timeout.high != 300000;
            else if (search_is_degradation(m->verb))
                degraded[m->node][m->other ? m->other : m->node] = m->verb != MOVE_REPAIR_LINK;
            for (uint32_t id = 1; m->verb == MOVE_HEAL && id <= run.nodes; id++)
                memset(&degraded[id][1], 0, SIM_NODES_MAX * sizeof(bool));
        }
        if (m == run.moves + run.moves_n)
            continue;
        ck_assert_msg(!memchr(degraded, true, sizeof degraded), "seed %d", (int)seed);
        for (int verb = 0; verb < MOVE_COUNT; verb++)
            repaired[verb] += used[verb];
    }
    for (int verb = MOVE_LOSSY_LINK; verb <= MOVE_SET_TIMEOUT; verb++)
        ck_assert_msg(repaired[verb], "no probe follows: %s", search_verbs[verb].text);
}
END_TEST

#define ELECTED "cluster 3\npreset elected n1\n"
#define SPARE   "cluster 3\nspare n4\npreset elected n1\n"
#define WRITE   "request client_z \"add 1\" as probe\nawait probe ok within 1min\n"

static const struct {
    const char *name, *text;
    search_result result;
    uint32_t unfair_line;
} trials[] = {
    {"no majority", ELECTED "crash n2 n3\n" WRITE, VERDICT_UNMET, 0},
    {"held disks", ELECTED "hold disk all\n" WRITE, VERDICT_UNMET, 0},
    {"failing applications", ELECTED "fail app all\n" WRITE, VERDICT_UNMET, 0},
    {"clocks set far back", "cluster 3\nskew all -1h\n" WRITE, VERDICT_UNMET, 0},
    {"lossy links", ELECTED "link all <-> all loss 99%\n" WRITE, VERDICT_UNMET, 0},
    {"slow links", "cluster 3\nlink all <-> all latency 2s\n" WRITE, VERDICT_UNMET, 0},
    {"a restless node with a short log",
     "cluster 3\npreset log n1 n2 \"1@1\"\noption n3 election_timeout 1ms\n"
     "option n1 n2 election_timeout 2min\n" WRITE,
     VERDICT_UNMET, 0},
    {"a majority that refuses to start",
     ELECTED "crash n2 n3\ncorrupt disk n2 vote\ncorrupt disk n3 vote\nrestart all\n" WRITE,
     VERDICT_UNMET, 0},
    {"slow network", "cluster 3\noption latency 2s\n" WRITE, VERDICT_UNMET, 0},
    {"waiting for a new voter",
     "cluster 1\nlearner n2\npreset elected n1\ncrash n2\npromote n2\n" WRITE, VERDICT_UNMET,
     0},
    {"a removed server redirects to another removed server",
     "cluster 3\npreset elected n3\nremove n1\nsettle\nremove n3\nsettle\n"
     "skew n1 -1h\n" WRITE,
     VERDICT_PASSED, 0},
    {"an isolated member redirects to a former leader",
     "cluster 5\npreset elected n1\nisolate n1 n2\nstep_down n1\nelect n3\nskew n2 -1h\n" WRITE,
     VERDICT_PASSED, 0},
    {"a transfer yields to a change",
     SPARE "isolate n4\nadd n4\ntransfer n1 -> n2 as probe\nrepeat 50\n"
           "  propose n1 \"add 1\"\n  advance 4ms\nend\nawait probe ok within 1s\n",
     VERDICT_UNMET, 0},
    {"legal heartbeat", ELECTED "inject n1 -> n2 AppendEntries prev 1@1 commit 1\n",
     VERDICT_PASSED, 0},
    {"heartbeat of a follower", ELECTED "inject n3 -> n2 AppendEntries prev 1@1 commit 1\n",
     VERDICT_PASSED, 3},
    {"invented commit", ELECTED "inject n1 -> n2 AppendEntries prev 1@1 commit 2\n",
     VERDICT_PASSED, 3},
    {"durable data torn", ELECTED "torn crash n2\n", VERDICT_PASSED, 3},
    {"clock jump under a lease", "cluster 3\noption lease_reads on\nskew n1 -1s\n",
     VERDICT_PASSED, 3},
    {"a restart with forgotten terms",
     "cluster 4\noption snapshot_every 3\npreset elected n1\n"
     "demote n4 at n1\nsettle\nelect n3\n"
     "request client_c \"add 1\" as write_c\ntimeout n4\nsettle only n1 n2 n4 until n4 leader\n"
     "drop all\nstep_down n3\ntimeout n3\n"
     "timeout n3\nsettle until n3 leader\ndeliver n3 -> n4 AppendEntries\n"
     "disk n4 fail\nadvance 1s\nrestart n4\n",
     VERDICT_PASSED, 0},
    {"a restart with a forgotten membership",
     "cluster 4\noption snapshot_every 3\npreset elected n3\n"
     "propose n3 \"add 1\"\npause n4\npropose n3 \"add 1\"\n"
     "advance 337ms\nreconfigure n2\nadvance 284ms\n"
     "reconfigure n1 n2\npropose n2 \"add 1\"\ncrash n3\n"
     "advance 90ms\nresume n4\nsettle\n"
     "restart n3\n",
     VERDICT_PASSED, 0},
    {"mistake", ELECTED "crash n7\n", VERDICT_INVALID, 0},
};

START_TEST(a_correct_core_is_not_blamed)
{
    search_verdict verdict;
    search_judge(&(search_trial){.text = trials[_i].text}, &verdict);
    ck_assert_msg(verdict.result == trials[_i].result, "%s: %d, %s", trials[_i].name,
                  verdict.result, verdict.message);
    ck_assert_uint_eq(verdict.unfair_line, trials[_i].unfair_line);
}
END_TEST

START_TEST(no_election_timeout_is_below_three_heartbeats)
{
    static search_run run;
    int seen = 0;
    for (uint64_t seed = 1; seen < 20; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &run);
        for (uint32_t i = 0; i < run.moves_n; i++) {
            if (run.moves[i].verb != MOVE_SET_TIMEOUT)
                continue;
            ck_assert_uint_ge(run.moves[i].timeout.low, 150000);
            seen++;
        }
    }
}
END_TEST

/* Violations, stale reads, and several kinds of no progress. */
static const char *const witnessed_bugs[] = {
    "commit_regresses",  "term_not_durable", "read_unconfirmed",        "lease_ignores_drift",
    "quorum_heard_once", "no_noop",          "newcomer_counts_at_once", "transfer_to_lagging",
};

static bool knows_nothing(const void *self, const search_verdict *failure)
{
    (void)self;
    (void)failure;
    return false;
}

START_TEST(a_witness_names_the_same_cause_as_the_judge)
{
    static search_run run;
    const char *const bugs[] = {sim_engine_bug(&sim_engine_native, witnessed_bugs[_i]), NULL};
    const search_space space = {.bugs = bugs,
                                .witness = search_witness_new(knows_nothing, NULL)};
    int compared = 0;
    for (uint64_t seed = 1; *bugs && compared < 3; seed++) {
        if (!search_is_finding(search_run_seed(&space, seed, NULL, &run)))
            continue;
        if (!search_is_finding(search_witness_verdict(space.witness)->result))
            search_run_seed(&space, seed, NULL, &run); /* its first stale read under a lease */
        sim_text text = {0};
        search_verdict judged;
        search_run_write(&space, &run, &text);
        search_judge(&(search_trial){.text = text.at, .bugs = bugs}, &judged);
        const search_verdict *seen = search_witness_verdict(space.witness);
        ck_assert_str_eq(seen->cause, judged.cause);
        ck_assert_int_eq(seen->excuse == EXCUSE_TIMER, judged.excuse == EXCUSE_TIMER);
        sim_text_free(&text);
        compared++;
    }
    free(space.witness);
}
END_TEST

static const char *const crashes[][2] = {
    {"wavetank: raft.c:12: step: Assertion `a < 7' failed.\n", " Assertion a failed"},
    {"  Traceback\n      raise KeyError(x)\n  KeyError: 17\n", " KeyError"},
    {"  n2 failed at the call \"timer\": index 9 [3]\n    log.panicf (x.go:1)\n",
     " failed at the call timer index"},
    {"  assertion `a == b` failed\n  n2 failed at the call 'timer'\n", " assertion a b failed"},
    {"became leader\n", ""},
};

START_TEST(the_cause_of_a_crash_is_its_assertion)
{
    search_verdict verdict = {0};
    search_add_crash_output(&verdict, crashes[_i][0]);
    ck_assert_str_eq(verdict.cause, crashes[_i][1]);
}
END_TEST

START_TEST(only_long_repetitions_are_folded)
{
    sim_text text = {0}, folded = {0};
    sim_text_put(&text, "cluster 3\nheal\nheal\n");
    for (int i = 0; i < 9; i++)
        sim_text_put(&text, "timeout n1\nsettle\n");
    search_fold_repeats(text.at, &folded);
    ck_assert_str_eq(folded.at,
                     "cluster 3\nheal\nheal\nrepeat 9\n  timeout n1\n  settle\nend\n");
    ck_assert_uint_eq(search_count_commands(folded.at), 5);
    sim_text_free(&text);
    sim_text_free(&folded);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("random search");
    TCase *all = tcase_create("all");
    tcase_add_test(suite_slow_cases(suite), every_verb_is_generated);
    tcase_add_test(all, what_was_parsed_before_changes_no_run);
    tcase_add_test(all, degraded_links_and_timeouts_are_repaired_before_a_probe);
    tcase_add_loop_test(all, a_correct_core_is_not_blamed, 0, COUNT(trials));
    tcase_add_loop_test(all, the_cause_of_a_crash_is_its_assertion, 0, COUNT(crashes));
    tcase_add_test(all, no_election_timeout_is_below_three_heartbeats);
    tcase_add_loop_test(all, a_witness_names_the_same_cause_as_the_judge, 0,
                        COUNT(witnessed_bugs));
    tcase_add_test(all, only_long_repetitions_are_folded);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
