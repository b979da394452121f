/* deciding_faults.c - finds each fault without which a scenario with a failed line passes.
 *
 * 1. Each fault is deleted alone, first those that the reason names.  A repair goes with it if
 *    the scenario would fail at that repair.
 * 2. A pass is confirmed with other seeds, with which the unchanged scenario must not pass.  If
 *    none is, the passes without a named fault stand, but only for this seed.
 * 3. Other faults are cleared if the line fails alike without all of them, and the scenario
 *    still passes without a cause.  They are deleted together: if either of two cuts
 *    fails the line, deleting one at a time would clear both. */
#include "scenarios/run/reruns/proof_trials.h"
#include "traces/waiting/waiting.h"

#include <stdlib.h>
#include <string.h>

typedef struct inquest {
    prover *p;
    bool *is_named; /* by the reason */
    bool *decides;  /* the scenario passes without it, if only with its own seed */
    enum { SEEDS_UNTRIED, SEEDS_FAIL, SEEDS_SHOW_NOTHING } other_seeds; /* when unchanged */
} inquest;

static void name_faults(inquest *q)
{
    const prover *p = q->p;
    trace_waiting why;
    const bool has_reason = trace_why_run_fails(p->t, &why);
    if (!has_reason)
        return;
    for (uint32_t line = 1; line < p->lines.n; line++)
        q->is_named[line] = trace_waiting_shows_line(&why, line);
}

static bool add_repair(trace_cause *cause, uint32_t line)
{
    if (!line || cause->repairs_n == TRACE_CAUSE_REPAIRS_MAX)
        return false;
    uint32_t at = cause->repairs_n++;
    for (; at && cause->repairs[at - 1] > line; at--)
        cause->repairs[at] = cause->repairs[at - 1];
    cause->repairs[at] = line;
    return true;
}

/* Adds the repairs at which the scenario fails. */
static bool passes_without(prover *p, trace_cause *cause)
{
    for (;;) {
        const proof_result result = proof_try_strictly(p, cause, p->seed);
        if (result.end == PROOF_PASSES)
            return true;
        if (!add_repair(cause, result.useless_repair))
            return false;
    }
}

/* A restart without its crash is no mistake, but stops the node itself.  Returns whether the
 * fault has one. */
static bool add_restarts(const prover *p, trace_cause *cause)
{
    bool *is_gone = proof_new_set(p);
    is_gone[cause->line] = true;
    for (uint32_t line = 1; line < p->lines.n; line++) {
        const fault_line *restart = &p->lines.at[line];
        if (restart->is_restart && restart->has_run &&
            fault_lines_is_left_over(&p->lines, is_gone, line))
            (void)add_repair(cause, line);
    }
    free(is_gone);
    return cause->repairs_n > 0;
}

/* *out gets the lines that must go. */
static bool find_pass(prover *p, uint32_t line, trace_cause *out)
{
    *out = (trace_cause){.line = line};
    const bool has_restarts = add_restarts(p, out);
    if (!passes_without(p, out))
        return false;
    if (!has_restarts)
        return true;
    trace_cause alone = {.line = line};
    if (passes_without(p, &alone))
        *out = alone;
    return true;
}

static bool fails_with_other_seeds(prover *p)
{
    for (uint32_t i = 0; i < TRACE_PROOF_SEEDS; i++) {
        const proof_end end =
            proof_try_strictly(p, &(trace_cause){0}, rerun_seed_besides(p->seed, i)).end;
        if (end == PROOF_PASSES || end == PROOF_UNKNOWN)
            return false;
    }
    return true;
}

static bool confirm(inquest *q, const trace_cause *cause)
{
    prover *p = q->p;
    if (q->other_seeds == SEEDS_UNTRIED)
        q->other_seeds = fails_with_other_seeds(p) ? SEEDS_FAIL : SEEDS_SHOW_NOTHING;
    if (q->other_seeds != SEEDS_FAIL)
        return false;
    for (uint32_t i = 0; i < TRACE_PROOF_SEEDS; i++) {
        const proof_end end = proof_try_strictly(p, cause, rerun_seed_besides(p->seed, i)).end;
        if (end != PROOF_PASSES)
            return false;
    }
    return true;
}

