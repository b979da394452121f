/* search.h - the state of one search for repairs, which search.c, bounds.c and ranking.c share.
 */
#ifndef SCENARIOS_RUN_RERUNS_SEARCH_H
#define SCENARIOS_RUN_RERUNS_SEARCH_H
#include "scenarios/run/reruns/candidates.h"

enum { RERUN_LUCK_SEEDS = 400 };

typedef struct rerun_search {
    rerun_subject subject;
    rerun_result *out;
    rerun_seed_tally tallies[RERUN_CHANGES_MAX]; /* parallel to its changes */
    rerun_seed_tally seeds;                      /* of the unchanged scenario */
    uint32_t seeds_n;                            /* that were begun, also in vain */
    uint64_t failing_seeds[RERUN_SEEDS_MAX];     /* others with which the same line fails */
    uint32_t failing_seeds_n;
    struct {
        rerun_end ends[RERUN_LUCK_SEEDS]; /* of the unchanged scenario, with the first seeds */
        uint32_t seeds_n;
        uint64_t runs;
    } luck;
    bool await_holds;       /* the failed `expect`, as an `await` */
    uint64_t reserved_runs; /* with so few runs left, rerun_try_list() stops */
    rerun_candidates list;
} rerun_search;

static inline uint64_t rerun_other_seed(const rerun_subject *x, uint32_t index)
{
    return rerun_seed_besides(x->seed, index);
}

/* ---- ranking.c --------------------------------------------------------------------------- */

/* The order of the repairs of a bound.  What keeps the fault comes first. */
typedef enum rerun_rank {
    RERUN_RANK_HANDOVER,
    RERUN_RANK_CLIENT,
    RERUN_RANK_GUARDS,
    RERUN_RANK_TIMERS,
    RERUN_RANK_SEVERAL,
    RERUN_RANK_SETTING, /* any other */
    RERUN_RANK_WAIT,
    RERUN_RANK_NO_EDIT,
    RERUN_RANK_SMALLER_FAULT,
    RERUN_RANK_WORLD,
    RERUN_RANK_NO_FAULT,
    RERUN_RANK_UNSAFE, /* it is never tried */
} rerun_rank;

/* Several mild settings that always work are better advice than such timers alone. */
static inline bool rerun_is_second_best(const rerun_change *change)
{
    return change->move == RERUN_TIMERS && (change->misses || change->is_drastic);
}

rerun_rank rerun_rank_of(const rerun_subject *x, const rerun_change *change);
/* Adds a change that works to the result, and chooses those of the report anew. */
void rerun_add_found(rerun_search *s, rerun_change *change, rerun_seed_tally seeds);
/* Another change must be added next. */
void rerun_drop_found(rerun_search *s, uint32_t index);
uint32_t rerun_count_found(const rerun_search *s, trace_remedy_kind kind);

/* ---- search.c ---------------------------------------------------------------------------- */

/* Tries the change with the scenario's own seed.  Returns whether it is worth confirming. */
bool rerun_works(rerun_search *s, rerun_change *change);
/* Finds the faults whose removal works, for the shrinker.  They are no advice. */
void rerun_try_removals(rerun_search *s);
/* Tries the waits at the failed line, and offers the first that is confirmed, or else a longer
 * `within` that works.  An `expect` that works as an `await` is only noted, in
 * `await_holds`. */
void rerun_suggest_near_wait(rerun_search *s);
/* Stops at the first change of the list that works.  Returns whether there is one. */
bool rerun_try_list(rerun_search *s, rerun_lister *lister);

/* ---- luck.c ------------------------------------------------------------------------------ */

/* False: the scenario is flaky, and the edit leaves more than a quarter of its failures.  Sets
 * `may_be_luck` unless it is shown to remove them. */
bool rerun_beats_luck(rerun_search *s, rerun_change *change);

/* ---- bounds.c ---------------------------------------------------------------------------- */

/* `keeps_faults`: no change of a fault is offered. */
void rerun_try_edits_for_bound(rerun_search *s, bool keeps_faults);
/* The change has worked with the scenario's own seed.  Adds it if it works with most others. */
bool rerun_confirm_for_bound(rerun_search *s, rerun_change *change);

#endif
