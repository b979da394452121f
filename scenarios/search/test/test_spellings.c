/* test_spellings.c - a selector, a list of nodes or a `define` in place of single names never
 * changes a verdict. */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/verdict.h"
#include "sim/base/random.h"
#include "tests/suite.h"

#include <stdio.h>
#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

enum { LINES_MAX = 4096, AMBIGUOUS = UINT8_MAX };

static search_verdict judge(const char *text, const char *const *bugs)
{
    search_verdict verdict;
    search_judge(&(search_trial){.text = text, .bugs = bugs}, &verdict);
    ck_assert_msg(verdict.result != VERDICT_INVALID, "%s", verdict.message);
    return verdict;
}

static void assert_same(const search_verdict *plain, const char *text, const char *const *bugs)
{
    const search_verdict other = judge(text, bugs);
    ck_assert_msg(other.result == plain->result && other.excuse == plain->excuse &&
                      !other.unfair_line == !plain->unfair_line &&
                      strcmp(other.cause, plain->cause) == 0,
                  "\"%s\" (excuse %d) instead of \"%s\" (excuse %d) in\n%.3000s", other.cause,
                  other.excuse, plain->cause, plain->excuse, text);
}

/* ---- random runs ---- */

typedef struct leaders {
    const sim *cluster;
    sim_id at[LINES_MAX]; /* by line: the only node that leads whenever the line runs */
} leaders;

static void note_leader(void *self, const sim_event *e)
{
    leaders *all = self;
    if (e->kind != SIM_EVENT_COMMAND)
        return;
    sim_set leading = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(all->cluster)), id));)
        leading |= sim_view_of(all->cluster, id)->role == SIM_LEADER ? sim_one(id) : 0;
    const sim_id leader = sim_count(leading) == 1 ? sim_next(leading, 0) : AMBIGUOUS;
    ck_assert_uint_lt(e->line, LINES_MAX);
    all->at[e->line] = !all->at[e->line] || all->at[e->line] == leader ? leader : AMBIGUOUS;
}

static void find_leaders(const sim_text *text, const char *const *bugs, leaders *out)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", text->at, text->len, NULL, NULL, &mistakes);
    sim *t = scenario_cluster(s, &(scenario_overrides){.bugs = bugs, .bugs_n = 1}, &mistakes);
    *out = (leaders){.cluster = t};
    sim_observe(t, (sim_observer){note_leader, out});
    scenario_outcome outcome;
    scenario_run(s, t, NULL, &outcome);
    scenario_outcome_free(&outcome);
    sim_free(t);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
}

/* Appends the line with `word` in place of the node's first mention.  False: it has none. */
static bool put_replaced(const char *line, sim_id node, const char *word, sim_text *out)
{
    char name[8];
    const size_t name_len = (size_t)snprintf(name, sizeof name, " n%d", node);
    const int len = (int)strcspn(line, "\n");
    const char *at = strstr(line, name);
    if (!at || at >= line + len) {
        sim_text_format(out, "%.*s\n", len, line);
        return false;
    }
    const int before = (int)(at - line);
    sim_text_format(out, "%.*s %s%.*s\n", before, line, word, len - before - (int)name_len,
                    at + name_len);
    return true;
}

/* In a condition, `leader` would follow later elections, so those lines stay. */
static void spell_with_selectors(const search_lines *lines, const leaders *all, sim_text *out)
{
    for (size_t i = 0; i < lines->n; i++) {
        const bool stays = strstr(lines->at[i], "await ") == lines->at[i] ||
                           strstr(lines->at[i], "settle") == lines->at[i];
        put_replaced(lines->at[i], stays ? 0 : all->at[i + 1], "leader", out);
    }
}

static void spell_with_definitions(const search_lines *lines, sim_id node, sim_text *out)
{
    sim_text calls = {0};
    sim_text body = {0};
    for (size_t i = 0; i < lines->n; i++) {
        sim_text_clear(&body);
        if (put_replaced(lines->at[i], node, "$node", &body) && !strstr(body.at, "$i") &&
            !search_line_is_setup(lines->at[i])) {
            sim_text_format(out, "define line_%zu node\n%send\n", i, body.at);
            sim_text_format(&calls, "line_%zu n%d\n", i, node);
        } else {
            search_lines_copy(lines, i, i + 1, &calls);
        }
    }
    sim_text_put(out, calls.at);
    sim_text_free(&calls);
    sim_text_free(&body);
}

