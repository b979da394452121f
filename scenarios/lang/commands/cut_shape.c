/* cut_shape.c - `cut L-ab`: lays a shape (sim/shapes.h) around the leader, and `cut A-BC`
 * between sites.  `heal L-ab` ends it.
 *
 * A shape has cuts between places, which its letters name.  To lay it is to give each place a
 * node: L, the place 0, gets the leader, and a, b and so on get the others.  Between sites, A,
 * B and so on are the sites, in the order of their lines. */
#include "scenarios/lang/commands/commands.h"

#include <ctype.h>

enum { REPORTED_BYTES_MAX = 400 }; /* a loop can lay a shape around many leaders */

typedef struct lang_laid_shape {
    sim_shape shape;
    sim_id places[SIM_SHAPE_NODES_MAX];
    struct lang_laid_shape *next;
} lang_laid_shape;

bool lang_next_is_shape(const lang_parser *p)
{
    return p->at + 1 == p->n && sim_shape_named(lang_peek(p)->text) &&
           !lang_is_nodes(p, lang_peek(p));
}

/* The site whose name is just this letter, as it is or in lower case; or NULL. */
static const sim_site *site_called(const sim_sites *sites, char letter)
{
    const sim_site *site = sim_site_named(sites, (const char[]){letter, '\0'});
    const char lower[] = {(char)tolower((unsigned char)letter), '\0'};
    return site ? site : sim_site_named(sites, lower);
}

static const char *meaning_of_letter(lang_parser *p, char letter)
{
    const sim_sites *sites = &p->s->config.sites;
    if (isupper((unsigned char)letter) && letter - 'A' < (int)sites->n)
        return lang_format(p->arena, "the site %s", sites->at[letter - 'A'].name);
    return letter == 'L' ? "the leader" : "a node other than the leader";
}

/* It is a mistake if a letter is the name of a site, but means something else.  With the sites
 * B, A and C, the shape `A-C` is about the first and the third. */
static void check_letters(lang_parser *p, const lang_token *name)
{
    const sim_sites *sites = &p->s->config.sites;
    for (const char *at = name->text; *at; at++) {
        const sim_site *site = site_called(sites, *at);
        if (!site)
            continue;
        const char own_letter = (char)('A' + (site - sites->at));
        if (*at == own_letter)
            continue;
        lang_report_misleading(
            p->diags, (lang_place){p->line, name->column, name->width, p->frame},
            lang_format(p->arena, "to name sites, write an arrow: %s SITE <-> SITE",
                        p->command->name),
            lang_format(p->arena, "in %s, the letter %c means %s, and not the site %s",
                        lang_q(p, name), *at, meaning_of_letter(p, *at), site->name));
        return;
    }
}

bool lang_parse_shape(lang_parser *p, lang_args *out)
{
    const lang_token *name = lang_take(p);
    const sim_config *c = &p->s->config;
    out->number = sim_shape_named(name->text);
    const bool of_sites = out->number & SIM_SHAPE_OF_SITES;
    const sim_shape_family any = {of_sites ? c->sites.n : c->nodes, .has_one_way_cuts = true,
                                  .is_of_sites = of_sites};
    out->nodes.words = LANG_ALL;
    lang_part(p, SCENARIO_PART_TARGET, 1, 0);
    if (!p->cluster_set || sim_shape_is_of(any, out->number)) {
        if (!p->line->tokens[p->line->n - 1].dollar)
            check_letters(p, name);
        return true;
    }
    return lang_mistake(p, name,
                        of_sites
                            ? "A, B and so on are the sites, in the order of the 'site' lines"
                            : "L is the leader, and a, b and so on are the other nodes",
                        "the shape %s has more %s than this cluster", lang_q(p, name),
                        of_sites ? "sites" : "nodes");
}

/* The order is drawn once, so a shape that returns under the same leader cuts the same links.
 */
static void draw_order(lang_run *r)
{
    sim_set left = sim_first_nodes(r->s->config.nodes);
    for (uint32_t i = 0; left && i < SIM_SHAPE_NODES_MAX; i++) {
        r->drawn[i] = sim_choose_node(r->t, left);
        left &= ~sim_one(r->drawn[i]);
    }
}

/* The nodes take the places in the drawn order.  The leader, if there is one, belongs in the
 * first place, so it changes places with the node that was drawn first. */
static void place_nodes(lang_run *r, sim_id places[SIM_SHAPE_NODES_MAX])
{
    if (!r->drawn[0])
        draw_order(r);
    places[0] = lang_leader(r) ? lang_leader(r) : r->drawn[0];
    for (uint32_t i = 1; i < SIM_SHAPE_NODES_MAX; i++)
        places[i] = r->drawn[i] == places[0] ? r->drawn[0] : r->drawn[i];
}

static sim_set nodes_at(const lang_run *r, sim_shape shape, const sim_id *places,
                        uint32_t place)
{
    return shape & SIM_SHAPE_OF_SITES ? r->s->config.sites.at[place].nodes
                                      : sim_one(places[place]);
}

