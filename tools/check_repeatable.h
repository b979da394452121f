/* check_repeatable.h - makes random runs of an engine, and compares them with their
 * repetitions.
 *
 * An engine may crash or be nondeterministic only in a rare situation, such as two reads that
 * become ready together.  The runs of `wavetank fuzz` reach far more of these than a fixed
 * script. They use the engine of sim_engine_used(). */
#ifndef TOOLS_CHECK_REPEATABLE_H
#define TOOLS_CHECK_REPEATABLE_H
#include "scenarios/run/judgment.h"

#include <stdint.h>

typedef struct random_runs {
    struct history *history;
    /* The runs end at the first of these two. */
    sim_text crash;         /* or a hang */
    sim_text contradiction; /* as from outside_audit_end() */
    sim_text script;        /* of the run that has shown either */
    /* The first one.  It fails no check, because the rare bugs of a library are left to `fuzz`.
     */
    sim_text violation;
    uint32_t made, unsupported; /* all runs, and those that the engine has ended as that */
} random_runs;

/* `runs` is zeroed. */
void check_random_runs(random_runs *runs);
/* Repeats these runs.  If one differs, appends where it does, and its script. */
run_course check_repeatable(random_runs *runs, sim_text *difference, sim_text *script);
void random_runs_free(random_runs *runs);

#endif
