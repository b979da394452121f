/* comparisons.c - what a condition compares its value with: a literal, or a value of a node.
 *
 *     n1 commit 2      n1 commit >= 2      n1 commit >= n2 applied      n1 log != n2 log
 *
 * Numbers have all six relations.  A row with `node_same` has no order, and only `==` and `!=`.
 */
#include "scenarios/lang/conditions/conditions.h"

/* ---- reading ----------------------------------------------------------------------------- */

bool lang_is_available(lang_parser *p, const scenario_command_info *what)
{
    const lang_token *t = &p->tokens[p->at - 1];
    return !p->source || !what->ops->available || what->ops->available(p->source) ||
           lang_mistake(p, t, "ask for it with 'expect' in a scenario",
                        "this trace does not record %s", lang_q(p, t));
}

bool lang_parse_bound(lang_parser *p, lang_predicate *out)
{
    const uint32_t words_n = lang_relation_at(p, p->at, &out->relation);
    p->at += words_n;
    return words_n || !lang_take_if(p, "at") ||
           lang_mistake(p, lang_peek(p), lang_hint_forms(p),
                        "'least' or 'most' must follow 'at'");
}

bool lang_parse_value(lang_parser *p, lang_predicate *out)
{
    if (!lang_parse_bound(p, out))
        return false;
    if (!lang_peek(p))
        return lang_need(p, "a number") != NULL;
    return lang_parse_number(p, lang_format(p->arena, "'%s'", out->what->name), 0, UINT64_MAX,
                             &out->number);
}

static const scenario_command_info *condition_at(const lang_parser *p, uint32_t at)
{
    const lang_token *t = p->tokens + at;
    return at < p->n && !t->quoted ? lang_row_named(p->conditions, t->text, t->len) : NULL;
}

static bool is_comparable(const lang_ops *ops)
{
    return ops->is_number || ops->node_same;
}

/* A node can be the literal of `vote`, so in `n2 vote == n1 term 2`, it has no value. */
static bool next_is_value_of_node(const lang_parser *p, const lang_predicate *t)
{
    lang_relation relation;
    const uint32_t node = p->at + lang_relation_at(p, p->at, &relation);
    if (node == p->at || node == p->n || !lang_is_nodes(p, &p->tokens[node]))
        return false;
    return !t->what->ops->node_same || condition_at(p, node + 1) == t->what;
}

static bool parse_value_of_node(lang_parser *p, lang_predicate *out)
{
    if (!lang_parse_bound(p, out) || !lang_parse_node(p, &out->other))
        return false;
    const lang_token *name = lang_peek(p);
    const scenario_command_info *what = condition_at(p, p->at);
    if (what != out->what && !(what && what->ops->is_number))
        return lang_mistake(p, name, "the form is: expect n1.commit >= n2.commit",
                            "a number of that node, such as 'commit', must stand here");
    p->at++;
    out->other_what = what;
    return lang_is_available(p, what);
}

bool lang_parse_operand(lang_parser *p, lang_predicate *out)
{
    return next_is_value_of_node(p, out) ? parse_value_of_node(p, out)
                                         : lang_parse_value(p, out);
}

bool lang_parse_predicate(lang_parser *p, lang_predicate *out)
{
    const lang_ops *ops = out->what->ops;
    const uint32_t sign_n = ops->node_same ? lang_relation_at(p, p->at, &out->relation) : 0;
    if (!lang_is_equality(out->relation))
        return lang_mistake(p, lang_peek(p), "compare it with == or !=", "'%s' is no number",
                            out->what->name);
    if (is_comparable(ops) && next_is_value_of_node(p, out))
        return parse_value_of_node(p, out);
    p->at += sign_n;
    return ops->node_parse(p, out);
}

/* ---- asking ------------------------------------------------------------------------------ */

sim_id lang_other_node(const lang_run *r, const lang_predicate *t)
{
    sim_set set = 0;
    return t->other_what && lang_resolve(r, t->other, 0, &set, NULL) ? sim_next(set, 0) : 0;
}

bool lang_number_is(const lang_predicate *t, uint64_t actual)
{
    return lang_relation_holds(t->relation, actual, t->number);
}

bool lang_operand_is(const lang_run *r, const lang_predicate *t, uint64_t actual)
{
    if (!t->other_what)
        return lang_number_is(t, actual);
    const sim_id other = lang_other_node(r, t);
    return other &&
           lang_relation_holds(t->relation, actual, t->other_what->ops->value(r, other));
}

static bool is_crashed(const lang_run *r, sim_id node)
{
    return node && r->source->lifecycle(r->self, node) == SIM_CRASHED;
}

bool lang_lacks_value(const lang_run *r, const lang_predicate *t, sim_id node)
{
    if (t->what->ops->is_volatile && is_crashed(r, node))
        return true;
    return t->other_what && t->other_what->ops->is_volatile &&
           is_crashed(r, lang_other_node(r, t));
}

bool lang_predicate_holds(lang_run *r, const lang_predicate *t, sim_id node)
{
    const lang_ops *ops = t->what->ops;
    if (lang_lacks_value(r, t, node))
        return false;
    if (!ops->node_same)
        return ops->node_holds(r, t, node);
    const sim_id other = lang_other_node(r, t);
    if (t->other_what && !other)
        return false;
    if (ops->reads & SIM_STATE_ROLE && (is_crashed(r, node) || is_crashed(r, other)))
        return false; /* it follows no node, so not even `!=` holds */
    const bool is_same =
        other ? ops->node_same(r, t, node, other) : ops->node_holds(r, t, node);
    return is_same == (t->relation == LANG_EQUAL);
}

uint64_t lang_number_to_reach(const lang_run *r, const lang_predicate *t)
{
    if (t->relation != LANG_EQUAL && !lang_is_lower_bound(t->relation))
        return 0;
    const sim_id other = lang_other_node(r, t);
    if (other && !t->other_what->ops->is_number)
        return t->what->ops->reads == SIM_STATE_LAST ? lang_view(r, other)->last.index : 0;
    uint64_t number = t->points_n ? t->points[t->points_n - 1].index : t->point.index;
    if (!number)
        number = other ? t->other_what->ops->value(r, other) : t->number;
    return number + (t->relation == LANG_ABOVE);
}

/* ---- showing ----------------------------------------------------------------------------- */

void lang_show_value(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    if (t->what->ops->is_volatile && is_crashed(r, node))
        sim_text_put(out, "crashed");
    else
        t->what->ops->node_actual(r, t, node, out);
}

void lang_show_other_value(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    sim_set set = 0;
    const char *why = "";
    if (!t->other_what)
        return;
    if (!lang_resolve(r, t->other, 0, &set, &why)) {
        sim_text_format(out, " and %s", why);
        return;
    }
    const sim_id other = sim_next(set, 0);
    sim_text_format(out, " and %s ", lang_name(r, other));
    const lang_predicate mirrored = {.what = t->other_what,
                                     .relation = t->relation,
                                     .other_what = t->what,
                                     .other.fixed = sim_one(node)};
    lang_show_value(r, &mirrored, other, out);
}
