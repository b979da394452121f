/* sampled_seed.h - plays the random run of a seed, and judges the steps of a sample of the
 * runs.
 *
 * That needs a trace, which costs as much as eight more runs of the built-in Raft.  The sample
 * depends only on the engine and on the value of the seed, so jobs, shards and the start of a
 * range do not affect it. */
#ifndef SCENARIOS_SEARCH_SAMPLED_SEED_H
#define SCENARIOS_SEARCH_SAMPLED_SEED_H
#include "scenarios/search/generate/random_run.h"

/* What the steps of a run that has passed show. */
typedef enum search_steps {
    STEPS_NOT_JUDGED,
    STEPS_KEEP_RULES,
    STEPS_BREAK_RULES, /* but none that fails the run */
} search_steps;

bool search_is_sampled(const search_space *space, uint64_t seed);
/* Like search_run_seed(), but a step that breaks a rule of safety gives VERDICT_VIOLATION.  The
 * witness does not see that.  `steps` may be NULL. */
search_result search_run_sampled_seed(const search_space *space, uint64_t seed,
                                      const sim_observer *observer, search_run *run,
                                      search_steps *steps);

#endif
