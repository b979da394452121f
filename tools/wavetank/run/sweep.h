/* sweep.h - lets the combinations of a sweep share a program, and spares them a second play.
 *
 * If the engine has `reset`, a sweep is cut into slices, and one program serves a slice.  The
 * guard against a faulty `reset` is that of each_seed.h: the combinations to repeat run first,
 * from the last one down, in a program of their own.  A combination whose two plays differ gets
 * the ordinary run in a new worker instead, and so does the first one of a slice that fails.
 * If the others are not repeated, their results wait for that of the last, and are made again
 * once the `reset` has proved faulty.
 * The slices depend only on the list, so the result is the same with any number of jobs. */
#ifndef TOOLS_RUN_SWEEP_H
#define TOOLS_RUN_SWEEP_H
#include "scenarios/run/run.h"
#include "tools/wavetank/run/jobs.h"

typedef enum sweep_step {
    SWEEP_ORDINARY, /* the run of any scenario, in a worker of its own */
    SWEEP_EARLY,    /* the plays of the guard, for the whole slice */
    SWEEP_SHARED,   /* a run in the program that has served the previous combination */
} sweep_step;

/* Plain data.  Any other scenario is a slice of its own. */
typedef struct sweep_slice {
    size_t at, end; /* positions in the list; it is finished when they are equal */
    size_t first;
    bool holds_results; /* until it is finished */
    sweep_step step;
    bool skips_repetition; /* of the current run, if that passes */
    bool has_own_failure; /* an ordinary run has confirmed one, so the next ones are believed */
    bool has_faulty_reset; /* so the rest gets ordinary runs */
} sweep_slice;

/* What the plays of one combination have shown.  It is in shared memory. */
typedef struct sweep_plays {
    struct sweep_play {
        bool is_made, has_broken;
        uint64_t digest;
    } early, shared;
} sweep_plays;

/* The slice that begins at this position. */
sweep_slice sweep_slice_at(const run_settings *s, const load_list *list, size_t at);
/* In a worker, for SWEEP_EARLY.  `plays` has an element for each scenario of the list. */
void sweep_play_early(const run_settings *s, const load_list *list, const sweep_slice *slice,
                      sweep_plays *plays);
/* In a worker, for SWEEP_SHARED: whether this play may be the combination's result. */
bool sweep_accepts(const run_settings *s, const run *ran);
/* In the parent, after a task that has left no result. */
void sweep_retry(sweep_slice *slice);
/* The same after one with a result, to which it adds what `plays` show of the engine's `reset`.
 */
void sweep_advance(sweep_slice *slice, const sweep_plays *plays, const load_name *name,
                   run_result *r);

#endif
