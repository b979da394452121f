/* shapes.c - one picture of all shapes of a partition, the worst first.
 *
 * Each combination of the other settings has a heading with its counts, and a small graph for
 * each shape that has done harm.  A graph has the leader at the top, and the links that still
 * work.  Between sites, it has their names instead. */
#include "sim/shapes.h"
#include "traces/measures/plot_sheet.h"
#include "traces/picture/link_graph.h"

enum {
    CELL_WIDTH = 70 * PX,
    GRAPH_HEIGHT = 60 * PX,
    RADIUS = 21 * PX,
    NODE_RADIUS = 6 * PX,
    GAP = 3 * PX,
    HEADING = 32 * PX,
    SITE_NAME_WIDTH = 48 * PX,  /* on both sides of a graph */
    SITE_NAME_HEIGHT = 10 * PX, /* above and below it */
};

_Static_assert((int)SIM_SHAPE_NODES_MAX <= LINK_GRAPH_NODES_MAX, "each shape has a graph");

/* ---- one graph ---- */

/* The name stands on the side of its circle that is away from the links. */
static void draw_site_name(plot *g, const char *name, spot at, spot middle)
{
    const int32_t away = NODE_RADIUS + GAP;
    const int32_t side = (at.x > middle.x + PX) - (at.x < middle.x - PX);
    const int32_t down = side ? 7 * PX / 2 : at.y < middle.y ? -away : away + (7 * PX);
    svg_text(&g->sheet.body, "x", at.x + (side * away), at.y + down,
             side < 0 ? SVG_END
             : side   ? SVG_START
                      : SVG_MIDDLE,
             words_cut(&g->arena, name, (side ? 1 : 2) * SITE_NAME_WIDTH, 10, false));
}

static void draw_graph(plot *g, const measure_series *s, spot middle)
{
    sim_text *o = &g->sheet.body;
    const sim_shape shape = sim_shape_named(s->value);
    const char *sites[SIM_SHAPE_NODES_MAX] = {0};
    spot at[SIM_SHAPE_NODES_MAX];
    link_graph graph = {s->sites ? 0 : s->nodes, RADIUS, .node_radius = NODE_RADIUS};
    for (const char *name = s->sites; name && *name && graph.n < SIM_SHAPE_NODES_MAX;) {
        const size_t len = strcspn(name, " ");
        sites[graph.n++] = sim_arena_text(&g->arena, name, len);
        name += len + (name[len] != '\0');
    }
    for (uint32_t from = 0; from < graph.n; from++)
        for (uint32_t to = 0; to < graph.n; to++)
            graph.is_cut[from][to] = sim_shape_cuts(shape, from, to);
    link_graph_draw(o, &graph, middle, at);
    for (uint32_t i = 0; i < graph.n; i++) {
        svg_circle(o, i || s->sites ? "pf rim" : "pl rim", at[i].x, at[i].y, NODE_RADIUS);
        if (sites[i])
            draw_site_name(g, sites[i], at[i], middle);
        else
            svg_text(o, i ? "x" : "b", at[i].x, at[i].y + (7 * PX / 2), SVG_MIDDLE,
                     (char[]){SIM_SHAPE_LETTERS[i], '\0'});
    }
}

static int32_t graph_height(const plot *g)
{
    return GRAPH_HEIGHT + (g->m->series->sites ? 2 * SITE_NAME_HEIGHT : 0);
}

static void draw_cell(plot *g, const measure_outage *outage, spot corner, spot size)
{
    sim_text *o = &g->sheet.body;
    const measure_series *s = outage->series;
    const int32_t middle = corner.x + (size.x / 2);
    sim_text words = sim_text_of(!s->failed ? "" : outage->worst ? "✗ " : "✗ failed");
    if (outage->worst)
        measure_put_statistic(&outage->sample, SIM_MEASURE_OUTAGE, MEASURE_MAXIMUM, &words);
    sim_text_put(o, "<g class=\"shape\">");
    svg_title(o, s->label);
    svg_rect(o, s->failed ? "bad" : "in", corner.x, corner.y, size.x, size.y, 4 * PX);
    draw_graph(g, s, (spot){middle, corner.y + (graph_height(g) / 2) + PX});
    svg_text(o, s->failed || outage->is_incomplete ? "r" : "b", middle,
             corner.y + graph_height(g) + (10 * PX), SVG_MIDDLE, words.at);
    sim_text_put(o, "</g>\n");
    sim_text_free(&words);
}

/* ---- groups ---- */

typedef struct group {
    const char *settings;
    size_t n, failed, harmful;
    uint64_t harmless_us; /* the longest outage among the others */
} group;

