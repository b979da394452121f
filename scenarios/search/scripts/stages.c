/* stages.c - finds the places at which `wavetank reach` may add lines (see stages.h).
 *
 *     elect n1
 *                           <- lines for stage 0
 *     expect n2 leader      stage 0
 *     expect n1 follower    stage 0 too, because both must hold together
 *     crash n2
 *                           <- lines for stage 1
 *     expect n3 leader      stage 1 */
#include "scenarios/search/scripts/stages.h"
#include "scenarios/lang/outline.h"
#include "sim/base/memory.h"
#include "sim/engine_modes.h"

#include <stdlib.h>
#include <string.h>

enum { CONDITIONS_MAX = 12 }; /* of one stage, which a reduction tries after `until` */

const char *reach_obstacle(const scenario *s, const scenario_overrides *over)
{
    const sim_engine *engine = scenario_config(s)->engine;
    sim_options values = scenario_config(s)->options;
    scenario_override_options(over, &values, &(sim_error){0});
    sim_modes_resolve(engine, values.modes);
    if (scenario_combinations_n(s))
        return "a scenario that has 'with', because each combination needs its own steps; "
               "write one of the values in its place";
    if (values.network == SIM_NETWORK_TCP)
        return "with 'option network tcp', where a script cannot lose single messages";
    if (sim_modes_include(values.modes, "own_timers"))
        return "in the mode 'own_timers', where a script cannot fire a timer";
    return engine->unrepeatable ? "on an engine that is not deterministic" : NULL;
}

static size_t conditions_of_stage(const script_conditions *all, uint32_t stage)
{
    size_t n = 0;
    while (n < all->n && all->at[all->n - 1 - n].stage == stage) /* they are the last ones */
        n++;
    return n;
}

/* Adds an expectation to the last stage. */
static void add_step(reach_stages *stages, size_t step)
{
    const scenario *s = stages->scenario;
    const uint32_t last = (uint32_t)stages->n - 1;
    reach_stage *stage = &stages->at[last];
    stage->end = step + 1;
    stage->nodes |= scenario_goal_nodes(s, step);
    stage->mentions_snapshots |= scenario_goal_mentions_snapshots(s, step);
    scenario_goal_leaders(s, step, &stage->leaders);
    const char *text = NULL;
    for (uint32_t i = 0; (text = scenario_goal_text(s, step, i, &stages->arena)); i++)
        if (conditions_of_stage(&stages->conditions, last) < CONDITIONS_MAX)
            SIM_LIST_ADD(&stages->conditions, (script_condition){last, text});
}

sim_set reach_rivals(const reach_stage *stage)
{
    const scenario_leaders *wanted = &stage->leaders;
    for (sim_id one = 0; (one = sim_next(wanted->nodes, one));)
        for (sim_id other = one; (other = sim_next(wanted->nodes, other));)
            if (wanted->terms[one] && wanted->terms[one] == wanted->terms[other])
                return sim_one(one) | sim_one(other);
    return 0;
}

static bool continues_last_stage(const reach_stages *stages, size_t step)
{
    const scenario *s = stages->scenario;
    return stages->n && stages->at[stages->n - 1].end == step &&
           scenario_step_at(s, step - 1).section == scenario_step_at(s, step).section;
}

void reach_stages_find(const scenario *s, reach_stages *out)
{
    *out = (reach_stages){.scenario = s};
    scenario_step_cursor cursor = {0};
    uint32_t previous_top = 0;
    while (scenario_next_step(s, &cursor)) {
        const size_t step = cursor.next_step - 1;
        /* All steps of a block have its first line as their `top`.  Lines can be added only
         * before that, so only its first step can begin a stage. */
        const bool can_get_lines = cursor.top != previous_top;
        previous_top = cursor.top;
        if (cursor.emits != SCENARIO_EMITS_EXPECT)
            continue;
        if (continues_last_stage(out, step)) {
            add_step(out, step);
        } else if (can_get_lines) {
            SIM_LIST_ADD(out, (reach_stage){.first = step, .line = cursor.top});
            add_step(out, step);
        }
    }
}

void reach_stages_free(reach_stages *stages)
{
    free(stages->at);
    free(stages->conditions.at);
    sim_arena_free(&stages->arena);
    *stages = (reach_stages){0};
}

bool reach_applies(const scenario *s, const scenario_overrides *over, uint32_t line)
{
    reach_stages stages;
    reach_stages_find(s, &stages);
    bool is_in_stage = false;
    for (size_t i = 0; i < stages.n; i++) {
        for (size_t step = stages.at[i].first; step < stages.at[i].end; step++) {
            scenario_origin origin;
            scenario_origin_of(s, step, &origin);
            if (origin.event_line == line)
                is_in_stage = true;
        }
    }
    reach_stages_free(&stages);
    return is_in_stage && !scenario_asks_measures(s) && !reach_obstacle(s, over);
}

scenario *reach_stages_fill(const reach_stages *stages, const script *lines)
{
    const sim_config *config = scenario_config(stages->scenario);
    scenario_edit *edits = sim_alloc((lines->n + 1) * sizeof *edits);
    sim_text text = {0};
    bool fits = true;
    for (size_t i = 0; i < lines->n && fits; i++) {
        sim_text_clear(&text);
        script_write_line(&lines->at[i], config, &text);
        edits[i].op = SCENARIO_INSERT;
        edits[i].at.line = stages->at[lines->at[i].stage].line;
        fits = text.len < SCENARIO_EDIT_BYTES;
        if (fits)
            memcpy(edits[i].text, text.at, text.len);
    }
    scenario *filled =
        fits ? scenario_edited(stages->scenario, edits, lines->n, config->engine) : NULL;
    sim_text_free(&text);
    free(edits);
    return filled;
}
