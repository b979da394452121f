/* difference.c - see difference.h. */
#include "tools/wavetank/fuzz/difference.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/second_look.h"
#include "tools/wavetank/io/worker_pool.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum {
    /* An engine whose course depends on one random bit for each process passes for a build
     * that differs in one of 4^REPEATS cases. */
    REPEATS = 4,
    SPARE_EVENTS = 1000,   /* that the old build may have beyond twice those of the new one */
    LOST_RUN_EVENTS = 200, /* that the shrinker is charged for a lost process */
};

static uint64_t events_of(const build_run *run)
{
    return run->trace ? run->trace->events_n : 0;
}

static void free_runs(build_run runs[BUILDS])
{
    for (int i = 0; i < BUILDS; i++)
        trace_free(runs[i].trace);
}

/* ---- verdicts ---------------------------------------------------------------------------- */

static void report_unrepeatable(build_side side, difference *out)
{
    memset(&out->step, 0, sizeof out->step);
    search_outline_clear(&out->outline);
    out->step.verdict = second_look_verdict(side, VERDICT_PASSED);
}

/* The outline must not tell of what follows the difference, so the run ends there. */
static void outline(const char *text, difference *out)
{
    const differing_step *step = &out->step;
    search_outline *o = &out->outline;
    build_run run;
    builds_play(BUILD_NEW,
                &(build_trial){.text = text,
                               .events_max = step->last_common ? step->last_common : 1,
                               .outline = o},
                &run);
    out->step.verdict.events += events_of(&run);
    trace_free(run.trace);
    o->is_difference = true;
    o->begins_with_name = false;
    o->last_line = step->verdict.line;
    o->last_us = step->into_command;
    o->failure_line = o->failure_line ? o->last_line : 0;
    search_name_failure(o, step->summary);
}

typedef struct repeated_build {
    build_side side;
    const build_trial *trial;
    const build_run *first;
} repeated_build;

/* The repetition ends early, so it keeps the first run's digest if it agrees as far as it goes.
 */
static bool play_again(void *self, uint64_t *digest)
{
    const repeated_build *r = self;
    build_run again;
    builds_play(r->side, r->trial, &again);
    *digest = again.trace && differing_step_exists(r->first, &again) ? again.digest
                                                                     : r->first->digest;
    trace_free(again.trace);
    return true;
}

/* The two builds are two processes, and an engine may be consistent only within a process. */
static void confirm(const char *text, const build_run runs[BUILDS], difference *out)
{
    enum { BEYOND_STEP = 100 };
    const build_trial trial = {.text = text, .events_max = out->step.last_common + BEYOND_STEP};
    outside_reuse(false);
    for (build_side side = 0; side < BUILDS && !out->step.verdict.took_another_course; side++)
        if (run_repeats(&(run_repetition){.digest = runs[side].digest,
                                          .play = play_again,
                                          .self = &(repeated_build){side, &trial, &runs[side]},
                                          .extra_plays = REPEATS - 1}) == RUN_COURSE_DIFFERS)
            report_unrepeatable(side, out);
    outside_reuse(true);
}

static void judge_runs(const build_run runs[BUILDS], difference *out)
{
    search_verdict *v = &out->step.verdict;
    const bool have_run = runs[BUILD_NEW].trace && runs[BUILD_OLD].trace;
    memset(&out->step, 0, sizeof out->step);
    search_outline_clear(&out->outline);
    if (have_run && differing_step_exists(&runs[BUILD_NEW], &runs[BUILD_OLD])) {
        differing_step_find(runs, &out->step);
        builds_name(v);
    } else {
        const bool is_whole = have_run && !runs[BUILD_NEW].is_cut && !runs[BUILD_OLD].is_cut;
        v->result = is_whole ? VERDICT_PASSED : VERDICT_NOT_APPLICABLE;
    }
    v->events = events_of(&runs[BUILD_NEW]) + events_of(&runs[BUILD_OLD]);
    out->old_has_passed = runs[BUILD_OLD].has_passed;
    v->hung = runs[BUILD_NEW].hung || runs[BUILD_OLD].hung;
}

/* ---- in this process --------------------------------------------------------------------- */

