/* test_random_watch.c - a run that is judged as it is generated gets the verdict of its text,
 * however small the window is, and its bare trace has the breaches of its stored one. */
#include "scenarios/run/run.h"
#include "scenarios/search/generate/random_run.h"
#include "sim/annotations.h"
#include "sim/base/fold.h"
#include "tests/suite.h"
#include "traces/conduct/bare_trace.h"
#include "traces/conduct/breaches.h"
#include "traces/model/message_fields.h"

#include <inttypes.h>

static search_books *books; /* so each run has the memory of the one before it */

static void open_books(void)
{
    books = search_books_new();
}

static void close_books(void)
{
    search_books_free(books);
}

/* Returns whether the run has nothing but an unsafe step. */
static bool compare_seed(const char *bug, uint64_t seed)
{
    static search_run whole, thinned;
    const char *const bugs[] = {bug, NULL};
    const search_space space = {.books = books, .bugs = bugs, .omits_annotations = true};
    const search_space narrow = {.bugs = bugs, .window = 160};
    const search_result result = search_run_seed(&space, seed, NULL, &whole);
    ck_assert_msg(search_run_seed(&narrow, seed, NULL, &thinned) == result,
                  "%s, seed %" PRIu64 ": the window matters", bug, seed);
    sim_text text = {0};
    search_verdict verdict;
    search_run_write(&space, &whole, &text);
    search_judge(&(search_trial){.text = text.at, .bugs = bugs}, &verdict);
    sim_text_free(&text);
    ck_assert_msg((verdict.result == VERDICT_VIOLATION) == (result == VERDICT_VIOLATION),
                  "%s, seed %" PRIu64 ": the text has another verdict", bug, seed);
    return verdict.is_unsafe_step;
}

/* The vote is lost at a `step_down`, whose effects have no other cause than its command. */
START_TEST(an_unsafe_step_in_the_effects_of_a_command_is_found)
{
    ck_assert(compare_seed("vote_cleared_on_step_down", 82));
    ck_assert(compare_seed("vote_cleared_on_step_down", 98));
}
END_TEST

START_TEST(each_planted_bug_gets_the_same_verdict_in_each_way)
{
    enum { SEEDS_PER_BUG = 6 };
    uint64_t seed = 0;
    int unsafe_runs = 0;
    for (const char *const *bug = sim_engine_native.bug_names; *bug; bug++)
        for (int i = 0; i < SEEDS_PER_BUG; i++)
            unsafe_runs += compare_seed(*bug, ++seed);
    ck_assert_int_gt(unsafe_runs, 10);
}
END_TEST

static void add_event(void *bare, const sim_event *e)
{
    bare_trace_add(bare, e);
}

/* Runs the scenario as a search does, without annotations. */
static trace *bare_trace_of(const scenario *s, scenario_overrides over,
                            const trace_header *header)
{
    bare_trace bare = bare_trace_new(&sim_engine_native, header, NULL);
    const sim_observer observer = {add_event, &bare};
    over.observers = &observer;
    over.observers_n = 1;
    sim *cluster = scenario_cluster(s, &over, &(scenario_diagnostics){0});
    sim_omit_annotations(cluster);
    scenario_outcome outcome;
    scenario_run_with(s, cluster, &over, NULL, &outcome);
    scenario_outcome_free(&outcome);
    sim_free(cluster);
    return bare.t;
}

/* Frees the breaches, and returns a line for each, or for each unsafe one. */
static sim_text lines_of(trace_breaches *found, bool only_unsafe)
{
    sim_text lines = sim_text_of("");
    for (size_t i = 0; i < found->n; i++) {
        const trace_breach *b = &found->at[i];
        if (b->is_unsafe || !only_unsafe)
            sim_text_format(&lines, "%" PRIu64 " %s %d: %s\n", b->seq, b->rule->name,
                            b->is_unsafe, b->deed);
    }
    trace_breaches_free(found);
    return lines;
}

/* Returns whether they have a breach. */
static bool compare_traces(const trace *stored, const trace *bare, bool only_unsafe)
{
    trace_breaches found;
    trace_breaches_find_in_passed(stored, &found);
    sim_text expected = lines_of(&found, only_unsafe);
    if (only_unsafe)
        trace_breaches_find_unsafe(bare, &(trace_stretch){0}, &found);
    else
        trace_breaches_find_in_passed(bare, &found);
    sim_text actual = lines_of(&found, only_unsafe);
    ck_assert_msg(strcmp(actual.at, expected.at) == 0,
                  "%s, seed %" PRIu64 ":\n%.900s\nand not\n%.900s", stored->header.bugs[0],
                  stored->header.seed, actual.at, expected.at);
    const bool has_breach = expected.len > 0;
    sim_text_free(&expected);
    sim_text_free(&actual);
    return has_breach;
}

