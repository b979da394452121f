/* editor.c - what rows and parsers tell the editor, and the lines that it writes. */
#include "scenarios/lang/editor.h"
#include "scenarios/lang/lang.h"
#include "scenarios/lang/test/lang_test.h"

START_TEST(each_row_declares_a_role_that_fits_its_phase)
{
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        const lang_ops *ops = c->ops;
        ck_assert_msg(ops->role != SCENARIO_ROLE_NONE, "%s has no role", c->name);
        ck_assert_msg((ops->role >= SCENARIO_ROLE_FAULT) == (ops->phase == LANG_ACT), "%s",
                      c->name);
        ck_assert_msg(!ops->undo || ops->role == SCENARIO_ROLE_FAULT, "%s", c->name);
    }
}
END_TEST

static bool parses(const char *text)
{
    scenario_diagnostics d = {0};
    scenario_free(lang_test_parse(text, strlen(text), NULL, &d));
    const bool valid = !d.errors;
    scenario_diagnostics_free(&d);
    return valid;
}

/* Returns the number of lines that undo the step. */
static uint32_t check_step(const scenario *s, const scenario_editor *e, size_t step)
{
    scenario_origin origin;
    scenario_origin_of(s, step, &origin);
    const scenario_parsed_line *line = scenario_editor_line(e, origin.lines[0].at);
    sim_text text = {0};
    for (uint32_t i = 0; i < line->parts_n; i++) {
        const scenario_part *part = &line->parts[i];
        if (part->kind != SCENARIO_PART_OPTIONAL)
            continue;
        sim_text_clear(&text);
        scenario_write_with_variant(e, line, part->first, part->end, "", &text);
        ck_assert_msg(parses(text.at), "%s", text.at);
    }
    scenario_undo undos[SCENARIO_UNDOS_MAX];
    const uint32_t n = scenario_undos_of(s, step, line, undos);
    for (uint32_t i = 0; i < n; i++) {
        sim_text_clear(&text);
        sim_text_format(&text, "%s%s\n", e->text, undos[i].text);
        ck_assert_msg(parses(text.at), "%s", text.at);
    }
    sim_text_free(&text);
    return n;
}

START_TEST(in_each_example_optional_parts_can_go_and_faults_can_be_undone)
{
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        if (c->ops->phase != LANG_ACT)
            continue;
        scenario_diagnostics d = {0};
        scenario *s = lang_test_parse(c->example, strlen(c->example), NULL, &d);
        scenario_editor e = {0};
        scenario_editor_open(&e, s);
        uint32_t undos_n = 0;
        for (size_t step = 0; step < scenario_steps_n(s); step++)
            undos_n += check_step(s, &e, step) * (s->steps[step].what == c);
        ck_assert_msg((undos_n > 0) == (c->ops->undo != NULL), "%s", c->name);
        scenario_editor_free(&e);
        scenario_free(s);
        scenario_diagnostics_free(&d);
    }
}
END_TEST

static const struct {
    const char *line, *without_n2;
} renumbered[] = {
    {"  crash n3  # n3\n", "  crash n2  # n3\n"},
    {"crash n1 n2 n3\n", "crash n1 n2\n"},
    {"cut n1->n3\n", "cut n1->n2\n"},
    {"partition n1 n3 | n2\n", ""},
    {"expect n3 follows n2\n", ""},
    {"preempt n3 at \"a n2 n3\"\n", "preempt n2 at \"a n2 n3\"\n"},
};

START_TEST(only_nodes_are_renumbered)
{
    sim_text text = {0};
    scenario_editor e = {0};
    sim_text_format(&text, "cluster 3\n%s", renumbered[_i].line);
    scenario_editor_read(&e, text.at);
    sim_text_clear(&text);
    scenario_write_without_node(&e.lines[1], 2, &text);
    ck_assert_str_eq(text.at, renumbered[_i].without_n2);
    scenario_editor_free(&e);
    sim_text_free(&text);
}
END_TEST

START_TEST(a_line_is_what_the_parser_reads_and_not_what_it_looks_like)
{
    scenario_editor e = {0};
    scenario_editor_read(&e, "cluster from b\n"
                             "define link\n"
                             "  disk b ok\n"
                             "end\n"
                             "\n"
                             "link\n"
                             "restart from\n"
                             "crash nobody\n");
    ck_assert_uint_eq(e.setup_n, 1);
    ck_assert_int_eq(e.lines[2].head.role, SCENARIO_ROLE_REPAIR);
    ck_assert(e.lines[2].depth == 1 && e.lines[3].depth == 0 && !e.lines[4].words_n);
    ck_assert_ptr_null(e.lines[5].head.command);
    ck_assert_ptr_null(scenario_find_part(&e.lines[6], SCENARIO_PART_OPTIONAL));
    ck_assert_int_eq(e.lines[7].head.role, SCENARIO_ROLE_FAULT);
    scenario_editor_free(&e);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("editor");
    TCase *all = tcase_create("editor");
    tcase_add_test(all, each_row_declares_a_role_that_fits_its_phase);
    tcase_add_test(all, in_each_example_optional_parts_can_go_and_faults_can_be_undone);
    tcase_add_loop_test(all, only_nodes_are_renumbered, 0,
                        sizeof renumbered / sizeof *renumbered);
    tcase_add_test(all, a_line_is_what_the_parser_reads_and_not_what_it_looks_like);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
