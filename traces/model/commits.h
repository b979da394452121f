/* commits.h - what the cluster as a whole has committed, and whom that has removed.
 *
 * A server's own state does not tell either.  A crash resets its commit index, although its
 * entries stay committed, and a removed server often never gets the entry that removes it.
 *
 *     trace_commits c;
 *     trace_commits_find(t, &c);
 *     bool is_gone = sim_has(trace_commits_removed(&c, e->seq), n3);
 *     trace_commits_free(&c);
 *
 * If a violation commits two entries at one index, the first one counts. */
#ifndef TRACES_MODEL_COMMITS_H
#define TRACES_MODEL_COMMITS_H
#include "traces/trace.h"

typedef struct trace_commit { /* entries of one term that an event is the first to commit */
    uint64_t seq, first, last, term;
} trace_commit;

typedef struct trace_given_up { /* such entries, until an operator has accepted their loss */
    trace_commit entries;
    uint64_t until;
} trace_given_up;

typedef struct trace_removal { /* from this event on, these former members are none */
    uint64_t seq;
    sim_set removed;
    uint64_t index; /* of the configuration; 0: an operator has forced it */
} trace_removal;

typedef struct trace_commits { /* the lists are in the order of their events */
    trace_commit *at;
    size_t n, capacity;
    trace_removal *removals;
    size_t removals_n, removals_capacity;
    trace_given_up *given_up;
    size_t given_up_n, given_up_capacity;
} trace_commits;

void trace_commits_find(const trace *t, trace_commits *out);
void trace_commits_free(trace_commits *c);

/* The event that has first committed this entry by event seq.  0: none has, or it is given up.
 */
uint64_t trace_commits_first(const trace_commits *c, sim_entry_id entry, uint64_t seq);
static inline bool trace_commits_have(const trace_commits *c, sim_entry_id entry, uint64_t seq)
{
    return trace_commits_first(c, entry, seq) != 0;
}
/* The servers that a committed or a forced configuration has removed by event seq. */
sim_set trace_commits_removed(const trace_commits *c, uint64_t seq);
/* The commit index of a server at the model's moment.  Of one that is down, it is the last
 * index of its log that the cluster has committed. */
uint64_t trace_commits_index(const trace_commits *c, const trace_model *m, sim_id node);

#endif
