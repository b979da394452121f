/* link_graph.c - see link_graph.h. */
#include "traces/picture/link_graph.h"
#include "traces/picture/page.h"

/* The corners of a regular polygon, in thousandths of its radius. */
static const spot corners[LINK_GRAPH_NODES_MAX + 1][LINK_GRAPH_NODES_MAX] = {
    [2] = {{0, -1000}, {0, 900}},
    [3] = {{0, -950}, {1000, 780}, {-1000, 780}},
    [4] = {{0, -1000}, {1000, 0}, {0, 1000}, {-1000, 0}},
    [5] = {{0, -1000}, {1051, -236}, {650, 1000}, {-650, 1000}, {-1051, -236}},
    [6] = {{0, -1000}, {1000, -500}, {1000, 500}, {0, 1000}, {-1000, 500}, {-1000, -500}},
};

static void draw_arrowhead(sim_text *o, spot from, spot to, int32_t node_radius)
{
    const spot d = {to.x - from.x, to.y - from.y};
    const int32_t length = stroke_length(d.x, d.y);
    const stroke shaft = {from.x, from.y, to.x - stroke_part(d.x, node_radius + PX, length),
                          to.y - stroke_part(d.y, node_radius + PX, length)};
    page_draw_tip(o, "s", &shaft, 4 * PX);
}

void link_graph_draw(sim_text *o, const link_graph *g, spot middle, spot *at)
{
    for (uint32_t i = 0; i < g->n; i++)
        at[i] = (spot){middle.x + (corners[g->n][i].x * g->radius / 1000),
                       middle.y + (corners[g->n][i].y * g->radius / 1000)};
    for (uint32_t from = 0; from < g->n; from++) {
        for (uint32_t to = 0; to < g->n; to++) {
            const bool is_one_way = g->is_cut[to][from];
            if (g->is_cut[from][to] || (!is_one_way && to <= from))
                continue;
            svg_line(o, is_one_way ? "s" : "a", at[from].x, at[from].y, at[to].x, at[to].y);
            if (is_one_way)
                draw_arrowhead(o, at[from], at[to], g->node_radius);
        }
    }
}
