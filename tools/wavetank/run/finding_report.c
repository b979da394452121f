/* finding_report.c - writes a run as Markdown for an issue tracker (see finding_report.h). */
#include "tools/wavetank/run/finding_report.h"
#include "scenarios/lang/outline.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/story.h"
#include "sim/base/hash.h"
#include "sim/base/word_matching.h"
#include "sim/builds.h"
#include "sim/engine_settings.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/cause_class.h"
#include "tools/wavetank/fuzz/mixed_class.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/io/machine_paths.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/run/finding_harm.h"
#include "traces/causes/dependencies.h"
#include "traces/export/mermaid.h"
#include "traces/model/fault_events.h"
#include "traces/model/typed_fields.h"
#include "traces/text/crash_output.h"
#include "traces/text/harm.h"
#include "traces/text/library_text.h"
#include "traces/waiting/waiting.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

const outputs_export outputs_report = {"report", ".md", .typed = true};

typedef struct report {
    const run_settings *settings;
    const scenario *scenario;
    const run *ran;             /* NULL: the run was lost with its process */
    const trace_event *failure; /* NULL: the trace has none */
    data_folders data;          /* that the scenario names outside its comments and titles */
    sim_text piece;             /* what is added next */
    sim_text out;
} report;

/* ---- Markdown ---------------------------------------------------------------------------- */

/* Moves the piece to `to`, without paths and control characters. */
static void take_piece(report *r, sim_text *to)
{
    sim_text plain = sim_text_of("");
    sim_text_plain(&plain, r->piece.at, r->piece.len);
    machine_paths_remove(plain.at, &r->data, to);
    sim_text_free(&plain);
    sim_text_clear(&r->piece);
}

/* Adds the piece as one line of plain text.  A tracker would take "@name" for a mention and
 * "#1" for an issue, even behind a backslash. */
static void add_line(report *r, const char *before)
{
    sim_text text = {0};
    take_piece(r, &text);
    sim_text_put(&r->out, before);
    for (const char *at = text.at; *at; at++) {
        const bool follows_word = at > text.at && isalnum((unsigned char)at[-1]);
        if (strchr("\\`*[]<>&~|$", *at) || (*at == '_' && !follows_word))
            sim_text_char(&r->out, '\\');
        sim_text_add(&r->out, *at == '\n' ? " " : at, 1);
        if (*at == '#' || (*at == '@' && !follows_word))
            sim_text_put(&r->out, "&#8203;");
    }
    sim_text_put(&r->out, "\n\n");
    sim_text_free(&text);
}

static void add_fence(size_t length, const char *language, sim_text *out)
{
    while (length--)
        sim_text_char(out, '`');
    sim_text_format(out, "%s\n", language);
}

static void add_code(const char *language, const char *text, sim_text *out)
{
    size_t fence = 3;
    for (const char *at = text; (at = strchr(at, '`')); at += strspn(at, "`"))
        fence = strspn(at, "`") < fence ? fence : strspn(at, "`") + 1;
    text += strspn(text, "\n");
    add_fence(fence, language, out);
    sim_text_format(out, "%s%s", text, files_ends_in(text, "\n") ? "" : "\n");
    add_fence(fence, "", out);
    sim_text_char(out, '\n');
}

static void add_block(report *r, const char *language)
{
    sim_text text = {0};
    take_piece(r, &text);
    add_code(language, text.at, &r->out);
    sim_text_free(&text);
}

/* ---- the parts --------------------------------------------------------------------------- */

/* The checksum that ends a file which a search has written, or NULL. */
static const char *checksum_of(const scenario_file *file)
{
    const char *checksum = strstr(file->text, FILE_CHECKSUM_LINE);
    const char *end = checksum ? checksum + strcspn(checksum, "\n") : NULL;
    return end && (!end[0] || !end[1]) ? checksum : NULL;
}

static void add_heading(report *r, const char *title, const char *const *bugs, uint32_t bugs_n)
{
    const sim_config *config = scenario_config(r->scenario);
    sim_options options = config->options;
    sim_error checked_before;
    scenario_override_options(&r->settings->over, &options, &checked_before);
    sim_text_put(&r->piece, title);
    add_line(r, "# ");
    if (config->engine == &sim_engine_native)
        sim_text_put(&r->piece, "Wavetank's built-in Raft " TRACE_PROGRAM_VERSION);
    else
        sim_engine_describe(config->engine, &options, &r->piece);
    for (uint32_t i = 0; i < bugs_n; i++)
        sim_text_format(&r->piece, ", with the planted bug %s", bugs[i]);
    add_line(r, "**Library:** ");
    if (sim_builds_of(config->engine)) {
        sim_engine_describe(sim_builds_of(config->engine)->of[SIM_BUILD_OLD], &options,
                            &r->piece);
        add_line(r, "**Old build:** ");
    }
}

