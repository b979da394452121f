/* brute_force.c - merging equal states loses no outcome.
 *
 * An outcome is all that the public interface shows of a cluster at the end of a run.  It is
 * computed without the fingerprints that are under test. */
#include "scenarios/search/orders/every_order.h"
#include "sim/base/fold.h"
#include "sim/base/random.h"
#include "tests/suite.h"

#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

enum { STATES_MAX = 4000, CASES = 120 };

typedef struct outcomes {
    uint64_t distinct[STATES_MAX];
    size_t n;
    uint64_t runs, sum; /* sum: of the distinct ones */
} outcomes;

static uint64_t outcome_of(const sim *t)
{
    uint64_t hash = sim_now(t);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(t)), id));) {
        const sim_view *v = sim_view_of(t, id);
        SIM_FOLD(&hash, v->role, v->term, v->vote, v->leader, v->commit, v->first,
                 v->last.index, v->last.term, v->voters, v->transferring_to, sim_applied(t, id),
                 sim_app_hash(t, id), sim_durable_last(t, id), sim_lifecycle_of(t, id));
    }
    sim_request request;
    for (uint64_t id = 1; sim_request_of(t, id, &request); id++)
        SIM_FOLD(&hash, request.name ? request.status : 0);
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        hash += sim_hash_mix(sim_message_hash(sim_engine_of(t), queued.message),
                             queued.message->from * 8U + queued.message->to);
    return hash;
}

static void add_outcome(void *self, const sim *t)
{
    outcomes *all = self;
    const uint64_t outcome = outcome_of(t);
    all->runs++;
    for (size_t i = 0; i < all->n; i++)
        if (all->distinct[i] == outcome)
            return;
    ck_assert_uint_lt(all->n, STATES_MAX);
    all->distinct[all->n++] = outcome;
    all->sum += outcome;
}

static orders_result search(const char *text, orders_options options, outcomes *out)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("x.scenario", text, strlen(text), NULL, NULL, &mistakes);
    ck_assert_msg(!mistakes.errors, "%s in\n%s", mistakes.errors ? mistakes.at[0].text : "",
                  text);
    *out = (outcomes){0};
    options.states_max = STATES_MAX;
    options.at_end = add_outcome;
    options.self = out;
    orders_result result;
    orders_search(s, &options, &mistakes, &result);
    sim_text_free(&result.script);
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
    return result;
}

/* Each follower gets a message and answers it.  Three such pairs interleave in 6!/2^3 ways. */
START_TEST(brute_force_makes_every_interleaving)
{
    const char *text = "cluster 4\npreset elected n1\nheartbeat n1\nsettle\n";
    outcomes all;
    search(text, (orders_options){.brute_force = true}, &all);
    ck_assert_uint_eq(all.runs, 90);
    /* Merged: 3^3 states of the pairs, and one before each of the two commands. */
    ck_assert_uint_eq(search(text, (orders_options){0}, &all).states, 27 + 2);
}
END_TEST

static void count_torn_writes(void *count, const sim_event *e)
{
    *(uint32_t *)count += e->kind == SIM_EVENT_DISK && e->as.disk.op_id == SIM_DISK_OP_TORN;
}

START_TEST(an_added_crash_can_tear_a_pending_write)
{
    uint32_t torn = 0;
    const sim_observer observer = {count_torn_writes, &torn};
    outcomes all;
    search("cluster 2\npreset elected n1\npropose n1 \"add 1\"\nsettle\n",
           (orders_options){.over = {.observers = &observer, .observers_n = 1}, .crashes = 1},
           &all);
    ck_assert_uint_gt(torn, 0);
}
END_TEST

/* In each of these, two orders differ only in one detail that a later command observes. */
START_TEST(a_detail_that_matters_later_keeps_states_apart)
{
    static const char *const texts[] = {
        /* which reply got which latency */
        "cluster 3\noption pre_vote on\ncut n2 <-> n3\nhold n1 -> n2\nhold n1 -> n3\n"
        "campaign n2\ncampaign n3\nsettle\nrelease n1 -> n2\nawait n2 candidate within 1s\n",
        /* a count of events */
        "cluster 3\ntolerant\nelect n1\nheartbeat n1\n"
        "settle until event deliver from n3 ignored \"a vote for an election that is won\"\n",
    };
    outcomes merged;
    ck_assert_int_eq(search(texts[_i], (orders_options){0}, &merged).verdict, ORDERS_HOLDS);
    ck_assert_uint_eq(merged.n, 2);
}
END_TEST

static void put_one_of(const char *const *lines, size_t n, sim_random *random, sim_text *out)
{
    sim_text_format(out, "%s\n", lines[sim_random_between(random, 0, n - 1)]);
}

