/* service.h - what became of each interval of each load: served, not served, or not observed.
 *
 *     sim_service service = {.pool = pool};
 *     sim_service_take(&service, &event);       // for each event, in order
 *     sim_service_pass(&service, now);
 *     const sim_gap longest = sim_service_longest_gap(&service.clients[0]);
 *
 * This is the only owner of that rule.  It reads nothing but events, so a running cluster
 * (sim/measures.h) and a stored trace (traces/model/requests/service.h) get the same account.
 * An interval without a leader has no event, and neither has one that a hand-fired timer skips.
 * Both follow from the load's command and the clock.  All memory is in the pool. */
#ifndef SIM_SERVICE_H
#define SIM_SERVICE_H
#include "sim/base/pool.h"
#include "sim/sim.h"

enum { SIM_NAMED_LOADS_MAX = 16 };
/* A request that has waited so many times as long as the slowest success is not just under way.
 */
enum { SIM_PATIENCE_WITHOUT_FAULT = 10 };

typedef enum sim_turn_fate {
    SIM_TURN_UNDER_WAY,
    SIM_TURN_SERVED,
    SIM_TURN_FAILED,     /* at each node that was asked; the event `answer` says how */
    SIM_TURN_NO_LEADER,  /* the load without a name found no leader */
    SIM_TURN_SKIPPED,    /* by a hand-fired timer; it counts as not served */
    SIM_TURN_UNOBSERVED, /* skipped, but the same leader served just before and after */
} sim_turn_fate;

/* Intervals that share one fate: one write of the load without a name, to however many nodes;
 * one request of a named load, with the intervals in which it waits; or a series without
 * requests. */
typedef struct sim_turn {
    sim_us due;   /* of its first interval */
    sim_us ended; /* the time of `answer`; without that, when its last interval was due */
    uint64_t intervals, measured; /* measured: those outside `prepare` */
    uint64_t command;             /* the event of its `load` */
    uint64_t request;             /* its first REQUEST event; 0: none has reached a server */
    uint64_t answer;              /* the RESPONSE or CLIENT event that decided it, or 0 */
    sim_us skipped_before;        /* by all hand-fired timers up to `due` */
    uint32_t open;                /* requests without a response, of the load without a name */
    sim_turn_fate fate;
} sim_turn;

/* A time without a success.  It begins when an interval is due, and ends when any request of
 * the load succeeds.  So a healthy load has a short gap for each request. */
typedef struct sim_gap {
    sim_us began, ended; /* `ended` of an open gap is the present */
    sim_us skipped;      /* the part that hand-fired timers have skipped, and that counts */
    sim_us unobserved;   /* the skipped part that does not count */
    uint64_t skipped_by; /* the command that has skipped first, if `skipped` is not 0 */
    uint64_t after;      /* the last event that the account had taken when it began */
    uint64_t ended_by;   /* a success, a `load off` or a section; 0: it is open */
    size_t first_turn, turns_n; /* those with an interval that was due in it */
    uint64_t failed;            /* how many of them have failed or found no leader in it */
    bool is_measured;           /* it lies outside `prepare` */
    bool is_served;             /* a success has ended it */
    /* No success has ended it, and its requests were not simply under way. */
    bool is_incomplete;
} sim_gap;

static inline sim_us sim_gap_length(const sim_gap *gap)
{
    return gap->ended - gap->began - gap->unobserved;
}

/* All loads of one name.  A load that replaces another takes over its account. */
typedef struct sim_service_client {
    const char *name; /* "" for the load without a name */
    bool reads;
    sim_turn *turns; /* in the order of `due` */
    size_t turns_n, turns_capacity;
    sim_gap *gaps; /* in order; only the last one can be open */
    size_t gaps_n, gaps_capacity;
    /* These leave out `prepare`, and the intervals that were not observed. */
    uint64_t intervals, served, under_way;
    sim_us *latencies; /* of the successful requests, in any order */
    size_t latencies_n, latencies_capacity;
    sim_us slowest;
    uint64_t slowest_answer; /* the event of that success, or 0 */

    /* The rest is private. */
    uint64_t command;
    sim_us every, due;          /* every 0: it is off */
    bool is_overdue;            /* its next interval begins as soon as time flows */
    size_t waiting;             /* 1 + the turn of a named load's request under way, or 0 */
    size_t settled_n;           /* so many gaps cannot change any more */
    size_t longest, incomplete; /* 1 + the longest such gap among those, or 0 */
    sim_us gap_flowed;          /* the beginning of the last gap, without skipped time */
    struct {                    /* the newest success; durations are without skipped time */
        sim_id node;            /* 0: there has been none, or trouble since */
        uint64_t term;
        sim_us took, took_most;
        bool is_disturbed;   /* the scenario has interfered since its request began */
        sim_us disturbed_at; /* when is_disturbed last became true, without skipped time */
    } success;
    struct { /* skipped time that may yet turn out to be only unobserved */
        bool is_undecided;
        size_t first_turn;
    } skip;
} sim_service_client;

typedef struct sim_service {
    sim_pool *pool;
    sim_service_client *clients; /* in the order of their first `load` */
    size_t clients_n, clients_capacity;

    /* The rest is private. */
    sim_us now, skipped;
    sim_us last_disturbed_at; /* the latest possible fault, without skipped time */
    uint64_t seq, command;
    bool is_measured, is_flowing;
    uint64_t terms[SIM_NODES_MAX + 1];
    struct sim_service_request *requests; /* of the load without a name, by rising id */
    size_t requests_n, requests_capacity;
} sim_service;

/* The kinds of events that the account needs, as bits.  Others only move its clock. */
extern const uint64_t sim_service_kinds;

void sim_service_take(sim_service *s, const sim_event *e);
/* The clock has moved on without an event. */
void sim_service_pass(sim_service *s, sim_us now);

const sim_service_client *sim_service_client_named(const sim_service *s, const char *name);
/* Among the measured gaps; all zero if there is none. */
sim_gap sim_service_longest_gap(const sim_service_client *c);
sim_gap sim_service_incomplete_gap(const sim_service_client *c);
/* Of all that later totals depend on, without the numbers of events. */
uint64_t sim_service_fingerprint(const sim_service *s);

#endif
