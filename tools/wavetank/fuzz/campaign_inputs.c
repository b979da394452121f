/* campaign_inputs.c - reads what the command line gives to `fuzz` and `shrink`: the engine and
 * its planted bugs, the old build, a file to shrink, known findings and starting scenarios.
 *
 * A flat text has one command per line (flat_text.h).  A file whose `with` lines list several
 * values has one combination for each choice (load_combinations()). */
#include "scenarios/lang/editor.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/generate/race_tactics.h"
#include "scenarios/search/situations.h"
#include "scenarios/search/story.h"
#include "sim/base/memory.h"
#include "sim/builds.h"
#include "sim/engine_modes.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/load/input_settings.h"
#include "tools/wavetank/replay/source_debuggers.h"
#include "traces/model/node_options.h"

#include <stdlib.h>
#include <string.h>

static void put_timeout(const char *timeout, sim_text *out)
{
    if (timeout)
        sim_text_format(out, " --engine-timeout %s", timeout);
}

/* Notes what a search can and cannot do with this engine, for the summary. */
static void note_abilities(campaign *c, const sim_engine *used)
{
    c->situations = search_situations_of(used);
    c->lacks_stopping_points = outside_stopping_points(used) && !*outside_stopping_points(used);
    sim_text why = {0};
    c->can_debug =
        used != &sim_engine_native && source_debugger_works(source_debugger_of(used, &why));
    sim_text_free(&why);
    c->not_judged = not_judged_of(used);
    c->until_success = not_judged_until_success(used);
    c->knows_not_judged = true;
    for (const char *const *name = used->sometimes; name && *name; name++)
        snprintf(c->sometimes[c->sometimes_n++], sizeof *c->sometimes, "%s", *name);
}

int campaign_take_subject(campaign *c, const input_settings *given, const char *timeout)
{
    const char *command = given->command;
    const sim_engine *used = sim_engine_used();
    const bugs_list *bugs = &given->bugs;
    for (uint32_t i = 0; i < bugs->n; i++) {
        c->bugs[i] = sim_engine_bug(used, bugs->names[i]);
        if (!c->bugs[i])
            return cmd_mistake(NULL, "%s: the engine '%s' has no bug '%s' to plant", command,
                               used->name, bugs->names[i]);
        files_list_add(&c->bug_names, c->bugs[i]);
    }
    sim_text_set(&c->engine_names[BUILD_NEW], used->name);
    uint64_t timeout_s;
    const bool has_timeout = timeout && sim_parse_u64(timeout, strlen(timeout), &timeout_s);
    c->budget_s = time_budget_s(has_timeout ? timeout_s : 0);
    c->began = cmd_wall_us();
    c->space.bugs = c->bugs;
    note_abilities(c, used);
    sim_text_put(&c->subject, trace_or_empty(given->engines.options.at));
    put_timeout(timeout, &c->subject);
    for (uint32_t i = 0; i < bugs->n; i++) {
        sim_text_put(&c->subject, " --bug ");
        cmd_shell_word(bugs->names[i], &c->subject);
    }
    return CMD_OK;
}

static void begin_mixing(campaign *c)
{
    const sim_builds *pair = sim_builds_of(sim_engine_used());
    builds_compare_mixed(c->bugs);
    c->findings.is_mixed = true;
    c->not_judged |= not_judged_when_mixed(pair);
    for (const char *const *name = pair->unshared; name && *name; name++)
        files_list_add(&c->unshared, *name);
}

