/* measures.h - the observer of how well a cluster serves (docs/reference/measures.md).
 *
 *     sim_measure(t);
 *     ... a section begins, and the cluster runs under a load ...
 *     const sim_measured *result = sim_measures_read(t, false, false, &arena);
 *
 * It measures only within sections that do not prepare.  It is the cluster's sampler, and lives
 * in the cluster's memory.  Until sim_measure() is called, the calls that tell it something do
 * nothing. */
#ifndef SIM_MEASURES_H
#define SIM_MEASURES_H
#include "sim/service.h"
#include "sim/sim.h"

/* The name, and whether the value is a duration in microseconds instead of a count. */
#define SIM_MEASURES(X)                                                                        \
    X(AWAIT, "await", true)                                                                    \
    X(OUTAGE, "outage", true)                                                                  \
    X(UNSERVED_WRITES, "unserved_writes", false)                                               \
    X(WRITE_LATENCY, "write_latency", true)                                                    \
    X(SLOWEST_WRITE, "slowest_write", true)                                                    \
    X(UNSERVED_READS, "unserved_reads", false)                                                 \
    X(READ_LATENCY, "read_latency", true)                                                      \
    X(ELECTIONS, "elections", false)                                                           \
    X(CATCH_UP, "catch_up", true)                                                              \
    X(MESSAGES, "messages", false)
#define SIM_NAME(name, text, is_duration) SIM_MEASURE_##name,
typedef enum sim_measure_kind { SIM_MEASURES(SIM_NAME) SIM_MEASURE_COUNT } sim_measure_kind;
#undef SIM_NAME

typedef struct sim_measure_info {
    const char *name;
    bool is_duration;
} sim_measure_info;
extern const sim_measure_info sim_measure_table[SIM_MEASURE_COUNT];

/* What a reader must know to compare the figures with those of a real cluster. */
enum {
    SIM_MEASURED_CORE_TIMERS = 1 << 0,
    SIM_MEASURED_OWN_TIMERS = 1 << 1,
    SIM_MEASURED_OUR_TIMERS = 1 << 2,      /* on a library that could run its own */
    SIM_MEASURED_ONLY_OUR_TIMERS = 1 << 3, /* on one that could not */
    SIM_MEASURED_INSTANT_DISK = 1 << 4,
    SIM_MEASURED_TIMER_BY_HAND = 1 << 5,
    SIM_MEASURED_HURRIED_SYNCS = 1 << 6, /* on a disk that is not instant */
    SIM_MEASURED_ASYNC_WRITES = 1 << 7,  /* on a stalled disk, although a mode would wait */
    SIM_MEASURED_WITHOUT_TCP = 1 << 8,   /* although a cut was healed, or a link was lossy */
    SIM_MEASURED_LOSS = 1 << 9,
    SIM_MEASURED_UNPOOLED_CALLS = 1 << 10, /* with TCP, on an engine with threads */
    SIM_MEASURED_NO_PRE_VOTE = 1 << 11,
    SIM_MEASURED_NO_CHECK_QUORUM = 1 << 12,
    SIM_MEASURED_NO_GUARDS = 1 << 13, /* in the place of the last two together */
    /* The load without a name has written only to followers, which have redirected it. */
    SIM_MEASURED_REDIRECTS = 1 << 14,
    SIM_MEASURED_COULD_FORWARD = 1 << 15, /* the same, although a mode would forward them */
    SIM_MEASURED_PAST_VIOLATION = 1 << 16,
    SIM_MEASURED_SNAPSHOT_LOOP = 1 << 17,  /* a node has installed several after `catch_up` */
    SIM_MEASURED_IDLE_RECONNECT = 1 << 18, /* `reconnect_after` without TCP */
};

/* In this mode of an engine, a node does nothing else until its write is durable. */
#define SIM_MODE_OF_WAITING_WRITES "advance"
/* In this one, a follower passes a write on to its leader. */
#define SIM_MODE_OF_FORWARDING "forwarding"

enum { SIM_LOAD_NAME_BYTES = 32 };

/* Plain data. */
typedef struct sim_measure_value {
    uint64_t seed, value;
    uint32_t line; /* of an `await`; else 0 */
    uint8_t kind;  /* a sim_measure_kind */
    bool is_lower_bound;
    bool has_failed;                  /* its run */
    uint32_t circumstances;           /* SIM_MEASURED_ bits of that run */
    char client[SIM_LOAD_NAME_BYTES]; /* the name of a load; "" for all loads together */
} sim_measure_value;

typedef struct sim_measured {
    sim_measure_value *at; /* those that apply */
    size_t n;
} sim_measured;

/* In an `expect` event, a part about a load is followed by parts with these subjects, for its
 * longest gap.  Their `about` is its client, and `wanted` is microseconds, or "" for 0. */
#define SIM_PART_OUTAGE_BEGAN "outage_began"
#define SIM_PART_OUTAGE_ENDED "outage_ended"
/* A part about a latency is followed by this one, with its load and its value in that form.
 * The value is 0 if a request without an answer has decided the bound. */
#define SIM_PART_LATENCY "latency_measured"

enum { SIM_WRITERS = 1 << 0, SIM_READERS = 1 << 1 };

/* The accounts of some loads together, so far. */
typedef struct sim_load_total {
    uint64_t intervals, unserved, under_way; /* under_way <= unserved <= intervals */
    uint64_t successes; /* requests; one of a named load may serve several intervals */
    sim_gap longest;
    const char *client; /* of that gap */
    bool is_incomplete; /* some gap is */
    bool is_on;         /* some load is */
    bool is_untested;   /* such a load has had no success since the last fault or repair */
} sim_load_total;

void sim_measure(sim *t);
/* Of the load with this name, or of all with NULL.  `sorts` has the bits above. */
sim_load_total sim_measured_loads(const sim *t, const char *name, unsigned sorts);
/* The length that the longest outage of these loads will have at least.  An observer may ask.
 */
sim_us sim_measured_least_outage(const sim *t, const char *name);
/* Conditions will ask for sim_measured_detail(), so those values tell two states apart. */
void sim_measure_details(sim *t);
/* A latency, `slowest_write`, `catch_up` or `messages` so far.  False: it has no value yet. */
bool sim_measured_detail(const sim *t, sim_measure_kind kind, const char *name,
                         sim_measure_value *out);
/* The age of the oldest write of these loads that has no answer yet, or 0. */
sim_us sim_measured_waiting_write(const sim *t, const char *name);
/* The rise of the highest term so far. */
uint64_t sim_measured_elections(const sim *t);
/* `is_cut`: the run has ended early, so most values are only lower bounds. */
const sim_measured *sim_measures_read(const sim *t, bool has_failed, bool is_cut,
                                      sim_arena *arena);
uint64_t sim_measures_fingerprint(const sim *t); /* of all that a condition can ask */

/* ---- what no event tells ----------------------------------------------------------------- */

/* An outage and the unserved intervals grow without any event.  So that a wait for them ends in
 * time, it names the length of each outage that it asks for, or 0 for the unserved intervals.
 */
void sim_measure_watch(sim *t, sim_us outage);
void sim_measure_unwatch(sim *t);
/* The next time at which something that is watched may come to hold; SIM_US_MAX: none. */
sim_us sim_measure_next_alarm(const sim *t);
void sim_measure_wait(sim *t, uint32_t line, sim_us began, bool has_ended);
/* Around a command that orders a fault or a repair.  One without effect changes nothing. */
void sim_measure_before_change(sim *t);
void sim_measure_after_change(sim *t, bool is_repair);

#endif
