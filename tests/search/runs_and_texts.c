/* runs_and_texts.c - checks that random runs have the events of their texts.
 *
 *     runs_and_texts LAST_SEED [ENGINE]
 *
 * It prints each seed that differs, and the number of runs that it has compared.  ENGINE is a
 * program, or a shared library whose name ends in ".so". */
#include "scenarios/search/generate/random_run.h"
#include "sim/base/hash.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct hashed_event {
    uint64_t *hash;
    sim_event_kind kind;
} hashed_event;

static void add_field(void *self, const sim_field *field)
{
    const hashed_event *event = self;
    const sim_event_value *v =
        sim_value_named(sim_event_table[event->kind].values, field->name);
    if (v && (v->flags & SIM_VALUE_SEQ || v->type == SIM_TYPE_EVENTS))
        return;
    uint64_t *hash = event->hash;
    *hash = sim_hash_mix(*hash, sim_hash_string(field->name));
    *hash = sim_hash_mix(*hash, field->number);
    *hash = sim_hash_mix(sim_hash_mix(*hash, field->point.index), field->point.term);
    if (field->text)
        *hash = sim_hash_bytes(*hash, field->text, field->len);
}

/* A text lacks the lines that were skipped without a trace.  So the events of the script itself
 * do not count, and nor do the numbers of events and lines. */
static void add_event(void *self, const sim_event *e)
{
    uint64_t *hash = self;
    if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_COMMAND ||
        e->kind == SIM_EVENT_NOTE || e->kind == SIM_EVENT_EXPECT ||
        e->kind == SIM_EVENT_VIOLATION)
        return;
    *hash = sim_hash_mix(sim_hash_mix(sim_hash_mix(*hash, e->kind), e->node), e->at);
    hashed_event event = {hash, e->kind};
    sim_event_describe(sim_engine_used(), e, add_field, &event);
    sim_state_describe(&e->state, add_field, &event);
}

static uint64_t hash_of_text(const sim_text *text)
{
    uint64_t hash = 0;
    const sim_observer observer = {add_event, &hash};
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", text->at, text->len, NULL, NULL, &mistakes);
    const scenario_overrides over = {.observers = &observer, .observers_n = 1};
    sim *t = mistakes.errors ? NULL : scenario_cluster(s, &over, &mistakes);
    if (t) {
        scenario_outcome outcome;
        scenario_run(s, t, NULL, &outcome);
        scenario_outcome_free(&outcome);
        sim_free(t);
    }
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    return hash;
}

static bool use_engine(const char *name)
{
    sim_error error = {0};
    const char *ending = strrchr(name, '.');
    const sim_engine *engine = NULL;
    if (!ending || strcmp(ending, ".so") != 0)
        engine = outside_process(name, &error);
    else if (line_library_is(name))
        engine = outside_line_library(name, &error);
    else
        engine = outside_plugin(name, &error);
    if (!engine) {
        (void)fprintf(stderr, "%s\n", error.text);
        return false;
    }
    sim_engine_use(engine);
    outside_reuse(true);
    static volatile bool is_called_directly;
    line_library_allow(&is_called_directly);
    return true;
}

int main(int argc, char **argv)
{
    if (argc == 3 && strcmp(argv[1], LINE_LIBRARY_HOST) == 0)
        return line_library_serve(argv[2]);
    if (argc < 2 || (argc > 2 && !use_engine(argv[2])))
        return 2;
    static search_run run;
    const search_space space = {.books = search_books_new()};
    uint64_t compared = 0;
    for (uint64_t seed = 1; seed <= strtoull(argv[1], NULL, 10); seed++) {
        uint64_t hash = 0;
        (void)search_run_seed(&space, seed, &(sim_observer){add_event, &hash}, &run);
        /* The observer has seen only the first attempt, or the text ends in another way. */
        if (run.was_repeated || run.cut.wait || run.is_unproven)
            continue;
        sim_text text = {0};
        search_run_write(&space, &run, &text);
        if (hash != hash_of_text(&text))
            printf("seed %" PRIu64 " differs\n", seed);
        sim_text_free(&text);
        compared++;
    }
    search_books_free(space.books);
    outside_reuse(false);
    printf("%" PRIu64 " runs\n", compared);
    return 0;
}
