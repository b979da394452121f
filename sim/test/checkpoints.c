/* checkpoints.c - a copy of a cluster's memory takes it back to where it was: from there it
 * does the same again, or something else. */
#include "sim/test/cluster.h"
#include "sim/test/storm.h"

/* Acts at random; what came of them. */
static uint64_t go_on(storm *s, int acts)
{
    for (int i = 0; i < acts; i++)
        act_roughly(s, NO_HARM);
    const sim_violation_info *v = sim_violation(s->t);
    ck_assert_msg(!v, "%s: %s; %s", v->invariant, v->one, v->other);
    return sim_digest(s->t);
}

/* Clusters of all applications, sizes and options, with crashes, snapshots, new members,
 * sessions and messages of all kinds on their way. */
START_TEST(the_same_follows_each_time)
{
    enum { BEFORE = 150, AFTER = 100, TIMES = 4 };
    storm s;
    const sim_config config = storm_config(&s, (uint64_t)_i);
    s.t = sim_new(&config, NULL);
    go_on(&s, BEFORE);
    const storm then = s;
    const uint64_t digest_then = sim_digest(s.t);
    sim_checkpoint *c = sim_checkpoint_new(s.t, NULL);
    const uint64_t digest = go_on(&s, AFTER);
    ck_assert_uint_ne(digest, digest_then);
    for (int i = 0; i < TIMES; i++) {
        s = then;
        sim_checkpoint_restore(s.t, c);
        ck_assert_uint_eq(sim_digest(s.t), digest_then);
        if (i % 2) { /* somewhere else in between */
            roll(&s, 7);
            go_on(&s, AFTER * 2);
            s = then;
            sim_checkpoint_restore(s.t, c);
        }
        ck_assert_uint_eq(go_on(&s, AFTER), digest);
    }
    sim_checkpoint_free(c);
    sim_free(s.t);
}
END_TEST

/* One beginning, many runs: what a search does. */
START_TEST(many_runs_have_one_beginning)
{
    enum { RUNS = 3000 };
    static const char *const commands[] = {"add 1", "add 2", "sub 3"};
    sim *t = cluster(3);
    uint64_t digest[3] = {0};
    DO(sim_elect(t, A, e));
    sim_checkpoint *c = sim_checkpoint_new(t, NULL);
    for (int i = 0; i < RUNS; i++) {
        sim_checkpoint_restore(t, c);
        propose(t, A, commands[i % 3], NULL);
        DO(settle(t, e) && sim_elect(t, B, e));
        ck_assert_str_eq(app(t, B), i % 3 == 0 ? "1" : i % 3 == 1 ? "2" : "-3");
        if (i >= 3)
            ck_assert_uint_eq(sim_digest(t), digest[i % 3]);
        digest[i % 3] = sim_digest(t);
    }
    ck_assert_uint_ne(digest[0], digest[1]);
    sim_checkpoint_free(c);
    sim_free(t);
}
END_TEST

/* Each checkpoint branches from a random earlier one.  Some branches need far more memory. */
START_TEST(checkpoints_form_a_tree)
{
    enum { BRANCHES = 12, JUMPS = 40 };
    sim_random random = sim_random_stream((uint64_t)_i, 0, 0);
    sim_checkpoint *saved[BRANCHES];
    uint64_t settled_digest[BRANCHES];
    sim *t = cluster(3);
    DO(sim_elect(t, A, e));
    for (uint64_t i = 0; i < BRANCHES; i++) {
        if (i)
            sim_checkpoint_restore(t, saved[sim_random_between(&random, 0, i - 1)]);
        for (uint64_t n = sim_random_between(&random, 1, i % 3 ? 2000 : 5); n; n--)
            propose(t, A, "add 1", NULL);
        saved[i] = sim_checkpoint_new(t, NULL);
        DO(settle(t, e));
        settled_digest[i] = sim_digest(t);
    }
    for (int i = 0; i < JUMPS; i++) {
        const uint64_t to = sim_random_between(&random, 0, BRANCHES - 1);
        sim_checkpoint_restore(t, saved[to]);
        DO(settle(t, e));
        ck_assert_uint_eq(sim_digest(t), settled_digest[to]);
    }
    for (int i = 0; i < BRANCHES; i++)
        sim_checkpoint_free(saved[i]);
    sim_free(t);
}
END_TEST

START_TEST(memory_taken_after_a_checkpoint_is_reused)
{
    enum { BYTES = 1 << 20 };
    sim_pool *pool = sim_pool_new(NULL);
    sim_pool_copy *empty = sim_pool_save(pool);
    const void *first = sim_pool_alloc(pool, BYTES);
    sim_pool_restore(pool, empty);
    ck_assert_ptr_eq(sim_pool_alloc(pool, BYTES), first);
    free(empty);
    sim_pool_free(pool);
}
END_TEST

/* Also out of a violation, after which nothing moves. */
START_TEST(a_violation_is_taken_back)
{
    static const char *const bugs[] = {"vote_twice", NULL};
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .bugs = bugs}, NULL);
    sim_checkpoint *c = sim_checkpoint_new(t, NULL);
    for (int i = 0; i < 3; i++) {
        DO(sim_timeout(t, A, e) && sim_timeout(t, B, e));
        ck_assert(!settle(t, &(sim_error){0}));
        ck_assert_ptr_nonnull(sim_violation(t));
        sim_checkpoint_restore(t, c);
        ck_assert_ptr_null(sim_violation(t));
    }
    DO(sim_elect(t, A, e));
    sim_checkpoint_free(c);
    sim_free(t);
}
END_TEST

static int servers;

static void *create_counted(const sim_engine_config *config)
{
    servers++;
    return sim_engine_native.create(config);
}

static void free_counted(void *self)
{
    (void)self;
    servers--;
}

/* Such as a library with a heap of its own: it frees each server, and is not copied. */
START_TEST(an_engine_with_memory_of_its_own_is_not_copied)
{
    sim_engine engine = sim_engine_native;
    engine.name = "other";
    engine.create = create_counted;
    engine.free = free_counted;
    sim_error error;
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .engine = &engine}, NULL);
    ck_assert_ptr_null(sim_checkpoint_new(t, &error));
    ck_assert_str_eq(error.text,
                     "the engine 'other' has memory of its own, which cannot be copied");
    ck_assert_str_eq(error.hint, "run it again from the start");
    ck_assert_int_eq(servers, 3);
    DO(sim_crash(t, B, false, e));
    ck_assert_int_eq(servers, 2);
    sim_free(t);
    ck_assert_int_eq(servers, 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sim checkpoints");
    TCase *tc = tcase_create("checkpoints");
    tcase_add_loop_test(tc, the_same_follows_each_time, 0, 30);
    tcase_add_test(tc, many_runs_have_one_beginning);
    tcase_add_loop_test(tc, checkpoints_form_a_tree, 0, 2);
    tcase_add_test(tc, memory_taken_after_a_checkpoint_is_reused);
    tcase_add_test(tc, a_violation_is_taken_back);
    tcase_add_test(tc, an_engine_with_memory_of_its_own_is_not_copied);
    suite_add_tcase(suite, tc);
    return suite_main(suite);
}
