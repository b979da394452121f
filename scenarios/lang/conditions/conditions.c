/* conditions.c - conditions as a whole: `not A and NODES x y and B`, read, asked and shown; and
 * the groups of them that there are. */
#include "scenarios/lang/conditions/conditions.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char node_form[] =
    "the form is: expect NODES CONDITION, with a condition such as 'leader' or 'term 2'";

enum { ATOMS_MAX = 32, PREDICATES_MAX = 16 };

const scenario_group scenario_conditions[] = {
    {"Node conditions", lang_node_conditions},
    {"Cluster conditions", lang_cluster_conditions},
    {"History conditions", lang_history_conditions},
    {"Request conditions", lang_request_conditions},
    {"Replication conditions", lang_replication_conditions},
    {"Measures", lang_measure_conditions},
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
    static const char *const fillers[] = {"is", "=", "==", "at", "in", "of"};
    const char *names[64];
    uint32_t n = condition_names(true, names, 64);
    if (lang_looks_like_node(t))
        return lang_no_node(p, t);
    if (!t->quoted && lang_is_in(fillers, sizeof fillers / sizeof *fillers, t->text))
        return lang_mistake(p, t, node_form,
                            "%s does not belong here", lang_q(p, t));
    p->condition = t->quoted ? NULL : lang_condition_named(t->text, t->len);
    if (lang_is_word(t, "latency")) /* of a site's clients, and not of one request */
        p->condition = lang_condition_named("write_latency", strlen("write_latency"));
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
                        "for none of them, write 'not' before the nodes",
                        "'not' after a node goes with one node and one condition");
}

/* `any n1 n2 not up leader`. */
static bool misplaced_not_after_any(lang_parser *p, const lang_token *t, const lang_atom *a)
{
    sim_text hint = sim_text_of("for not all at once, deny it of each node");
    for (sim_id id = 0; !a->nodes.words && (id = sim_next(a->nodes.fixed, id));)
        sim_text_format(&hint, "%s not %s %s", id == sim_next(a->nodes.fixed, 0) ? ":" : " or",
                        p->names[id], a->predicates_text);
    if (a->nodes.words)
        sim_text_put(&hint, ", with 'or' between them");
    p->has_final_hint = true;
    return lang_mistake(p, t, sim_arena_keep(p->arena, &hint),
                        "'not' after 'any' and its nodes goes with one condition");
}

/* `commit at least 2 commit at most 4` is a range. */
static bool may_repeat(const lang_parser *p, const lang_predicate *earlier)
{
    lang_relation next = LANG_EQUAL;
    lang_relation_at(p, p->at, &next);
    const bool is_same_bound = next == earlier->relation && next != LANG_NOT_EQUAL;
    return earlier->what->ops->repeatable ||
           (earlier->relation != LANG_EQUAL && next != LANG_EQUAL && !is_same_bound);
}

static bool site_does_not_lead(lang_parser *p, const lang_token *t, sim_set sites)
{
    const char *name = p->s->config.sites.at[sim_next(sites, 0) - 1].name;
    p->has_final_hint = true;
    return lang_mistake(
        p, t, lang_format(p->arena, "to ask where the leader is, write: leader %s", name),
        "'%s' is a site, and only one node can lead", name);
}

/* Appends the atom for each node by itself: " not n1 up or not n2 up". */
static void put_for_each_node(const lang_parser *p, const char *before, const char *between,
                              const lang_atom *a, sim_text *out)
{
    for (uint32_t id = 1; id <= p->s->config.nodes; id++)
        sim_text_format(out, "%s %s%s %s", id > 1 ? between : "", before, p->names[id],
                        a->predicates_text);
}

/* `not all up` can mean that none is up, or that one is not.  `first`: the word `all`. */
static void refuse_denial_of_all(lang_parser *p, uint32_t first, const lang_atom *a)
{
    const char *head = lang_join(p->arena, p->tokens, first - a->negated);
    const char *tail = lang_join(p->arena, p->tokens + p->at, p->n - p->at);
    const char *blank = *tail ? " " : "";
    const char *names = lang_join_nodes(p, sim_first_nodes(p->s->config.nodes));
    sim_text hint = sim_text_formatted("for none of them, write: %s %s%s %s%s%s; ", head,
                                       a->negated ? "not " : "", names, a->predicates_text,
                                       blank, tail);
    sim_text_format(&hint, "for not all at once: %s", head);
    if (!a->negated)
        put_for_each_node(p, "", " and", a, &hint);
    else if (a->n == 1)
        sim_text_format(&hint, " any %s not %s", names, a->predicates_text);
    else
        put_for_each_node(p, "not ", " or", a, &hint);
    sim_text_format(&hint, "%s%s", blank, tail);
    const lang_token *all = &p->tokens[first];
    p->has_final_hint = true;
    lang_report_misleading(
        p->diags, (lang_place){p->line, all->column, all->width, p->frame},
        sim_arena_keep(p->arena, &hint),
        lang_format(p->arena, "'%s all' has two meanings", a->negated ? "not" : "never"));
}

