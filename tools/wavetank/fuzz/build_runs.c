/* build_runs.c - see build_runs.h. */
#include "tools/wavetank/fuzz/build_runs.h"
#include "scenarios/run/run.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/second_look.h"
#include "tools/wavetank/io/worker_pool.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

typedef struct limit {
    const build_trial *trial;
    bool is_reached;
} limit;

static void watch_limit(void *self, const sim_event *e)
{
    limit *l = self;
    const build_trial *trial = l->trial;
    l->is_reached =
        e->seq >= (trial->events_max ? trial->events_max : RUN_RECORDED_EVENTS_MAX) ||
        (trial->stop && *trial->stop);
}

static search_result harm_of(const sim *cluster)
{
    if (!sim_violation(cluster) || sim_unsupported(cluster))
        return VERDICT_INVALID;
    return sim_failure(cluster) ? VERDICT_CRASH : VERDICT_VIOLATION;
}

static void play_on(sim *cluster, const scenario *s, limit *l, build_run *out)
{
    search_outliner outliner;
    if (l->trial->outline)
        search_outline_begin(&outliner, cluster, l->trial->outline);
    scenario_outcome outcome;
    scenario_run_with(s, cluster, &(scenario_overrides){.keep_going = true}, &l->is_reached,
                      &outcome);
    out->is_cut = outcome.result == SCENARIO_STOPPED || outcome.not_applicable;
    out->has_passed = run_ending_of(&outcome) == RUN_END_PASSED;
    out->digest = sim_digest(cluster);
    out->harm = harm_of(cluster);
    if (sim_failure(cluster) && !outcome.not_applicable) {
        out->hung = sim_engine_hung(cluster);
        out->failure = sim_violation(cluster)->seq;
    }
    if (l->trial->outline)
        search_outline_end(&outliner, &(search_verdict){.result = VERDICT_PASSED});
    scenario_outcome_free(&outcome);
}

/* run_scenario() would make a hosted library log, which is slow and may change its course. */
static void record(build_side side, const scenario *s, const build_trial *trial, build_run *out)
{
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){.over = *builds_overrides(side)}, &arena, &header);
    trace_recorder *recorder =
        trace_recorder_new(scenario_config(s)->engine, &header, TRACE_TYPED);
    sim_arena_free(&arena);
    limit l = {.trial = trial};
    const sim_observer observers[] = {trace_recorder_observer(recorder), {watch_limit, &l}};
    scenario_overrides overrides = *builds_overrides(side);
    overrides.observers = observers;
    overrides.observers_n = sizeof observers / sizeof *observers;
    scenario_diagnostics mistakes = {0};
    sim *cluster = scenario_cluster(s, &overrides, &mistakes);
    if (cluster) {
        play_on(cluster, s, &l, out);
        sim_free(cluster);
        out->trace = trace_recorder_finish(recorder, NULL, "", 0);
    } else {
        trace_recorder_free(recorder);
    }
    scenario_diagnostics_free(&mistakes);
}

static void play_once(build_side side, const build_trial *trial, build_run *out)
{
    *out = (build_run){0};
    builds_use(side);
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    if (!mistakes.errors)
        record(side, s, trial, out);
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
    builds_use(BUILD_NEW);
}

static void begin_play(build_side side, const char *text)
{
    second_look_begin(
        side, &(search_trial){.text = text, .bugs = builds_bugs(side), .keep_going = true});
}

void builds_play(build_side side, const build_trial *trial, build_run *out)
{
    assert(builds_are_compared());
    begin_play(side, trial->text);
    play_once(side, trial, out);
    if (out->harm && second_look_is_due(side, out->digest)) {
        build_run again;
        play_once(side, &(build_trial){.text = trial->text, .events_max = trial->events_max},
                  &again);
        trace_free(again.trace);
        if (again.harm != out->harm)
            second_look_note(side, trial->text, out->harm);
    }
    second_look_end();
}

static void count_requests(const sim *cluster, build_measures *out)
{
    for (uint64_t id = 1; id <= sim_seq(cluster); id++) { /* each request is an event too */
        sim_request r;
        if (!sim_request_of(cluster, id, &r) || !r.name)
            continue;
        out->successes += r.status == SIM_STATUS_OK;
        out->refusals += r.status == SIM_STATUS_FAILED || r.status == SIM_STATUS_REDIRECT ||
                         r.status == SIM_STATUS_RETRY;
    }
}

static void measure_on(sim *cluster, const scenario *s, const scenario_overrides *overrides,
                       const volatile bool *stop, build_measures *out)
{
    scenario_outcome outcome;
    scenario_run_with(s, cluster, overrides, stop, &outcome);
    out->is_whole = outcome.ending == SCENARIO_PASSED;
    out->harm = harm_of(cluster);
    out->digest = sim_digest(cluster);
    count_requests(cluster, out);
    const sim_measured *all = outcome.measured;
    for (size_t i = 0; out->is_whole && i < all->n; i++) {
        /* The slowest write would only repeat each finding about the outage. */
        if (*all->at[i].client || all->at[i].kind == SIM_MEASURE_SLOWEST_WRITE)
            continue;
        out->has[all->at[i].kind] = true;
        out->values[all->at[i].kind] = all->at[i];
    }
    scenario_outcome_free(&outcome);
}

static void measure_once(build_side side, const build_trial *trial, uint64_t seed,
                         build_measures *out)
{
    static const char *const limits[] = {"advance_limit=200000"};
    *out = (build_measures){0};
    pool_take_output(NULL); /* an interrupted worker ends here */
    builds_use(side);
    scenario_overrides overrides = *builds_overrides(side);
    overrides.seed = &seed;
    overrides.options = limits;
    overrides.options_n = 1;
    overrides.measures = overrides.keep_going = true;
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    sim *cluster = mistakes.errors ? NULL : scenario_cluster(s, &overrides, &mistakes);
    if (cluster) {
        measure_on(cluster, s, &overrides, trial->stop, out);
        sim_free(cluster);
    }
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
    builds_use(BUILD_NEW);
}

void builds_put_with_seed(const char *text, uint64_t seed, sim_text *out)
{
    const char *line = strstr(text, "\nseed ");
    const char *rest = line ? line + 1 + strcspn(line + 1, "\n") : "";
    sim_text_add(out, text, line ? (size_t)(line - text) : strlen(text));
    sim_text_format(out, "\nseed %" PRIu64 "%s", seed, rest);
}

void builds_measure(build_side side, const build_trial *trial, uint64_t seed,
                    build_measures *out)
{
    sim_text text = {0};
    builds_put_with_seed(trial->text, seed, &text);
    begin_play(side, text.at);
    measure_once(side, trial, seed, out);
    if (out->harm && second_look_is_due(side, out->digest)) {
        build_measures again;
        measure_once(side, &(build_trial){.text = trial->text}, seed, &again);
        if (again.harm != out->harm)
            second_look_note(side, text.at, out->harm);
    }
    second_look_end();
    sim_text_free(&text);
}
