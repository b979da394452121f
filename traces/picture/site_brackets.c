/* site_brackets.c - a named bracket above the headings of each site's columns.
 *
 * A site gets no box, because a tall box means a side of a partition. */
#include "traces/picture/page.h"

enum { HEIGHT = 17 * PX, TICK = 4 * PX, INSET = 2 * PX };

int32_t site_brackets_height(const layout *l)
{
    for (int32_t i = 0; i < l->s->columns_n; i++)
        if (column_site(l->s, i))
            return HEIGHT;
    return 0;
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
    svg_text(o, "w", (left + right) / 2, y - (3 * PX), SVG_MIDDLE,
             words_cut(&l->s->arena, name, right - left + (2 * INSET), 10, true));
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
