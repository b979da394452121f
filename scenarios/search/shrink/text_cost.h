/* text_cost.h - how hard a failing scenario is to read.  The shrinker lowers this cost. */
#ifndef SCENARIOS_SEARCH_TEXT_COST_H
#define SCENARIOS_SEARCH_TEXT_COST_H
#include <stdint.h>

enum {
    COST_COMMAND = 100,
    COST_WAIT = 200,
    COST_STOP = 1000, /* a reader must understand the code around each one */
    COST_PICK = 500,
    COST_HIDDEN_STEPS = 400, /* of an `advance` in a result */
    COST_HIDDEN_HARM = 400,  /* of a stale read that no client would notice */
    COST_SETUP = 30,
    COST_NODE = 20,
    COST_SKIPPED = 40,
    COST_SKIPPED_WHEN_FIXED = 120,
    COST_FAILS_WHEN_FIXED = 1000000,
};

/* The part that the flat text shows.  The shrinker adds what its runs show. */
uint64_t search_text_cost(const char *text);

#endif
