/* stages.h - the places at which a scenario can get more lines, and the scenario with them.
 *
 * A stage is a row of `expect` steps in one section, which must hold together.  Lines are added
 * before its first one.  They never go into a block, where they would apply to every round and
 * every call.  So an `expect` in the middle of a block begins no stage. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_STAGES_H
#define SCENARIOS_SEARCH_SCRIPTS_STAGES_H
#include "scenarios/lang/editor.h"
#include "scenarios/lang/goal.h"
#include "scenarios/search/scripts/reduction.h"

typedef struct reach_stage {
    size_t first, end; /* its steps */
    uint32_t line;     /* of the scenario's own file, before which the lines go */
    sim_set nodes;     /* that its conditions name */
    scenario_leaders leaders;
    bool mentions_snapshots;
} reach_stage;

typedef struct reach_stages {
    const scenario *scenario;
    reach_stage *at;
    size_t n, capacity;
    script_conditions conditions;
    sim_arena arena;
} reach_stages;

/* Completes "cannot search", if explicit steps cannot drive this scenario; else NULL. */
const char *reach_obstacle(const scenario *s, const scenario_overrides *over);
/* Whether a search for steps is worth offering when this line has failed. */
bool reach_applies(const scenario *s, const scenario_overrides *over, uint32_t line);

/* Two nodes that the stage wants to lead the same term, or none. */
sim_set reach_rivals(const reach_stage *stage);

void reach_stages_find(const scenario *s, reach_stages *out);
void reach_stages_free(reach_stages *stages);
/* The scenario with the lines, which the caller frees.  NULL if it has a mistake. */
scenario *reach_stages_fill(const reach_stages *stages, const script *lines);
/* The index that the line at this place of the script has among the steps of that scenario. */
static inline size_t reach_step_of(const reach_stages *stages, const script *lines, size_t at)
{
    return stages->at[lines->at[at].stage].first + at;
}

#endif
