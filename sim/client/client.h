/* client.h - clients: they send requests to nodes, and go on from what the nodes report. */
#ifndef SIM_CLIENT_CLIENT_H
#define SIM_CLIENT_CLIENT_H
#include "sim/cluster.h"
#include "sim/event/emit.h"

/* Gives a request to a node, once; 0 with the error when the node is crashed.  command is how
 * events show it. */
uint64_t sim_submit(sim *t, sim_id node, sim_request_kind kind, const sim_request_args *args,
                    const char *command, size_t len, const char *name, sim_error *error);

/* Whether a client goes straight on to the leader that a server has named; counts that hop.
 * Servers with stale views can redirect in a circle. */
static inline bool sim_follows_redirect(const sim *t, sim_id server, sim_id leader, uint32_t *hops)
{
    return leader && leader != server && (*hops)++ < t->nodes;
}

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

/* ---- loads ------------------------------------------------------------------------- */

/* When the next interval of any load begins; SIM_US_MAX: never. */
sim_us sim_loads_due(const sim *t);
void sim_loads_begin_interval(sim *t); /* of the first load that is due now */
uint64_t sim_loads_fingerprint(const sim *t);
bool sim_named_load_awaits(const sim *t, uint64_t request);
void sim_named_loads_read(sim *t, const sim_report *r);
void sim_named_loads_meet_cut(sim *t); /* loses what travels on a link that is cut now */
void sim_named_loads_meet_release(sim *t); /* lets go on what a hold has stopped */
/* In timed mode their requests travel, and time out. */
void sim_named_loads_schedule(sim *t);
bool sim_named_load_due(sim *t, const sim_scheduled *e);
/* The leader with the highest term that has not crashed, or 0. */
sim_id sim_newest_leader(const sim *t);

#endif
