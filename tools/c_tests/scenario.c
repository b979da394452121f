/* scenario.c - runs a scenario's text or file in a test (see wavetank_test.h).
 *
 * Like `wavetank run`, it records nothing in the first run, and then repeats it.  The
 * repetition and the reruns are made in a child.  That of a failure captures what the library
 * prints.  If this process captured its own standard error, a sanitizer's report would be lost.
 */
#include "scenarios/run/reruns/proof.h"
#include "sim/engines/outside/audit.h"
#include "tools/c_tests/inner.h"
#include "tools/wavetank/load/load.h"

#include <assert.h>
#include <string.h>

typedef struct job {
    const scenario *scenario;
    run_options options;
    sim_text trace_path;
    run ran;
    sim_text bytes; /* its trace, if it was recorded */
} job;

static const char no_time[] =
    "because half of the test's time is over; CK_TIMEOUT_MULTIPLIER gives it more";
static const char not_deterministic[] =
    "the engine is not deterministic: the same run took another course";

/* ---- the report -------------------------------------------------------------------------- */

static void record(job *j)
{
    j->options.record = TRACE_TYPED;
    j->options.write = trace_text_sink(&j->bytes);
}

static void add_short_form(const job *j, const char *reason, sim_text *out)
{
    scenario_diagnostic_show(&j->ran.outcome.where, false, out);
    sim_text_format(out, "wavetank: no report and no trace, because %s\n", reason);
}

/* The child ends right after this function, so it frees nothing. */
static void repeat_in_child(void *self, FILE *parent)
{
    job *j = self;
    sim_text report = {0};
    record(j);
    outside_audit_begin(scenario_config(j->scenario)->engine);
    const run_course course = run_repeat(j->scenario, &j->options, NULL, &j->ran);
    outside_audit_end(true, &report);
    if (course != RUN_COURSE_SAME) {
        add_short_form(j, not_deterministic, &report);
        c_test_send(&report, parent);
        return;
    }
    const char *path = j->trace_path.at;
    path = c_test_write_trace(path, &j->bytes, &report) ? path : NULL;
    const size_t beginning = report.len;
    c_test_report(&j->ran, path, &report);
    c_test_send(&report, parent);
    const bool has_failed_line = rerun_applies(&j->ran.outcome);
    if (!has_failed_line && !rerun_may_prove(j->scenario, j->ran.trace))
        return;
    trace_proof proof;
    rerun_prove(j->scenario, &j->options.over, j->ran.trace, &(rerun_cost){0}, &proof);
    j->ran.trace->proof = &proof;
    rerun_result found = {0};
    if (has_failed_line)
        rerun_find(j->scenario, &j->options.over, RERUN_EVENTS_MAX, &found);
    j->ran.trace->reruns = found.has_failed_line ? &found.report : NULL;
    report.len = beginning;
    c_test_report(&j->ran, path, &report);
    c_test_send(&report, parent);
}

static void repeat(job *j, const char *why, sim_text *report)
{
    sim_text notice = sim_text_formatted("%s: %s\nwavetank: repeating the run for its report\n",
                                         j->ran.outcome.where.file, why);
    const c_test_task task = {
        .run = repeat_in_child, .self = j, .if_slow = notice.at, .needs_result = true};
    if (!c_test_in_child(&task, report))
        sim_text_format(report, "wavetank: the reruns were stopped, %s\n", no_time);
    else if (!report->len)
        add_short_form(j, "the process that was to repeat the run has failed", report);
    sim_text_free(&notice);
}

static void print_report(job *j, const char *why)
{
    sim_text report = {0};
    if (j->options.record == TRACE_TYPED) {
        const bool is_written = c_test_write_trace(j->trace_path.at, &j->bytes, &report);
        c_test_report(&j->ran, is_written ? j->trace_path.at : NULL, &report);
    } else if (j->ran.trace->footer.events > RUN_RECORDED_EVENTS_MAX) {
        add_short_form(j, "memory does not hold so many events", &report);
    } else {
        repeat(j, why, &report);
    }
    c_test_print(report.at);
    sim_text_free(&report);
}

/* ---- a run that has passed --------------------------------------------------------------- */

/* A library that keeps threads may break in a child, so its failure there proves nothing. */
static void send_course(void *self, FILE *parent)
{
    job *j = self;
    sim_text course = {0};
    j->options.forgives_second_crash = true;
    if (!run_repeat(j->scenario, &j->options, NULL, &j->ran))
        return;
    sim_text_char(&course, (char)j->ran.judgment.course);
    c_test_send(&course, parent);
}

static wavetank_result check_repetition(job *j, const char *name)
{
    sim_text course = {0}, text = {0};
    const bool is_in_time =
        c_test_in_child(&(c_test_task){.run = send_course, .self = j}, &course);
    const bool differs = course.len && course.at[0] == RUN_COURSE_DIFFERS;
    if (!course.len) {
        sim_text_format(&text, "%s: not judged: whether the run repeats, %s\n", name,
                        is_in_time ? "because the engine has failed in a child process"
                                   : no_time);
        c_test_print(text.at);
    }
    sim_text_free(&course);
    sim_text_free(&text);
    return differs ? c_test_result(WAVETANK_FAILED, 0, "%s", not_deterministic)
                   : (wavetank_result){.verdict = WAVETANK_PASSED};
}