/* A node or a request may be called `any`. */
static bool next_is_any(const lang_parser *p)
{
    uint32_t request;
    return lang_next_is(p, "any") && !lang_starts_nodes(p) && p->at + 1 < p->n &&
           !lang_request_find(p, "any", &request) && lang_is_nodes(p, lang_peek(p) + 1) &&
           !lang_is_word(lang_peek(p) + 1, "leader");
}

static bool parse_predicates(lang_parser *p, lang_atom *out)
{
    lang_predicate predicates[PREDICATES_MAX];
    uint32_t n = 0;
    out->says_any = next_is_any(p) && lang_take(p);
    const uint32_t first = p->at;
    if (!lang_parse_subjects(p, &out->nodes))
        return false;
    const bool is_denied = out->negated != out->is_in_never;
    const bool denies_all = is_denied && out->nodes.words & LANG_ALL && !out->says_any;
    out->needs_one = out->says_any || (is_denied && !denies_all);
    out->counts_candidates = out->is_in_never || p->command->ops->role == SCENARIO_ROLE_EXPECT;
    const lang_token *negation = lang_next_is(p, "not") ? lang_take(p) : NULL;
    if (lang_at_end(p))
        return lang_mistake(p, lang_peek(p), node_form,
                            "what must be true of the nodes is missing here");
    const uint32_t from = p->at;
    while (!lang_at_end(p)) {
        const bool other_nodes = n && lang_starts_nodes(p);
        const lang_token *t = lang_take(p);
        if (lang_is_word(t, "not"))
            return misplaced_not(p, t);
        if (other_nodes && !is_node_condition(t))
            return lang_mistake(p, t, "the form is: expect CONDITION and CONDITION",
                                "'and' is missing before %s", lang_q(p, t));
        if (!is_node_condition(t))
            return no_condition(p, t);
        if (out->nodes.sites && !out->needs_one && lang_is_word(t, "leader"))
            return site_does_not_lead(p, t, out->nodes.sites);
        const scenario_command_info *what = lang_condition_named(t->text, t->len);
        for (uint32_t i = 0; i < n; i++)
            if (predicates[i].what == what && !may_repeat(p, &predicates[i]))
                return lang_mistake(p, t, NULL, "%s is said twice of the same nodes",
                                    lang_q(p, t));
        if (n == PREDICATES_MAX)
            return lang_mistake(p, t, "use 'and'", "too many conditions on the same nodes");
        predicates[n] = (lang_predicate){.what = what};
        p->condition = what;
        if (!lang_is_available(p, what) || !lang_parse_predicate(p, &predicates[n++]))
            return false;
        p->condition = NULL;
    }
    lang_predicate *kept = sim_arena_take(p->arena, n * sizeof *kept);
    memcpy(kept, predicates, n * sizeof *kept);
    out->predicates = kept;
    out->n = n;
    out->of_nodes = true;
    out->predicates_text = lang_join(p->arena, p->tokens + from, p->at - from);
    if (!negation) {
        if (denies_all && !p->s->is_stored)
            refuse_denial_of_all(p, first, out);
        return true;
    }
    const bool is_clear =
        out->says_any || (lang_is_one(p, out->nodes) && !(out->nodes.words & LANG_LEADER));
    if (out->says_any && !out->negated && n > 1)
        return misplaced_not_after_any(p, negation, out);
    if (out->negated || n > 1 || !is_clear)
        return misplaced_not(p, negation);
    out->negated = true;
    out->needs_one = out->says_any = false; /* `any n1 n2 not up`: not both are up */
    out->text = lang_format(p->arena, "%s %s",
                            lang_join(p->arena, p->tokens + first, from - 1 - first),
                            out->predicates_text);
    return true;
}

