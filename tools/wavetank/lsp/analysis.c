/* analysis.c - see analysis.h. */
#include "tools/wavetank/lsp/analysis.h"
#include "scenarios/lang/corrections.h"
#include "scenarios/run/line_effects.h"
#include "scenarios/run/reruns/reruns.h"
#include "sim/base/hash.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/lsp/transport.h"
#include "traces/waiting/waiting.h"

#include <string.h>

typedef struct analysis {
    const lsp_document *document, *all;
    json_t *diagnostics, *hints, *names, *actions;
    json_t *includes; /* for each included path, the line of the document that leads to it */
    json_t *on_disk;  /* for each included path that is not open, its fingerprint() */
    uint32_t include_line;
    scenario_loader loader;
    scenario_features features;
    sim_text resolved, text;
    files_error error;
    uint64_t events;
    volatile bool exhausted;
    scenario *failed; /* a copy of the combination that has a failed line, or NULL */
    json_t *failure;  /* the diagnostic of that line */
} analysis;

/* ---- includes ---------------------------------------------------------------------------- */

static uint32_t line_of_include(const lsp_document *d, const char *path)
{
    for (size_t i = 0; i < d->outline.lines_n; i++) {
        const char *included = scenario_line_include(&d->outline.lines[i]);
        if (included && strcmp(included, path) == 0)
            return d->outline.lines[i].number;
    }
    return 1;
}

/* A pipe or a device might never end, and standard input carries the protocol. */
static bool read_from_disk(analysis *a, const char *path)
{
    const char *kind = strcmp(path, "-") == 0 ? "standard input" : files_irregular_kind(path);
    sim_text_clear(&a->text);
    if (kind)
        (void)snprintf(a->error.text, sizeof a->error.text, "%.900s is %s", path, kind);
    return !kind && files_read(path, SCENARIO_TEXT_MAX, &a->text, &a->error);
}

/* Of the text that has just been read.  A time stamp can miss two quick changes. */
static json_int_t fingerprint(const analysis *a, bool was_read)
{
    return was_read ? (json_int_t)(sim_hash_bytes(0, a->text.at, a->text.len) >> 1) : -1;
}

bool lsp_includes_changed(const lsp_document *document)
{
    analysis a = {0};
    const char *path;
    json_t *before;
    bool changed = false;
    json_object_foreach(json_object_get(document->analysis, "on_disk"), path, before)
    {
        const bool was_read = read_from_disk(&a, path);
        changed |= fingerprint(&a, was_read) != json_integer_value(before);
    }
    sim_text_free(&a.text);
    return changed;
}

static bool read_include(void *self, const char *from, const char *path, const char **resolved,
                         const char **text, size_t *len, const char **error)
{
    analysis *a = self;
    if (strcmp(from, a->document->path.at) == 0)
        a->include_line = line_of_include(a->document, path);
    sim_text_clear(&a->resolved);
    load_include_path(from, path, &a->resolved);
    *resolved = a->resolved.at;
    *error = a->error.text;
    if (!json_object_get(a->includes, *resolved))
        json_object_set_new(a->includes, *resolved, json_integer(a->include_line));
    const lsp_document *open = a->all;
    while (open && strcmp(open->path.at, *resolved) != 0)
        open = open->next;
    const bool was_read = open || read_from_disk(a, *resolved);
    if (!open)
        json_object_set_new(a->on_disk, *resolved, json_integer(fingerprint(a, was_read)));
    if (!was_read)
        return false;
    *text = open ? open->text.at : a->text.at;
    *len = open ? open->text.len : a->text.len;
    return true;
}

/* ---- diagnostics ------------------------------------------------------------------------- */

json_t *lsp_diagnostic(json_t *range, lsp_severity severity, const char *message)
{
    return json_pack("{sosissso}", "range", range, "severity", (int)severity, "source",
                     "wavetank", "message", lsp_string(message));
}

static bool is_in_document(const analysis *a, const scenario_diagnostic *d)
{
    return strcmp(d->file, a->document->path.at) == 0;
}

