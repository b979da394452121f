/* partition.c - where a page says which links are cut: at its top, at each change, and again
 * after a long stretch. groups.c and partial_cuts.c draw the signs. */
#include "traces/picture/link_graph.h"
#include "traces/picture/page.h"

static int32_t draw_signs(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    const int32_t names = groups_names(l, p, cuts, y);
    return names + partial_cuts_signs(l, p, cuts, y + names);
}

/* Several commands in a row often make one pattern of cuts, which gets its signs only once. */
static bool is_change(const layout *l, int32_t row)
{
    return row < l->rows_n && l->rows[row].moments->kind == MOMENT_LINKS &&
           !l->rows[row].moments->silence_us;
}

/* A further slide of a section does without the words, if boxes and signs show every cut. */
static bool needs_words(const layout *l, int32_t row)
{
    return !layout_is_slide(l) || !row ||
           l->s->node_columns_n != (int32_t)l->s->t->header.nodes_n;
}

static int32_t draw_caption(const layout *l, sim_text *o, piece words, int32_t y)
{
    const int32_t room = (l->width - EDGE - l->margin) * 10 / piece_size(&words, l->small);
    return sheet_paragraph(o, &l->s->arena, words, l->margin, y, room, 3) + 2 * PX;
}

int32_t partition_caption(const layout *l, sim_text *o, int32_t row, int32_t y)
{
    sim_arena *a = &l->s->arena;
    const server_cuts *cuts = layout_cuts_before(l, row);
    const char *names = row ? l->rows[row].moments->names : l->s->names_at_start;
    int32_t height = names ? draw_caption(l, o, (piece){LOOK_SCRIPT, 0, names}, y) : 0;
    if (cuts && needs_words(l, row))
        height += draw_caption(
            l, o, (piece){LOOK_TROUBLE, 0, trace_still_cut_words(a, l->s->t, cuts)},
            y + height);
    return height;
}

int32_t partition_standing(const layout *l, page *p, int32_t row, int32_t y)
{
    return is_change(l, row) ? 0 : draw_signs(l, p, layout_cuts_before(l, row), y);
}

int32_t partition_after(const layout *l, page *p, const moment *m, int32_t y)
{
    return is_change(l, m->row + 1) ? 0 : draw_signs(l, p, m->cuts, y);
}

static bool is_crossed(const layout_row *r, int32_t left, int32_t right)
{
    for (const crossing *c = r->crossings; c; c = c->next)
        if (length_max(c->a->x0, c->a->x1) > left && length_min(c->a->x0, c->a->x1) < right)
            return true;
    return false;
}

/* The first column of the site that this moment cuts off, or -1. */
static int32_t cut_off_column(const layout *l, const moment *m)
{
    const bool cuts = m->cuts && m->head.first->kind == SIM_EVENT_PARTITION;
    for (int32_t i = 0; cuts && i < l->s->columns_n; i++) {
        const sim_site *site = column_site(l->s, i);
        if (site && m->cuts[site->order[0]].is_cut_off)
            return i;
    }
    return -1;
}

static void draw_change_words(page *p, const moment *m, int32_t y)
{
    const layout *l = p->l;
    const char *words =
        words_cut(&l->s->arena, m->text->text, l->width - EDGE - l->margin - 20 * PX, 11, true);
    const int32_t width = words_width(words, 11, true),
                  last = l->x[l->s->columns_n - 1] - l->beside;
    int32_t x = l->width - EDGE - width - 8 * PX;
    if (x < last + 2 * l->beside && width + 2 * l->beside < l->lane && last - width > l->margin)
        x = last - width; /* beside a lifeline, not on it */
    const int32_t left =
        l->compact && !l->cards ? l->margin + 8 * PX : l->x[0] + l->beside + 3 * PX;
    if (left < x && is_crossed(&l->rows[m->row], x, x + width) &&
        !is_crossed(&l->rows[m->row], left, left + width))
        x = left;
    const int32_t site = cut_off_column(l, m);
    if (site >= 0) /* "east is cut off" stands in the box of east */
        x = length_min(groups_edge(l, site, -1) + 8 * PX, l->width - EDGE - width - 8 * PX);
    svg_rect(&p->sheet.body, groups_borders(l, m->cuts) ? "in q" : "bg q", x - 3 * PX, y,
             width + 6 * PX, LINE, 0);
    svg_text(&p->sheet.body, look_class(m->text->look), x, y + 10 * PX, SVG_START, words);
    page_cover(p, x - 3 * PX, y, width + 6 * PX, LINE);
}

