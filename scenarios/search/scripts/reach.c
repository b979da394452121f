/* reach.c - searches for the lines with which a scenario's expectations hold (see reach.h).
 *
 * A "stage" is a row of expectations, before which lines may be added (stages.h).  Each run is
 * an attempt (attempt.h), which makes random moves.  Two come before those: one finds the first
 * stage that fails, and one elects the leaders that the stages name.  The lines of a run that
 * passes all stages are reduced as needed (reduction.h), and checked with other seeds.
 *
 * Most runs go on from where an earlier one has stood.  Two kinds of "way" lead there:
 *   - An "arrival" is the lines with which a run has come to the start of a stage.
 *   - An "approach" goes on into that stage, to where many parts of its conditions have held.
 * These are kept as they are, and many of them, because the shortest way to one stage can rule
 * out the next. */
#include "scenarios/search/scripts/reach.h"
#include "scenarios/lang/idle_lines.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/search/scripts/attempt.h"
#include "scenarios/search/verdict.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

enum {
    ARRIVALS_MAX = 40,
    APPROACHES_MAX = 128,
    APPROACHES_ALIKE = 3,     /* that are kept with the same parts holding */
    APPROACH_LINES_MAX = 48,  /* after the start of its stage, on average */
    APPROACHES_DRAWN_MAX = 8, /* of which a run takes the best */
    /* The built-in core is fast enough for more results to choose from, and a harder check. */
    RESULTS = 3,
    CORE_RESULTS = 12,
    CORE_OTHER_SEEDS = 200,
    TRIALS = 500, /* of one reduction */
    CORE_TRIALS = 1500,
    REDUCTIONS_PER_RESULT = 4, /* some give lines that fail with another seed */
    RUNS_AFTER_RESULT = 200,   /* besides as many as it has taken */
};

typedef struct approach {
    script lines;
    uint64_t parts; /* a bit for each that holds after them */
    bool is_used;
} approach;

typedef struct stage_ways {
    script arrivals[ARRIVALS_MAX];
    uint64_t arrivals_seen;
    approach approaches[APPROACHES_MAX];
} stage_ways;

typedef struct durations {
    sim_us *at;
    size_t n, capacity;
} durations;

typedef struct search {
    const reach_options *options;
    reach_result *out;
    bool is_core;      /* the engine is the built-in one */
    stage_ways **ways; /* for each stage; NULL until a run has waited there */
    reach_attempt attempt;
    sim_random random;
    uint32_t watched_stage; /* at which the attempt has waited last */
    size_t furthest_step;
    uint32_t results, reductions;
    uint64_t events, runs_max;
    bool has_held;      /* some run has passed all stages */
    bool engine_failed; /* each further failure may take the engine's whole timeout */
    /* While a failure is reduced, the goal of a trial is to fail in the same way. */
    bool reduces_failure;
    const char *violated; /* its invariant; "" if the engine has failed */
    durations tried;      /* of the steps that the latest trial of a failure has run */
    durations failed;     /* the same for the lines that have shown it last */
} search;

static bool is_stopped(const search *s)
{
    return s->options->stop && *s->options->stop;
}

/* ---- trials ------------------------------------------------------------------------------ */

/* An interrupt can end a program that hosts the engine, which is no failure of that engine. */
static bool meets_goal(search *s, const scenario_outcome *outcome)
{
    if (is_stopped(s))
        return false;
    if (!s->reduces_failure)
        return outcome->result == SCENARIO_PASSED;
    return reach_is_broken(outcome) &&
           strcmp(s->violated, outcome->violated ? outcome->violated : "") == 0;
}

/* Seed 0 is the scenario's own. */
static sim *new_cluster(const search *s, const scenario *filled, uint32_t index)
{
    scenario_overrides over = s->options->over;
    const uint64_t seed = (over.seed ? *over.seed : scenario_config(filled)->seed) + index;
    scenario_diagnostics mistakes = {0};
    over.seed = &seed;
    sim *t = scenario_cluster(filled, &over, &mistakes);
    scenario_diagnostics_free(&mistakes);
    return t;
}

