/* fault_history.h - every fault of a run, with its command, its places, its beginning and end.
 *
 *     for (const trace_fault_span *f = NULL; (f = trace_model_fault_during(m, 40, 90, f));)
 *         printf("line %u was in force between these events\n", f->command->line);
 *
 * traces/faults.h has the faults of one moment, and keeps only the latest of each place.  This
 * list covers the whole trace, wherever the model is, and lives as long as the model.
 *
 * `disk n2 slow 1ms` ends an earlier `disk n2 slow 1s`, because it replaces its value.  A
 * second `cut n1 -> n2` replaces nothing, so both cuts last until the link heals.  The
 * questions about one place then give the first. */
#ifndef TRACES_MODEL_FAULT_HISTORY_H
#define TRACES_MODEL_FAULT_HISTORY_H
#include "traces/faults.h"

/* All faults of one kind that one command has set. */
typedef struct trace_fault_span {
    trace_fault_kind kind;
    /* If no command has set it, this is `began`.  An example is a node that its full disk has
     * stopped, whose part has that fault as `because`. */
    const trace_event *command;
    const trace_event *began;
    const trace_event *ended; /* the end of its last part; NULL: some part never ends */
    sim_set nodes, peers;     /* of links: the senders and the receivers */
    const trace_fault *parts; /* one for each place, by node and peer, each with its own end */
    size_t parts_n;
} trace_fault_span;

/* The next fault that is in force after some event from `first` to `last`, or NULL.  They come
 * in the order of their commands.  previous: NULL at first. */
const trace_fault_span *trace_model_fault_during(const trace_model *m, uint64_t first,
                                                 uint64_t last,
                                                 const trace_fault_span *previous);
/* Whether the fault is in force at this place after event seq.  peer: 0 for a server. */
bool trace_fault_covers(const trace_fault_span *f, sim_id node, sim_id peer, uint64_t seq);

/* The fault in this place that is in force after event e.  Without one, `set` is NULL. */
trace_fault trace_model_fault_at(const trace_model *m, trace_fault_kind kind, sim_id node,
                                 sim_id peer, const trace_event *e);
/* The same for the oldest command that holds this copy of a message. */
trace_fault trace_model_hold_at(const trace_model *m, const trace_event *send, uint64_t id,
                                const trace_event *e);
/* The latest that was set up to event e, whether it has ended or not; or NULL. */
const trace_fault *trace_model_fault_before(const trace_model *m, trace_fault_kind kind,
                                            sim_id node, sim_id peer, const trace_event *e);
/* A copy without an end that comes after event e.  For NULL, `set` is NULL. */
trace_fault trace_fault_as_of(const trace_fault *f, const trace_event *e);

/* Those of the peers whose link from the node, or back to it, has last got this kind of fault
 * from the same line as `f`, up to event e. */
sim_set trace_peers_with_fault(const trace_model *m, const trace_fault *f, sim_id node,
                               sim_set peers, bool is_back, const trace_event *e);

#endif
