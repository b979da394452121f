/* plot.c - the cumulative distribution of each duration, as in chapter 9 of the thesis.
 *
 * Each duration has a panel.  So has each count if engines are compared, because `fuzz
 * --against` refers to this plot for every measure.  A panel has a curve for each series.  A
 * curve has a color, a pattern of dashes and a number, which the legend explains.  It stays
 * below 100% by its incomplete runs. Lengths are tenths of a pixel. */
#include "sim/base/memory.h"
#include "traces/measures/statistics.h"
#include "traces/picture/sheet.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    SCREEN_WIDTH = 600 * PX,
    PANEL_HEIGHT = 150 * PX,
    PANEL_HEIGHT_MIN = 80 * PX,
    AXIS_WIDTH = 34 * PX,   /* for "100%" */
    TICK_WIDTH = 40 * PX,   /* for "500ms" */
    SAMPLE_WIDTH = 44 * PX, /* of a curve in the legend */
    LOGARITHMIC_RATIO = 20,
    COLORS = 6,
};

typedef struct plot {
    const measurement *m;
    sheet sheet;
    sim_arena arena;
} plot;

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

/* The next of 1, 2, 5, 10, 20, ... */
static uint64_t next_round(uint64_t round)
{
    uint64_t digit = round;
    while (digit >= 10)
        digit /= 10;
    return digit == 2 ? round / 2 * 5 : round * 2;
}

