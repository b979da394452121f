/* cmd_run.c - `wavetank run`: scenarios in, results, traces and pictures out. */
#include "sim/base/memory.h"
#include "tools/bugs.h"
#include "tools/io/terminal.h"
#include "tools/outside.h"
#include "tools/run/jobs.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    OUT,
    JOBS,
    FILTER,
    SEED,
    BUG,
    JUNIT,
    JUNIT_STRICT,
    TAP,
    GOLDEN,
    BLESS,
    QUIET,
    NO_TRACE,
    FEATURES,
    ENGINE
};

static const cmd_option options[] = {
    [OUT] = {"out", 'o', "DIR", "write traces and what is made from them here (default: out)"},
    [JOBS] = {"jobs", 'j', "N", "scenarios at a time (default: one for each core)"},
    [FILTER] = {"filter", 'f', "TEXT", "run only scenarios with TEXT in their path"},
    [SEED] = {"seed", 's', "N", "use this seed instead of the scenarios' own"},
    [BUG] = {"bug", 0, "NAME",
             "plant this bug besides the scenarios' own; may be given several times"},
    [JUNIT] = {"junit", 0, "FILE", "write the results as JUnit XML"},
    [JUNIT_STRICT] = {"junit-strict", 0, NULL,
                      "with --junit: no file attributes, as Jenkins' xUnit schema requires"},
    [TAP] = {"tap", 0, NULL, "print the results as TAP"},
    [GOLDEN] = {"golden", 0, "DIR", "compare each trace with DIR/NAME.trace.jsonl"},
    [BLESS] = {"bless", 0, NULL, "with --golden: rewrite those that differ, and say how"},
    [QUIET] = {"quiet", 'q', NULL, "print only what did not pass"},
    [NO_TRACE] = {"no-trace", 0, NULL, "write nothing below --out"},
    [FEATURES] = {"features", 0, "DIR", "the folder of features (default: found)"},
    OUTSIDE_OPTIONS(ENGINE),
    {.more = outputs_options},
};

typedef struct progress {
    const load_list *list;
    bool quiet, tap, line; /* line: one that is rewritten, for a terminal */
    size_t done;
    int code;
    size_t counts[RUN_VERDICT_COUNT];
    uint64_t expects;
} progress;

/* ---- printing ---------------------------------------------------------------------- */

static void clear_line(const progress *t)
{
    if (t->line)
        terminal_clear_line();
}

static void print_verdict(const progress *t, size_t i, const run_result *r)
{
    if (t->quiet && (r->verdict == RUN_PASSED || r->verdict == RUN_NOT_RUN ||
                     r->verdict == RUN_NOT_APPLICABLE))
        return;
    if (t->line && (r->verdict == RUN_PASSED || r->verdict == RUN_NOT_RUN))
        return;
    printf("%-11s  %s", run_verdict_name(r->verdict), t->list->at[i].short_name.at);
    if (r->verdict == RUN_PASSED)
        printf("  (%" PRIu64 " expectation%s, %" PRIu64 " event%s)", r->expects,
               sim_plural(r->expects), r->events, sim_plural(r->events));
    else if (r->why.len > 0)
        printf("  %s", r->why.at);
    putchar('\n');
}

static void print_position(const progress *t, size_t i)
{
    if (!t->line || i + 1 >= t->list->n)
        return;
    int rows, columns;
    sim_text line = {0};
    terminal_size(&rows, &columns);
    sim_text_format(&line, "[%zu/%zu] %s", t->done, t->list->n,
                    t->list->at[i + 1].short_name.at);
    printf("%.*s", (int)terminal_fitting(line.at, line.len, columns - 1), line.at);
    fflush(stdout);
    sim_text_free(&line);
}

static void print_result(void *self, size_t i, const run_result *r)
{
    progress *t = self;
    t->done++;
    t->counts[r->verdict]++;
    t->expects += r->expects;
    cmd_worsen(&t->code, r->code);
    if (t->tap)
        return;
    clear_line(t);
    print_verdict(t, i, r);
    if (r->report.len > 0)
        printf("%s\n", r->report.at);
    fflush(stdout);
    if (r->mistakes.len > 0)
        fputs(r->mistakes.at, stderr);
    print_position(t, i);
}

static void add_count(const progress *t, run_verdict v, const char *words)
{
    if (t->counts[v] > 0)
        printf(", %zu %s", t->counts[v], words);
}

