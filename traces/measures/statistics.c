/* statistics.c - the median, mean, p99 and maximum of one measure over the runs of a series.
 *
 * A run that has ended too early is *incomplete*: its value is only a lower bound, or it has
 * failed without one.  It ranks above all complete runs.  So of 1s, 2s and >3s, the median is
 * 2s, and the maximum >3s.  Durations are in microseconds, and counts in hundredths, so that
 * their mean has decimals. */
#include "traces/measures/statistics.h"
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "sim/shapes.h"
#include "traces/picture/words.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { HUNDREDTHS = 100 }; /* in a count of one */

measure_key measure_key_of(const sim_measure_value *v)
{
    return (measure_key){(sim_measure_kind)v->kind, v->line, v->client};
}

static int compare_keys(measure_key a, measure_key b)
{
    if (a.kind != b.kind)
        return a.kind < b.kind ? -1 : 1;
    if (a.line != b.line)
        return a.line < b.line ? -1 : 1;
    const bool a_is_named = a.client && *a.client;
    const bool b_is_named = b.client && *b.client;
    return a_is_named && b_is_named ? strcmp(a.client, b.client) : a_is_named - b_is_named;
}

static int compare_values(const void *one, const void *other)
{
    const sim_measure_value *a = one;
    const sim_measure_value *b = other;
    const int order = compare_keys(measure_key_of(a), measure_key_of(b));
    return order ? order : sim_order_of_u64(&a->seed, &b->seed);
}

void measurement_sort(const measurement *m)
{
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++)
        SIM_SORT(s->values, s->values_n, compare_values);
}

/* Where the values of this measure begin, or end. */
static size_t position_of(const measure_series *s, measure_key key, bool is_end)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, s->values_n,
                    compare_keys(measure_key_of(&s->values[low]), key) < (is_end ? 1 : 0));
    return low;
}

bool measure_key_next(const measurement *m, measure_key *key)
{
    const measure_key previous = *key;
    key->kind = SIM_MEASURE_COUNT;
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        const size_t i = position_of(s, previous, /*is_end=*/true);
        if (i < s->values_n && compare_keys(measure_key_of(&s->values[i]), *key) < 0)
            *key = measure_key_of(&s->values[i]);
    }
    return key->kind != SIM_MEASURE_COUNT;
}

void measure_key_put(measure_key key, sim_text *out)
{
    sim_text_put(out, sim_measure_table[key.kind].name);
    if (key.client && *key.client)
        sim_text_format(out, ":%s", key.client);
    if (!key.line)
        return;
    sim_text_char(out, ':');
    sim_text_u64(out, key.line);
}

static bool is_worse(const sim_measure_value *a, const sim_measure_value *b)
{
    if (a->is_lower_bound != b->is_lower_bound)
        return a->is_lower_bound;
    return a->value > b->value;
}

measure_sample measure_sample_of(const measure_series *series, measure_key key)
{
    const size_t first = position_of(series, key, /*is_end=*/false);
    const size_t end = position_of(series, key, /*is_end=*/true);
    assert(end - first <= series->runs);
    const uint64_t scale = sim_measure_table[key.kind].is_duration ? 1 : HUNDREDTHS;
    const size_t bytes = ((size_t)series->runs + 1) * sizeof(uint64_t);
    measure_sample s = {.complete = sim_alloc(bytes), .all = sim_alloc(bytes)};
    size_t failed_without_value = (size_t)series->failed;
    const sim_measure_value *worst = NULL;
    for (size_t i = first; i < end; i++) {
        const sim_measure_value *v = &series->values[i];
        s.all[s.all_n++] = v->value * scale;
        if (!v->is_lower_bound)
            s.complete[s.complete_n++] = v->value * scale;
        if (v->has_failed)
            failed_without_value--;
        if (!worst || is_worse(v, worst))
            worst = v;
    }
    if (worst) {
        s.worst_seed = worst->seed;
        /* A failed run without a value is worse than any complete one. Its seed is unknown. */
        s.has_worst = worst->is_lower_bound || !failed_without_value;
    }
    /* Each of these runs has the lower bound 0, as sim_alloc() has left its place. */
    s.all_n += failed_without_value;
    assert(s.all_n <= series->runs);
    qsort(s.complete, s.complete_n, sizeof *s.complete, sim_order_of_u64);
    if (s.complete_n == s.all_n)
        memcpy(s.all, s.complete, bytes);
    else
        qsort(s.all, s.all_n, sizeof *s.all, sim_order_of_u64);
    return s;
}

void measure_sample_free(measure_sample *sample)
{
    free(sample->complete);
    free(sample->all);
}

