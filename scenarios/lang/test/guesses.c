/* guesses.c - the words under which people look for commands, conditions and options. */
#include "scenarios/lang/lang.h"
#include "scenarios/lang/outline.h"
#include "scenarios/lang/test/lang_test.h"

/* It has the names that the examples use, and ends where the set-up or an action may follow. */
static const char *before(const char *line)
{
    const scenario_head head = scenario_head_of(line);
    if (head.classes & SCENARIO_NAMES_NODES || head.role == SCENARIO_ROLE_END ||
        strncmp(line, "with ", strlen("with ")) == 0)
        return head.role == SCENARIO_ROLE_END ? "cluster 3\nrepeat 2\n" : "";
    return head.classes & SCENARIO_SETS_UP
               ? "cluster 3\n"
               : "cluster 4\npropose n1 \"add 1\" as w\nbackup n1 as monday\n"
                 "load \"add 1\" every 1s\nload carol read \"get\" every 1s\n";
}

static void tell(const char *start, const char *line, sim_text *out)
{
    scenario_diagnostics d = {0};
    sim_text text = {0};
    sim_text_format(&text, "%s%s\n", start, line);
    lang_file files[] = {{"common.inc", ""}, {0}};
    scenario_free(lang_test_parse(text.at, text.len, files, &d));
    sim_text_clear(out);
    sim_text_put(out, "");
    if (d.errors)
        lang_test_mistakes(&d, out);
    sim_text_free(&text);
    scenario_diagnostics_free(&d);
}

START_TEST(each_command_condition_and_option_lists_words)
{
    const scenario_group *const tables[] = {scenario_commands, scenario_conditions};
    const scenario_command_info *row;
    for (size_t k = 0; k < 2; k++)
        for (uint32_t i = 0; (row = scenario_row(tables[k], i, NULL)); i++)
            ck_assert_msg(row->guesses != NULL, "%s lists no words", row->name);
    for (const sim_option_info *option = sim_option_table; option->name; option++) {
        const lang_guess *guess = lang_command_named("option", strlen("option"))->guesses;
        while (guess->words && !strstr(guess->line, option->name))
            guess++;
        ck_assert_msg(guess->words != NULL, "the option %s lists no words", option->name);
    }
}
END_TEST

START_TEST(the_line_of_each_guess_is_complete)
{
    sim_text line = {0}, told = {0};
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
        sim_text_clear(&line);
        lang_write_example(c.guess, &line);
        const char *start = before(line.at);
        if (c.row->ops->role == SCENARIO_ROLE_LOOP || strstr(c.row->forms, "\nend"))
            sim_text_put(&line, "\nend");
        tell(start, line.at, &told);
        ck_assert_msg(!told.len || strstr(told.at, "no bug can be planted") ||
                          strstr(told.at, "the engine 'native'"),
                      "%s: %s", line.at, told.at);
    }
    sim_text_free(&line);
    sim_text_free(&told);
}
END_TEST

static void check_word(void *self, const scenario_guess *guess)
{
    sim_text *text = self;
    sim_text_clear(text);
    ck_assert_msg(scenario_help(guess->word, text), "%s has no help", guess->word);
    ck_assert_msg(strstr(text->at, guess->line) || strcmp(guess->word, guess->topic) == 0,
                  "the help for %s lacks: %s", guess->word, guess->line);
    if (!guess->begins_line || lang_command_named(guess->word, strlen(guess->word)))
        return;
    tell("cluster 4\n", guess->word, text);
    ck_assert_msg(strstr(text->at, "there is no command") &&
                      (strstr(text->at, "| write") || strstr(text->at, "| the form is")),
                  "%s", text->at);
}

START_TEST(each_word_is_refused_with_a_line_and_has_help)
{
    sim_text text = {0};
    scenario_guesses(check_word, &text);
    sim_text_free(&text);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("guesses");
    TCase *all = tcase_create("guesses");
    tcase_add_test(all, each_command_condition_and_option_lists_words);
    tcase_add_test(all, the_line_of_each_guess_is_complete);
    suite_add_tcase(suite, all);
    tcase_add_test(suite_slow_cases(suite), each_word_is_refused_with_a_line_and_has_help);
    return suite_main(suite);
}