int campaign_read_old_build(campaign *c, const cmd_args *args, int engine, const char *command)
{
    int code = CMD_OK;
    if (c->space.mixing)
        begin_mixing(c);
    else
        code = builds_compare_with(command, c->bugs);
    sim_text_put(&c->old_subject, " --engine ");
    cmd_shell_word(command, &c->old_subject);
    put_timeout(args->value[engine + OUTSIDE_TIMEOUT], &c->old_subject);
    if (code == CMD_OK && !c->space.mixing) {
        builds_list_lost(&c->lost);
        sim_text_set(&c->engine_names[BUILD_OLD], builds_engine(BUILD_OLD)->name);
    }
    const char *given[CMD_GIVEN_MAX];
    const uint32_t n = cmd_values(args, engine, given);
    c->has_same_builds =
        !*c->bugs && builds_are_same_bytes(outside_resolved(n ? given[n - 1] : "native"),
                                           outside_resolved(command));
    c->space.steers_no_thread = true;
    c->lacks_stopping_points = false;
    c->began = cmd_wall_us();
    return code;
}

static void flatten_with_titles(const scenario *s, sim_text *out)
{
    uint32_t n;
    const scenario_file *own = scenario_files(s, &n);
    const bool is_generated = strstr(own->text, FILE_CHECKSUM_LINE) != NULL;
    search_flatten_with_titles(s, is_generated, out);
}

typedef void flatten_fn(const scenario *s, sim_text *out);

/* With `optional`, a scenario that does not apply to the engine leaves `out` empty. */
static int read_flat(const char *path, bool optional, flatten_fn *flatten, sim_text *out)
{
    load file;
    int code = CMD_OK;
    sim_text_put(out, "");
    if (load_scenario(&file, path, NULL))
        flatten(file.scenario, out);
    else if (!optional || !load_suits_core(path, NULL, load_features(NULL)))
        code = load_print_mistakes(&file);
    load_free(&file);
    return code;
}

/* Runs the text in a process of its own.  `path` is for messages. */
static int judge(const campaign *c, const char *path, const char *text, search_verdict *verdict)
{
    *verdict = (search_verdict){0};
    cmd_catch_interrupt();
    pool_describe_calls("running", path);
    if (!cmd_interrupted)
        worker_judge_isolated(
            &(search_trial){
                .text = text, .bugs = c->bugs, .grades = true, .keep_going = c->keeps_going},
            verdict);
    pool_describe_calls(NULL, NULL);
    if (cmd_interrupted) {
        *verdict = (search_verdict){0};
        return campaign_report_interrupt(path);
    }
    return verdict->result == VERDICT_INVALID
               ? cmd_mistake(NULL, "%s: %s", path, verdict->message)
               : CMD_OK;
}

/* Messages that circle forever take the 100,000 deliveries of a `settle`, in this run and in
 * each trial of the shrinker.  So the text is run with the low limit of a random run, and keeps
 * that limit if its messages circle.  A run that does not reach the limit is not affected. */
static int judge_without_long_circles(const campaign *c, const char *path, sim_text *text,
                                      search_verdict *verdict)
{
    sim_text limited = {0};
    if (!search_add_settle_limit(text->at, SEARCH_SETTLE_LIMIT, &limited))
        return judge(c, path, text->at, verdict);
    int code = judge(c, path, limited.at, verdict);
    if (code == CMD_OK && verdict->endless && verdict->result == VERDICT_STUCK) {
        sim_text_set(text, limited.at);
    } else if (code == CMD_OK && verdict->endless) {
        code = judge(c, path, text->at, verdict);
    }
    sim_text_free(&limited);
    return code;
}

