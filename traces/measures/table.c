/* table.c - a measurement as a table for the terminal: the median, mean, p99 and maximum of
 * each measure, and the seed of its worst run.
 *
 * With one series, each measure is a row.  With several, a measure is a heading, and below it
 * each series has an indented row with its label.  With one seed, a row has only its value. */
#include "traces/measures/statistics.h"
#include <inttypes.h>
#include <string.h>

enum { NAME_COLUMNS = 15, LABEL_COLUMNS_MAX = 36, CELL_COLUMNS = 8, INDENT = 2 };

typedef struct table {
    const measurement *m;
    int name_columns, label_columns;
    uint64_t runs; /* of the longest series */
    bool has_incomplete, has_medians;
    bool shortens_labels;
    sim_text *out;
} table;

static bool has_column(const table *t, measure_statistic statistic)
{
    return t->runs == 1 ? statistic == MEASURE_MAXIMUM
                        : statistic != MEASURE_P99 || t->runs >= MEASURE_P99_RUNS;
}

/* A short label has only the values: "etcd, cluster=3,pre_vote=on" becomes "etcd, 3, on". */
static void put_label_text(const table *t, const char *label, sim_text *out)
{
    if (!t->shortens_labels) {
        sim_text_put(out, label);
        return;
    }
    sim_text_put(out, "");
    while (*label && *label != ',') {
        const char *end = label + strcspn(label, ",");
        const char *equals = memchr(label, '=', (size_t)(end - label));
        const char *value = equals ? equals + 1 : label;
        sim_text_format(out, "%.*s%s", (int)(end - value), value, *end ? ", " : "");
        label = end + strspn(end, ", ");
    }
}

static int width_of(const char *text)
{
    return (int)sim_text_cells(text, strlen(text));
}

static int blanks_after(const char *text, int columns)
{
    return width_of(text) < columns ? columns - width_of(text) : 0;
}

static void put_label(const table *t, int indent, const char *label)
{
    const int room = t->label_columns - indent;
    sim_text text = {0};
    put_label_text(t, label, &text);
    sim_text_format(t->out, "%*s%s%*s", indent, "", text.at, blanks_after(text.at, room), "");
    if (width_of(text.at) > room)
        sim_text_format(t->out, "\n%*s", t->label_columns, "");
    sim_text_free(&text);
}

static void choose_widths(table *t)
{
    for (measure_key key = {0}; measure_key_next(t->m, &key);) {
        sim_text name = {0};
        measure_key_put(key, &name);
        if (width_of(name.at) > t->name_columns)
            t->name_columns = width_of(name.at);
        sim_text_free(&name);
    }
    t->label_columns = t->m->series_n > 1 ? NAME_COLUMNS : t->name_columns;
    const measure_series *end = t->m->series + t->m->series_n;
    for (const measure_series *s = t->m->series; s < end; s++) {
        t->shortens_labels |= width_of(s->label) + INDENT > LABEL_COLUMNS_MAX;
        if (s->runs > t->runs)
            t->runs = s->runs;
    }
    if (t->m->series_n <= 1)
        return;
    /* A label that is wider than LABEL_COLUMNS_MAX gets its own line, and does not count. */
    for (const measure_series *s = t->m->series; s < end; s++) {
        sim_text text = {0};
        put_label_text(t, s->label, &text);
        const int columns = width_of(text.at) + INDENT;
        if (columns > t->label_columns && columns <= LABEL_COLUMNS_MAX)
            t->label_columns = columns;
        sim_text_free(&text);
    }
}

/* The end of a row of several seeds: "17  2 failed, 3 incomplete". */
static void put_worst_seed(sim_text *out, const measure_sample *sample,
                           const measure_series *series)
{
    const uint64_t failed = series->failed;
    const size_t incomplete = sample->all_n - sample->complete_n;
    if (sample->has_worst)
        sim_text_format(out, "  %10" PRIu64, sample->worst_seed);
    else
        sim_text_format(out, "  %10s", "-");
    if (failed)
        sim_text_format(out, "  %" PRIu64 " failed", failed);
    if (incomplete && incomplete != failed)
        sim_text_format(out, "%s%zu incomplete", failed ? ", " : "  ", incomplete);
    if (sample->all_n < series->runs)
        sim_text_format(out, "%s%" PRIu64 " without a value",
                        failed || incomplete ? ", " : "  ", series->runs - sample->all_n);
}

