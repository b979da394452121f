/* client.h - clients: they send requests to nodes, and go on from what the nodes report. */
#ifndef SIM_CLIENT_CLIENT_H
#define SIM_CLIENT_CLIENT_H
#include "sim/cluster.h"
#include "sim/event/emit.h"

/* Gives a request to a node, once; 0 with the error when the node is crashed.  command is how
 * events show it. */
uint64_t sim_submit(sim *t, sim_id node, sim_request_kind kind, const sim_request_args *args,
                    const char *command, size_t len, const char *name, sim_error *error);

/* ---- clients with sessions --------------------------------------------------------- */

void sim_clients_read(sim *t);
/* They read what nodes have reported, and send what follows from it. */
static inline void sim_clients_run(sim *t)
{
    if (t->reports.first != t->reports.last)
        sim_clients_read(t);
}
/* The end of whatever a script does: the clients go on from what came of it.  False with the
 * error when an invariant is violated. */
static inline bool sim_finish(sim *t, sim_error *error)
{
    sim_clients_run(t);
    return sim_may_move(t, error);
}
/* In timed mode a client without an answer tries again. */
void sim_clients_schedule(sim *t);
bool sim_client_due(sim *t, const sim_scheduled *e);

/* ---- the load ---------------------------------------------------------------------- */

/* Makes the writes that are due now. */
void sim_load_propose(sim *t);
/* The leader with the highest term that has not crashed, or 0. */
sim_id sim_newest_leader(const sim *t);

#endif