/* Returns the step that has ended the run (0 for the set-up), or else the number of steps. */
static size_t run_steps(search *s, const scenario *filled, sim *t, scenario_stepper *stepper)
{
    s->tried.n = 0;
    if (!stepper)
        return 0;
    size_t step = 0;
    for (; step < scenario_steps_n(filled); step++) {
        const sim_us began = sim_now(t);
        const bool goes_on = scenario_stepper_run(stepper, step);
        if (s->reduces_failure)
            SIM_LIST_ADD(&s->tried, sim_now(t) - began);
        if (!goes_on)
            break;
    }
    return step;
}

static void keep_durations_of_failure(search *s)
{
    const durations spare = s->failed;
    s->failed = s->tried;
    s->tried = spare;
}

static bool has_no_effect(const scenario_outcome *outcome, size_t step)
{
    for (size_t i = 0; i < outcome->idle_n; i++)
        if (outcome->idle[i].step == step)
            return true;
    return false;
}

/* Runs the scenario that has the lines in it.  With `idle`, it skips those that are impossible,
 * and marks them and the unreached ones there.  Without it, all must run (see script_trial_fn).
 */
static bool run_filled(search *s, const scenario *filled, const script *lines, uint32_t seed,
                       bool *idle)
{
    sim *t = new_cluster(s, filled, seed);
    if (!t)
        return false;
    const bool is_strict = idle == NULL;
    scenario_outcome outcome;
    scenario_stepper *stepper =
        scenario_stepper_new(filled, t, s->options->stop, !is_strict, &outcome);
    if (stepper)
        scenario_stepper_watch_effects(stepper);
    const size_t last_step = run_steps(s, filled, t, stepper);
    bool meets = meets_goal(s, &outcome);
    for (size_t i = 0; i < lines->n; i++) {
        const size_t step = reach_step_of(&s->out->stages, lines, i);
        const bool is_idle = step > last_step || (outcome.skipped && outcome.skipped[step]) ||
                             (!s->reduces_failure && has_no_effect(&outcome, step));
        if (!is_strict)
            idle[i] = is_idle;
        else if (is_idle)
            meets = false;
    }
    if (meets && is_strict && s->reduces_failure)
        keep_durations_of_failure(s);
    s->events += sim_seq(t);
    scenario_outcome_free(&outcome);
    sim_free(t);
    return meets;
}

static bool trial(void *self, const script *lines, uint32_t seed, bool *idle)
{
    search *s = self;
    scenario *filled = is_stopped(s) ? NULL : reach_stages_fill(&s->out->stages, lines);
    if (!filled)
        return false;
    const bool meets = run_filled(s, filled, lines, seed, idle);
    scenario_free(filled);
    return meets;
}

static bool reduce(search *s, script *lines, uint32_t seeds_n)
{
    const reach_stages *stages = &s->out->stages;
    script_reduction job = {.trial = trial,
                            .self = s,
                            .seeds_n = seeds_n,
                            .trials_left = s->is_core ? CORE_TRIALS : TRIALS,
                            .nodes = sim_first_nodes(scenario_config(stages->scenario)->nodes),
                            .conditions = s->reduces_failure ? &(script_conditions){0}
                                                             : &stages->conditions};
    return script_reduce(&job, lines);
}

/* ---- results ----------------------------------------------------------------------------- */

static bool holds_with_seeds(search *s, const script *lines, uint32_t first)
{
    const uint32_t end = SCRIPT_SEEDS + (s->is_core ? CORE_OTHER_SEEDS : SCRIPT_OTHER_SEEDS);
    for (uint32_t seed = first; seed < end; seed++)
        if (!trial(s, lines, seed, NULL))
            return false;
    return true;
}

/* Each stage gets lines only because it does not hold, so one line for each is few enough. */
static bool is_short_enough(const script *lines)
{
    for (size_t i = 1; i < lines->n; i++)
        if (lines->at[i].stage == lines->at[i - 1].stage)
            return false;
    return true;
}

/* A run has passed all stages.  Its lines become the result if they are the best so far, and
 * hold with other seeds too. */
static void take_success(search *s, script *lines, bool needs_reduction)
{
    reach_result *out = s->out;
    s->has_held = true;
    if (needs_reduction && !reduce(s, lines, SCRIPT_SEEDS))
        return;
    s->reductions++;
    if (!s->results || script_cost(lines) < script_cost(&out->lines)) {
        const uint32_t first_untried_seed = needs_reduction ? SCRIPT_SEEDS : 0;
        if (!holds_with_seeds(s, lines, first_untried_seed))
            return;
        script_copy(&out->lines, lines);
    }
    if (!s->results)
        s->runs_max = (2 * out->runs) + RUNS_AFTER_RESULT;
    s->results++;
}

