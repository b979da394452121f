/* conditions.c - conditions as a whole: `not A and NODES x y and B`, read, asked and shown; and
 * the groups of them that there are. */
#include "scenarios/lang/conditions/conditions.h"

#include <string.h>

enum { ATOMS_MAX = 32, PREDICATES_MAX = 16 };

const scenario_group scenario_conditions[] = {
    {"Of nodes", lang_node_conditions},
    {"Of the cluster", lang_cluster_conditions},
    {"Of what happened", lang_history_conditions},
    {"Of requests", lang_request_conditions},
    {NULL, NULL},
};

const scenario_command_info *lang_condition_named(const char *name, size_t len)
{
    return lang_row_named(scenario_conditions, name, len);
}

/* ---- reading ----------------------------------------------------------------------- */

/* Names for a suggestion: of the conditions that stand after nodes, or alone. */
static uint32_t condition_names(bool of_nodes, const char **names, uint32_t max)
{
    const scenario_command_info *c;
    uint32_t n = 0;
    for (uint32_t i = 0; n < max && (c = scenario_row(scenario_conditions, i, NULL)); i++)
        if (of_nodes ? c->ops->node_parse != NULL : c->ops->cluster_parse != NULL)
            names[n++] = c->name;
    return n;
}

static bool no_condition(lang_parser *p, const lang_token *t)
{
    static const char *const fillers[] = {"is", "has", "=", "==", "at", "in", "of"};
    const char *names[64];
    uint32_t n = condition_names(true, names, 64);
    if (lang_looks_like_node(t))
        return lang_no_node(p, t);
    if (!t->quoted && lang_is_in(fillers, sizeof fillers / sizeof *fillers, t->text))
        return lang_mistake(p, t, "leave it out: expect n1 leader term 2",
                            "%s does not belong here", lang_q(p, t));
    p->condition = t->quoted ? NULL : lang_condition_named(t->text, t->len);
    if (p->condition)
        return lang_mistake(p, t, lang_hint_forms(p), "%s is not said of nodes", lang_q(p, t));
    return lang_mistake(p, t,
                        lang_hint_nearest(p, t, names, n, "'wavetank help expect' lists them"),
                        "there is no condition %s on a node", lang_q(p, t));
}

static bool is_node_condition(const lang_token *t)
{
    const scenario_command_info *c =
        t && !t->quoted ? lang_condition_named(t->text, t->len) : NULL;
    return c && c->ops->node_parse;
}

/* With several nodes or conditions, readers would disagree about what `not` covers. */
static bool misplaced_not(lang_parser *p, const lang_token *t)
{
    return lang_mistake(p, t,
                        "write it before each node: expect not n2 leader and not n3 leader",
                        "'not' after a node goes with one node and one condition");
}

static bool parse_predicates(lang_parser *p, lang_atom *out)
{
    lang_predicate predicates[PREDICATES_MAX];
    uint32_t n = 0;
    if (!lang_parse_subjects(p, &out->nodes))
        return false;
    const lang_token *negation = lang_next_is(p, "not") ? lang_take(p) : NULL;
    if (lang_at_end(p))
        return lang_mistake(p, lang_peek(p), "write, for instance: expect n1 leader term 1",
                            "what must be true of the nodes is missing here");
    const uint32_t from = p->at;
    while (!lang_at_end(p)) {
        const bool other_nodes = n && lang_starts_nodes(p);
        const lang_token *t = lang_take(p);
        if (lang_is_word(t, "not"))
            return misplaced_not(p, t);
        if (other_nodes && !is_node_condition(t))
            return lang_mistake(p, t, "write, for instance: expect n1 leader and n2 follower",
                                "'and' is missing before %s", lang_q(p, t));
        if (!is_node_condition(t))
            return no_condition(p, t);
        const scenario_command_info *what = lang_condition_named(t->text, t->len);
        for (uint32_t i = 0; i < n; i++)
            if (predicates[i].what == what)
                return lang_mistake(p, t, NULL, "%s is said twice of the same nodes",
                                    lang_q(p, t));
        if (n == PREDICATES_MAX)
            return lang_mistake(p, t, "use 'and'", "too many conditions on the same nodes");
        predicates[n] = (lang_predicate){.what = what};
        p->condition = what;
        if (!what->ops->node_parse(p, &predicates[n++]))
            return false;
        p->condition = NULL;
    }
    lang_predicate *kept = sim_arena_take(p->arena, n * sizeof *kept);
    memcpy(kept, predicates, n * sizeof *kept);
    out->predicates = kept;
    out->n = n;
    out->of_nodes = true;
    out->predicates_text = lang_join(p->arena, p->tokens + from, p->at - from);
    if (!negation)
        return true;
    if (out->negated || n > 1 || out->nodes.words || sim_count(out->nodes.fixed) > 1)
        return misplaced_not(p, negation);
    out->negated = true;
    out->text = lang_format(p->arena, "%s %s", negation[-1].text, out->predicates_text);
    return true;
}