static int judge_combination(const campaign *c, const char *path, sim_text *text,
                             search_verdict *verdict)
{
    sim_text flat = {0};
    int code = read_flat(path, /*optional=*/false, flatten_with_titles, &flat);
    if (c->seed && flat.len) {
        sim_text seeded = {0};
        search_write_with_seed(flat.at, *c->seed, &seeded);
        sim_text_free(&flat);
        flat = seeded;
    }
    search_add_waivers(&flat, c->space.waived);
    search_fold_repeats(flat.at, text);
    sim_text_free(&flat);
    *verdict = (search_verdict){.result = VERDICT_PASSED};
    if (text->len)
        code = judge_without_long_circles(c, path, text, verdict);
    if (code != CMD_OK || cmd_interrupted || verdict->result > VERDICT_PASSED)
        return code;
    if (c->seed)
        return CMD_OK; /* the file has another seed than the text that has passed */
    /* There is nothing to shrink.  A run of the file itself gives the words of `wavetank run`,
     * with the file's own line numbers, and shows whether the engine repeats. */
    const run_course course = worker_judge_file(path, &c->space, /*isolate=*/true, verdict);
    if (course == RUN_COURSE_DIFFERS)
        *verdict = search_verdict_of_course(RUN_COURSE_DIFFERS, SEARCH_NOT_REPEATABLE);
    return cmd_interrupted ? campaign_report_interrupt(path) : CMD_OK;
}

/* Of several combinations, takes the first that fails.  Otherwise one that passes counts more
 * than one that is not applicable, and one with caveats counts most. */
int campaign_judge_file(const campaign *c, const char *path, sim_text *text,
                        search_verdict *verdict)
{
    files_list paths = {0};
    int code = CMD_OK;
    load_combinations(path, NULL, &paths);
    *verdict = (search_verdict){.result = VERDICT_PASSED};
    for (size_t i = 0; i < paths.n && code == CMD_OK; i++) {
        sim_text_clear(text);
        search_verdict one;
        code = judge_combination(c, paths.at[i], text, &one);
        const bool has_caveats = *verdict->message;
        if (i == 0 || one.result > verdict->result ||
            (one.result == verdict->result && !has_caveats))
            *verdict = one;
        if (verdict->result > VERDICT_PASSED)
            break;
    }
    files_list_free(&paths);
    return code;
}

/* Reports the mistakes of a file of --known, unless it only needs what the engine lacks. */
static int check_known_file(const char *path)
{
    files_list paths = {0};
    int code = CMD_OK;
    load_combinations(path, NULL, &paths);
    for (size_t i = 0; i < paths.n && code == CMD_OK; i++) {
        load file;
        if (!known_load(&file, paths.at[i]) &&
            !load_suits_core(paths.at[i], file.text.at, load_features(NULL)))
            code = load_print_mistakes(&file);
        load_free(&file);
    }
    files_list_free(&paths);
    return code;
}

int campaign_read_known(campaign *c, const char *const *folders, uint32_t folders_n)
{
    int code = known_find_files(folders, folders_n, &c->known_files);
    for (uint32_t i = 0; i < folders_n; i++)
        remarks_find_stored(folders[i], &c->stored_remarks);
    for (size_t i = 0; i < c->known_files.n && code == CMD_OK; i++)
        code = check_known_file(c->known_files.at[i]);
    return code == CMD_OK && c->known_files.n ? campaign_run_known(c) : code;
}

/* ---- starting scenarios ------------------------------------------------------------------ */

static bool sets_build_of_cluster(const char *flat)
{
    scenario_editor e = {0};
    scenario_editor_read(&e, flat);
    const bool sets_it = scenario_option_line(e.parsed, TRACE_OPTION_build) != 0;
    scenario_editor_free(&e);
    return sets_it;
}

/* Makes a beginning for random runs of a scenario: its set-up, the line `tolerant`, and its
 * commands, without the classes of lines in `left_out`.  It ends before a line that is unmet or
 * stuck; a crash or a violation does not shorten it. */
