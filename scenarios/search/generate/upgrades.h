/* upgrades.h - changes the builds of the nodes in a random run of a mixed cluster.
 *
 * All nodes begin on the old build.  Some are upgraded at once, and others between two tactics,
 * or when they restart anyway.  One node usually stays old, so that the goals are demanded of a
 * cluster that is still mixed.
 *
 * The generator goes by the builds that it has asked for, and not by those that the nodes have.
 * So a seed has the same restarts when sim_builds_restrict() keeps all nodes on one build.
 * Without `mixing`, these functions draw no random number. */
#ifndef SCENARIOS_SEARCH_GENERATE_UPGRADES_H
#define SCENARIOS_SEARCH_GENERATE_UPGRADES_H
#include "scenarios/search/generate/generator.h"

void search_upgrade_at_start(search_generator *g);
void search_upgrade_between_tactics(search_generator *g);
/* Upgrades a node if all are old. */
void search_upgrade_before_goals(search_generator *g);
/* Leaves a bare majority in which one node has missed the latest writes, as when an operator
 * takes the next server down before the previous one has caught up. */
void search_upgrade_too_fast(search_generator *g);

#endif
