/* measure.c - see measure.h. */
#include "tools/wavetank/run/measure.h"
#include "sim/base/memory.h"
#include "tools/wavetank/io/png.h"
#include "tools/wavetank/load/mixed_builds.h"
#include "tools/wavetank/load/outside.h"
#include "traces/measures/measurement.h"
#include "traces/picture/words.h"

#include <stdlib.h>
#include <string.h>

/* ---- engines ----------------------------------------------------------------------------- */

int measure_load_engines(measure_plan *plan, const cmd_args *args, int option)
{
    const char *given[CMD_GIVEN_MAX];
    const uint32_t n = cmd_values(args, option, given);
    uint32_t plugins = 0;
    for (uint32_t i = 0; i < n; i++)
        plugins += outside_names_plugin(given[i]);
    if (plugins > 1)
        os_separate_libraries();
    int code = outside_read_settings("run", args, option);
    for (uint32_t i = 0; i < n && code == CMD_OK; i++) {
        sim_text words = sim_text_of(" --engine ");
        cmd_shell_word(given[i], &words);
        outside_switch(&sim_engine_native);
        code = outside_use_option("run", "engine", given[i]);
        measure_engine *added = &plan->engines[plan->engines_n++];
        *added = (measure_engine){sim_engine_used(), sim_engine_used()->name,
                                  sim_arena_keep(&plan->arena, &words)};
        for (uint32_t k = 0; k < i && code == CMD_OK; k++) {
            if (strcmp(given[k], given[i]) == 0)
                code = cmd_mistake(NULL, "run: --engine %s is given twice", given[i]);
            if (strcmp(plan->engines[k].engine->name, added->engine->name) != 0)
                continue;
            plan->engines[k].label = given[k];
            added->label = given[i];
        }
    }
    return code;
}

int measure_refuse_unused(const measure_plan *plan, size_t rows_n)
{
    for (uint32_t i = 0; plan->engines_n > 1 && i < plan->engines_n; i++) {
        size_t row = 0;
        while (row < rows_n && plan->rows[row].engine != &plan->engines[i])
            row++;
        if (row == rows_n)
            return outside_refuse_engine("run", plan->engines[i].label);
    }
    return CMD_OK;
}

int measure_mix_engine(measure_plan *plan, const char *old)
{
    const int code = mixed_builds_use("run", old);
    if (!old || code != CMD_OK)
        return code;
    sim_text words = sim_text_of(plan->engines->option);
    mixed_builds_put_option(old, &words);
    plan->engines->engine = sim_engine_used();
    plan->engines->option = sim_arena_keep(&plan->arena, &words);
    return CMD_OK;
}

/* Sets the title, and returns the engine that the scenario names, or NULL. */
static const sim_engine *read_scenario(measure_plan *plan, const char *path, measure_row *row)
{
    const sim_engine *named = NULL;
    bool is_loaded = false;
    for (uint32_t i = 0; !is_loaded && i <= plan->engines_n; i++) {
        load file;
        sim_text setup = {0};
        outside_switch(i < plan->engines_n ? plan->engines[i].engine : &sim_engine_native);
        is_loaded = load_scenario(&file, path, NULL);
        if (is_loaded) {
            row->title = sim_arena_string(&plan->arena, scenario_title(file.scenario));
            row->combination =
                sim_arena_string(&plan->arena, scenario_combination(file.scenario));
            if (*row->combination) /* the title ends with it, in parentheses */
                row->title = sim_arena_text(&plan->arena, row->title,
                                            strlen(row->title) - strlen(row->combination) -
                                                strlen(" ()"));
            const scenario_variable v = scenario_main_variable(file.scenario);
            if (v.label)
                row->variable = (scenario_variable){
                    sim_arena_string(&plan->arena, v.label),
                    sim_arena_string(&plan->arena, v.value),
                    v.sites ? sim_arena_string(&plan->arena, v.sites) : NULL};
            row->nodes = scenario_config(file.scenario)->nodes;
            scenario_flatten(file.scenario, &setup);
        }
        if (setup.len && scenario_find_line(setup.at, SCENARIO_NAMES_ENGINE))
            named = scenario_config(file.scenario)->engine;
        sim_text_free(&setup);
        load_free(&file);
    }
    return named;
}

static const char *as_part_of_file_name(measure_plan *plan, const char *name)
{
    char *part = sim_arena_string(&plan->arena, name);
    for (char *at = part; *at; at++)
        if (*at == '/' || *at == '\\' || (unsigned char)*at < ' ')
            *at = '_';
    return part;
}

/* Each engine needs its own trace, so with several the name becomes "cut@etcd" or "cut@etcd.2".
 */
