/* transit.h - why a message has not arrived at some event, and which fault is to blame.
 *
 *     const trace_transit why = trace_model_transit(m, send, seq);
 *     if (why.state == TRACE_TRANSIT_STALLED && why.fault.set)
 *         printf("it waits in its TCP connection (line %u)\n", why.fault.set->line);
 *
 * This is the only owner of that question.  A fault is named only if it has acted on this very
 * message, so a cut that is merely in force is not.  The answer does not depend on the model's
 * moment.  scenarios/run/test/test_model_transit.c compares it with the simulator. */
#ifndef TRACES_MODEL_TRANSIT_H
#define TRACES_MODEL_TRANSIT_H
#include "traces/faults.h"

typedef enum trace_transit_state { /* the comments describe the event `because` */
                                   TRACE_TRANSIT_FLYING,  /* none; its link may be slow */
                                   TRACE_TRANSIT_ARRIVED, /* its delivery */
                                   TRACE_TRANSIT_LOST,    /* its drop */
                                   TRACE_TRANSIT_HELD,    /* its hold */
                                   TRACE_TRANSIT_DELAYED, /* its hold */
                                   TRACE_TRANSIT_STALLED, /* its TCP connection stalls */
                                   TRACE_TRANSIT_BEHIND, /* the hold of a message ahead of it */
                                   TRACE_TRANSIT_PAUSED, /* the pause of its receiver */
                                   /* TCP holds up some messages on its link, and the trace does
                                    * not show whether this is one of them. */
                                   TRACE_TRANSIT_UNKNOWN,
} trace_transit_state;

/* The `kind` of a fault that is a single act on a message, such as `drop` or `delay`. */
#define TRACE_FAULT_OF_MESSAGE TRACE_FAULT_COUNT

typedef struct trace_transit {
    trace_transit_state state;
    const trace_event *because;
    /* As it was at that event, so `ended` is never later.  `set` is NULL if no fault is known.
     * A fault that has ended can still be the reason: the message is lost, or TCP still waits.
     */
    trace_fault fault;
    /* DELAYED, BEHIND: the end of the delay.  STALLED: the next attempt, once the fault has
     * ended.  0: unknown. */
    sim_us until_us;
    bool dials; /* that attempt is for a new connection */
} trace_transit;

/* The delivery, drop or hold of the message itself, as in trace_call_message.end; or NULL. */
static inline const trace_event *trace_transit_end(trace_transit why)
{
    const bool is_own_event =
        why.state == TRACE_TRANSIT_ARRIVED || why.state == TRACE_TRANSIT_LOST ||
        why.state == TRACE_TRANSIT_HELD || why.state == TRACE_TRANSIT_DELAYED;
    return is_own_event ? why.because : NULL;
}

/* After event seq.  Of a duplicated message, the copy that has come furthest counts. */
trace_transit trace_model_transit(const trace_model *m, const trace_event *send, uint64_t seq);
/* The same for a single copy in the model's queue, at the model's moment. */
trace_transit trace_model_transit_of(const trace_model *m, const trace_in_flight *message);
/* The fault that has lost a message in this event, as of event seq. */
trace_fault trace_model_loss(const trace_model *m, const trace_event *drop, uint64_t seq);
/* For a command that has failed because no message of its links and its type is in flight: the
 * loss of the last such message.  NULL if that was not lost, or for any other command. */
const trace_event *trace_loss_before_command(const trace *t, const trace_event *command);
/* Whether the message waits in a stalled TCP connection from its send on. */
static inline bool trace_is_sent_into_stall(const trace_model *m, const trace_event *send)
{
    /* If it begins the stall, that event follows. */
    return trace_model_transit(m, send, send->seq + 1).state == TRACE_TRANSIT_STALLED;
}
/* The nodes with which a TCP connection of this node is stalled after event seq.  A library
 * that waits for its calls then sends them nothing more. */
sim_set trace_model_stalled_peers(const trace_model *m, sim_id node, uint64_t seq);

#endif
