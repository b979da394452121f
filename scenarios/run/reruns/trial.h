/* trial.h - what the files of the reruns share: one changed run, and its words. */
#ifndef SCENARIOS_RUN_RERUNS_TRIAL_H
#define SCENARIOS_RUN_RERUNS_TRIAL_H
#include "scenarios/run/reruns/reruns.h"

/* ---- trial.c ----------------------------------------------------------------------------- */

enum { RERUN_WINNERS_MAX = 4, RERUN_MOMENTS_MAX = 64 };

typedef enum rerun_end {
    RERUN_UNKNOWN,   /* it cannot run, its engine has broken, or the budget is spent */
    RERUN_HOLDS,     /* the failed line holds, and so do all before it */
    RERUN_SAME,      /* that line fails, with the same actual value */
    RERUN_AT_LINE,   /* that line fails otherwise */
    RERUN_ELSEWHERE, /* another line fails, or an invariant is violated */
} rerun_end;

typedef struct rerun_observation {
    rerun_end end;
    scenario_place failed_repair;      /* the line that has failed, if it is a repair */
    sim_id winners[RERUN_WINNERS_MAX]; /* of the first elections; 0: there was none */
    sim_set leaders;                   /* of any election */
    uint64_t waited_us;                /* in the step that has the number of the failed one */
} rerun_observation;

static inline bool rerun_fails_at_line(rerun_end end)
{
    return end == RERUN_SAME || end == RERUN_AT_LINE;
}

/* The cluster before a step of the unchanged run. */
typedef struct rerun_moment {
    sim_id leader;      /* what that selector means, or 0 */
    sim_set leaderless; /* running nodes that have no running leader within reach */
    sim_set down;
    sim_set candidates; /* that run */
    bool has_had_leader;
} rerun_moment;

/* A failed scenario, and the budget for its reruns. */
typedef struct rerun_subject {
    const scenario *s;
    scenario_editor text;
    scenario_overrides over; /* without observers */
    uint64_t seed;
    size_t step;         /* that fails */
    scenario_place line; /* of that step */
    uint64_t failure;    /* a hash of how it fails */
    rerun_observation unchanged;
    rerun_moment moments[RERUN_MOMENTS_MAX]; /* a ring of the last steps */
    uint64_t digest, events;                 /* of the unchanged run */
    uint64_t events_max, run_events_max;     /* of all reruns, and of a single one */
    rerun_cost *cost;
    bool was_denied; /* the budget has prevented a run, or has cut one short */
} rerun_subject;

/* Runs the scenario unchanged.  False: it does not fail at a line.  Either way,
 * rerun_finish() follows. */
bool rerun_begin(rerun_subject *out, const scenario *s, const scenario_overrides *over,
                 uint64_t events_max, rerun_cost *cost);
void rerun_finish(rerun_subject *x);
/* NULL if the step is too far before the failed one. */
const rerun_moment *rerun_moment_at(const rerun_subject *x, size_t step);
bool rerun_has_budget(const rerun_subject *x);
bool rerun_has_planted_bugs(const rerun_subject *x);
/* Runs it with a change and a seed.  A change of the kind TRACE_REMEDY_SEED changes nothing
 * else. */
rerun_observation rerun_try(rerun_subject *x, const rerun_change *change, uint64_t seed);
/* Runs it with any number of edits, and its own seed. */
rerun_end rerun_try_edits(rerun_subject *x, const scenario_edit *edits, size_t n);

/* ---- words.c ----------------------------------------------------------------------------- */

/* What runs with other seeds have shown. */
typedef struct rerun_seed_tally {
    uint32_t tried, held;
    bool follows_winner; /* the line holds or fails with the winner of an election */
} rerun_seed_tally;

/* `seeds` is read for a change of the seed or of the engine. */
void rerun_describe(const rerun_subject *x, const rerun_change *change,
                    const rerun_seed_tally *seeds, trace_remedy *out);

#endif
