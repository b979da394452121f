/* selectors.c - which nodes a script means: read from its words, and found when it runs. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/run.h"

#include <string.h>

/* ---- reading ----------------------------------------------------------------------- */

sim_id lang_node_of(const lang_parser *p, const lang_token *t)
{
    const sim_config *c = &p->s->config;
    if (!t || t->quoted)
        return 0;
    for (uint32_t id = 1; id <= c->nodes; id++)
        if (!strcmp(p->names[id], t->text))
            return (sim_id)id;
    /* Without a cluster, which was reported, every n7 passes for a node. */
    const bool any = !p->cluster_set && (p->cluster_doubtful || p->dry);
    uint64_t id;
    if (!any || !lang_looks_like_node(t) || !sim_parse_u64(t->text + 1, t->len - 1, &id))
        return 0;
    return id <= SIM_NODES_MAX ? (sim_id)id : 0;
}

static uint8_t word_of(const lang_token *t)
{
    static const struct {
        const char *word;
        uint8_t bit;
    } words[] = {{"all", LANG_ALL},
                 {"leader", LANG_LEADER},
                 {"followers", LANG_FOLLOWERS},
                 {"others", LANG_OTHERS}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (lang_is_word(t, words[i].word))
            return words[i].bit;
    return 0;
}

sim_id lang_take_site(lang_parser *p)
{
    const uint32_t site = lang_site_of(p, lang_peek(p));
    p->at += site != 0;
    return site ? p->s->config.sites.at[site - 1].order[0] : 0;
}

bool lang_is_nodes(const lang_parser *p, const lang_token *t)
{
    return t && (lang_node_of(p, t) || word_of(t) || lang_let_of(p, t) || lang_site_of(p, t));
}

bool lang_has_arrow(const lang_parser *p)
{
    for (uint32_t i = p->at; i < p->n; i++)
        if (!p->tokens[i].quoted && strstr(p->tokens[i].text, "->"))
            return true;
    return false;
}

bool lang_is_role_selector(const lang_token *t)
{
    return word_of(t) & (LANG_LEADER | LANG_FOLLOWERS);
}

const char *lang_join_nodes(const lang_parser *p, sim_set nodes)
{
    sim_text text = sim_text_of("");
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        sim_text_format(&text, "%s%s", text.len ? " " : "", p->names[id]);
    return sim_arena_keep(p->arena, &text);
}

bool lang_starts_nodes(const lang_parser *p)
{
    return lang_is_nodes(p, lang_peek(p));
}

bool lang_is_one(const lang_parser *p, lang_nodes nodes)
{
    if (nodes.words == LANG_NAMED && !nodes.fixed && sim_count(nodes.lets) == 1)
        return !p->s->lets[sim_next(nodes.lets, 0) - 1].several;
    return nodes.words ? nodes.words == LANG_LEADER && !nodes.fixed
                       : sim_count(nodes.fixed) == 1 && !nodes.sites;
}

/* If two nodes have these names, the words mean the nodes. */
bool lang_is_other_than(const lang_parser *p, uint32_t at)
{
    const lang_token *t = p->tokens + at;
    return at + 1 < p->n && lang_is_word(t, "other") && lang_is_word(t + 1, "than") &&
           !(lang_node_of(p, t) && lang_node_of(p, t + 1));
}

bool lang_looks_like_node(const lang_token *t)
{
    if (t->quoted || t->len < 2 || t->text[0] != 'n')
        return false;
    for (uint32_t i = 1; i < t->len; i++)
        if (t->text[i] < '0' || t->text[i] > '9')
            return false;
    return true;
}

enum { CLUSTER_SHOWN_MAX = 16 }; /* of more only the first and the last node are named */

static const char *cluster_hint(lang_parser *p, const lang_token *t)
{
    const sim_config *c = &p->s->config;
    sim_text hint = {0};
    uint64_t number;
    const char *near =
        lang_looks_like_node(t) ? NULL : sim_text_nearest(t->text, c->names, c->nodes);
    for (uint32_t i = 0; !near && !lang_looks_like_node(t) && i < p->s->lets_n; i++)
        near = sim_text_nearest(t->text, &p->s->lets[i].name, 1);
    for (uint32_t i = 0; !near && !lang_looks_like_node(t) && i < c->sites.n; i++)
        near = sim_text_nearest(t->text, &c->sites.at[i].name, 1);
    const lang_token *last = &p->tokens[p->n - 1];
    if (lang_is_word(t, "any") || (!p->condition && !near && lang_is_word(last, "follower") &&
                                   !strstr(p->command->forms, "CONDITION")))
        return "give it a name first: let one = any follower";
    if (near)
        sim_text_format(&hint, "did you mean '%s'? ", near);
    else if (strchr(t->text, ','))
        sim_text_put(&hint, "write blanks between nodes; ");
    else if (sim_parse_u64(t->text, t->len, &number) && number - 1 < c->nodes && !c->names)
        sim_text_format(&hint, "did you mean 'n%s'? ", t->text);
    sim_text_put(&hint, "the cluster is");
    for (uint32_t i = 0; i < c->nodes && c->nodes <= CLUSTER_SHOWN_MAX; i++)
        sim_text_format(&hint, " %s", c->names[i]);
    if (c->nodes > CLUSTER_SHOWN_MAX)
        sim_text_format(&hint, " %s to %s", c->names[0], c->names[c->nodes - 1]);
    for (uint32_t i = 0; i < c->sites.n; i++)
        sim_text_format(&hint, "%s %s", i ? "" : "; its sites are", c->sites.at[i].name);
    for (uint32_t i = 0, n = 0; i < p->s->lets_n; i++)
        if (!p->s->lets[i].site)
            sim_text_format(&hint, "%s %s", n++ ? "" : "; up to here, 'let' has named",
                            p->s->lets[i].name);
    p->general_hint = sim_arena_keep(p->arena, &hint);
    return p->general_hint;
}

/* A word that can only stand after a node. */
static bool is_after_a_node(const lang_token *t)
{
    static const char *const words[] = {"->", "<->", "|",   "as",    "at",
                                        "by", "for", "and", "within"};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (lang_is_word(t, words[i]))
            return true;
    }
    return false;
}