/* Widens the range to round times.  Returns the step of a linear axis. */
static uint64_t round_range(panel *p)
{
    const uint64_t low = p->low;
    const uint64_t high = p->high ? p->high : 1000;
    uint64_t step = sim_measure_table[p->kind].is_duration ? 1 : 100;
    if (low && high / low >= LOGARITHMIC_RATIO) {
        for (p->low = 1; next_round(p->low) <= low;)
            p->low = next_round(p->low);
        for (p->high = p->low; p->high < high;)
            p->high = next_round(p->high);
        return 0;
    }
    while ((high / step) + 1 > (uint64_t)length_max(p->width / TICK_WIDTH, 1))
        step = next_round(step);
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
    for (uint64_t us = p->low; us <= p->high; us = step ? us + step : next_round(us)) {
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

static const char *color_of(size_t series)
{
    static const char *const classes[COLORS] = {"a", "r", "g", "v", "s", "act"};
    return classes[series % COLORS];
}

static void put_step(sim_text *o, char direction, int32_t to)
{
    sim_text_char(o, direction);
    svg_number(o, to);
}

/* The caller adds steps, and then closes the element. */
static void begin_curve(sim_text *o, size_t series, int32_t x, int32_t y)
{
    static const char *const dashes[] = {"none", "6 2", "2 2", "7 2 2 2"};
    sim_text_format(o, "<path class=\"%s\" fill-opacity=\"0\" stroke-dasharray=\"%s\" d=\"",
                    color_of(series), dashes[series % (sizeof dashes / sizeof *dashes)]);
    put_step(o, 'M', x);
    put_step(o, ' ', y);
}

static void draw_number(plot *g, size_t series, int32_t x, int32_t y)
{
    const char *number = words_number(&g->arena, series + 1);
    const int32_t half = (words_width(number, 10, true) / 2) + PX;
    svg_rect(&g->sheet.body, "bg", x - half, y - (5 * PX), 2 * half, 10 * PX, 3 * PX);
    svg_text(&g->sheet.body, series % COLORS < COLORS - 1 ? color_of(series) : "b", x,
             y + (7 * PX / 2), SVG_MIDDLE, number);
}

static int32_t y_of(const panel *p, const measure_sample *s, size_t runs)
{
    return p->y + p->height - (int32_t)((uint64_t)p->height * runs / s->all_n);
}

static void draw_curve(plot *g, const panel *p, size_t series, const measure_sample *s)
{
    sim_text *o = &g->sheet.body;
    begin_curve(o, series, s->complete_n ? x_of(p, s->complete[0]) : p->x, p->y + p->height);
    for (size_t i = 0; i < s->complete_n;) {
        const int32_t x = x_of(p, s->complete[i]);
        while (i < s->complete_n && x_of(p, s->complete[i]) < x + (PX / 2))
            i++;
        put_step(o, 'H', x);
        put_step(o, 'V', y_of(p, s, i));
    }
    if (s->complete_n < s->all_n)
        put_step(o, 'H', p->x + p->width);
    sim_text_put(o, "\"/>\n");
}

/* Each series has its number at another height, so that equal curves can be told apart too. */
static void label_curve(plot *g, const panel *p, size_t series, const measure_sample *s)
{
    const uint64_t place = (2 * (g->m->series_n - series)) - 1;
    const uint64_t places = 2 * g->m->series_n;
    const size_t run = (size_t)(s->all_n * place / places);
    if (run < s->complete_n)
        draw_number(g, series, x_of(p, s->complete[run]),
                    p->y + p->height - (int32_t)((uint64_t)p->height * place / places));
    else
        draw_number(g, series, p->x + p->width - ((int32_t)(series % 8) * 10 * PX),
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

/* Returns its lower edge. */
static int32_t draw_legend(plot *g, int32_t y)
{
    const int32_t room = g->sheet.width - (2 * SHEET_EDGE);
    int32_t widest = 0;
    for (size_t i = 0; i < g->m->series_n; i++)
        widest = length_max(widest, words_width(g->m->series[i].label, 10, false));
    const size_t columns = (size_t)length_max(room / (SAMPLE_WIDTH + widest + SHEET_EDGE), 1);
    int32_t bottom = y;
    for (size_t i = 0; i < g->m->series_n; i++) {
        const measure_series *s = &g->m->series[i];
        const int32_t x = SHEET_EDGE + ((int32_t)(i % columns) * (room / (int32_t)columns));
        y = i % columns ? y : bottom;
        begin_curve(&g->sheet.body, i, x + (12 * PX), y + (13 * PX / 2));
        put_step(&g->sheet.body, 'H', x + SAMPLE_WIDTH - (4 * PX));
        sim_text_put(&g->sheet.body, "\"/>\n");
        if (g->m->series_n > 1)
            draw_number(g, i, x + (4 * PX), y + (13 * PX / 2));
        bottom = y + sheet_paragraph(&g->sheet.body, &g->arena,
                                     (piece){.text = *s->label ? s->label : s->engine},
                                     x + SAMPLE_WIDTH, y, room - SAMPLE_WIDTH, 3);
    }
    return bottom;
}

static bool compares_engines(const measurement *m)
{
    for (size_t i = 1; i < m->series_n; i++)
        if (strcmp(m->series[i].engine, m->series[0].engine) != 0)
            return true;
    return false;
}

static piece caption_of(plot *g)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < g->m->series_n; i++)
        runs = g->m->series[i].runs > runs ? g->m->series[i].runs : runs;
    sim_text text = {0};
    sim_text_format(&text, "The share of %s run%s that %s. ", words_number(&g->arena, runs),
                    sim_plural(runs),
                    compares_engines(g->m) ? "had at most this value"
                                           : "took at most this long");
    measure_put_circumstances(g->m, &text);
    for (char *at = text.at; (at = strchr(at, '\n'));)
        *at = ' ';
    const piece caption = {LOOK_DIM, 0, words_join(&g->arena, text.at, NULL)};
    sim_text_free(&text);
    return caption;
}

static bool open_text(void *svg, const char *suffix, trace_sink *sink)
{
    (void)suffix;
    *sink = trace_text_sink(svg);
    return true;
}

static bool close_text(void *svg)
{
    (void)svg;
    return true;
}

static bool next_panel(const measurement *m, measure_key *key)
{
    while (measure_key_next(m, key))
        if (sim_measure_table[key->kind].is_duration || compares_engines(m))
            return true;
    return false;
}

void measurement_plot(const measurement *m, const trace_picture_options *options, sim_text *svg)
{
    enum { CAPTION_LINES = 6, ABOVE = 20 * PX, BELOW = 16 * PX, BESIDE = 14 * PX };
    int32_t panels = 0;
    for (measure_key key = {0}; next_panel(m, &key);)
        panels++;
    if (!panels)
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
    const int32_t room = s->width - (2 * SHEET_EDGE);
    const int32_t top = draw_legend(&g, sheet_title(s, &g.arena, m->title));
    const piece caption = caption_of(&g);
    const int32_t foot =
        sheet_paragraph(NULL, &g.arena, caption, 0, 0, room, CAPTION_LINES) + SHEET_EDGE;
    const bool is_slide = options->medium == TRACE_PICTURE_SLIDE;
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
        draw_panel(&g, key,
                   (panel){.x = SHEET_EDGE + (i % columns * (room / columns)) + AXIS_WIDTH,
                           .y = top + (i / columns * height) + ABOVE,
                           .width = (room / columns) - AXIS_WIDTH - BESIDE,
                           .height = height - ABOVE - BELOW});
    s->height = top + (rows * height) + foot;
    sheet_paragraph(&s->body, &g.arena, caption, SHEET_EDGE, s->height - foot + (2 * PX), room,
                    CAPTION_LINES);
    (void)sheet_write(s, (trace_files){open_text, close_text, svg}, "");
    sim_arena_free(&g.arena);
}
