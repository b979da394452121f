/* assertions.c - a user's test program for test_assertions.py, in which most cases must fail.
 * Its engine is the template, with the faults that `fault` chooses. */
#include "tools/c_tests/wavetank_check.h"

#include <signal.h>
#include <unistd.h>

static enum { CORRECT, CRASHES, FORGETS_LOG, EXITS, VANISHES, IS_SLOW, VARIES } fault;
static int timers;

static void faulty_timer(void *self, sim_us now, sim_timer which)
{
    timers++;
    if (fault == CRASHES)
        abort();
    if (fault == EXITS)
        exit(0);
    if (fault == VANISHES)
        _exit(0);
    if (fault == IS_SLOW && timers > 2) /* in a rerun, after the run and its repetition */
        pause();
    wavetank_engine.timer(self, now,
                          fault == VARIES && timers > 1 ? SIM_TIMER_HEARTBEAT : which);
}

static void faulty_start(void *self, sim_us now, const sim_durable *disk)
{
    sim_durable read = *disk;
    read.n = fault == FORGETS_LOG ? 0 : read.n;
    wavetank_engine.start(self, now, &read);
}

static const sim_engine *engine(void)
{
    static sim_engine changed;
    changed = wavetank_engine;
    changed.timer = faulty_timer;
    changed.start = faulty_start;
    return &changed;
}

static void elects(sim *t)
{
    ck_assert(sim_elect(t, 1, NULL));
}

static void asserts_wrongly(sim *t)
{
    elects(t);
    ck_assert_uint_eq(sim_view_of(t, 1)->term, 7);
}

static void expects_wrongly(sim *t)
{
    elects(t);
    sim_expect(t, __LINE__, "n2 leader", "n2 follower", false);
}

static void restarts_a_follower(sim *t)
{
    sim_elect(t, 1, NULL);
    sim_crash(t, 3, false, NULL);
    sim_restart(t, 3, false, NULL);
}

START_TEST(passes)
{
    (void)signal(SIGALRM, SIG_IGN);
    ck_assert_scenario(engine(), "cluster 3\ntimeout n1\nshow nodes\n");
    ck_assert_int_eq(timers, 1); /* once, and in this process */
    ck_assert_scenario(&wavetank_engine, "with pre_vote on off\ncluster 1\n");
    ck_assert_scenario_file(NULL, "includes.scenario");
    ck_assert_steps(elects, &(sim_config){.nodes = 3, .engine = engine()});
    ck_assert(signal(SIGALRM, SIG_DFL) == SIG_IGN);
    ck_assert_ptr_null(sim_engine_find(wavetank_engine.name));
}
END_TEST

START_TEST(text)
{
    const char *faults[] = {"",     "crashes", "forgets",      "exits",     "vanishes",
                            "slow", "varies",  "unrepeatable", "incomplete"};
    const char *name = getenv("FAULT"), *scenario = getenv("TEXT");
    sim_engine chosen = *engine();
    for (int i = CRASHES; i <= VARIES; i++)
        if (name && strcmp(name, faults[i]) == 0)
            fault = (unsigned)i;
    chosen.unrepeatable = name && strcmp(name, faults[VARIES + 1]) == 0;
    chosen.receive = name && strcmp(name, faults[VARIES + 2]) == 0 ? NULL : chosen.receive;
    ck_assert_scenario(&chosen, scenario);
}
END_TEST

START_TEST(steps)
{
    void (*const all[])(sim *) = {asserts_wrongly, expects_wrongly, restarts_a_follower,
                                  elects};
    fault = _i == 2 ? FORGETS_LOG : _i == 3 ? CRASHES : CORRECT;
    ck_assert_steps(all[_i], &(sim_config){.nodes = 3, .engine = engine()});
}
END_TEST

START_TEST(options)
{
    sim_config config = {.nodes = 3};
    sim_options_default(&config.options);
    config.options.pre_vote = SIM_ON;
    sim *t = sim_new(&config, NULL);
    ck_assert(sim_timeout(t, 1, NULL) && sim_view_of(t, 1)->role == SIM_PRE_CANDIDATE);
    sim_free(t);
    ck_assert_steps(elects, &(sim_config){.nodes = 3, .options = {.pre_vote = SIM_ON}});
}
END_TEST

static void add(Suite *suite, const TTest *test, int rounds)
{
    TCase *one = tcase_create(test->name);
    tcase_set_timeout(one, 0);
    tcase_add_loop_test(one, test, 0, rounds);
    suite_add_tcase(suite, one);
}

int main(void)
{
    Suite *suite = suite_create("assertions");
    add(suite, passes, 1);
    add(suite, text, 1);
    add(suite, steps, 4);
    add(suite, options, 1);
    return wavetank_check_run(suite);
}