/* The number of a type of message; 0: it is none. */
uint32_t lang_type_of(const lang_parser *p, const lang_token *t)
{
    const sim_engine *e = p->s->config.engine;
    for (uint32_t i = 0; i < e->type_count; i++)
        if (lang_is_word(t, sim_message_word(e, i)))
            return i + 1;
    /* The types of a missing engine are unknown, so whatever looks like one passes. */
    return p->s->missing_engine && t && !t->quoted && t->text[0] >= 'A' && t->text[0] <= 'Z' &&
           !lang_is_nodes(p, t);
}

static const char *message_hint(lang_parser *p)
{
    return lang_format(
        p->arena, "%s%s", lang_hint_forms(p),
        p->condition ? ""
                     : "; deliver, drop, duplicate, delay and hold take a type of message");
}

bool lang_is_client(const lang_parser *p, const lang_token *t)
{
    if (t->quoted || lang_is_nodes(p, t) || lang_type_of(p, t))
        return false;
    for (size_t i = p->s->steps_n; i-- > 0;) {
        const char *client = p->s->steps[i].args->client;
        if (client && lang_is_word(t, client))
            return true;
    }
    return false;
}

/* A client has no links, and its requests and answers do not wait in the network. */
static bool refuse_client(lang_parser *p, const lang_token *t)
{
    sim_id node = 0;
    for (const lang_token *other = p->tokens; !node && other < p->tokens + p->n; other++)
        node = lang_node_of(p, other);
    p->has_final_hint = true;
    return lang_mistake(p, t,
                        lang_format(p->arena, "to lose its next answer, write: drop %s -> %s",
                                    p->names[node ? node : 1], t->text),
                        "%s is a client, not a node", lang_q(p, t));
}

