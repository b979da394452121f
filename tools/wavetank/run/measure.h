/* measure.h - `wavetank run --measure`: shows the measures of each scenario on each engine. */
#ifndef TOOLS_RUN_MEASURE_H
#define TOOLS_RUN_MEASURE_H
#include "tools/wavetank/run/matrix.h"

enum { MEASURE_SEEDS_MAX = 1000000 }; /* every value is kept in memory */

typedef struct measure_plan {
    matrix *matrix;
    bool wants_png, is_verbose;
    bool has_overview; /* several files share one table */
} measure_plan;

/* The value of has_overview, after matrix_expand(). */
bool measure_needs_overview(const measure_plan *plan, size_t rows_n);
/* Prints the tables, and writes the CSV file and the plot of each file of the list. */
int measure_report(const run_settings *s, const run_result *results, FILE *tables);

#endif