static bool parse_of_cluster(lang_parser *p, const scenario_command_info *what, lang_atom *out,
                             uint32_t request)
{
    lang_predicate *term = sim_arena_take(p->arena, sizeof *term);
    *term = (lang_predicate){.what = what, .request = request};
    term->is_wanted = !out->negated && !out->is_in_never;
    term->is_awaited = term->is_wanted && p->command->ops->role != SCENARIO_ROLE_EXPECT;
    out->predicates = term;
    out->n = 1;
    p->condition = what;
    if (!lang_is_available(p, what) || !what->ops->cluster_parse(p, term))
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
    if (lang_ends_atom(p, next) || lang_is_other_than(p, p->at + 1) || lang_is_word(next, "==") ||
        lang_is_word(next, "!="))
        return true;
    if (lang_is_word(next, "other") && !lang_node_of(p, next)) /* `than` is missing */
        return true;
    return (lang_node_of(p, next) || lang_let_of(p, next) || lang_site_of(p, next) ||
            lang_looks_like_node(next)) &&
           lang_ends_atom(p, third);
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
    return lang_is_word(t, "refused") || lang_is_word(t, "committed") ||
           lang_is_word(t, "latency");
}

/* `ok` or `not ok` */
static bool next_is_status(const lang_parser *p)
{
    const uint32_t at = p->at + lang_next_is(p, "not");
    return at < p->n && is_status(&p->tokens[at]);
}

