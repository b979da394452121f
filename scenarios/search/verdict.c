/* verdict.c - judges a scenario through the real interpreter, as `wavetank run` would.
 *
 * search_judge() runs the text under a watch (run_watch.h), chooses the kind of its ending, and
 * has the cause worded.  If a goal was missed, the cluster may then run on to get a grade
 * (grade.h). */
#include "scenarios/search/verdict.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/run/step_watch.h"
#include "scenarios/search/circling.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/grade.h"
#include "scenarios/search/outline.h"
#include "scenarios/search/reason.h"
#include "scenarios/search/run_watch.h"
#include "sim/base/hash.h"
#include "sim/folders.h"
#include "sim/going_on.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ---- the ending -------------------------------------------------------------------------- */

/* The facts that are noted for each kind of ending. */
static void note_facts(search_watch *watch, const scenario_outcome *outcome)
{
    const sim *t = watch->cluster;
    search_verdict *v = watch->verdict;
    const bool has_passed = outcome->ending == SCENARIO_PASSED;
    v->events = sim_seq(t);
    v->digest = sim_digest(t);
    v->activity = search_activity_end(&watch->activity, t);
    v->line = outcome->line;
    v->caveats = run_caveats_of(t);
    v->had_storage_error = sim_had_storage_error(t);
    v->is_cut = !has_passed;
    v->lacks_place = outcome->missing_place != NULL;
    v->has_expected_violation = has_passed && (sim_violation(t) || outcome->has_gone_on);
    v->endless = run_ending_of(outcome) == RUN_END_NO_PROGRESS;
}

/* NULL unless a fair probe has failed, or in a hasty trial has timed out.  Also NULL if the run
 * has gone on after a violation. */
static const search_symptom *symptom_of_stall(const search_watch *watch,
                                              const scenario_outcome *outcome)
{
    if (outcome->ending != SCENARIO_FAILED || outcome->has_gone_on)
        return NULL;
    if (watch->trial->is_hasty)
        return search_probe_likely_symptom(&watch->probes, watch->cluster);
    return search_probe_symptom(&watch->probes, watch->cluster);
}

/* A command has passed its limit of events.  That is a finding if healthy nodes answer each
 * other without end. */
static void judge_endless_command(search_watch *watch)
{
    if (watch->trial->is_hasty)
        search_judge_circling(watch->cluster, CIRCLING_HASTY, watch->verdict);
    else if (watch->trial->events_max)
        search_judge_circling(watch->cluster, CIRCLING_BRIEF, watch->verdict);
    else
        search_judge_circling(watch->cluster, CIRCLING_FULL, watch->verdict);
}

/* A crash, a violation and a missed goal all make some line fail too, so a failed line comes
 * last.  A run that was stopped before any of these stays VERDICT_INVALID. */
static void describe_ending(search_watch *watch, const scenario_outcome *outcome)
{
    const sim *t = watch->cluster;
    search_verdict *v = watch->verdict;
    const sim_violation_info *violation = sim_violation(t);
    const search_symptom *symptom = symptom_of_stall(watch, outcome);
    const run_ending ending = run_ending_of(outcome);
    note_facts(watch, outcome);
    if (ending == RUN_END_PASSED) {
        v->result = VERDICT_PASSED;
        v->has_caveats =
            outcome->skipped || outcome->has_gone_on || run_caveats_matter(&v->caveats);
    } else if (ending == RUN_END_NOT_APPLICABLE) {
        v->result = VERDICT_NOT_APPLICABLE;
        search_append_line(v->message, outcome->where.text);
    } else if (outcome->not_applicable) { /* but a line had failed before that */
        search_describe_unmet(watch, outcome);
    } else if (sim_failure(t)) {
        search_describe_crash(t, watch->inputs, v);
        v->faulted = sim_engine_faulted(t);
    } else if (violation && outcome->ending != SCENARIO_PASSED) { /* not an expected one */
        search_describe_violation(watch, violation);
    } else if (watch->drill.is_broken && outcome->ending == SCENARIO_FAILED &&
               outcome->actual) {
        drill_watch_describe(&watch->drill, outcome->actual, v);
        watch->missed.probe = drill_watch_probe(&watch->drill);
    } else if (symptom) {
        watch->missed = watch->probes.wait;
        search_describe_stuck(watch, symptom, /*waits_on=*/!watch->trial->is_hasty);
    } else if (ending != RUN_END_STOPPED) {
        search_watch_failed_line(watch);
        search_describe_unmet(watch, outcome);
        if (v->endless)
            judge_endless_command(watch);
    }
    if (v->result == VERDICT_UNMET || search_is_finding(v->result)) {
        search_name_library(v, sim_engine_of(t), sim_options_of(t));
        search_name_builds(v, t);
    }
}

typedef struct ended_run {
    search_watch *watch;
    const scenario_outcome *outcome;
} ended_run;

