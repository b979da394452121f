/* worker.c - carries out the tasks of `wavetank conformance` for one engine, in a child
 * process: it runs a scenario, a trap or a seed, shrinks a failure, or replays and draws one.
 *
 * Say a scenario expects a leader after 1 s, and the engine has none.  That alone is only a
 * difference.  So if Raft promises a write in that state, the worker makes an extra run of the
 * same steps, which gives the cluster ample time for one.  If none succeeds and nothing excuses
 * that, the answer is "stuck", with the extra run's script.
 *
 * A program is kept between runs if it has `reset`.  A plug-in is judged in a new process each
 * time, so that its static variables and its damage to memory cannot reach the next run.  Only
 * TASK_REPLAY runs it in the worker itself. */
#include "scenarios/search/activity.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/shrinker.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/fuzz/failed_seed.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/outside.h"
#include "tools/wavetank/load/waivers.h"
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
    sim_text text;           /* a script; of TASK_START, the name; of TASK_REPLAY, the report */
    sim_text source;         /* TASK_RUN: see conformance_run.source */
    sim_text version;        /* TASK_START */
    sim_text best_story;     /* TASK_SHRINK: `text` with its title and sections */
    sim_text pictures, race; /* TASK_REPLAY */
    sim_text story;          /* of the shrinker's latest text */
    uint64_t began;          /* by cmd_wall_us() */
} task_state;

/* The text that follows `text` in the answer to a task. */
static sim_text *second_text(task_state *state, conformance_task_kind kind)
{
    if (kind == TASK_START)
        return &state->version;
    if (kind == TASK_SHRINK)
        return &state->best_story;
    return kind == TASK_REPLAY ? &state->pictures : &state->source;
}

/* Whether another run that takes this long would still end in time. */
static bool has_time_for(const task_state *state, sim_us run_us)
{
    return cmd_wall_us() - state->began + run_us <
           time_budget_hurry_us(time_budget_s(state->c->timeout_s));
}

static bool is_late(void *self)
{
    return !has_time_for(self, 0);
}

/* `data` stays as it is if a plug-in ends its process. */
static void call_engine(void (*function)(void *data), void *data, size_t bytes)
{
    if (outside_is_plugin(sim_engine_used()))
        pool_survives(function, data, bytes, NULL);
    else
        function(data);
}

static void judge(const search_trial *trial, search_verdict *out)
{
    if (outside_is_plugin(sim_engine_used()))
        worker_judge_isolated(trial, out);
    else
        search_judge(trial, out);
    if (out->result == VERDICT_PASSED && out->lacks_place) /* as in run_judgment_of() */
        out->result = VERDICT_NOT_APPLICABLE;
    if (outside_is_process(sim_engine_used())) {
        const bool needs_restart = out->result == VERDICT_CRASH && !out->hung;
        out->events += needs_restart ? RESTART_COST : TRIAL_COST;
    }
}

/* Plays a generated script, and returns how it ends.  If that is a finding, even an excused
 * one, the script and its classified verdict become the answer.  `seen`: the result with which
 * it was generated, if it is the random run in state->played; else VERDICT_INVALID. */
static search_result try_script(task_state *state, const char *script, search_result seen)
{
    /* With --known, a failed seed needs its rules.  An empty list asks for them; only the main
     * process has the known causes. */
    static const known_list none;
    const bool needs_rules = seen != VERDICT_INVALID && state->c->known_files.n;
    const failed_seed seed = {
        .run = state->played,
        .seen = seen,
        .judge = judge,
        .trial = {.text = script, .bugs = state->space.bugs, .grades = true},
        .known = needs_rules ? &none : NULL};
    search_verdict verdict;
    const uint64_t rules = failed_seed_examine(&seed, &verdict);
    verdict.guilty.rules = rules;
    if (second_look_has_note()) { /* it has failed once, but not again */
        second_look_take(&verdict);
        verdict.took_another_course = false; /* it gets a replay, which may fail again */
        verdict.result = state->look.seen;
        search_append_line(verdict.cause, conformance_class_names[verdict.result]);
    }
    if (search_is_finding(verdict.result)) {
        state->result = conformance_classify(&verdict);
        sim_text_set(&state->text, script);
    } else if (state->result.result == VERDICT_PASSED) {
        state->result.activity = verdict.activity;
        state->result.caveats = verdict.caveats;
    }
    return verdict.result;
}

