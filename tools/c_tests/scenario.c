/* scenario.c - runs a scenario's text or file in a test (see wavetank_test.h).
 *
 * Like `wavetank run`, it records nothing in the first run, and repeats a failed one.  The
 * repetition, which captures what the library prints, and the reruns are made in a child.  If
 * this process captured its own standard error, a sanitizer's report would be lost there. */
#include "scenarios/run/reruns/reruns.h"
#include "sim/engines/outside/audit.h"
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"
#include "tools/load.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

typedef struct job {
    const scenario *scenario;
    run_options options;
    sim_text trace_path;
    run ran;
    sim_text bytes; /* its trace, if it was recorded */
} job;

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

/* Each version of the report ends with a NUL, and the parent takes the last whole one. */
static void send_version(const sim_text *report, FILE *parent)
{
    (void)fwrite(report->at, 1, report->len + 1, parent);
    (void)fflush(parent);
}

/* The child ends right after this function, so it frees nothing. */
static void repeat_in_child(job *j, FILE *parent)
{
    sim_text report = {0};
    run again;
    record(j);
    outside_audit_begin(scenario_config(j->scenario)->engine);
    const bool has_run =
        run_scenario(j->scenario, &j->options, &(scenario_diagnostics){0}, &again);
    outside_audit_end(true, &report);
    if (!has_run || again.trace->footer.digest != j->ran.trace->footer.digest) {
        add_short_form(j, "the engine is not deterministic: the same run took another course",
                       &report);
        send_version(&report, parent);
        return;
    }
    const char *path = j->trace_path.at;
    path = c_test_write_trace(path, &j->bytes, &report) ? path : NULL;
    const size_t beginning = report.len;
    c_test_report(&again, path, &report);
    send_version(&report, parent);
    if (!rerun_applies(&again.outcome))
        return;
    rerun_result found;
    rerun_find(j->scenario, &j->options.over, RERUN_EVENTS_MAX, &found);
    again.trace->reruns = found.has_failed_line ? &found.report : NULL;
    report.len = beginning;
    c_test_report(&again, path, &report);
    send_version(&report, parent);
}

static bool take_last_version(FILE *versions, sim_text *out)
{
    sim_text next = {0};
    if (fseek(versions, 0, SEEK_SET) != 0)
        return false;
    for (int c; (c = getc(versions)) != EOF;) {
        if (c) {
            sim_text_char(&next, (char)c);
            continue;
        }
        sim_text_free(out);
        *out = next;
        next = (sim_text){0};
    }
    sim_text_free(&next);
    return out->len > 0;
}

static bool repeat(job *j, sim_text *report)
{
    const int file = os_scratch_file();
    FILE *versions = file < 0 ? NULL : fdopen(file, "r+b");
    if (!versions)
        return false;
    (void)fflush(NULL);
    const pid_t child = os_fork();
    if (child == 0) {
        const int nowhere = open("/dev/null", O_WRONLY);
        dup2(nowhere, STDOUT_FILENO);
        dup2(nowhere, STDERR_FILENO);
        repeat_in_child(j, versions);
        _exit(0);
    }
    while (child > 0 && waitpid(child, NULL, 0) < 0 && errno == EINTR)
        continue;
    const bool has_report = take_last_version(versions, report);
    (void)fclose(versions);
    return has_report;
}

static void print_report(job *j)
{
    sim_text report = {0};
    if (j->options.record == TRACE_TYPED) {
        const bool is_written = c_test_write_trace(j->trace_path.at, &j->bytes, &report);
        c_test_report(&j->ran, is_written ? j->trace_path.at : NULL, &report);
    } else if (j->ran.trace->footer.events > RUN_RECORDED_EVENTS_MAX) {
        add_short_form(j, "memory does not hold so many events", &report);
    } else if (!repeat(j, &report)) {
        add_short_form(j, "the process that was to repeat the run has failed", &report);
    }
    c_test_print(report.at);
    sim_text_free(&report);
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

/* Prints the output of `show`, and the warnings that `wavetank run` prints. */
static void print_remarks(const load *l, const scenario_outcome *outcome)
{
    sim_text warnings = {0};
    for (uint32_t i = 0; i < outcome->warnings.n; i++)
        scenario_diagnostic_show(&outcome->warnings.at[i], false, &warnings);
    for (uint32_t i = 0; i < l->diags.n; i++)
        if (l->diags.at[i].in_runs)
            scenario_diagnostic_show(&l->diags.at[i], false, &warnings);
    c_test_print(outcome->shown.at);
    c_test_print(warnings.at);
    sim_text_free(&warnings);
}

static wavetank_result run_loaded(load *l, const load_name *name)
{
    job j = {.scenario = l->scenario};
    sim_arena arena = {0};
    load_run_names(l, name, &arena, &j.options);
    if (scenario_config(l->scenario)->engine->unrepeatable)
        record(&j);
    const bool has_run = run_scenario(l->scenario, &j.options, &l->diags, &j.ran);
    const wavetank_result result = has_run ? c_test_result_of_run(&j.ran) : tell_mistakes(l);
    if (has_run) {
        print_remarks(l, &j.ran.outcome);
        if (result.verdict == WAVETANK_FAILED) {
            c_test_trace_path(name->short_name.at, &j.trace_path);
            print_report(&j);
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
    sim_text path = {0};
    sim_text_format(&path, "%s.scenario", name);
    const wavetank_result result = run_on(engine, path.at, text);
    sim_text_free(&path);
    return result;
}
