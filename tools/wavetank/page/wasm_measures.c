/* wasm_measures.c - see wasm_measures.h. */
#include "tools/wavetank/page/wasm_measures.h"
#include "scenarios/lang/roles.h"
#include "scenarios/run/judgment.h"
#include "sim/base/memory.h"
#include "traces/measures/measurement.h"

#include <string.h>

static measure_series series[SCENARIO_COMBINATIONS_MAX];
static size_t capacities[SCENARIO_COMBINATIONS_MAX];
static scenario *combinations[SCENARIO_COMBINATIONS_MAX];
static measurement all = {.series = series};
static scenario_diagnostics mistakes;
static uint64_t seed;

static void parse(const char *path, const char *text, size_t len,
                  const scenario_overrides *over)
{
    const scenario *s = scenario_parse(path, text, len, NULL, NULL, &mistakes);
    const uint32_t n = scenario_combinations_n(s);
    all.title = scenario_title(s);
    for (uint32_t i = 0; !mistakes.errors && (i < n || !i); i++) {
        sim_text name = sim_text_of("");
        if (n)
            scenario_combination_name(s, i, over, &name);
        bool is_new = true; /* an override can make two combinations the same */
        for (size_t k = 0; k < all.series_n; k++)
            is_new &= strcmp(series[k].label, name.at) != 0;
        if (!is_new)
            continue;
        combinations[all.series_n] =
            scenario_parse_combination(path, name.at, text, len, NULL, NULL, &mistakes);
        const scenario *added = combinations[all.series_n];
        const scenario_variable v = scenario_main_variable(added);
        series[all.series_n++] = (measure_series){.run = name.at,
                                                  .engine = "native",
                                                  .label = name.at,
                                                  .variable = v.label,
                                                  .value = v.value,
                                                  .sites = v.sites,
                                                  .nodes = scenario_config(added)->nodes};
    }
}

bool wasm_measure_seed(const char *path, const char *text, size_t len, scenario_overrides over)
{
    over.seed = &seed;
    over.measures = true;
    if (!seed++)
        parse(path, text, len, &over);
    for (size_t i = 0; i < all.series_n && !mistakes.errors; i++) {
        measure_series *s = &series[i];
        scenario_outcome outcome;
        sim *cluster = scenario_cluster(combinations[i], &over, &mistakes);
        if (!cluster)
            break;
        scenario_run_with(combinations[i], cluster, &over, NULL, &outcome);
        const run_ending ending = run_ending_of(&outcome);
        s->runs += ending >= RUN_END_PASSED;
        s->failed += ending > RUN_END_PASSED;
        s->result = s->failed ? "failed" : s->runs ? "passed" : "not applicable";
        for (size_t k = 0; ending >= RUN_END_PASSED && k < outcome.measured->n; k++)
            SIM_APPEND(s->values, s->values_n, capacities[i], outcome.measured->at[k]);
        scenario_outcome_free(&outcome);
        sim_free(cluster);
    }
    return !mistakes.errors && !scenario_uses_builds(combinations[0]);
}

void wasm_measures_put(bool as_plot, sim_text *out)
{
    measurement_sort(&all);
    if (as_plot)
        measurement_plot(&all, &(trace_picture_options){.bare = true}, out);
    else if (all.series_n > 1 && series->variable)
        measurement_sweep_table(&all, out);
    else
        measurement_table(&all, out);
}