static void report_course(task_state *state, run_course course)
{
    state->result = search_verdict_of_course(course, CONFORMANCE_NOT_DETERMINISTIC);
}

/* A scenario's flat text, or else the seed of a random run, that is made again. */
typedef struct repeated_run {
    const task_state *state;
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
    if (!has_time_for(r->state, r->run_us))
        return false;
    if (r->trial)
        search_judge(r->trial, &verdict);
    else
        search_run_seed(&r->state->space, r->seed, NULL, r->state->played);
    *digest = r->trial ? verdict.digest : r->state->played->digest;
    return true;
}

static void repeat_here(void *data)
{
    repeated_run *r = data;
    r->course = run_repeats(&r->repetition);
}

/* Plays the run again if the engine must repeat its runs.  If it takes another course, that
 * becomes the answer, and this returns true: the engine's causes might not replay.  `run` fails
 * it too, but only warns if the runs repeat when each has a new process. */
static bool report_if_not_repeated(task_state *state, repeated_run again)
{
    if (!run_must_repeat(sim_engine_used()))
        return false;
    again.state = state;
    again.run_us = cmd_wall_us() - state->began;
    again.course = RUN_COURSE_DIFFERS; /* if the child is lost */
    again.repetition.play = play_again;
    again.repetition.self = &again;
    /* A plug-in runs at least twice in one child, so that its static variables count. */
    if (outside_is_plugin(sim_engine_used()))
        again.repetition.extra_plays++;
    again.repetition.isolate = outside_isolator(sim_engine_used());
    call_engine(repeat_here, &again, sizeof again);
    if (again.course > RUN_COURSE_SAME)
        report_course(state, again.course);
    return again.course > RUN_COURSE_SAME;
}

/* ---- scenarios --------------------------------------------------------------------------- */

/* Writes the scenario up to its failed line, without its expectations, and then a probe: a wait
 * for a write, and perhaps for all nodes to catch up. */
static void write_probe(const scenario *s, const char *flat, const search_verdict *deviation,
                        sim_text *out)
{
    search_lines lines = {0};
    search_lines_split(&lines, flat);
    for (size_t i = 0; i < lines.n; i++) {
        const size_t line = i + 1;
        const bool is_earlier_step =
            line < deviation->line && !(scenario_line_classes(lines.at[i]) & SCENARIO_OBSERVES);
        const bool is_later_setup = line > deviation->line && search_line_is_setup(lines.at[i]);
        if (is_earlier_step || is_later_setup)
            search_lines_copy(&lines, i, i + 1, out);
    }
    search_move_write(&(search_move){.verb = MOVE_PROBE_WRITE}, scenario_config(s), out);
    if (deviation->must_catch_up)
        search_move_write(&(search_move){.verb = MOVE_PROBE_CATCH_UP}, scenario_config(s), out);
    free(lines.at);
}

/* A failed expectation does not show that the engine is stuck, but a probe does.  The answer so
 * far is the difference.  The probe's failure replaces it if that says more. */
static void probe_progress(task_state *state, const scenario *s, const char *flat,
                           const search_verdict *deviation)
{
    sim_text script = {0};
    write_probe(s, flat, deviation, &script);
    const search_verdict difference = state->result;
    const search_result probed = try_script(state, script.at, VERDICT_INVALID);
    const bool has_finding = search_is_finding(state->result.result); /* that nothing excuses */
    state->details.is_extra = has_finding;
    state->result.has_expected_violation = difference.has_expected_violation;
    /* The script has lost the `expect violation` that would allow this. */
    const bool is_intended =
        probed == VERDICT_VIOLATION && scenario_find_line(flat, SCENARIO_EXPECTS_VIOLATION);
    /* An excused standstill counts too, as a difference that is named after its excuse. */
    const bool says_more = has_finding || probed == VERDICT_STUCK;
    if (is_intended || !says_more) {
        state->result = difference;
        sim_text_clear(&state->text);
    }
    sim_text_free(&script);
}

/* The flat text has other line numbers than the file.  So the words for a run that was not
 * applicable, or has caveats, come from a run of the file itself. */
