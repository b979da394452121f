/* worker.c - carries out the tasks of one engine in a worker.
 *
 * A program is reset between runs.  A plug-in gets a new process for each run, so that its
 * static variables and its damage to memory cannot reach the next one. */
#include "scenarios/search/activity.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/shrinker.h"
#include "sim/engines/outside/outside.h"
#include "tools/conformance/conformance.h"
#include "tools/load.h"
#include "tools/outside.h"
#include "tools/search/failed_seed.h"
#include "tools/search/search_worker.h"
#include "tools/search/time_budget.h"
#include "tools/waivers.h"
#include "traces/picture/picture.h"
#include "traces/text/race_sentence.h"

#include <stdlib.h>
#include <string.h>

enum {
    /* The budget for shrinking one cause, and what a program is charged, in events. */
    SHRINK_EFFORT = 200000,
    TRIAL_COST = 200,
    RESTART_COST = 3000,
    EXTRA_REPEATS = 8,   /* each scenario is repeated once; these are shared if there are few */
    PICTURE_EVENTS = 80, /* that are drawn before a failure */
};

typedef struct task_state {
    const conformance *c;
    search_space space;
    search_run *played; /* shared memory, which outlives a plug-in's process */
    second_look look;
    /* The answer to the current task. */
    search_verdict result;
    conformance_details details;
    sim_text text, extra, race;
    sim_text story; /* of the shrinker's latest text */
    uint64_t began; /* by cmd_wall_us() */
} task_state;

/* Whether another run that takes this long would still end in time. */
static bool has_time_for(const task_state *x, sim_us run_us)
{
    return cmd_wall_us() - x->began + run_us <
           time_budget_hurry_us(time_budget_s(x->c->timeout_s));
}

static bool is_late(void *self)
{
    return !has_time_for(self, 0);
}

static bool is_plugin(void)
{
    return sim_engine_used() != &sim_engine_native && !outside_is_process(sim_engine_used());
}

/* `data` stays as it is if a plug-in ends its process. */
static void call_engine(void (*function)(void *data), void *data, size_t bytes)
{
    if (is_plugin())
        pool_survives(function, data, bytes, NULL);
    else
        function(data);
}

static void judge(const search_trial *trial, search_verdict *out)
{
    (is_plugin() ? worker_judge_isolated : search_judge)(trial, out);
    if (outside_is_process(sim_engine_used()))
        out->events += out->result == VERDICT_CRASH && !out->hung ? RESTART_COST : TRIAL_COST;
}

/* Makes the script the answer if it shows more than a difference.  `seen`: the result with
 * which it was generated, if it is the random run in x->played; else 0. */
static search_result try_script(task_state *x, const char *script, search_result seen)
{
    static const known_list none; /* only the main process learns the known causes */
    const failed_seed seed = {.run = x->played,
                              .seen = seen,
                              .judge = judge,
                              .trial = {.text = script, .bugs = x->space.bugs, .grades = true},
                              .known = seen && x->c->known_files.n ? &none : NULL};
    search_verdict verdict;
    const uint64_t rules = failed_seed_examine(&seed, &verdict);
    verdict.guilty.rules = rules;
    if (second_look_has_note()) {
        second_look_take(&verdict);
        verdict.took_another_course = false; /* it gets a replay, which may fail again */
        verdict.result = x->look.seen;
        search_append_line(verdict.cause, conformance_class_names[verdict.result]);
    }
    if (search_is_finding(verdict.result)) {
        x->result = conformance_classify(&verdict);
        sim_text_set(&x->text, script);
    } else if (x->result.result == VERDICT_PASSED) {
        x->result.activity = verdict.activity;
        x->result.caveats = verdict.caveats;
    }
    return verdict.result;
}

static void report_course(task_state *x, run_course course)
{
    x->result = search_verdict_of_course(course, CONFORMANCE_NOT_DETERMINISTIC);
}

/* A scenario's flat text, or else the seed of a random run, that is made again. */
typedef struct repeated_run {
    const task_state *x;
    const search_trial *trial;
    uint64_t seed;
    run_repetition repetition;
    sim_us run_us;
    run_course course;
} repeated_run;

static bool play_again(void *self, uint64_t *digest)
{
    const repeated_run *r = self;
    search_verdict verdict;
    if (!has_time_for(r->x, r->run_us))
        return false;
    if (r->trial)
        search_judge(r->trial, &verdict);
    else
        search_run_seed(&r->x->space, r->seed, NULL, r->x->played);
    *digest = r->trial ? verdict.digest : r->x->played->digest;
    return true;
}

static void repeat_here(void *data)
{
    repeated_run *r = data;
    r->course = run_repeats(&r->repetition);
}

