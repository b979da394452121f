/* measure.c - see measure.h. */
#include "tools/wavetank/run/measure.h"
#include "sim/base/memory.h"
#include "tools/wavetank/io/png.h"
#include "tools/wavetank/io/write.h"
#include "traces/measures/measurement.h"
#include "traces/picture/words.h"

#include <stdlib.h>
#include <string.h>

/* The length of the name without its combination. */
static size_t name_len(const matrix_row *row)
{
    const size_t len = strlen(row->run);
    const size_t suffix = strlen(row->combination);
    return suffix && suffix < len ? len - suffix - 1 : len;
}

static bool is_same_file(const matrix_row *a, const matrix_row *b)
{
    return name_len(a) == name_len(b) && memcmp(a->run, b->run, name_len(a)) == 0;
}

bool measure_needs_overview(const measure_plan *plan, size_t rows_n)
{
    for (size_t i = 1; i < rows_n && !plan->is_verbose; i++)
        if (!is_same_file(plan->matrix->rows, &plan->matrix->rows[i]))
            return true;
    return false;
}

/* ---- results ----------------------------------------------------------------------------- */

static measure_series series_of(const run_settings *s, size_t i, const run_result *result)
{
    measure_plan *plan = s->measure;
    const matrix_row *row = &plan->matrix->rows[i];
    const char *engine = plan->matrix->engines->given_n > 1 ? row->engine->label : "";
    run_settings alone = *s;
    alone.over.seed = NULL;
    alone.foreign = row->engine->options;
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
        .label = words_join(&plan->matrix->arena, engine,
                            *engine && *row->combination ? ", " : "", row->combination, NULL),
        .command = sim_arena_keep(&plan->matrix->arena, &command),
        .trace_path = is_single ? result->trace.at : NULL,
        .trace_name = s->list->at[i].short_name.at,
        .result = run_verdict_name(result->verdict),
        .violation = violation.len ? sim_arena_keep(&plan->matrix->arena, &violation) : NULL,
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
    outputs_export as_plot = formats[FORMAT_TIMELINE];
    as_plot.kind = "measures";
    if (m->series_n == 1 && m->series->trace_path)
        return draw_timeline(s, m->series, name, &as_plot, drawn);
    int code = draw_plot(s, name, m, drawn);
    for (const measure_series *series = m->series; series < m->series + m->series_n; series++)
        if (series->trace_path && !series->variable && code == CMD_OK)
            code =
                draw_timeline(s, series, series->trace_name, &formats[FORMAT_TIMELINE], drawn);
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
    bool is_written = files_stream_open(&csv, s->out, written->at[0]);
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

static int report_file(const run_settings *s, const matrix_row *row, measurement *m,
                       FILE *tables)
{
    const char *name = sim_arena_text(&s->measure->matrix->arena, row->run, name_len(row));
    files_list written = {0};
    m->title = row->title ? row->title : name;
    measurement_sort(m);
    const int code = s->out ? write_files(s, name, m, &written) : CMD_OK;
    if (!s->measure->has_overview) {
        const bool is_sweep = s->list->at[row - s->measure->matrix->rows].is_in_sweep;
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
    const matrix_row *rows = s->measure->matrix->rows;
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
