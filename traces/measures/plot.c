/* plot.c - the cumulative distribution of each duration, as in chapter 9 of the thesis.
 *
 * Each duration has a panel.  So has each count if engines are compared, because `fuzz
 * --against` refers to this plot for every measure.  A panel has a curve for each series.  A
 * curve has a color, a pattern of dashes and a number, which the legend explains.  It stays
 * below 100% by its incomplete runs. Lengths are tenths of a pixel. */
#include "sim/base/memory.h"
#include "traces/measures/plot_sheet.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    SCREEN_WIDTH = 600 * PX,
    PANEL_HEIGHT = 150 * PX,
    PANEL_HEIGHT_MIN = 80 * PX,
    AXIS_WIDTH = 34 * PX, /* for "100%" */
    TICK_WIDTH = 40 * PX, /* for "500ms" */
    LOGARITHMIC_RATIO = 20,
};

typedef struct panel {
    int32_t x, y, width, height; /* inside the axes */
    uint64_t low, high;          /* microseconds or hundredths; low 0: the axis is linear */
    sim_measure_kind kind;
} panel;

/* ---- the time axis ----------------------------------------------------------------------- */

/* In 65536ths, and with integers, so that every machine draws the same bytes. */
static uint64_t log2_of(uint64_t value)
{
    assert(value);
    uint64_t result = 63U - (unsigned)__builtin_clzll(value);
    uint64_t rest = result > 30 ? value >> (result - 30) : value << (30 - result);
    for (int bit = 0; bit < 16; bit++) {
        rest = rest * rest >> 30;
        result = result << 1 | rest >> 31;
        rest >>= rest >> 31;
    }
    return result;
}

static int32_t x_of(const panel *p, uint64_t us)
{
    uint64_t part = p->low ? log2_of(us) - log2_of(p->low) : us;
    uint64_t whole = p->low ? log2_of(p->high) - log2_of(p->low) : p->high;
    for (; whole > UINT32_MAX; whole /= 2)
        part /= 2;
    return p->x + (int32_t)(part * (uint64_t)p->width / whole);
}

/* Widens the range to round times.  Returns the step of a linear axis. */
static uint64_t round_range(panel *p)
{
    const uint64_t low = p->low;
    const uint64_t high = p->high ? p->high : 1000;
    uint64_t step = sim_measure_table[p->kind].is_duration ? 1 : 100;
    if (low && high / low >= LOGARITHMIC_RATIO) {
        for (p->low = 1; plot_next_round(p->low) <= low;)
            p->low = plot_next_round(p->low);
        for (p->high = p->low; p->high < high;)
            p->high = plot_next_round(p->high);
        return 0;
    }
    while ((high / step) + 1 > (uint64_t)length_max(p->width / TICK_WIDTH, 1))
        step = plot_next_round(step);
    p->low = 0;
    p->high = ((high / step) + 1) * step;
    return step;
}

static void draw_axes(plot *g, panel *p)
{
    sim_text *o = &g->sheet.body;
    const uint64_t step = round_range(p);
    const int32_t bottom = p->y + p->height;
    for (int32_t percent = 0; percent <= 100; percent += p->height > 70 * PX ? 25 : 50) {
        const int32_t y = bottom - (p->height * percent / 100);
        svg_line(o, "ln half", p->x, y, p->x + p->width, y);
        svg_text(o, "d", p->x - (3 * PX), y + (3 * PX), SVG_END,
                 words_join(&g->arena, words_number(&g->arena, (uint64_t)percent), "%", NULL));
    }
    int32_t free_from = 0;
    for (uint64_t us = p->low; us <= p->high; us = step ? us + step : plot_next_round(us)) {
        const int32_t x = x_of(p, us);
        svg_line(o, "ln half", x, p->y, x, bottom);
        if (x < free_from)
            continue;
        sim_text label = {0};
        measure_put_value(p->kind, us, &label);
        svg_text(o, "d", x, bottom + SHEET_LINE, SVG_MIDDLE, us ? label.at : "0");
        sim_text_free(&label);
        free_from = x + TICK_WIDTH - PX;
    }
}

/* ---- curves ------------------------------------------------------------------------------ */

static int32_t y_of(const panel *p, const measure_sample *s, size_t runs)
{
    return p->y + p->height - (int32_t)((uint64_t)p->height * runs / s->all_n);
}

static void draw_curve(plot *g, const panel *p, size_t series, const measure_sample *s)
{
    sim_text *o = &g->sheet.body;
    plot_begin_curve(o, series, s->complete_n ? x_of(p, s->complete[0]) : p->x,
                     p->y + p->height);
    for (size_t i = 0; i < s->complete_n;) {
        const int32_t x = x_of(p, s->complete[i]);
        while (i < s->complete_n && x_of(p, s->complete[i]) < x + (PX / 2))
            i++;
        plot_put_step(o, 'H', x);
        plot_put_step(o, 'V', y_of(p, s, i));
    }
    if (s->complete_n < s->all_n)
        plot_put_step(o, 'H', p->x + p->width);
    sim_text_put(o, "\"/>\n");
}

/* Each series has its number at another height, so that equal curves can be told apart too. */
static void label_curve(plot *g, const panel *p, size_t series, const measure_sample *s)
{
    const uint64_t place = (2 * (g->m->series_n - series)) - 1;
    const uint64_t places = 2 * g->m->series_n;
    const size_t run = (size_t)(s->all_n * place / places);
    if (run < s->complete_n)
        plot_draw_number(g, series, x_of(p, s->complete[run]),
                         p->y + p->height - (int32_t)((uint64_t)p->height * place / places));
    else
        plot_draw_number(g, series, p->x + p->width - ((int32_t)(series % 8) * 10 * PX),
                         y_of(p, s, s->complete_n));
}