/* If so, that is the result: `run` fails such an engine, and none of its causes may replay.  A
 * plug-in runs at least twice in one child, as in `run`, so that its static variables count. */
static bool takes_another_course(task_state *x, repeated_run r)
{
    if (!run_must_repeat(sim_engine_used()))
        return false;
    r.x = x;
    r.run_us = cmd_wall_us() - x->began;
    r.course = RUN_COURSE_DIFFERS; /* if the child is lost */
    r.repetition.play = play_again;
    r.repetition.self = &r;
    r.repetition.extra_plays += is_plugin();
    r.repetition.isolate = outside_isolator(sim_engine_used());
    call_engine(repeat_here, &r, sizeof r);
    if (r.course > RUN_COURSE_SAME)
        report_course(x, r.course);
    return r.course > RUN_COURSE_SAME;
}

/* ---- scenarios --------------------------------------------------------------------------- */

/* A failed expectation does not show that the engine is stuck.  This repeats the scenario up to
 * that line, and then gives the cluster ample time for a write. */
static void probe_progress(task_state *x, const scenario *s, const char *flat,
                           const search_verdict *deviation)
{
    search_lines lines = {0};
    sim_text script = {0};
    search_lines_split(&lines, flat);
    for (size_t i = 0; i < lines.n; i++)
        if (i + 1 < deviation->line
                ? !(scenario_line_classes(lines.at[i]) & SCENARIO_OBSERVES)
                : i + 1 > deviation->line && search_line_is_setup(lines.at[i]))
            search_lines_copy(&lines, i, i + 1, &script);
    search_move_write(&(search_move){.verb = MOVE_PROBE_WRITE}, scenario_config(s), &script);
    if (deviation->must_catch_up)
        search_move_write(&(search_move){.verb = MOVE_PROBE_CATCH_UP}, scenario_config(s),
                          &script);
    const search_verdict difference = x->result;
    const search_result probed = try_script(x, script.at, 0);
    x->details.is_extra = search_is_finding(x->result.result);
    x->result.has_expected_violation = difference.has_expected_violation;
    const bool intended =
        probed == VERDICT_VIOLATION && scenario_find_line(flat, SCENARIO_EXPECTS_VIOLATION);
    if (intended || (probed != VERDICT_STUCK && x->result.result <= VERDICT_UNMET)) {
        x->result = difference;
        sim_text_clear(&x->text);
    }
    sim_text_free(&script);
    free(lines.at);
}

static void examine_scenario(task_state *x, const char *path)
{
    load file;
    if (!load_scenario(&file, path, NULL)) { /* read_scenarios.c has refused other mistakes */
        x->result = conformance_result_of(VERDICT_NOT_APPLICABLE, "",
                                          file.diags.n ? file.diags.at->text : file.error.text);
    } else if (scenario_config(file.scenario)->engine != sim_engine_used()) {
        x->result =
            conformance_result_of(VERDICT_NOT_APPLICABLE, "", "it names another engine");
    } else {
        sim_text flat = {0};
        search_verdict verdict;
        scenario_flatten(file.scenario, &flat);
        search_space own = x->space;
        if (scenario_find_line(flat.at,
                               SCENARIO_EXPECTS_VIOLATION)) /* it may await that rule */
            own.waived = 0;
        search_add_waivers(&flat, own.waived);
        const search_trial trial = {
            .text = flat.at, .bugs = x->space.bugs, .keep_going = true, .grades = true};
        judge(&trial, &verdict);
        x->result = conformance_classify(&verdict);
        own.waived = verdict.caveats.broken; /* the summary names the others */
        const bool has_ended =
            verdict.result == VERDICT_PASSED || verdict.result == VERDICT_UNMET;
        const repeated_run again = {
            .trial = &trial,
            .repetition = {.digest = verdict.digest,
                           .extra_plays = (uint32_t)(EXTRA_REPEATS / x->c->scenarios_n)}};
        if (has_ended && !verdict.endless && takes_another_course(x, again)) {
            x->details.is_extra = true;
            x->result.has_expected_violation = verdict.has_expected_violation;
        } else if (verdict.result == VERDICT_UNMET && verdict.must_write && !verdict.endless) {
            probe_progress(x, file.scenario, flat.at, &verdict);
        } else if (search_is_finding(x->result.result)) {
            sim_text_put(&x->extra, flat.at);
        } else if ((verdict.result == VERDICT_NOT_APPLICABLE || verdict.has_caveats) &&
                   worker_judge_file(path, &own, is_plugin(), &x->result) ==
                       RUN_COURSE_DIFFERS) {
            report_course(x, RUN_COURSE_DIFFERS);
            x->details.is_extra = true;
        }
        sim_text_free(&flat);
    }
    load_free(&file);
}

