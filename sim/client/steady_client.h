/* steady_client.h - the state of one load, which load.c and named_load.c share. */
#ifndef SIM_CLIENT_STEADY_CLIENT_H
#define SIM_CLIENT_STEADY_CLIENT_H
#include "sim/client/client.h"
#include "sim/load.h"

typedef enum sim_trip_stage {
    SIM_TRIP_OVER,
    SIM_TRIP_OUTWARD,
    SIM_TRIP_WAITING, /* at the server, or lost on a link */
    SIM_TRIP_HOMEWARD,
} sim_trip_stage;

/* The one request that a named load has under way. */
typedef struct sim_trip {
    sim_trip_stage stage;
    sim_load load; /* as it was when the request began */
    uint64_t cause;
    sim_us began, arrives; /* arrives: SIM_US_MAX while it waits or is held */
    sim_id first, server;  /* the first and the latest that were asked */
    uint32_t hops;
    uint64_t request,
        response; /* of the latest attempt: its number, and the event of its answer; or 0 */
    sim_client_outcome outcome; /* on the way home */
    sim_id leader;              /* of a redirect on the way home, or 0 */
    uint64_t queued_seq;        /* of its record in the schedule; 0: none */
} sim_trip;

typedef struct sim_steady_client {
    sim_load load; /* every 0: it is off */
    uint64_t cause;
    sim_us due;
    sim_id server; /* at which a named load begins its next request; 0: it has had none */
    sim_trip trip;
    bool was_accepted; /* some node has not refused a request at once */
} sim_steady_client;

/* Gives a request of the load to a node. */
void sim_load_ask(sim *t, sim_steady_client *c, uint64_t request, sim_id node, uint64_t cause);

/* An interval of a named load begins. */
void sim_named_load_ask(sim *t, sim_steady_client *c);

#endif
