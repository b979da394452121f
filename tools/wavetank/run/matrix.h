/* matrix.h - says on which engine, and with which settings, each entry of `wavetank run` runs.
 *
 * With `--engine etcd --engine hashicorp`, the entry `cut` becomes `cut@etcd` and
 * `cut@hashicorp`, unless its scenario names one of them.  Without --engine, a trace runs on
 * the engine that has made it. */
#ifndef TOOLS_RUN_MATRIX_H
#define TOOLS_RUN_MATRIX_H
#include "tools/wavetank/load/given_engines.h"
#include "tools/wavetank/run/jobs.h"

/* One entry of the list of scenarios. */
typedef struct matrix_row {
    const given_engine *engine;
    const char *run;         /* its name with the combination, but without the engine */
    const char *combination; /* or "" */
    const char *title;
    scenario_variable variable;
    uint32_t nodes;
    const scenario_overrides *over; /* of a trace, with those of the command line; or NULL */
} matrix_row;

typedef struct matrix {
    given_engines *engines;
    bool changes_runs; /* a trace's run can come out differently because of the options */
    bool is_compared;  /* --measure: the engines of one combination stand side by side */
    matrix_row *rows;  /* in the order of the expanded list */
    bool has_mistakes; /* a scenario could not be read, so its engines are unknown */
    sim_arena arena;
} matrix;

/* Repeats each entry for each of its engines, and gives it a row.  A trace whose engine is
 * missing becomes a refusal of the list. */
void matrix_expand(matrix *m, const scenario_overrides *over, load_list *list);
/* After that: refuses one of several engines if all scenarios name others. */
void matrix_refuse_unused(const matrix *m, load_list *list);
/* After the runs: refuses one of several engines if none of its scenarios was applicable. */
void matrix_refuse_unjudged(const matrix *m, load_list *list, const run_result *results);

#endif