static void draw_panel(plot *g, measure_key key, panel p)
{
    const size_t n = g->m->series_n;
    measure_sample *samples = sim_alloc(n * sizeof *samples);
    bool has_incomplete = false;
    p.low = UINT64_MAX;
    p.kind = key.kind;
    for (size_t i = 0; i < n; i++) {
        const measure_sample s = samples[i] = measure_sample_of(&g->m->series[i], key);
        p.low = s.complete_n && s.complete[0] < p.low ? s.complete[0] : p.low;
        p.high = s.all_n && s.all[s.all_n - 1] > p.high ? s.all[s.all_n - 1] : p.high;
        has_incomplete |= s.complete_n < s.all_n;
    }
    draw_axes(g, &p);
    sim_text name = {0};
    measure_key_put(key, &name);
    svg_text(&g->sheet.body, "b", p.x, p.y - (5 * PX), SVG_START, name.at);
    const int32_t room = p.width - words_width(name.at, 11, true);
    const char *scale = words_width("log scale", 10, false) <= room ? "log scale" : "log";
    const char *remark =
        words_join(&g->arena, has_incomplete ? "some incomplete" : "",
                   has_incomplete && p.low ? "; " : "", p.low ? scale : "", NULL);
    svg_text(&g->sheet.body, "d", p.x + p.width, p.y - (5 * PX), SVG_END,
             words_cut(&g->arena, remark, room, 10, false));
    for (size_t i = 0; i < n; i++)
        if (samples[i].all_n)
            draw_curve(g, &p, i, &samples[i]);
    for (size_t i = 0; i < n; i++) {
        if (samples[i].all_n && n > 1)
            label_curve(g, &p, i, &samples[i]);
        measure_sample_free(&samples[i]);
    }
    sim_text_free(&name);
    free(samples);
}

/* ---- the sheet --------------------------------------------------------------------------- */

static bool compares_engines(const measurement *m)
{
    for (size_t i = 1; i < m->series_n; i++)
        if (strcmp(m->series[i].engine, m->series[0].engine) != 0)
            return true;
    return false;
}

static bool next_panel(const measurement *m, measure_key *key)
{
    while (measure_key_next(m, key))
        if (sim_measure_table[key->kind].is_duration || compares_engines(m))
            return true;
    return false;
}

static void draw_distributions(plot *g, int32_t panels, int32_t y)
{
    enum { ABOVE = 20 * PX, BELOW = 16 * PX, BESIDE = 14 * PX };
    const measurement *m = g->m;
    const char **labels = sim_arena_take(&g->arena, m->series_n * sizeof *labels);
    for (size_t i = 0; i < m->series_n; i++)
        labels[i] = *m->series[i].label ? m->series[i].label : m->series[i].engine;
    const int32_t top = plot_draw_legend(g, labels, m->series_n, y);
    const char *caption =
        words_join(&g->arena, "The share of ", words_number(&g->arena, g->runs), " run",
                   sim_plural(g->runs),
                   compares_engines(m) ? " that had at most this value. "
                                       : " that took at most this long. ",
                   NULL);
    const int32_t foot = plot_caption(g, caption, 0);
    const bool is_slide = g->sheet.options->medium == TRACE_PICTURE_SLIDE;
    const int32_t columns = !is_slide     ? 1
                            : panels <= 3 ? panels
                                          : length_min((panels + 1) / 2, 4);
    const int32_t rows = (panels + columns - 1) / columns;
    const int32_t height =
        is_slide      ? length_max((SLIDE_HEIGHT - top - foot) / rows, PANEL_HEIGHT_MIN)
        : panels == 1 ? PANEL_HEIGHT * 3 / 2
                      : PANEL_HEIGHT;
    int32_t i = 0;
    for (measure_key key = {0}; next_panel(m, &key); i++)
        draw_panel(g, key,
                   (panel){.x = SHEET_EDGE + (i % columns * (g->room / columns)) + AXIS_WIDTH,
                           .y = top + (i / columns * height) + ABOVE,
                           .width = (g->room / columns) - AXIS_WIDTH - BESIDE,
                           .height = height - ABOVE - BELOW});
    plot_caption(g, caption, top + (rows * height));
}

void measurement_plot(const measurement *m, const trace_picture_options *options, sim_text *svg)
{
    int32_t panels = 0;
    for (measure_key key = {0}; next_panel(m, &key);)
        panels++;
    if (!panels && !measure_has_shapes(m))
        return;
    const trace titled = {.header.title = m->title};
    plot g = {.m = m,
              .sheet = {.t = &titled,
                        .options = options,
                        .subject = "measures",
                        .small = true,
                        .enlarged = true}};
    sheet *s = &g.sheet;
    s->width = sheet_width(s, SCREEN_WIDTH);
    g.room = s->width - (2 * SHEET_EDGE);
    for (size_t i = 0; i < m->series_n; i++)
        g.runs = m->series[i].runs > g.runs ? m->series[i].runs : g.runs;
    const int32_t y = sheet_title(s, &g.arena, m->title);
    if (!panels || measure_has_shapes(m))
        plot_shapes(&g, y);
    else if (!plot_sweep(&g, y))
        draw_distributions(&g, panels, y);
    (void)sheet_write(s, trace_text_files(svg), "");
    sim_arena_free(&g.arena);
}