static void add_action(analysis *a, const scenario_correction *c, json_t *diagnostic)
{
    const char *words = c->text + strspn(c->text, " \t");
    sim_text title = sim_text_formatted("%s '%.*s'", c->width ? "Write" : "Insert",
                                        (int)strcspn(words, "\n"), words);
    json_t *range = lsp_range(a->document, c->line, c->column, c->line, c->column + c->width);
    json_array_append_new(
        a->actions, json_pack("{sosss[O]sbs{s{s[{soso}]}}}", "title", lsp_string(title.at),
                              "kind", "quickfix", "diagnostics", diagnostic, "isPreferred",
                              true, "edit", "changes", json_string_value(a->document->uri),
                              "range", range, "newText", lsp_string(c->text)));
    sim_text_free(&title);
}

/* A place in another file is shown at `line` of the document, with its own in the message. */
static void report(analysis *a, const scenario_diagnostic *d, uint32_t line,
                   lsp_severity severity, const char *text)
{
    sim_text message = {0};
    const bool is_own = is_in_document(a, d);
    if (!is_own)
        sim_text_format(&message, "%s:%u:%u: ", d->file, d->line, d->column);
    sim_text_put(&message, text);
    if (d->hint)
        sim_text_format(&message, "\n%s", d->hint);
    if (d->within)
        sim_text_format(&message, "\n%s", d->within);
    json_t *range =
        is_own ? lsp_range(a->document, d->line, d->column, d->line, d->column + d->width)
               : lsp_range(a->document, line, 1, line, LSP_LINE_END);
    json_t *diagnostic = lsp_diagnostic(range, severity, message.at);
    if (scenario_can_correct(d, a->document->path.at))
        add_action(a, &d->correction, diagnostic);
    json_array_append_new(a->diagnostics, diagnostic);
    sim_text_free(&message);
}

/* A library's finding names its engine, and the server starts none.  That is no mistake. */
static void report_not_run(analysis *a, scenario_diagnostic d, const char *engine)
{
    sim_text text = sim_text_formatted(
        "not run: the editor has only the built-in Raft, not the engine '%s'", engine);
    d.hint = "'wavetank run --engine PATH' runs it";
    report(a, &d, d.line, LSP_INFORMATION, text.at);
    sim_text_free(&text);
}

static void report_mistakes(analysis *a, const scenario *s,
                            const scenario_diagnostics *mistakes)
{
    for (uint32_t i = 0; i < mistakes->n; i++) {
        const scenario_diagnostic *d = &mistakes->at[i];
        const json_t *line = json_object_get(a->includes, d->file);
        const char *engine = scenario_missing_engine(s, d);
        if (engine)
            report_not_run(a, *d, engine);
        else if (line || is_in_document(a, d))
            report(a, d, (uint32_t)json_integer_value(line),
                   d->warning ? LSP_WARNING : LSP_ERROR, d->text);
    }
}

static void report_outcome(analysis *a, const scenario_outcome *outcome,
                           const char *combination)
{
    const bool stopped = outcome->result == SCENARIO_STOPPED;
    sim_text text = {0};
    if (*combination)
        sim_text_format(&text, "with %s: ", combination);
    if (stopped)
        sim_text_format(&text,
                        "the run stops here, at the editor's budget of %d events;"
                        " 'wavetank run' has no such limit",
                        LSP_EVENTS_MAX);
    else if (outcome->expected && outcome->actual)
        sim_text_format(&text, "expected %s, found %s", outcome->expected, outcome->actual);
    else
        sim_text_put(&text, outcome->where.text);
    report(a, &outcome->where, outcome->line, stopped ? LSP_WARNING : LSP_ERROR, text.at);
    sim_text_free(&text);
}

/* ---- running ----------------------------------------------------------------------------- */

static void count_event(void *self, const sim_event *event)
{
    analysis *a = self;
    (void)event;
    a->exhausted = ++a->events >= LSP_EVENTS_MAX;
}

/* A hint is a comment, as in `run --annotate`, so that it reads as one without color.  It does
 * not repeat a failure, which has its diagnostic.  is_whole false: the text is only the
 * beginning of the scenario, so its verdict means nothing. */
