/* probes.h - what a probe waits for, how long, and what it means if that does not come.
 *
 * The player of moves and the judge of scenarios share this, so they agree.  Raft's elections
 * are random, so a minute is the only bound that always holds.  Most waits end much earlier:
 * a leader that stays in office has a bound of its own, and so have elections on a fast
 * network.  That keeps stuck runs cheap, and makes slow recovery a finding. */
#ifndef SCENARIOS_SEARCH_PROBES_H
#define SCENARIOS_SEARCH_PROBES_H
#include "scenarios/lang/condition_source.h"
#include "scenarios/search/moves.h"

/* A probe that has begun, and the state that it began in. */
typedef struct search_wait {
    search_move probe;
    uint64_t request;      /* of the probe, or 0 */
    uint64_t term;         /* of probe.node */
    uint64_t role_changes; /* of all nodes */
    uint64_t last_index;   /* of the newest leader's log */
    uint64_t began_seq;    /* the latest event */
    sim_us began, within;
    sim_us leader_time;      /* that a leader in office gets */
    bool quick_elections;    /* they have a bound too */
    bool has_rival;          /* another client may send a write meanwhile */
    bool is_behind_long_log; /* a read, before which the leader may have too much to send */
} search_wait;

/* The probe that awaits this earlier write; not a probe if the write has its answer. */
search_move search_finish_probe(const sim *t, uint64_t request);
/* The probe that the leader's present membership does not stay. */
search_move search_effect_probe(const sim *t, sim_id leader);
/* Call this before the probe's request is made. */
search_wait search_wait_begin(const sim *t, const search_move *probe);
/* Those of the nodes that neither are this leader nor follow it. */
sim_set search_not_following(const sim *t, sim_set nodes, sim_id leader);
/* The condition of the probe's `await` or `never`.  The caller frees it. */
scenario_query *search_wait_condition(const sim *t, const search_wait *wait);
/* Whether that holds. */
bool search_wait_is_over(const sim *t, const search_wait *wait);
/* Whether the probe's request has an answer that its `expect` does not accept. */
bool search_wait_is_refused(const sim *t, const search_wait *wait);

typedef enum search_patience {
    PATIENCE_FOR_LEADER,
    PATIENCE_FOR_ELECTIONS,
    PATIENCE_FULL,
} search_patience;
/* The wait for a variable probe that begins now, in whole seconds. */
sim_us search_choose_wait(const sim *t, const search_move *probe, search_patience patience);

typedef struct search_symptom {
    const char *title, *cause; /* findings record these, so they must never change */
    const char *text;          /* after the whole wait */
    const char *late;          /* after a shorter one, which follows as "within 5s"; or NULL */
} search_symptom;

/* Whether this is the stored cause of a symptom that a missing step now follows. */
bool search_symptom_is_wide(const char *cause);

/* All zero: the cluster has a right to wait or to refuse. */
typedef struct search_stall {
    const search_symptom *symptom;
    bool needs_more_time; /* a longer wait would tell */
} search_stall;

/* Call this after a fair probe has failed. */
search_stall search_stall_of(const sim *t, const search_wait *wait);
/* Whether the leader has been in office for all the time that it gets. */
bool search_leader_is_overdue(const sim *t, const search_wait *wait);
enum { SEARCH_LONGER_STEPS = 1000 };
/* Goes on with a wait that has timed out, for at most that many steps.  Returns whether it
 * came to its end. */
bool search_wait_longer(sim *t, const search_wait *wait);

#endif
