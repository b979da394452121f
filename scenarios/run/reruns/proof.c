/* proof.c - see proof.h. */
#include "scenarios/run/reruns/proof.h"
#include "scenarios/run/reruns/candidates.h"
#include "scenarios/run/reruns/proof_trials.h"
#include "traces/model/typed_fields.h"

#include <string.h>

uint64_t rerun_failure_to_prove(const trace *t)
{
    if (trace_is_recording(t) || !t->complete || t->header.unrepeatable ||
        t->events_n != t->footer.events)
        return 0;
    if (trace_engine_failure(t)) /* a rerun would crash or hang again */
        return 0;
    if (!t->violated)
        return sim_equals(t->footer.result, "failed") ? trace_failing_seq(t) : 0;
    const trace_event *e = t->events;
    while (e->kind != SIM_EVENT_VIOLATION)
        e++;
    return e->seq;
}

bool rerun_may_prove(const scenario *s, const trace *t)
{
    if (!rerun_failure_to_prove(t))
        return false;
    for (size_t i = 0; i < scenario_steps_n(s); i++) {
        const scenario_step step = scenario_step_at(s, i);
        if (rerun_may_remove(step.role) || step.verb == SIM_VERB_RESTART)
            return true;
    }
    return false;
}

void rerun_prove(const scenario *s, const scenario_overrides *over, const trace *t,
                 rerun_cost *cost, trace_proof *out)
{
    memset(out, 0, sizeof *out);
    out->failure = rerun_failure_to_prove(t);
    if (!rerun_may_prove(s, t))
        return;
    prover p = {.s = s,
                .over = *over,
                .t = t,
                .violation = t->violated ? &t->events[out->failure - 1] : NULL,
                .seed = t->header.seed,
                .cost = cost,
                .out = out};
    fault_lines_find(s, t, &p.lines);
    out->faults_n = p.lines.faults_n;
    const bool can_prove = p.lines.faults_n && proof_begin(&p);
    if (can_prove && p.violation)
        proof_find_enough_faults(&p);
    else if (can_prove)
        proof_find_deciding_faults(&p);
    fault_lines_free(&p.lines);
    sim_text_free(&p.failed_line);
}