/* Even without a fault, the outage is as long as one request takes.  So a shape is harmless if
 * its runs have passed, and no outage was much longer than the usual request of that run. */
static bool is_harmless(const measure_outage *o)
{
    enum { USUAL_REQUESTS = 4 };
    uint64_t usual_us = 0;
    for (size_t i = 0; i < o->series->values_n; i++) {
        const sim_measure_value *v = &o->series->values[i];
        if (v->kind == SIM_MEASURE_WRITE_LATENCY || v->kind == SIM_MEASURE_READ_LATENCY)
            usual_us = v->value > usual_us ? v->value : usual_us;
    }
    return !o->series->failed && !o->is_incomplete && o->worst <= USUAL_REQUESTS * usual_us;
}

static void draw_heading(plot *g, const group *x, size_t drawn, int32_t y)
{
    sim_text text = sim_text_formatted("%zu failed, %zu passed with an outage, %zu harmless",
                                       x->failed, x->harmful - x->failed, x->n - x->harmful);
    if (x->harmless_us)
        sim_text_format(&text, " (up to %s)", words_duration(&g->arena, x->harmless_us));
    const char *title =
        words_join(&g->arena, x->settings, *x->settings ? ": " : "",
                   drawn < x->harmful ? words_join(&g->arena, "the worst ",
                                                   words_number(&g->arena, drawn), " of ", NULL)
                                      : "",
                   words_number(&g->arena, x->n), " shapes", NULL);
    svg_text(&g->sheet.body, "b", SHEET_EDGE, y + (14 * PX), SVG_START,
             words_cut(&g->arena, title, g->room, 10, true));
    svg_text(&g->sheet.body, "d", SHEET_EDGE, y + (26 * PX), SVG_START,
             words_cut(&g->arena, text.at, g->room, 10, false));
    sim_text_free(&text);
}

/* Sets the group of each outage, and returns the number of groups. */
static size_t find_groups(plot *g, const measure_outage *all, group *groups, size_t *group_of)
{
    size_t n = 0;
    for (size_t i = 0; i < g->m->series_n; i++) {
        groups[n].settings = plot_other_settings(g, all[i].series);
        group *x = groups;
        while (strcmp(x->settings, groups[n].settings) != 0)
            x++;
        group_of[i] = (size_t)(x - groups);
        n += group_of[i] == n;
        x->n++;
        x->failed += all[i].series->failed > 0;
        x->harmful += !is_harmless(&all[i]);
        if (is_harmless(&all[i]) && all[i].worst > x->harmless_us)
            x->harmless_us = all[i].worst;
    }
    return n;
}

void plot_shapes(plot *g, int32_t y)
{
    const size_t n = g->m->series_n;
    measure_outage *all = measure_outages_new(g->m, true);
    group *groups = sim_arena_take(&g->arena, n * sizeof *groups);
    size_t *group_of = sim_arena_take(&g->arena, n * sizeof *group_of);
    const size_t groups_n = find_groups(g, all, groups, group_of);
    const bool of_sites = g->m->series->sites != NULL;
    const char *caption = words_join(
        &g->arena, of_sites ? "" : "L led when the links were cut, if any node did. ",
        "A line is a link that still works; with an arrow, it works only that way. The time is "
        "the longest outage",
        g->runs > 1 ? " of all seeds" : "", ", and > marks a lower bound. ", NULL);
    const int32_t columns =
        length_max(g->room / (CELL_WIDTH + (of_sites ? 2 * SITE_NAME_WIDTH : 0)), 1);
    const spot pitch = {(g->room + GAP) / columns, graph_height(g) + SHEET_LINE + (2 * GAP)};
    const int32_t bottom = sheet_height_max(&g->sheet) - plot_caption(g, caption, 0) - GAP;
    for (size_t k = 0; k < groups_n; k++) {
        const int32_t left = (int32_t)(groups_n - k);
        const int32_t rows = length_max((bottom - y - (left * HEADING)) / pitch.y, !k);
        const int32_t drawn =
            length_min((rows + left - 1) / left * columns, (int32_t)groups[k].harmful);
        draw_heading(g, &groups[k], (size_t)drawn, y);
        y += HEADING;
        for (int32_t i = 0, at = 0; at < drawn; i++) {
            if (group_of[i] != k || is_harmless(&all[i]))
                continue;
            draw_cell(
                g, &all[i],
                (spot){SHEET_EDGE + (at % columns * pitch.x), y + (at / columns * pitch.y)},
                (spot){pitch.x - GAP, pitch.y - GAP});
            at++;
        }
        y += (drawn + columns - 1) / columns * pitch.y;
    }
    plot_caption(g, caption, y + GAP);
    measure_outages_free(g->m, all);
}
