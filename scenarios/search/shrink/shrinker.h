/* shrinker.h - reduces a failing flat scenario to a short one with the same cause.
 *
 * It also cuts each `advance` to the time that it needs, or replaces it with a few commands.
 * Unless the job is late, the result depends only on the input and the engine. */
#ifndef SCENARIOS_SEARCH_SHRINK_SHRINKER_H
#define SCENARIOS_SEARCH_SHRINK_SHRINKER_H
#include "scenarios/search/verdict.h"

typedef struct search_shrink_job {
    const char *text;
    const char *const *bugs; /* as in search_trial */
    search_judge_fn *judge;
    uint64_t effort; /* the budget, in simulator events over all trials */
    /* Receives each improvement that a whole trial has shown, so that the job can be killed at
     * any time.  The last call has the result.  A lower cost is better.  It is never called if
     * the text does not fail. */
    void (*improved)(void *self, const char *text, const search_verdict *verdict,
                     uint64_t cost);
    bool (*is_late)(void *self); /* true counts as a spent budget; may be NULL */
    void *self;
    sim_text *story;   /* is set to the story (story.h) of each improvement before its call */
    bool keeps_titles; /* the title and the sections of the text are a user's */
    /* A failed expectation or command must keep its reason (reason.h), which takes several runs
     * for each improvement. */
    bool keeps_reason;
    /* A violation or a failed `never` that needs its seed gets explicit steps, if possible.
     * These run in the caller's process once.  The cause of a `never` may change by that. */
    bool removes_luck;
    /* Starting scenarios.  An `option` line of their set-up is never removed or changed. */
    const struct search_start *starts;
    uint32_t starts_n;
    bool keeps_grade;     /* of a missed goal */
    uint64_t keeps_rules; /* a guilty step must break one of these; 0: none need do so */
    /* The cost of a result that the caller has already, or 0.  A text that costs at least as
     * much will not be shown, so it gets no story, no guilty step and no long wait. */
    uint64_t rival_cost;
} search_shrink_job;

typedef enum search_shrink_end {
    SHRINK_AT_LIMIT, /* the budget was spent while lines could perhaps still be removed */
    SHRINK_MINIMAL,  /* it was spent, but no single line can be removed */
    SHRINK_FINISHED, /* no edit helps */
} search_shrink_end;

/* Shrinks until no edit helps or the budget is spent. */
search_shrink_end search_shrink(const search_shrink_job *job);

#endif