void finding_put_flat_text(const scenario *s, const scenario_overrides *over, sim_text *out)
{
    search_lines lines = {0};
    sim_text flat = sim_text_of("");
    scenario_flatten(s, &flat);
    search_lines_split(&lines, flat.at);
    scenario_write_setup(s, over, out);
    for (size_t i = 0; i < lines.n; i++)
        if (!search_line_is_setup(lines.at[i]))
            search_lines_copy(&lines, i, i + 1, out);
    free(lines.at);
    sim_text_free(&flat);
}

/* A plug-in could end this process in one of the further runs. */
static void add_class(report *r)
{
    const sim_engine *engine = scenario_config(r->scenario)->engine;
    if (!sim_builds_of(engine) || (r->ran && r->ran->outcome.result == SCENARIO_PASSED))
        return;
    sim_text text = {0};
    mixed_check check;
    finding_put_flat_text(r->scenario, &r->settings->over, &text);
    search_judge_fn *judge = outside_is_process(engine) ? search_judge : worker_judge_isolated;
    if (mixed_check_run(&(mixed_check_job){.text = text.at, .judge = judge}, &check)) {
        sim_text_format(&r->piece, "%s (", cause_class_words(mixed_class_of_check(&check)));
        mixed_check_put(&check, &r->piece);
        sim_text_char(&r->piece, ')');
        add_line(r, "**Class:** ");
    }
    sim_text_free(&text);
}

static void add_summary(report *r)
{
    const trace_header *header = &r->ran->trace->header;
    add_heading(r, header->title, header->bugs, header->bugs_n);
    add_class(r);
    uint32_t files_n;
    const finding_run failed = {r->scenario, &r->settings->over, r->ran, r->failure,
                                .is_from_search =
                                    checksum_of(scenario_files(r->scenario, &files_n)) != NULL};
    finding_harm_put(&failed, &r->piece);
    const bool is_risk =
        r->failure && r->failure->kind == SIM_EVENT_VIOLATION && trace_is_risk(r->failure);
    add_line(r, is_risk ? "**Risk:** " : "**Harm:** ");
}

/* The panic and its stack come first.  The protocol's lines concern only the adapter. */
static void add_crash(report *r)
{
    const trace_event *note = trace_engine_failure(r->ran->trace);
    const char *details = trace_or_empty(r->ran->outcome.details);
    sim_text_format(&r->piece, "%s\n\n", r->ran->outcome.where.text);
    const bool has_output = note && trace_crash_excerpt(r->ran->trace, note, &r->piece);
    const bool is_folded = has_output && crash_output_has_protocol(details);
    if (*details && !is_folded)
        sim_text_format(&r->piece, "\n%s", details);
    sim_text_put(&r->out, "## Evidence\n\n");
    add_block(r, "text");
    if (!is_folded)
        return;
    sim_text_put(&r->out, "<details><summary>The last calls of the adapter, and its standard "
                          "error</summary>\n\n");
    sim_text_put(&r->piece, details);
    add_block(r, "text");
    sim_text_put(&r->out, "</details>\n\n");
}

/* Otherwise the run may just stop in the middle of ordinary work. */
static bool ends_with_long_wait(const trace *t)
{
    const trace_event *last = trace_last_command(t);
    return (trace_verb(last) == SIM_VERB_ADVANCE || trace_verb(last) == SIM_VERB_NEVER) &&
           t->footer.at_us - last->at_us >= TRACE_STUCK_US;
}

static void add_evidence(report *r)
{
    const run *ran = r->ran;
    trace_waiting why;
    if (ran->outcome.engine_failed && !ran->outcome.not_applicable) {
        add_crash(r);
        return;
    }
    if (r->failure)
        trace_failure_report(ran->trace, r->failure, false, &r->piece);
    else if ((ran->outcome.result != SCENARIO_PASSED || ends_with_long_wait(ran->trace)) &&
             trace_why_waiting(ran->trace, ran->trace->events_n, &why) && !why.unknown)
        trace_waiting_print(&why, false, &r->piece);
    if (!r->piece.len)
        return;
    sim_text_put(&r->out, r->failure ? "## Evidence\n\n" : "## The end of the run\n\n");
    add_block(r, "text");
    if (r->failure)
        sim_text_put(&r->out,
                     "`E66` is an event, `#7` a message, and `3@2` the entry with index 3 "
                     "and term 2. `wavetank help notation` explains the other signs.\n\n");
}

