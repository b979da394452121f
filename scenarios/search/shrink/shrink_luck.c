/* shrink_luck.c - replaces a run that fails by luck with explicit steps, which need no seed.
 *
 * For example, a violation in `advance 2s` may need one seed's timeouts.  convert() writes the
 * run as its single timeouts and deliveries (spelling.h), reduces these to a few lines
 * (reduction.h), and adopts them if they fail with other seeds too.
 *
 * That is done only for a violation, and for a `never` that came to hold.  An `await`, for
 * example, fails because something has not happened, which a script without any steps would
 * show too. */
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
    script_conditions conditions;      /* of that `never`, for `settle until` */
    sim_arena arena;
    search_verdict verdict; /* of the latest trial */
} conversion;

static bool is_never(const scenario_parsed_line *line)
{
    return line->head.command && sim_verb_named(line->head.command->name) == SIM_VERB_NEVER;
}

/* Appends the set-up without a seed, and the lines.  Returns how many lines that set-up has. */
static uint32_t write_script(const conversion *c, const script *lines, sim_text *out)
{
    uint32_t setup_n = 0;
    for (size_t i = 0; i < c->source->setup_n; i++) {
        const scenario_parsed_line *line = &c->source->lines[i];
        if (search_sets_seed(line) || line->head.classes & SCENARIO_TOLERATES)
            continue;
        scenario_copy_rows(c->source, i, i + 1, out);
        setup_n++;
    }
    sim_text_put(out, "tolerant\n");
    setup_n++;
    for (size_t i = 0; i < lines->n; i++) {
        script_write_line(&lines->at[i], scenario_config(c->source->parsed), out);
        sim_text_char(out, '\n');
    }
    return setup_n;
}

static bool meets_goal(const conversion *c)
{
    const search_verdict *original = &c->shrinker->verdict;
    const search_verdict *own = &c->verdict;
    /* The script must not bring a fault that Raft need not survive.  `unfair_line` says that
     * the run has any such fault, and `excuse` why this very failure may not be the engine's
     * fault. */
    if ((own->unfair_line && !original->unfair_line) ||
        (own->excuse && own->excuse != original->excuse))
        return false;
    /* A `never` has become an `expect` of its condition (see trial()), which must pass. */
    return c->never ? own->result == VERDICT_PASSED : strcmp(own->cause, original->cause) == 0;
}

/* Marks the lines that the latest trial has skipped, or has not reached before its violation.
 * The script begins at `first_line` of the text. */
static void mark_idle_lines(const conversion *c, const script *lines, uint32_t first_line,
                            bool *idle)
{
    for (size_t i = 0; i < lines->n; i++)
        idle[i] = !c->never && first_line + i > c->verdict.line;
    for (uint32_t i = 0; i < c->verdict.skipped_n; i++) {
        const uint32_t line = c->verdict.skipped[i];
        if (line >= first_line && line - first_line < lines->n)
            idle[line - first_line] = true;
    }
}

/* A script_trial_fn.  Seed number 0 is the source's own.  A `never` becomes an `expect`, so
 * that only the steps can make its condition hold. */
