/* remark_runs.c - looks for broken rules of Raft in a random run that has passed, and makes a
 * short scenario for each such rule (remarks.h).
 *
 * A breach is a step that breaks a rule.  The run is first cut after its breach, and then given
 * to the shrinker, with a judge for which that breach is the failure. */
#include "scenarios/run/run.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/shrinker.h"
#include "tools/wavetank/fuzz/remarks.h"
#include "traces/conduct/breaches.h"
#include "traces/conduct/figure_2.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The first breach of each rule, by its index in trace_rules.  Its seq is 0 if there is none.
 */
typedef struct first_breaches {
    remark_example of[CONDUCT_RULE_COUNT];
    uint64_t events; /* of the run */
} first_breaches;

typedef struct event_limit {
    uint64_t events_max; /* 0: there is none */
    bool is_exceeded;
} event_limit;

static void watch_limit(void *self, const sim_event *e)
{
    event_limit *limit = self;
    limit->is_exceeded = limit->events_max && e->seq > limit->events_max;
}

static void note_first_breaches(const trace *passed, first_breaches *out)
{
    trace_breaches found = {0};
    trace_breaches_find_in_passed(passed, &found);
    /* Backwards, so that the first breach of a rule is written last. */
    for (size_t i = found.n; i--;) {
        const trace_breach *breach = &found.at[i];
        remark_example *e = &out->of[breach->rule - trace_rules];
        e->seq = breach->seq;
        (void)snprintf(e->step.rule, sizeof e->step.rule, "%s", breach->rule->name);
        (void)snprintf(e->step.deed, sizeof e->step.deed, "%s", breach->deed);
    }
    trace_breaches_free(&found);
}

/* Returns VERDICT_PASSED, VERDICT_CRASH, or VERDICT_INVALID for any other end.  Only a run that
 * has passed gets breaches.  `events_max` is 0 for no limit. */
static search_result play(const char *text, const char *const *bugs, uint64_t events_max,
                          bool keeps_output, first_breaches *out)
{
    event_limit limit = {.events_max = events_max};
    /* The library's reports are kept even without its output: they show what is applied. */
    run_options options = {.over = search_planting(bugs),
                           .record = TRACE_TYPED,
                           .stop = &limit.is_exceeded,
                           .omits_library_output = !keeps_output,
                           .watches_no_files = true};
    options.over.observers = &(sim_observer){watch_limit, &limit};
    options.over.observers_n = 1;
    scenario_diagnostics mistakes = {.is_lenient = true};
    search_result result = VERDICT_INVALID;
    run ran;
    memset(out, 0, sizeof *out);
    if (run_text("", text, strlen(text), &options, &mistakes, &ran)) {
        out->events = ran.trace->events_n;
        if (ran.outcome.has_crashed && !ran.outcome.not_applicable)
            result = VERDICT_CRASH;
        else if (run_ending_of(&ran.outcome) == RUN_END_PASSED && !ran.trace->violated)
            result = VERDICT_PASSED;
        if (result == VERDICT_PASSED)
            note_first_breaches(ran.trace, out);
        run_free(&ran);
    }
    scenario_diagnostics_free(&mistakes);
    return result;
}

static search_result find_breaches(const char *text, const char *const *bugs,
                                   uint64_t events_max, first_breaches *out)
{
    return play(text, bugs, events_max, /*keeps_output=*/false, out);
}

/* Judges the trace that `run` would write.  Only the library's output shows that a handler is
 * blocked, which excuses its node.  That output is slow, so the other plays do without it. */
static search_result find_confirmed_breaches(const remark_job *job, const char *text,
                                             first_breaches *out)
{
    return play(text, job->bugs, /*events_max=*/0, /*keeps_output=*/true, out);
}

/* ---- shrinking ---- */

typedef struct shrinking {
    const remark_job *job;
    size_t rule;
    sim_text best;
} shrinking;

enum { RECORDING_COST = 2 }; /* a recorded event counts so often for the effort */

static const shrinking *current; /* a judge has no argument for it */

/* The shrinker keeps a text that fails.  So this calls a run a violation if it passes and
 * breaks the rule, and calls any other run passed. */
