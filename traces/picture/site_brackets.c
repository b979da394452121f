/* site_brackets.c - a named bracket above the headings of each site's columns.
 *
 * A site gets no box, because a tall box means a side of a partition. */
#include "traces/picture/page.h"

enum { BELOW_NAME = 5 * PX, TICK = 4 * PX, INSET = 2 * PX };

/* A name that is wider than its bracket takes several lines, so that no two sites look alike.
 */
static const char *next_line(const layout *l, int32_t first, int32_t last, const char **rest)
{
    const int32_t room = groups_edge(l, last, 1) - groups_edge(l, first, -1);
    const char *from = *rest;
    const char *line =
        words_whole_line(&l->s->arena, rest, room * 10 / 11, 10); /* it is bold */
    const char *hyphen = **rest ? strrchr(line, '-') : NULL;
    if (!hyphen || hyphen == line)
        return line;
    *rest = from + (hyphen - line) + 1;
    return sim_arena_text(&l->s->arena, from, (size_t)(*rest - from));
}

static int32_t name_height(const layout *l, int32_t first, int32_t last)
{
    int32_t height = 0;
    for (const char *rest = column_site(l->s, first)->name; *rest; height += SHEET_LINE)
        next_line(l, first, last, &rest);
    return height;
}

int32_t site_brackets_height(const layout *l)
{
    int32_t height = 0;
    for (int32_t i = 0, first = 0; i < l->s->columns_n; i++) {
        first = column_ends_site(l->s, i, -1) ? i : first;
        if (column_ends_site(l->s, i, 1))
            height = length_max(height, name_height(l, first, i) + BELOW_NAME);
    }
    return height;
}

static void draw_bracket(const layout *l, sim_text *o, int32_t first, int32_t last, int32_t y)
{
    const int32_t left = groups_edge(l, first, -1) + INSET;
    const int32_t right = groups_edge(l, last, 1) - INSET;
    const char *name = column_site(l->s, first)->name;
    sim_text_put(o, "<g class=\"site\">");
    svg_title(o, name);
    svg_open_path(o, "rim");
    svg_point(o, 'M', left, y + TICK);
    svg_point(o, 'L', left, y);
    svg_point(o, 'L', right, y);
    svg_point(o, 'L', right, y + TICK);
    sim_text_put(o, "\"/>");
    for (y -= name_height(l, first, last) + (3 * PX); *name;)
        svg_text(o, "w", (left + right) / 2, y += SHEET_LINE, SVG_MIDDLE,
                 next_line(l, first, last, &name));
    sim_text_put(o, "</g>");
}

void site_brackets_draw(const layout *l, sim_text *o, int32_t bottom)
{
    for (int32_t i = 0, first = 0; i < l->s->columns_n; i++) {
        first = column_ends_site(l->s, i, -1) ? i : first;
        if (column_ends_site(l->s, i, 1))
            draw_bracket(l, o, first, i, bottom - TICK);
    }
}