static void print_summary(const progress *t, uint64_t us)
{
    if (t->tap)
        return;
    printf("%zu passed, %zu failed", t->counts[RUN_PASSED], t->counts[RUN_FAILED]);
    add_count(t, RUN_NOT_APPLICABLE, "not applicable");
    add_count(t, RUN_NO_PROGRESS, "without progress");
    add_count(t, RUN_MISTAKES, "with mistakes");
    add_count(t, RUN_SYSTEM, "that the system failed");
    add_count(t, RUN_STOPPED, "interrupted");
    add_count(t, RUN_NOT_RUN, "not run");
    printf(" (%" PRIu64 " expectation%s, %" PRIu64 ".%02" PRIu64 " s)\n", t->expects,
           sim_plural(t->expects), us / 1000000, us / 10000 % 100);
}

static void print_interrupted(const progress *t, const run_settings *s,
                              const run_result *results)
{
    size_t whole = t->list->n - t->counts[RUN_STOPPED] - t->counts[RUN_NOT_RUN];
    cmd_message("interrupted: %zu of %zu scenario%s %s run to the end%s%s", whole, t->list->n,
                sim_plural(t->list->n), t->list->n == 1 ? "was" : "were",
                s->out ? "; what they wrote is kept below " : "", s->out ? s->out : "");
    for (size_t i = 0; i < t->list->n; i++)
        if (results[i].verdict == RUN_STOPPED && results[i].trace.len > 0)
            cmd_message("%s holds %s up to the interruption", results[i].trace.at,
                        t->list->at[i].path.at);
}

/* ---- files for others ------------------------------------------------------------- */

static int write_results(const cmd_args *args, const load_list *list, run_result *results)
{
    run_row *rows = sim_alloc((list->n + 1) * sizeof *rows);
    for (size_t i = 0; i < list->n; i++)
        rows[i] = (run_row){&list->at[i], &results[i]};
    int code = CMD_OK;
    sim_text text = {0};
    if (args->value[TAP]) {
        results_tap(rows, list->n, &text);
        fputs(text.at, stdout);
    }
    files_error error;
    if (args->value[JUNIT]) {
        sim_text_clear(&text);
        results_junit(rows, list->n, args->value[JUNIT_STRICT] != NULL, &text);
        if (!files_write(args->value[JUNIT], text.at, text.len, &error)) {
            code = cmd_system_failed(error.text);
        }
    }
    sim_text_free(&text);
    free(rows);
    return code;
}

/* ---- the command ------------------------------------------------------------------ */

static void filter(load_list *list, const char *text)
{
    size_t kept = 0;
    for (size_t i = 0; i < list->n; i++) {
        if (strstr(list->at[i].path.at, text))
            list->at[kept++] = list->at[i];
        else
            load_name_free(&list->at[i]);
    }
    list->n = kept;
}

static int run_list(const cmd_args *args, const run_settings *s, const load_list *list,
                    unsigned jobs, outputs *made)
{
    uint64_t began = cmd_wall_us();
    progress t = {.list = list,
                  .quiet = args->value[QUIET] != NULL,
                  .tap = args->value[TAP] != NULL,
                  .line = isatty(STDOUT_FILENO) && !terminal_is_dumb() && !args->value[TAP] &&
                          !args->value[QUIET]};
    run_result *results = sim_alloc((list->n + 1) * sizeof *results);
    cmd_catch_interrupt();
    run_all(s, list, jobs, results, print_result, &t);
    cmd_worsen(&t.code, write_results(args, list, results));
    print_summary(&t, cmd_wall_us() - began);
    for (size_t i = 0; i < list->n; i++)
        run_result_files(&results[i], made);
    if (made->n && !cmd_interrupted)
        cmd_worsen(&t.code, outputs_finish(made, s->out, list->n, t.quiet || t.tap));
    if (cmd_interrupted) {
        print_interrupted(&t, s, results);
        t.code = CMD_INTERRUPTED;
    }
    for (size_t i = 0; i < list->n; i++)
        run_result_free(&results[i]);
    free(results);
    return t.code;
}

static bool read_numbers(const cmd_args *args, uint64_t *seed, uint64_t *jobs)
{
    *jobs = run_cores();
    return (!args->value[SEED] || cmd_number("seed", args->value[SEED], 0, UINT64_MAX, seed)) &&
           (!args->value[JOBS] || cmd_number("jobs", args->value[JOBS], 1, 1024, jobs));
}

