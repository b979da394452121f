/* overview.c - many scenarios or combinations as one table of results and outages. */
#include "traces/measures/statistics.h"

#include <inttypes.h>

enum { SHAPE_ROWS_MAX = 12 };
enum { NAME, ENGINE, RESULT, MEDIAN, WORST, SEED, COLUMNS };

/* o: NULL for the head of the table. */
static void put_cell(const measure_outage *o, int column, sim_text *out)
{
    static const char *const heads[COLUMNS] = {"scenario",      "engine", "result",
                                               "median outage", "worst",  "worst seed"};
    if (!o)
        sim_text_put(out, heads[column]);
    else if (column <= ENGINE)
        sim_text_put(out, column == NAME ? o->series->run : o->series->engine);
    else if (column == RESULT && o->series->failed && o->series->runs > 1)
        sim_text_format(out, "%" PRIu64 " of %" PRIu64 " failed", o->series->failed,
                        o->series->runs);
    else if (column == RESULT)
        sim_text_put(out, o->series->result);
    else if (column != SEED)
        measure_put_statistic(&o->sample, SIM_MEASURE_OUTAGE,
                              column == MEDIAN ? MEASURE_MEDIAN : MEASURE_MAXIMUM, out);
    else if (o->sample.has_worst)
        sim_text_u64(out, o->sample.worst_seed);
    else
        sim_text_char(out, '-');
}

/* Without `out`, it only widens the columns. */
static void put_row(const measure_outage *o, int widths[COLUMNS], sim_text *out)
{
    for (int column = 0; column < COLUMNS; column++) {
        sim_text cell = {0};
        put_cell(o, column, &cell);
        const int blanks = widths[column] - (int)sim_text_columns(cell.at, cell.len);
        if (out)
            sim_text_format(out, "%*s%s%*s%s", column > RESULT ? blanks : 0, "", cell.at,
                            column > RESULT ? 0 : blanks, "", column == SEED ? "\n" : "  ");
        else if (blanks < 0)
            widths[column] -= blanks;
        sim_text_free(&cell);
    }
}

static void put_table(const measurement *m, bool only_worst, sim_text *out)
{
    measure_outage *all = measure_outages_new(m, only_worst);
    const size_t n = only_worst && m->series_n > SHAPE_ROWS_MAX ? SHAPE_ROWS_MAX : m->series_n;
    int widths[COLUMNS] = {0};
    for (int prints = 0; prints < 2; prints++)
        for (size_t i = 0; i <= n; i++)
            put_row(i ? &all[i - 1] : NULL, widths, prints ? out : NULL);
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
    put_table(m, false, out);
}

void measurement_sweep_table(const measurement *m, sim_text *out)
{
    sim_text_format(out, "%s\n", m->title);
    put_table(m, measure_has_shapes(m), out);
}