/* Something starts, its messages race, and later commands depend on what the race has left. */
static void draw_scenario(sim_random *random, sim_text *out)
{
    static const char *const setups[] = {"",
                                         "option pre_vote on",
                                         "option check_quorum on",
                                         "option latency 1ms",
                                         "option lease_reads on",
                                         "option batch_max 1"};
    static const char *const starts[] = {
        "propose n1 \"add 1\" as a",
        "timeout n2",
        "timeout n2\ntimeout n3",
        "heartbeat n1\ntimeout n3",
        "request anna \"add 2\" as a",
        "read n1 \"get\" as a",
        "remove n3 as a",
        "transfer n1 -> n2 as a",
        "fail app n1\npropose n1 \"add 1\"",
        "hold disk n1\npropose n1 \"add 1\"\ntimeout n2",
        "hold n2 -> n1\nhold n3 -> n1\npropose n1 \"add 1\"\nheartbeat n1",
        "isolate n3\npropose n1 \"add 1\"\nsettle\nsnapshot n1\nheal\nheartbeat n1"};
    static const char *const races[] = {"settle",
                                        "settle until n2 leader",
                                        "settle until n1 commit 2",
                                        "settle until n2 n3 last 2",
                                        "settle until event deliver 3 times",
                                        "settle until event deliver 2 times"};
    static const char *const sequels[] = {"deliver",
                                          "drop",
                                          "deliver 2",
                                          "deliver #15",
                                          "advance 3ms",
                                          "await n2 commit 2 within 9ms",
                                          "timeout n3",
                                          "timeout n1",
                                          "crash n2\nrestart n2",
                                          "settle only n1 n3",
                                          "release n2 -> n1"};
    sim_text_put(out, "cluster 3\ntolerant\npreset elected n1\n");
    put_one_of(setups, COUNT(setups), random, out);
    put_one_of(starts, COUNT(starts), random, out);
    put_one_of(races, COUNT(races), random, out);
    put_one_of(sequels, COUNT(sequels), random, out);
    put_one_of(sequels, COUNT(sequels), random, out);
}

static void free_nothing(void *server)
{
    (void)server;
}

/* Round 0 merges by the core's state.  Round 1 hosts the same core as a foreign engine, which
 * merges by inputs and has no checkpoints. */
START_TEST(merging_keeps_every_outcome)
{
    static sim_engine hosted;
    hosted = sim_engine_native;
    hosted.name = "hosted";
    hosted.free = free_nothing;
    uint32_t informative = 0;
    for (uint64_t seed = 0; seed < CASES; seed++) {
        sim_random random = sim_random_stream(seed, (uint64_t)_i, 0);
        sim_text text = {0};
        draw_scenario(&random, &text);
        orders_options options = {
            .drops = seed % 5 == 0, .crashes = seed % 5 == 1, .brute_force = true};
        outcomes all;
        outcomes merged;
        sim_engine_use(&sim_engine_native);
        const orders_result expected = search(text.at, options, &all);
        if (expected.verdict != ORDERS_STATE_LIMIT) {
            options.brute_force = false;
            ck_assert(sim_engine_use(_i ? &hosted : &sim_engine_native));
            const orders_result actual = search(text.at, options, &merged);
            ck_assert_msg(actual.verdict == expected.verdict && merged.sum == all.sum,
                          "%zu outcomes instead of %zu in case %d:\n%s", merged.n, all.n,
                          (int)seed, text.at);
            informative += all.n > 1 && actual.states < expected.states;
        }
        sim_text_free(&text);
    }
    ck_assert_uint_ge(informative, CASES / 4);
}
END_TEST

/* Fires once in the first run, and twice in later ones. */
static void fire_unrepeatably(void *server, sim_us now, sim_timer timer)
{
    static uint32_t calls;
    if (calls++)
        sim_engine_native.timer(server, now, timer);
    sim_engine_native.timer(server, now, timer);
}

START_TEST(an_engine_that_changes_its_answers_is_reported)
{
    static sim_engine fickle;
    fickle = sim_engine_native;
    fickle.name = "fickle";
    fickle.free = free_nothing;
    fickle.timer = fire_unrepeatably;
    ck_assert(sim_engine_use(&fickle));
    outcomes all;
    ck_assert_int_eq(search("cluster 3\nelect n1\n", (orders_options){0}, &all).verdict,
                     ORDERS_UNREPEATABLE);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("every order");
    TCase *tc = tcase_create("brute force");
    tcase_add_test(tc, brute_force_makes_every_interleaving);
    tcase_add_test(tc, an_added_crash_can_tear_a_pending_write);
    tcase_add_loop_test(tc, a_detail_that_matters_later_keeps_states_apart, 0, 2);
    tcase_add_loop_test(suite_slow_cases(suite), merging_keeps_every_outcome, 0, 2);
    tcase_add_test(tc, an_engine_that_changes_its_answers_is_reported);
    suite_add_tcase(suite, tc);
    return suite_main(suite);
}