/* The first word means nothing that is known. */
static bool no_subject(lang_parser *p, const lang_token *t)
{
    const char *names[96];
    uint32_t n = 0;
    const lang_token *next = p->at < p->n ? &p->tokens[p->at] : NULL;
    if (t->quoted)
        return lang_mistake(p, t, node_form,
                            "a condition does not begin with a text");
    if (lang_is_word(t, "eventually"))
        return lang_mistake(p, t, "let time flow: await CONDITION within DURATION",
                            "'expect' asks what is true now");
    if (lang_is_word(t, "await"))
        return lang_mistake(p, t, "the form is: await CONDITION within DURATION",
                            "the bound of an 'await' is its own 'within'");
    if (lang_load_named(p->s, t->text))
        return lang_mistake(p, t,
                            lang_format(p->arena,
                                        "%s is a load, so bound one of its measures, for "
                                        "instance: expect outage of %s at most 1s",
                                        t->text, t->text),
                            "a condition does not begin with the load %s", lang_q(p, t));
    if ((next && is_status(next)) || (next_is_status(p) && lang_is_name(t->text, t->len)))
        return lang_no_request(p, t);
    if (lang_type_of(p, t)) {
        const char *rest = lang_has_arrow(p) ? "A -> B " : "";
        p->has_final_hint = true;
        return lang_mistake(p, t,
                            lang_format(p->arena,
                                        "'sent %s%s' asks whether one was sent in this "
                                        "section, and 'message %s%s' whether one is in flight",
                                        rest, t->text, rest, t->text),
                            "'sent' or 'message' is missing before %s", lang_q(p, t));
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
    for (uint32_t i = 0; i < p->s->lets_n && n < 96; i++)
        names[n++] = p->s->lets[i].name;
    for (uint32_t i = 0; i < p->s->config.sites.n && n < 96; i++)
        names[n++] = p->s->config.sites.at[i].name;
    return lang_mistake(p, t,
                        lang_hint_nearest(p, t, names, n, "'wavetank help expect' lists them"),
                        "there is no node, request or condition %s", lang_q(p, t));
}

static bool next_is_link(const lang_parser *p)
{
    uint32_t at = p->at;
    while (at < p->n && lang_is_nodes(p, &p->tokens[at]))
        at++;
    return at > p->at && at < p->n && lang_is_word(&p->tokens[at], "->");
}

static bool next_is_kind_of_event(const lang_parser *p)
{
    /* With the name of an invariant, `violation` is a condition of its own. */
    if (lang_next_is(p, "violation"))
        return lang_ends_atom(p, p->at + 1 < p->n ? lang_peek(p) + 1 : NULL);
    for (sim_event_kind kind = 0; kind < SIM_EVENT_COUNT; kind++)
        if (lang_next_is(p, sim_event_kind_name(kind)))
            return true;
    return false;
}

/* The name of the condition that the next words leave out, or NULL.  A wait for `InstallSnapshot`
 * can only mean `message InstallSnapshot`, whereas `expect` might ask what was sent.  A debugger
 * also takes `n1 -> n2` and `drop`. */
static const char *implied_condition(const lang_parser *p)
{
    const bool is_debugger = p->source != NULL;
    const lang_token *t = lang_peek(p);
    uint32_t request;
    if (is_debugger && next_is_link(p))
        return "message";
    if (!t || lang_is_nodes(p, t) || lang_request_find(p, t->text, &request) ||
        lang_load_named(p->s, t->text))
        return NULL;
    if (lang_type_of(p, t) && (is_debugger || p->command->ops->role != SCENARIO_ROLE_EXPECT))
        return "message";
    return is_debugger && next_is_kind_of_event(p) ? "event" : NULL;
}

/* The name of the request is the last word that was taken. */
static bool parse_of_request(lang_parser *p, lang_atom *out, uint32_t request)
{
    const lang_token *name = &p->tokens[p->at - 1];
    lang_part(p, SCENARIO_PART_REQUEST, p->at - 1, request);
    const bool is_denied = lang_take_if(p, "not");
    if (is_denied && out->negated)
        return lang_mistake(p, name + 1, "leave out both", "'not' stands here twice");
    const uint32_t from = p->at;
    const bool has_own_row = lang_next_is(p, "committed") || lang_next_is(p, "latency");
    const char *row = has_own_row ? lang_take(p)->text : "pending";
    out->negated |= is_denied;
    if (!parse_of_cluster(p, lang_condition_named(row, strlen(row)), out, request))
        return false;
    if (is_denied)
        out->text = lang_format(p->arena, "%s %s", name->text,
                                lang_join(p->arena, p->tokens + from, p->at - from));
    return true;
}

static bool parse_subject(lang_parser *p, lang_atom *out)
{
    const lang_token *t = lang_peek(p);
    const char *implied = implied_condition(p);
    uint32_t request = 0;
    if (implied)
        return parse_of_cluster(p, lang_condition_named(implied, strlen(implied)), out, 0);
    if (leader_is_of_cluster(p)) {
        p->at++;
        return parse_of_cluster(p, lang_condition_named("leader", 6), out, 0);
    }
    if (applied_is_of_cluster(p)) {
        p->at++;
        return parse_of_cluster(p, lang_condition_named("applied", 7), out, 0);
    }
    if (lang_starts_nodes(p) || next_is_any(p))
        return parse_predicates(p, out);
    lang_take(p);
    const scenario_command_info *what =
        t->quoted ? NULL : lang_condition_named(t->text, t->len);
    const bool is_request = (!t->quoted && lang_request_find(p, t->text, &request)) ||
                            (p->dry && next_is_status(p));
    /* A request keeps its name when a later release has a condition of that name. */
    if (what && what->ops->cluster_parse && !what->ops->not_first &&
        (!is_request || lang_is_reserved(t->text, false)))
        return parse_of_cluster(p, what, out, 0);
    return is_request ? parse_of_request(p, out, request) : no_subject(p, t);
}

/* What `no` may stand before: what there is or is not. */
static bool no_fits(const lang_parser *p)
{
    return leader_is_of_cluster(p) || lang_next_is(p, "message") || lang_next_is(p, "event") ||
           implied_condition(p);
}

static bool parse_atom(lang_parser *p, lang_atom *out)
{
    *out = (lang_atom){.is_in_never = strcmp(p->command->name, "never") == 0};
    out->negated = lang_take_if(p, "not");
    uint32_t from = p->at;
    if (lang_take_if(p, "no")) {
        out->negated = !out->negated;
        if (!lang_at_end(p) && !no_fits(p))
            return lang_mistake(p, &p->tokens[p->at - 1],
                                "for any other condition, write 'not' before it",
                                "'no' goes with leader, message and event");
    }
    const bool is_request =
        lang_next_is(p, "or") && p->at + 1 < p->n && is_status(lang_peek(p) + 1);
    if (lang_at_end(p) && !is_request)
        return lang_mistake(p, lang_peek(p), node_form,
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
        for (uint32_t k = 0; k < atoms[i].n; k++) {
            all.fixed |= atoms[i].predicates[k].other.fixed;
            all.words |= atoms[i].predicates[k].other.words;
        }
    }
    if (!(all.words & LANG_OTHERS) || all.fixed ||
        (all.words & (LANG_LEADER | LANG_FOLLOWERS | LANG_NAMED)))
        return true;
    return lang_mistake(p, &p->tokens[0], "name some: expect n1 leader and others follower",
                        "'others' are those that the line does not name, and it names none");
}

/* The position after the alternative that begins at `first`. */
static uint32_t alternative_end(const lang_condition *c, uint32_t first)
{
    while (++first < c->n && !c->atoms[first].after_or)
        ;
    return first;
}

/* An alternative without a violation would let any violation pass. */
static bool check_alternatives(lang_parser *p, lang_condition *c)
{
    for (uint32_t first = 0, end; first < c->n; first = end) {
        bool violation = false;
        end = alternative_end(c, first);
        for (uint32_t i = first; i < end; i++)
            violation |= !c->atoms[i].negated && c->atoms[i].predicates[0].invariant;
        if (first && violation != c->violation)
            return lang_mistake(p, &p->tokens[0], "name a violation on each side of 'or'",
                                "a violation cannot be optional");
        c->violation = violation;
        if (!others_are_clear(p, c->atoms + first, end - first))
            return false;
    }
    return true;
}

const lang_condition *lang_parse_condition(lang_parser *p)
{
    lang_atom atoms[ATOMS_MAX];
    uint32_t n = 0, from = p->at;
    p->conditions = scenario_conditions;
    do {
        if (n == ATOMS_MAX) {
            lang_mistake(p, lang_peek(p), "use several lines", "too many conditions in a line");
            return NULL;
        }
        const bool after_or = n && lang_is_word(&p->tokens[p->at - 1], "or");
        if (!parse_atom(p, &atoms[n]))
            return NULL;
        atoms[n++].after_or = after_or;
    } while (lang_take_if(p, "and") || (lang_at_end(p) && lang_take_if(p, "or")));
    lang_condition *c = sim_arena_take(p->arena, sizeof *c);
    lang_atom *kept = sim_arena_take(p->arena, n * sizeof *kept);
    memcpy(kept, atoms, n * sizeof *kept);
    c->atoms = kept;
    c->n = n;
    c->text = lang_join(p->arena, p->tokens + from, p->at - from);
    lang_part(p, SCENARIO_PART_CONDITION, from, 0);
    return check_alternatives(p, c) ? c : NULL;
}

/* ---- asking ------------------------------------------------------------------------ */

/* The nodes with whose values the atom compares. */
static sim_set compared_nodes(const lang_run *r, const lang_atom *a)
{
    sim_set nodes = 0;
    for (uint32_t i = 0; i < a->n; i++)
        if (a->predicates[i].other_what)
            nodes |= sim_one(lang_other_node(r, &a->predicates[i]));
    return nodes;
}

/* A follower that begins to campaign must not escape a line about the `followers`. */
static bool find_subjects(const lang_run *r, const lang_atom *a, lang_nodes nodes, sim_set named,
                          sim_set *out, const char **why)
{
    sim_set candidates = 0;
    if (a->counts_candidates && nodes.words & LANG_FOLLOWERS)
        candidates = lang_running_as(r, SIM_CANDIDATE) | lang_running_as(r, SIM_PRE_CANDIDATE);
    if (candidates) {
        nodes.fixed |= candidates | lang_followers(r);
        nodes.words &= (uint8_t)~LANG_FOLLOWERS;
    }
    return lang_resolve(r, nodes, named, out, why);
}

/* All nodes that an alternative names itself, for `others`. */
static sim_set named_nodes(const lang_run *r, const lang_condition *c)
{
    sim_set named = 0;
    for (uint32_t i = 0; i < c->n; i++) {
        lang_nodes own = c->atoms[i].nodes;
        sim_set set = 0;
        own.words &= (uint8_t)~LANG_OTHERS;
        if ((own.fixed || own.words) && find_subjects(r, &c->atoms[i], own, 0, &set, NULL))
            named |= set;
        named |= compared_nodes(r, &c->atoms[i]);
    }
    return named;
}

/* Without a value, neither a condition nor its negation holds. */
typedef enum truth { IS_FALSE, IS_TRUE, HAS_NO_VALUE } truth;

static truth truth_of_node(lang_run *r, const lang_atom *a, sim_id node)
{
    truth result = IS_TRUE;
    for (const lang_predicate *t = a->predicates; t < a->predicates + a->n; t++) {
        if (lang_lacks_value(r, t, node))
            result = HAS_NO_VALUE;
        else if (!a->is_in_never && t->other_what && !lang_other_node(r, t))
            result = HAS_NO_VALUE;
        else if (!lang_predicate_holds(r, t, node))
            return IS_FALSE;
    }
    return result;
}

/* Without its `not`.  *decider is the one node that decides it, or 0 if all of them do.
 * `never leader term 2` asks nothing while there is no leader. */
static truth truth_of_atom(lang_run *r, const lang_atom *a, sim_set named, sim_id *decider)
{
    sim_set set = 0;
    *decider = 0;
    if (!a->of_nodes)
        return a->predicates->what->ops->cluster_holds(r, a->predicates) ? IS_TRUE : IS_FALSE;
    if (!find_subjects(r, a, a->nodes, named, &set, NULL))
        return a->is_in_never ? IS_FALSE : HAS_NO_VALUE;
    const truth decisive = a->needs_one ? IS_TRUE : IS_FALSE;
    for (sim_id id = 0; (id = sim_next(set, id));) {
        const truth found = truth_of_node(r, a, id);
        if (found == decisive) {
            *decider = id;
            return found;
        }
        if (found == HAS_NO_VALUE && !*decider)
            *decider = id;
    }
    if (*decider)
        return HAS_NO_VALUE;
    return a->needs_one ? IS_FALSE : IS_TRUE;
}

static uint32_t atom_reads(const lang_atom *a)
{
    uint32_t reads = 0;
    for (const lang_predicate *t = a->predicates; t < a->predicates + a->n; t++)
        reads |= t->what->ops->reads | (t->other_what ? t->other_what->ops->reads : 0);
    return reads;
}

uint32_t lang_condition_reads(const lang_condition *c)
{
    uint32_t reads = 0;
    for (uint32_t i = 0; i < c->n; i++)
        reads |= atom_reads(&c->atoms[i]);
    return reads;
}

/* The nodes for which a recording lacks a value that the atom reads. */
static sim_set unknown_nodes(lang_run *r, const lang_atom *a, sim_set named)
{
    if (!r->source->unknown)
        return 0;
    const lang_predicate *t = &a->predicates[0];
    const uint32_t reads = atom_reads(a);
    sim_set set = sim_first_nodes(r->s->config.nodes), unknown = 0;
    if (a->of_nodes)
        find_subjects(r, a, a->nodes, named, &set, NULL);
    else if (reads & (SIM_STATE_ROLE | SIM_STATE_COMMIT) && t->what->ops->cluster_holds(r, t))
        return 0; /* one node proves that there is a leader or a commit */
    set |= compared_nodes(r, a);
    for (sim_id id = 0; (id = sim_next(set, id));)
        if (r->source->unknown(r->self, id) & reads)
            unknown |= sim_one(id);
    r->met_unknown |= unknown != 0;
    return unknown;
}

/* Goes through the alternatives; *part starts zeroed.  False after the last. */
static bool next_alternative(const lang_condition *c, lang_condition *part)
{
    const uint32_t first = part->atoms ? (uint32_t)(part->atoms - c->atoms) + part->n : 0;
    part->atoms = c->atoms + first;
    part->n = alternative_end(c, first) - first;
    return first < c->n;
}

static bool is_open(lang_run *r, const lang_atom *a)
{
    const lang_predicate *t = a->predicates;
    return !a->of_nodes && t->what->ops->cluster_is_open && t->what->ops->cluster_is_open(r, t);
}

/* NULL: the alternative holds. */
static const lang_atom *first_failing(lang_run *r, const lang_condition *part)
{
    const bool needs_named = part->n > 1 || part->atoms->nodes.words & LANG_OTHERS;
    const sim_set named = needs_named ? named_nodes(r, part) : 0;
    sim_id decider;
    for (const lang_atom *a = part->atoms; a < part->atoms + part->n; a++)
        if (unknown_nodes(r, a, named) || is_open(r, a) ||
            truth_of_atom(r, a, named, &decider) != (a->negated ? IS_FALSE : IS_TRUE))
            return a;
    return NULL;
}

bool lang_holds(lang_run *r, const lang_condition *c)
{
    for (lang_condition part = {0}; next_alternative(c, &part);)
        if (!first_failing(r, &part))
            return true;
    return false;
}

bool lang_has_new_match(lang_run *r, const lang_condition *c, uint64_t *seen)
{
    bool has_new = false;
    for (lang_condition part = {0}; next_alternative(c, &part);) {
        for (const lang_atom *a = part.atoms; a < part.atoms + part.n; a++) {
            const lang_predicate *t = a->predicates;
            if (a->of_nodes || a->negated || t->given || !t->what->ops->cluster_matches)
                continue;
            const uint64_t matches = t->what->ops->cluster_matches(r, t);
            has_new |= matches > seen[a - c->atoms] && !first_failing(r, &part);
            seen[a - c->atoms] = matches;
        }
    }
    return has_new;
}

bool lang_may_hold(lang_run *r, const lang_condition *c)
{
    for (lang_condition part = {0}; next_alternative(c, &part);) {
        const sim_set named = named_nodes(r, &part);
        bool is_refuted = false;
        sim_id decider;
        for (const lang_atom *a = part.atoms; a < part.atoms + part.n; a++)
            is_refuted |= !is_open(r, a) && truth_of_atom(r, a, named, &decider) ==
                                                (a->negated ? IS_TRUE : IS_FALSE);
        if (!is_refuted)
            return true;
    }
    return false;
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
        lang_show_value(r, &a->predicates[i], node, out);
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
    for (uint32_t i = 0; i < a->n; i++)
        lang_show_other_value(r, &a->predicates[i], node, out);
}

static void show_each_node(lang_run *r, const lang_atom *a, sim_set nodes, sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        sim_text_format(out, "%s%s", id == sim_next(nodes, 0) ? "" : " and ", lang_name(r, id));
        show_node(r, a, id, out);
    }
}

