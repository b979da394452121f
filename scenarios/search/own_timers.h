/* own_timers.h - the random runs in which a library's timers fire by themselves.
 *
 * A binding usually restarts the simulator's election timer by the rule of the thesis, and lets
 * the library time out only then.  A follower that ignores its leader's heartbeats goes
 * unnoticed that way.  In the mode `own_timers`, the engine arms neither of the two timers, and
 * runs all of its library's as wake-ups.
 *
 * The search then knows neither the deadlines nor the durations, which may be fixed in the
 * library. So these runs have a plot of their own, with only three goals: the present nodes
 * follow a leader within a minute, a leader that was elected after the last fault stays in
 * office, and a write succeeds although links are cut in one direction. */
#ifndef SCENARIOS_SEARCH_OWN_TIMERS_H
#define SCENARIOS_SEARCH_OWN_TIMERS_H
#include "scenarios/search/generate/generator.h"

#define SEARCH_OWN_TIMERS_MODE "own_timers"
/* A library's fixed timeouts may be short, so these runs have a fast network. */
#define SEARCH_OWN_TIMERS_LATENCY "0ms..1ms"
enum { SEARCH_OWN_TIMERS_HOP_US = 3000 }; /* that, and the default disk_latency */

/* The bit of that mode, as in sim_modes_on(); 0 if the engine lacks it. */
uint32_t search_own_timers_bit(const sim_engine *engine);
/* The bit of `own_timers`, or else of `ticks`, or 0. */
uint32_t search_timers_mode(const sim_engine *engine);
/* Plays a whole run on a cluster that has the mode on. */
void search_generate_with_own_timers(search_generator *g);

#endif
