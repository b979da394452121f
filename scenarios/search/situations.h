/* situations.h - notable situations, to report which of them a search never reached. */
#ifndef SCENARIOS_SEARCH_SITUATIONS_H
#define SCENARIOS_SEARCH_SITUATIONS_H
#include "sim/sim.h"

/* Returns the description of the situation with this bit number, or NULL past the last. */
const char *search_situation_name(uint32_t bit);
/* Returns the bits of the situations that the engine supports. */
uint32_t search_situations_of(const sim_engine *engine);
/* Returns those of them that were possible in the runs, and never happened. */
uint32_t search_situations_missed(uint32_t supported, uint32_t reached);

/* The syncs of one node. */
typedef struct search_syncs {
    uint64_t cause, ended; /* the events that have last begun one, and last ended one */
    uint64_t pending;
    uint64_t continuing; /* a bit for each of the oldest: it is not the first of its step */
} search_syncs;

typedef struct search_coverage {
    uint32_t reached; /* over all runs */
    uint64_t read;    /* the latest read request of the current run */
    sim_set leaders;  /* of the current run */
    search_syncs syncs[SIM_NODES_MAX + 1];
} search_coverage;
/* Returns an observer for one run, which adds to coverage->reached. */
sim_observer search_coverage_observer(search_coverage *coverage);

#endif
