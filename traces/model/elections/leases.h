/* leases.h - a leader's lease at the model's moment (thesis 6.4.1).
 *
 *     const trace_lease lease = trace_model_lease(m, n1);
 *     if (lease.kind == TRACE_LEASE_TIMED && trace_model_at_us(m) < lease.until_us)
 *         printf("n1 may answer a read alone\n");
 *
 * A trace does not hold leases, so this is what follows from messages and options.  A lease
 * counts from the sending of a request that a quorum has answered, not from the replies.  It
 * ends when a transfer begins, because the target may lead before the time is over.
 * scenarios/run/test/test_model_leases.c compares it with the answers of the built-in core. */
#ifndef TRACES_MODEL_LEASES_H
#define TRACES_MODEL_LEASES_H
#include "traces/trace.h"

typedef enum trace_lease_kind {
    TRACE_LEASE_OFF,      /* the options ask for none */
    TRACE_LEASE_UNKNOWN,  /* the messages do not show it */
    TRACE_LEASE_NONE,     /* no quorum has answered in time; a follower has heard no leader */
    TRACE_LEASE_ALONE,    /* unknown: the leader is a quorum by itself, and needs no replies */
    TRACE_LEASE_TIMED,    /* see from_us and until_us; it may have ended */
    TRACE_LEASE_TRANSFER, /* none, because of `transfer` */
    TRACE_LEASE_UNCOMMITTED, /* none until the leader commits an entry of its term */
} trace_lease_kind;

typedef struct trace_lease {
    trace_lease_kind kind;
    uint64_t from_us, until_us;  /* in virtual time, whatever the node's clock shows */
    const trace_event *transfer; /* with which the latest one of this term began, or NULL */
    bool lacks_round; /* it counts rounds of heartbeats, and has begun none in this term */
} trace_lease;

/* The node must be a leader that is not down.  It takes time in proportion to the events so
 * far. */
trace_lease trace_model_lease(const trace_model *m, sim_id leader);
/* Whether the node's options make it ignore candidates while it has a leader (thesis 4.2.3). */
bool trace_model_guards(const trace_model *m, sim_id node);

#endif
