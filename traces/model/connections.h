/* connections.h - the stalls of the TCP connections of a run with `option network tcp`.
 *
 * A stalled message has no event of its own, so without this list it only looks slow.  The list
 * covers the whole trace, wherever the model is, and lives as long as the model. */
#ifndef TRACES_MODEL_CONNECTIONS_H
#define TRACES_MODEL_CONNECTIONS_H
#include "traces/faults.h"

typedef struct trace_stall {
    sim_id from, to;
    const trace_event *began;
    const trace_event *ended; /* it resumed or was reset; NULL: never */
    /* The last event `waits`: its cause has ended the fault, and it has the time of the next
     * attempt.  NULL: the stall has not outlasted its fault. */
    const trace_event *waits;
    const trace_event *cut_again; /* the cut that has made that attempt futile, or NULL */
    bool holds_data;              /* it is that of a call with entries or a snapshot */
} trace_stall;

typedef struct trace_stalls { /* by their beginnings */
    trace_stall *at;
    size_t n, capacity;
} trace_stalls;

void trace_stalls_read(const trace *t, trace_stalls *out); /* the caller frees out->at */
const trace_stalls *trace_model_stalls(const trace_model *m);
/* The next three are for transit.c, which all others ask about a message. */
/* The stall in which this message waits after event seq, if the trace shows one. */
const trace_stall *trace_stall_of(const trace_stalls *all, const trace_event *send,
                                  uint64_t seq);
/* The latest stall on its link that began with a message up to this id, also of a call; or
 * NULL. */
const trace_stall *trace_stall_on_link(const trace_stalls *all, const trace_event *send,
                                       uint64_t id, uint64_t seq);
sim_set trace_stalled_peers(const trace_stalls *all, sim_id node, uint64_t seq);
/* Its `waits`, if that tells the truth for a reader at event seq; else NULL.  It does not if
 * manual mode or a crash has ended the stall before the attempt, or the link is cut again. */
const trace_event *trace_stall_wait(const trace_stall *stall, uint64_t seq);
/* Whether both are on one link, and wait for their next attempts after the same heal. */
bool trace_stalls_outlast_one_heal(const trace_stall *a, const trace_stall *b);
/* Of the stalls that outlast one heal on one link, outputs mention only the one that
 * retransmits first.  But a call with data counts before all others, because a heartbeat on
 * another connection does not replace it. */
bool trace_stall_is_told(const trace_stalls *all, const trace_stall *stall);

/* A crash first resets its node's connections, and only then come the events of its disk.
 * Returns the first event after those resets and their drops, or the end of t->events. */
const trace_event *trace_after_resets(const trace *t, const trace_event *crash);

#endif
