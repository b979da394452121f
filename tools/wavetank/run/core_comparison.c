/* core_comparison.c - see core_comparison.h. */
#include "tools/wavetank/run/core_comparison.h"
#include "scenarios/run/reruns/trial.h"
#include "sim/built_in.h"
#include "sim/engine_modes.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/io/worker_pool.h"
#include "traces/causes/dependencies.h"
#include "traces/model/typed_fields.h"
#include "traces/parting/parting.h"

#include <string.h>

enum {
    OTHER_SEEDS = 3,
    LATER_EVENTS_MAX = 200000, /* for the lines that the library has not reached */
    STEP_BYTES = 4096,
};

typedef struct comparison {
    const scenario *failed;
    const scenario_overrides *over;
    const run *ran;
    /* The rest is the result. */
    bool passes;
    bool depends_on_seed;
    char step[STEP_BYTES]; /* the lines of trace_parting_put(), or "" */
} comparison;

typedef struct event_budget {
    uint64_t left;
    volatile bool is_spent;
} event_budget;

static void count_event(void *self, const sim_event *e)
{
    event_budget *budget = self;
    (void)e;
    if (budget->left)
        budget->left--;
    else
        budget->is_spent = true;
}

/* The caller frees *out, which is zero if the built-in Raft cannot run the scenario. */
static void play(const comparison *c, const rerun_variant *core, uint64_t seed,
                 trace_detail detail, run *out)
{
    event_budget budget = {.left = c->ran->trace->events_n * 2 + LATER_EVENTS_MAX};
    const sim_observer observer = {count_event, &budget};
    run_options options = {.over = core->over, .record = detail, .stop = &budget.is_spent};
    options.over.seed = &seed;
    options.over.observers = &observer;
    options.over.observers_n = 1;
    scenario_diagnostics mistakes = {0};
    if (!run_scenario(core->s, &options, &mistakes, out))
        *out = (run){0};
    scenario_diagnostics_free(&mistakes);
}

static bool fails_with_other_seed(const comparison *c, const rerun_variant *core)
{
    bool fails = false;
    for (uint32_t i = 0; i < OTHER_SEEDS && !fails; i++) {
        run other;
        play(c, core, rerun_seed_besides(c->ran->trace->header.seed, i), TRACE_SECTIONS,
             &other);
        fails =
            other.judgment.ending > RUN_END_PASSED && other.outcome.result != SCENARIO_STOPPED;
        run_free(&other);
    }
    return fails;
}

static void compare_with(comparison *c, const rerun_variant *core)
{
    run passing;
    play(c, core, c->ran->trace->header.seed, TRACE_TYPED, &passing);
    c->passes = passing.judgment.passed;
    sim_text step = sim_text_of("");
    if (c->passes) {
        c->depends_on_seed = fails_with_other_seed(c, core);
        if (!c->ran->outcome.engine_failed && !c->ran->trace->violated)
            (void)trace_parting_put(passing.trace, c->ran->trace, &step);
    }
    if (step.len < sizeof c->step)
        memcpy(c->step, step.at, step.len);
    sim_text_free(&step);
    run_free(&passing);
}

static void compare(void *data)
{
    comparison *c = data;
    scenario_editor text = {0};
    scenario_editor_open(&text, c->failed);
    rerun_variant core = rerun_variant_of(
        c->failed, &text,
        (scenario_overrides){.options = c->over->options, .options_n = c->over->options_n},
        &(rerun_change){.kind = TRACE_REMEDY_ENGINE});
    scenario_editor_free(&text);
    /* It must pass as a user's file does, in which each line has to act. */
    scenario *lenient = core.s;
    core.s = lenient ? scenario_edited_strictly(lenient, NULL, 0, &sim_engine_native) : NULL;
    if (core.s)
        compare_with(c, &core);
    rerun_variant_free(&core);
    scenario_free(lenient);
    POOL_CLEAR_PADDING(c);
}

/* The library's modes that the built-in Raft lacks, or "". */
static void find_foreign_modes(const comparison *c, sim_options *out)
{
    *out = scenario_config(c->failed)->options;
    (void)scenario_override_options(c->over, out, &(sim_error){0}); /* the run has used them */
    sim_modes_resolve(&sim_engine_native, out->modes);
}

/* A search demands only what Raft promises, and a guilty step breaks one of its rules. */
static bool is_suspect(const scenario *failed, const trace *t)
{
    uint32_t files_n;
    const char *text = scenario_files(failed, &files_n)->text;
    cause_record record;
    if (cause_record_next(&text, &record))
        return true;
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    const bool has_guilty_step = trace_guilty_step(&d) != NULL;
    trace_dependencies_free(&d);
    return has_guilty_step;
}

bool run_put_comparison(const run_settings *s, const scenario *failed, const run *ran,
                        sim_text *out)
{
    const bool has_failed = ran->outcome.line && !ran->outcome.not_applicable;
    if (sim_engine_is_built_in(scenario_config(failed)->engine) || !has_failed)
        return false;
    /* A forged message can make the built-in core abort, so its runs get a process. */
    comparison c = {.failed = failed, .over = &s->over, .ran = ran};
    pool_loss loss = {0};
    const bool has_answer = pool_call(
        (pool_function){.call = compare, .data = &c, .bytes = sizeof c, .runs_only_core = true},
        &loss);
    sim_text_free(&loss.output);
    if (!has_answer || !c.passes)
        return false;

    sim_options options;
    find_foreign_modes(&c, &options);
    sim_text_put(out, "The scenario passes on the built-in Raft");
    if (*options.modes)
        sim_text_format(out, ", without the modes \"%s\"", options.modes);
    if (c.depends_on_seed)
        sim_text_put(out, ", but not with every seed.");
    else if (is_suspect(failed, ran->trace))
        sim_text_put(out, ". So suspect the library or its adapter.");
    else
        sim_text_char(out, '.');
    sim_text_format(out, "%s\n%s\n", *c.step ? " The runs part here:" : "", c.step);
    return true;
}

void run_omit_core_remedy(trace_reruns *reruns)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < reruns->changes_n; i++)
        if (reruns->changes[i].kind != TRACE_REMEDY_ENGINE)
            reruns->changes[n++] = reruns->changes[i];
    reruns->changes_n = n;
}