static void put_side(const lang_run *r, sim_shape shape, sim_set nodes, sim_text *out)
{
    const sim_config *c = &r->s->config;
    const char *const *names_by_id = c->names - 1; /* the first node has the id 1 */
    if (shape & SIM_SHAPE_OF_SITES)
        sim_sites_put_nodes(&c->sites, names_by_id, nodes, out);
    else
        lang_put_set(r, nodes, out);
}

/* The links from one place: those that are cut only in this direction, or the others. */
static void cut_links(lang_run *r, sim_shape shape, uint32_t place, bool is_one_way,
                      sim_text *lines)
{
    const uint32_t targets = sim_shape_targets(shape, place, is_one_way);
    if (!targets)
        return;
    const sim_set from = nodes_at(r, shape, r->places, place);
    sim_set to = 0;
    for (uint32_t i = 0; i < SIM_SHAPE_NODES_MAX; i++)
        if (targets >> i & 1)
            to |= nodes_at(r, shape, r->places, i);
    sim_text_put(lines, "  cut ");
    put_side(r, shape, from, lines);
    sim_text_put(lines, is_one_way ? " -> " : " <-> ");
    put_side(r, shape, to, lines);
    sim_text_char(lines, '\n');
    for (sim_id x = 0; (x = sim_next(from, x));)
        for (sim_id y = 0; (y = sim_next(to, y));)
            sim_cut(r->t, x, y, !is_one_way);
}

/* Keeps the places for `heal`, once for each shape and leader. */
static void remember_places(lang_run *r, sim_shape shape)
{
    lang_laid_shape **end = &r->laid_shapes;
    for (; *end; end = &(*end)->next)
        if ((*end)->shape == shape && (*end)->places[0] == r->places[0])
            return;
    *end = sim_arena_take(&r->out->arena, sizeof **end);
    **end = (lang_laid_shape){.shape = shape};
    memcpy((*end)->places, r->places, sizeof r->places);
}

bool lang_cut_shape(lang_run *r, const lang_args *a)
{
    sim_text lines = sim_text_formatted("The shape of line %u", r->step->trace_line);
    if (!(a->number & SIM_SHAPE_OF_SITES)) {
        place_nodes(r, r->places);
        sim_text_format(&lines, ", laid around %s%s,", lang_leader(r) ? "the leader " : "",
                        lang_name(r, r->places[0]));
    }
    remember_places(r, a->number);
    sim_text_put(&lines, " is\n");
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        cut_links(r, a->number, from, /*is_one_way=*/false, &lines);
        cut_links(r, a->number, from, /*is_one_way=*/true, &lines);
    }
    const char *earlier = r->out->cuts ? r->out->cuts : "";
    if (strlen(earlier) < REPORTED_BYTES_MAX && !strstr(earlier, lines.at))
        r->out->cuts = lang_format(&r->out->arena, "%s%s", earlier, lines.at);
    sim_text_free(&lines);
    return true;
}

/* Two shapes can share a link, so with `skips_healed`, one that is no longer cut is no mistake.
 */
static bool heal_between(lang_run *r, sim_set from, sim_set to, bool both, bool skips_healed)
{
    for (sim_id x = 0; (x = sim_next(from, x));) {
        for (sim_id y = 0; (y = sim_next(to, y));) {
            const bool is_cut =
                !sim_reachable(r->t, x, y) || (both && !sim_reachable(r->t, y, x));
            if ((is_cut || !skips_healed) && !sim_heal_link(r->t, x, y, both, &r->error))
                return false;
        }
    }
    return true;
}

static bool heal_links(lang_run *r, sim_shape shape, const sim_id *places, bool skips_healed)
{
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        for (uint32_t to = 0; to < SIM_SHAPE_NODES_MAX; to++) {
            const bool both = sim_shape_cuts(shape, to, from);
            const bool is_done = both && from > to; /* with the other direction */
            if (!sim_shape_cuts(shape, from, to) || is_done)
                continue;
            if (!heal_between(r, nodes_at(r, shape, places, from),
                              nodes_at(r, shape, places, to), both, skips_healed))
                return false;
        }
    }
    return true;
}

/* The nodes keep the places that they had at the cut, although another one may lead by now.  A
 * shape that no line has cut stands for a part of the latest one. */
bool lang_heal_shape(lang_run *r, const lang_args *a)
{
    bool was_laid = false;
    if (!r->places[0] && !(a->number & SIM_SHAPE_OF_SITES))
        return lang_refuse(r, "no shape has been cut");
    for (lang_laid_shape **laid = &r->laid_shapes; *laid;) {
        if ((*laid)->shape != a->number) {
            laid = &(*laid)->next;
            continue;
        }
        if (!heal_links(r, a->number, (*laid)->places, /*skips_healed=*/true))
            return false;
        was_laid = true;
        *laid = (*laid)->next;
    }
    return was_laid || heal_links(r, a->number, r->places, /*skips_healed=*/false);
}
