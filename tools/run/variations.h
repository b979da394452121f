/* variations.h - `wavetank run --seeds` and `--every-order`: many runs of each scenario.
 *
 * Both look for a failing variation without recording anything.  Then they run that one in the
 * ordinary way, for its trace and its report. */
#ifndef TOOLS_RUN_VARIATIONS_H
#define TOOLS_RUN_VARIATIONS_H
#include "scenarios/search/orders/every_order.h"
#include "tools/run/jobs.h"

typedef struct run_variations {
    bool has_seeds; /* see each_seed.h */
    uint64_t first_seed, last_seed;
    orders_options orders; /* the faults and the limits */
    const char *found;     /* the folder for failing orders */
} run_variations;

/* The value for run_settings.vary. */
run_loaded_fn run_each_order;

#endif
