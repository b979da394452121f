/* each_seed.h - `wavetank run --seeds A..B`: judges a scenario with each seed of a range.
 *
 * The range is cut into slices, which the workers of jobs.c run without recording anything. The
 * parent merges their judgments.  Then one seed runs in the ordinary way, for its trace and its
 * report.  A hosted engine gets a new worker for each slice, and the slices depend only on the
 * range, so even an engine that keeps state gives the same result with any number of jobs. */
#ifndef TOOLS_RUN_EACH_SEED_H
#define TOOLS_RUN_EACH_SEED_H
#include "tools/wavetank/run/jobs.h"

typedef struct seed_slice {
    uint64_t first, n;
} seed_slice;

/* What the parent knows about one scenario.  Zero is empty. */
typedef struct seed_tally {
    run_judgment judgment;
    sim_text measures; /* as in run_result */
    uint64_t given;    /* how many seeds were given out */
    bool is_given_out;
    struct seed_failure *failures; /* those with the lowest seeds, ascending */
    size_t failures_n, capacity;
} seed_tally;

seed_slice seed_tally_next_slice(seed_tally *tally, const run_settings *s);
/* In a worker: replies once or several times. */
void seed_slice_run(const run_settings *s, const load_name *name, seed_slice slice);
/* Adds such a reply, and removes its seeds from the start of `rest`. */
void seed_tally_add(seed_tally *tally, seed_slice *rest, const pool_message *reply);
/* The same if the engine has ended the worker, which fails the first seed of `rest`. */
void seed_tally_add_loss(seed_tally *tally, seed_slice *rest, const char *why);
/* Turns the result of the ordinary run into that of the range, and frees the tally. */
void seed_tally_finish(seed_tally *tally, const load_name *name, run_result *shown);
/* Only changes the verdict and the report, so it can be called before that. */
void seed_tally_judge(seed_tally *tally, const load_name *name, run_result *shown);

#endif