static bool trial(void *self, const script *lines, uint32_t seed_number, bool *idle)
{
    conversion *c = self;
    shrinker *s = c->shrinker;
    if (!shrink_has_budget(s))
        return false;
    sim_text text = {0};
    const uint32_t setup_n = write_script(c, lines, &text);
    if (c->never) {
        const scenario_part *part = scenario_find_part(c->never, SCENARIO_PART_CONDITION);
        const scenario_span condition = scenario_words(c->never, part->first, part->end);
        sim_text_format(&text, "expect %.*s\n", (int)condition.len, condition.at);
    }
    sim_text seeded = {0};
    const uint64_t seed = seed_number ? search_other_seed(c->seed, seed_number - 1) : c->seed;
    search_write_with_seed(text.at, seed, &seeded);
    shrink_run_trial(
        s,
        &(search_trial){.text = seeded.at, .bugs = s->job->bugs, .events_max = s->events_max},
        &c->verdict);
    sim_text_free(&text);
    sim_text_free(&seeded);
    /* With `idle` NULL, the script must work as it is, with no line skipped. */
    if (!idle)
        return meets_goal(c) && !c->verdict.skipped_n;
    const uint32_t lines_before_script = setup_n + 1; /* with that of the seed */
    mark_idle_lines(c, lines, lines_before_script + 1, idle);
    return meets_goal(c);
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

/* Makes the script the best text.  False: the best text and its verdict stay as they were. */
static bool adopt(conversion *c, const script *lines)
{
    shrinker *s = c->shrinker;
    const search_reason_proof proof = s->proof;
    const search_verdict before = s->verdict;
    sim_text_clear(&s->candidate);
    write_script(c, lines, &s->candidate);
    if (c->never) {
        scenario_write_variant(c->never, 0, 0, "", &s->candidate); /* as it is */
        sim_text_char(&s->candidate, '\n');
    }
    search_drop_empty_sections(&s->candidate);
    /* The shrinker remembers which candidates it has refused.  A script is judged by other
     * rules, so those answers no longer apply. */
    shrink_forget_refusals(s);
    /* The cause of a failed line says whether the cluster is healed.  That is no reason for a
     * `never` to fail, so the cause may change.  A candidate must have the shrinker's cause, so
     * this run overwrites the shrinker's verdict with the script's.  Only the result must stay
     * the same.  `before` is put back if the script is refused. */
    if (c->never)
        shrink_run_trial(s, &(search_trial){.text = s->candidate.at, .bugs = s->job->bugs},
                         &s->verdict);
    /* From now on, candidates need not keep the reason (reason.h).  That was found for the
     * timed run, and does not apply to its steps. */
    s->proof = REASON_NONE;
    s->is_scripted = true;
    if (s->verdict.result == before.result && shrink_adopt_below(s, UINT64_MAX))
        return true;
    s->verdict = before;
    s->proof = proof;
    s->is_scripted = false;
    return false;
}

/* Notes the `never` at this line, and the parts of its condition. */
static void find_never(conversion *c, uint32_t line)
{
    const scenario *parsed = c->source->parsed;
    c->never = &c->source->lines[line - 1];
    for (size_t step = 0; step < scenario_steps_n(parsed) && !c->conditions.n; step++) {
        scenario_origin origin;
        scenario_origin_of(parsed, step, &origin);
        if (origin.event_line != line)
            continue;
        const char *text = NULL;
        for (uint32_t i = 0; (text = scenario_goal_text(parsed, step, i, &c->arena)); i++)
            SIM_LIST_ADD(&c->conditions, (script_condition){.text = text});
    }
}

/* holds_disks: see script_spell(). */
static bool try_script(conversion *c, bool holds_disks)
{
    if (!shrink_has_budget(c->shrinker))
        return false;
    const scenario_overrides over = search_planting(c->shrinker->job->bugs);
    script lines = {0};
    bool is_done = false;
    if (script_spell(c->source->parsed, &over, holds_disks, &c->arena, &lines) &&
        reduce(c, &lines))
        is_done = adopt(c, &lines);
    script_free(&lines);
    return is_done;
}

/* `line` is the one at which the text fails. */
static bool convert(shrinker *s, const char *text, uint32_t line)
{
    scenario_editor source = {0};
    scenario_editor_read(&source, text);
    conversion c = {
        .shrinker = s, .source = &source, .seed = scenario_config(source.parsed)->seed};
    if (s->verdict.result == VERDICT_UNMET)
        find_never(&c, line);
    /* In manual mode a write ends at once.  A failure that needs one to be pending also needs
     * held disks, which make a longer script. */
    bool is_done = try_script(&c, /*holds_disks=*/false);
    if (!is_done)
        is_done = try_script(&c, /*holds_disks=*/true);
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

bool shrink_remove_luck(shrinker *s, uint32_t original_line)
{
    s->effort = s->spent + s->job->effort;
    if (!can_convert(s) || !shrink_has_budget(s))
        return false;
    if (shrink_fails_with_other_seeds(s, s->best.text, &s->verdict))
        return false; /* it needs no luck */
    /* The shortest run is the quickest to reduce, but may have lost the easiest way. */
    if (convert(s, s->best.text, s->verdict.line))
        return true;
    return convert(s, s->job->text, original_line);
}