static void describe_ended(void *self)
{
    const ended_run *run = self;
    describe_ending(run->watch, run->outcome);
}

static void grade_ended(void *self)
{
    search_watch *watch = ((const ended_run *)self)->watch;
    watch->verdict->grade = search_grade_miss(watch->cluster, &watch->missed);
}

/* Both steps above may move the cluster on, and after a waived rule it can break down there.
 * The verdict is then that crash. */
static void attempt_step(void (*step)(void *self), ended_run *run)
{
    search_watch *watch = run->watch;
    sim *t = watch->cluster;
    if (sim_attempt(t, step, run))
        return;
    *watch->verdict = (search_verdict){.events = sim_seq(t), .caveats = run_caveats_of(t)};
    search_describe_crash(t, watch->inputs, watch->verdict);
}

static bool wants_grade(const search_watch *watch)
{
    const search_trial *trial = watch->trial;
    if (!trial->grades || trial->is_hasty || !search_is_probe(watch->missed.probe.verb))
        return false;
    return !trial->graded_cause ||
           trial->graded_cause == sim_hash_string(watch->verdict->cause);
}

/* ---- running ----------------------------------------------------------------------------- */

static sim *new_cluster(const scenario *s, const search_trial *trial,
                        scenario_overrides overrides, scenario_diagnostics *mistakes)
{
    if (trial->without_bugs) {
        sim_config config = *scenario_config(s);
        config.bugs = NULL;
        return sim_new(&config, NULL);
    }
    char limit[sizeof "settle_limit=4294967295"];
    const char *const options[] = {limit};
    if (trial->settle_limit) {
        (void)snprintf(limit, sizeof limit, "settle_limit=%" PRIu32, trial->settle_limit);
        overrides.options = options;
        overrides.options_n = 1;
    }
    return scenario_cluster(s, &overrides, mistakes);
}

static void run_and_judge(const search_trial *trial, const scenario *s, sim *cluster,
                          const scenario_overrides *over, search_verdict *out)
{
    search_watch watch = {.trial = trial, .verdict = out, .cluster = cluster};
    watch.activity = search_activity_begin(cluster);
    sim_watch_no_files(cluster);
    search_watch_all(&watch);
    search_outliner outliner;
    if (trial->outline)
        search_outline_begin(&outliner, cluster, trial->outline);

    scenario_outcome outcome;
    scenario_run_with(s, cluster, over, &watch.stop, &outcome);
    ended_run run = {&watch, &outcome};
    attempt_step(describe_ended, &run);
    if (trial->outline) {
        search_outline_end(&outliner, out);
        trial->outline->counts_events = scenario_counts_events(s);
    }

    watch.is_over = true;
    if (wants_grade(&watch))
        attempt_step(grade_ended, &run);
    scenario_outcome_free(&outcome);
    sim_free(cluster); /* while its observers still exist */
}

static void judge_once(const search_trial *trial, search_verdict *out)
{
    memset(out, 0, sizeof *out);
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    scenario_overrides over = search_planting(trial->bugs);
    over.keep_going = trial->keep_going;
    over.ignores_steps = trial->ignores_steps || trial->without_bugs;
    step_watch *steps = mistakes.errors ? NULL : step_watch_begin(s, &over);
    sim *cluster = mistakes.errors ? NULL : new_cluster(s, trial, over, &mistakes);
    if (cluster)
        run_and_judge(trial, s, cluster, &over, out);
    else if (mistakes.n)
        search_append_line(out->message, mistakes.at[0].text);
    step_watch_free(steps);
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
}

/* Whether the same cause comes without the lines that endanger leases, and has no excuse. */
static bool fails_without_lease_faults(const search_trial *trial, const search_verdict *verdict)
{
    sim_text text = sim_text_of(trial->text);
    while (scenario_remove_line(&text, SCENARIO_ENDANGERS_LEASES, NULL))
        continue;
    search_trial fair = *trial;
    fair.text = text.at;
    fair.outline = NULL;
    search_verdict again;
    judge_once(&fair, &again);
    sim_text_free(&text);
    return !again.excuse && strcmp(again.cause, verdict->cause) == 0;
}

void search_judge(const search_trial *trial, search_verdict *out)
{
    if (trial->finds_reason || trial->keeps_reason) {
        search_judge_reason(trial, out);
        return;
    }
    if (trial->finds_guilty_step) {
        search_find_guilty_step(trial, out);
        return;
    }
    if (trial->outline)
        search_outline_clear(trial->outline);
    judge_once(trial, out);
    /* A clock fault or a forced election excuses only a stale read that needs it. */
    if ((out->excuse == EXCUSE_CLOCK || out->excuse == EXCUSE_CAMPAIGN) &&
        fails_without_lease_faults(trial, out))
        out->excuse = EXCUSE_NONE;
    if (trial->finds_rules)
        search_add_rules(trial, out);
}
