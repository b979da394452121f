/* kept.h - results of passes over a trace, which the trace keeps so that each is made once.
 *
 *     const trace_breaches *kept = trace_recall(t, &breach_pass, last);
 *     if (!kept)
 *         kept = trace_remember(t, &breach_pass, last, &found);
 *
 * A report, its pictures and the debugger ask the same questions many times.  A result may
 * point to events, but not to the `trace` itself, of which callers make copies.  It must not
 * depend on `reruns`.  It is not recalled once the trace has grown. */
#ifndef TRACES_MODEL_KEPT_H
#define TRACES_MODEL_KEPT_H
#include "traces/trace.h"

typedef struct trace_pass {
    size_t result_bytes;
    void (*release)(void *result); /* frees what a result points to */
} trace_pass;

/* The result of this pass over the events up to seq, or NULL. */
void *trace_recall(const trace *t, const trace_pass *pass, uint64_t seq);
/* Takes a copy of the result, which lives as long as the trace.  NULL: the trace has enough
 * results of this pass, so this one stays the caller's. */
void *trace_remember(const trace *t, const trace_pass *pass, uint64_t seq, const void *result);
/* Frees all results, as is needed after a change of events.  None may be in use. */
void trace_forget(trace *t);

#endif