/* Signs on three or more lifelines are hard to combine, so a graph shows the links that work.
 * It stands at the left, and covers the lifelines there if it needs their room.  Returns its
 * height. */
static int32_t draw_shape(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    enum { RADIUS = 23 * PX, NODE = 8 * PX, NODE_MAX = 20 * PX };
    const char *const caption = "working links";
    const int32_t font = l->compact ? 10 : 8;
    const trace *t = l->s->t;
    link_graph g = {t->header.nodes_n, RADIUS, .node_radius = NODE};
    if (!cuts || g.n > LINK_GRAPH_NODES_MAX)
        return 0;
    sim_set ends = 0;
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(g.n), from));) {
        ends |= cuts[from].inside ? cuts[from].inside | sim_one(from) : 0;
        const int32_t half = words_width(t->names[from], font, false) / 2;
        g.node_radius = length_max(g.node_radius, half + PX);
        for (sim_id to = 0; (to = sim_next(sim_first_nodes(g.n), to));)
            g.is_cut[from - 1][to - 1] = !sim_has(cuts[from].group & ~cuts[from].inside, to);
    }
    g.radius += 2 * (g.node_radius - NODE);
    const int32_t r = g.node_radius;
    const int32_t half = g.radius + r + (2 * PX);
    const int32_t width = length_max(2 * half, words_width(caption, font, false)) + (4 * PX);
    const int32_t middle = l->margin + (width / 2);
    if (sim_count(ends) < 3 || r > NODE_MAX)
        return 0;
    if (p) {
        sim_text *o = &p->sheet.body;
        spot at[LINK_GRAPH_NODES_MAX];
        sim_text_put(o, "<g class=\"shape\">");
        svg_rect(o, "bg ln", l->margin, y, width, (2 * half) + LINE, 3 * PX);
        link_graph_draw(o, &g, (spot){middle, y + half}, at);
        for (uint32_t i = 0; i < g.n; i++) {
            svg_rect(o, "pf rim", at[i].x - r, at[i].y - r, 2 * r, 2 * r, r);
            svg_text(o, l->compact ? "" : "u", at[i].x, at[i].y + (3 * PX), SVG_MIDDLE,
                     t->names[i + 1]);
        }
        svg_text(o, l->compact ? "d" : "d u", middle, y + (2 * half) + NODE, SVG_MIDDLE,
                 caption);
        sim_text_put(o, "</g>");
        page_cover(p, l->margin, y, width, (2 * half) + LINE);
    }
    return (2 * half) + LINE;
}

int32_t partition_change(const layout *l, page *p, const moment *m, int32_t y)
{
    const bool cut = m->head.first->kind == SIM_EVENT_PARTITION;
    const bool is_drawn = groups_borders(l, m->cuts) || partial_cuts_exist(l, m->cuts);
    if (p && (!cut || !is_drawn)) {
        page_cover(p, l->margin, page_change_y(p, m->row), l->width - EDGE - l->margin, 0);
        svg_line(&p->sheet.body, cut ? "r y" : "g y", l->margin, page_change_y(p, m->row),
                 l->width - EDGE, page_change_y(p, m->row));
    }
    if (p)
        draw_change_words(p, m, y);
    const int32_t height = LINE + partition_after(l, p, m, y + LINE);
    int32_t next = m->row + 1; /* after the messages that this cut has taken */
    while (next < l->rows_n && l->rows[next].moments->kind == MOMENT_LOSS)
        next++;
    return height + (is_change(l, next) ? 0 : draw_shape(l, p, m->cuts, y + height));
}
