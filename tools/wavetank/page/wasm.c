/* wasm.c - Wavetank for a web page: what page.js calls, compiled to WebAssembly.
 *
 *     char *text = page_room(bytes);          // the page writes the scenario there
 *     page_run(text, bytes, "", "", false, false, 20000, 0); // at most 20,000 events
 *     page_answer(), page_answer_bytes()      // JSON
 *     page_free(text);
 *
 * An answer stays until the next call.  A broken assertion, or no memory, is a trap: the
 * instance is done for, and the page starts another.  There is no system below this: nothing
 * here reads a file, and only the page has a clock. */
#include "scenarios/lang/corrections.h"
#include "scenarios/lang/idle_lines.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/run/line_effects.h"
#include "sim/base/memory.h"
#include "sim/going_on.h"
#include "tools/wavetank/page/verdict.h"
#include "tools/wavetank/page/wasm_debugger.h"
#include "tools/wavetank/page/wasm_measures.h"
#include "traces/export/page_parts.h"
#include "traces/judge.h"
#include "traces/out.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXPORT(type, name, ...)                                                                \
    type name(__VA_ARGS__);                                                                    \
    __attribute__((export_name(#name))) type name(__VA_ARGS__)

static const char path[] = "page.scenario";
static sim_text answer;
static sim_text ran_combination; /* of the last run, or empty */

static trace_sink start_answer(void)
{
    sim_text_clear(&answer);
    return trace_text_sink(&answer);
}

static void put_page(trace_out *o, const trace *t, uint32_t width)
{
    const bool is_whole = trace_out_flush(o) && trace_export_page(t, width, o->sink);
    assert(is_whole && "the answer is a text");
}

/* ---- one run ---------------------------------------------------------------------------- */

/* Whether the run has used up the time that the page gives it. */
__attribute__((import_module("page"), import_name("is_late"))) bool page_is_late(void);

/* WebAssembly has no longjmp(), but the page can catch a trap (see sim/going_on.h).  This calls
 * page_move(), and is false if that has trapped with page_is_excused(). */
__attribute__((import_module("page"), import_name("attempt"))) bool page_attempt(void);

/* It throws an error that names the limit. */
__attribute__((import_module("page"), import_name("lacks_memory"))) void page_lacks_memory(size_t bytes);

static struct attempt {
    void (*move)(void *self);
    void *self;
    const bool *is_excused;
    sim_assertion *failed;
    bool has_failed;
} *innermost;

EXPORT(void, page_move, void)
{
    innermost->move(innermost->self);
}

EXPORT(bool, page_is_excused, void)
{
    return innermost->has_failed;
}

/* A trap leaves the stack pointer where it was.  The return from here restores it. */
static bool catch_assertion(void (*move)(void *self), void *self, const bool *is_excused,
                            sim_assertion *failed)
{
    struct attempt here = {move, self, is_excused, failed, false};
    struct attempt *const outer = innermost;
    innermost = &here;
    const bool has_returned = page_attempt();
    innermost = outer;
    return has_returned;
}

/* In place of the C library's function. */
void __assert_fail(const char *condition, const char *file, int line, const char *function)
{
    if (innermost && *innermost->is_excused) {
        *innermost->failed = (sim_assertion){condition, file, (unsigned)line};
        innermost->has_failed = true;
    } else {
        (void)fprintf(stderr, "Assertion failed: %s (%s: %s: %d)\n", condition, file, function,
                      line);
    }
    abort();
}

__attribute__((constructor)) static void catch_assertions(void)
{
    sim_catch_assertions_with(catch_assertion);
    sim_memory_on_failure(page_lacks_memory);
}

/* Nobody can press ^C in a page: a run ends after so many events, or when it is late. */
typedef struct limit {
    uint64_t events_max;
    volatile bool reached;
} limit;

static void count(void *self, const sim_event *n)
{
    limit *l = self;
    l->reached = n->seq >= l->events_max || page_is_late();
}

static void put_text(trace_out *o, const char *key, const char *s)
{
    trace_out_char(o, ',');
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json_text(o, s);
}

static void put_number(trace_out *o, const char *key, uint64_t v)
{
    trace_out_char(o, ',');
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json_u64(o, v);
}

static void put_place(trace_out *o, const scenario_diagnostic *d)
{
    trace_out_put(o, "{\"warning\":");
    trace_out_put(o, d->warning ? "true" : "false");
    put_number(o, "line", d->line);
    put_number(o, "column", d->column);
    put_number(o, "width", d->width);
    put_text(o, "text", d->text);
    put_text(o, "hint", d->hint);
    trace_out_char(o, '}');
}

/* An idle line that has not failed the run gets a warning. */
static void put_mistakes(trace_out *o, const scenario_diagnostics *mistakes,
                         const scenario_outcome *ran)
{
    trace_out_put(o, "\"mistakes\":[");
    const char *comma = "";
    for (uint32_t i = 0; i < mistakes->n; i++) {
        trace_out_put(o, comma);
        put_place(o, &mistakes->at[i]);
        comma = ",";
    }
    for (size_t i = 0; ran && !ran->has_missed_fault && i < ran->idle_n; i++) {
        scenario_diagnostic warning = ran->idle[i].where;
        warning.warning = true;
        trace_out_put(o, comma);
        put_place(o, &warning);
        comma = ",";
    }
    trace_out_char(o, ']');
}

/* The text as `check --fix` would leave it, if that changes it. */
static void put_corrected(trace_out *o, const scenario_diagnostics *first, const char *text,
                          size_t len)
{
    sim_text corrected = sim_text_of("");
    sim_text_add(&corrected, text, len);
    const bool changes = scenario_correct(path, first, &corrected);
    for (bool goes_on = changes; goes_on;) {
        scenario_diagnostics mistakes = {0};
        scenario_free(scenario_parse(path, corrected.at, corrected.len, NULL, NULL, &mistakes));
        goes_on = scenario_correct(path, &mistakes, &corrected);
        scenario_diagnostics_free(&mistakes);
    }
    if (changes)
        put_text(o, "corrected", corrected.at);
    sim_text_free(&corrected);
}

static void put_report(trace_out *o, const run *r)
{
    sim_text report = {0};
    verdict_report(r, &report);
    verdict_put(o, r, report.at);
    sim_text_free(&report);
}

enum { BUGS_MAX = 64 };

/* Names with blanks between them, which become ends. */
static uint32_t split(char *names, const char *at[BUGS_MAX])
{
    uint32_t n = 0;
    for (char *name = strtok(names, " "); name && n < BUGS_MAX; name = strtok(NULL, " "))
        at[n++] = name;
    return n;
}

static bool run_combination(const scenario *all, const char *name, const run_options *options,
                            scenario_diagnostics *mistakes, run *out)
{
    uint32_t files_n;
    const scenario_file *file = scenario_files(all, &files_n);
    scenario *s = scenario_parse_combination(file->path, name, file->text, file->len, NULL,
                                             NULL, mistakes);
    const bool ran = !mistakes->errors && run_scenario(s, options, mistakes, out);
    scenario_free(s);
    return ran;
}

/* Runs it without a record.  "": it is unknown, because the page's time or events are used up. */
static const char *result_of(const scenario *all, const char *name, run_options options)
{
    limit l = {((const limit *)options.over.observers->self)->events_max, false};
    scenario_diagnostics mistakes = {0};
    run r;
    options.over.observers = &(sim_observer){count, &l};
    options = (run_options){.over = options.over, .stop = &l.reached};
    const char *result = "";
    if (run_combination(all, name, &options, &mistakes, &r)) {
        result = r.outcome.not_applicable ? "not applicable"
                 : l.reached              ? ""
                                          : scenario_result_name(r.outcome.result);
        run_free(&r);
    }
    scenario_diagnostics_free(&mistakes);
    return result;
}

/* Writes the names and the results of the combinations.  *out is the run of the chosen one.  If
 * there is none of that name, it is the first that does not pass, or else the last. */
static bool run_combinations(trace_out *o, const scenario *all, const char *chosen,
                             const run_options *options, scenario_diagnostics *mistakes,
                             run *out)
{
    const uint32_t n = scenario_combinations_n(all);
    sim_arena arena = {0};
    const char **names = sim_arena_take(&arena, 2 * n * sizeof *names), **results = names + n;
    uint32_t at = n;
    for (uint32_t i = 0; i < n; i++) {
        sim_text name = {0};
        scenario_combination_name(all, i, &options->over, &name);
        names[i] = sim_arena_text(&arena, name.at, name.len);
        at = strcmp(name.at, chosen) == 0 ? i : at;
        sim_text_free(&name);
    }
    /* The shown run comes as early as possible, so that the others do not use up its time. */
    bool ran = at < n && run_combination(all, names[at], options, mistakes, out);
    for (uint32_t i = 0; i < n; i++) {
        results[i] = result_of(all, names[i], *options);
        if (at == n && (i + 1 == n || strcmp(results[i], "passed") != 0))
            ran = run_combination(all, names[at = i], options, mistakes, out);
    }
    trace_out_put(o, "\"combinations\":");
    trace_out_json_texts(o, names, n);
    trace_out_put(o, ",\"results\":");
    trace_out_json_texts(o, results, n);
    put_text(o, "combination", names[at]);
    sim_text_put(&ran_combination, names[at]);
    trace_out_char(o, ',');
    sim_arena_free(&arena);
    return ran;
}

/* The mistakes of a scenario, or what came of it and all that the page shows of its run.
 * hidden_bugs: what is planted besides its own, and no answer names; is_part: the text is the
 * beginning of a scenario, whose later lines may let an idle one act; width: of the pictures. */
EXPORT(void, page_run, const char *text, size_t len, char *hidden_bugs, const char *combination,
       bool keep_going, bool is_part, uint32_t events_max, uint32_t width)
{
    run r;
    scenario_diagnostics mistakes = {0};
    limit l = {.events_max = events_max};
    const sim_observer counter = {count, &l};
    const char *names[BUGS_MAX];
    const uint32_t names_n = split(hidden_bugs, names);
    const run_options options = {
        .over = {.observers = &counter,
                 .observers_n = 1,
                 .bugs = names,
                 .bugs_n = names_n,
                 .keep_going = keep_going,
                 .allows_idle_lines = is_part},
        .record = TRACE_TYPED,
        .stop = &l.reached,
    };
    trace_out *o = trace_out_new(start_answer());
    trace_out_char(o, '{');
    sim_text_clear(&ran_combination);
    scenario *s = scenario_parse(path, text, len, NULL, NULL, &mistakes);
    const bool ran =
        !mistakes.errors && (scenario_combinations_n(s)
                                 ? run_combinations(o, s, combination, &options, &mistakes, &r)
                                 : run_scenario(s, &options, &mistakes, &r));
    put_mistakes(o, &mistakes, ran && !scenario_combinations_n(s) ? &r.outcome : NULL);
    put_corrected(o, &mistakes, text, len);
    if (ran) {
        const uint32_t hidden_bugs_n = names_n ? r.trace->header.bugs_n : 0;
        r.trace->header.bugs_n -= hidden_bugs_n;
        put_report(o, &r); /* as `run --quiet` prints it; page_reruns() has the rest */
        wasm_debugger_take(&r, ran_combination.at, hidden_bugs_n);
        line_effects effects;
        line_effects_of_run(&r, &effects);
        trace_out_put(o, ",\"effects\":");
        line_effects_write_json(&effects, o);
        line_effects_free(&effects);
        trace_out_put(o, ",\"run\":");
        put_page(o, r.trace, width);
    }
    scenario_free(s);
    trace_out_char(o, '}');
    trace_out_close_text(o);
    scenario_diagnostics_free(&mistakes);
}

/* The text with the settings that a link of 0.15.0 has beside it.  seed: a number, or "".
 * False: there is no such option or value. */
EXPORT(bool, page_with_settings, const char *text, size_t len, const char *seed, char *bugs,
       char *options)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse(path, text, len, NULL, NULL, &mistakes);
    const uint64_t number = strtoull(seed, NULL, 10);
    const bool has_other_seed = *seed && number != scenario_config(s)->seed;
    const char *bug_names[BUGS_MAX], *option_texts[BUGS_MAX];
    const scenario_settings settings = {.over = {.seed = has_other_seed ? &number : NULL,
                                                 .bugs = bug_names,
                                                 .bugs_n = split(bugs, bug_names),
                                                 .options = option_texts,
                                                 .options_n = split(options, option_texts)},
                                        .parsed = s};
    sim_options tried = scenario_config(s)->options;
    const bool is_valid = scenario_override_options(&settings.over, &tried, &(sim_error){0});
    start_answer();
    if (is_valid)
        scenario_write_with_settings(text, &settings, &answer);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    return is_valid;
}

/* The last run's report with what reruns have shown: {"report": its text, "changes": those that
 * make the failed line hold}, or else {}.  This is a call of its own, so that the page has
 * shown the run before the search for these, or for the shortest form of a violation. */
EXPORT(void, page_reruns, void)
{
    rerun_result found;
    const run *r = wasm_debugger_rerun(&found);
    trace_out *o = trace_out_new(start_answer());
    trace_out_char(o, '{');
    if (r) {
        const char *changes[TRACE_REMEDIES_MAX];
        for (uint32_t i = 0; i < found.report.changes_n; i++)
            changes[i] = found.report.changes[i].text;
        trace_out_put(o, "\"changes\":");
        trace_out_json_texts(o, changes, found.report.changes_n);
        r->trace->reruns = &found.report;
        put_report(o, r);
        r->trace->reruns = NULL;
    }
    trace_out_char(o, '}');
    trace_out_close_text(o);
}

/* Makes a stored trace the last run: {"problem": why that is impossible}, or else {}.  With a
 * width, the answer has the "run" with pictures of that width. */
EXPORT(void, page_open, const char *bytes, size_t len, const char *combination, uint32_t width)
{
    trace_error error;
    trace *t = trace_read(bytes, len, &error);
    trace_out *o = trace_out_new(start_answer());
    trace_out_char(o, '{');
    if (t && trace_is_recording(t))
        trace_mark_violation(t);
    if (t)
        wasm_debugger_take(&(run){.trace = t}, combination, 0);
    if (!t) {
        trace_out_put(o, "\"problem\":");
        trace_out_json_text(o, error.text);
    } else if (width) {
        trace_out_put(o, "\"run\":");
        put_page(o, t, width);
    }
    trace_out_char(o, '}');
    trace_out_close_text(o);
}

/* A part of the last run; see trace_export_selection(). */
EXPORT(void, page_select, const char *what, uint32_t width)
{
    const bool is_whole =
        trace_export_selection(wasm_debugger_trace(), what, width, start_answer());
    assert(is_whole && "the answer is a text");
}

/* A command of the debugger, at event seq of the last run: {"text": its answer, "seq": the
 * event afterwards, "focus": the line of the answer to show}. */
EXPORT(void, page_command, char *line, uint32_t seq)
{
    uint64_t place = seq;
    uint32_t focus = 0;
    trace_out *o = trace_out_new(start_answer());
    trace_out_put(o, "{\"text\":");
    trace_out_json_text(o, wasm_debugger_command(line, &place, &focus));
    put_number(o, "focus", focus);
    put_number(o, "seq", place);
    trace_out_char(o, '}');
    trace_out_close_text(o);
}

/* Where the debugger's key `c` leads from event seq of the last run, or 0. */
EXPORT(uint32_t, page_cause, uint32_t seq)
{
    return (uint32_t)wasm_debugger_cause(seq);
}

/* The trace as `wavetank run` writes it; name: of the scenario, as it stands there. */
EXPORT(bool, page_trace, const char *name, const char *combination, const char *text,
       size_t len)
{
    run r;
    scenario_diagnostics mistakes = {0};
    const run_options options = {.write = start_answer()};
    scenario *s =
        scenario_parse_combination(name, combination, text, len, NULL, NULL, &mistakes);
    const bool ran = !mistakes.errors && run_scenario(s, &options, &mistakes, &r);
    scenario_free(s);
    const bool good = ran && r.outcome.result == SCENARIO_PASSED;
    if (ran)
        run_free(&r);
    scenario_diagnostics_free(&mistakes);
    return good;
}

/* ---- measures --------------------------------------------------------------------------- */

EXPORT(bool, page_measure, const char *text, size_t len, char *hidden_bugs)
{
    const char *names[BUGS_MAX];
    return wasm_measure_seed(
        path, text, len,
        (scenario_overrides){.bugs = names, .bugs_n = split(hidden_bugs, names)});
}

EXPORT(void, page_measured, bool as_plot)
{
    start_answer();
    wasm_measures_put(as_plot, &answer);
}

/* ---- the language ----------------------------------------------------------------------- */

/* What `wavetank help WORD` says. */
EXPORT(bool, page_help, const char *word)
{
    start_answer();
    return scenario_help(word, &answer);
}

static void put_row(trace_out *o, const char *const *texts, uint32_t n)
{
    trace_out_char(o, ',');
    trace_out_json_texts(o, texts, n);
}

static void put_name(void *self, const char *kind, const char *name)
{
    put_row(self, (const char *const[]){kind, name}, 2);
}

/* {"names":[0,[kind,name],…],"commands":[0,[group,name,forms,summary],…]}: to colour a
 * scenario, and to show what can be said in one. */
EXPORT(void, page_words, void)
{
    trace_out *o = trace_out_new(start_answer());
    trace_out_put(o, "{\"names\":[0");
    scenario_names(put_name, o);
    trace_out_put(o, "],\"commands\":[0");
    const char *group;
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, &group)); i++)
        put_row(o, (const char *const[]){group, c->name, c->forms, c->summary}, 4);
    trace_out_put(o, "]}");
    trace_out_close_text(o);
}

/* ---- memory ----------------------------------------------------------------------------- */

/* One byte more than asked for, which is 0. */
EXPORT(char *, page_room, size_t bytes)
{
    char *at = sim_alloc(bytes + 1);
    at[bytes] = '\0';
    return at;
}
EXPORT(void, page_free, char *at)
{
    free(at);
}
EXPORT(const char *, page_answer, void)
{
    return answer.at;
}
EXPORT(size_t, page_answer_bytes, void)
{
    return answer.len;
}
