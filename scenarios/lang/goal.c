/* goal.c - see goal.h. */
#include "scenarios/lang/goal.h"
#include "scenarios/lang/conditions/conditions.h"
#include "sim/message.h"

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

static bool is_condition(const lang_predicate *p, const char *name)
{
    return p->what == lang_condition_named(name, strlen(name));
}

static bool is_about_snapshots(const sim_engine *engine, const lang_predicate *p)
{
    if (!p->match)
        return p->what->ops->reads == SIM_STATE_SNAPSHOT;
    const uint32_t type = p->match->message.type;
    return p->match->kind == SIM_EVENT_SNAPSHOT ||
           (type && sim_message_kind_of(engine, type - 1).topic == SIM_RPC_SNAPSHOT);
}

bool scenario_goal_mentions_snapshots(const scenario *s, size_t step)
{
    const lang_condition *c = condition_of(s, step);
    for (const lang_atom *a = c->atoms; a < c->atoms + c->n; a++)
        for (const lang_predicate *p = a->predicates; p < a->predicates + a->n; p++)
            if (is_about_snapshots(s->config.engine, p))
                return true;
    return false;
}

static void add_leaders(const lang_atom *a, scenario_leaders *out)
{
    const sim_set nodes = a->of_nodes && !a->nodes.words ? a->nodes.fixed : 0;
    for (const lang_predicate *p = a->predicates; p < a->predicates + a->n; p++) {
        const bool is_term =
            is_condition(p, "term") && p->relation == LANG_EQUAL && !p->other_what;
        if (is_condition(p, "leader"))
            out->nodes |= nodes;
        for (sim_id id = 0; is_term && (id = sim_next(nodes, id));)
            out->terms[id] = p->number;
    }
}

void scenario_goal_leaders(const scenario *s, size_t step, scenario_leaders *out)
{
    const lang_condition *c = condition_of(s, step);
    for (const lang_atom *a = c->atoms; a < c->atoms + c->n; a++)
        if (a->after_or)
            return;
    for (const lang_atom *a = c->atoms; a < c->atoms + c->n; a++)
        if (!a->negated)
            add_leaders(a, out);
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
