/* majority.h - the servers from which Raft promises progress, in spite of the faults that last.
 */
#ifndef SCENARIOS_SEARCH_MAJORITY_H
#define SCENARIOS_SEARCH_MAJORITY_H
#include "sim/outstanding.h"
#include "sim/sim.h"

typedef struct search_majority {
    /* The running servers that are linked, in any direction and over any number of others, to a
     * quorum of every membership in use.  0: Raft promises nothing now. */
    sim_set present;
    bool has_cuts; /* some links among them are cut */
} search_majority;

search_majority search_majority_of(const sim *t);
/* Whether some node is linked to such a quorum, whatever other faults there are. */
typedef enum search_quorum {
    QUORUM_LOST,
    QUORUM_DISPUTED,  /* only by the members that some of the linked nodes use */
    QUORUM_OF_VOTERS, /* by those of all that take themselves for voters */
    QUORUM_RUNS,
    QUORUM_CANNOT_ELECT
} search_quorum;
search_quorum search_quorum_of(const sim *t);
/* Whether no fault is left, apart from a minority that is crashed or cut off completely. */
bool search_is_healed(const sim *t);
/* Whether the node runs, and has no fault of its disk or application. */
bool search_is_healthy(const sim *t, sim_id id);
/* Whether the options promise progress while only some links are cut.  That takes pre-vote and
 * check-quorum together (thesis 9.6 and 6.2). */
bool search_tolerates_cuts(const sim *t);
/* By its options, and as far as its build has that feature. */
bool search_checks_quorum(const sim *t, sim_id id);
/* Whether one of these nodes is a voter by its own view, and has a log that a quorum of them
 * accepts. */
bool search_can_elect(const sim *t, sim_set present);
/* Whether the membership in the most up-to-date log has no voter. */
bool search_has_no_voter(const sim *t);
/* The options of all nodes, or NULL if they differ. */
const sim_options *search_common_options(const sim *t);
/* The node itself, and the running nodes to which its links are intact in both directions. */
sim_set search_neighbors(const sim *t, sim_id id);
/* Whether the running nodes that can reach this one are enough to commit, by its own view. */
bool search_hears_quorum(const sim *t, sim_id id);
/* The leader with the highest term among these nodes, or 0. */
sim_id search_leader_among(const sim *t, sim_set nodes);

static inline sim_id search_newest_leader(const sim *t)
{
    return search_leader_among(t, sim_first_nodes(sim_nodes(t)));
}

static inline sim_set search_members(const sim_view *v)
{
    return v->voters | v->outgoing | v->learners;
}

/* The longest time from sending a message until its receiver knows that it is stored. */
static inline sim_us search_hop_time(const sim *t, const sim_options *o)
{
    return sim_slowest_latency(t) + sim_syncs_in_a_row(t) * o->disk_latency.high +
           o->persisted_latency.high;
}
/* Whether the cluster runs in the mode of own_timers.h, which has other fair probes. */
bool search_has_own_timers(const sim *t);

#endif