static void set_hints(analysis *a, const run *r, bool is_whole)
{
    line_effects effects;
    line_effects_of_run(r, &effects);
    json_array_clear(a->hints);
    for (const line_effect *e = effects.at; e < effects.at + effects.n; e++) {
        const scenario_line *line = scenario_line_at(&a->document->outline, e->span.line);
        const char *text = e->failed ? e->changes : e->text;
        const bool ends = e->failed && is_whole;
        if (!line || (!*text && !ends))
            continue;
        sim_text label = sim_text_formatted("# %s%s%s", text, ends && *text ? "; " : "",
                                            ends ? "the run ends here" : "");
        json_array_append_new(
            a->hints, json_pack("{sososb}", "position",
                                lsp_position(a->document, line->last_number, LSP_LINE_END),
                                "label", lsp_string(label.at), "paddingLeft", true));
        sim_text_free(&label);
    }
    line_effects_free(&effects);
}

static bool run_within_budget(analysis *a, const scenario *s, trace_detail detail, run *out)
{
    scenario_diagnostics mistakes = {0};
    const sim_observer counter = {.event = count_event, .self = a};
    const run_options options = {.over = {.observers = &counter, .observers_n = 1},
                                 .record = detail,
                                 .stop = &a->exhausted};
    const bool ran = run_scenario(s, &options, &mistakes, out);
    report_mistakes(a, s, &mistakes);
    scenario_diagnostics_free(&mistakes);
    return ran;
}

/* The first combination gives the hints, unless a later one fails.  So a later one is recorded
 * only then, in a second run with the same budget.  Returns whether it has passed. */
static bool run_combination(analysis *a, const scenario *s, const char *name, bool is_first)
{
    const uint64_t events_before = a->events;
    run r;
    if (!run_within_budget(a, s, is_first ? TRACE_TYPED : TRACE_SECTIONS, &r))
        return false;
    const scenario_result result = r.outcome.result;
    if (result != SCENARIO_PASSED)
        report_outcome(a, &r.outcome, name);
    if (rerun_applies(&r.outcome)) {
        a->failed = scenario_edited(s, NULL, 0, scenario_config(s)->engine);
        a->failure = json_array_get(a->diagnostics, json_array_size(a->diagnostics) - 1);
    }
    bool recorded = is_first;
    if (!is_first && result != SCENARIO_PASSED && result != SCENARIO_STOPPED) {
        run_free(&r);
        a->events = events_before;
        a->exhausted = false;
        recorded = run_within_budget(a, s, TRACE_TYPED, &r);
    }
    if (recorded)
        set_hints(a, &r, true);
    run_free(&r);
    return result == SCENARIO_PASSED;
}

static scenario *parse_combination(analysis *a, const char *name, size_t len,
                                   scenario_diagnostics *mistakes)
{
    return scenario_parse_combination(a->document->path.at, name, a->document->text.at, len,
                                      &a->loader, &a->features, mistakes);
}

static void run_all(analysis *a, const scenario *first)
{
    sim_text name = sim_text_of("");
    if (scenario_combinations_n(first))
        scenario_combination_name(first, 0, NULL, &name);
    bool passed = run_combination(a, first, name.at, true);
    for (uint32_t i = 1; passed && i < scenario_combinations_n(first); i++) {
        scenario_diagnostics mistakes = {0};
        sim_text_clear(&name);
        scenario_combination_name(first, i, NULL, &name);
        scenario *s = parse_combination(a, name.at, a->document->text.len, &mistakes);
        passed = !mistakes.errors && run_combination(a, s, name.at, false);
        scenario_free(s);
        scenario_diagnostics_free(&mistakes);
    }
    sim_text_free(&name);
}

/* While a line is half typed, the lines before it keep their hints. */
static void run_beginning(analysis *a, const scenario *whole,
                          const scenario_diagnostic *first_mistake)
{
    const lsp_document *d = a->document;
    const scenario_line *line = scenario_line_at(&d->outline, first_mistake->line);
    if (!line || !is_in_document(a, first_mistake))
        return;
    scenario_diagnostics mistakes = {0};
    sim_text name = {0}; /* with it, a variable of `with` need not be used in those lines */
    if (scenario_main_variable(whole).label)
        scenario_combination_name(whole, 0, NULL, &name);
    scenario *s =
        parse_combination(a, trace_or_empty(name.at), d->line_starts[line->top - 1], &mistakes);
    sim_text_free(&name);
    run r;
    if (!mistakes.errors && run_within_budget(a, s, TRACE_TYPED, &r)) {
        set_hints(a, &r, false);
        run_free(&r);
    }
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
}