/* Shows `any n1 n2 not up` unless one node decides it.  Its atom is the denial of `n1 n2 up`, but
 * `not n1 n2 up` would read as none of them. */
static bool show_any_not(lang_run *r, const lang_atom *a, sim_set named, sim_text *expected,
                         sim_text *actual)
{
    sim_set set = 0;
    const bool is_any_not = a->of_nodes && a->negated && !a->needs_one && !a->is_in_never &&
                            a->n == 1 && find_subjects(r, a, a->nodes, named, &set, NULL) &&
                            sim_count(set) > 1;
    if (!is_any_not || unknown_nodes(r, a, named))
        return false;
    const int nodes_len = (int)(strlen(a->text) - strlen(a->predicates_text));
    sim_text_format(expected, "any %.*snot %s", nodes_len, a->text, a->predicates_text);
    show_each_node(r, a, set, actual);
    return true;
}

static void show_atom(lang_run *r, const lang_atom *a, sim_set named, sim_text *expected,
                      sim_text *actual)
{
    sim_id decider;
    const truth found = truth_of_atom(r, a, named, &decider);
    if (found != IS_FALSE && show_any_not(r, a, named, expected, actual))
        return;
    if (a->negated)
        sim_text_put(expected, strncmp(a->text, "no ", 3) ? "not " : "");
    if (unknown_nodes(r, a, named)) {
        sim_text_put(expected, a->text);
        lang_put_set(r, unknown_nodes(r, a, named), actual);
        sim_text_put(actual, " unknown");
        return;
    }
    if (!a->of_nodes) {
        sim_text_put(expected, a->text);
        a->predicates[0].what->ops->cluster_actual(r, &a->predicates[0], actual);
        return;
    }
    sim_set set = 0;
    const char *why = "";
    if (!find_subjects(r, a, a->nodes, named, &set, &why)) {
        sim_text_put(expected, a->text);
        sim_text_put(actual, why);
        return;
    }
    if (found != IS_TRUE && a->says_any) {
        sim_text_put(expected, a->text);
        show_each_node(r, a, set, actual);
        return;
    }
    if (found == IS_TRUE && !decider) {
        sim_text_put(expected, a->text);
        lang_put_set(r, set, actual);
        show_node(r, a, sim_next(set, 0), actual);
        return;
    }
    const sim_id shown = decider ? decider : sim_next(set, 0);
    if (found == IS_TRUE && (a->says_any || sim_count(set) == 1))
        sim_text_put(expected, a->text);
    else
        sim_text_format(expected, "%s %s", lang_name(r, shown), a->predicates_text);
    sim_text_put(actual, lang_name(r, shown));
    show_node(r, a, shown, actual);
}

