/* proof.h - the faults that reruns have proven to cause a failure (docs/reference/reports.md).
 *
 *     const trace_proof *proof = trace_proof_of(t, failure->seq);
 *     if (trace_proof_cites(proof, e->line))
 *         ...
 *
 * Reports, the debugger, pages and pictures call no other fault a cause.  Whoever can run the
 * scenario again gives the trace its proof (scenarios/run/reruns/proof.h).  That is never
 * stored, and changes no event.  All lines are those of the scenario's own file. */
#ifndef TRACES_MODEL_PROOF_H
#define TRACES_MODEL_PROOF_H
#include "traces/trace.h"

enum {
    TRACE_CAUSES_MAX = 16,
    TRACE_CAUSE_REPAIRS_MAX = 4,
    TRACE_CLEARED_LINES_MAX = 1024,
    TRACE_SHORTEST_FORM_BYTES = 1024,
    TRACE_PROOF_SEEDS = 3, /* besides the run's own */
};

typedef enum trace_proof_kind {
    TRACE_PROVES_NOTHING,
    TRACE_FAILS_WITH_ONLY, /* the violation comes with these causes alone, and needs each */
    TRACE_PASSES_WITHOUT,  /* the whole scenario passes without any one of these causes */
} trace_proof_kind;

/* Almost every edit shifts the random numbers, so a line can matter by luck. */
typedef enum trace_proof_reach {
    TRACE_FOR_OTHER_SEEDS,    /* each of them shows the same */
    TRACE_SHOWN_FOR_ITS_SEED, /* other seeds have not confirmed that each cause is needed */
    TRACE_NEEDS_ITS_SEED,     /* with some other seed, the causes bring no such violation */
} trace_proof_reach;

typedef struct trace_cause {
    uint32_t line;
    uint32_t repairs[TRACE_CAUSE_REPAIRS_MAX]; /* lines that must go with it, for a pass */
    uint32_t repairs_n;
} trace_cause;

typedef struct trace_proof { /* plain data */
    trace_proof_kind kind;
    uint64_t failure; /* its seq; for a failed command, that of the last event */
    trace_cause causes[TRACE_CAUSES_MAX]; /* ascending */
    uint32_t causes_n;
    uint32_t faults_n; /* of the whole scenario */
    trace_proof_reach reach;
    uint32_t failing_seeds; /* of TRACE_NEEDS_ITS_SEED: the others that do bring it */
    /* Faults that change nothing, even all together, and their repairs. */
    uint32_t cleared[TRACE_CLEARED_LINES_MAX];
    uint32_t cleared_n;
    /* A short scenario with the same violation, or empty.  It is there whatever the kind. */
    char shortest_form[TRACE_SHORTEST_FORM_BYTES];
} trace_proof;

/* NULL unless something is proven about the failure at this seq. */
static inline const trace_proof *trace_proof_of(const trace *t, uint64_t failure)
{
    const trace_proof *proof = t->proof;
    return proof && proof->kind && proof->failure == failure ? proof : NULL;
}

/* These two take NULL too. */
static inline bool trace_proof_cites(const trace_proof *proof, uint64_t line)
{
    for (uint32_t i = 0; proof && i < proof->causes_n; i++)
        if (proof->causes[i].line == line)
            return true;
    return false;
}

static inline bool trace_proof_clears(const trace_proof *proof, uint64_t line)
{
    for (uint32_t i = 0; proof && i < proof->cleared_n; i++)
        if (proof->cleared[i] == line)
            return true;
    return false;
}

#endif