static void judge_by_rule(const search_trial *trial, search_verdict *out)
{
    static first_breaches found;
    *out = (search_verdict){.result = VERDICT_PASSED};
    /* The shrinker's side questions, for a failure's guilty step and whether the text fails
     * without its planted bugs, get no run. */
    if (trial->finds_guilty_step || trial->without_bugs)
        return;
    /* The test runners play the file too, and it must still pass after the fix. */
    const bool loses_tolerance = scenario_find_line(current->job->text, SCENARIO_TOLERATES) &&
                                 !scenario_find_line(trial->text, SCENARIO_TOLERATES);
    if (loses_tolerance)
        return;
    (void)find_breaches(trial->text, trial->bugs, trial->events_max, &found);
    out->events = RECORDING_COST * found.events;
    if (!found.of[current->rule].seq)
        return;
    search_judge(trial, out);          /* for the outline and the skipped lines */
    out->events *= RECORDING_COST + 1; /* the recorded run, and this one */
    out->line = 0;
    if (out->result == VERDICT_PASSED)
        search_begin_verdict(out, VERDICT_VIOLATION, trace_rules[current->rule].name, "");
    else
        out->result = VERDICT_PASSED;
}

static void keep_best(void *self, const char *text, const search_verdict *verdict,
                      uint64_t cost)
{
    (void)verdict, (void)cost;
    sim_text_set(&((shrinking *)self)->best, text);
}

static bool is_late(void *self)
{
    const volatile bool *stop = ((const shrinking *)self)->job->stop;
    return stop && *stop;
}

/* Most of a random run follows the breach.  Halving finds a short beginning that still has it,
 * at a small part of what the shrinker would spend. */
static void cut_after_breach(shrinking *s)
{
    static first_breaches found;
    search_lines lines = {0};
    search_lines_split(&lines, s->job->text);
    size_t without = 0, with = lines.n; /* lengths in lines that lack and have the breach */
    while (without + 1 < with && !is_late(s)) {
        const size_t middle = (without + with) / 2;
        sim_text_clear(&s->best);
        search_lines_copy(&lines, 0, middle, &s->best);
        (void)find_breaches(s->best.at, s->job->bugs, /*events_max=*/0, &found);
        if (found.of[s->rule].seq)
            with = middle;
        else
            without = middle;
    }
    sim_text_clear(&s->best);
    search_lines_copy(&lines, 0, with, &s->best);
    free((void *)lines.at);
}

/* `whole` is the breach in the whole run.  That is reported if the shrunk text does not confirm
 * its own. */
static void report_shrunk(const remark_job *job, size_t rule, const remark_example *whole)
{
    static first_breaches found;
    shrinking s = {.job = job, .rule = rule};
    cut_after_breach(&s);
    sim_text beginning = sim_text_of(s.best.at);
    current = &s;
    (void)search_shrink(&(search_shrink_job){.text = beginning.at,
                                             .bugs = job->bugs,
                                             .judge = judge_by_rule,
                                             .effort = job->effort,
                                             .improved = keep_best,
                                             .is_late = is_late,
                                             .self = &s});
    current = NULL;
    (void)find_confirmed_breaches(job, s.best.at, &found);
    found.of[rule].seed = job->seed;
    if (found.of[rule].seq)
        job->found(&found.of[rule], s.best.at);
    else
        job->found(whole, job->text);
    sim_text_free(&beginning);
    sim_text_free(&s.best);
}

/* The example of an earlier search is as good as a new one while it breaks its rule. */
static bool report_stored(const remark_job *job, size_t rule)
{
    static first_breaches found;
    bool holds = false;
    for (size_t i = 0; i < job->stored->n && !holds; i++) {
        sim_text text = {0};
        if (remarks_read(job->stored->at[i], trace_rules[rule].name, &text)) {
            const search_result result = find_confirmed_breaches(job, text.at, &found);
            holds = result == VERDICT_PASSED && found.of[rule].seq;
        }
        found.of[rule].seed = job->seed;
        if (holds)
            job->found(&found.of[rule], text.at);
        sim_text_free(&text);
    }
    return holds;
}

search_result remarks_review(const remark_job *job)
{
    static bool has_example[CONDUCT_RULE_COUNT];
    static first_breaches found;
    const search_result result = find_confirmed_breaches(job, job->text, &found);
    for (size_t rule = 0; rule < CONDUCT_RULE_COUNT; rule++) {
        if (!found.of[rule].seq)
            continue;
        found.of[rule].seed = job->seed;
        if (has_example[rule])
            job->found(&found.of[rule], "");
        else if (!report_stored(job, rule))
            report_shrunk(job, rule, &found.of[rule]);
        has_example[rule] = true;
    }
    return result;
}