void lang_describe(lang_run *r, const lang_condition *c, sim_text *expected, sim_text *actual)
{
    for (lang_condition part = {0}; next_alternative(c, &part);) {
        if (first_failing(r, &part))
            continue;
        for (uint32_t i = 0; i < part.n; i++) {
            sim_text_put(expected, i ? " and " : "");
            sim_text_put(actual, i ? " and " : "");
            show_atom(r, &part.atoms[i], named_nodes(r, &part), expected, actual);
        }
        return;
    }
    for (lang_condition part = {0}; next_alternative(c, &part);) {
        sim_text_put(expected, part.atoms->after_or ? " or " : "");
        sim_text_put(actual, part.atoms->after_or ? " and " : "");
        show_atom(r, first_failing(r, &part), named_nodes(r, &part), expected, actual);
    }
}

/* ---- typed parts ------------------------------------------------------------------- */

/* node: 0 for a condition on the cluster. */
static void add_predicate(lang_run *r, const lang_predicate *t, sim_id node, bool holds,
                          lang_parts *out)
{
    const lang_ops *ops = t->what->ops;
    sim_condition_part part = {t->what->name, lang_name(r, node), "",
                               holds ? "holds" : "differs"};
    const bool is_wanted = t->relation == LANG_EQUAL || lang_is_lower_bound(t->relation);
    uint64_t number = lang_number_to_reach(r, t);
    sim_set named = 0;
    if (ops->available == lang_has_requests) {
        *(node ? &part.wanted : &part.about) = r->s->names[t->request];
        if (ops->cluster_pending)
            part.wanted = t->status == LANG_REFUSED ? "refused" : sim_status_name(t->status);
    } else if (is_wanted && lang_resolve(r, t->node, 0, &named, NULL) && named) {
        number = 0; /* `sees n2 match 3` wants its node */
        part.wanted = sim_count(named) == 1 ? lang_name(r, sim_next(named, 0)) : "";
        if (!node && !*part.wanted && sim_count(t->node.sites) == 1)
            part.wanted = r->s->config.sites.at[sim_next(t->node.sites, 0) - 1].name;
    }
    if (!node && ops->reads == SIM_STATE_ROLE) {
        part.about = lang_name(r, lang_leader(r));
        if (t->excluded.fixed || t->excluded.words)
            part.wanted = SIM_WANTS_ANOTHER_NODE;
    } else if (!node && ops->reads &&
               !*part.about) { /* all members are compared with the first */
        part.about = lang_name(r, sim_next(lang_members(r), 0));
        part.wanted = "equal";
    }
    const bool is_still_measured = !node && ops->loads && ops->cluster_is_open(r, t);
    if (is_still_measured || (!node && ops->cluster_pending && ops->cluster_pending(r, t)))
        part.found = "pending";
    lang_add_part(out, part, number);
    if (ops->cluster_evidence && out->n < LANG_PARTS_MAX)
        ops->cluster_evidence(r, t, out);
}

