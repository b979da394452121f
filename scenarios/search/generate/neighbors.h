/* neighbors.h - plays a tactic in another way than it is written.
 *
 * A tactic aims at one situation, and a bug often lies next to it.  So this leaves out some of
 * a tactic's faults and cures, and lets something old arrive afterwards: the copy of a message,
 * or the reports of a node's writes.  Then it demands progress at once, before a new leader or
 * a snapshot can cure the harm. */
#ifndef SCENARIOS_SEARCH_GENERATE_NEIGHBORS_H
#define SCENARIOS_SEARCH_GENERATE_NEIGHBORS_H
#include "scenarios/search/generate/generator.h"

void search_play_neighbor(search_generator *g);

#endif
