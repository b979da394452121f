/* delays.h - the sum of many legs: how long each fault has delayed a path, or the elections.
 *
 *     trace_election_sum sum;
 *     trace_sum_elections(account, first, last, &sum);
 *     for (const trace_delay *d = sum.delays.at; d < sum.delays.at + sum.delays.n; d++)
 *         printf("line %u has delayed the votes\n", trace_fault_origin(&d->leg.fault)->line);
 *
 * A campaign is a request with a path to each voter: the candidate's disk, the request, the
 * voter's disk and the reply.  Before the first campaign, the nodes wait for their timers.  The
 * faults on these legs count only if the other voters are no majority. */
#ifndef TRACES_MODEL_PATHS_DELAYS_H
#define TRACES_MODEL_PATHS_DELAYS_H
#include "traces/model/elections/elections.h"
#include "traces/model/paths.h"

enum {
    TRACE_DELAYS_MAX = 16,
    TRACE_MINOR_SHARE = 8, /* of a wait; a fault that took less is not called its cause */
};

typedef struct trace_delay {    /* the legs with the faults of one line */
    trace_path_leg leg;         /* the first */
    sim_us us;                  /* campaigns that run side by side are added up */
    sim_set nodes, peers;       /* of their faults */
    sim_set voters;             /* only those of the first leg's caller */
    const trace_event *counted; /* private */
} trace_delay;

typedef struct trace_delays { /* zero-initialized, it is empty */
    trace_delay at[TRACE_DELAYS_MAX];
    uint32_t n;
} trace_delays;

static inline trace_delay trace_delay_of(const trace_path_leg *leg)
{
    return (trace_delay){*leg,
                         trace_leg_us(leg),
                         sim_one(leg->fault.node),
                         sim_one(leg->fault.peer),
                         sim_one(leg->voter),
                         NULL};
}

/* ---- path_spells.c ---- */

/* Of two delays that run side by side, only the longer one counts. */
void trace_delays_add(trace_delays *sum, const trace_delays *more, bool side_by_side);
/* Both put the longest first, and leave out those that took a minor share of `whole_us`. */
void trace_delays_keep_major(trace_delays *all, sim_us whole_us);
void trace_delays_of_path(const trace_path *path, sim_us whole_us, trace_delays *out);

/* ---- path_campaigns.c: the account must have read the whole time ---- */

typedef struct trace_election_sum {
    trace_delays delays;      /* without the minor ones, the longest first */
    sim_us us;                /* without a working leader: one that runs and reaches a quorum */
    sim_us first_us, last_us; /* the whole time that is summed up */
    sim_us from_us, to_us;    /* the longest such stretch */
    sim_us minority_us;       /* in which no node reaches a majority */
    sim_us minority_from_us, minority_to_us; /* the first and the last such moment */
    uint64_t failed;                         /* campaigns */
    uint64_t timeouts;  /* those that lasted until their node began its next one */
    sim_us timeouts_us; /* that these took together */
    /* The failed campaigns that have met each objection, and its latest call. */
    uint64_t objections[TRACE_OBJECTION_COUNT];
    const trace_call *example[TRACE_OBJECTION_COUNT];
    bool has_open; /* a further campaign has not ended, although it may have no chance left */
    uint64_t late; /* the failed campaigns to which a reply came after their end */
    uint64_t late_replies;     /* of those */
    sim_us late_us;            /* that these took together */
    sim_id late_from, late_to; /* the link of one of them, or 0 */
} trace_election_sum;

/* Of the time without a working leader between two events. */
void trace_sum_elections(const trace_elections *a, const trace_event *first,
                         const trace_event *last, trace_election_sum *out);
/* The same for the time of a path.  It is empty if no new leader would have helped its load. */
void trace_sum_elections_of(const trace_elections *a, const trace_path *path,
                            trace_election_sum *out);
/* Of the campaigns of these nodes since they last had a leader, whether or not one works.  What
 * comes before the event `since` is left out, unless that is NULL. */
void trace_sum_campaigns(const trace_elections *a, sim_set nodes, const trace_event *since,
                         trace_election_sum *out);
/* Of the election timeouts of all nodes.  The timer that expires first begins an election. */
sim_range trace_shortest_timeout(const trace_model *m);
/* The event since which no leader has worked up to `last`.  It is `last` if one still does. */
const trace_event *trace_leader_lost_at(const trace_model *m, const trace_event *last);

#endif
