/* every_order.h - runs a scenario in every delivery order that it leaves open.
 *
 *     orders_result result;
 *     orders_search(s, &(orders_options){.drops = 1}, &mistakes, &result);
 *     if (result.verdict == ORDERS_FAILS)
 *         puts(result.script.at);
 *     sim_text_free(&result.script);
 *
 * `settle` and `elect` leave open which link delivers next.  Each link keeps its own order. */
#ifndef SCENARIOS_SEARCH_ORDERS_EVERY_ORDER_H
#define SCENARIOS_SEARCH_ORDERS_EVERY_ORDER_H
#include "scenarios/run/judgment.h"

enum { ORDERS_MEMORY_MIB_DEFAULT = 256 };

typedef struct orders_options {
    scenario_overrides over; /* the seed and the bugs */
    /* Up to so many faults are added to each run.  With any, only invariants are judged. */
    uint32_t drops, crashes;
    uint64_t states_max;       /* 0: as many as a fixed amount of work reaches */
    uint64_t bytes_max;        /* 0: the default */
    const volatile bool *stop; /* ends the search when it becomes true; or NULL */
    bool engine_is_slow;       /* it is a process, so each step counts as more work */
    bool brute_force;          /* equal states are not merged */
    /* Sees the cluster at the end of each run that passed; or NULL. */
    void (*at_end)(void *self, const sim *t);
    void *self;
} orders_options;

typedef enum orders_verdict {
    ORDERS_HOLDS,
    ORDERS_FAILS,
    ORDERS_NOT_APPLICABLE, /* one order reaches something that the engine cannot do */
    ORDERS_STATE_LIMIT,
    ORDERS_MEMORY_LIMIT,
    ORDERS_NO_PROGRESS,  /* one order passes settle_limit or advance_limit */
    ORDERS_UNREPEATABLE, /* the engine answered the same inputs differently */
    ORDERS_STOPPED,
    ORDERS_MISTAKES, /* the cluster cannot be made */
    ORDERS_OVER_TCP, /* the scenario has `option network tcp`, which is not searched */
} orders_verdict;

typedef struct orders_result {
    orders_verdict verdict;
    uint64_t states;
    run_judgment judgment; /* of the orders that have ended, merged */
    uint64_t timed_steps;  /* made while time flowed, in the order that the seed gives */
    sim_text script;       /* FAILS: that order, without a title; the caller frees it */
    char why[512];         /* NOT_APPLICABLE: the line and the reason */
} orders_result;

/* Searches depth first, starting with the order of a plain run, up to the first failure. */
void orders_search(const scenario *parsed, const orders_options *options,
                   scenario_diagnostics *mistakes, orders_result *out);

#endif