static const struct {
    const char *bug;
    search_result shows;
} planted[] = {
    {"vote_twice", VERDICT_VIOLATION},
    {"leader_counts_unwritten", VERDICT_VIOLATION},
    {"transfer_takes_writes", VERDICT_STUCK},
    {"quorum_heard_once", VERDICT_STUCK},
    {"no_noop", VERDICT_STUCK},
};

START_TEST(a_random_run_has_one_verdict_in_every_spelling)
{
    enum { SEEDS_MAX = 3000, FAILURES = 4, PASSES = 10 };
    static search_run run;
    static leaders all;
    const search_space space = {.bugs = (const char *const[]){planted[_i].bug, NULL}};
    search_lines lines = {0};
    int shown = 0;
    for (uint64_t seed = 1; shown < FAILURES && seed <= SEEDS_MAX; seed++) {
        if (!search_is_finding(search_run_seed(&space, seed, NULL, &run)) && seed > PASSES)
            continue;
        sim_text text = {0};
        sim_text other = {0};
        search_run_write(&space, &run, &text);
        search_lines_split(&lines, text.at);
        const search_verdict plain = judge(text.at, space.bugs);
        shown += plain.result == planted[_i].shows;
        find_leaders(&text, space.bugs, &all);
        spell_with_selectors(&lines, &all, &other);
        assert_same(&plain, other.at, space.bugs);
        sim_text_clear(&other);
        spell_with_definitions(&lines, (sim_id)(1 + seed % run.nodes), &other);
        assert_same(&plain, other.at, space.bugs);
        sim_text_free(&text);
        sim_text_free(&other);
    }
    ck_assert_int_eq(shown, FAILURES);
    free(lines.at);
}
END_TEST

/* ---- faults of several nodes ---- */

/* The words before and after the nodes. */
static const char *const faults[][2] = {
    {"torn crash", ""}, {"crash", ""},     {"restart", ""}, {"restart", "wiped"},
    {"hold disk", ""},  {"skew", "+10ms"}, {"drift", "1%"}, {"sync", ""},
};

/* n2 and n3 have a pending write.  Then come the faults, and at last a double vote. */
static void draw_faults(uint64_t seed, const char *const *groups, sim_text *out)
{
    sim_random random = sim_random_stream(seed, 0, 0);
    sim_text_put(out, "cluster 3\nbug vote_twice\ntolerant\npreset elected n1\n"
                      "hold disk n2 n3\npropose n1 \"add 1\"\nsettle\n");
    for (int i = 0; i < 3; i++) {
        const char *const *fault = faults[sim_random_between(&random, 0, COUNT(faults) - 1)];
        for (const char *const *group = groups; *group; group++)
            sim_text_format(out, "%s %s %s\n", fault[0], *group, fault[1]);
    }
    sim_text_put(out,
                 "release disk n2 n3\nrestart all\ndrop all\ntimeout n2\ntimeout n3\nsettle\n");
}

START_TEST(a_list_of_nodes_has_the_verdict_of_single_lines)
{
    int excused = 0;
    int blamed = 0;
    for (uint64_t seed = 1; seed <= 60; seed++) {
        sim_text text = {0};
        draw_faults(seed, (const char *const[]){"n2", "n3", NULL}, &text);
        const search_verdict plain = judge(text.at, NULL);
        *(plain.excuse ? &excused : &blamed) += plain.result == VERDICT_VIOLATION;
        sim_text_clear(&text);
        draw_faults(seed, (const char *const[]){"n2 n3", NULL}, &text);
        assert_same(&plain, text.at, NULL);
        sim_text_free(&text);
    }
    ck_assert_int_gt(excused, 0);
    ck_assert_int_gt(blamed, 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("spellings");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, a_random_run_has_one_verdict_in_every_spelling, 0, COUNT(planted));
    tcase_add_test(all, a_list_of_nodes_has_the_verdict_of_single_lines);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
