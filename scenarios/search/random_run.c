/* random_run.c - sets up the cluster of a seed, from scratch or from a starting scenario. */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/generator.h"

#include <inttypes.h>
#include <string.h>

/* Far below the defaults, so that messages that circle forever cost little time. */
enum { SETTLE_LIMIT = 5000, ADVANCE_LIMIT = 200000 };

/* The simulator draws from this stream only for a node, and the generator only for none. */
enum { GENERATOR_STREAM = SIM_CHOOSE_LOSS };

static const struct {
    const char *name, *value;
    uint32_t one_in; /* runs */
    sim_need need;
} options[] = {
    {"pre_vote", "on", 4, SIM_NEEDS_PRE_VOTE},
    {"check_quorum", "on", 4, SIM_NEEDS_CHECK_QUORUM},
    {"lease_reads", "on", 4, SIM_NEEDS_LEASE_READ},
    {"batch_max", "1", 3, SIM_NEEDS_BATCH_MAX},
    {"batch_bytes_max", "1", 8, SIM_NEEDS_BATCH_BYTES_MAX},
    {"pipeline_max", "1", 5, SIM_NEEDS_PIPELINE_MAX},
    {"snapshot_chunk", "20", 3, SIM_NEEDS_SNAPSHOT_CHUNK},
    {"snapshot_every", "3", 5, SIM_NEEDS_SNAPSHOT},
    {"sessions_max", "1", 10, SIM_NEEDS_NOTHING},
    {"clock_drift", "5%", 10, SIM_NEEDS_NOTHING},
    {"latency", "1ms..40ms", 4, SIM_NEEDS_NOTHING},
    {"disk_latency", "0ms..25ms", 4, SIM_NEEDS_NOTHING},
    {"persisted_latency", "0ms..20ms", 5, SIM_NEEDS_NOTHING},
};
enum { OPTIONS = sizeof options / sizeof *options };

static sim_config draw_config(search_generator *g)
{
    static const uint8_t sizes[] = {1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5};
    search_run *run = g->run;
    sim_config config = {.seed = run->seed, .engine = sim_engine_used(), .options_set = true};
    run->nodes = run->voters = sizes[search_below(g, sizeof sizes)];
    if (run->voters < 5 && search_one_in(g, 3) &&
        !sim_engine_cannot(config.engine, SIM_NEEDS_CHANGE)) {
        run->nodes += 1 + search_below(g, 2);
        run->learners =
            search_one_in(g, 3) && !sim_engine_cannot(config.engine, SIM_NEEDS_LEARNERS);
    }
    config.nodes = run->nodes;
    *(run->learners ? &config.learners : &config.spares) =
        sim_first_nodes(run->nodes) & ~sim_first_nodes(run->voters);
    sim_options_default(&config.options);
    config.options.settle_limit = SETTLE_LIMIT;
    config.options.advance_limit = ADVANCE_LIMIT;
    for (uint32_t i = 0; i < OPTIONS; i++) {
        if (search_one_in(g, options[i].one_in) &&
            !sim_engine_cannot(config.engine, options[i].need)) {
            run->options |= 1U << i;
            sim_options_set(&config.options, options[i].name, options[i].value, NULL);
        }
    }
    return config;
}

static void write_config(const search_run *run, sim_text *out)
{
    sim_text_format(out, "cluster %" PRIu32 "\n", run->nodes);
    for (uint32_t id = run->voters + 1; id <= run->nodes; id++)
        sim_text_format(out, "%s n%" PRIu32 "\n", run->learners ? "learner" : "spare", id);
    sim_text_format(out, "seed %" PRIu64 "\n", run->seed);
    for (uint32_t i = 0; i < OPTIONS; i++)
        if (run->options >> i & 1)
            sim_text_format(out, "option %s %s\n", options[i].name, options[i].value);
    if (run->endless)
        sim_text_format(out, "option settle_limit %d\noption advance_limit %d\n", SETTLE_LIMIT,
                        ADVANCE_LIMIT);
    sim_text_put(out, "tolerant\n");
}

static const search_start *start_of(const search_space *space, uint64_t seed)
{
    return space->starts_n ? &space->starts[seed % space->starts_n] : NULL;
}

/* The whole scenario in a third of the runs, else its lines up to a random one. */
static size_t draw_start_bytes(search_generator *g, const search_start *start)
{
    if (search_one_in(g, 3))
        return start->text.len;
    size_t end = start->setup_end + search_below(g, start->fair_end - start->setup_end + 1);
    while (start->text.at[end - 1] != '\n')
        end--;
    return end;
}

static scenario *parse_start(const search_start *start, const search_run *run)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", start->text.at, run->start_bytes, NULL, NULL, &mistakes);
    assert(!mistakes.errors);
    scenario_diagnostics_free(&mistakes);
    return s;
}

static search_result result_of(const search_player *p)
{
    const sim *t = p->cluster;
    if (sim_unsupported(t))
        return VERDICT_NOT_APPLICABLE;
    if (sim_violation(t))
        return sim_failure(t) ? VERDICT_CRASH : VERDICT_VIOLATION;
    return p->stuck || p->error.no_progress ? VERDICT_STUCK : VERDICT_PASSED;
}

search_result search_run_seed(const search_space *space, uint64_t seed,
                              const sim_observer *observer, search_run *run)
{
    memset(run, 0, offsetof(search_run, moves));
    run->seed = seed;
    search_generator g = {.run = run, .random = sim_random_stream(seed, GENERATOR_STREAM, 0)};
    const search_start *start = start_of(space, seed);
    run->start_bytes = start ? draw_start_bytes(&g, start) : 0;
    scenario *opening = start ? parse_start(start, run) : NULL;
    sim_config config = start ? *scenario_config(opening) : draw_config(&g);
    config.bugs = space->bugs;
    config.observers = observer;
    config.observers_n = observer != NULL;
    sim *t = sim_new(&config, NULL);
    assert(t);
    g.nodes = (sim_id)config.nodes;
    g.player.cluster = t;
    g.player.workload = search_workload_of(config.app);
    if (start) {
        scenario_outcome outcome;
        scenario_run(opening, t, NULL, &outcome);
        g.over = outcome.result != SCENARIO_PASSED || run->start_bytes > start->fair_end;
        g.slow_disk = scenario_find_line(start->text.at, SCENARIO_SLOWS_DISK) != NULL;
        scenario_outcome_free(&outcome);
    }
    if (!g.over && !sim_violation(t))
        search_generate(&g);
    const search_result result = result_of(&g.player);
    run->endless = g.player.error.no_progress;
    run->events = sim_seq(t);
    run->digest = sim_digest(t);
    run->library_reached = sim_library_reached(t);
    sim_free(t);
    scenario_free(opening);
    return result;
}

void search_run_write(const search_space *space, const search_run *run, sim_text *out)
{
    const search_start *start = start_of(space, run->seed);
    scenario *opening = start ? parse_start(start, run) : NULL;
    const sim_config plain = {.engine = sim_engine_used()};
    if (start)
        sim_text_add(out, start->text.at, run->start_bytes);
    else
        write_config(run, out);
    for (uint32_t i = 0; i < run->moves_n; i++)
        search_move_write(&run->moves[i], start ? scenario_config(opening) : &plain, out);
    scenario_free(opening);
}
