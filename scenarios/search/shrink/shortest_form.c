/* shortest_form.c - see shortest_form.h. */
#include "scenarios/search/shrink/shortest_form.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/shrinker.h"

#include <string.h>

enum {
    LONG_STEPS = 20,
    LONG_EVENTS = 500,
    EFFORT = 250000, /* in events */
    RUNS_MIN = 10,   /* of the original's length, that the effort must allow */
    SHOWN_COMMANDS_MAX = 12,
};

bool search_is_long_run(const scenario *s, const trace *t)
{
    return scenario_steps_n(s) > LONG_STEPS || t->footer.events > LONG_EVENTS;
}

bool search_may_find_shortest_form(const scenario *s, const trace *t)
{
    return scenario_config(s)->engine == &sim_engine_native && rerun_failure_to_prove(t) &&
           sim_equals(t->footer.result, run_ending_name(RUN_END_VIOLATION)) &&
           search_is_long_run(s, t) && t->events_n <= EFFORT / RUNS_MIN;
}

static void take(void *self, const char *text, const search_verdict *verdict, uint64_t cost)
{
    (void)cost;
    sim_text_set(self, verdict->result == VERDICT_VIOLATION ? text : "");
}

void search_find_shortest_form(const scenario *s, const scenario_overrides *over,
                               const trace *t, rerun_cost *cost, trace_proof *proof)
{
    /* An earlier failed expectation would end the shrinker's runs. */
    if (!search_may_find_shortest_form(s, t) || t->first_failure != proof->failure)
        return;
    sim_text flat = {0}, original = {0};
    sim_text shortest = sim_text_of("");
    scenario_flatten(s, &flat);
    scenario_write_with_settings(flat.at, &(scenario_settings){.over = *over, .parsed = s},
                                 &original);
    (void)search_shrink(&(search_shrink_job){.text = original.at,
                                             .judge = search_judge,
                                             .effort = EFFORT,
                                             .improved = take,
                                             .self = &shortest,
                                             .keeps_titles = true,
                                             .removes_luck = true});
    cost->events += EFFORT;
    const uint32_t commands = search_count_commands(shortest.at);
    if (commands < search_count_commands(original.at) && commands <= SHOWN_COMMANDS_MAX &&
        shortest.len < sizeof proof->shortest_form)
        memcpy(proof->shortest_form, shortest.at, shortest.len + 1);
    sim_text_free(&flat);
    sim_text_free(&original);
    sim_text_free(&shortest);
}
