/* path_rows.h - sums the legs of a path up into the few rows that a report can show.
 *
 * A path can have thousands of legs, because each retry has its own.  Those that wait in the
 * same place for the same faults share a row.  A row has a clause for each fault, and for each
 * kind of ordinary work.  If there is room, a wait that returns after another long one gets a
 * new row, so that the rows are in order.  The rows point into the path. */
#ifndef TRACES_WAITING_PATH_ROWS_H
#define TRACES_WAITING_PATH_ROWS_H
#include "traces/model/paths.h"

enum {
    WAIT_ROWS_SHOWN = 4,
    WAIT_CLAUSES_MAX = 12,
    WAIT_SMALL_SHARE = 20, /* what takes less than this part of the whole time is left out */
};

typedef enum wait_place_kind {
    WAIT_AT_LEADER,   /* for a quorum */
    WAIT_AT_FOLLOWER, /* for news from a leader */
    WAIT_AT_NODE,     /* for its own work */
    WAIT_IN_FORWARD,
    WAIT_ON_THE_WAY, /* between the client and a node */
    WAIT_IN_ELECTION,
    WAIT_AT_CLIENT, /* until its next attempt */
    WAIT_IN_SKIP,
} wait_place_kind;

typedef struct wait_clause {
    const trace_path_leg *leg;    /* the first */
    sim_set nodes;                /* the voters, or else the nodes of its legs */
    sim_us us, counted_until;     /* its time; the end of the last spell in that */
    const trace_path_leg *after;  /* the first leg of a message that its ended fault has lost */
    sim_us after_us, after_until; /* as `us` and `counted_until`, of such legs */
    const trace_path_leg *next_attempt; /* the leg with the earliest `until_us`, or NULL */
    bool has_later_attempt;
    bool has_both_ways;    /* some attempts are the leader's, and some are its peers' */
    sim_set catching_up;   /* the voters that refuse entries, or need a snapshot */
    sim_set faulty;        /* the nodes that have the fault; the leader may be one of them */
    sim_set outward, back; /* of `nodes`: those with a delay on the way to them, or from them */
    bool is_beside_fault;  /* its row also has a fault, so its nodes may not have mattered */
    sim_us incidental_us;  /* in which another fault alone has left no quorum */
} wait_clause;

typedef struct wait_row {
    wait_place_kind place;
    sim_id node;               /* where the request waits; 0 if that does not matter */
    const trace_path_leg *leg; /* the first */
    sim_us us, from_us, to_us; /* other rows may have a part of the time in between */
    sim_us longest_from_us, longest_to_us; /* its longest unbroken stretch */
    sim_us stretch_from_us;                /* of the latest one */
    const sim_turn *turn, *last_turn;      /* of a load; they differ if it has several */
    uint64_t timeouts;
    bool has_several_attempts;
    bool is_again;                /* the client has given up on this node before */
    sim_set redirectors;          /* that sent it here again; 0 if any attempt came directly */
    const trace_path_leg *behind; /* the first on which a voter catches up after a fault */
    sim_us behind_us;
    wait_clause clauses[WAIT_CLAUSES_MAX];
    uint32_t clauses_n;
} wait_row;

typedef struct wait_rows {
    wait_row at[WAIT_ROWS_SHOWN]; /* by their beginnings */
    uint32_t n;
    sim_us us, rest_us;     /* of the whole path, and of what no row has */
    uint64_t timeouts;      /* of the whole path */
    bool is_refused_anyway; /* the only row is a refusal that no fault has caused */
} wait_rows;

void wait_rows_of(const trace_path *path, wait_rows *out);
/* Whether other waits of some length lie between the stretches of this row. */
bool wait_row_is_sum(const wait_rows *rows, const wait_row *row);
/* The clauses of the longest spell with a fault that begins before this event.  If time has
 * stood still, it is the latest.  Without any, the row has no clause. */
void wait_row_of_obstacle(const trace_path *path, const trace_event *before, wait_row *out);
/* Whether the two have the same cause, so that one clause can name both. */
bool wait_legs_are_alike(const trace_path_leg *a, const trace_path_leg *b);
/* The leg whose words the clause takes. */
const trace_path_leg *wait_clause_leg(const wait_clause *c);
/* Whether it waits for a message that a fault has lost or stalled, and that fault has ended. */
static inline bool wait_leg_is_after_fault(const trace_path_leg *leg)
{
    return leg->fault.ended &&
           (leg->transit == TRACE_TRANSIT_LOST || leg->transit == TRACE_TRANSIT_STALLED);
}
/* Whether `drop` has lost the answer to the client. */
static inline bool wait_leg_has_lost_answer(const trace_path_leg *leg)
{
    return leg->kind == TRACE_LEG_TO_CLIENT && leg->evidence &&
           leg->evidence->kind == SIM_EVENT_NOTE;
}
/* Whether its delay is on the way back to the node that waits. */
bool wait_fault_is_back(const trace_path_leg *leg);

#endif
