/* pre_vote.h - which messages can depose a leader by their term.
 *
 * The account of elections and the search's causes both ask that, and must agree. */
#ifndef SIM_PRE_VOTE_H
#define SIM_PRE_VOTE_H
#include "sim/message_kind.h"

/* Whether some node has entered the term that a message carries.  A pre-vote and a grant of one
 * only name a future term, so they depose no leader (thesis 9.6).  A refusal carries the term
 * of its sender. */
static inline bool sim_carries_begun_term(sim_message_kind kind, bool refuses_vote)
{
    return kind.topic != SIM_RPC_PRE_VOTE || refuses_vote;
}

#endif