static void explain_with_file(task_state *state, const char *path,
                              const search_verdict *verdict)
{
    search_space space = state->space;
    /* Only the waivers that this run has used.  The summary names the others. */
    space.waived = verdict->caveats.broken;
    const run_course course = worker_judge_file(
        path, &space, /*isolate=*/outside_is_plugin(sim_engine_used()), &state->result);
    if (course == RUN_COURSE_DIFFERS) {
        report_course(state, RUN_COURSE_DIFFERS);
        state->details.is_extra = true;
    }
}

static void judge_scenario(task_state *state, const char *path, const scenario *s)
{
    sim_text flat = {0};
    scenario_flatten(s, &flat);
    /* --waive is not applied to a scenario that expects a violation: it may await that rule. */
    const bool expects_violation = scenario_find_line(flat.at, SCENARIO_EXPECTS_VIOLATION);
    search_add_waivers(&flat, expects_violation ? 0 : state->space.waived);
    const search_trial trial = {
        .text = flat.at, .bugs = state->space.bugs, .keep_going = true, .grades = true};
    search_verdict verdict;
    judge(&trial, &verdict);
    state->result = conformance_classify(&verdict);

    const bool has_ended =
        (verdict.result == VERDICT_PASSED || verdict.result == VERDICT_UNMET) &&
        !verdict.endless;
    const repeated_run again = {
        .trial = &trial,
        .repetition = {.digest = verdict.digest,
                       .extra_plays = (uint32_t)(EXTRA_REPEATS / state->c->scenarios_n)}};
    bool took_another_course = false;
    if (has_ended)
        took_another_course = report_if_not_repeated(state, again);

    if (took_another_course) {
        state->details.is_extra = true;
        state->result.has_expected_violation = verdict.has_expected_violation;
    } else if (verdict.result == VERDICT_UNMET && verdict.must_write && !verdict.endless) {
        probe_progress(state, s, flat.at, &verdict);
    } else if (search_is_finding(state->result.result)) {
        sim_text_put(&state->source, flat.at);
    } else if (verdict.result == VERDICT_NOT_APPLICABLE || verdict.has_caveats) {
        explain_with_file(state, path, &verdict);
    }
    sim_text_free(&flat);
}

static void examine_scenario(task_state *state, const char *path)
{
    load file;
    if (!load_scenario(&file, path, NULL)) { /* read_scenarios.c has refused other mistakes */
        state->result = conformance_result_of(
            VERDICT_NOT_APPLICABLE, "", file.diags.n ? file.diags.at->text : file.error.text);
    } else if (scenario_config(file.scenario)->engine != sim_engine_used()) {
        state->result =
            conformance_result_of(VERDICT_NOT_APPLICABLE, "", "it names another engine");
    } else {
        judge_scenario(state, path, file.scenario);
    }
    load_free(&file);
}

static void examine_trap(task_state *state, const char *trap)
{
    const search_result ending = try_script(state, trap, VERDICT_INVALID);
    const bool was_played = ending != VERDICT_INVALID && ending != VERDICT_NOT_APPLICABLE;
    /* conformance_classify() has turned an excused finding into a difference. */
    const bool is_excused = state->result.result == VERDICT_UNMET;
    if (!was_played || is_excused)
        state->result.result = VERDICT_NOT_APPLICABLE;
    else if (ending == VERDICT_UNMET) /* a line has failed, so the rest was not played */
        state->result.is_cut = true;
}

/* ---- random runs ------------------------------------------------------------------------- */

typedef struct seed_call {
    task_state *state;
    uint64_t seed;
    search_result result;
} seed_call;

static void call_seed(void *data)
{
    seed_call *call = data;
    const sim_observer observer = {search_activity_observe, &call->state->result.activity};
    const bool is_lab = lab_started_parts(sim_engine_used()->version) != 0;
    call->result = search_run_seed(&call->state->space, call->seed, is_lab ? &observer : NULL,
                                   call->state->played);
}

static search_result play_seed(task_state *state, uint64_t seed)
{
    seed_call call = {state, seed, VERDICT_CRASH}; /* which stays if the process is lost */
    call_engine(call_seed, &call, sizeof call);
    return call.result;
}

