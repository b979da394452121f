/* reruns.h - what reruns have shown about a failed line (docs/reference/reports.md).
 *
 * A trace has only one run, so it cannot say what would have happened without a fault.  Whoever
 * can run the scenario again (scenarios/run/reruns/reruns.h) lends the result to the trace
 * while a report is written:
 *
 *     t->reruns = &found.report;
 *     run_report(&ran, false, &text);
 *     t->reruns = NULL;
 *
 * It is never stored.  Everything here was observed in a run, and zero means "unknown". */
#ifndef TRACES_MODEL_RERUNS_H
#define TRACES_MODEL_RERUNS_H
#include "traces/trace.h"

enum {
    TRACE_REMEDIES_MAX = 3,
    TRACE_REMEDY_TEXT_BYTES = 512,
};

typedef enum trace_remedy_kind {
    TRACE_REMEDY_ENGINE,   /* the built-in core in place of a library */
    TRACE_REMEDY_BUGS,     /* no planted bugs */
    TRACE_REMEDY_SEED,     /* another seed */
    TRACE_REMEDY_STEP,     /* one more line, which ends a fault or elects a leader */
    TRACE_REMEDY_WAIT,     /* one more `settle` or `converge`, or more time */
    TRACE_REMEDY_ARGUMENT, /* another node or duration, or an optional part less */
    TRACE_REMEDY_OPTION,   /* an option more or less, or with another value */
    TRACE_REMEDY_COMMAND,  /* one fault or administrative command less; no advice */
} trace_remedy_kind;

/* A change with which the scenario passes. */
typedef struct trace_remedy {
    trace_remedy_kind kind;
    uint32_t line;                      /* that it replaces or removes, or 0 */
    char text[TRACE_REMEDY_TEXT_BYTES]; /* printable: "with `settle` before line 4" */
} trace_remedy;

typedef struct trace_reruns { /* plain data */
    trace_remedy changes[TRACE_REMEDIES_MAX];
    uint32_t changes_n;
    /* The line also failed after `settle`, after `converge`, and with more time. */
    bool waiting_is_useless;
    bool settle_is_useless; /* before the failed line; another wait may still work */
    bool is_pending; /* the search is yet to come, so a NUL ends the report at its place */
} trace_reruns;

/* How the built-in core fares with the recoveries after which a library has a violation. */
typedef struct trace_core_comparison {
    enum {
        TRACE_CORE_CANNOT_TELL,     /* it hardly ever gets to the scenario's end */
        TRACE_CORE_DIFFERS,         /* it violates nothing, with any seed that was tried */
        TRACE_CORE_FAILS_OTHERWISE, /* with `seed`, another invariant or at another line */
        TRACE_CORE_FAILS_ALIKE,     /* with `seed` */
    } result;
    uint64_t seed;
    bool has_other_seed; /* than the run */
    uint32_t passes;     /* the seeds with which it gets to the end */
} trace_core_comparison;

/* Appends an empty line, the heading "What would make it hold" and the indented changes.
 * Appends nothing if `reruns` is NULL or has no change. */
void trace_reruns_print(const trace_reruns *reruns, bool colour, sim_text *out);

#endif