/* The exit code that options have which do not go together. */
static int check_options(const cmd_args *args, const outputs *made)
{
    if (args->value[BLESS] && !args->value[GOLDEN])
        return cmd_mistake("for example: --golden tests/golden --bless",
                           "run: --bless wants --golden DIR beside it");
    if (args->value[NO_TRACE] && made->n)
        return cmd_mistake(NULL,
                           "run: --no-trace writes nothing: it does not go with an option that "
                           "asks for a diagram or a table");
    if (args->rest_n == 0)
        return cmd_mistake("for example: wavetank run scenarios",
                           "run: name a scenario or a folder of scenarios");
    return CMD_OK;
}

/* " --engine ./mine.so --engine native", or nothing. */
static void put_engines(const cmd_args *args, sim_text *out)
{
    const char *given[CMD_GIVEN_MAX];
    const uint32_t n = cmd_values(args, ENGINE, given);
    for (uint32_t i = 0; i < n; i++) {
        sim_text_put(out, " --engine ");
        cmd_shell_word(given[i], out);
    }
}

static int action(const cmd_args *args)
{
    uint64_t seed = 0, jobs = 1;
    bugs_list bugs;
    outputs made = {0};
    outputs_read(&made, options, args);
    if (check_options(args, &made) != CMD_OK || !read_numbers(args, &seed, &jobs))
        return CMD_USAGE;
    const int given = outside_given("run", args, ENGINE);
    if (given != CMD_OK)
        return given;
    if (!bugs_given("run", args, BUG, &bugs))
        return CMD_USAGE;
    files_error error;
    feature_registry *features = load_registry_on_demand(args->value[FEATURES], NULL, &error);
    if (!features && args->value[FEATURES])
        return cmd_system_failed(error.text);
    if (!features)
        cmd_message("%s; the names of features are not checked", error.text);

    load_list list = {0};
    sim_text engines = {0};
    int code = load_find(args->rest, args->rest_n, &list);
    put_engines(args, &engines);
    if (args->value[FILTER])
        filter(&list, args->value[FILTER]);
    if (list.n > 0) {
        run_settings settings = {
            .out = args->value[NO_TRACE] ? NULL
                   : args->value[OUT]    ? args->value[OUT]
                                         : "out",
            .outputs = &made,
            .over = {.seed = args->value[SEED] ? &seed : NULL,
                     .bugs = bugs.names,
                     .bugs_n = bugs.n},
            .golden = args->value[GOLDEN],
            .bless = args->value[BLESS] != NULL,
            .colour = cmd_colour(stdout) && !args->value[TAP] && !args->value[JUNIT],
            .features = features,
            .foreign = engines.at,
        };
        cmd_worsen(&code, run_list(args, &settings, &list, (unsigned)jobs, &made));
    } else if (code == CMD_OK) {
        code = cmd_mistake(NULL, "run: no scenario has '%s' in its path", args->value[FILTER]);
    }
    load_list_free(&list);
    sim_text_free(&engines);
    outputs_free(&made);
    if (features)
        feature_registry_free(features);
    return code;
}

const cmd cmd_run = {
    .name = "run",
    .summary = "run scenarios and write their traces",
    .usage = "[OPTIONS] PATH…",
    .text =
        "Runs each scenario, and every scenario below each folder, in the order of their "
        "paths. "
        "A scenario that fails is printed with every node's state, the queue, the last ten "
        "events "
        "and the commands to replay and draw it.\n\n"
        "The catalogue is found from every folder: scenarios/elections, for example.\n\n"
        "Below --out stand, in folders by kind, json/NAME.trace.jsonl (the whole trace) and "
        "metadata/NAME.json; options add tables, csv/NAME.csv and digest_csv/NAME.csv, and "
        "diagrams. "
        "NAME is the scenario's path below the nearest folder that is called "
        "'scenarios', else below the current folder, without '.scenario'.\n\n"
        "The exit code is the worst of all scenarios: 130 (interrupted), 4, 2, 3, 1, 0. A "
        "scenario with mistakes runs nothing of itself; the others still run. One that needs "
        "what "
        "the engine of --engine cannot do is reported as not applicable, and changes no exit "
        "code. "
        "An interrupt "
        "(SIGINT, SIGTERM) ends the run between two events and keeps what was finished; a "
        "second one ends the program at once.",
    .examples =
        "wavetank run scenarios\trun them all\n"
        "wavetank run --svg scenarios/partitions\trun some and draw them\n"
        "wavetank run --junit out/junit.xml scenarios\tfor a CI system\n"
        "wavetank run --golden tests/golden scenarios\tcompare with traces kept before\n"
        "wavetank run --bug vote_twice scenarios\tsee which scenarios notice a broken rule\n"
        "wavetank run --engine ./mine.so scenarios\ta Raft of your own instead (see "
        "docs/engines.md)\n",
    .options = options,
    .action = action,
};
