/* reduction.h - turns a long script into a few plain lines that meet the same goal.
 *
 *     script_reduction r = {.trial = meets_goal, .seeds_n = 3, .trials_left = 1000, …};
 *     if (script_reduce(&r, &lines))
 *         print(&lines);
 *
 * It removes commands together with the deliveries that they have caused, moves deliveries up
 * to their causes, replaces stretches of them with `settle`, and merges lines into `elect` and
 * `converge`.  The result depends only on the script and on the trials. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_REDUCTION_H
#define SCENARIOS_SEARCH_SCRIPTS_REDUCTION_H
#include "scenarios/search/scripts/script.h"

enum {
    SCRIPT_SEEDS = 3,        /* with which an edit must meet the goal */
    SCRIPT_OTHER_SEEDS = 20, /* with which a result is checked */
};

/* What may follow `settle until` in a stage. */
typedef struct script_condition {
    uint32_t stage;
    const char *text;
} script_condition;

typedef struct script_conditions { /* zero is empty; the owner frees `at` */
    script_condition *at;
    size_t n, capacity;
} script_conditions;

/* Whether the script meets the goal with the seed of this number, from 0.  Without `idle`, each
 * line must be possible.  With it, the trial skips those that are not, and sets their places in
 * that array.  It does the same for the lines after the end of the run. */
typedef bool script_trial_fn(void *self, const script *lines, uint32_t seed, bool *idle);

typedef struct script_reduction {
    script_trial_fn *trial;
    void *self;
    uint32_t seeds_n;
    uint64_t trials_left;
    sim_set nodes; /* of the cluster */
    const script_conditions *conditions;
} script_reduction;

/* False, and the script is unchanged, if it does not meet the goal with each of the seeds. */
bool script_reduce(script_reduction *job, script *lines);

#endif
