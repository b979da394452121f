/* The assertions for Check, on the C template.  Each test of the case "bad" must fail. */
#include "tools/c_tests/wavetank_check.h"

static void elect(sim *t)
{
    ck_assert(sim_elect(t, 1, NULL));
}

static void follower_leads(sim *t)
{
    elect(t);
    ck_assert_int_eq(sim_view_of(t, 2)->role, SIM_LEADER);
}

START_TEST(all_hold)
{
    ck_assert_scenario(&wavetank_engine, "cluster 3\nelect n1\nexpect n1 leader\n");
    ck_assert_scenario_file(&wavetank_engine, "new/my_c/first.scenario");
    ck_assert_steps(elect, &(sim_config){.nodes = 3, .seed = 1, .engine = &wavetank_engine});
}
END_TEST

START_TEST(bad_text)
{
    ck_assert_scenario(&wavetank_engine, "cluster 3\nexpect n1 leader\n");
}
END_TEST

START_TEST(bad_steps)
{
    ck_assert_steps(follower_leads, &(sim_config){.nodes = 3, .seed = 1});
}
END_TEST

START_TEST(not_applicable)
{
    ck_assert_scenario_file(&wavetank_engine, "scenarios/recovery.scenario");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("frozen");
    TCase *good = tcase_create("good"), *bad = tcase_create("bad");
    tcase_add_test(good, all_hold);
    tcase_add_test(bad, bad_text);
    tcase_add_test(bad, bad_steps);
    tcase_add_test(bad, not_applicable);
    tcase_set_timeout(good, 0);
    tcase_set_timeout(bad, 0);
    suite_add_tcase(suite, good);
    suite_add_tcase(suite, bad);
    return wavetank_check_run(suite);
}