/* The paths must go before the notes are wrapped: a line break would hide the rest of one. */
static void add_diagram(report *r)
{
    const trace_text_filter filter = {machine_paths_filter, &r->data};
    if (!trace_mermaid_of_report(r->ran->trace, &filter, &r->piece))
        return;
    sim_text_put(&r->out, "## Messages\n\n");
    add_block(r, "mermaid");
}

static void add_library_log(report *r)
{
    if (scenario_config(r->scenario)->engine == &sim_engine_native)
        return;
    sim_text_put(&r->out, "## The library's log\n\n");
    trace_guilty_output(r->ran->trace, r->failure, NULL, false, &r->piece);
    if (r->piece.len)
        add_block(r, "text");
    else
        sim_text_put(&r->out, "The library printed nothing at these steps.\n\n");
}

static void add_introduction(report *r)
{
    const sim_engine *engine = scenario_config(r->scenario)->engine;
    sim_text_put(&r->out, "## Reproduce\n\nWavetank is a deterministic simulator for Raft "
                          "clusters, in which a script controls messages, disks and time. In a "
                          "copy of its source tree, `tools/demo` builds `build/wavetank`.");
    /* The names that tools/engines takes are those that these adapters give themselves. */
    const bool is_bundled = sim_has_word("etcd hashicorp craft tikv microraft openraft",
                                         engine->name, strlen(engine->name));
    if (is_bundled && strstr(trace_or_empty(r->settings->foreign), "build/engines/")) {
        sim_text_format(&r->out, " `tools/engines %s` builds the library with its adapter.",
                        engine->name);
    } else if (engine != &sim_engine_native) {
        sim_text_put(&r->out, " You also need the reporter's adapter for the library, which "
                              "`--engine` names below.");
        if (is_bundled)
            sim_text_format(&r->out,
                            " It may differ from the one that `tools/engines %s` builds.",
                            engine->name);
    }
    sim_text_put(&r->out, "\n\n");
}

/* One file must be enough, so includes and combinations are expanded. */
static void add_scenario(report *r, const char *file)
{
    uint32_t files_n;
    const scenario_file *files = scenario_files(r->scenario, &files_n);
    const bool is_expanded = files_n > 1 || scenario_combinations_n(r->scenario);
    sim_text text = sim_text_of("");
    if (is_expanded) {
        search_flatten_with_titles(r->scenario, false, &text);
    } else {
        const char *checksum = checksum_of(files);
        sim_text_add(&text, files->text,
                     checksum ? (size_t)(checksum - files->text) : files->len);
    }
    const scenario_settings settings = scenario_settings_of(r->scenario, &r->settings->over);
    scenario_write_with_settings(text.at, &settings, &r->piece);
    const char *note = "";
    if (is_expanded)
        note = " (line numbers in this report are those before expansion)";
    else if (strcmp(text.at, r->piece.at) != 0)
        note = " (line numbers in this report are those before its settings were added)";
    sim_text_format(&r->out, "Save this as `%s`%s.\n\n", file, note);
    sim_text_free(&text);
    add_block(r, "text");
}

static void add_command(report *r, const char *file)
{
    sim_text typed = sim_text_of("wavetank run"), command = {0};
    run_put_settings(r->settings, &typed);
    sim_text_format(&typed, " %s", file);
    machine_paths_remove_from_command(typed.at, &command);
    sim_text_format(&r->out, "Run it with Wavetank " TRACE_PROGRAM_VERSION ". The run %s.\n\n",
                    r->ran && r->ran->outcome.result == SCENARIO_PASSED
                        ? "passes while the library behaves as the scenario expects"
                        : "fails as described above");
    add_code("sh", command.at, &r->out);
    sim_text_free(&typed);
    sim_text_free(&command);
}

/* Folders stay only to keep two reports apart.  A failing order of --every-order is not in the
 * list, so its rivals are unknown. */
static const char *report_name(const load_list *list, const char *name)
{
    bool is_listed = false;
    for (size_t i = 0; list && i < list->n; i++) {
        const char *other = list->at[i].short_name.at;
        if (strcmp(other, name) == 0)
            is_listed = true;
        else if (strcmp(sim_file_name(other), sim_file_name(name)) == 0)
            return name;
    }
    return is_listed ? sim_file_name(name) : name;
}

/* The last part of the name, in characters that need no quotes. */
static void put_file_name(const char *name, sim_text *out)
{
    for (const char *at = sim_file_name(name); *at; at++)
        sim_text_add(out, isalnum((unsigned char)*at) || (*at == '-' && out->len) ? at : "_",
                     1);
    sim_text_put(out, ".scenario");
}

static bool is_description(const scenario_line *line)
{
    const char *word = line->words[0].text;
    return sim_has_word("scenario about cite include", word, strlen(word)) ||
           scenario_line_section(line);
}

