/* sweep.c - the outage against the value of a variable of `with`.
 *
 * There is a curve through the medians for each combination of the other settings. */
#include "sim/options.h"
#include "traces/measures/plot_sheet.h"

#include <stdlib.h>

enum { HEIGHT = 190 * PX, LEFT = 48 * PX, RIGHT = 30 * PX, INSET = 14 * PX, TICKS_MAX = 6 };

typedef struct point {
    uint64_t value;
    const measure_outage *outage;
    size_t curve;
    int32_t x;
} point;

typedef struct chart {
    plot *g;
    point *points; /* by value */
    size_t points_n;
    const char **labels; /* of the curves */
    size_t curves_n;
    int32_t bottom, height;
    uint64_t high_us;
} chart;

static int by_value(const void *one, const void *other)
{
    const point *a = one;
    const point *b = other;
    if (a->value != b->value)
        return a->value < b->value ? -1 : 1;
    return (a->outage > b->outage) - (a->outage < b->outage);
}

/* False if some value is no number, duration or ratio. */
static bool find_points(chart *c, const measure_outage *all)
{
    for (const measure_outage *o = all; o < all + c->g->m->series_n; o++) {
        const char *text = trace_or_empty(o->series->value);
        point p = {.outage = o};
        if (!sim_parse_u64(text, strlen(text), &p.value) &&
            !sim_parse_us(text, strlen(text), &p.value) &&
            !sim_parse_ppm(text, strlen(text), &p.value))
            return false;
        if (!o->worst && !o->sample.complete_n)
            continue;
        c->labels[c->curves_n] = plot_other_settings(c->g, o->series);
        while (strcmp(c->labels[p.curve], c->labels[c->curves_n]) != 0)
            p.curve++;
        c->curves_n += p.curve == c->curves_n;
        c->points[c->points_n++] = p;
        c->high_us = o->worst > c->high_us ? o->worst : c->high_us;
    }
    qsort(c->points, c->points_n, sizeof *c->points, by_value);
    return c->points_n && c->points[0].value < c->points[c->points_n - 1].value;
}

static int32_t scaled(int32_t length, uint64_t part, uint64_t whole)
{
    for (; whole > UINT32_MAX; whole /= 2)
        part /= 2;
    return (int32_t)(part * (uint64_t)length / whole);
}

static int32_t y_of(const chart *c, uint64_t us)
{
    return c->bottom - scaled(c->height, us, c->high_us);
}

static void draw_axes(chart *c)
{
    plot *g = c->g;
    sim_text *o = &g->sheet.body;
    const int32_t right = g->sheet.width - RIGHT;
    uint64_t step = 1000;
    while (c->high_us / step >= TICKS_MAX)
        step = plot_next_round(step);
    c->high_us = ((c->high_us / step) + 1) * step;
    for (uint64_t us = 0; us <= c->high_us; us += step) {
        svg_line(o, "ln half", LEFT, y_of(c, us), right, y_of(c, us));
        svg_text(o, "d", LEFT - (3 * PX), y_of(c, us) + (3 * PX), SVG_END,
                 us ? words_duration(&g->arena, us) : "0");
    }
    const uint64_t low = c->points[0].value;
    int32_t free_from = 0;
    for (point *p = c->points; p < c->points + c->points_n; p++) {
        p->x = LEFT + INSET +
               scaled(right - LEFT - (2 * INSET), p->value - low,
                      c->points[c->points_n - 1].value - low);
        const int32_t half = words_width(p->outage->series->value, 10, false) / 2;
        if (p->x - half < free_from)
            continue;
        svg_line(o, "ln half", p->x, c->bottom - c->height, p->x, c->bottom);
        svg_text(o, "d", p->x, c->bottom + SHEET_LINE, SVG_MIDDLE, p->outage->series->value);
        free_from = p->x + half + (4 * PX);
    }
    const char *variable = g->m->series->variable;
    svg_text(o, "b", LEFT, c->bottom - c->height - (6 * PX), SVG_START, "outage");
    svg_text(o, "b", (LEFT + right) / 2, c->bottom + (2 * SHEET_LINE), SVG_MIDDLE,
             sim_arena_text(&g->arena, variable, strcspn(variable, "=")));
}

static void draw_curve(const chart *c, size_t curve)
{
    sim_text *o = &c->g->sheet.body;
    const point *last = NULL;
    for (const point *p = c->points; p < c->points + c->points_n; p++) {
        if (p->curve != curve)
            continue;
        if (!last)
            plot_begin_curve(o, curve, p->x, y_of(c, p->outage->median));
        plot_put_step(o, 'L', p->x);
        plot_put_step(o, ' ', y_of(c, p->outage->median));
        last = p;
    }
    sim_text_put(o, "\"/>\n");
    if (last && c->curves_n > 1)
        plot_draw_number(c->g, curve, last->x + (10 * PX) + ((int32_t)(curve % 4) * 9 * PX),
                         y_of(c, last->outage->median));
}

static void draw_point(const chart *c, const point *p)
{
    sim_text *o = &c->g->sheet.body;
    const int32_t y = y_of(c, p->outage->median);
    const int32_t top = y_of(c, p->outage->worst);
    sim_text title = sim_text_formatted("%s: ", p->outage->series->label);
    measure_put_statistic(&p->outage->sample, SIM_MEASURE_OUTAGE, MEASURE_MEDIAN, &title);
    sim_text_put(o, "<g class=\"point\">");
    svg_title(o, title.at);
    if (top < y) {
        svg_line(o, "rim", p->x, y, p->x, top);
        svg_line(o, "rim", p->x - (3 * PX), top, p->x + (3 * PX), top);
    }
    if (p->outage->series->failed)
        svg_cross(o, p->x, y, 3 * PX);
    else
        svg_circle(o, "d", p->x, y, 2 * PX);
    if (p->outage->is_incomplete)
        svg_text(o, "r", p->x, top - (5 * PX), SVG_MIDDLE, "↑");
    sim_text_put(o, "</g>\n");
    sim_text_free(&title);
}

static void draw_chart(chart *c, int32_t y)
{
    plot *g = c->g;
    const char *caption = words_join(
        &g->arena,
        g->runs > 1 ? "A point is the median of the seeds, and its bar reaches the worst. "
                    : "",
        "Only the marked values were tried. A cross marks a failure, and ↑ a lower bound. ",
        NULL);
    const int32_t top =
        (c->curves_n > 1 ? plot_draw_legend(g, c->labels, c->curves_n, y) : y) + (20 * PX);
    const int32_t below = (2 * SHEET_LINE) + (6 * PX);
    c->height = length_max(length_min(HEIGHT, sheet_height_max(&g->sheet) - top - below -
                                                  plot_caption(g, caption, 0)),
                           HEIGHT / 3);
    c->bottom = top + c->height;
    draw_axes(c);
    for (size_t i = 0; i < c->curves_n; i++)
        draw_curve(c, i);
    for (size_t i = 0; i < c->points_n; i++)
        draw_point(c, &c->points[i]);
    plot_caption(g, caption, c->bottom + below);
}

bool plot_sweep(plot *g, int32_t y)
{
    measure_outage *all = measure_outages_new(g->m, false);
    chart c = {.g = g,
               .points = sim_arena_take(&g->arena, g->m->series_n * sizeof *c.points),
               .labels = sim_arena_take(&g->arena, g->m->series_n * sizeof *c.labels)};
    const bool applies = find_points(&c, all);
    if (applies)
        draw_chart(&c, y);
    measure_outages_free(g->m, all);
    return applies;
}
