/* proof.h - runs a failed scenario again without some of its faults, to prove which of them
 * cause the failure (traces/model/proof.h).
 *
 *     trace_proof proof;
 *     if (rerun_may_prove(s, t))
 *         rerun_prove(s, &options.over, t, &cost, &proof);
 *
 * A violation and a failed line need different proofs.  A violation that is still there is the
 * same one, so faults are deleted for as long as it stays.  But a line can fail for many
 * reasons, even in an empty script.  So there, only a pass of the whole scenario proves a
 * cause.
 *
 * The budget counts events, so the result depends only on the scenario, the overrides and the
 * engine.  That runs in the caller's process; see tools/wavetank/io/isolated_reruns.h. */
#ifndef SCENARIOS_RUN_RERUNS_PROOF_H
#define SCENARIOS_RUN_RERUNS_PROOF_H
#include "scenarios/run/reruns/reruns.h"
#include "traces/model/proof.h"

/* The seq of the failure that a proof is about: the first violation, or else the first failed
 * line.  0: there is none, or the trace's run cannot be repeated. */
uint64_t rerun_failure_to_prove(const trace *t);
/* False if no rerun is needed to know that nothing can be proven.  `t` has all events. */
bool rerun_may_prove(const scenario *s, const trace *t);
/* It proves nothing unless the scenario still runs as the trace shows.  *out is valid whenever
 * the engine is called, so in shared memory it outlives a crash.  Adds to *cost. */
void rerun_prove(const scenario *s, const scenario_overrides *over, const trace *t,
                 rerun_cost *cost, trace_proof *out);

#endif