/* All that the rules read of a message, as one number. */
static uint64_t hash_of_message(const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    const trace_fields f = trace_fields_of(m);
    uint64_t hash = 0;
    SIM_FOLD(&hash, m->rpc, m->reply, m->answer, m->claim.kind, m->head.term);
    SIM_FOLD(&hash, f.prev.index, f.prev.term, f.last.index, f.last.term, f.end, f.is_bare);
    SIM_FOLD(&hash, f.commit, f.match, f.round, f.refused_prev, f.has_commit, f.has_match);
    for (uint64_t index = f.prev.index + 1; index <= f.end; index++)
        SIM_FOLD(&hash, trace_fields_entry_term(&f, index));
    return hash;
}

/* A field that is missing counts in a node's favor, so few breaches would show that. */
static void compare_messages(const trace *stored, const trace *bare)
{
    ck_assert_uint_eq(stored->events_n, bare->events_n);
    for (uint64_t i = 0; i < stored->events_n; i++)
        if (stored->events[i].kind == SIM_EVENT_SEND &&
            hash_of_message(&stored->events[i]) != hash_of_message(&bare->events[i]))
            ck_abort_msg("seed %" PRIu64 ": the sends %" PRIu64 " differ", stored->header.seed,
                         i + 1);
}

/* The steps that have led to a violation, as a run that has passed. */
static trace before_violation(const trace *t)
{
    trace steps = *t;
    steps.violated = NULL;
    steps.events_n = 0;
    while (steps.events_n < t->events_n &&
           t->events[steps.events_n].kind != SIM_EVENT_VIOLATION)
        steps.events_n++;
    return steps;
}

/* Returns whether the run has an unsafe step. */
static bool compare_with_stored_trace(const char *bug, uint64_t seed)
{
    static search_run moves;
    const char *const bugs[] = {bug, NULL};
    const search_space space = {.bugs = bugs};
    sim_text text = {0};
    (void)search_run_seed(&space, seed, NULL, &moves);
    search_run_write(&space, &moves, &text);
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", text.at, text.len, NULL, NULL, &mistakes);
    run_options options = {.over = search_planting(bugs), .record = TRACE_TYPED};
    options.over.ignores_steps = true;
    run stored;
    ck_assert(run_scenario(s, &options, &mistakes, &stored));
    trace *bare = bare_trace_of(s, options.over, &stored.trace->header);
    compare_messages(stored.trace, bare);
    const trace stored_steps = before_violation(stored.trace);
    const trace bare_steps = before_violation(bare);
    (void)compare_traces(&stored_steps, &bare_steps, /*only_unsafe=*/false);
    const bool is_unsafe = compare_traces(&stored_steps, &bare_steps, /*only_unsafe=*/true);
    trace_free(bare);
    run_free(&stored);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    sim_text_free(&text);
    return is_unsafe;
}

START_TEST(a_bare_trace_has_the_breaches_of_the_stored_one)
{
    ck_assert(compare_with_stored_trace("vote_cleared_on_step_down", 82));
    ck_assert(compare_with_stored_trace("vote_not_durable", 3));
}
END_TEST

START_TEST(each_planted_bug_has_the_same_breaches_in_both_traces)
{
    enum { SEEDS_PER_BUG = 3 };
    uint64_t seed = 0;
    int unsafe_runs = 0;
    for (const char *const *bug = sim_engine_native.bug_names; *bug; bug++)
        for (int i = 0; i < SEEDS_PER_BUG; i++)
            unsafe_runs += compare_with_stored_trace(*bug, ++seed);
    ck_assert_int_gt(unsafe_runs, 7);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("random_watch");
    TCase *all = tcase_create("all");
    tcase_add_checked_fixture(all, open_books, close_books);
    tcase_add_test(all, an_unsafe_step_in_the_effects_of_a_command_is_found);
    tcase_add_test(all, a_bare_trace_has_the_breaches_of_the_stored_one);
    suite_add_tcase(suite, all);
    TCase *slow = suite_slow_cases(suite);
    tcase_add_checked_fixture(slow, open_books, close_books);
    tcase_add_test(slow, each_planted_bug_gets_the_same_verdict_in_each_way);
    tcase_add_test(slow, each_planted_bug_has_the_same_breaches_in_both_traces);
    return suite_main(suite);
}