/* ---- one combination --------------------------------------------------------------------- */

static wavetank_result tell_mistakes(const load *l)
{
    sim_text all = {0};
    load_add_mistakes(l, false, &all);
    c_test_print(all.at);
    sim_text_free(&all);
    if (!l->diags.n)
        return c_test_result(WAVETANK_FAILED, 0, "%s", l->error.text);
    const scenario_diagnostic *first = &l->diags.at[0];
    return c_test_result(WAVETANK_FAILED, 0, "%s:%u:%u: %s", first->file, first->line,
                         first->column, first->text);
}

/* Prints the output of `show`, and the warnings and remarks that `wavetank run` prints. */
static void print_remarks(const load *l, const run *ran, const char *name)
{
    const scenario_outcome *outcome = &ran->outcome;
    sim_text warnings = {0};
    for (uint32_t i = 0; i < outcome->warnings.n; i++)
        scenario_diagnostic_show(&outcome->warnings.at[i], false, &warnings);
    for (uint32_t i = 0; i < l->diags.n; i++)
        if (l->diags.at[i].in_runs)
            scenario_diagnostic_show(&l->diags.at[i], false, &warnings);
    if (ran->omissions)
        sim_text_format(&warnings, "%s: passed, but %s\n", name, ran->omissions);
    c_test_print(outcome->shown.at);
    c_test_print(warnings.at);
    sim_text_free(&warnings);
}

static wavetank_result run_loaded(load *l, const load_name *name)
{
    job j = {.scenario = l->scenario};
    sim_arena arena = {0};
    load_run_names(l, name, &arena, &j.options);
    const sim_engine *engine = scenario_config(l->scenario)->engine;
    if (engine->unrepeatable)
        record(&j);
    const bool has_run = run_scenario(l->scenario, &j.options, &l->diags, &j.ran);
    wavetank_result result = has_run ? c_test_result_of_run(&j.ran) : tell_mistakes(l);
    if (has_run) {
        print_remarks(l, &j.ran, name->short_name.at);
        if (result.verdict == WAVETANK_FAILED) {
            c_test_trace_path(name->short_name.at, &j.trace_path);
            print_report(&j, result.why);
        } else if (result.verdict == WAVETANK_PASSED && run_must_repeat(engine)) {
            result = check_repetition(&j, name->short_name.at);
        }
        run_free(&j.ran);
    }
    sim_text_free(&j.trace_path);
    sim_text_free(&j.bytes);
    sim_arena_free(&arena);
    return result;
}

static wavetank_result run_combination(const char *path, const char *text)
{
    const scenario_features any = {0};
    load_name name;
    files_error error;
    if (!load_name_find(&name, path, path, &error))
        return c_test_result(WAVETANK_FAILED, 0, "%s", error.text);
    load l;
    wavetank_result result;
    if (load_text(&l, path, text, any))
        result = run_loaded(&l, &name);
    else if (l.diags.n && load_suits_core(path, text, any))
        result = c_test_result(WAVETANK_NOT_APPLICABLE, l.diags.at[0].line, "line %u: %s",
                               l.diags.at[0].line, l.diags.at[0].text);
    else
        result = tell_mistakes(&l);
    load_free(&l);
    load_name_free(&name);
    return result;
}

/* ---- all of them ------------------------------------------------------------------------- */

static wavetank_result run_combinations(const char *path, const char *text)
{
    files_list paths = {0};
    sim_text line = {0};
    wavetank_result all = {.verdict = WAVETANK_NOT_APPLICABLE};
    load_text_combinations(path, text, NULL, &paths);
    for (size_t i = 0; i < paths.n; i++) {
        const wavetank_result one = run_combination(paths.at[i], text);
        const bool is_skipped = one.verdict == WAVETANK_NOT_APPLICABLE;
        if (i == 0 || (all.verdict != WAVETANK_FAILED && !is_skipped))
            all = one;
        if (is_skipped || (one.verdict == WAVETANK_FAILED && paths.n > 1)) {
            sim_text_format(&line, "%s: %s\n", paths.at[i], one.why);
            c_test_print(line.at);
            sim_text_clear(&line);
        }
    }
    sim_text_free(&line);
    files_list_free(&paths);
    return all;
}

static wavetank_result run_on(const sim_engine *engine, const char *path, const char *text)
{
    wavetank_result result;
    const sim_engine *before = sim_engine_used(), *hosted = c_test_host_begin(engine, &result);
    if (!hosted)
        return result;
    result = sim_engine_use(hosted)
                 ? run_combinations(path, text)
                 : c_test_result(WAVETANK_FAILED, 0,
                                 "there is an engine '%s' already; give yours another name",
                                 hosted->name);
    sim_engine_use(before);
    if (hosted != &sim_engine_native)
        sim_engine_forget(hosted);
    c_test_host_end();
    return result;
}

wavetank_result wavetank_test_file(const sim_engine *engine, const char *path)
{
    assert(path);
    return run_on(engine, path, NULL);
}

wavetank_result wavetank_test_text(const sim_engine *engine, const char *name, const char *text)
{
    assert(name && text);
    sim_text path = sim_text_formatted("%s.scenario", name);
    const wavetank_result result = run_on(engine, path.at, text);
    sim_text_free(&path);
    return result;
}
