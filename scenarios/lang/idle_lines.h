/* idle_lines.h - the lines that have not done what they say, and when they fail a run.
 *
 *     propose n2 "add 1"     # idle if n2 refuses it, and no condition asks for that
 *     disk n3 fail           # idle if n3 writes nothing afterwards
 *
 * A line is *idle* in a run if it acts in none of its rounds.  It fails only if it is idle in
 * all runs that belong together: those of its combinations, seeds and orders.  That is judged
 * when the run has ended, so no event depends on it.
 *
 * scenario_run_with() lists the idle lines in its outcome, and fails a scenario without `with`.
 * For one with `with`, scenario_judge_combinations() follows.  A stepper only lists them.
 * Nothing is listed under `tolerant`, and nothing fails in a stored text. */
#ifndef SCENARIOS_LANG_IDLE_LINES_H
#define SCENARIOS_LANG_IDLE_LINES_H
#include "scenarios/lang/scenario.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum scenario_idleness {
    SCENARIO_IDLE_FAULT,   /* or a repair; it may act until the run ends */
    SCENARIO_IDLE_REFUSED, /* so it is also the likely reason for a later failure */
    SCENARIO_IDLE_WRONG,   /* it has done something else, which no other run makes up for */
    SCENARIO_IDLE_IGNORED, /* by this engine, so the run is not applicable */
} scenario_idleness;

typedef struct scenario_idle_line {
    uint32_t key; /* of the line and the calls that lead to it; the same in each combination */
    scenario_idleness idleness;
    scenario_diagnostic where;
    uint32_t line; /* of the scenario's own file */
    size_t step;   /* its first; SIZE_MAX for a line of the set-up */
} scenario_idle_line;

enum { SCENARIO_IDLE_KEYS_MAX = 64 };

/* Plain data: the first lines that are idle in each of some runs. */
typedef struct scenario_idle_keys {
    uint32_t n;
    uint32_t at[SCENARIO_IDLE_KEYS_MAX];
} scenario_idle_keys;

/* What the caller knows of the other runs that belong to this one. */
typedef struct scenario_other_runs {
    scenario_idle_keys idle; /* only these lines may fail it; so with none, it only lists */
    uint64_t first_seed, seeds_n; /* for the other combinations; none: the run's own seed */
} scenario_other_runs;

bool scenario_fails_at_idle_lines(const scenario *s);

scenario_idle_keys scenario_idle_keys_of(const scenario_outcome *outcome);
void scenario_idle_keys_intersect(scenario_idle_keys *keys, const scenario_idle_keys *other);

/* If a run has passed with idle lines, runs the other combinations until each line has acted,
 * and fails the outcome otherwise.  The run's cluster must have been freed. */
void scenario_judge_combinations(const scenario *s, const scenario_overrides *o,
                                 const volatile bool *stop, scenario_outcome *out);

#ifdef __cplusplus
}
#endif
#endif
