/* accepted_loss.h - restarts after which the run goes on without what they have lost
 * (docs/recovery.md).
 *
 *     sim_expect_loss(t);                       // before the first request
 *     ...
 *     sim_accept_loss(t, sim_one(n1));
 *     sim_recover(t, n1, "nightly", sim_one(n1), &error);
 *     sim_accept_loss(t, 0);
 */
#ifndef SIM_ACCEPTED_LOSS_H
#define SIM_ACCEPTED_LOSS_H
#include "sim/sim.h"

/* A long run forgets old entries and requests.  After this call it keeps them, so that a
 * recovery from an old disk is judged exactly, and all writes that it gives up can be named. */
void sim_expect_loss(sim *t);
/* These nodes are about to be recovered together, each from the same kind of disk.  0 ends
 * that.
 */
void sim_accept_loss(sim *t, sim_set nodes);

/* An event of the kind SIM_EVENT_LOSS.  It lives as long as the cluster. */
typedef struct sim_loss {
    sim_event event;
    struct sim_loss *next;
} sim_loss;
/* The oldest first; NULL: there is none. */
const sim_loss *sim_losses(const sim *t);
/* How many acknowledged writes they have given up, without those that have come back. */
uint64_t sim_writes_given_up(const sim *t);

#endif