bool lang_no_node(lang_parser *p, const lang_token *t)
{
    if (p->cluster_set && lang_is_client(p, t))
        return refuse_client(p, t);
    if (lang_is_word(t, "every") && t + 1 < p->tokens + p->n &&
        lang_has_word("partition cut shape way", t[1].text)) {
        p->has_final_hint = true;
        return lang_mistake(p, t,
                            "write 'with shape every partition' before the first action, and "
                            "here: cut $shape",
                            "only 'with' can name every partition");
    }
    if (t > p->tokens + 3 && lang_has_word("entries term", t->text) && lang_is_word(t - 2, "->") &&
        strstr(p->command->forms, "FIELD")) {
        p->has_final_hint = true;
        return lang_mistake(p, t, "name the type first, as in: AppendEntries entries at least 1",
                            "the field %s needs a type of message", lang_q(p, t));
    }
    const sim_shape shape = p->s->axes_n ? sim_shape_named(t->text) : 0;
    if (shape && (p->s->config.sites.n || !(shape & SIM_SHAPE_OF_SITES)))
        return lang_mistake(p, t, "write: cut $shape",
                            "%s is a shape, which only 'cut' and 'heal' take", lang_q(p, t));
    if (lang_type_of(p, t))
        return lang_mistake(p, t, message_hint(p), "%s is a type of message, not a node",
                            lang_q(p, t));
    const bool has_one = t > p->tokens && lang_node_of(p, t - 1);
    if (has_one && (is_after_a_node(t) || !lang_is_name(t->text, t->len)))
        return lang_mistake(p, t, lang_hint_forms(p), "%s does not belong here", lang_q(p, t));
    if (is_after_a_node(t))
        return lang_mistake(p, t, lang_hint_forms(p), "a node is missing before %s",
                            lang_q(p, t));
    if (p->missing_spare && lang_is_word(t, p->missing_spare))
        return false;
    if (!p->cluster_set) /* reported, or a definition that nobody calls */
        return lang_looks_like_node(t) || p->cluster_doubtful || p->dry
                   ? false
                   : lang_mistake(p, t, NULL, "%s is no node", lang_q(p, t));
    p->unknown_node = lang_looks_like_node(t) ? NULL : t;
    return lang_mistake(p, t, cluster_hint(p, t), "there is no node %s in this cluster",
                        lang_q(p, t));
}

bool lang_parse_node_name(lang_parser *p, sim_id *out)
{
    const lang_token *t = lang_need(p, "a node");
    if (!t)
        return false;
    *out = lang_node_of(p, t);
    if (*out)
        return true;
    if (lang_site_of(p, t)) {
        const sim_site *site = &p->s->config.sites.at[lang_site_of(p, t) - 1];
        p->has_final_hint = true;
        return lang_mistake(
            p, t,
            lang_format(p->arena, "name one of its nodes, such as %s", p->names[*site->order]),
            "one node must be named here, and %s is a site", lang_q(p, t));
    }
    if (word_of(t))
        return lang_mistake(p, t, NULL, "one node must be named here, not %s", lang_q(p, t));
    return lang_no_node(p, t);
}

bool lang_parse_node(lang_parser *p, lang_nodes *out)
{
    if (lang_take_if(p, "leader")) {
        *out = (lang_nodes){.words = LANG_LEADER};
        return true;
    }
    const uint32_t let = lang_let_of(p, lang_peek(p));
    if (let) {
        const lang_token *t = lang_take(p);
        *out = (lang_nodes){.words = LANG_NAMED, .lets = sim_one((sim_id)let)};
        return !p->s->lets[let - 1].several ||
               lang_mistake(p, t,
                            lang_format(p->arena, "choose one: let one = any %s", t->text),
                            "one node must be named here, and %s can be several", lang_q(p, t));
    }
    sim_id id = 0;
    if (!lang_parse_node_name(p, &id))
        return false;
    *out = (lang_nodes){.fixed = sim_one(id)};
    return true;
}

