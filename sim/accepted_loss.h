/* accepted_loss.h - restarts after which the run goes on without what they have lost
 * (docs/reference/recovery.md).
 *
 *     sim_expect_loss(t);                       // before the first request
 *     ...
 *     sim_accept_loss(t, sim_one(n1));
 *     sim_recover(t, n1, "nightly", sim_one(n1), &error);
 *     sim_accept_loss(t, 0);
 *
 * The manual has the general rules.  These cases are rarer:
 *
 * - Only a sole voter may lead a term again that its disk has lost, and only if nobody has
 *   heard of that term: none of its messages has arrived, and no client has got `ok` since its
 *   first commit.
 * - A leader that was gone before an entry was written need not have that entry, even if a
 *   wiped cluster commits it in a lower term.
 * - A second recovery can restore entries that the first has given up.  Other entries may have
 *   had their indexes and terms meanwhile, so the contents of logs are no longer compared up to
 *   there.  The clients' later requests are still judged in full. */
#ifndef SIM_ACCEPTED_LOSS_H
#define SIM_ACCEPTED_LOSS_H
#include "sim/sim.h"

/* A long run forgets old requests.  After this call it keeps them, so that all writes that a
 * recovery gives up can be named. */
void sim_expect_loss(sim *t);
/* These nodes are about to be recovered together, each from the same kind of disk.  0 ends
 * that.
 */
void sim_accept_loss(sim *t, sim_set nodes);
/* The run is over.  Gives up the writes that still survive only as uncommitted copies, such as
 * the first attempt of a retried request in a restored backup.  Until now, the election of that
 * node could have saved the write. */
void sim_conclude_losses(sim *t);

/* An event of the kind SIM_EVENT_LOSS.  It lives as long as the cluster. */
typedef struct sim_loss {
    sim_event event;
    struct sim_loss *next;
    struct sim_open_session *sessions; /* for each client that there was at that time */
    size_t sessions_n;
} sim_loss;
/* The oldest first; NULL: there is none. */
const sim_loss *sim_losses(const sim *t);
/* How many acknowledged writes they have given up, without those that have come back. */
uint64_t sim_writes_given_up(const sim *t);
/* The run is over.  Raises a violation if an acknowledged write is on no disk, although no loss
 * has given it up.  A backup is no disk here.  Neither is that of a node which `forcing config`
 * has left out, if it is down and was not added again.  True: that violation ends the run. */
bool sim_violation_raise_lost_write(sim *t);
/* The event `loss` that has given up what the node's log or snapshot has at this index, or 0.
 */
uint64_t sim_discarded_by(const sim *t, sim_id node, uint64_t index);
/* A second recovery has brought entries back, and the logs are not compared up to here; or 0.
 */
uint64_t sim_uncompared_index(const sim *t);

#endif
