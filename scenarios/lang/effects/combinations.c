/* combinations.c - a line that is idle in one combination may act in another. */
#include "scenarios/lang/effects/effects.h"
#include "scenarios/lang/parser.h"

/* Takes out the lines that act in this run.  One that fails may not have come to them, and it
 * fails the scenario anyway. */
static void try_run(const scenario *s, const scenario_overrides *o, const volatile bool *stop,
                    scenario_idle_keys *keys)
{
    scenario_diagnostics mistakes = {0};
    sim *t = scenario_cluster(s, o, &mistakes);
    scenario_diagnostics_free(&mistakes);
    if (!t)
        return;
    scenario_outcome outcome;
    scenario_run_with(s, t, o, stop, &outcome);
    sim_free(t);
    const scenario_idle_keys idle = scenario_idle_keys_of(&outcome);
    if (!outcome.not_applicable)
        scenario_idle_keys_intersect(keys, &idle);
    scenario_outcome_free(&outcome);
}

static void try_combination(const scenario *s, const char *name, const scenario_overrides *o,
                            const volatile bool *stop, scenario_idle_keys *keys)
{
    scenario *other = lang_parse_other_combination(s, name);
    if (!other)
        return;
    scenario_overrides over = {.seed = o->seed,
                               .bugs = o->bugs,
                               .bugs_n = o->bugs_n,
                               .options = o->options,
                               .options_n = o->options_n,
                               .keep_going = true};
    const uint64_t seeds_n = o->other_runs ? o->other_runs->seeds_n : 0;
    if (!seeds_n)
        try_run(other, &over, stop, keys);
    for (uint64_t i = 0; i < seeds_n && keys->n; i++) {
        const uint64_t seed = o->other_runs->first_seed + i;
        over.seed = &seed;
        try_run(other, &over, stop, keys);
    }
    scenario_free(other);
}

void scenario_judge_combinations(const scenario *s, const scenario_overrides *o,
                                 const volatile bool *stop, scenario_outcome *out)
{
    if (s->combinations_n <= 1 || out->result != SCENARIO_PASSED)
        return;
    scenario_idle_keys keys = lang_suspect_lines(s, o, out);
    for (uint32_t i = 0; i < s->combinations_n && keys.n; i++) {
        sim_text name = {0};
        scenario_combination_name(s, i, NULL, &name);
        try_combination(s, name.at, o, stop, &keys);
        sim_text_free(&name);
    }
    lang_fail_at_first_of(&keys, out);
}