static bool parse_nodes(lang_parser *p, bool subjects, lang_nodes *out)
{
    *out = (lang_nodes){0};
    const uint32_t first = p->at;
    const lang_token *t = lang_peek(p);
    if (!t)
        return lang_need(p, "a node") != NULL;
    while (lang_starts_nodes(p)) {
        if (subjects && (out->fixed || out->words) && lang_next_is(p, "leader"))
            break; /* a role here */
        t = lang_take(p);
        sim_id id = lang_node_of(p, t);
        uint8_t word = id ? 0 : word_of(t);
        const uint64_t let = sim_one((sim_id)lang_let_of(p, t));
        const uint32_t site = lang_site_of(p, t);
        const sim_set fixed = site ? p->s->config.sites.at[site - 1].nodes : sim_one(id);
        if (out->fixed & fixed && out->sites | site)
            return lang_mistake(p, t, "a site means all of its nodes", "'%s' is named twice",
                                p->names[sim_next(out->fixed & fixed, 0)]);
        if (sim_has(out->fixed, id) || (out->words & word) || (out->lets & let))
            return lang_mistake(p, t,
                                lang_is_word(t, "accepting") && lang_next_is(p, "loss")
                                    ? "to accept a loss here, give that node another name"
                                    : NULL,
                                "%s is named twice", lang_q(p, t));
        out->fixed |= fixed;
        out->sites |= sim_one((sim_id)site);
        p->used_sites |= out->sites;
        out->words |= let ? LANG_NAMED : word;
        out->lets |= let;
    }
    t = lang_peek(p);
    if ((!out->fixed && !out->words) || (t && lang_looks_like_node(t)))
        return lang_no_node(p, t);
    return lang_part(p, SCENARIO_PART_LIST, first, 0);
}

bool lang_parse_nodes(lang_parser *p, lang_nodes *out)
{
    return parse_nodes(p, false, out);
}

bool lang_parse_asked(lang_parser *p, lang_nodes *out)
{
    return lang_parse_node(p, out) && lang_part(p, SCENARIO_PART_ASKED, p->at - 1, 0);
}

bool lang_parse_targets(lang_parser *p, lang_nodes *out)
{
    const uint32_t first = p->at;
    return lang_parse_nodes(p, out) && lang_part(p, SCENARIO_PART_TARGET, first, 0);
}

bool lang_parse_subjects(lang_parser *p, lang_nodes *out)
{
    return parse_nodes(p, true, out);
}

bool lang_done_with_nodes(lang_parser *p)
{
    const lang_token *rest = lang_peek(p);
    if (rest && !rest->quoted && lang_is_name(rest->text, rest->len))
        return lang_no_node(p, rest);
    return lang_parse_done(p);
}

bool lang_parse_last_word(lang_parser *p, const char *word, lang_node_fn *each, lang_args *out)
{
    if (lang_take_if(p, word) && lang_optional(p, p->at - 1))
        out->each = each;
    const lang_token *rest = lang_peek(p);
    if (rest && sim_text_nearest(rest->text, &word, 1))
        return lang_mistake(p, rest, lang_format(p->arena, "did you mean '%s'?", word),
                            "%s does not belong here", lang_q(p, rest));
    return lang_done_with_nodes(p);
}

bool lang_parse_several(lang_parser *p, lang_args *out)
{
    return lang_parse_targets(p, &out->nodes) && lang_done_with_nodes(p);
}

bool lang_parse_one(lang_parser *p, lang_args *out)
{
    return lang_parse_asked(p, &out->nodes) && lang_parse_done(p);
}

/* Nodes that end at a symbol or at the line's end: what stands there otherwise was meant
 * as a node. */
static bool parse_side(lang_parser *p, lang_nodes *out)
{
    if (!lang_parse_nodes(p, out))
        return false;
    const lang_token *t = lang_peek(p);
    return !t || lang_is_word(t, "->") || lang_is_word(t, "<->") || lang_no_node(p, t);
}

bool lang_parse_link(lang_parser *p, lang_nodes *from, lang_nodes *to, bool *both)
{
    const uint32_t first = p->at;
    if (!parse_side(p, from))
        return false;
    bool two_ways = both && lang_take_if(p, "<->");
    if (!two_ways && !lang_need_word(p, "->"))
        return false;
    if (both)
        *both = two_ways;
    if (!parse_side(p, to))
        return false;
    if (from->fixed == to->fixed && from->lets == to->lets &&
        !((from->words | to->words) & ~LANG_NAMED) && lang_is_one(p, *to))
        return lang_mistake(p, &p->tokens[p->at - 1], NULL, "a node has no link to itself");
    return lang_part(p, SCENARIO_PART_TARGET, first, 0);
}

/* ---- who is meant now -------------------------------------------------------------- */

