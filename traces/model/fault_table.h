/* fault_table.h - the faults of one moment of the model (see traces/faults.h).
 *
 * The table is a sorted array with the latest occurrence of each fault.  Most runs have few
 * faults, so a checkpoint copies next to nothing; an array of all links of 64 servers would be
 * large. */
#ifndef TRACES_MODEL_FAULT_TABLE_H
#define TRACES_MODEL_FAULT_TABLE_H
#include "traces/model/fault_history.h"

typedef struct fault_history { /* zero-initialized is empty */
    trace_fault *parts;
    size_t parts_n, parts_capacity;
    trace_fault *by_place; /* the same parts, by kind, place and time */
    trace_fault_span *spans;
    size_t spans_n;
    bool is_read;
} fault_history;

typedef struct fault_table { /* zero-initialized is empty; the owner frees `at` */
    trace_fault *at;
    size_t n, capacity;
    uint32_t kinds; /* a bit for each that it has, so that most questions need no search */
    bool has_held_message;  /* ever; without one, a message needs no search */
    fault_history *history; /* gets each occurrence that leaves the table; or NULL */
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
/* Empties the table.  e: the event that ends those in force, or NULL. */
void faults_clear(fault_table *table, const trace_event *e);
/* The order of two faults of the same kind and place. */
int fault_compare(const trace_fault *a, const trace_fault *b);

/* ---- fault_history.c ---- */

void fault_history_finish(fault_history *h);                      /* after the last part */
int faults_by_place_and_time(const void *one, const void *other); /* the order of `by_place` */
void fault_history_free(fault_history *h);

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
