/* walk.h - one run of a scenario as a sequence of moves, with a choice before each move.
 *
 * All that changes during a walk is in its cluster's memory, so restoring a checkpoint of the
 * cluster takes the walk back as well.  Only the watch of its steps has to be told. */
#ifndef SCENARIOS_SEARCH_ORDERS_WALK_H
#define SCENARIOS_SEARCH_ORDERS_WALK_H
#include "scenarios/lang/stepper.h"
#include "scenarios/run/step_watch.h"
#include "scenarios/search/orders/every_order.h"
#include "scenarios/search/orders/transcript.h"

typedef enum orders_move_kind {
    ORDERS_COMMAND, /* the scenario's next command begins, or the scenario ends */
    ORDERS_DELIVER,
    ORDERS_FLOW, /* time flows to the next point where a fault can be added */
    ORDERS_DROP,
    ORDERS_STALL, /* the first half of a crash: from here on no write becomes durable */
    ORDERS_CRASH, /* the node crashes and restarts */
    ORDERS_TORN_CRASH,
    ORDERS_SYNC, /* one sync of an own file ends, and the crash falls into a later one */
} orders_move_kind;

typedef struct orders_move {
    orders_move_kind kind;
    uint64_t target; /* the id of a message or of a node */
} orders_move;

typedef struct orders_moves {
    orders_move *at;
    size_t n, capacity;
} orders_moves;

typedef enum orders_status {
    ORDERS_WALKING,
    ORDERS_ENDED,     /* see orders_walk.judgment */
    ORDERS_REDUNDANT, /* another sequence of moves covers all that can follow */
} orders_status;

typedef struct orders_walk {
    const scenario *scenario;
    const orders_options *options;
    /* One more than the scenario has.  details and timers include those of all later steps. */
    scenario_step *steps;
    size_t steps_n;
    orders_transcript *transcript; /* set before a start to have the moves written; or NULL */
    sim *cluster;
    scenario_stepper *stepper;
    step_watch *watch; /* NULL: the steps are not judged */
    scenario_last_check last_check;
    struct orders_position *position;
    scenario_outcome outcome;      /* the stepper's, during a move */
    run_judgment judgment;         /* of the run that has ended last */
    sim_text why;                  /* the same */
    uint64_t expects, timed_steps; /* of all runs together */
    bool *has_run, *was_skipped;   /* for each step: in any run */
} orders_walk;

/* The scenario and the options must outlive the walk. */
void orders_walk_init(orders_walk *w, const scenario *s, const orders_options *options);
void orders_walk_free(orders_walk *w);
/* Starts with a new cluster.  If none can be made, w->cluster is NULL and mistakes says why. */
orders_status orders_walk_start(orders_walk *w, scenario_diagnostics *mistakes);
/* Appends the possible moves, at least one.  The first is that of a plain run. */
void orders_walk_moves(const orders_walk *w, orders_moves *out);
/* Makes one of these moves. */
orders_status orders_walk_move(orders_walk *w, orders_move move);
void orders_walk_restore(orders_walk *w, const sim_checkpoint *checkpoint);
/* Equal for two points from which the same moves lead to the same results. */
uint64_t orders_walk_fingerprint(const orders_walk *w);

#endif
