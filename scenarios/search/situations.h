/* situations.h - notable situations, to report which of them a search never reached. */
#ifndef SCENARIOS_SEARCH_SITUATIONS_H
#define SCENARIOS_SEARCH_SITUATIONS_H
#include "sim/sim.h"

/* Returns the description of the situation with this bit number, or NULL past the last. */
const char *search_situation_name(uint32_t bit);
/* Returns the bits of the situations that the engine supports. */
uint32_t search_situations_of(const sim_engine *engine);

typedef struct search_coverage {
    uint32_t reached; /* over all runs */
    uint64_t read;    /* the latest read request of the current run */
    sim_set leaders;  /* of the current run */
} search_coverage;
/* Returns an observer for one run, which adds to coverage->reached. */
sim_observer search_coverage_observer(search_coverage *coverage);

#endif
