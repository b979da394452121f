/* isolated_reruns.h - reruns in a process of their own, for reports, pictures and the debugger.
 *
 * A changed scenario can make an engine crash or hang where the original did not.  That ends
 * only the reruns, and the changes that were found until then are kept.  What the engine prints
 * there is discarded, and --engine-log gets none of it. */
#ifndef TOOLS_IO_ISOLATED_RERUNS_H
#define TOOLS_IO_ISOLATED_RERUNS_H
#include "scenarios/run/reruns/proof.h"

/* Like rerun_find(), with a budget that grows for long runs.  It finds nothing if no
 * process can be started. */
void rerun_find_isolated(const scenario *s, const scenario_overrides *over, rerun_result *out);
typedef enum rerun_proof_scope {
    RERUN_CAUSES,
    RERUN_CAUSES_AND_SHORTEST_FORM, /* for a report */
} rerun_proof_scope;

/* Like rerun_prove().  Sets t->proof, which lives as long as the trace.  Returns the cost. */
rerun_cost rerun_prove_isolated(const scenario *s, const scenario_overrides *over,
                                rerun_proof_scope scope, trace *t);
/* From now on, the counter has the number of the rerun that is under way, or 0.  NULL ends
 * that.
 */
void rerun_count_progress_at(volatile uint64_t *counter);

#endif
