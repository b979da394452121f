/* sync_tactics.h - the tactics of tactics.c that crash a library during its syncs. */
#ifndef SCENARIOS_SEARCH_GENERATE_SYNC_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_SYNC_TACTICS_H
#include "scenarios/search/generate/generator.h"

void search_torn_and_written_again(search_generator *g);
void search_crashes_between_syncs(search_generator *g);

#endif
