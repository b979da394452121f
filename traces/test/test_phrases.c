/* test_phrases.c - the shared words for faults, nodes, entries and quotations. */
#include "traces/model/phrases.h"

#include <check.h>

START_TEST(every_fault_has_its_words)
{
    const trace_fault_phrases *words = &trace_fault_words[_i];
    ck_assert_msg(words->noun && *words->noun, "the row %d is empty", _i);
    const trace_fault_traits *is = &trace_fault_kinds[_i];
    ck_assert_msg(!is->disk_mode == !words->label, "%s: each mode has a label", words->noun);
    ck_assert_msg(!is->is_obstacle || (is->is_of_link ? words->adjective : words->present),
                  "%s: an obstacle lacks the words of its sentence", words->noun);
    if (_i == TRACE_FAULT_OF_MESSAGE || is->is_of_link)
        return;
    const char *required[] = {words->noun, words->begins, words->ends};
    for (size_t i = 0; i < sizeof required / sizeof *required; i++)
        ck_assert_msg(required[i] && strchr(required[i], '%'), "%s lacks a phrase",
                      words->noun);
}
END_TEST

START_TEST(a_phrase_agrees_with_its_nodes)
{
    static const char *const expected[] = {
        "a is down", "a and b are down", "a, b and c are down", "a, b, c and 1 more are down"};
    const trace t = {.names = {"", "a", "b", "c", "d"}};
    const sim_set nodes = ((sim_set)2 << _i) - 1;
    sim_text names = {0};
    sim_text text = {0};
    trace_put_nodes(&t, nodes, 3, &names);
    trace_put_phrase(trace_fault_words[TRACE_FAULT_DOWN].present, names.at, sim_count(nodes),
                     &text);
    ck_assert_str_eq(text.at, expected[_i]);
    sim_text_free(&names);
    sim_text_free(&text);
}
END_TEST

START_TEST(the_largest_entry_fits)
{
    const trace_entry_text entry = trace_entry((sim_entry_id){UINT64_MAX, UINT64_MAX});
    ck_assert_str_eq(entry.text, "18446744073709551615@18446744073709551615");
}
END_TEST

START_TEST(a_quotation_keeps_whole_characters)
{
    static const char *const expected[] = {"", "a", "a", "a", "a€", "a€"};
    sim_text text = {0};
    sim_text_format(&text, "%.*s", SIM_SHORTENED("a€", (size_t)_i));
    ck_assert_str_eq(text.at, expected[_i]);
    sim_text_free(&text);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("phrases");
    TCase *all = tcase_create("phrases");
    tcase_add_loop_test(all, every_fault_has_its_words, 0, TRACE_FAULT_OF_MESSAGE + 1);
    tcase_add_loop_test(all, a_phrase_agrees_with_its_nodes, 0, 4);
    tcase_add_test(all, the_largest_entry_fits);
    tcase_add_loop_test(all, a_quotation_keeps_whole_characters, 0, 6);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    const int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
