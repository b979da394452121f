/* effects.h - what a script asks to learn whether one of its lines has acted.
 *
 *     const sim_tally before = sim_tally_of(t, 2);
 *     sim_disk_set(t, 2, SIM_DISK_FAIL, 0);
 *     sim_advance(t, 1000, NULL);
 *     const bool has_struck = sim_tally_of(t, 2).disk_failures > before.disk_failures;
 *
 * No event changes by asking, and a run that does not ask pays nothing. */
#ifndef SIM_EFFECTS_H
#define SIM_EFFECTS_H
#include "sim/sim.h"

typedef struct sim_tally {
    /* Of the whole run so far. */
    uint64_t writes_done;   /* or lost */
    uint64_t disk_failures; /* that have stopped the node */
    uint64_t damage_found;  /* by its starts */
    bool has_led;
    /* What is so now. */
    uint32_t write_errors, read_errors; /* that are still to come */
    sim_us slowness;                    /* of its disk */
    int64_t drift_ppm;
    bool has_unreported_writes; /* they are durable, and the node has not learned that */
    bool has_failed_to_apply;
} sim_tally;

sim_tally sim_tally_of(const sim *t, sim_id node);
uint64_t sim_messages_sent(const sim *t); /* so this is the number of the newest */
bool sim_link_loses_all(const sim *t, sim_id from, sim_id to);
bool sim_link_holds_all(const sim *t, sim_id from, sim_id to);
bool sim_link_is_slow(const sim *t, sim_id from, sim_id to); /* by sim_link_set_latency() */
/* After sim_drop_answer(), until that answer is lost. */
bool sim_answer_will_be_lost(const sim *t, sim_id node, const char *client);
/* Of the load that this event has begun.  Accepted: a node has taken one of its requests. */
bool sim_load_is_on(const sim *t, uint64_t command);
bool sim_load_was_accepted(const sim *t, uint64_t command);

bool sim_time_flows(const sim *t);
/* The longest that a write takes until the node learns of it.  0 for an ordinary disk, which is
 * not slow, and has no latency above the default. */
sim_us sim_write_delay(const sim *t, sim_id node);

/* While time stands still, a write is durable at once.  Between these two calls, it stays
 * pending on a slow disk and on one whose ordinary latency is above the default, so that it
 * takes its time when time flows. */
void sim_writes_defer(sim *t);
typedef struct sim_deferred {
    sim_set nodes;
    sim_set ordinary; /* those among them whose disk is not slow */
} sim_deferred;
/* After a request, a slow disk's earlier writes count as deferred too. */
void sim_writes_stop_deferring(sim *t, bool was_requested, sim_deferred *add_to);
/* Makes those writes of these nodes durable, unless their disk is held. */
void sim_writes_complete_deferred(sim *t, sim_set nodes);

#endif
