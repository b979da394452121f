/* rehearse.c - runs some of what clusters do, alone and under the eyes of an observer, so that
 * the compiler can count which way each branch goes, and then build raft/ and sim/ for it. */
#include "bench/bench.h"
#include "scenarios/search/generate/generator.h"

static void look(void *self, const sim_field *field)
{
    *(uint64_t *)self += field->number;
}

static void observe(void *self, const sim_event *event)
{
    sim_event_describe(&sim_engine_native, event, look, self);
    sim_state_describe(&event->state, look, self);
}

static void run_observed(const bench_case *c, result *out)
{
    uint64_t seen = 0;
    const sim_observer observer = {observe, &seen};
    load l;
    if (load_start(&l,
                   &(sim_config){.nodes = c->nodes, .observers = &observer, .observers_n = 1},
                   out))
        load_run(&l, c->commands, out);
    sim_free(l.t);
}

static bool rehearse(bench_case c)
{
    result r = {0};
    c.commands /= 50;
    c.run(&c, &r);
    if (r.error[0])
        fprintf(stderr, "rehearse: %s: %s\n", c.name, r.error);
    return !r.error[0];
}

/* Random runs take the paths of faults, which the other cases never reach. */
static void rehearse_search(uint64_t seed, search_book *book)
{
    static search_run run;
    run.moves_n = 0;
    search_generator g = {.run = &run, .random = {.key = seed}, .nodes = seed % 4 ? 3 : 5};
    search_player_begin(&g.player, book,
                        sim_new(&(sim_config){.nodes = g.nodes, .seed = seed}, NULL));
    search_generate(&g);
    search_player_free(&g.player);
    sim_free(g.player.cluster);
}

int main(void)
{
    bool well = rehearse((bench_case){"observed", "", 3, 100000, run_observed});
    for (size_t i = 0; well && i < cluster_cases_n; i++)
        well = rehearse(cluster_cases[i]);
    search_book *book = search_book_for(5);
    for (uint64_t seed = 1; seed <= 2000; seed++)
        rehearse_search(seed, book);
    search_book_free(book);
    return well ? 0 : 1;
}
