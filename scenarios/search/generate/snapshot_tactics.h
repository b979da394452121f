/* snapshot_tactics.h - the tactics of tactics.c that aim at mistakes with snapshots. */
#ifndef SCENARIOS_SEARCH_GENERATE_SNAPSHOT_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_SNAPSHOT_TACTICS_H
#include "scenarios/search/generate/generator.h"

void search_snapshot_over_tail(search_generator *g);
void search_snapshot_while_writing(search_generator *g);
void search_late_snapshot(search_generator *g);
void search_snapshot_after_vote(search_generator *g);
void search_append_into_snapshot(search_generator *g);

#endif
