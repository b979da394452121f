/* wasm_measures.h - `wavetank run --measure --seeds 1..N` for the playground, one seed at a
 * time.
 *
 * A worker makes one measurement and then ends, so nothing here is freed. */
#ifndef TOOLS_PAGE_WASM_MEASURES_H
#define TOOLS_PAGE_WASM_MEASURES_H
#include "scenarios/lang/scenario.h"

/* Runs every combination with the next seed.  Each call gets the same text and overrides.
 * False: the scenario has mistakes. */
bool wasm_measure_seed(const char *path, const char *text, size_t len, scenario_overrides over);
/* Appends the table, or the plot without its style, of the seeds so far. */
void wasm_measures_put(bool as_plot, sim_text *out);

#endif
