/* test_condensed.c - a section as a table: the story with every kind of event, row by row. */
#include "tests/suite.h"
#include "traces/condensed.h"
#include "traces/test/story.h"

#include <string.h>

/* "script | n1: role, operation, delta | …", a line each row. */
static void table(const trace *t, uint64_t first, uint64_t last, sim_text *out)
{
    trace_model *m = trace_model_new(t);
    trace_condensed c;
    trace_condense(m, first, last, &c);
    for (uint32_t i = 0; i < c.rows_n; i++) {
        const trace_condensed_row *row = &c.rows[i];
        sim_text_put(out, row->script);
        for (uint32_t n = 0; n < t->header.nodes_n; n++) {
            const trace_condensed_cell *cell = &row->cells[n];
            if (cell->role)
                sim_text_format(out, "|%s: %s, %s, %s", t->header.nodes[n], cell->role,
                                cell->operation, cell->delta);
        }
        sim_text_format(out, "%s\n", row->failure ? row->failure : "");
    }
    trace_condensed_free(&c);
    trace_model_free(m);
}

static uint64_t section(const trace *t, uint32_t number)
{
    uint64_t i = 0;
    while (i < t->events_n && t->events[i].section < number)
        i++;
    return i + 1;
}

START_TEST(each_section_says_what_its_nodes_did)
{
    static const char *const wanted[] = {
        "timeout n1|n1: L, election timer; Ask → n2; doubles Ask → n2; Ask × n2 (script), "
        "T1, V n1|n2: F, Ask ← n1, \n",
        "|n1: L, disk durable; asked first: add, 1; answers first: ok; snapshot taken, E2@1, "
        "C2, S1, M n1 n3|n2: F, answers R2: redirect, \n",
        "|n2: F, Tell 2 → n1; holds Tell 2 → n1, \n"
        "|n1: L, ignores Tell 2 ← n2, |n3: z, pause, \n"
        "|n1: x, crash, E3@1, C0|n3: F, resume, \n"
        "|n1: F, restart, M n1 n2 n3\n"
        "Expected n1 leader, found n1 follower\n"
        "Violation of Election Safety: one; other\n"};
    trace *t = story_recorded(TRACE_WHOLE);
    for (uint32_t i = 0; i < 3; i++) {
        sim_text out = {0};
        table(t, section(t, i + 1), section(t, i + 2) - 1, &out);
        ck_assert_str_eq(out.at, wanted[i]);
        sim_text_free(&out);
    }
    trace_free(t);
}
END_TEST

START_TEST(the_legend_explains_each_mark_once)
{
    for (const trace_short *s = trace_shorts; s->name; s++) {
        ck_assert_msg(*s->mark && *s->words, "%s", s->name);
        for (const trace_short *other = trace_shorts; other < s; other++)
            ck_assert_msg(other->group != s->group || (strcmp(s->mark, other->mark) != 0 &&
                                                       strcmp(s->name, other->name) != 0),
                          "%s and %s", s->name, other->name);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("condensed");
    TCase *all = tcase_create("condensed");
    tcase_add_test(all, each_section_says_what_its_nodes_did);
    tcase_add_test(all, the_legend_explains_each_mark_once);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
