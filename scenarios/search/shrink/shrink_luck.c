/* shrink_luck.c - replaces a run that fails by luck with explicit steps, which need no seed.
 *
 * That works for a violation, and for a `never` that came to hold.  Any other line fails
 * because something has not happened, and no steps at all would have the same effect. */
#include "scenarios/lang/goal.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/scripts/spelling.h"
#include "scenarios/search/scripts/stages.h"
#include "scenarios/search/shrink/shrink_trials.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

enum { TRIALS_MAX = 4000 }; /* of one reduction */

typedef struct conversion {
    shrinker *shrinker;
    const scenario_editor *source;
    uint64_t seed;                     /* of the source */
    const scenario_parsed_line *never; /* that fails there, or NULL */
    script_conditions conditions;
    sim_arena arena;
    search_verdict verdict; /* of the latest trial */
} conversion;

static bool is_never(const scenario_parsed_line *line)
{
    return line->head.command && sim_verb_named(line->head.command->name) == SIM_VERB_NEVER;
}

/* Appends the set-up without a seed, and the lines.  Returns the number of the first of them.
 */
static uint32_t write_script(const conversion *c, const script *lines, sim_text *out)
{
    uint32_t rows = 1;
    for (size_t i = 0; i < c->source->setup_n; i++) {
        const scenario_parsed_line *line = &c->source->lines[i];
        if (search_sets_seed(line) || line->head.classes & SCENARIO_TOLERATES)
            continue;
        scenario_copy_rows(c->source, i, i + 1, out);
        rows++;
    }
    sim_text_put(out, "tolerant\n");
    for (size_t i = 0; i < lines->n; i++) {
        script_write_line(&lines->at[i], scenario_config(c->source->parsed), out);
        sim_text_char(out, '\n');
    }
    return rows + 1;
}

static bool meets_goal(const conversion *c)
{
    const search_verdict *original = &c->shrinker->verdict;
    const search_verdict *own = &c->verdict;
    if ((own->unfair_line && !original->unfair_line) ||
        (own->excuse && own->excuse != original->excuse))
        return false;
    return c->never ? own->result == VERDICT_PASSED : strcmp(own->cause, original->cause) == 0;
}

/* A `never` becomes an `expect`, so that only the steps can make its condition hold. */
static bool trial(void *self, const script *lines, uint32_t index, bool *idle)
{
    conversion *c = self;
    shrinker *s = c->shrinker;
    if (!shrink_has_budget(s))
        return false;
    sim_text text = {0};
    sim_text seeded = {0};
    const uint32_t first = write_script(c, lines, &text) + 1; /* after the seed's line */
    if (c->never) {
        const scenario_part *part = scenario_find_part(c->never, SCENARIO_PART_CONDITION);
        const scenario_span condition = scenario_words(c->never, part->first, part->end);
        sim_text_format(&text, "expect %.*s\n", (int)condition.len, condition.at);
    }
    search_write_with_seed(text.at, index ? search_other_seed(c->seed, index - 1) : c->seed,
                           &seeded);
    shrink_run_trial(
        s,
        &(search_trial){.text = seeded.at, .bugs = s->job->bugs, .events_max = s->events_max},
        &c->verdict);
    sim_text_free(&text);
    sim_text_free(&seeded);
    for (size_t i = 0; idle && i < lines->n; i++)
        idle[i] = !c->never && first + i > c->verdict.line;
    for (uint32_t i = 0; idle && i < c->verdict.skipped_n; i++)
        if (c->verdict.skipped[i] - first < lines->n)
            idle[c->verdict.skipped[i] - first] = true;
    return meets_goal(c) && (idle || !c->verdict.skipped_n);
}

