/* race_tactics.h - the part of a random run that looks for races between a node's threads. */
#ifndef SCENARIOS_SEARCH_GENERATE_RACE_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_RACE_TACTICS_H
#include "scenarios/search/generate/generator.h"

/* The mode in which an engine with threads draws their order from its seed. */
#define SEARCH_SHUFFLE_MODE "shuffle"

/* Gives a node work and stops a thread in it, changes the node, and lets the thread go on. */
void search_race(search_generator *g);
/* The same, where the work is another tactic. */
void search_race_during(search_generator *g, void (*tactic)(search_generator *g));
/* Shuts nodes down while one of their threads is stopped. */
void search_race_with_shutdown(search_generator *g);

#endif