/* The commands as they are written, which the copy has, and as they run, which the events have:
 * "/$folder/x" and "/a/x". */
static void begin_report(report *r)
{
    uint32_t files_n;
    const scenario_file *file = scenario_files(r->scenario, &files_n);
    scenario_outline outline;
    scenario_outline_read(file->text, file->len, &outline);
    sim_text commands = sim_text_of("");
    scenario_flatten(r->scenario, &commands);
    for (const scenario_line *line = outline.lines; line < outline.lines + outline.lines_n;
         line++)
        if (line->words_n && !is_description(line))
            sim_text_format(&commands, "%.*s\n", (int)(line->words_end - line->start),
                            line->start);
    data_folders_add(&r->data, commands.at);
    sim_text_free(&commands);
    scenario_outline_free(&outline);
    sim_text_put(&r->piece, "");
}

static void add_reproduction(report *r, const load_name *name)
{
    sim_text file = {0};
    put_file_name(name->short_name.at, &file);
    add_introduction(r);
    add_scenario(r, file.at);
    add_command(r, file.at);
    sim_text_free(&file);
}

static void warn_of_length(report *r, const char *path, sim_text *out)
{
    enum { ISSUE_CHARACTERS_MAX = 65536 };
    (void)owner_stamp(path, &(owner_hash){0}, &r->out); /* the file has that line too */
    const size_t characters = sim_text_columns(r->out.at, r->out.len);
    if (characters <= ISSUE_CHARACTERS_MAX)
        return;
    sim_text_format(
        out,
        "\nwarning: %s is too long for an issue: it has %zu characters, and GitHub "
        "takes %d\n  = `wavetank shrink` makes a short scenario with the same failure; "
        "report that one\n",
        path, characters, ISSUE_CHARACTERS_MAX);
}

/* Writes the report and frees it. */
static bool finish_report(report *r, const load_name *name, files_list *written,
                          sim_text *warnings, files_error *error)
{
    const run_settings *s = r->settings;
    sim_text path = {0};
    outputs_path(s->out, outputs_report.kind, report_name(s->list, name->short_name.at),
                 outputs_report.ending, &path);
    const bool good = files_write(files_below(s->out), path.at, r->out.at, r->out.len, error);
    if (good) {
        files_list_add(written, path.at);
        warn_of_length(r, path.at, warnings);
    }
    data_folders_free(&r->data);
    sim_text_free(&r->piece);
    sim_text_free(&r->out);
    sim_text_free(&path);
    return good;
}

bool finding_report_write(const run_settings *s, const scenario *parsed, const load_name *name,
                          const run *ran, files_list *written, sim_text *warnings,
                          files_error *error)
{
    const uint64_t seq = run_failing_seq(ran);
    const trace_event *last = seq ? &ran->trace->events[seq - 1] : NULL;
    report r = {s, parsed, ran, .failure = last && trace_is_failure(last) ? last : NULL};
    begin_report(&r);
    add_summary(&r);
    add_reproduction(&r, name);
    add_diagram(&r);
    add_evidence(&r);
    add_library_log(&r);
    return finish_report(&r, name, written, warnings, error);
}

static void add_last_output(report *r, const sim_text *output)
{
    enum { LAST_BYTES_MAX = 6000 };
    sim_text_put(&r->out, "## The last output\n\n");
    if (!output->len) {
        sim_text_put(&r->out, "The process printed nothing.\n\n");
        return;
    }
    const char *const end = output->at + output->len;
    const char *start = output->at;
    if (output->len > LAST_BYTES_MAX) {
        start = end - LAST_BYTES_MAX;
        const char *line_end = memchr(start, '\n', LAST_BYTES_MAX - 1);
        start = line_end ? line_end + 1 : start;
        sim_text_put(&r->out, "Earlier output is left out.\n\n");
    }
    sim_text_add(&r->piece, start, (size_t)(end - start));
    add_block(r, "text");
}

bool finding_report_write_lost(const run_settings *s, const scenario *parsed,
                               const load_name *name, const char *why, const sim_text *output,
                               files_list *written, sim_text *warnings, files_error *error)
{
    report r = {.settings = s, .scenario = parsed};
    begin_report(&r);
    add_heading(&r, scenario_title(parsed), s->over.bugs, s->over.bugs_n);
    add_class(&r);
    sim_text_format(&r.piece, "The run does not reach its end: %s.", why);
    add_line(&r, "**Harm:** ");
    add_reproduction(&r, name);
    sim_text_put(&r.out, "There is no diagram, because the events were lost with the "
                         "process.\n\n");
    add_last_output(&r, output);
    return finish_report(&r, name, written, warnings, error);
}