static void put_figures(table *t, const measure_sample *sample, sim_measure_kind kind,
                        const measure_series *series)
{
    for (measure_statistic statistic = 0; statistic < MEASURE_STATISTICS; statistic++) {
        if (!has_column(t, statistic))
            continue;
        sim_text cell = {0};
        measure_put_statistic(sample, kind, statistic, &cell);
        sim_text_format(t->out, " %*s", CELL_COLUMNS - 1, cell.at);
        sim_text_free(&cell);
    }
    t->has_incomplete |= sample->complete_n < sample->all_n;
    if (t->runs > 1)
        put_worst_seed(t->out, sample, series);
    sim_text_char(t->out, '\n');
}

/* Writes the rows of one measure, and with several seeds, adds to `commands` the one that
 * replays a worst run. Of the series whose worst seed is known, the highest value wins. */
static void put_measure(table *t, measure_key key, sim_text *commands)
{
    const measurement *m = t->m;
    const measure_series *worst = NULL;
    uint64_t worst_value = 0;
    uint64_t worst_seed = 0;
    sim_text name = {0};
    measure_key_put(key, &name);
    t->has_medians |=
        key.kind == SIM_MEASURE_WRITE_LATENCY || key.kind == SIM_MEASURE_READ_LATENCY;
    if (m->series_n > 1)
        sim_text_format(t->out, "%s\n", name.at);
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        measure_sample sample = measure_sample_of(s, key);
        put_label(t, m->series_n > 1 ? INDENT : 0, m->series_n > 1 ? s->label : name.at);
        put_figures(t, &sample, key.kind, s);
        if (sample.has_worst && (!worst || sample.all[sample.all_n - 1] > worst_value)) {
            worst = s;
            worst_value = sample.all[sample.all_n - 1];
            worst_seed = sample.worst_seed;
        }
        measure_sample_free(&sample);
    }
    if (t->runs > 1 && worst && worst->command)
        sim_text_format(commands, "  %s%*s  %s --seed %" PRIu64 "\n", name.at,
                        blanks_after(name.at, t->name_columns), "", worst->command, worst_seed);
    sim_text_free(&name);
}

void measurement_table(const measurement *m, sim_text *out)
{
    static const char *const heads[MEASURE_STATISTICS] = {"median", "mean", "p99", "max"};
    table t = {.m = m, .name_columns = NAME_COLUMNS, .out = out};
    choose_widths(&t);
    sim_text_format(out, "%s (%" PRIu64 " seed%s)\n", m->title, t.runs, sim_plural(t.runs));
    if (!measure_key_next(m, &(measure_key){0})) {
        sim_text_put(out, "Nothing was measured. A run must get past any `prepare` sections, "
                          "and must repeat.\n");
        return;
    }
    put_label(&t, 0, "");
    for (measure_statistic statistic = 0; statistic < MEASURE_STATISTICS; statistic++)
        if (has_column(&t, statistic))
            sim_text_format(out, "%*s", CELL_COLUMNS, t.runs > 1 ? heads[statistic] : "value");
    sim_text_put(out, t.runs > 1 ? "  worst seed\n" : "\n");
    sim_text commands = {0};
    for (measure_key key = {0}; measure_key_next(m, &key);)
        put_measure(&t, key, &commands);
    if (t.has_medians)
        sim_text_put(out, "A latency is the median of one run's successful requests.\n");
    measure_put_circumstances(m, out);
    if (t.has_incomplete)
        sim_text_put(
            out,
            "A run that ended too early counts as the worst. A number that depends on it is\n"
            "a lower bound ('>'), or unknown.\n");
    if (commands.len)
        sim_text_format(out, "To replay the worst seed:\n%s", commands.at);
    sim_text_free(&commands);
}
