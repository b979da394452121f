/* measure.h - `wavetank run --measure`: runs each scenario on each engine, and shows the
 * measures. */
#ifndef TOOLS_RUN_MEASURE_H
#define TOOLS_RUN_MEASURE_H
#include "tools/wavetank/run/jobs.h"

enum { MEASURE_SEEDS_MAX = 1000000 }; /* every value is kept in memory */

typedef struct measure_engine {
    const sim_engine *engine;
    const char *label;  /* its name, or its argument if another engine has that name too */
    const char *option; /* as in run_settings.foreign */
} measure_engine;

/* One entry of the list of scenarios. */
typedef struct measure_row {
    const measure_engine *engine;
    const char *run;         /* its name with the combination, but without the engine */
    const char *combination; /* or "" */
    const char *title;
    scenario_variable variable;
    uint32_t nodes;
} measure_row;

typedef struct measure_plan {
    measure_engine engines[CMD_GIVEN_MAX];
    uint32_t engines_n;
    measure_row *rows;
    bool wants_png, is_verbose;
    bool has_overview; /* several files share one table */
    sim_arena arena;
} measure_plan;

/* Loads the engines of --engine, which may share a name.  Returns an exit code. */
int measure_load_engines(measure_plan *plan, const cmd_args *args, int option);
/* After that: mixes its only engine with the build of --against, unless `old` is NULL. */
int measure_mix_engine(measure_plan *plan, const char *old);
/* Repeats each entry for each engine, unless its scenario names one, and makes the rows. */
void measure_expand(measure_plan *plan, load_list *list);
/* After that: refuses one of several engines if no row has it.  Returns the exit code. */
int measure_refuse_unused(const measure_plan *plan, size_t rows_n);
/* Prints the tables, and writes the CSV file and the plot of each file of the list. */
int measure_report(const run_settings *s, const run_result *results, FILE *tables);

#endif