static void add_entry(measure_plan *plan, const load_name *name, measure_row row, load_list *to)
{
    plan->rows[to->n] = row;
    SIM_LIST_ADD(to, (load_name){.is_in_sweep = name->is_in_sweep});
    load_name *added = &to->at[to->n - 1];
    sim_text_put(&added->path, name->path.at);
    sim_text_put(&added->root, trace_or_empty(name->root.at));
    sim_text_put(&added->file, name->file.at);
    sim_text_put(&added->short_name, row.run);
    const char *engine = as_part_of_file_name(plan, row.engine->engine->name);
    if (plan->engines_n > 1)
        sim_text_format(&added->short_name, "@%s", engine);
    if (strcmp(row.engine->label, row.engine->engine->name) != 0 ||
        (plan->engines_n > 1 && strcmp(engine, row.engine->label) != 0))
        sim_text_format(&added->short_name, ".%td", row.engine - plan->engines + 1);
}

/* The length of the name without its combination. */
static size_t name_len(const measure_row *row)
{
    const size_t len = strlen(row->run);
    const size_t suffix = strlen(row->combination);
    return suffix && suffix < len ? len - suffix - 1 : len;
}

static bool is_same_file(const measure_row *a, const measure_row *b)
{
    return name_len(a) == name_len(b) && memcmp(a->run, b->run, name_len(a)) == 0;
}

void measure_expand(measure_plan *plan, load_list *list)
{
    static const measure_engine core = {&sim_engine_native, "native", NULL};
    const sim_engine *used = sim_engine_used();
    load_list all = {0};
    plan->rows = sim_arena_take(&plan->arena,
                                (list->n + 1) * (plan->engines_n + 1) * sizeof *plan->rows);
    for (size_t i = 0; i < list->n; i++) {
        const load_name *name = &list->at[i];
        measure_row row = {
            .combination = "",
            .run = sim_arena_text(&plan->arena, name->short_name.at, name->short_name.len)};
        const sim_engine *named = read_scenario(plan, name->path.at, &row);
        const size_t before = all.n;
        for (row.engine = plan->engines; row.engine < plan->engines + plan->engines_n;
             row.engine++)
            if (!named || strcmp(named->name, row.engine->engine->name) == 0)
                add_entry(plan, name, row, &all);
        row.engine = &core;
        if (all.n == before)
            add_entry(plan, name, row, &all);
    }
    plan->has_overview = false;
    for (size_t i = 1; i < all.n && !plan->is_verbose; i++)
        plan->has_overview |= !is_same_file(plan->rows, &plan->rows[i]);
    outside_switch(used);
    all.refused = list->refused;
    memset(&list->refused, 0, sizeof list->refused);
    load_list_free(list);
    *list = all;
}

/* ---- results ----------------------------------------------------------------------------- */

static measure_series series_of(const run_settings *s, size_t i, const run_result *result)
{
    measure_plan *plan = s->measure;
    const measure_row *row = &plan->rows[i];
    const char *engine = plan->engines_n > 1 ? row->engine->label : "";
    run_settings alone = *s;
    alone.over.seed = NULL;
    alone.foreign = row->engine->option;
    sim_text command = {0};
    cmd_shell_word(os_program_name(), &command);
    sim_text_put(&command, " run ");
    cmd_shell_word(s->list->at[i].path.at, &command);
    run_put_settings(&alone, &command);
    sim_text_put(&command, " --timeline");
    sim_text violation = {0};
    if (result->violated)
        run_put_violated(result->violated, &violation);
    run_result_put_expected(result, "", &violation);
    const bool is_single =
        result->measured_runs == 1 && result->trace.len && !result->is_trace_cut;
    return (measure_series){
        .run = row->run,
        .engine = row->engine->label,
        .label = words_join(&plan->arena, engine, *engine && *row->combination ? ", " : "",
                            row->combination, NULL),
        .command = sim_arena_keep(&plan->arena, &command),
        .trace_path = is_single ? result->trace.at : NULL,
        .trace_name = s->list->at[i].short_name.at,
        .result = run_verdict_name(result->verdict),
        .violation = violation.len ? sim_arena_keep(&plan->arena, &violation) : NULL,
        .variable = row->variable.label,
        .value = row->variable.value,
        .nodes = row->nodes,
        .sites = row->variable.sites,
        .runs = result->measured_runs,
        .failed = result->failed_runs,
        .values = (sim_measure_value *)(void *)result->measures.at,
        .values_n = result->measures.len / sizeof(sim_measure_value)};
}

static int draw_timeline(const run_settings *s, const measure_series *series, const char *name,
                         const outputs_export *as, files_list *drawn)
{
    int code = CMD_OK;
    files_error error = {0};
    trace *t = load_typed_trace(series->trace_path, &code);
    if (t &&
        !outputs_write_with(s->out, name, t, as, &s->outputs->picture, drawn, NULL, &error) &&
        !cmd_interrupted)
        code = cmd_write_failed(&error);
    trace_free(t);
    return code;
}

static int draw_plot(const run_settings *s, const char *name, const measurement *m,
                     files_list *drawn)
{
    sim_text path = {0};
    sim_text svg = {0};
    files_error error;
    int code = CMD_OK;
    outputs_path(s->out, "measures", name, ".svg", &path);
    measurement_plot(m, &s->outputs->picture, &svg);
    if (!svg.len)
        files_remove(s->out, path.at);
    else if (files_write(files_below(s->out), path.at, svg.at, svg.len, &error))
        files_list_add(drawn, path.at);
    else
        code = cmd_write_failed(&error);
    sim_text_free(&path);
    sim_text_free(&svg);
    return code;
}

