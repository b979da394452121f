/* goal.h - the condition of a step, for a search that tries to make it hold. */
#ifndef SCENARIOS_LANG_GOAL_H
#define SCENARIOS_LANG_GOAL_H
#include "scenarios/lang/stepper.h"

/* Each function takes the index of a step that has a condition. */

/* Counts of events are only valid while a step of that step's section is open. */
bool scenario_goal_holds(scenario_stepper *r, size_t step);
/* Shifts one bit into `bits` for each property of each node, and for each other part of the
 * condition.  It is set if that part holds now. */
uint64_t scenario_goal_parts(scenario_stepper *r, size_t step, uint64_t bits);
/* The nodes that its node conditions and its events name. */
sim_set scenario_goal_nodes(const scenario *s, size_t step);
bool scenario_goal_mentions_snapshots(const scenario *s, size_t step);

typedef struct scenario_leaders {
    sim_set nodes;                     /* that must lead */
    uint64_t terms[SIM_NODES_MAX + 1]; /* by id, of any node; 0: it may have several */
} scenario_leaders;

/* Adds what the condition demands of the nodes that it names.  With `or`, that is nothing. */
void scenario_goal_leaders(const scenario *s, size_t step, scenario_leaders *out);
/* The parts between `and` and `or`, and after them the whole; then NULL.  The text lives as
 * long as the scenario and the arena. */
const char *scenario_goal_text(const scenario *s, size_t step, uint32_t index,
                               sim_arena *arena);

#endif