/* How many of the lowest values a statistic depends on. */
static size_t values_needed(measure_statistic statistic, size_t n)
{
    if (statistic == MEASURE_MEDIAN)
        return (n / 2) + 1;
    return statistic == MEASURE_P99 ? n - (n / 100) : n;
}

static uint64_t statistic_of(measure_statistic statistic, const uint64_t *sorted, size_t n)
{
    assert(n);
    if (statistic == MEASURE_MEDIAN)
        return (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
    if (statistic != MEASURE_MEAN)
        return sorted[values_needed(statistic, n) - 1];
    uint64_t whole = 0;
    uint64_t rest = n / 2;           /* so that the mean is rounded to the nearest */
    for (size_t i = 0; i < n; i++) { /* the sum itself could overflow */
        whole += sorted[i] / n;
        rest += sorted[i] % n;
    }
    return whole + (rest / n);
}

static void put_rounded(sim_measure_kind kind, uint64_t value, bool rounds_down, sim_text *out)
{
    const bool is_duration = sim_measure_table[kind].is_duration;
    if (is_duration || value < UINT64_C(1000) * HUNDREDTHS)
        value = words_three_digits(value, rounds_down);
    else /* a count of 1000 or more keeps all its whole digits */
        value = (value + (rounds_down ? 0 : HUNDREDTHS / 2)) / HUNDREDTHS * HUNDREDTHS;
    if (is_duration)
        sim_text_us(out, value);
    else
        sim_text_decimal(out, value, HUNDREDTHS);
}

void measure_put_value(sim_measure_kind kind, uint64_t value, sim_text *out)
{
    put_rounded(kind, value, /*rounds_down=*/false, out);
}

/* An incomplete run ranks above all others.  If the figure then depends on it, only a bound is
 * known, and that is shown unless it looks better than the complete runs do. */
void measure_put_statistic(const measure_sample *sample, sim_measure_kind kind,
                           measure_statistic statistic, sim_text *out)
{
    const size_t n = sample->all_n;
    const size_t known = sample->complete_n;
    if (!n || (statistic == MEASURE_P99 && n < MEASURE_P99_RUNS)) {
        sim_text_char(out, '-');
        return;
    }
    if (values_needed(statistic, n) <= known) {
        measure_put_value(kind, statistic_of(statistic, sample->complete, n), out);
        return;
    }
    const uint64_t bound = statistic_of(statistic, sample->all, n);
    if (!bound || (known && bound < statistic_of(statistic, sample->complete, known))) {
        sim_text_put(out, "unknown");
        return;
    }
    sim_text_char(out, '>');
    put_rounded(kind, bound, /*rounds_down=*/true, out);
}

/* ---- outages ---- */

/* A failure is worse than any outage.  Equal figures keep their order, the simplest first. */
static int by_harm(const void *one, const void *other)
{
    const measure_outage *a = one;
    const measure_outage *b = other;
    if (!a->series->failed != !b->series->failed)
        return a->series->failed ? -1 : 1;
    const uint64_t us[] = {words_three_digits(a->worst, a->is_incomplete),
                           words_three_digits(b->worst, b->is_incomplete)};
    return us[0] != us[1] ? sim_order_of_u64(&us[1], &us[0])
                          : (a->series > b->series) - (a->series < b->series);
}

measure_outage *measure_outages_new(const measurement *m, bool worst_first)
{
    measure_outage *all = sim_alloc((m->series_n + 1) * sizeof *all);
    for (size_t i = 0; i < m->series_n; i++) {
        const measure_sample s =
            measure_sample_of(&m->series[i], (measure_key){.kind = SIM_MEASURE_OUTAGE});
        all[i] = (measure_outage){&m->series[i], s, .is_incomplete = s.complete_n < s.all_n};
        all[i].median = s.all_n ? statistic_of(MEASURE_MEDIAN, s.all, s.all_n) : 0;
        all[i].worst = s.all_n ? s.all[s.all_n - 1] : 0;
    }
    if (worst_first)
        qsort(all, m->series_n, sizeof *all, by_harm);
    return all;
}

void measure_outages_free(const measurement *m, measure_outage *all)
{
    for (size_t i = 0; i < m->series_n; i++)
        measure_sample_free(&all[i].sample);
    free(all);
}

/* Whether there are several series, and each has a shape of the network that can be drawn. */
bool measure_has_shapes(const measurement *m)
{
    for (size_t i = 0; i < m->series_n; i++) {
        const measure_series *s = &m->series[i];
        const sim_shape shape = s->value ? sim_shape_named(s->value) : 0;
        const bool can_be_drawn = shape & SIM_SHAPE_OF_SITES ? s->sites && m->series->sites
                                                             : s->nodes <= SIM_SHAPE_NODES_MAX;
        if (!shape || !can_be_drawn)
            return false;
    }
    return m->series_n > 1;
}