/* Once the old build has gone further than the new one, it has differed. */
static void play_old(const char *text, const volatile bool *stop, build_run runs[BUILDS])
{
    const uint64_t events_max = 2 * events_of(&runs[BUILD_NEW]) + SPARE_EVENTS;
    runs[BUILD_OLD] = (build_run){0};
    if (runs[BUILD_NEW].trace)
        builds_play(BUILD_OLD,
                    &(build_trial){.text = text, .events_max = events_max, .stop = stop},
                    &runs[BUILD_OLD]);
}

static void find_here(const difference_trial *trial, difference *out)
{
    build_run runs[BUILDS];
    builds_play(BUILD_NEW,
                &(build_trial){
                    .text = trial->text, .events_max = trial->events_max, .stop = trial->stop},
                &runs[BUILD_NEW]);
    play_old(trial->text, trial->stop, runs);
    judge_runs(runs, out);
    if (trial->outlines && search_is_finding(out->step.verdict.result))
        outline(trial->text, out);
    if (trial->confirms && search_is_finding(out->step.verdict.result))
        confirm(trial->text, runs, out);
    free_runs(runs);
}

/* ---- in a new process -------------------------------------------------------------------- */

typedef struct isolated_call {
    const difference_trial *trial;
    build_side side; /* for play_alone() */
    difference result;
} isolated_call;

static void find_in_child(void *data)
{
    isolated_call *call = data;
    find_here(call->trial, &call->result);
    POOL_CLEAR_PADDING(call);
}

static void play_alone(void *data)
{
    const isolated_call *call = data;
    const difference_trial *trial = call->trial;
    build_run run;
    builds_play(call->side,
                &(build_trial){.text = trial->text, .events_max = trial->events_max}, &run);
    trace_free(run.trace);
}

/* False: a build has ended the process, or has hung so that it was killed. */
static bool survives(void (*function)(void *data), isolated_call *call, bool *hung)
{
    return !cmd_interrupted && pool_survives(function, call, sizeof *call, hung) &&
           !cmd_interrupted;
}

/* Without its process, a run leaves no events to compare. */
static void judge_loss(isolated_call *call, bool hung, difference *out)
{
    bool is_lost[BUILDS];
    if (!cmd_interrupted)
        second_look_after_loss();
    for (call->side = 0; call->side < BUILDS; call->side++)
        is_lost[call->side] = !survives(play_alone, call, &hung);
    second_look_end();
    search_verdict *v = &out->step.verdict;
    memset(&out->step, 0, sizeof out->step);
    search_outline_clear(&out->outline);
    *v = (search_verdict){
        .result = VERDICT_NOT_APPLICABLE, .events = LOST_RUN_EVENTS, .hung = hung};
    out->old_has_passed = false;
    memcpy(out->step.fails, is_lost, sizeof is_lost);
    if (is_lost[BUILD_NEW] == is_lost[BUILD_OLD])
        return;
    search_begin_verdict(v, VERDICT_VIOLATION, "difference", "");
    (void)snprintf(v->message, sizeof v->message, "only the %s build %s",
                   build_names[is_lost[BUILD_OLD]], hung ? "hangs" : "ends its process");
    search_append_line(v->cause, " ");
    search_append_line(v->cause, v->message);
    builds_name(v);
    out->outline.is_difference = true;
    search_name_failure(&out->outline, v->message);
}

void difference_find(const difference_trial *trial, difference *out)
{
    assert(builds_are_compared());
    isolated_call call = {.trial = trial};
    bool hung = false;
    if (!trial->isolate)
        find_here(trial, out);
    else if (survives(find_in_child, &call, &hung))
        *out = call.result;
    else
        judge_loss(&call, hung, out);
}

/* ---- as a judge -------------------------------------------------------------------------- */

static void judge(const search_trial *trial, bool isolate, search_verdict *out)
{
    assert(!trial->finds_reason && !trial->keeps_reason && !trial->without_bugs);
    difference found;
    difference_find(&(difference_trial){.text = trial->text,
                                        .events_max = trial->events_max,
                                        .isolate = isolate,
                                        .outlines = trial->outline != NULL},
                    &found);
    *out = found.step.verdict;
    if (trial->outline)
        *trial->outline = found.outline;
}

void difference_judge_here(const search_trial *trial, search_verdict *out)
{
    judge(trial, false, out);
}

void difference_judge_isolated(const search_trial *trial, search_verdict *out)
{
    judge(trial, true, out);
}