static bool parse_of_cluster(lang_parser *p, const scenario_command_info *what, lang_atom *out,
                             uint32_t request)
{
    lang_predicate *term = sim_arena_take(p->arena, sizeof *term);
    *term = (lang_predicate){.what = what, .request = request};
    out->predicates = term;
    out->n = 1;
    p->condition = what;
    if (!what->ops->cluster_parse(p, term))
        return false;
    p->condition = NULL;
    return true;
}

/* `leader`, `leader n1`: of the cluster; `leader term 2`: of that node. */
static bool leader_is_of_cluster(const lang_parser *p)
{
    const lang_token *next = p->at + 1 < p->n ? &p->tokens[p->at + 1] : NULL;
    const lang_token *third = p->at + 2 < p->n ? &p->tokens[p->at + 2] : NULL;
    if (!lang_next_is(p, "leader"))
        return false;
    if (!next || lang_is_word(next, "and") || lang_is_word(next, "within"))
        return true;
    return (lang_node_of(p, next) || lang_looks_like_node(next)) &&
           (!third || lang_is_word(third, "and") || lang_is_word(third, "within"));
}

static bool applied_is_of_cluster(const lang_parser *p)
{
    return lang_next_is(p, "all") && p->at + 2 < p->n &&
           lang_is_word(&p->tokens[p->at + 1], "applied") &&
           lang_is_word(&p->tokens[p->at + 2], "equal");
}

static bool is_status(const lang_token *t)
{
    for (uint32_t i = 0; i < SIM_STATUS_COUNT; i++)
        if (lang_is_word(t, sim_status_name((sim_status)i)))
            return true;
    return lang_is_word(t, "refused");
}

/* The first word means nothing that is known. */
static bool no_subject(lang_parser *p, const lang_token *t)
{
    const char *names[96];
    uint32_t n = 0;
    const lang_token *next = p->at < p->n ? &p->tokens[p->at] : NULL;
    if (t->quoted)
        return lang_mistake(p, t, "write, for instance: expect n1 leader term 1",
                            "a condition does not begin with a text");
    if (lang_is_word(t, "eventually"))
        return lang_mistake(p, t, "let time flow: await leader within 2s",
                            "'expect' asks what is true now");
    if (next && is_status(next)) {
        for (size_t i = 0; i < p->s->names_n && n < 64; i++)
            names[n++] = p->s->names[i];
        return lang_mistake(
            p, t,
            lang_hint_nearest(p, t, names, n, "propose NODE \"command\" as NAME makes one"),
            "no request is called %s up to here", lang_q(p, t));
    }
    p->condition = lang_condition_named(t->text, t->len);
    if (p->condition)
        return lang_mistake(p, t, lang_hint_forms(p), "%s is missing before %s",
                            p->condition->ops->node_parse ? "a node" : "the name of a request",
                            lang_q(p, t));
    if (lang_looks_like_node(t) || is_node_condition(next))
        return lang_no_node(p, t);
    n = condition_names(false, names, 32);
    for (size_t i = 0; i < p->s->names_n && n < 64; i++)
        names[n++] = p->s->names[i];
    for (uint32_t i = 0; i < p->s->config.nodes && n < 96; i++)
        names[n++] = p->s->config.names[i];
    return lang_mistake(p, t,
                        lang_hint_nearest(p, t, names, n, "'wavetank help expect' lists them"),
                        "there is no node, request or condition %s", lang_q(p, t));
}

