/* proof_of_trace.c - see proof_of_trace.h. */
#include "tools/wavetank/replay/proof_of_trace.h"
#include "tools/wavetank/replay/branch_run.h"

void proof_of_trace_find(trace *t, rerun_proof_scope scope)
{
    if (!rerun_failure_to_prove(t))
        return;
    const sim_engine *used = sim_engine_used();
    branch_run prepared;
    sim_text ignored = {0};
    if (branch_run_prepare(t, &prepared, &ignored)) {
        (void)rerun_prove_isolated(prepared.scenario, &prepared.options.over, scope, t);
        branch_run_free(&prepared);
    }
    sim_text_free(&ignored);
    (void)sim_engine_use(used);
}
