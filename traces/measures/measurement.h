/* measurement.h - the measures of one scenario over many seeds, as a table, a CSV file and a
 * plot.
 *
 * A series is one combination of `with` on one engine.  The caller owns all memory. */
#ifndef TRACES_MEASURES_MEASUREMENT_H
#define TRACES_MEASURES_MEASUREMENT_H
#include "sim/measures.h"
#include "traces/picture/picture.h"

typedef struct measure_series {
    const char *run, *engine; /* "cut@cluster=5", "etcd" */
    const char *label;        /* what tells it from the others; may be "" if it is alone */
    const char *command;      /* that runs it, without --seed; or NULL */
    uint64_t runs, failed;    /* without those that were not applicable */
    sim_measure_value *values;
    size_t values_n;
    const char *trace_path; /* of its only run; else NULL */
    const char *trace_name; /* of the files that are made of it */
    const char *result;     /* for the overview: "passed", "not applicable" */
    const char *violation;  /* "linearizable is violated", if it is in some run; else NULL */
    /* The main variable of `with`, as it stands in the label: "length=3s" and "3s"; or NULL. */
    const char *variable, *value;
    uint32_t nodes;
    const char *sites; /* "east west", if the value is a shape between them; else NULL */
} measure_series;

typedef struct measurement {
    const char *title; /* without a combination */
    measure_series *series;
    size_t series_n;
} measurement;

/* Call this first.  It sorts the values by measure, and then by seed. */
void measurement_sort(const measurement *m);
void measurement_table(const measurement *m, sim_text *out);
/* One row for each series, with its result and outage, and one for each of its named loads.
 * They may be of different scenarios. */
void measurement_overview(const measurement *m, sim_text *out);
/* The same for one scenario with a variable.  Of many shapes, it has only the worst.  A
 * sole named load gets no row of its own. */
void measurement_sweep_table(const measurement *m, sim_text *out);
/* Appends the last lines of these tables: whose timers ran, and how many runs have failed. */
void measure_put_circumstances(const measurement *m, sim_text *out);
[[nodiscard]] bool measurement_csv(const measurement *m, trace_sink sink);
/* Draws the cumulative distribution of each duration, and of each count if the series differ in
 * their engines.  Of the options, the medium, the theme and `bare` apply.  Appends nothing if
 * no such measure applies.  If a variable has shapes or numbers, it draws their outages
 * instead. */
void measurement_plot(const measurement *m, const trace_picture_options *options,
                      sim_text *svg);
/* Appends "326ms" or "940", rounded to three digits.  A count is given in hundredths. */
void measure_put_value(sim_measure_kind kind, uint64_t value, sim_text *out);

#endif
