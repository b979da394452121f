/* quorum.h - which sets of servers are quorums, for the checkers, the search and explanations.
 *
 * An election always needs a majority.  `half` is for the commits of an engine that has
 * `commits_with_half`: half of an even number of voters overlaps every majority, too. */
#ifndef SIM_QUORUM_H
#define SIM_QUORUM_H
#include "sim/types.h"

static inline uint32_t sim_quorum_size(sim_set voters, bool half)
{
    return (sim_count(voters) + 2 - half) / 2;
}

static inline bool sim_has_quorum_of(sim_set set, sim_set voters, bool half)
{
    return sim_count(set & voters) >= sim_quorum_size(voters, half);
}

/* A joint configuration needs a quorum of the new and of the outgoing voters (thesis 4.3). */
static inline bool sim_is_quorum(sim_set set, sim_set voters, sim_set outgoing, bool half)
{
    return sim_has_quorum_of(set, voters, half) &&
           (!outgoing || sim_has_quorum_of(set, outgoing, half));
}

#endif
