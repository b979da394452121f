/* node_changes.h - the part of changes.h that compares the nodes and links of two moments. */
#ifndef TRACES_TEXT_NODE_CHANGES_H
#define TRACES_TEXT_NODE_CHANGES_H
#include "traces/trace.h"

enum { TRACE_SYNCED_MAX = 4 };

/* What happened to a node between the moments, as far as its state does not show it. */
typedef struct trace_node_history {
    bool restarted;
    const trace_event *recovery; /* its last restart from a backup or with forced members */
    const trace_event *backup;   /* the last one of its disk, or NULL */
    const sim_event_data *crash; /* its last crash, or NULL */
    const trace_event *disk;     /* the last change of the disk itself, or NULL */
    uint64_t written_from;       /* the lowest index at which its log was changed, or 0 */
    const char *synced[TRACE_SYNCED_MAX]; /* a ring: the last files that `sync` has completed */
    uint64_t synced_n;
} trace_node_history;

typedef struct trace_node_comparison {
    const trace *t;
    const trace_model *model;   /* at the second moment */
    const trace_model *earlier; /* at the first */
    uint64_t since;             /* the seq of the first moment */
    const trace_node *before, *after;
    trace_node_history history[SIM_NODES_MAX];
    const trace_event *last_cut;
    uint64_t link_events;
    bool is_in_sync; /* the latest command is `sync` */
} trace_node_comparison;

/* Starts a new range.  The caller moves the second model to its end. */
void trace_comparison_reset(trace_node_comparison *c, const trace_model *before,
                            const trace_model *after);

/* Takes an event between the two moments. */
void trace_comparison_add(trace_node_comparison *c, const trace_event *e);
/* Both append clauses.  Nodes with the same changes share one. */
void trace_put_link_changes(const trace_node_comparison *c, sim_text *out);
void trace_put_node_changes(const trace_node_comparison *c, sim_text *out);

#endif
