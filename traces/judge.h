/* judge.h - the invariants over a stored trace, also one that somebody else wrote: nothing is
 * run.
 *
 *     trace_judgement j;
 *     if (!trace_judge(t, &j))
 *         printf("%s: %s; %s\n", j.found.invariant, j.found.one, j.found.other); */
#ifndef TRACES_JUDGE_H
#define TRACES_JUDGE_H
#include "sim/checker/checker.h"
#include "traces/trace.h"

typedef struct trace_judgement {
    sim_check_finding found; /* invariant NULL: none is violated */
    const trace_event *at;   /* the event that showed it */
    bool by_logs; /* there are no `disk` events: what is in a log counts as on disk */
    /* By place in sim_invariants: what the trace lacks for it ("apply", "apply.hashes"), so
     * that it was not judged; need NULL: it was. */
    struct {
        const char *need;
        int len;
    } lacks[64];
    /* Of a recording that was imported from logs: */
    bool indirect;          /* a fact of the violation is another server's report */
    uint64_t changed_votes; /* after a restart; no log shows that the first vote arrived */
    /* Of a run: */
    bool is_over; /* its own violation has passed, after which nothing is judged */
} trace_judgement;

/* False: an invariant is violated. */
bool trace_judge(const trace *t, trace_judgement *out);

/* The same for events that are not kept. Of a recording, t must have been read to its end. */
typedef struct trace_judging {
    const trace *t;
    sim_pool *pool;
    sim_check *check;
    trace_judgement *out;
    struct testimony *testimony; /* replaces `check` for an imported recording */
} trace_judging;
trace_judging trace_judge_begin(const trace *t, trace_judgement *out);
/* unknown, origin: as in trace_record. False: the event shows the violation. */
bool trace_judge_event(const trace_judging *j, const sim_event *e, uint32_t unknown,
                       const trace_origin *origin);
/* Completes the judgement and frees the checkers. If a deferred finding becomes the violation,
 * returns its event; else 0. */
uint64_t trace_judge_end(const trace_judging *j);

/* A recording says what happened, and not that it must not: the first violation becomes an
 * event behind the one that showed it, as a run has it, for all that shows a trace. */
void trace_mark_violation(trace *t);

#endif
