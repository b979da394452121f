/* concerns.h - what a failure is about, in the words in which a breach says what it has done.
 *
 * A violation is about the term, the vote or the entries of its two facts.  A failed
 * expectation is about the value that it has found, or about the first thing that is missing on
 * the way to the wanted one.  For example, `await n3 commit 5` needs a leader, a majority that
 * acknowledges entry 5, the leader's commit, a copy on n3, and the commit of n3.  If the leader
 * has committed and n3 lacks the entry, the only concern is the copy on n3.  If n3 is also cut
 * off, there is none, because the wait would fail anyway.
 *
 * A crash and a failed assertion have no concern: the trace does not show what they are about.
 */
#ifndef TRACES_CAUSES_CONCERNS_H
#define TRACES_CAUSES_CONCERNS_H
#include "traces/causes/dependencies.h"

typedef struct concern_range {
    uint64_t min, max; /* max 0: no limit */
} concern_range;

/* One kind of breach that would explain the failure. A breach must fit every field, but
 * `voters` only if it names any itself. */
typedef struct concern {
    uint32_t topics; /* a bit for each trace_topic */
    sim_set whose;   /* has trace_breach.whose */
    sim_set voters;  /* whose ballots can reach the candidate */
    concern_range terms, indexes;
    uint64_t since; /* the cluster has got past the steps before this one */
    uint64_t until; /* this step and later ones have no effect yet; 0: no limit */
} concern;

typedef struct concern_list {
    concern *at; /* the caller frees it */
    size_t n, capacity;
} concern_list;

/* It needs the failure, the facts and the steps of `d`. */
concern_list concerns_of_failure(const trace *t, const trace_dependencies *d);

#endif
