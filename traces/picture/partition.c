/* partition.c - where a page of an SVG diagram says which links are cut: at its top, at each
 * change, and again after a long stretch.
 *
 * It says so in words, and with *signs* on the lifelines, which groups.c and partial_cuts.c
 * draw.  The functions that return a height only measure if their page or output is NULL. */
#include "traces/picture/css.h"
#include "traces/picture/link_graph.h"
#include "traces/picture/page.h"

static int32_t draw_signs(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    const int32_t names = groups_names(l, p, cuts, y);
    return names + partial_cuts_signs(l, p, cuts, y + names);
}

/* Whether this row changes links, with no gap in time above it.  Several such commands often
 * make one pattern of cuts, so the row above needs no signs of its own. */
static bool changes_links_at_once(const layout *l, int32_t row)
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
    enum { LINES_MAX = 3 };
    /* sheet_paragraph() measures small letters, so larger ones get less room. */
    const int32_t room =
        (l->width - EDGE - l->margin) * SMALL_PX / piece_size(&words, l->small);
    return sheet_paragraph(o, &l->s->arena, words, l->margin, y, room, LINES_MAX) + 2 * PX;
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
    return changes_links_at_once(l, row) ? 0 : draw_signs(l, p, layout_cuts_before(l, row), y);
}

int32_t partition_after(const layout *l, page *p, const moment *m, int32_t y)
{
    return changes_links_at_once(l, m->row + 1) ? 0 : draw_signs(l, p, m->cuts, y);
}

/* Whether an arrow that runs through the row may meet what stands from `left` to `right`. */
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
    if (!m->cuts || m->head.first->kind != SIM_EVENT_PARTITION)
        return -1;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        const sim_site *site = column_site(l->s, i);
        if (site && m->cuts[site->order[0]].is_cut_off)
            return i;
    }
    return -1;
}

/* ---- a row that changes links ---- */

enum {
    CHANGE_PX = 11,          /* the size of its words */
    CHANGE_INSET = 8 * PX,   /* from an edge to those words */
    CHANGE_PADDING = 3 * PX, /* of their ground, on each side */
};

/* Where the words of a change begin, if they are this wide. */
static int32_t change_words_x(const layout *l, const moment *m, int32_t width)
{
    const int32_t at_right_edge = l->width - EDGE - width - CHANGE_INSET;
    const int32_t site = cut_off_column(l, m);
    if (site >= 0) /* "east is cut off" stands in the box of east */
        return length_min(groups_edge(l, site, /*side=*/-1) + CHANGE_INSET, at_right_edge);

    /* Otherwise they stand at the right, if possible beside the last lifeline and not on it. */
    const int32_t last_lifeline = l->x[l->s->columns_n - 1];
    const int32_t in_last_lane = last_lifeline - l->beside - width;
    const bool covers_lifeline = at_right_edge < last_lifeline + l->beside;
    const bool fits_lane = width + 2 * l->beside < l->lane && in_last_lane > l->margin;
    const int32_t right = covers_lifeline && fits_lane ? in_last_lane : at_right_edge;

    /* They move to the left if only that place is free of arrows. */
    const int32_t left = l->compact && !l->cards ? l->margin + CHANGE_INSET
                                                 : l->x[0] + l->beside + CHANGE_PADDING;
    const layout_row *row = &l->rows[m->row];
    if (left < right && is_crossed(row, right, right + width) &&
        !is_crossed(row, left, left + width))
        return left;
    return right;
}

static void draw_change_words(page *p, const moment *m, int32_t y)
{
    enum { SPARE = 20 * PX, BASELINE = 10 * PX };
    const layout *l = p->l;
    const char *words =
        words_cut(&l->s->arena, m->text->text, l->width - EDGE - l->margin - SPARE, CHANGE_PX,
                  /*strong=*/true);
    const int32_t width = words_width(words, CHANGE_PX, /*strong=*/true);
    const int32_t x = change_words_x(l, m, width);
    /* Their ground has the color of a side's box, or else of the page. */
    const char *ground =
        groups_borders(l, m->cuts) ? "in" CSS_AND_TRANSLUCENT : "bg" CSS_AND_TRANSLUCENT;
    svg_rect(&p->sheet.body, ground, x - CHANGE_PADDING, y, width + 2 * CHANGE_PADDING, LINE,
             0);
    svg_text(&p->sheet.body, look_class(m->text->look), x, y + BASELINE, SVG_START, words);
    page_cover(p, x - CHANGE_PADDING, y, width + 2 * CHANGE_PADDING, LINE);
}

