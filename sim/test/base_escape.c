/* base_escape.c - texts in JSON, XML and CSV, and the digits of numbers. */
#include "sim/base/digits.h"
#include "sim/base/escape.h"
#include "sim/base/json.h"
#include "tests/suite.h"

#include <inttypes.h>
#include <stdio.h>

static const struct {
    const char *text, *json, *numeric_json, *xml, *csv;
} rows[] = {
    {"", "", "", "", ""},
    {"ä-1 '", "ä-1 '", "ä-1 '", "ä-1 '", "ä-1 '"},
    {"<a>&\"\\", "<a>&\\\"\\\\", "<a>&\\\"\\\\", "&lt;a&gt;&amp;&quot;\\", "\"<a>&\"\"\\\""},
    {"a\n\x1b", "a\\n\\u001b", "a\\u000a\\u001b", "a\n\x1b", "\"a\n\x1b\""},
    {"a ", "a ", "a ", "a ", "\"a \""},
    {"=1,2", "=1,2", "=1,2", "=1,2", "\"'=1,2\""},
    {"\t@a", "\\t@a", "\\u0009@a", "\t@a", "'\t@a"},
};

static void add_json(sim_text *out, const char *s, size_t len, sim_escape_spelling spelling)
{
    for (size_t i = 0; i < len; i++) {
        char escaped[SIM_ESCAPE_JSON_MAX];
        sim_text_add(out, escaped, sim_escape_json(escaped, s[i], spelling));
    }
}

START_TEST(a_text_has_its_form_in_each_format)
{
    const char *text = rows[_i].text;
    sim_text out = sim_text_of("");
    add_json(&out, text, strlen(text), SIM_ESCAPE_SHORT);
    ck_assert_str_eq(out.at, rows[_i].json);
    sim_text_set(&out, "");
    add_json(&out, text, strlen(text), SIM_ESCAPE_NUMERIC);
    ck_assert_str_eq(out.at, rows[_i].numeric_json);
    sim_text_clear(&out);
    sim_escape_xml(&out, text, strlen(text));
    ck_assert_str_eq(out.at, rows[_i].xml);
    sim_text_clear(&out);
    sim_escape_csv(&out, text, strlen(text));
    ck_assert_str_eq(out.at, rows[_i].csv);
    sim_text_free(&out);
}
END_TEST

START_TEST(all_of_ascii_is_read_back_from_json)
{
    char ascii[128];
    for (size_t i = 0; i < sizeof ascii; i++)
        ascii[i] = (char)i;
    sim_text line = sim_text_of("\"");
    add_json(&line, ascii, sizeof ascii, _i ? SIM_ESCAPE_SHORT : SIM_ESCAPE_NUMERIC);
    sim_text_char(&line, '"');
    sim_arena arena = {0};
    const sim_json *value = sim_json_read_with_nul(line.at, line.len, &arena);
    ck_assert(value && value->n == sizeof ascii);
    ck_assert_mem_eq(value->text, ascii, sizeof ascii);
    sim_arena_free(&arena);
    sim_text_free(&line);
}
END_TEST

START_TEST(a_number_can_be_read_as_it_is_written)
{
    char line[] = "[1.50,-2e+3,18446744073709551615]";
    sim_arena arena = {0};
    const sim_json *first = sim_json_read_numbers_as_text(line, strlen(line), &arena)->first;
    ck_assert(first->kind == SIM_JSON_TEXT && first->n == 4);
    ck_assert_str_eq(first->text, "1.50");
    ck_assert_str_eq(first->next->text, "-2e+3");
    ck_assert_str_eq(first->next->next->text, "18446744073709551615");
    sim_arena_free(&arena);
}
END_TEST

START_TEST(digits_are_those_of_printf)
{
    static const uint64_t numbers[] = {0, 9, 10, 1000, 0xABCDEF, UINT64_MAX};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        char wanted[SIM_DIGITS_MAX + 1];
        char digits[SIM_DIGITS_MAX + 1] = "";
        (void)snprintf(wanted, sizeof wanted, "%" PRIu64, numbers[i]);
        ck_assert_str_eq(sim_digits_before(digits + SIM_DIGITS_MAX, numbers[i]), wanted);
        (void)snprintf(wanted, sizeof wanted, "%016" PRIx64, numbers[i]);
        sim_digits_hex(digits, numbers[i]);
        ck_assert_mem_eq(digits, wanted, SIM_DIGITS_HEX);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("base escape");
    TCase *t = tcase_create("formats");
    tcase_add_loop_test(t, a_text_has_its_form_in_each_format, 0, sizeof rows / sizeof *rows);
    tcase_add_loop_test(t, all_of_ascii_is_read_back_from_json, 0, 2);
    tcase_add_test(t, a_number_can_be_read_as_it_is_written);
    tcase_add_test(t, digits_are_those_of_printf);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
