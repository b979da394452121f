/* statistics.h - the distribution of one measure in one series, with its incomplete runs.
 *
 * A run is incomplete if its value is only a lower bound, or if it has failed without a value.
 * Such a run never improves a figure.  If ten runs wait 2 s, and ten others crash at once, the
 * mean is neither 1 s nor "more than 1 s", but unknown. */
#ifndef TRACES_MEASURES_STATISTICS_H
#define TRACES_MEASURES_STATISTICS_H
#include "traces/measures/measurement.h"

typedef struct measure_key {
    sim_measure_kind kind;
    uint32_t line;
    const char *client; /* NULL or "": all loads */
} measure_key;

measure_key measure_key_of(const sim_measure_value *v); /* it points into the value */
/* Moves to the next measure that some series has.  Start with zero.  False: there is none. */
bool measure_key_next(const measurement *m, measure_key *key);
void measure_key_put(measure_key key, sim_text *out); /* "await:8", "outage:alice" */

typedef struct measure_sample {
    uint64_t *complete, *all; /* ascending; counts are in hundredths; a missing value is 0 */
    size_t complete_n, all_n;
    uint64_t worst_seed;
    bool has_worst; /* else the worst run has failed before it had a value */
} measure_sample;

measure_sample measure_sample_of(const measure_series *series, measure_key key);
void measure_sample_free(measure_sample *sample);

typedef enum measure_statistic {
    MEASURE_MEDIAN,
    MEASURE_MEAN,
    MEASURE_P99,
    MEASURE_MAXIMUM,
    MEASURE_STATISTICS
} measure_statistic;
enum { MEASURE_P99_RUNS = 100 }; /* with fewer, it would only be the maximum */

/* Appends "326ms", ">2s" for a lower bound, "unknown", or "-" if there are too few runs. */
void measure_put_statistic(const measure_sample *sample, sim_measure_kind kind,
                           measure_statistic statistic, sim_text *out);

/* The outages of one series. */
typedef struct measure_outage {
    const measure_series *series;
    measure_sample sample;
    uint64_t median, worst; /* perhaps lower bounds */
    bool is_incomplete;     /* some run is */
} measure_outage;

/* One for each series, in their order or else the worst first. */
measure_outage *measure_outages_new(const measurement *m, bool worst_first);
void measure_outages_free(const measurement *m, measure_outage *all);
bool measure_has_shapes(const measurement *m);

#endif