/* The long script may need the seed, although its reduction does not. */
static bool reduce(conversion *c, script *lines)
{
    script_reduction job = {.trial = trial,
                            .self = c,
                            .seeds_n = SCRIPT_SEEDS,
                            .trials_left = TRIALS_MAX,
                            .nodes = sim_first_nodes(scenario_config(c->source->parsed)->nodes),
                            .conditions = &c->conditions};
    if (!script_reduce(&job, lines)) {
        job.seeds_n = 1;
        if (!script_reduce(&job, lines))
            return false;
    }
    for (uint32_t index = 0; index <= SCRIPT_OTHER_SEEDS; index++)
        if (!trial(c, lines, index, NULL))
            return false;
    return true;
}

/* The cause of a failed line says whether a majority is left.  That is no reason for a `never`
 * to fail, so the cause may change in that part. */
static bool adopt(conversion *c, const script *lines)
{
    shrinker *s = c->shrinker;
    const search_reason_proof proof = s->proof;
    const search_verdict before = s->verdict;
    sim_text_clear(&s->candidate);
    write_script(c, lines, &s->candidate);
    if (c->never) {
        scenario_write_variant(c->never, 0, 0, "", &s->candidate);
        sim_text_char(&s->candidate, '\n');
    }
    search_drop_empty_sections(&s->candidate);
    shrink_forget_refusals(s);
    if (c->never)
        shrink_run_trial(s, &(search_trial){.text = s->candidate.at, .bugs = s->job->bugs},
                         &s->verdict);
    s->proof = REASON_NONE; /* the repairs of a timed run do not apply to its steps */
    s->is_scripted = true;
    if (s->verdict.result == before.result && shrink_adopt_below(s, UINT64_MAX))
        return true;
    s->verdict = before;
    s->proof = proof;
    s->is_scripted = false;
    return false;
}

static void find_never(conversion *c, uint32_t line)
{
    const scenario *parsed = c->source->parsed;
    c->never = &c->source->lines[line - 1];
    for (size_t step = 0; step < scenario_steps_n(parsed) && !c->conditions.n; step++) {
        scenario_origin origin;
        scenario_origin_of(parsed, step, &origin);
        const char *text = NULL;
        for (uint32_t i = 0; origin.event_line == line &&
                             (text = scenario_goal_text(parsed, step, i, &c->arena));
             i++)
            SIM_LIST_ADD(&c->conditions, (script_condition){0, text});
    }
}

/* `line` is the one at which the text fails. */
static bool convert(shrinker *s, const char *text, uint32_t line)
{
    scenario_editor source = {0};
    scenario_editor_read(&source, text);
    const scenario_overrides over = search_planting(s->job->bugs);
    conversion c = {
        .shrinker = s, .source = &source, .seed = scenario_config(source.parsed)->seed};
    if (s->verdict.result == VERDICT_UNMET)
        find_never(&c, line);
    bool is_done = false;
    script lines = {0};
    for (int holds_disks = 0; holds_disks < 2 && !is_done && shrink_has_budget(s);
         holds_disks++) {
        lines.n = 0;
        is_done = script_spell(source.parsed, &over, holds_disks, &c.arena, &lines) &&
                  reduce(&c, &lines) && adopt(&c, &lines);
    }
    script_free(&lines);
    free(c.conditions.at);
    sim_arena_free(&c.arena);
    scenario_editor_free(&source);
    return is_done;
}

static bool can_convert(const shrinker *s)
{
    const search_verdict *v = &s->verdict;
    const bool is_of_never = v->result == VERDICT_UNMET && !v->endless && v->line &&
                             v->line <= s->best.n && is_never(line_at(s, v->line - 1));
    return (v->result == VERDICT_VIOLATION || is_of_never) &&
           !scenario_find_class(&s->best, SCENARIO_STEERS_THREADS) &&
           !reach_obstacle(s->best.parsed, &(scenario_overrides){0});
}

/* The shortest run is the quickest to reduce, but may have lost the easiest way. */
bool shrink_remove_luck(shrinker *s, uint32_t original_line)
{
    s->effort = s->spent + s->job->effort;
    return can_convert(s) && shrink_has_budget(s) &&
           !shrink_fails_with_other_seeds(s, s->best.text, &s->verdict) &&
           (convert(s, s->best.text, s->verdict.line) ||
            convert(s, s->job->text, original_line));
}
