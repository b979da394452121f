/* proof_trials.h - the runs of a proof (proof.h): the failed scenario without some lines.
 *
 * A set of lines is an array by line, of `lines.n` elements.  In these files, `p` is the
 * prover.
 */
#ifndef SCENARIOS_RUN_RERUNS_PROOF_TRIALS_H
#define SCENARIOS_RUN_RERUNS_PROOF_TRIALS_H
#include "scenarios/run/reruns/fault_lines.h"
#include "scenarios/run/reruns/proof.h"

typedef struct prover {
    const scenario *s;
    scenario_overrides over;
    const trace *t;
    const trace_event *violation; /* NULL: a line has failed */
    sim_text failed_line;         /* then what it has found, without the numbers */
    uint32_t failed_line_number;
    uint64_t seed;
    fault_lines lines;
    rerun_cost *cost;
    uint64_t events_left; /* in the budget */
    trace_proof *out;
} prover;

typedef enum proof_end {
    PROOF_UNKNOWN, /* the budget is spent */
    PROOF_FAILS_ALIKE,
    PROOF_PASSES,
    PROOF_ENDS_OTHERWISE,
} proof_end;

typedef struct proof_result {
    proof_end end;
    uint32_t useless_repair; /* a line that has failed the run for want of its fault, or 0 */
} proof_result;

/* Runs the scenario unchanged, at no charge.  False: it does not fail as the trace shows, or
 * its failure is of a kind that has no proof. */
bool proof_begin(prover *p);
/* An empty set of lines, which the caller frees. */
bool *proof_new_set(const prover *p);
/* Runs it without these faults and their restarts, and skips the commands that this has made
 * impossible. */
proof_end proof_try_tolerantly(prover *p, const bool *is_gone, uint64_t seed);
/* Runs and judges it like a file from which the user has deleted just these lines, if any. */
proof_result proof_try_strictly(prover *p, const trace_cause *gone, uint64_t seed);
/* Gives the result these faults as cleared, with the repairs that they leave over. */
void proof_set_cleared(const prover *p, const bool *is_gone);

/* enough_faults.c and deciding_faults.c */
void proof_find_enough_faults(prover *p);
void proof_find_deciding_faults(prover *p);

#endif
