/* sites.c - `site`, and the latencies that `option A <-> B latency` gives to links. */
#include "scenarios/lang/commands/commands.h"

#include <string.h>

/* ---- site ---- */

static bool is_free_name(lang_parser *p, const lang_token *t)
{
    if (lang_node_of(p, t) || lang_looks_like_node(t))
        return lang_mistake(p, t, "write the site's name first: site NAME NODE…",
                            "%s is a node, and no name for a site", lang_q(p, t));
    if (lang_is_option(t))
        return lang_mistake(p, t, "choose another name", "%s is the name of an option",
                            lang_q(p, t));
    return lang_is_free_for_nodes(p, t, "site");
}

/* The site of this name, or else the next free one, which counts only after count_site(). */
static sim_site *site_named(lang_parser *p, const lang_token *name)
{
    sim_sites *all = &p->s->config.sites;
    const uint32_t known = lang_site_of(p, name);
    if (!p->sites)
        all->at = p->sites = sim_arena_take(p->arena, (SIM_NODES_MAX + 1) * sizeof *p->sites);
    sim_site *site = &p->sites[known ? known - 1 : all->n];
    site->name = name->text;
    return site;
}

static void count_site(lang_parser *p, const sim_site *site)
{
    const bool is_first = p->s->config.sites.n == 0;
    p->s->config.sites.n++;
    p->s->site_names =
        is_first ? site->name : lang_format(p->arena, "%s %s", p->s->site_names, site->name);
}

static bool parse_placed_node(lang_parser *p, sim_site *site)
{
    sim_sites *all = &p->s->config.sites;
    const lang_token *t = lang_peek(p);
    sim_id id = 0;
    if (lang_site_of(p, t))
        return lang_mistake(p, t, "list its nodes instead", "a site cannot stand in a site");
    if (!lang_parse_node_name(p, &id))
        return false;
    if (sim_site_of(all, id))
        return lang_mistake(p, t, "a node has at most one site", "%s stands at %s already",
                            lang_q(p, t), sim_site_of(all, id)->name);
    if (!site->nodes)
        count_site(p, site);
    sim_site_add(site, id);
    return true;
}

/* This is only for a wrong `site` line, so that later lines report no unknown site.  The
 * scenario will not run, so any nodes will do, but a site must not be empty. */
void lang_assume_site(lang_parser *p, const lang_token *name, sim_set nodes)
{
    sim_sites *all = &p->s->config.sites;
    if (!p->cluster_set || all->n >= p->s->config.nodes)
        return;
    sim_site *site = site_named(p, name);
    if (!nodes) /* the first site gets the first node, and so on */
        nodes = sim_one((sim_id)(all->n + 1));
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (!sim_site_of(all, id) || !site->nodes)
            sim_site_add(site, id);
    count_site(p, site);
}

static bool parse_site(lang_parser *p, lang_args *out)
{
    (void)out;
    p->hints_forms = true;
    const lang_token *name = lang_need_cluster(p) ? lang_need(p, "the name of the site") : NULL;
    if (!name || !is_free_name(p, name))
        return false;
    if (sim_has(p->used_sites, (sim_id)lang_site_of(p, name)))
        return lang_mistake(p, name, "move this line up, to the other 'site' lines",
                            "an earlier line has used %s without these nodes", lang_q(p, name));
    if (!lang_peek(p))
        return lang_need(p, "a node") != NULL;
    sim_site *site = site_named(p, name);
    while (lang_peek(p))
        if (!parse_placed_node(p, site))
            return false;
    return lang_part(p, SCENARIO_PART_LIST, 2, 0);
}

/* ---- option A <-> B latency RANGE ---- */

typedef struct lang_distance_line {
    lang_nodes from, to;
    sim_distance distance; /* without its sides */
    lang_place place;
    struct lang_distance_line *next;
} lang_distance_line;

static const char distance_hint[] =
    "the form is: option A <-> B latency RANGE; a RANGE is like 30ms or 25ms..35ms";

static bool parse_sides(lang_parser *p, uint32_t end, lang_distance_line *out)
{
    const uint32_t all = p->n;
    const lang_token *first = lang_peek(p);
    const sim_set used_sites = p->used_sites; /* the sides also get nodes that come later */
    p->n = end;
    const bool valid = lang_parse_link(p, &out->from, &out->to, &out->distance.is_two_way) &&
                       lang_parse_done(p);
    p->n = all;
    p->used_sites = used_sites;
    if (!valid)
        return false;
    if ((out->from.words | out->to.words) & ~(LANG_OTHERS | LANG_ALL))
        return lang_mistake(p, first, "name sites or nodes, or write 'others'",
                            "a selector cannot be used before the first action");
    if (out->from.words & out->to.words & LANG_OTHERS)
        return lang_mistake(p, first, "for all links, write: option latency RANGE",
                            "'others' cannot stand on both sides");
    return true;
}

/* It has the limits of the option.  A distance is a fact, so it is no part that a repair
 * varies. */
static bool parse_range(lang_parser *p, sim_range *out)
{
    const lang_token *t = lang_need(p, "the latency");
    if (!t)
        return false;
    sim_options options = {0};
    sim_text text = {0};
    const char *mistake = sim_options_set(&options, "latency", t->text, &text);
    if (mistake)
        lang_mistake(p, t, distance_hint, "%s", mistake);
    sim_text_free(&text);
    *out = options.latency;
    return !mistake;
}

