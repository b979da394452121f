/* moments.h - groups events into moments: what one node did at once. A moment is one row of a
 * lifeline in a picture, and one cell in a table.
 *
 * The caller allocates the moments, as structs that begin with a moment_head. For each event it
 * asks moments_find(), begins a moment if there is none, and calls moments_put(). */
#ifndef TRACES_MODEL_MOMENTS_H
#define TRACES_MODEL_MOMENTS_H
#include "traces/trace.h"

enum { DISK_US = 5000 }; /* in a picture, a shorter write belongs to the moment that began it */

typedef struct moment_head {
    const trace_event *first;
    sim_id node; /* 0: no event can join it */
} moment_head;

typedef struct moment_index {
    uint64_t first;   /* the seq of the first event */
    bool exact;       /* for tables: a moment has one time, and no command interrupts it */
    uint64_t command; /* the seq of the latest command */
    moment_head **of; /* by seq - first; the owner frees it */
    size_t n, capacity;
    moment_head *latest[SIM_NODES_MAX + 1];
} moment_index;

/* The moment of an earlier event, or NULL. */
void *moments_of(const moment_index *index, uint64_t seq);
/* The node's moment that the event continues, or NULL if the event begins a new one. */
void *moments_find(const moment_index *index, const trace *t, const trace_event *e,
                   sim_id node);
/* Records the moment of the next event. NULL: the event is not shown. */
void moments_put(moment_index *index, const trace_event *e, void *moment);

#endif
