/* losses.h - how much of the committed history a log holds.  The simulator asks this to decide
 * what a restart with `accepting loss` gives up (sim/node/accepted_loss.c). */
#ifndef SIM_CHECKER_LOSSES_H
#define SIM_CHECKER_LOSSES_H
#include "sim/checker/checker.h"

typedef struct sim_check_holding {
    uint64_t index; /* the log has the committed entries up to this one */
    /* It goes on up to here with entries that the event `loss` has given up; both 0: it has
     * none.
     */
    uint64_t discarded, loss;
} sim_check_holding;

/* on_disk: the last entry there, which counts only if the node is down. */
sim_check_holding sim_check_node_holds(const sim_check *c, sim_id node, sim_entry_id on_disk);
/* copied: the event that has made the backup. */
sim_check_holding sim_check_backup_holds(const sim_check *c, uint64_t copied);
/* Whether an operator has damaged or replaced some disk. */
bool sim_check_has_lost_data(const sim_check *c);
/* The nodes that forced members have left out, and that are down now. */
sim_set sim_check_forced_out(const sim_check *c);
/* The committed entries up to this index are on the node's disk, which ends at on_disk. */
uint64_t sim_check_disk_holds(const sim_check *c, sim_id node, sim_entry_id on_disk);
/* The highest committed entry that the node has dropped from its disk since the last restart
 * that accepts a loss, or 0. */
uint64_t sim_check_dropped(const sim_check *c, sim_id node);
/* The run is over, and no disk has the committed entries after this index.  If a client has got
 * `ok` for one of them, that is a violation, and the node to name with it is returned; else 0.
 */
sim_id sim_check_lose_writes_after(sim_check *c, uint64_t index);
/* The same for the writes that a waiver has let a node acknowledge before their commit.
 * may_exist() tells whether a copy is left outside the nodes' logs. */
typedef bool sim_check_copy_fn(void *self, uint64_t request, sim_entry_id entry);
sim_id sim_check_lose_early_answers(sim_check *c, sim_check_copy_fn *may_exist, void *self);
/* The event `loss` that has given up the entry which the node has at this index, or 0. */
uint64_t sim_check_discarded_by(const sim_check *c, sim_id node, uint64_t index);
/* Since a second recovery, the logs are not compared up to this index; 0: they all are. */
uint64_t sim_check_uncompared(const sim_check *c);
/* The index at which the session's newest request has taken effect; 0: unknown. */
uint64_t sim_check_session_index(sim_check *c, uint64_t session);

#endif
