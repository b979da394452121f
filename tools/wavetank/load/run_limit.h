/* run_limit.h - ends the runs of the loader and the debugger before they fill the memory.
 *
 * These runs keep all their events.  The scenario of a short trace can go on for hours, because
 * its run was interrupted, or ended at a violation that has since been fixed. */
#ifndef TOOLS_LOAD_RUN_LIMIT_H
#define TOOLS_LOAD_RUN_LIMIT_H
#include "scenarios/run/run.h"

typedef struct run_limit {
    uint64_t last_seq;
    volatile bool stops; /* for run_options.stop; an interrupt sets it too */
} run_limit;

sim_observer run_limit_observer(run_limit *limit);
/* The event after which a rerun of this trace has nothing more to compare. */
uint64_t run_limit_of_trace(const trace *stored);

/* As run_scenario(), but the run stops after the step that makes event `last_seq`.  The options
 * may have one observer. */
bool run_up_to(uint64_t last_seq, const scenario *s, const run_options *options,
               scenario_diagnostics *mistakes, run *out);
/* The same for a run of unknown length.  If it has more events than `run` keeps in memory,
 * this returns false without a mistake, and appends the reason with a hint line. */
bool run_if_it_fits(const scenario *s, const run_options *options,
                    scenario_diagnostics *mistakes, run *out, sim_text *refusal);

#endif
