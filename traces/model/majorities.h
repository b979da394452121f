/* majorities.h - which nodes can answer each other at the model's moment, and whether they are
 * a quorum.
 *
 *     const sim_set side = trace_model_reachable(m, n1, all);
 *     if (trace_lacking_quorum(&members, side, false).voters)
 *         printf("n1 cannot be elected\n"); */
#ifndef TRACES_MODEL_MAJORITIES_H
#define TRACES_MODEL_MAJORITIES_H
#include "traces/trace.h"

/* Those of the peers that are neither down nor paused, and whose links from and to the caller
 * are neither cut nor held.  That includes the caller. */
sim_set trace_model_reachable(const trace_model *m, sim_id caller, sim_set peers);

typedef enum trace_half {
    TRACE_HALF_ONLY, /* the configuration is not joint */
    TRACE_HALF_NEW,
    TRACE_HALF_OLD,
} trace_half;

typedef struct trace_shortfall {
    sim_set voters; /* of which the nodes are no quorum; 0: they are one */
    uint32_t quorum;
    trace_half half;
} trace_shortfall;

/* A joint configuration needs a quorum of both halves (thesis 4.3).  half_suffices: see
 * sim/quorum.h. */
trace_shortfall trace_lacking_quorum(const sim_membership *members, sim_set nodes,
                                     bool half_suffices);
/* Divides the nodes into groups that reach each other and no other of them.  Returns their
 * number, or 0 if the links do not divide them like that, as in a chain or a star. */
uint32_t trace_model_sides(const trace_model *m, sim_set nodes, sim_set sides[SIM_NODES_MAX]);

#endif
