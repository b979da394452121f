/* test_origin.c - the calendar of citations agrees with the C library's. */
#include "traces/model/server_logs/origin.h"

#include <check.h>
#include <time.h>

START_TEST(every_day_until_2400)
{
    const trace t = {.imported = true};
    sim_text text = {0};
    for (time_t second = 0; second < INT64_C(13600000000); second += 86399) {
        char expected[64];
        (void)strftime(expected, sizeof expected, "%F %T UTC%b %d", gmtime(&second));
        sim_text_clear(&text);
        trace_wall_text(&t, (uint64_t)second * 1000000, &text);
        trace_local_text((uint64_t)second * 1000000, TRACE_DAY, &text);
        if (strcmp(text.at, expected) != 0)
            ck_abort_msg("%s is not %s", text.at, expected);
    }
    sim_text_free(&text);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("origin");
    TCase *all = tcase_create("calendar");
    tcase_add_test(all, every_day_until_2400);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    const int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
