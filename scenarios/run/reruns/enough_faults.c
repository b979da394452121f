/* enough_faults.c - finds faults that are enough for a violation, by delta debugging.
 *
 * Of eight faults, it deletes all, then each half, each quarter and each single one.  A
 * deletion stays if the same rule is still violated.  Other seeds then show whether the
 * remaining faults are needed for what they do, or only for how they shift the random numbers.
 */
#include "scenarios/run/reruns/proof_trials.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

typedef struct remainder {
    uint32_t *kept; /* the lines of the faults, ascending */
    uint32_t n;
    bool *is_gone;
    bool is_out_of_budget;
} remainder;

static void set_gone(remainder *r, uint32_t from, uint32_t to, bool is_gone)
{
    for (uint32_t i = from; i < to; i++)
        r->is_gone[r->kept[i]] = is_gone;
}

/* Tries it without the kept faults from `from` up to `to`, and changes nothing. */
static proof_end try_without(prover *p, remainder *r, uint32_t from, uint32_t to, uint64_t seed)
{
    set_gone(r, from, to, /*is_gone=*/true);
    const proof_end end = proof_try_tolerantly(p, r->is_gone, seed);
    set_gone(r, from, to, /*is_gone=*/false);
    r->is_out_of_budget |= end == PROOF_UNKNOWN;
    return end;
}

/* Returns whether any fault has gone. */
static bool delete_groups_of(prover *p, remainder *r, uint32_t size)
{
    const uint32_t before = r->n;
    for (uint32_t from = 0; from < r->n && !r->is_out_of_budget;) {
        const uint32_t to = (uint32_t)sim_min(from + size, r->n);
        const bool is_all_again = to - from == r->n && size < before;
        const proof_end end =
            is_all_again ? PROOF_ENDS_OTHERWISE : try_without(p, r, from, to, p->seed);
        if (end != PROOF_FAILS_ALIKE) {
            from = to;
            continue;
        }
        set_gone(r, from, to, /*is_gone=*/true);
        memmove(r->kept + from, r->kept + to, (r->n - to) * sizeof *r->kept);
        r->n -= to - from;
    }
    return r->n < before;
}

static void delete_needless(prover *p, remainder *r)
{
    (void)delete_groups_of(p, r, r->n);
    /* With one fault left, its deletion is that of all, which has been tried. */
    for (uint32_t size = r->n; r->n > 1 && !r->is_out_of_budget;) {
        size = ((uint32_t)sim_min(size, r->n) + 1) / 2;
        const bool has_fewer = delete_groups_of(p, r, size);
        if (size == 1 && !has_fewer)
            return;
    }
}

static bool needs_each_with_other_seeds(prover *p, remainder *r)
{
    for (uint32_t seed = 0; seed < TRACE_PROOF_SEEDS; seed++) {
        for (uint32_t i = 0; i < r->n; i++) {
            const proof_end end =
                try_without(p, r, i, i + 1, rerun_seed_besides(p->seed, seed));
            if (end == PROOF_FAILS_ALIKE || end == PROOF_UNKNOWN)
                return false;
        }
    }
    return true;
}

static void try_other_seeds(prover *p, remainder *r)
{
    uint32_t failing = 0;
    for (uint32_t i = 0; i < TRACE_PROOF_SEEDS; i++) {
        const proof_end end =
            proof_try_tolerantly(p, r->is_gone, rerun_seed_besides(p->seed, i));
        if (end == PROOF_UNKNOWN)
            return;
        failing += end == PROOF_FAILS_ALIKE;
    }
    if (failing < TRACE_PROOF_SEEDS) {
        p->out->failing_seeds = failing;
        p->out->reach = TRACE_NEEDS_ITS_SEED;
    } else if (needs_each_with_other_seeds(p, r)) {
        p->out->reach = TRACE_FOR_OTHER_SEEDS;
    }
}

static void set_result(prover *p, remainder *r)
{
    trace_proof *out = p->out;
    for (uint32_t i = 0; i < r->n; i++)
        out->causes[out->causes_n++].line = r->kept[i];
    proof_set_cleared(p, r->is_gone);
    out->kind = TRACE_FAILS_WITH_ONLY;
    if (!r->n)
        return;
    out->reach = TRACE_SHOWN_FOR_ITS_SEED;
    try_other_seeds(p, r);
}

void proof_find_enough_faults(prover *p)
{
    remainder r = {.kept = sim_alloc(p->lines.faults_n * sizeof *r.kept),
                   .is_gone = proof_new_set(p)};
    for (uint32_t line = 1; line < p->lines.n; line++) {
        if (p->lines.at[line].is_fault && p->lines.at[line].has_run)
            r.kept[r.n++] = line;
        else
            r.is_gone[line] = p->lines.at[line].is_fault;
    }
    delete_needless(p, &r);
    /* Otherwise some of the remaining faults may be needless. */
    if (!r.is_out_of_budget && r.n <= TRACE_CAUSES_MAX)
        set_result(p, &r);
    free(r.kept);
    free(r.is_gone);
}
