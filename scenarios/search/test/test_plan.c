/* test_plan.c - any two phases of a random run can meet, unless the table excludes that. */
#include "scenarios/search/plan.h"
#include "tests/suite.h"

enum { PLANS = 10000 };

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

START_TEST(every_pair_of_phases_meets)
{
    uint32_t meets[PHASE_COUNT] = {0};
    for (uint64_t seed = 1; seed <= PLANS; seed++) {
        const uint32_t phases = phases_of(seed);
        for (search_phase a = 0; a < PHASE_COUNT && !(phases >> PHASE_OWN_TIMERS & 1); a++)
            meets[a] |= phases >> a & 1 ? phases : 0;
    }
    for (search_phase a = 0; a < PHASE_COUNT; a++) {
        ck_assert(!search_phases[a].excludes == !search_phases[a].because);
        for (search_phase b = 0; b < a; b++)
            ck_assert_msg(is_excluded(a, b) || meets[a] >> b & 1, "no run has %s and %s",
                          search_phases[a].name, search_phases[b].name);
    }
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
    tcase_add_test(cases, every_pair_of_phases_meets);
    tcase_add_test(cases, documented_seeds_keep_their_kind);
    suite_add_tcase(suite, cases);
    return suite_main(suite);
}
