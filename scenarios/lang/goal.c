/* goal.c - see goal.h. */
#include "scenarios/lang/goal.h"
#include "scenarios/lang/conditions/conditions.h"

#include <assert.h>
#include <string.h>

static const lang_condition *condition_of(const scenario *s, size_t step)
{
    assert(step < s->steps_n && s->steps[step].args->condition);
    return s->steps[step].args->condition;
}

bool scenario_goal_holds(scenario_stepper *r, size_t step)
{
    return lang_holds(r, condition_of(r->s, step));
}

static uint64_t add_part(lang_run *r, lang_atom part, uint64_t bits)
{
    part.after_or = false;
    return bits << 1 | lang_holds(r, &(lang_condition){.atoms = &part, .n = 1});
}

uint64_t scenario_goal_parts(scenario_stepper *r, size_t step, uint64_t bits)
{
    const lang_condition *c = condition_of(r->s, step);
    for (const lang_atom *a = c->atoms; a < c->atoms + c->n; a++) {
        if (!a->of_nodes || a->negated || a->nodes.words) {
            bits = add_part(r, *a, bits);
            continue;
        }
        for (sim_id id = 0; (id = sim_next(a->nodes.fixed, id));) {
            for (uint32_t i = 0; i < a->n; i++) {
                lang_atom part = *a;
                part.nodes = (lang_nodes){.fixed = sim_one(id)};
                part.predicates += i;
                part.n = 1;
                bits = add_part(r, part, bits);
            }
        }
    }
    return bits;
}

sim_set scenario_goal_nodes(const scenario *s, size_t step)
{
    const lang_condition *c = condition_of(s, step);
    sim_set nodes = 0;
    for (const lang_atom *a = c->atoms; a < c->atoms + c->n; a++) {
        nodes |= a->nodes.fixed;
        for (const lang_predicate *p = a->predicates; p < a->predicates + a->n; p++) {
            nodes |= p->node.fixed;
            if (p->match)
                nodes |= sim_one(p->match->node) | p->match->message.from.fixed |
                         p->match->message.to.fixed;
        }
    }
    return nodes;
}

bool scenario_goal_mentions_snapshots(const scenario *s, size_t step)
{
    const char *text = condition_of(s, step)->text;
    return strstr(text, "snapshot") || strstr(text, "Snap") || lang_has_word(text, "first");
}

const char *scenario_goal_text(const scenario *s, size_t step, uint32_t index, sim_arena *arena)
{
    const lang_condition *c = condition_of(s, step);
    if (c->n == 1 || index >= c->n)
        return index == (c->n == 1 ? 0 : c->n) ? c->text : NULL;
    const lang_atom *a = &c->atoms[index];
    return a->negated && !sim_starts_with(a->text, "no ")
               ? lang_format(arena, "not %s", a->text)
               : a->text;
}
