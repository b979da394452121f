/* test_plan.c - any two phases are played in one random run, unless the table excludes that.
 *
 * Only a library with threads and its own files meets all requirements.  The built-in core
 * stands in for it: it accepts stops and storage errors that never come, and the two files that
 * plan a run are told that it reports syncs and owes an answer. */
#include "sim/disk_kind.h"
#include "sim/outstanding.h"

static bool owes_answer_at_first(const sim *t);

#define sim_disk_kind_of(engine, modes)                                                        \
    ((sim_disk_kind){.has_files = true, .reports_syncs = true})
#define sim_disk_kind_in(t)                                                                    \
    ((void)(t), (sim_disk_kind){.has_files = true, .reports_syncs = true})
#define sim_answer_is_owed owes_answer_at_first
/* NOLINTBEGIN(bugprone-suspicious-include) */
#include "scenarios/search/generate/plan.c"
#include "scenarios/search/generate/random_run.c"
/* NOLINTEND(bugprone-suspicious-include) */
#include "tests/suite.h"

enum { SEEDS_MAX = 40000 };

static unsigned questions; /* in this run */

static bool owes_answer_at_first(const sim *t)
{
    (void)t;
    return ++questions <= 2;
}

/* For a healthy application, app_mended() is an input without an effect. */
static void ignore_stop(void *self, sim_us now, const sim_place *at)
{
    (void)at;
    sim_engine_native.app_mended(self, now);
}

static void ignore_errors(void *self, sim_storage_errors pending)
{
    (void)self, (void)pending;
}

/* The core leaves these fields undefined, but they are read from an engine with threads. */
static const sim_actions *outbox(void *core)
{
    const sim_actions *actions = sim_engine_native.outbox(core);
    for (uint32_t i = 0; i < actions->n; i++) {
        sim_action *a = (sim_action *)&actions->at[i];
        if (a->kind == SIM_DO_APPEND)
            a->total = 0;
        if (a->kind == SIM_DO_TRUNCATE)
            a->n = 0;
    }
    return actions;
}

static void use_stand_in(void)
{
    static sim_engine engine;
    engine = sim_engine_native;
    engine.name = "stand-in";
    engine.outbox = outbox;
    engine.preempt = ignore_stop;
    engine.proceed = sim_engine_native.app_mended;
    engine.storage_errors = ignore_errors;
    ck_assert(sim_engine_use(&engine));
}

/* Some phases have no tactic of their own, but change the moves of the others. */
static uint32_t phases_played(const search_run *run)
{
    enum { PAGE_BYTES = 4096 };
    uint32_t phases = run->phases;
    for (const search_move *m = run->moves; m < run->moves + run->moves_n; m++) {
        phases |= m->verb == MOVE_PREEMPT ? BIT(PHASE_RACES) : 0;
        phases |= m->verb == MOVE_CRASH && run->power_loss ? BIT(PHASE_POWER_LOSS) : 0;
        phases |= search_is_degradation(m->verb) ? BIT(PHASE_DEGRADED_LINKS) : 0;
        phases |= m->digits > PAGE_BYTES ? BIT(PHASE_LARGE_WRITES) : 0;
    }
    return phases;
}

static uint32_t phases_of(uint64_t seed)
{
    static search_run run;
    run.seed = seed;
    search_generator g = {.run = &run, .random = sim_random_stream(seed, 0, 0)};
    uint32_t phases = 0;
    for (search_phase phase = 0; phase < PHASE_COUNT; phase++)
        phases |= (uint32_t)search_plan_draws(&g, phase) << phase;
    return phases;
}

static bool is_excluded(search_phase a, search_phase b)
{
    return (search_phases[a].excludes >> b | search_phases[b].excludes >> a) & 1;
}

/* Whether the seed may play a pair that is still missing.  That saves most runs. */
static bool is_promising(uint64_t seed, const uint32_t *missing)
{
    uint32_t possible = phases_of(seed);
    for (search_phase a = 0; a < PHASE_COUNT; a++)
        possible |= search_phases[a].draw == DRAW_IN_RUN ? BIT(a) : 0;
    for (search_phase a = 0; a < PHASE_COUNT; a++)
        if (possible & BIT(a) && possible & missing[a])
            return true;
    return false;
}

START_TEST(every_pair_of_phases_is_played_in_one_run)
{
    static search_run run;
    static const char text[] =
        "cluster 5\noption lease_reads on\noption power_loss on\nelect n1\n";
    search_start start = {sim_text_of(text), (size_t)(strstr(text, "elect") - text),
                          strlen(text)};
    const search_space with_start = {.starts = &start, .starts_n = 1}, plain = {0};
    uint32_t missing[PHASE_COUNT] = {0};
    for (search_phase a = 0; a < PHASE_COUNT; a++) {
        ck_assert(!search_phases[a].excludes == !search_phases[a].because);
        for (search_phase b = 0; b < a; b++)
            missing[a] |= is_excluded(a, b) ? 0 : BIT(b);
    }
    use_stand_in();
    for (uint64_t seed = 1; seed <= SEEDS_MAX; seed++) {
        if (!is_promising(seed, missing))
            continue;
        questions = 0;
        const bool has_probe = phases_of(seed) & BIT(PHASE_EARLY_PROBE);
        search_run_seed(has_probe ? &with_start : &plain, seed, NULL, &run);
        const uint32_t played = phases_played(&run);
        for (search_phase a = 0; a < PHASE_COUNT; a++)
            missing[a] &= played & BIT(a) ? ~played : UINT32_MAX;
    }
    sim_text pairs = sim_text_of("");
    for (search_phase a = 0; a < PHASE_COUNT; a++)
        for (search_phase b = 0; b < a; b++)
            if (missing[a] & BIT(b))
                sim_text_format(&pairs, "; %s and %s", search_phases[a].name,
                                search_phases[b].name);
    ck_assert_msg(!pairs.len, "no run plays these%s", pairs.at);
    sim_text_free(&pairs);
    sim_text_free(&start.text);
}
END_TEST

START_TEST(documented_seeds_keep_their_kind)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        ck_assert_int_eq(phases_of(seed) >> PHASE_OWN_TIMERS & 1, seed % 16 == 0);
        ck_assert_int_eq(phases_of(seed) >> PHASE_POWER_LOSS & 1, seed % 2);
        ck_assert_int_eq(search_is_drill(DRILLS_WITH_RULES, seed), seed % 37 == 0);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("plan");
    TCase *cases = tcase_create("plan");
    tcase_add_test(cases, documented_seeds_keep_their_kind);
    suite_add_tcase(suite, cases);
    tcase_add_test(suite_slow_cases(suite), every_pair_of_phases_is_played_in_one_run);
    return suite_main(suite);
}