/* A trap whose failure is outside Raft's model is left out. */
static void examine_trap(task_state *x, const char *trap)
{
    const search_result ending = try_script(x, trap, 0);
    if (ending < VERDICT_PASSED || x->result.result == VERDICT_UNMET)
        x->result.result = VERDICT_NOT_APPLICABLE;
    else if (ending == VERDICT_UNMET)
        x->result.is_cut = true;
}

/* ---- random runs ------------------------------------------------------------------------- */

typedef struct seed_call {
    task_state *x;
    uint64_t seed;
    search_result result;
} seed_call;

static void call_seed(void *data)
{
    seed_call *call = data;
    const sim_observer observer = {search_activity_observe, &call->x->result.activity};
    const bool is_lab = lab_started_parts(sim_engine_used()->version) != 0;
    call->result = search_run_seed(&call->x->space, call->seed, is_lab ? &observer : NULL,
                                   call->x->played);
}

static search_result play_seed(task_state *x, uint64_t seed)
{
    seed_call call = {x, seed, VERDICT_CRASH};
    call_engine(call_seed, &call, sizeof call);
    return call.result;
}

static void examine_seed(task_state *x, uint64_t seed)
{
    const search_result played = play_seed(x, seed);
    const repeated_run again = {.seed = seed, .repetition.digest = x->played->digest};
    x->result.caveats.has_confirmed = x->played->caveats.has_confirmed;
    x->result.caveats.has_directory_syncs = x->played->caveats.has_directory_syncs;
    x->result.caveats.broken = x->played->caveats.broken;
    if (played == VERDICT_NOT_APPLICABLE)
        x->result.result = played;
    if (played == VERDICT_PASSED && seed - x->c->first_seed < CONFORMANCE_REPEATED_SEEDS &&
        takes_another_course(x, again))
        search_run_write(&x->space, x->played, &x->text);
    if (!search_is_finding(played))
        return;
    sim_text script = {0};
    search_run_write(&x->space, x->played, &script);
    try_script(x, script.at, played);
    x->result.endless |= x->result.result == VERDICT_PASSED; /* it was cut short */
    sim_text_free(&script);
}

/* ---- shrinking --------------------------------------------------------------------------- */

static void keep_improvement(void *self, const char *text, const search_verdict *verdict,
                             uint64_t cost)
{
    (void)cost;
    task_state *x = self;
    const search_verdict result = conformance_classify(verdict);
    if (strcmp(result.cause, x->result.cause) != 0)
        return;
    if (!result.hung) /* that message names the shortened timeout */
        memcpy(&x->result, &result, sizeof result); /* gcc 12 wrongly warns about "=" */
    sim_text_set(&x->text, text);
    sim_text_set(&x->extra, x->story.at);
}

static void shrink_script(task_state *x, const char *script, uint64_t rule)
{
    if (x->result.hung)
        outside_set(NULL, 1, NULL);
    search_shrink(&(search_shrink_job){
        .text = script,
        .bugs = x->space.bugs,
        .judge = judge,
        .effort = SHRINK_EFFORT,
        .improved = keep_improvement,
        .is_late = is_late,
        .self = x,
        .story = &x->story,
        .keeps_grade = true,
        .keeps_rules = rule,
    });
    sim_text_free(&x->story);
    outside_set(NULL, (int)x->c->timeout_s, NULL);
}

/* ---- replaying --------------------------------------------------------------------------- */

static void draw_failure(const run *ran, sim_text *out)
{
    const uint64_t last = run_failing_seq(ran);
    const trace_picture_options options = {
        .first = last > PICTURE_EVENTS ? last - PICTURE_EVENTS : 0,
        .last = last,
        .prepare = true,
        .bare = true,
    };
    trace_export_pictures(ran->trace, &options, trace_text_files(out));
}

static bool confirms(const scenario_outcome *outcome, search_result grade)
{
    if (grade == VERDICT_VIOLATION)
        return outcome->ending == SCENARIO_VIOLATION;
    return outcome->ending != SCENARIO_PASSED;
}

/* Does what the printed command does.  The result becomes VERDICT_PASSED if the failure does
 * not recur. */
static void replay(task_state *x, const char *path)
{
    run_options options = {.over = search_planting(x->space.bugs), .record = TRACE_TYPED};
    options.over.keep_going = conformance_keeps_going(&x->result);
    sim_text waiver = {0};
    waivers_put_override(x->result.caveats.waived, &waiver);
    options.over.options = (const char *const[]){waiver.at};
    options.over.options_n = x->result.caveats.waived != 0;
    load file;
    run ran;
    bool confirmed = false;
    outside_reuse(false);
    if (load_scenario(&file, path, NULL) &&
        run_scenario(file.scenario, &options, &file.diags, &ran)) {
        confirmed = confirms(&ran.outcome, x->result.result);
        if (confirmed) {
            run_report_short(&ran, false, &x->text);
            draw_failure(&ran, &x->extra);
            trace_race_sentences(ran.trace, &x->race);
        }
        run_free(&ran);
    }
    if (!confirmed)
        x->result.result = VERDICT_PASSED;
    sim_text_free(&waiver);
    load_free(&file);
}