/* A single run has no distribution, so its timeline takes the place of the plot.  If several
 * are compared, the plot stays, and each has its timeline in the usual folder, unless they are
 * the many values of a variable. */
static int draw(const run_settings *s, const char *name, const measurement *m,
                files_list *drawn)
{
    outputs_export as_plot = outputs_timeline;
    as_plot.kind = "measures";
    if (m->series_n == 1 && m->series->trace_path)
        return draw_timeline(s, m->series, name, &as_plot, drawn);
    int code = draw_plot(s, name, m, drawn);
    for (const measure_series *series = m->series; series < m->series + m->series_n; series++)
        if (series->trace_path && !series->variable && code == CMD_OK)
            code = draw_timeline(s, series, series->trace_name, &outputs_timeline, drawn);
    return code;
}

static int write_files(const run_settings *s, const char *name, const measurement *m,
                       files_list *written)
{
    sim_text path = {0};
    files_stream csv = {0};
    files_list drawn = {0};
    outputs_path(s->out, "measures", name, ".csv", &path);
    files_list_add(written, path.at);
    bool is_written = files_stream_open(&csv, files_below(s->out), written->at[0]);
    if (is_written) {
        is_written = measurement_csv(m, files_stream_sink(&csv));
        is_written &= files_stream_close(&csv);
    }
    outputs_path(s->out, "measures", name, ".png", &path);
    files_remove(s->out, path.at); /* that of an earlier measurement */
    int code = is_written ? draw(s, name, m, &drawn) : cmd_write_failed(&csv.error);
    for (size_t i = 0; i < drawn.n; i++)
        files_list_add(written, drawn.at[i]);
    if (code == CMD_OK && s->measure->wants_png)
        code = png_draw(s->out, &drawn, written);
    files_list_free(&drawn);
    sim_text_free(&path);
    return code;
}

/* Empties the text. */
static void print(sim_text *text, FILE *to)
{
    sim_text plain = {0};
    sim_text_plain(&plain, text->at, text->len);
    (void)fprintf(to, "\n%s\n", plain.at);
    sim_text_free(text);
    sim_text_free(&plain);
}

static int report_file(const run_settings *s, const measure_row *row, measurement *m,
                       FILE *tables)
{
    const char *name = sim_arena_text(&s->measure->arena, row->run, name_len(row));
    files_list written = {0};
    m->title = row->title ? row->title : name;
    measurement_sort(m);
    const int code = s->out ? write_files(s, name, m, &written) : CMD_OK;
    if (!s->measure->has_overview) {
        const bool is_sweep = s->list->at[row - s->measure->rows].is_in_sweep;
        sim_text text = {0};
        (is_sweep && !s->measure->is_verbose ? measurement_sweep_table
                                             : measurement_table)(m, &text);
        for (size_t i = 0; i < written.n && code == CMD_OK; i++)
            sim_text_format(&text, "%s\n", written.at[i]);
        print(&text, tables);
    }
    files_list_free(&written);
    return code;
}

static bool is_measured(const run_result *r)
{
    return r->measured_runs && r->verdict != RUN_STOPPED && !r->lacks_seeds;
}

static void print_overview(const run_settings *s, const run_result *results, measurement *m,
                           FILE *tables)
{
    m->series_n = s->list->n;
    for (size_t i = 0; i < m->series_n; i++) {
        m->series[i] =
            series_of(s, i,
                      is_measured(&results[i]) ? &results[i]
                                               : &(run_result){.verdict = results[i].verdict});
        m->series[i].label = m->series[i].trace_name;
    }
    sim_text text = {0};
    measurement_overview(m, &text);
    sim_text_put(&text, "--verbose prints every measure, and the report of each failure.\n");
    if (s->out)
        sim_text_format(&text, "The CSV files and the plots are in %s/measures.\n", s->out);
    print(&text, tables);
}

int measure_report(const run_settings *s, const run_result *results, FILE *tables)
{
    const measure_row *rows = s->measure->rows;
    const size_t n = s->list->n;
    measurement m = {.series = sim_alloc(n * sizeof *m.series)};
    bool *is_left = sim_alloc(n * sizeof *is_left);
    int code = CMD_OK;
    for (size_t i = 0; i < n; i++)
        is_left[i] = is_measured(&results[i]);
    for (size_t first = 0; first < n; first++) {
        if (!is_left[first])
            continue;
        m.series_n = 0;
        for (size_t i = first; i < n; i++) {
            if (!is_left[i] || !is_same_file(&rows[first], &rows[i]))
                continue;
            is_left[i] = false;
            m.series[m.series_n++] = series_of(s, i, &results[i]);
        }
        cmd_worsen(&code, report_file(s, &rows[first], &m, tables));
    }
    if (s->measure->has_overview)
        print_overview(s, results, &m, tables);
    free(is_left);
    free(m.series);
    return code;
}
