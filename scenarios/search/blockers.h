/* blockers.h - names what keeps a healed cluster from making progress.
 *
 * Many bugs have the same symptom, such as a write that is never answered, and one bug can have
 * several symptoms.  So stuck runs are grouped by the first step of the protocol that does not
 * happen.  It follows from the final state and from the messages of the last half of the wait.
 * If that half has an election, it follows from the last leader that stayed for two seconds. */
#ifndef SCENARIOS_SEARCH_BLOCKERS_H
#define SCENARIOS_SEARCH_BLOCKERS_H
#include "scenarios/search/missing_step.h"

/* When each thing last happened; 0: never.  Start with all zero. */
typedef struct search_traffic {
    sim_us elected, asked_for_votes, answered_candidate;
    struct search_node_traffic {
        sim_us heartbeat, entries, snapshot; /* that a leader sent to the node */
        sim_us answered;                     /* the node sent a message to a leader */
        sim_us refused;                      /* it answered, but not ok */
        sim_us accepted;                     /* it answered ok, with a `match` */
        sim_entry_id acknowledged;           /* its highest index, in the latest such term */
        sim_entry_id lowest; /* the lowest `prev` sent to it, with the sender's term */
    } nodes[SIM_NODES_MAX + 1];
    /* What the engine's table says of each type, which is looked up at its first message.
     * Types whose numbers are equal modulo the size take turns in one place. */
    struct search_type_traffic {
        uint16_t number_plus_1; /* 0: the place is empty */
        sim_message_kind kind;
        uint16_t entries, ok, match; /* the offsets of these values; 0: the type lacks one */
        uint16_t granted, prev;      /* the same */
        bool is_match_optional;
    } types[32];
    search_steps steps;
    uint64_t commit;  /* the highest commit index that a request has met */
    sim_us committed; /* when that has last risen */
    /* At most once a second, the leader that was elected last gets a look: what would block a
     * probe now? A blocker lasts if two looks in a row see it, with the same `progress`. */
    struct search_look {
        sim_id leader;
        sim_us at;          /* of the latest look or election */
        sim_us compared_at; /* of the latest that had an earlier one to compare with */
        uint64_t back_offs; /* how often a node's `lowest` has changed */
        uint64_t progress;  /* at the latest look: the leader's commit index plus back_offs */
        struct search_sighting {
            const struct search_blocker_info *seen, *lasting;
        } of_write, of_catch_up;
    } look;
} search_traffic;

typedef struct search_blocker_info {
    const char *cause; /* findings record it, so it must never change */
    const char *text;  /* for people; it may be reworded */
} search_blocker_info;

/* The blocker with which a missing leader at the end is no symptom. */
extern const search_blocker_info search_leaders_keep_changing;
/* All members have caught up, except for a library's own state machine. */
extern const search_blocker_info search_state_machine_lags;
/* It replaces every symptom and blocker: see search_has_no_voter(). */
extern const search_blocker_info search_no_voter;

void search_traffic_observe(search_traffic *traffic, const sim *cluster, const sim_event *e);
bool search_has_recent_election(const search_traffic *traffic, const sim *cluster,
                                const search_wait *wait);
/* Call this when the probe has timed out.  NULL: nothing more than its symptom is known. */
const search_blocker_info *search_blocker(const search_traffic *traffic, const sim *cluster,
                                          const search_wait *wait);
/* Appends the step that did not happen, unless the blocker, which may be NULL, names it. */
void search_put_step(const search_traffic *traffic, const sim *cluster, const search_wait *wait,
                     const search_blocker_info *blocker, sim_text *out);

#endif
