/* voter_evidence.h - what the logs of one cluster show about its voters.
 *
 * A list of voters may be missing or outdated, so a majority must satisfy all the evidence: the
 * latest list, the servers that take part in elections, and the logged size of a quorum. */
#ifndef TRACES_MODEL_VOTER_EVIDENCE_H
#define TRACES_MODEL_VOTER_EVIDENCE_H
#include "traces/trace.h"

typedef struct voter_evidence {
    sim_set listed;  /* the latest list, or else the first one; 0: there is none */
    sim_set active;  /* took part in an election since that list, or at any time without one */
    sim_set named;   /* by any event of the cluster */
    uint32_t quorum; /* the latest logged size, or else the first one; 0: there is none */
    bool list_read;  /* `listed` is from an earlier line, not from a later one */
    bool disputed;   /* a server has started with another list */
    const trace_event *restart; /* the latest one */
} voter_evidence;

/* The evidence before the first of a cluster's events. `end` follows its last one. */
voter_evidence voters_begin(const trace *t, const trace_event *first, const trace_event *end);
void voters_read(voter_evidence *v, const trace_event *e);

static inline bool voters_are_known(const voter_evidence *v)
{
    return v->listed || v->quorum;
}
/* False if the voters are unknown. */
bool voters_have_majority(const voter_evidence *v, sim_set servers);
/* All servers that can become leader, or 0 if the logs may not name them all. */
sim_set voters_all_candidates(const voter_evidence *v);
/* The list if nothing contradicts it, or else 0. */
sim_set voters_undisputed(const voter_evidence *v);

#endif
