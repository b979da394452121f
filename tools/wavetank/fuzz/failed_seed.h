/* failed_seed.h - finds the verdict and the broken rules of a random run that has failed.
 *
 * Each play gets a second look (second_look.h). */
#ifndef TOOLS_FUZZ_FAILED_SEED_H
#define TOOLS_FUZZ_FAILED_SEED_H
#include "scenarios/search/generate/random_run.h"
#include "tools/wavetank/fuzz/known.h"
#include "tools/wavetank/fuzz/second_look.h"

/* A random run that has failed while it was generated. */
typedef struct failed_seed {
    const search_run *run;
    search_result seen; /* how it ended then, for failed_seed_examine(); or VERDICT_INVALID */
    build_side side;
    search_judge_fn *judge;
    search_trial trial;      /* with the run's text */
    const known_list *known; /* NULL: no rules are wanted */
    uint64_t first_seed;     /* of the whole range */
    uint64_t *unexamined;    /* see campaign_totals; NULL: every run is examined */
} failed_seed;

/* Plays it again for its verdict, and notes it if the failure does not repeat.  Otherwise it
 * goes on with the two functions below.  `fuzz` and `conformance` examine every failed seed
 * with this. */
uint64_t failed_seed_examine(const failed_seed *seed, search_verdict *out);
/* Decides whether the run is played again for its rules; see known_examines().  A run that is
 * left out although a second bug could hide in it is counted in `unexamined`. */
bool failed_seed_select(const failed_seed *seed, const search_verdict *failure);
/* Finds the rules that the run breaks.  A known failure gets them, and may then no longer be
 * known.  Returns those of a failure that is not known, for a later search.  They are no part
 * of its report. */
uint64_t failed_seed_find_rules(const failed_seed *seed, search_verdict *failure);

#endif