/* The file must pass once the bug is fixed.  So it is `tolerant`, ends at the failure, and has
 * no expectations.  With `only_waits`, `advance` also stands for each `await` and `never`. */
static void write_failure(search *s, const script *lines, bool only_waits, sim_text *out)
{
    scenario *filled = reach_stages_fill(&s->out->stages, lines);
    const sim_config *config = scenario_config(filled);
    sim_text setup = {0};
    scenario_write_setup(filled, &s->options->over, &setup);
    if (!scenario_find_line(setup.at, SCENARIO_TOLERATES))
        sim_text_put(&setup, "tolerant\n");
    sim_text_clear(out);
    script_write_line(&(script_line){.text = setup.at}, config, out);
    for (size_t i = 0; i < s->failed.n; i++) {
        const scenario_step step = scenario_step_at(filled, i);
        const bool is_wait =
            only_waits && step.kind == SCENARIO_STEP_FLOW && step.has_condition;
        const bool is_failing = i + 1 == s->failed.n; /* that one gets its whole time */
        const sim_us wait = is_failing ? step.amount : s->failed.at[i];
        if (step.kind == SCENARIO_STEP_OBSERVE || (is_wait && !wait))
            continue;
        script_write_line(&(script_line){.text = is_wait ? "advance " : step.text}, config,
                          out);
        if (is_wait)
            sim_text_us(out, wait);
        sim_text_char(out, '\n');
    }
    sim_text_free(&setup);
    scenario_free(filled);
}

/* A `timeout` can move the clock past a leader's timer, which breaks its lease through no fault
 * of the engine.  Such a run only counts as one that has missed its goal. */
static void take_failure(search *s, script *lines, const char *violated)
{
    sim_text *text = &s->out->failure;
    s->reduces_failure = true;
    s->violated = violated;
    if (reduce(s, lines, /*seeds_n=*/1)) {
        search_verdict verdict;
        write_failure(s, lines, /*only_waits=*/true, text);
        search_judge(&(search_trial){.text = text->at}, &verdict);
        /* `await` can end between two events of a moment, and `advance` cannot. */
        if (verdict.result == VERDICT_PASSED) {
            write_failure(s, lines, /*only_waits=*/false, text);
            search_judge(&(search_trial){.text = text->at}, &verdict);
        }
        if (verdict.excuse == EXCUSE_TIMER)
            sim_text_clear(text);
        sim_text_set(&s->out->violated, violated);
    }
    s->reduces_failure = false;
}

/* ---- ways to go on from ------------------------------------------------------------------ */

static uint64_t below(search *s, uint64_t n)
{
    return sim_random_between(&s->random, 0, n - 1);
}

/* Each arrival has the same chance to be among those that are kept (reservoir sampling). */
static void keep_arrival(search *s, const reach_attempt *a)
{
    if (!s->ways[a->stage])
        s->ways[a->stage] = sim_alloc(sizeof **s->ways);
    stage_ways *ways = s->ways[a->stage];
    const uint64_t seen = ways->arrivals_seen++;
    const uint64_t slot = seen < ARRIVALS_MAX ? seen : below(s, seen + 1);
    if (slot >= ARRIVALS_MAX)
        return;
    script *kept = &ways->arrivals[slot];
    script_copy(kept, &a->lines);
    while (kept->n &&
           kept->at[kept->n - 1].stage == a->stage) /* back to the start of the stage */
        kept->n--;
}

/* The approaches are a hash table by the parts that hold.  A new one replaces another if it has
 * the same parts and at most one line more, or if it has other parts, and at least as many.
 * One that is too long is never kept. */