static bool parse_subject(lang_parser *p, lang_atom *out)
{
    const lang_token *t = lang_peek(p);
    uint32_t request = 0;
    if (leader_is_of_cluster(p)) {
        p->at++;
        return parse_of_cluster(p, lang_condition_named("leader", 6), out, 0);
    }
    if (applied_is_of_cluster(p)) {
        p->at++;
        return parse_of_cluster(p, lang_condition_named("applied", 7), out, 0);
    }
    if (lang_starts_nodes(p))
        return parse_predicates(p, out);
    lang_take(p);
    const scenario_command_info *what =
        t->quoted ? NULL : lang_condition_named(t->text, t->len);
    if (what && what->ops->cluster_parse && !what->ops->not_first)
        return parse_of_cluster(p, what, out, 0);
    const scenario_command_info *outcome = lang_condition_named("pending", 7);
    if (!t->quoted && lang_request_find(p, t->text, &request))
        return parse_of_cluster(p, outcome, out, request);
    if (p->dry && lang_peek(p) && is_status(lang_peek(p)))
        return parse_of_cluster(p, outcome, out, 0);
    return no_subject(p, t);
}

/* What `no` may stand before: what there is or is not. */
static bool no_fits(const lang_parser *p)
{
    return leader_is_of_cluster(p) || lang_next_is(p, "message") || lang_next_is(p, "event");
}

static bool parse_atom(lang_parser *p, lang_atom *out)
{
    *out = (lang_atom){0};
    out->negated = lang_take_if(p, "not");
    uint32_t from = p->at;
    if (lang_take_if(p, "no")) {
        out->negated = !out->negated;
        if (!lang_at_end(p) && !no_fits(p))
            return lang_mistake(p, &p->tokens[p->at - 1], "write 'not' instead",
                                "'no' goes with leader, message and event");
    }
    if (lang_at_end(p))
        return lang_mistake(p, lang_peek(p), "write, for instance: expect n1 leader term 1",
                            "a condition is missing here");
    if (!parse_subject(p, out))
        return false;
    if (!out->text)
        out->text = lang_join(p->arena, p->tokens + from, p->at - from);
    return true;
}

/* `others` are those that the condition does not name: it must name some. */
static bool others_are_clear(lang_parser *p, const lang_atom *atoms, uint32_t n)
{
    lang_nodes all = {0};
    for (uint32_t i = 0; i < n; i++) {
        all.fixed |= atoms[i].nodes.fixed;
        all.words |= atoms[i].nodes.words;
    }
    if (!(all.words & LANG_OTHERS) || all.fixed || (all.words & (LANG_LEADER | LANG_FOLLOWERS)))
        return true;
    return lang_mistake(p, &p->tokens[0], "name some: expect n1 leader and others follower",
                        "'others' are those that the line does not name, and it names none");
}

const lang_condition *lang_parse_condition(lang_parser *p)
{
    lang_atom atoms[ATOMS_MAX];
    uint32_t n = 0, from = p->at;
    do {
        if (n == ATOMS_MAX) {
            lang_mistake(p, lang_peek(p), "use several lines", "too many conditions in a line");
            return NULL;
        }
        if (!parse_atom(p, &atoms[n++]))
            return NULL;
    } while (lang_take_if(p, "and"));
    if (!others_are_clear(p, atoms, n))
        return NULL;
    lang_condition *c = sim_arena_take(p->arena, sizeof *c);
    lang_atom *kept = sim_arena_take(p->arena, n * sizeof *kept);
    memcpy(kept, atoms, n * sizeof *kept);
    c->atoms = kept;
    c->n = n;
    for (uint32_t i = 0; i < n; i++)
        c->violation |= !atoms[i].negated && atoms[i].predicates[0].invariant;
    c->text = lang_join(p->arena, p->tokens + from, p->at - from);
    return c;
}

/* ---- asking ------------------------------------------------------------------------ */