static void examine_seed(task_state *state, uint64_t seed)
{
    const search_result played = play_seed(state, seed);
    const repeated_run again = {.seed = seed, .repetition.digest = state->played->digest};
    state->result.caveats.has_confirmed = state->played->caveats.has_confirmed;
    state->result.caveats.has_directory_syncs = state->played->caveats.has_directory_syncs;
    state->result.caveats.had_storage_error = state->played->caveats.had_storage_error;
    state->result.caveats.has_vote = state->played->caveats.has_vote;
    state->result.caveats.has_acknowledgment = state->played->caveats.has_acknowledgment;
    state->result.caveats.exercised = state->played->caveats.exercised;
    state->result.caveats.broken = state->played->caveats.broken;
    if (played == VERDICT_NOT_APPLICABLE)
        state->result.result = played;
    if (played == VERDICT_PASSED && seed - state->c->first_seed < CONFORMANCE_REPEATED_SEEDS) {
        const bool took_another_course = report_if_not_repeated(state, again);
        if (took_another_course)
            search_run_write(&state->space, state->played, &state->text);
    }
    if (!search_is_finding(played))
        return;
    sim_text script = {0};
    search_run_write(&state->space, state->played, &script);
    try_script(state, script.at, played);
    if (state->result.result == VERDICT_PASSED) /* its text shows no finding */
        state->result.endless = true;           /* so it counts as cut short */
    sim_text_free(&script);
}

/* ---- shrinking --------------------------------------------------------------------------- */

static void keep_improvement(void *self, const char *text, const search_verdict *verdict,
                             uint64_t cost)
{
    (void)cost;
    task_state *state = self;
    const search_verdict result = conformance_classify(verdict);
    if (strcmp(result.cause, state->result.cause) != 0)
        return;
    if (!result.hung) /* that message names the shortened timeout */
        state->result = result;
    sim_text_set(&state->text, text);
    sim_text_set(&state->best_story, state->story.at);
}

static void shrink_script(task_state *state, const char *script, uint64_t rule)
{
    if (state->result.hung) /* each trial that still hangs takes a whole timeout */
        outside_set(NULL, /*seconds=*/1, NULL);
    search_shrink(&(search_shrink_job){
        .text = script,
        .bugs = state->space.bugs,
        .judge = judge,
        .effort = SHRINK_EFFORT,
        .improved = keep_improvement,
        .is_late = is_late,
        .self = state,
        .story = &state->story,
        .keeps_grade = true,
        .keeps_rules = rule,
    });
    sim_text_free(&state->story);
    outside_set(NULL, (int)state->c->timeout_s, NULL);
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
    if (!trace_export_pictures(ran->trace, &options, trace_text_files(out)))
        sim_text_clear(out);
}

static bool confirms(const scenario_outcome *outcome, search_result class)
{
    if (class == VERDICT_VIOLATION)
        return outcome->ending == SCENARIO_VIOLATION;
    return outcome->ending != SCENARIO_PASSED;
}

/* Does what the printed command does.  The result becomes VERDICT_PASSED if the failure does
 * not recur. */
static void replay(task_state *state, const char *path)
{
    run_options options = {.over = search_planting(state->space.bugs), .record = TRACE_TYPED};
    options.over.keep_going = conformance_keeps_going(&state->result);
    sim_text waiver = {0};
    waivers_put_override(state->result.caveats.waived, &waiver);
    options.over.options = (const char *const[]){waiver.at};
    options.over.options_n = state->result.caveats.waived != 0;
    load file;
    run ran;
    bool confirmed = false;
    outside_reuse(/*on=*/false);
    sim_arena arena = {0};
    const bool is_loaded = load_scenario(&file, path, NULL);
    if (is_loaded)
        options.library_filter = load_path_filter(file.scenario, &arena);
    if (is_loaded && run_scenario(file.scenario, &options, &file.diags, &ran)) {
        confirmed = confirms(&ran.outcome, state->result.result);
        if (confirmed) {
            run_report_short(&ran, /*colour=*/false, &state->text);
            draw_failure(&ran, &state->pictures);
            trace_race_sentences(ran.trace, &state->race);
        }
        run_free(&ran);
    }
    if (!confirmed)
        state->result.result = VERDICT_PASSED;
    sim_text_free(&waiver);
    sim_arena_free(&arena);
    load_free(&file);
}

/* ---- serving ----------------------------------------------------------------------------- */