static void keep_approach(search *s, const reach_attempt *a)
{
    const uint64_t parts = reach_attempt_parts(a);
    const uint64_t slot = sim_random_key(parts * APPROACHES_ALIKE, below(s, APPROACHES_ALIKE));
    approach *kept = &s->ways[a->stage]->approaches[slot % APPROACHES_MAX];
    const bool is_as_good = kept->parts == parts ? a->lines.n <= kept->lines.n + 1
                                                 : sim_count(parts) >= sim_count(kept->parts);
    const bool is_too_long = a->lines.n > (a->stage + 1UL) * APPROACH_LINES_MAX;
    if ((kept->is_used && !is_as_good) || is_too_long)
        return;
    script_copy(&kept->lines, &a->lines);
    kept->parts = parts;
    kept->is_used = true;
}

static void watch(void *self, const reach_attempt *a)
{
    search *s = self;
    if (a->stage != s->watched_stage)
        keep_arrival(s, a);
    s->watched_stage = a->stage;
    keep_approach(s, a);
}

static bool one_in(search *s, uint64_t n)
{
    return below(s, n) == 0;
}

/* One of the stages at which a run has waited, and mostly the furthest. */
static const stage_ways *draw_stage(search *s)
{
    uint32_t n = 0;
    for (size_t i = 0; i < s->out->stages.n; i++)
        if (s->ways[i])
            n++;
    uint64_t to_skip = one_in(s, 3) ? below(s, n) : n - 1;
    for (size_t stage = 0;; stage++) {
        if (!s->ways[stage])
            continue;
        if (!to_skip)
            return s->ways[stage];
        to_skip--;
    }
}

/* Of a few random ones, that with the most parts.  NULL if the stage has none. */
static const approach *draw_approach(search *s, const stage_ways *ways)
{
    const approach *used[APPROACHES_MAX];
    size_t n = 0;
    for (size_t i = 0; i < APPROACHES_MAX; i++)
        if (ways->approaches[i].is_used)
            used[n++] = &ways->approaches[i];
    if (!n)
        return NULL;
    const approach *best = NULL;
    const uint64_t draws = 1 + below(s, APPROACHES_DRAWN_MAX);
    for (uint64_t i = 0; i < draws; i++) {
        const approach *drawn = used[below(s, n)];
        if (!best || sim_count(drawn->parts) > sim_count(best->parts))
            best = drawn;
    }
    return best;
}

/* Repeats an approach, or sometimes only its beginning, or else an arrival. */
static void repeat_earlier_way(search *s)
{
    const stage_ways *ways = draw_stage(s);
    const approach *near = one_in(s, 3) ? NULL : draw_approach(s, ways);
    if (near) {
        const size_t all = near->lines.n;
        const size_t n = one_in(s, 3) ? (size_t)below(s, all + 1) : all;
        reach_attempt_repeat(&s->attempt, &near->lines, n);
    } else {
        const script *lines =
            &ways->arrivals[below(s, sim_min(ways->arrivals_seen, ARRIVALS_MAX))];
        reach_attempt_repeat(&s->attempt, lines, lines->n);
    }
}

/* ---- the whole --------------------------------------------------------------------------- */

/* Keeps the furthest step of any run, and why it was refused if it is a command. */
static void note_progress(search *s, const reach_attempt *a)
{
    if (a->step < s->furthest_step)
        return;
    if (a->step > s->furthest_step)
        sim_text_clear(&s->out->refusal);
    s->furthest_step = a->step;
    if (a->outcome.result == SCENARIO_FAILED && !a->outcome.expected &&
        !a->outcome.engine_failed)
        sim_text_set(&s->out->refusal, a->outcome.where.text);
}

/* goes_straight: it makes no random move, but elects the leaders that the stages name. */
static void make_attempt(search *s, uint64_t number, bool goes_straight)
{
    reach_attempt *a = &s->attempt;
    s->random = sim_random_stream(number, 0, 0);
    if (!reach_attempt_begin(a, &s->options->over, s->options->stop))
        return;
    if (!goes_straight)
        repeat_earlier_way(s);
    /* To be at a stage that has its ways already is no new arrival. */
    const bool is_at_known_stage = a->state == REACH_WAITING && s->ways[a->stage];
    s->watched_stage = is_at_known_stage ? a->stage : UINT32_MAX;
    if (goes_straight)
        reach_attempt_go_straight(a);
    else
        reach_attempt_wander(a, &s->random);
    reach_attempt_conclude(a);
    sim_text violated = sim_text_of(a->outcome.violated ? a->outcome.violated : "");
    if (a->state == REACH_BROKEN && !a->outcome.violated)
        s->engine_failed = true;
    s->events += sim_seq(a->cluster);
    note_progress(s, a);
    reach_attempt_end(a);
    if (a->state == REACH_PASSED)
        take_success(s, &a->lines,
                     /*needs_reduction=*/!goes_straight || !is_short_enough(&a->lines));
    else if (a->state == REACH_BROKEN && !s->out->failure.len)
        take_failure(s, &a->lines, violated.at);
    sim_text_free(&violated);
}

