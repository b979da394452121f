/* cut_shape.c - `cut L-ab`: lays a shape (sim/shapes.h) around the leader.  `heal L-ab` ends
 * it. */
#include "scenarios/lang/commands/commands.h"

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

bool lang_parse_shape(lang_parser *p, lang_args *out)
{
    const lang_token *name = lang_take(p);
    const sim_shape_family any = {p->s->config.nodes, .has_one_way_cuts = true};
    out->number = sim_shape_named(name->text);
    out->nodes.words = LANG_ALL;
    lang_part(p, SCENARIO_PART_TARGET, 1, 0);
    return !p->cluster_set || sim_shape_is_of(any, out->number) ||
           lang_mistake(p, name, "L is the leader, and a, b and so on are the other nodes",
                        "the shape %s has more nodes than this cluster", lang_q(p, name));
}

/* The order is drawn once, so a shape that returns under the same leader cuts the same links.
 */
static void place_nodes(lang_run *r, sim_id places[SIM_SHAPE_NODES_MAX])
{
    sim_set left = r->drawn[0] ? 0 : sim_first_nodes(r->s->config.nodes);
    for (uint32_t i = 0; left && i < SIM_SHAPE_NODES_MAX; i++) {
        r->drawn[i] = sim_choose_node(r->t, left);
        left &= ~sim_one(r->drawn[i]);
    }
    places[0] = lang_leader(r) ? lang_leader(r) : r->drawn[0];
    for (uint32_t i = 1; i < SIM_SHAPE_NODES_MAX; i++)
        places[i] = r->drawn[i] == places[0] ? r->drawn[0] : r->drawn[i];
}

static void cut_links(lang_run *r, sim_id from, sim_set to, bool is_one_way, sim_text *lines)
{
    sim_text_format(lines, "  cut %s %s ", lang_name(r, from), is_one_way ? "->" : "<->");
    lang_put_set(r, to, lines);
    sim_text_char(lines, '\n');
    for (sim_id id = 0; (id = sim_next(to, id));)
        sim_cut(r->t, from, id, !is_one_way);
}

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
    sim_id *places = r->places;
    place_nodes(r, places);
    remember_places(r, a->number);
    sim_text lines =
        sim_text_formatted("The shape of line %u, laid around %s%s, is\n", r->step->trace_line,
                           lang_leader(r) ? "the leader " : "", lang_name(r, places[0]));
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        for (int is_one_way = 0; is_one_way < 2; is_one_way++) {
            const uint32_t targets = sim_shape_targets(a->number, from, is_one_way);
            sim_set to = 0;
            for (uint32_t i = 0; i < SIM_SHAPE_NODES_MAX; i++)
                to |= targets >> i & 1 ? sim_one(places[i]) : 0;
            if (to)
                cut_links(r, places[from], to, is_one_way, &lines);
        }
    }
    const char *earlier = r->out->cuts ? r->out->cuts : "";
    if (strlen(earlier) < REPORTED_BYTES_MAX && !strstr(earlier, lines.at))
        r->out->cuts = lang_format(&r->out->arena, "%s%s", earlier, lines.at);
    sim_text_free(&lines);
    return true;
}

/* Two shapes can share a link, so with `skips_healed`, one that is no longer cut is no mistake.
 */
static bool heal_links(lang_run *r, sim_shape shape, const sim_id *places, bool skips_healed)
{
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        for (uint32_t to = 0; to < SIM_SHAPE_NODES_MAX; to++) {
            const bool both = sim_shape_cuts(shape, to, from);
            if (!sim_shape_cuts(shape, from, to) || (both && from > to))
                continue;
            const bool is_cut = !sim_reachable(r->t, places[from], places[to]) ||
                                (both && !sim_reachable(r->t, places[to], places[from]));
            if ((is_cut || !skips_healed) &&
                !sim_heal_link(r->t, places[from], places[to], both, &r->error))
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
    if (!r->places[0])
        return lang_refuse(r, "no shape has been cut");
    for (lang_laid_shape **laid = &r->laid_shapes; *laid;) {
        if ((*laid)->shape != a->number) {
            laid = &(*laid)->next;
            continue;
        }
        if (!heal_links(r, a->number, (*laid)->places, true))
            return false;
        was_laid = true;
        *laid = (*laid)->next;
    }
    return was_laid || heal_links(r, a->number, r->places, false);
}