/* ---- serving ----------------------------------------------------------------------------- */

/* Without a cause, an engine that hangs after every run would never be given up. */
static void report_late_hang(task_state *x, const char *call)
{
    char message[SEARCH_CAUSE_BYTES];
    snprintf(message, sizeof message,
             "it does not answer the final call '%s', which `run` does not check", call);
    if (x->result.result <= VERDICT_UNMET)
        x->result = conformance_result_of(VERDICT_CRASH, "engine hang after a run", message);
    x->result.hung = true;
}

/* A line library failed in the worker that had this run first, but not in this one. */
static void report_vanished_failure(task_state *x, size_t index)
{
    const conformance *c = x->c;
    if (x->result.result > VERDICT_UNMET)
        return;
    report_course(x, RUN_COURSE_DIFFERS);
    x->details.is_extra = index < c->scenarios_n;
    sim_text_clear(&x->text);
    if (index >= c->seeds_from)
        search_run_write(&x->space, x->played, &x->text);
    else if (index >= c->scenarios_n)
        sim_text_put(&x->text, c->traps.at[index - c->scenarios_n]);
}

static void carry_out(task_state *x, const conformance_task *task, const char *text)
{
    const conformance *c = x->c;
    const sim_engine *engine = sim_engine_used();
    x->result =
        task->kind > TASK_RUN ? task->cause : (search_verdict){.result = VERDICT_PASSED};
    if (task->kind == TASK_START) {
        const char *version =
            engine == &sim_engine_native ? TRACE_PROGRAM_VERSION : engine->version;
        sim_text_put(&x->text, engine->name);
        search_name_library(&x->result, engine, NULL);
        sim_text_put(&x->extra, version ? version : "");
        x->details.not_judged = not_judged_of(engine);
        x->details.until_success = not_judged_until_success(engine);
    } else if (task->kind == TASK_KNOWN) {
        known_run_file(text, &x->space, judge, &x->text, &x->result);
    } else if (task->kind == TASK_SHRINK) {
        shrink_script(x, text, task->new_rule);
    } else if (task->kind == TASK_REPLAY) {
        replay(x, text);
    } else if (task->index < c->scenarios_n) {
        examine_scenario(x, c->scenarios[task->index].path.at);
    } else if (task->index >= c->seeds_from) {
        examine_seed(x, c->first_seed + (task->index - c->seeds_from));
    } else {
        examine_trap(x, c->traps.at[task->index - c->scenarios_n]);
    }
    if (task->kind == TASK_RUN && pool_failure_vanished())
        report_vanished_failure(x, task->index);
    const char *unanswered = outside_take_unanswered_call();
    if (unanswered && task->kind != TASK_SHRINK && task->kind != TASK_KNOWN)
        report_late_hang(x, unanswered);
}

/* If the engine does not start, that is the answer to the task. */
static bool start_engine(task_state *x, const char *command)
{
    sim_error error = {0};
    outside_set(NULL, (int)x->c->timeout_s, NULL);
    const sim_engine *engine = outside_use(command, &error);
    if (!engine) {
        sim_text text = sim_text_formatted("%s\n%s", error.text, error.hint);
        x->result = conformance_result_of(VERDICT_CRASH, CONFORMANCE_NO_START, text.at);
        sim_text_free(&text);
        return false;
    }
    x->played = os_shared_memory(sizeof *x->played);
    if (!x->played)
        exit(CMD_SYSTEM);
    x->space.bugs = engine == &sim_engine_native ? x->c->bugs : NULL;
    x->space.waived = x->c->waived;
    outside_reuse(true);
    second_look_use(&x->look);
    return true;
}

void conformance_work(const conformance *c, const conformance_task *task, const char *text)
{
    static task_state x; /* of this process */
    x.c = c;
    x.details.is_extra = false;
    x.began = cmd_wall_us();
    if (x.played || start_engine(&x, c->engines[task->engine].command))
        carry_out(&x, task, text);
    conformance_reply reply = {x.result, x.details};
    POOL_CLEAR_PADDING(&reply);
    pool_reply(&(pool_message){
        .head = &reply, .head_bytes = sizeof reply, .texts = {x.text, x.extra, x.race}});
    sim_text_free(&x.text);
    sim_text_free(&x.extra);
    sim_text_free(&x.race);
}
