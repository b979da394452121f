/* storm.h - ends a random run whose messages circle while time runs.
 *
 * Each heartbeat can start such a circle once more, so a wait of a few seconds would take all
 * of its `advance_limit`.  A "storm" is a quarter of a second with far more steps than a
 * cluster needs.  The run stops at the first one, and tries whether a `settle` ends.  If it
 * does, the seed is played again without this watch, so a storm alone changes no result.
 * Otherwise
 *
 *     await probe ok within 5s      becomes      advance 731ms
 *     expect probe ok                            settle
 *
 * and the run is one whose `settle` has passed its limit, which circling.h judges. */
#ifndef SCENARIOS_SEARCH_STORM_H
#define SCENARIOS_SEARCH_STORM_H
#include "sim/sim.h"

enum {
    STORM_WINDOW_US = 250000,
    STORM_STEPS = 1000,
    STORM_STEPS_UNDER_LOAD = 5000, /* a drill writes every 3 ms, and a start may have a load */
};

typedef struct search_storm {
    uint64_t steps_max;                /* in a window; 0: it never rises */
    const volatile bool *search_stops; /* or NULL */
    bool has_risen;
    bool stops;     /* the run, for either reason */
    uint32_t waits; /* that have begun; the caller may restart this count */
    const sim *cluster;
    sim_us wait_began, window_began;
    uint64_t steps_before; /* the window */
} search_storm;

/* Watches the cluster's waits from now on.  Give `&storm->stops` to its run. */
void search_storm_watch(search_storm *storm, sim *cluster);

/* Plays the rest of the present instant and a `settle`, and returns whether healthy nodes
 * answer each other without end.  Afterwards the cluster may only be freed. */
bool search_storm_is_circle(sim *cluster);

/* Where a storm has stopped a run. */
typedef struct search_storm_cut {
    uint32_t wait; /* which of a text's waits, counting from 1; 0: there was no storm */
    sim_us lasted;
} search_storm_cut;

/* Appends the lines before that wait, and the two that take its place.  The text has no loop.
 */
void search_storm_write_cut(const char *text, search_storm_cut cut, sim_text *out);

#endif