sim_id lang_leader(const lang_run *r)
{
    sim_id leader = 0;
    uint64_t term = 0;
    for (uint32_t i = 1; i <= r->s->config.nodes; i++) {
        const sim_view *v = lang_view(r, (sim_id)i);
        if (v->role != SIM_LEADER || r->source->lifecycle(r->self, (sim_id)i) == SIM_CRASHED ||
            v->term < term || (leader && v->term == term))
            continue;
        leader = (sim_id)i;
        term = v->term;
    }
    return leader;
}

sim_set lang_running_as(const lang_run *r, sim_role role)
{
    sim_set set = 0;
    for (uint32_t i = 1; i <= r->s->config.nodes; i++)
        if (r->source->lifecycle(r->self, (sim_id)i) != SIM_CRASHED &&
            lang_view(r, (sim_id)i)->role == role)
            set |= sim_one((sim_id)i);
    return set;
}

sim_set lang_followers(const lang_run *r)
{
    return lang_running_as(r, SIM_FOLLOWER);
}

sim_set lang_members(const lang_run *r)
{
    const sim_id leader = lang_leader(r);
    const sim_view *v = leader ? lang_view(r, leader) : NULL;
    const sim_set known = v ? v->voters | v->outgoing | v->learners : 0;
    return known ? known : sim_first_nodes(r->s->config.nodes);
}

bool lang_resolve(const lang_run *r, lang_nodes nodes, sim_set named, sim_set *out,
                  const char **why)
{
    sim_set all = sim_first_nodes(r->s->config.nodes), set = nodes.fixed;
    const char *missing = NULL;
    if (nodes.words & LANG_ALL)
        set |= all;
    if (nodes.words & LANG_LEADER) {
        sim_id leader = lang_leader(r);
        missing = leader ? NULL : "there is no leader";
        set |= sim_one(leader);
    }
    if (nodes.words & LANG_FOLLOWERS) {
        sim_set some = lang_followers(r);
        missing = missing ? missing : some ? NULL : "there are no followers";
        set |= some;
    }
    for (sim_id let = 0; (let = sim_next(nodes.lets, let));) {
        missing = missing || r->lets[let - 1] ? missing : r->s->lets[let - 1].why_empty;
        set |= r->lets[let - 1];
    }
    if (nodes.words & LANG_OTHERS) {
        sim_set some = all & ~(named | set);
        missing = missing ? missing : some ? NULL : "there are no others";
        set |= some;
    }
    *out = set;
    if (missing && why)
        *why = missing;
    return !missing;
}

bool lang_resolve_link(const lang_run *r, const lang_args *a, sim_set *from, sim_set *to,
                       const char **why)
{
    if (a->nodes.words & LANG_OTHERS)
        return lang_resolve(r, a->to, 0, to, why) && lang_resolve(r, a->nodes, *to, from, why);
    return lang_resolve(r, a->nodes, 0, from, why) && lang_resolve(r, a->to, *from, to, why);
}

bool lang_find_nodes(lang_run *r, lang_nodes nodes, sim_set named, sim_set *out)
{
    return lang_resolve(r, nodes, named, out, &r->refusal);
}

static bool find_node(lang_run *r, lang_nodes nodes, sim_id *out)
{
    sim_set set = 0;
    const bool found = lang_find_nodes(r, nodes, 0, &set);
    *out = sim_next(set, 0);
    return found;
}

bool lang_find(lang_run *r, const lang_args *a)
{
    const lang_filter *f = &a->filter;
    r->filter = (sim_filter){.type = f->type, .id = f->id};
    if (lang_has_only_names(a)) { /* a search has millions of such lines */
        r->nodes = a->nodes.fixed;
        r->node = sim_next(r->nodes, 0);
        r->to = sim_next(a->to.fixed, 0);
        r->filter.from = sim_next(f->from.fixed, 0);
        r->filter.to = sim_next(f->to.fixed, 0);
        return true;
    }
    const bool found = lang_find_nodes(r, a->nodes, 0, &r->nodes) &&
                       find_node(r, a->to, &r->to) && find_node(r, f->from, &r->filter.from) &&
                       find_node(r, f->to, &r->filter.to);
    r->node = sim_next(r->nodes, 0);
    return found;
}