static int make_start(const campaign *c, const char *path, const char *flat, search_start *out)
{
    search_lines lines = {0};
    /* A flat text has sections only if its conditions depend on them. */
    const uint32_t left_out = (SCENARIO_NOT_REUSED & ~SCENARIO_STARTS_SECTION) |
                              SCENARIO_NAMES_ENGINE |
                              (c->space.steers_no_thread ? SCENARIO_STEERS_THREADS : 0);
    search_lines_split(&lines, flat);
    for (size_t i = 0; i <= lines.n; i++) { /* the end of the text also ends the set-up */
        if (!out->setup_end && !search_line_is_setup(lines.at[i])) {
            if (c->space.mixing && !sets_build_of_cluster(flat))
                sim_text_put(&out->text, "option build old\n");
            sim_text_put(&out->text, "tolerant\n");
            out->setup_end = out->text.len;
        }
        if (i < lines.n && !(scenario_line_classes(lines.at[i]) & left_out))
            search_lines_copy(&lines, i, i + 1, &out->text);
    }
    search_verdict verdict;
    const int code = judge(c, path, out->text.at, &verdict);
    search_lines_split(&lines, out->text.at);
    if (verdict.result == VERDICT_UNMET || verdict.result == VERDICT_STUCK) {
        const size_t end = (size_t)(lines.at[verdict.line - 1] - out->text.at);
        /* Cut before the failed line, but keep the set-up. */
        out->text.len = end > out->setup_end ? end : out->setup_end;
    }
    out->fair_end = verdict.unfair_line
                        ? (size_t)(lines.at[verdict.unfair_line - 1] - out->text.at)
                        : out->text.len;
    free(lines.at);
    return code;
}

/* Takes the mode `shuffle` out of a flat text (see search_space). */
static void remove_shuffling(sim_text *flat)
{
    scenario_editor e = {0};
    scenario_editor_read(&e, flat->at);
    const sim_config *config = scenario_config(e.parsed);
    sim_options options = config->options;
    sim_modes_resolve(config->engine, options.modes);
    const uint32_t kept = sim_modes_on(config->engine, options.modes) &
                          ~sim_modes_on(config->engine, SEARCH_SHUFFLE_MODE);
    sim_text_clear(flat);
    for (size_t i = 0; i < e.n; i++) {
        if (e.lines[i].head.classes & SCENARIO_SETS_MODES)
            search_write_modes(config->engine, kept, flat);
        else
            scenario_copy_rows(&e, i, i + 1, flat);
    }
    scenario_editor_free(&e);
}

int campaign_read_starts(campaign *c, char **paths, int n)
{
    load_list list = {0};
    int code = load_find(paths, n, &list);
    for (int i = 0; i < n; i++) {
        sim_text_char(&c->starts, ' ');
        cmd_shell_word(paths[i], &c->starts);
    }
    search_space *space = &c->space;
    space->starts = sim_alloc((list.n + 1) * sizeof *space->starts);
    for (size_t i = 0; i < list.n && code == CMD_OK; i++) {
        const char *path = list.at[i].path.at;
        sim_text flat = {0};
        code = read_flat(path, /*optional=*/list.n > 1, scenario_flatten, &flat);
        search_add_waivers(&flat, space->waived);
        if (flat.len && space->steers_no_thread)
            remove_shuffling(&flat);
        const uint32_t fails_on_purpose = SCENARIO_PLANTS_BUG | SCENARIO_EXPECTS_VIOLATION;
        const bool lacks_builds = flat.len && !space->mixing && search_uses_builds(flat.at);
        if (lacks_builds && list.n == 1)
            code = cmd_mistake("add --mixed, with --engine NEW --against OLD",
                               "fuzz: %s: " SCENARIO_NEEDS_BUILDS " in one cluster", path);
        else if (flat.len && !lacks_builds && !scenario_find_line(flat.at, fails_on_purpose))
            code = make_start(c, path, flat.at, &space->starts[space->starts_n++]);
        sim_text_free(&flat);
    }
    if (code == CMD_OK && space->starts_n < list.n) {
        cmd_message("fuzz: left out %zu of %zu scenario%s: a starting point must apply to the "
                    "engine, and have no 'bug' or 'expect violation' line",
                    list.n - space->starts_n, list.n, sim_plural(list.n));
        code = space->starts_n ? CMD_OK : CMD_USAGE;
    }
    load_list_free(&list);
    return code;
}