/* ---- the whole --------------------------------------------------------------------------- */

static void add_name(void *self, const char *kind, const char *name)
{
    json_t *names = self;
    if (!json_object_get(names, kind))
        json_object_set_new(names, kind, json_array());
    json_array_append_new(json_object_get(names, kind), lsp_string(name));
}

static void analyze(analysis *a)
{
    const lsp_document *d = a->document;
    const bool is_part = scenario_has_only_definitions(&d->outline);
    scenario_diagnostics mistakes = {0};
    sim_text includer = {0};
    if (is_part)
        scenario_write_includer(d->path.at, &includer);
    const sim_text *text = is_part ? &includer : &d->text;
    scenario *s = scenario_parse(is_part ? "includer" : d->path.at, text->at, text->len,
                                 &a->loader, &a->features, &mistakes);
    for (uint32_t i = 0; is_part && i < mistakes.n; i++)
        mistakes.at[i].within = NULL; /* it would name the includer */
    bool needs_engine = false;
    for (uint32_t i = 0; i < mistakes.n; i++)
        needs_engine |= scenario_missing_engine(s, &mistakes.at[i]) != NULL;
    report_mistakes(a, s, &mistakes);
    scenario_own_names(s, add_name, a->names);
    if (!mistakes.errors)
        run_all(a, s);
    else if (!is_part && !needs_engine)
        run_beginning(a, s, &mistakes.at[0]);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    sim_text_free(&includer);
}

static void put_reason(const analysis *a, sim_text *out)
{
    scenario_diagnostics mistakes = {0};
    run r;
    if (run_scenario(a->failed, &(run_options){.record = TRACE_TYPED}, &mistakes, &r)) {
        trace_waiting why;
        if (trace_why_run_fails(r.trace, &why))
            trace_waiting_print(&why, false, out);
        run_free(&r);
    }
    scenario_diagnostics_free(&mistakes);
}

static void add_reruns(const analysis *a)
{
    rerun_result found;
    rerun_find(a->failed, &(scenario_overrides){0}, RERUN_EVENTS_MAX, &found);
    sim_text message = sim_text_of(json_string_value(json_object_get(a->failure, "message")));
    const size_t first_part = message.len;
    put_reason(a, &message);
    trace_reruns_print(&found.report, false, &message);
    if (message.len > first_part) {
        message.at[--message.len] = '\0'; /* its last newline */
        json_object_set_new(a->failure, "message", lsp_string(message.at));
    }
    sim_text_free(&message);
}

json_t *lsp_analyze(const lsp_document *document, const lsp_document *all, lsp_draft_fn *draft)
{
    analysis a = {.document = document,
                  .all = all,
                  .diagnostics = json_array(),
                  .hints = json_array(),
                  .actions = json_array(),
                  .names = json_object(),
                  .includes = json_object(),
                  .on_disk = json_object()};
    sim_text folder = {0};
    feature_registry *registry = load_registry_on_demand(
        lsp_features_folder(document, &folder) ? folder.at : NULL, NULL, &a.error);
    a.loader = (scenario_loader){.read = read_include, .self = &a};
    a.features = load_features(registry);
    analyze(&a);
    if (registry)
        feature_registry_free(registry);
    sim_text_free(&folder);
    sim_text_free(&a.resolved);
    sim_text_free(&a.text);
    json_t *result =
        json_pack("{sosososososo}", "diagnostics", a.diagnostics, "hints", a.hints, "actions",
                  a.actions, "names", a.names, "includes", a.includes, "on_disk", a.on_disk);
    if (a.failed) {
        draft(result);
        add_reruns(&a);
        scenario_free(a.failed);
    }
    return result;
}