static void add_node(lang_run *r, const lang_atom *a, sim_id node, bool holds, lang_parts *out)
{
    for (const lang_predicate *t = a->predicates; t < a->predicates + a->n; t++)
        if (holds || !lang_predicate_holds(r, t, node))
            add_predicate(r, t, node, holds, out);
}

static void add_atom(lang_run *r, const lang_atom *a, sim_set named, lang_parts *out)
{
    sim_id decider;
    sim_set set = 0;
    const bool is = truth_of_atom(r, a, named, &decider) == IS_TRUE;
    if (!a->of_nodes) {
        add_predicate(r, a->predicates, 0, is && !is_open(r, a), out);
    } else if (find_subjects(r, a, a->nodes, named, &set, NULL)) {
        if (is || !a->says_any) /* else each node has failed it */
            set = sim_one(decider ? decider : sim_next(set, 0));
        for (sim_id id = 0; (id = sim_next(set, id));)
            add_node(r, a, id, is, out);
    } else if (a->nodes.words & LANG_LEADER && !lang_leader(r)) {
        lang_add_part(out, (sim_condition_part){"leader", "", "", "differs"}, 0);
    } else {
        lang_add_part(out, (sim_condition_part){a->predicates->what->name, "", "", "differs"},
                      0);
    }
}

const lang_parts *lang_deciding_parts(lang_run *r, const lang_condition *c, lang_parts *out)
{
    out->n = 0;
    for (lang_condition part = {0}; next_alternative(c, &part);) {
        const lang_atom *failing = first_failing(r, &part);
        if (!failing)
            out->n = 0;
        add_atom(r, failing ? failing : part.atoms, named_nodes(r, &part), out);
        if (!failing)
            break;
    }
    return out;
}
