/* fault_table.h - the faults of one moment of the model (see traces/faults.h).
 *
 * The table is a sorted array with the latest occurrence of each fault.  Most runs have few
 * faults, so a checkpoint copies next to nothing; an array of all links of 64 servers would be
 * large. */
#ifndef TRACES_MODEL_FAULT_TABLE_H
#define TRACES_MODEL_FAULT_TABLE_H
#include "traces/faults.h"

typedef struct fault_table { /* zero-initialized is empty; the owner frees `at` */
    trace_fault *at;
    size_t n, capacity;
} fault_table;

/* ---- fault_table.c ---- */

/* All occurrences of this kind in this place.  They are valid until the next fault_begin(). */
trace_fault *faults_at(const fault_table *table, trace_fault_kind kind, sim_id node,
                       sim_id peer, size_t *n);
/* The first of them that is in force, or NULL. */
trace_fault *fault_in_force(const fault_table *table, trace_fault_kind kind, sim_id node,
                            sim_id peer);
/* The fault with the identity of `key`, if it is in force; else NULL. */
trace_fault *fault_find(const fault_table *table, const trace_fault *key);
/* Replaces an earlier occurrence. */
void fault_begin(fault_table *table, trace_fault fault);
/* Ends all that are in force. */
void faults_end(fault_table *table, trace_fault_kind kind, sim_id node, sim_id peer,
                const trace_event *e);

/* ---- faults.c ---- */

/* A torn write of entries has done all else that it brings.  One with a snapshot leaves
 * nothing. */
static inline bool trace_tear_is_partly_written(const trace_event *e)
{
    return trace_disk_op(e) == SIM_DISK_OP_TORN && e->as->disk.n && !e->as->disk.snapshot.index;
}
typedef struct flight_list { /* the messages in flight */
    const trace_in_flight *at;
    size_t n;
} flight_list;
/* Takes each event of the trace, in order. */
void faults_step(fault_table *table, const trace *t, flight_list flights, const trace_event *e);

#endif
