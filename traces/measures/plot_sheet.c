/* plot_sheet.c - see plot_sheet.h. */
#include "traces/measures/plot_sheet.h"

enum {
    SAMPLE_WIDTH = 44 * PX, /* of a curve in the legend */
    COLORS = 6,
    CAPTION_LINES = 12,
};

uint64_t plot_next_round(uint64_t round)
{
    uint64_t digit = round;
    while (digit >= 10)
        digit /= 10;
    return digit == 2 ? round / 2 * 5 : round * 2;
}

static const char *color_of(size_t series)
{
    static const char *const classes[COLORS] = {"a", "r", "g", "v", "s", "act"};
    return classes[series % COLORS];
}

void plot_put_step(sim_text *o, char direction, int32_t to)
{
    sim_text_char(o, direction);
    svg_number(o, to);
}

void plot_begin_curve(sim_text *o, size_t series, int32_t x, int32_t y)
{
    static const char *const dashes[] = {"none", "6 2", "2 2", "7 2 2 2"};
    sim_text_format(o, "<path class=\"%s\" fill-opacity=\"0\" stroke-dasharray=\"%s\" d=\"",
                    color_of(series), dashes[series % (sizeof dashes / sizeof *dashes)]);
    plot_put_step(o, 'M', x);
    plot_put_step(o, ' ', y);
}

void plot_draw_number(plot *g, size_t series, int32_t x, int32_t y)
{
    const char *number = words_number(&g->arena, series + 1);
    const int32_t half = (words_width(number, 10, true) / 2) + PX;
    svg_rect(&g->sheet.body, "bg", x - half, y - (5 * PX), 2 * half, 10 * PX, 3 * PX);
    svg_text(&g->sheet.body, series % COLORS < COLORS - 1 ? color_of(series) : "b", x,
             y + (7 * PX / 2), SVG_MIDDLE, number);
}

int32_t plot_draw_legend(plot *g, const char *const *labels, size_t n, int32_t y)
{
    const int32_t room = g->room;
    int32_t widest = 0;
    for (size_t i = 0; i < n; i++)
        widest = length_max(widest, words_width(labels[i], 10, false));
    const size_t columns = (size_t)length_max(room / (SAMPLE_WIDTH + widest + SHEET_EDGE), 1);
    int32_t bottom = y;
    for (size_t i = 0; i < n; i++) {
        const int32_t x = SHEET_EDGE + ((int32_t)(i % columns) * (room / (int32_t)columns));
        y = i % columns ? y : bottom;
        plot_begin_curve(&g->sheet.body, i, x + (12 * PX), y + (13 * PX / 2));
        plot_put_step(&g->sheet.body, 'H', x + SAMPLE_WIDTH - (4 * PX));
        sim_text_put(&g->sheet.body, "\"/>\n");
        if (n > 1)
            plot_draw_number(g, i, x + (4 * PX), y + (13 * PX / 2));
        bottom = y + sheet_paragraph(&g->sheet.body, &g->arena, (piece){.text = labels[i]},
                                     x + SAMPLE_WIDTH, y, room - SAMPLE_WIDTH, 3);
    }
    return bottom;
}

const char *plot_other_settings(plot *g, const measure_series *s)
{
    const char *others = "";
    for (const char *at = s->label; *at; at += strspn(at, ", ")) {
        const char *part = sim_arena_text(&g->arena, at, strcspn(at, ","));
        if (strcmp(part, s->variable) != 0)
            others = words_join(&g->arena, others, *others ? ", " : "", part, NULL);
        at += strlen(part);
    }
    return others;
}

int32_t plot_caption(plot *g, const char *text, int32_t y)
{
    sim_text all = sim_text_of(text);
    sim_text lines = {0};
    measure_put_circumstances(g->m, &lines);
    for (const char *at = lines.at, *end; at && (end = strchr(at, '\n')); at = end + 1)
        sim_text_format(&all, "%.*s%s ", (int)(end - at), at, end[-1] == '.' ? "" : ".");
    sim_text_free(&lines);
    const int32_t height =
        SHEET_EDGE + sheet_paragraph(y ? &g->sheet.body : NULL, &g->arena,
                                     (piece){LOOK_DIM, 0, all.at}, SHEET_EDGE, y + (2 * PX),
                                     g->room, CAPTION_LINES);
    g->sheet.height = y + height;
    sim_text_free(&all);
    return height;
}