/* A confirmed cause takes the place of all that are not. */
static void add_cause(trace_proof *out, const trace_cause *cause, trace_proof_reach reach)
{
    if (out->causes_n && out->reach != reach) {
        if (reach != TRACE_FOR_OTHER_SEEDS)
            return;
        out->causes_n = 0;
    }
    if (out->causes_n == TRACE_CAUSES_MAX)
        return;
    uint32_t at = out->causes_n++;
    for (; at && out->causes[at - 1].line > cause->line; at--)
        out->causes[at] = out->causes[at - 1];
    out->causes[at] = *cause;
    out->reach = reach;
    out->kind = TRACE_PASSES_WITHOUT;
}

static bool is_suspect(const prover *p, uint32_t line)
{
    const fault_line *fault = &p->lines.at[line];
    return fault->is_fault && fault->has_run && !fault->checks && line != p->failed_line_number;
}

static void try_fault(inquest *q, uint32_t line)
{
    trace_cause cause;
    q->decides[line] = find_pass(q->p, line, &cause);
    if (!q->decides[line])
        return;
    const bool is_confirmed = confirm(q, &cause);
    if (is_confirmed)
        add_cause(q->p->out, &cause, TRACE_FOR_OTHER_SEEDS);
    else if (q->is_named[line])
        add_cause(q->p->out, &cause, TRACE_SHOWN_FOR_ITS_SEED);
}

static bool change_nothing(prover *p, bool *is_gone)
{
    if (proof_try_tolerantly(p, is_gone, p->seed) != PROOF_FAILS_ALIKE)
        return false;
    const uint32_t cause = p->out->causes[0].line;
    is_gone[cause] = true;
    const proof_end end = proof_try_tolerantly(p, is_gone, p->seed);
    is_gone[cause] = false;
    return end == PROOF_PASSES;
}

/* Most faults of a long run are not named, and change nothing.  If the named ones have a cause,
 * two runs can show that for all.  Otherwise the set stays empty. */
static bool clear_unnamed(inquest *q, bool *is_cleared)
{
    prover *p = q->p;
    uint32_t n = 0;
    if (!p->out->causes_n)
        return false;
    for (uint32_t line = 1; line < p->lines.n; line++) {
        is_cleared[line] = is_suspect(p, line) && !q->is_named[line];
        n += is_cleared[line];
    }
    if (!n || change_nothing(p, is_cleared))
        return true;
    memset(is_cleared, 0, p->lines.n * sizeof *is_cleared);
    return false;
}

static void clear_named(inquest *q, bool *is_cleared)
{
    prover *p = q->p;
    for (uint32_t line = 1; line < p->lines.n; line++) {
        if (!is_suspect(p, line) || !q->is_named[line] || q->decides[line])
            continue;
        is_cleared[line] = true;
        is_cleared[line] = change_nothing(p, is_cleared);
    }
}

void proof_find_deciding_faults(prover *p)
{
    inquest q = {.p = p, .is_named = proof_new_set(p), .decides = proof_new_set(p)};
    bool *is_cleared = proof_new_set(p);
    name_faults(&q);
    for (uint32_t line = p->lines.n; line--;)
        if (is_suspect(p, line) && q.is_named[line])
            try_fault(&q, line);
    const bool are_cleared = clear_unnamed(&q, is_cleared);
    if (!are_cleared) {
        for (uint32_t line = p->lines.n; line--;)
            if (is_suspect(p, line) && !q.is_named[line])
                try_fault(&q, line);
    }
    if (p->out->causes_n) {
        clear_named(&q, is_cleared);
        proof_set_cleared(p, is_cleared);
    }
    free(is_cleared);
    free(q.is_named);
    free(q.decides);
}