static bool is_over(const search *s)
{
    const reach_result *out = s->out;
    const uint32_t wanted = s->is_core ? CORE_RESULTS : RESULTS;
    const bool is_spent = s->options->events_max && s->events >= s->options->events_max;
    if (is_stopped(s) || is_spent || (out->failure.len && s->engine_failed))
        return true;
    if (s->results >= wanted || s->reductions >= wanted * REDUCTIONS_PER_RESULT)
        return true;
    return s->results && (is_short_enough(&out->lines) || out->runs >= s->runs_max);
}

static uint32_t line_of_step(const scenario *s, size_t step)
{
    scenario_origin origin;
    scenario_origin_of(s, step, &origin);
    return origin.event_line;
}

static reach_verdict verdict_of(const search *s)
{
    if (s->out->failure.len)
        return REACH_FOUND_FAILURE;
    if (is_stopped(s))
        return REACH_STOPPED;
    if (s->results)
        return REACH_REACHED;
    return s->has_held ? REACH_NEEDS_LUCK : REACH_NOT_REACHED;
}

static void conclude(const search *s)
{
    reach_result *out = s->out;
    const reach_stages *stages = &out->stages;
    out->verdict = verdict_of(s);
    if (out->verdict != REACH_NOT_REACHED)
        return;
    out->first_line = out->last_line = line_of_step(stages->scenario, s->furthest_step);
    for (const reach_stage *stage = stages->at; stage < stages->at + stages->n; stage++)
        if (stage->first == s->furthest_step) {
            out->last_line = line_of_step(stages->scenario, stage->end - 1);
            out->missed = stage;
        }
}

/* False: the scenario alone does not come to a stage that fails. */
static bool find_first_stage(search *s)
{
    reach_attempt *a = &s->attempt;
    if (!reach_attempt_begin(a, &s->options->over, s->options->stop))
        return false;
    reach_attempt_conclude(a);
    if (a->state == REACH_WAITING)
        keep_arrival(s, a);
    s->furthest_step = a->step;
    reach_attempt_end(a);
    return a->state == REACH_WAITING;
}

static void free_ways(stage_ways *ways)
{
    if (!ways)
        return;
    for (size_t i = 0; i < ARRIVALS_MAX; i++)
        script_free(&ways->arrivals[i]);
    for (size_t i = 0; i < APPROACHES_MAX; i++)
        script_free(&ways->approaches[i].lines);
    free(ways);
}

void reach_search(const scenario *subject, const reach_options *options, reach_result *out)
{
    *out = (reach_result){.verdict = REACH_NOT_SEARCHED};
    reach_stages_find(subject, &out->stages);
    search s = {.options = options,
                .out = out,
                .is_core = scenario_config(subject)->engine == &sim_engine_native,
                .ways = (stage_ways **)sim_alloc((out->stages.n + 1) * sizeof(void *)),
                .attempt = {.stages = &out->stages, .watch = watch, .self = &s}};
    if (find_first_stage(&s)) {
        make_attempt(&s, 0, /*goes_straight=*/true);
        for (uint64_t number = options->first_run; !is_over(&s); number++) {
            out->runs++;
            if (options->progress)
                *options->progress = out->runs;
            make_attempt(&s, number, /*goes_straight=*/false);
            if (number == options->last_run)
                break;
        }
        conclude(&s);
    }
    for (size_t i = 0; i < out->stages.n; i++)
        free_ways(s.ways[i]);
    free((void *)s.ways);
    free(s.tried.at);
    free(s.failed.at);
    reach_attempt_free(&s.attempt);
}

void reach_result_free(reach_result *result)
{
    reach_stages_free(&result->stages);
    script_free(&result->lines);
    sim_text_free(&result->refusal);
    sim_text_free(&result->failure);
    sim_text_free(&result->violated);
}
