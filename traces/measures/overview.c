/* overview.c - many scenarios or combinations as one table of results and outages. */
#include "traces/measures/statistics.h"

#include <inttypes.h>

enum { SHAPE_ROWS_MAX = 12 };
enum { NAME, ENGINE, RESULT, MEDIAN, WORST, SEED, COLUMNS };

typedef struct row {
    const measure_series *series; /* NULL for the head of the table */
    const measure_sample *outages;
    const char *load; /* NULL: all loads together */
} row;

static void put_cell(row r, int column, sim_text *out)
{
    static const char *const heads[COLUMNS] = {"scenario",      "engine", "result",
                                               "median outage", "worst",  "worst seed"};
    if (!r.series)
        sim_text_put(out, heads[column]);
    else if (r.load && column <= RESULT)
        sim_text_format(out, "%s%s", column == NAME ? "  load " : "",
                        column == NAME ? r.load : "");
    else if (column <= ENGINE)
        sim_text_put(out, column == NAME ? r.series->run : r.series->engine);
    else if (column == RESULT && r.series->failed && r.series->runs > 1)
        sim_text_format(out, "%" PRIu64 " of %" PRIu64 " failed", r.series->failed,
                        r.series->runs);
    else if (column == RESULT)
        sim_text_put(out, r.series->result);
    else if (column != SEED)
        measure_put_statistic(r.outages, SIM_MEASURE_OUTAGE,
                              column == MEDIAN ? MEASURE_MEDIAN : MEASURE_MAXIMUM, out);
    else if (r.outages->has_worst)
        sim_text_u64(out, r.outages->worst_seed);
    else
        sim_text_char(out, '-');
}

/* Without `out`, it only widens the columns. */
static void put_row(row r, int widths[COLUMNS], sim_text *out)
{
    for (int column = 0; column < COLUMNS; column++) {
        sim_text cell = {0};
        put_cell(r, column, &cell);
        const int blanks = widths[column] - (int)sim_text_cells(cell.at, cell.len);
        if (out)
            sim_text_format(out, "%*s%s%*s%s", column > RESULT ? blanks : 0, "", cell.at,
                            column > RESULT ? 0 : blanks, "", column == SEED ? "" : "  ");
        else if (blanks < 0)
            widths[column] -= blanks;
        sim_text_free(&cell);
    }
    if (out && r.series && !r.load && r.series->violation)
        sim_text_format(out, "  %s", r.series->violation);
    if (out)
        sim_text_char(out, '\n');
}

/* Moves to the outage of the series' next named load.  Start with that of all loads. */
static bool next_load(const measure_series *series, measure_key *key)
{
    measure_series copy = *series;
    return measure_key_next(&(measurement){.series = &copy, .series_n = 1}, key) &&
           key->kind == SIM_MEASURE_OUTAGE;
}

static void put_rows(const measure_outage *o, size_t loads_min, int widths[COLUMNS],
                     sim_text *out)
{
    const measure_key all_loads = {.kind = SIM_MEASURE_OUTAGE};
    size_t loads = 0;
    put_row((row){o->series, &o->sample, NULL}, widths, out);
    for (measure_key key = all_loads; next_load(o->series, &key);)
        loads++;
    for (measure_key key = all_loads; loads >= loads_min && next_load(o->series, &key);) {
        measure_sample outages = measure_sample_of(o->series, key);
        put_row((row){o->series, &outages, key.client}, widths, out);
        measure_sample_free(&outages);
    }
}

/* loads_min: a series with fewer named loads gets no rows for them. */
static void put_table(const measurement *m, bool only_worst, size_t loads_min, sim_text *out)
{
    measure_outage *all = measure_outages_new(m, only_worst);
    const size_t n = only_worst && m->series_n > SHAPE_ROWS_MAX ? SHAPE_ROWS_MAX : m->series_n;
    int widths[COLUMNS] = {0};
    for (int prints = 0; prints < 2; prints++) {
        put_row((row){0}, widths, prints ? out : NULL);
        for (size_t i = 0; i < n; i++)
            put_rows(&all[i], loads_min, widths, prints ? out : NULL);
    }
    if (n < m->series_n)
        sim_text_format(out, "These are the worst %zu of %zu combinations.\n", n, m->series_n);
    measure_put_circumstances(m, out);
    const measure_outage *worst = NULL;
    bool has_bound = false;
    for (const measure_outage *o = all; o < all + n; o++) {
        worst = o->sample.has_worst && (!worst || o->worst > worst->worst) ? o : worst;
        has_bound |= o->is_incomplete && o->worst;
    }
    if (has_bound)
        sim_text_put(out, "'>' marks a lower bound, because the run ended too early.\n");
    if (!worst)
        sim_text_put(
            out,
            "No outage was measured. That needs a `load` outside the `prepare` sections.\n");
    else if (worst->series->command)
        sim_text_format(out, "To replay the longest outage:\n  %s --seed %" PRIu64 "\n",
                        worst->series->command, worst->sample.worst_seed);
    measure_outages_free(m, all);
}

void measurement_overview(const measurement *m, sim_text *out)
{
    put_table(m, false, 1, out);
}

void measurement_sweep_table(const measurement *m, sim_text *out)
{
    sim_text_format(out, "%s\n", m->title);
    put_table(m, measure_has_shapes(m), 2, out);
}
