/* testimony.h - judges the leaders, votes and terms of a recording that was imported from logs.
 *
 * The simulator's checkers assume every event, in its true order. Logs have gaps, their clocks
 * differ, and a server logs a vote before that vote is durable. So this judge only compares
 * statements about the same term, and the statements of one server with each other. */
#ifndef TRACES_JUDGE_TESTIMONY_H
#define TRACES_JUDGE_TESTIMONY_H
#include "sim/checker/checker.h"
#include "traces/trace.h"

typedef struct testimony_verdict {
    sim_check_finding found; /* invariant NULL: none */
    bool indirect;           /* one of its facts is another server's report */
    uint64_t changed_votes;  /* after a restart, where the first vote may never have left */
} testimony_verdict;

typedef struct testimony testimony;

/* The result lives as long as the pool. */
testimony *testimony_new(sim_pool *pool, const trace *t);
/* unknown: as in trace_record. False: the event shows a direct violation. An indirect one only
 * goes into the verdict, because the servers' own lines may follow. */
bool testimony_hear(testimony *all, const sim_event *e, uint32_t unknown,
                    const trace_origin *origin);
const testimony_verdict *testimony_result(const testimony *all);

#endif
