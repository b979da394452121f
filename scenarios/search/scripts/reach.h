/* reach.h - finds a few lines with which a scenario's expectations hold, with any seed.
 *
 *     reach_result found;
 *     reach_search(s, &(reach_options){.first_run = 1, .last_run = REACH_RUNS}, &found);
 *     if (found.verdict == REACH_REACHED)
 *         print(&found.lines);
 *     reach_result_free(&found);
 *
 * The search is random, so it never shows that a situation is impossible.  Its result depends
 * only on the scenario, the options and the engine. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_REACH_H
#define SCENARIOS_SEARCH_SCRIPTS_REACH_H
#include "scenarios/search/scripts/stages.h"

enum { REACH_RUNS = 3000 };

typedef struct reach_options {
    scenario_overrides over;
    uint64_t first_run, last_run; /* each number seeds the moves of one run */
    uint64_t events_max;          /* of all runs; 0: no limit */
    const volatile bool *stop;    /* or NULL */
    volatile uint64_t *progress;  /* gets the number of runs so far; or NULL */
} reach_options;

typedef enum reach_verdict {
    REACH_NOT_SEARCHED, /* the run ends before any stage fails, or has mistakes */
    REACH_REACHED,
    REACH_NOT_REACHED,
    REACH_NEEDS_LUCK, /* all that was found fails with some seed */
    /* With these two, some runs have reached the goal if there are lines. */
    REACH_FOUND_FAILURE, /* also if the search was stopped later */
    REACH_STOPPED,
} reach_verdict;

typedef struct reach_result {
    reach_verdict verdict;
    reach_stages stages;
    script lines;
    uint64_t runs;
    /* The furthest lines that any run has come to.  They never held together. */
    uint32_t first_line, last_line;
    const reach_stage *missed; /* if they are a stage; else NULL */
    sim_text refusal; /* if they are one command: why it could not run in the latest try */
    /* REACH_FOUND_FAILURE: a flat scenario that fails, with the overrides, and its invariant.
     */
    sim_text failure;
    sim_text violated; /* empty if the engine has failed */
} reach_result;

/* The scenario must outlive the result. */
void reach_search(const scenario *s, const reach_options *options, reach_result *out);
void reach_result_free(reach_result *result);

#endif