/* All nodes that the line names itself, for `others`. */
static sim_set named_nodes(const lang_run *r, const lang_condition *c)
{
    sim_set named = 0;
    for (uint32_t i = 0; i < c->n; i++) {
        lang_nodes own = c->atoms[i].nodes;
        sim_set set = 0;
        own.words &= (uint8_t)~LANG_OTHERS;
        if ((own.fixed || own.words) && lang_resolve(r, own, 0, &set, NULL))
            named |= set;
    }
    return named;
}

static bool node_holds(lang_run *r, const lang_atom *a, sim_id node)
{
    for (uint32_t i = 0; i < a->n; i++)
        if (!a->predicates[i].what->ops->node_holds(r, &a->predicates[i], node))
            return false;
    return true;
}

/* Without its `not`.  *failing is the node at fault; 0 when there is none. */
static bool atom_is(lang_run *r, const lang_atom *a, sim_set named, sim_id *failing)
{
    sim_set set = 0;
    *failing = 0;
    if (!a->of_nodes)
        return a->predicates[0].what->ops->cluster_holds(r, &a->predicates[0]);
    if (!lang_resolve(r, a->nodes, named, &set, NULL))
        return false;
    for (sim_id id = 0; (id = sim_next(set, id));)
        if (!node_holds(r, a, id)) {
            *failing = id;
            return false;
        }
    return true;
}

bool lang_holds(lang_run *r, const lang_condition *c)
{
    sim_set named = named_nodes(r, c);
    sim_id failing;
    for (uint32_t i = 0; i < c->n; i++)
        if (atom_is(r, &c->atoms[i], named, &failing) == c->atoms[i].negated)
            return false;
    return true;
}

bool lang_is_met(void *run)
{
    lang_run *r = run;
    return lang_holds(r, r->awaited);
}

/* ---- showing ----------------------------------------------------------------------- */

static void show_node(lang_run *r, const lang_atom *a, sim_id node, sim_text *out)
{
    size_t last = 0, len = 0;
    for (uint32_t i = 0; i < a->n; i++) {
        sim_text_char(out, ' ');
        size_t start = out->len;
        a->predicates[i].what->ops->node_actual(r, &a->predicates[i], node, out);
        /* "crashed" instead of a role and of whom it follows: once is enough */
        if (len && out->len - start == len && !memcmp(out->at + last, out->at + start, len)) {
            out->len = start - 1;
            out->at[out->len] = 0;
            continue;
        }
        last = start;
        len = out->len - start;
    }
    lang_add_follows(r, a, node, out);
}

static void show_atom(lang_run *r, const lang_atom *a, sim_set named, sim_text *expected,
                      sim_text *actual)
{
    sim_id failing;
    bool is = atom_is(r, a, named, &failing);
    if (a->negated)
        sim_text_put(expected, strncmp(a->text, "no ", 3) ? "not " : "");
    if (!a->of_nodes) {
        sim_text_put(expected, a->text);
        a->predicates[0].what->ops->cluster_actual(r, &a->predicates[0], actual);
        return;
    }
    sim_set set = 0;
    const char *why = "";
    if (!lang_resolve(r, a->nodes, named, &set, &why)) {
        sim_text_put(expected, a->text);
        sim_text_put(actual, why);
        return;
    }
    if (is || !failing) {
        sim_text_put(expected, a->text);
        lang_put_set(r->t, set, actual);
        show_node(r, a, sim_next(set, 0), actual);
        return;
    }
    sim_text_format(expected, "%s %s", sim_name(r->t, failing), a->predicates_text);
    sim_text_put(actual, sim_name(r->t, failing));
    show_node(r, a, failing, actual);
}

void lang_describe(lang_run *r, const lang_condition *c, sim_text *expected, sim_text *actual)
{
    sim_set named = named_nodes(r, c);
    sim_id failing;
    for (uint32_t i = 0; i < c->n; i++)
        if (atom_is(r, &c->atoms[i], named, &failing) == c->atoms[i].negated) {
            show_atom(r, &c->atoms[i], named, expected, actual);
            return;
        }
    for (uint32_t i = 0; i < c->n; i++) {
        sim_text_put(expected, i ? " and " : "");
        sim_text_put(actual, i ? " and " : "");
        show_atom(r, &c->atoms[i], named, expected, actual);
    }
}