/* Without a cause, an engine that hangs after every run would never be given up. */
static void report_late_hang(task_state *state, const char *call)
{
    char message[SEARCH_CAUSE_BYTES];
    snprintf(message, sizeof message,
             "it does not answer the final call '%s', which `run` does not check", call);
    if (!search_is_finding(state->result.result))
        state->result =
            conformance_result_of(VERDICT_CRASH, "engine hang after a run", message);
    state->result.hung = true;
}

/* A line library failed in the worker that had this run first, but not in this one. */
static void report_vanished_failure(task_state *state, size_t index)
{
    const conformance *c = state->c;
    if (search_is_finding(state->result.result))
        return;
    report_course(state, RUN_COURSE_DIFFERS);
    state->details.is_extra = index < c->scenarios_n;
    sim_text_clear(&state->text);
    if (index >= c->seeds_from)
        search_run_write(&state->space, state->played, &state->text);
    else if (index >= c->scenarios_n)
        sim_text_put(&state->text, c->traps.at[index - c->scenarios_n]);
}

static void carry_out(task_state *state, const conformance_task *task, const char *text)
{
    const conformance *c = state->c;
    const sim_engine *engine = sim_engine_used();
    const bool is_for_cause = task->kind == TASK_SHRINK || task->kind == TASK_REPLAY;
    state->result = is_for_cause ? task->cause : (search_verdict){.result = VERDICT_PASSED};
    if (task->kind == TASK_START) {
        const char *version =
            engine == &sim_engine_native ? TRACE_PROGRAM_VERSION : engine->version;
        sim_text_put(&state->text, engine->name);
        search_name_library(&state->result, engine, NULL);
        sim_text_put(&state->version, version ? version : "");
        state->details.not_judged = not_judged_of(engine);
        state->details.until_success = not_judged_until_success(engine);
    } else if (task->kind == TASK_KNOWN) {
        known_run_file(text, &state->space, judge, &state->text, &state->result);
    } else if (task->kind == TASK_SHRINK) {
        shrink_script(state, text, task->new_rule);
    } else if (task->kind == TASK_REPLAY) {
        replay(state, text);
    } else if (task->index < c->scenarios_n) {
        examine_scenario(state, c->scenarios[task->index].path.at);
    } else if (task->index >= c->seeds_from) {
        examine_seed(state, c->first_seed + (task->index - c->seeds_from));
    } else {
        examine_trap(state, c->traps.at[task->index - c->scenarios_n]);
    }
    if (task->kind == TASK_RUN && pool_failure_vanished())
        report_vanished_failure(state, task->index);
    const char *unanswered = outside_take_unanswered_call();
    if (unanswered && task->kind != TASK_SHRINK && task->kind != TASK_KNOWN)
        report_late_hang(state, unanswered);
}

/* If the engine does not start, that is the answer to the task. */
static bool start_engine(task_state *state, const char *command)
{
    sim_error error = {0};
    outside_set(NULL, (int)state->c->timeout_s, NULL);
    const sim_engine *engine = outside_use(command, &error);
    if (!engine) {
        sim_text text = sim_text_formatted("%s\n%s", error.text, error.hint);
        state->result = conformance_result_of(VERDICT_CRASH, CONFORMANCE_NO_START, text.at);
        sim_text_free(&text);
        return false;
    }
    state->played = os_shared_memory(sizeof *state->played);
    if (!state->played)
        exit(CMD_SYSTEM);
    state->space.bugs = engine == &sim_engine_native ? state->c->bugs : NULL;
    state->space.waived = state->c->waived;
    outside_reuse(/*on=*/true);
    second_look_use(&state->look);
    return true;
}

void conformance_work(const conformance *c, const conformance_task *task, const char *text)
{
    static task_state state; /* of this process */
    state.c = c;
    state.details.is_extra = false;
    state.began = cmd_wall_us();
    bool is_started = state.played != NULL;
    if (!is_started)
        is_started = start_engine(&state, c->engines[task->engine].command);
    if (is_started)
        carry_out(&state, task, text);
    sim_text *second = second_text(&state, task->kind);
    conformance_reply reply = {state.result, state.details};
    POOL_CLEAR_PADDING(&reply);
    pool_reply(&(pool_message){.head = &reply,
                               .head_bytes = sizeof reply,
                               .texts = {state.text, *second, state.race}});
    sim_text_free(&state.text);
    sim_text_free(second);
    sim_text_free(&state.race);
}