bool lang_parse_distance(lang_parser *p)
{
    if (!lang_need_cluster(p))
        return false;
    uint32_t setting = p->n - 1;
    while (setting > 1 && !lang_is_option(&p->tokens[setting]))
        setting--;
    const lang_token *name = &p->tokens[setting];
    const bool has_option = setting != 1;
    if (!has_option || !lang_is_word(name, "latency")) {
        /* A line that has another word for a latency is left to hints/, which can rewrite it.
         */
        const bool has_synonym =
            !has_option && lang_has_word("rtt ping delay", p->tokens[p->n - 2].text);
        p->has_final_hint = !has_synonym;
        return lang_mistake(p, has_option ? name : &p->tokens[p->n - 1], distance_hint,
                            "only 'latency RANGE' can follow a link in 'option'");
    }
    lang_distance_line *line = sim_arena_take(p->arena, sizeof *line);
    if (!parse_sides(p, setting, line) || !lang_need_word(p, "latency") ||
        !parse_range(p, &line->distance.latency) || !lang_parse_done(p))
        return false;
    line->distance.line = lang_trace_line(p);
    line->place = lang_place_of(p->line, p->frame);
    lang_distance_line **end = &p->distance_lines;
    while (*end)
        end = &(*end)->next;
    *end = line;
    return true;
}

static sim_set named_nodes(const sim_config *c, lang_nodes side)
{
    sim_set nodes = side.words & LANG_ALL ? sim_first_nodes(c->nodes) : side.fixed;
    for (sim_id site = 0; (site = sim_next(side.sites, site));)
        nodes |= c->sites.at[site - 1].nodes;
    return nodes;
}

static sim_set nodes_of_side(const sim_config *c, lang_nodes side, lang_nodes other)
{
    const sim_set rest = sim_first_nodes(c->nodes) & ~named_nodes(c, other);
    return named_nodes(c, side) | (side.words & LANG_OTHERS ? rest : 0);
}

/* `east <-> all` reads like a distance to the other sites. */
static void warn_of_all(lang_parser *p, const lang_distance_line *line, const sim_distance *d)
{
    const bool is_from_all = line->from.words & LANG_ALL, is_to_all = line->to.words & LANG_ALL;
    if (is_from_all == is_to_all || sim_count(d->from & d->to) < 2)
        return;
    sim_text text = sim_text_formatted("with 'all', this also sets the latency within ");
    sim_sites_put_nodes(&p->s->config.sites, p->names, d->from & d->to, &text);
    lang_warn_in_runs(p->diags, line->place, "to leave those links out, write 'others'",
                      text.at);
    sim_text_free(&text);
}

/* False if an earlier line has set one of its links. */
static bool is_new(lang_parser *p, const lang_distance_line *line, const sim_distance *d)
{
    const sim_config *c = &p->s->config;
    for (sim_id from = 0; (from = sim_next(d->from | d->to, from));) {
        for (sim_id to = 0; (to = sim_next(sim_distance_targets(d, from), to));) {
            const sim_distance *earlier = sim_distance_of(&c->sites, from, to);
            if (earlier)
                return lang_mistake_line(
                    p, line->place.line, line->place.frame,
                    lang_format(p->arena, "it stands in line %u; give each link one latency",
                                earlier->line),
                    "the latency of %s -> %s is set twice", p->names[from], p->names[to]);
        }
    }
    return true;
}

void lang_distances_finish(lang_parser *p)
{
    sim_config *c = &p->s->config;
    size_t n = 0;
    for (const lang_distance_line *line = p->distance_lines; line; line = line->next)
        n++;
    if (!n) {
        c->sites.distances = NULL;
        return;
    }
    sim_distance *all = sim_arena_take(p->arena, n * sizeof *all);
    c->sites.distances = all;
    for (const lang_distance_line *line = p->distance_lines; line; line = line->next) {
        sim_distance d = line->distance;
        d.from = nodes_of_side(c, line->from, line->to);
        d.to = nodes_of_side(c, line->to, line->from);
        warn_of_all(p, line, &d);
        if (d.from && d.to && sim_count(d.from | d.to) > 1 && is_new(p, line, &d))
            all[c->sites.distances_n++] = d;
    }
}

const scenario_command_info lang_site_commands[] = {
    {.name = "site",
     .forms = "site NAME NODE…",
     .summary = "Places nodes at a site, such as a data centre.",
     .text = "The line comes after `cluster`, `learner` and `spare`. A node has at most one "
             "site, and another line with the same name adds nodes. `option east <-> west "
             "latency 30ms` sets the distance between two sites. `heal` does not reset that "
             "latency.\n\n"
             "The name of a site means its nodes, with these exceptions. `isolate east` "
             "keeps the links inside the site. `elect`, `preset elected` and the target of "
             "`transfer` take its first node. `leader east` holds if the cluster's leader is "
             "there. `load … at east` puts a client there.",
     .example = "cluster e1 e2 w1 w2 w3\n"
                "site east e1 e2\n"
                "site west w1 w2 w3\n"
                "option east <-> west latency 10ms..12ms\n"
                "elect east\n"
                "isolate east\n"
                "await leader west within 5s\n"
                "heal\n"
                "await east follows leader within 1s\n",
     .guesses = LANG_GUESSES(
         {"sites region regions zone zones datacenter datacentre data-center data-centre dc az "
          "availability-zone location rack place assign group",
          "site {...east n1 n2}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SETUP,
                              .phase = LANG_SETUP,
                              .parse = parse_site}},
    {0},
};
