/* load.h - steady clients, which make a request in each interval while time flows.
 *
 *     sim_load_begin(t, &(sim_load){.text = "add 1", .len = 5, .every = 10 * 1000});
 *     sim_advance(t, 1000 * 1000, &error);      // 100 writes, at 0 ms, 10 ms, ..., 990 ms
 *
 * The load without a name always knows the leader, and never waits for an answer.  A named load
 * knows only what a client can know (client/named_load.c).
 *
 * An interval begins after all other events of its instant, when time moves on from there.  So
 * two short waits have the same events as one long wait.  The cause of each request is the
 * command that was running at sim_load_begin(). */
#ifndef SIM_LOAD_H
#define SIM_LOAD_H
#include "sim/sim.h"

/* The texts and the site must live as long as the cluster. */
typedef struct sim_load {
    const char *name; /* or NULL */
    const char *text; /* the command, or the query */
    size_t len;
    sim_us every;
    /* Without a name, each of these gets every write, and 0 is the leader with the highest
     * term. With one, they are the servers that it tries by itself, and 0 is all. */
    sim_set nodes;
    /* The rest needs a name. */
    sim_id site; /* the node whose cuts and latencies it shares, or 0 */
    sim_us timeout;
    bool reads;
    sim_read_mode mode;
    const sim_site *stands_at; /* if `site` is the first of that one's nodes; else NULL */
} sim_load;

/* Replaces the load of that name. */
void sim_load_begin(sim *t, const sim_load *load);
/* NULL ends all loads.  A request that is under way goes on to its end. */
void sim_load_end(sim *t, const char *name);

#endif