/* The nodes at the ends of the cuts that lie inside a side. */
static sim_set ends_of_partial_cuts(const trace *t, const server_cuts *cuts)
{
    sim_set ends = 0;
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        if (cuts[id].inside)
            ends |= cuts[id].inside | sim_one(id);
    return ends;
}

/* Signs on three or more lifelines are hard to combine, so a graph shows the links that work.
 * It stands at the left, and covers the lifelines there if it needs their room.  Returns its
 * height. */
static int32_t draw_link_graph(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    enum { RADIUS = 23 * PX, NODE_RADIUS = 8 * PX, NODE_RADIUS_MAX = 20 * PX, TINY_PX = 8 };
    const char *const caption = "working links";
    const int32_t font_px = l->compact ? SMALL_PX : TINY_PX;
    const trace *t = l->s->t;
    link_graph graph = {t->header.nodes_n, RADIUS, .node_radius = NODE_RADIUS};
    if (!cuts || graph.n > LINK_GRAPH_NODES_MAX || sim_count(ends_of_partial_cuts(t, cuts)) < 3)
        return 0;
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(graph.n), from));) {
        const int32_t name = words_width(t->names[from], font_px, /*strong=*/false);
        graph.node_radius = length_max(graph.node_radius, (name / 2) + PX);
        const sim_set reached = cuts[from].group & ~cuts[from].inside;
        for (sim_id to = 0; (to = sim_next(sim_first_nodes(graph.n), to));)
            graph.is_cut[from - 1][to - 1] = !sim_has(reached, to);
    }
    const int32_t r = graph.node_radius;
    if (r > NODE_RADIUS_MAX) /* a name is too long for a circle */
        return 0;
    graph.radius += 2 * (r - NODE_RADIUS);
    const int32_t side = 2 * (graph.radius + r + (2 * PX)); /* of the square around the graph */
    const int32_t height = side + LINE;
    if (!p)
        return height;

    const int32_t width =
        length_max(side, words_width(caption, font_px, /*strong=*/false)) + (4 * PX);
    const int32_t middle = l->margin + (width / 2);
    sim_text *o = &p->sheet.body;
    spot at[LINK_GRAPH_NODES_MAX];
    sim_text_put(o, "<g class=\"shape\">");
    svg_rect(o, "bg ln", l->margin, y, width, height, 3 * PX);
    link_graph_draw(o, &graph, (spot){middle, y + (side / 2)}, at);
    for (uint32_t i = 0; i < graph.n; i++) {
        svg_rect(o, "pf rim", at[i].x - r, at[i].y - r, 2 * r, 2 * r, r); /* a gray circle */
        svg_text(o, l->compact ? "" : CSS_TINY, at[i].x, at[i].y + (3 * PX), SVG_MIDDLE,
                 t->names[i + 1]);
    }
    svg_text(o, l->compact ? CSS_DIM : CSS_DIM " " CSS_TINY, middle, y + side + (8 * PX),
             SVG_MIDDLE, caption);
    sim_text_put(o, "</g>");
    page_cover(p, l->margin, y, width, height);
    return height;
}

/* A dashed line across the page: green for a heal, and red for a cut that has no box and no
 * ribbon. */
static void draw_change_line(page *p, const moment *m)
{
    const layout *l = p->l;
    const bool is_cut = m->head.first->kind == SIM_EVENT_PARTITION;
    if (is_cut && (groups_borders(l, m->cuts) || partial_cuts_exist(l, m->cuts)))
        return;
    const int32_t y = page_change_y(p, m->row);
    page_cover(p, l->margin, y, l->width - EDGE - l->margin, 0);
    svg_line(&p->sheet.body, is_cut ? CSS_RED CSS_AND_DASHED : CSS_GREEN CSS_AND_DASHED,
             l->margin, y, l->width - EDGE, y);
}

int32_t partition_change(const layout *l, page *p, const moment *m, int32_t y)
{
    if (p) {
        draw_change_line(p, m);
        draw_change_words(p, m, y);
    }
    const int32_t height = LINE + partition_after(l, p, m, y + LINE);
    int32_t next = m->row + 1; /* after the messages that this cut has taken */
    while (next < l->rows_n && l->rows[next].moments->kind == MOMENT_LOSS)
        next++;
    if (changes_links_at_once(l, next))
        return height;
    return height + draw_link_graph(l, p, m->cuts, y + height);
}
