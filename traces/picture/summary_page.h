/* summary_page.h - the rows of a summary (summary.h) as an SVG. */
#ifndef TRACES_PICTURE_SUMMARY_PAGE_H
#define TRACES_PICTURE_SUMMARY_PAGE_H
#include "traces/picture/page.h"
#include "traces/picture/summary.h"

static inline int32_t summary_line(const layout *l)
{
    return l->packed ? 11 * PX : l->compact ? SHEET_LINE : 14 * PX;
}
static inline int32_t summary_log_line(const layout *l)
{
    return (l->compact ? 13 : 16) * PX;
}

/* Draws the logs between `left` and `right`, and returns their number of lines.  `o` may be
 * NULL. Nodes with the same log share a line.  `packed`: lines stand side by side where they
 * fit. */
int32_t summary_logs_draw(sim_text *o, const layout *l, const node_state *columns,
                          occupied place, bool packed);

/* Explains the signs of the rows from .. to - 1, and returns its height.  `o` may be NULL. */
int32_t summary_legend_draw(const layout *l, int32_t from, int32_t to, sim_text *o, int32_t y);

static inline int32_t summary_box_width(const row_sign *sign)
{
    return words_width(sign->text, 10, false) + (4 * PX);
}

/* How the sign is drawn in these columns. */
static inline sign_kind summary_sign_kind(const layout *l, const row_sign *sign)
{
    const int32_t room =
        sim_count(sign->nodes) > 1 ? l->lane - PX : l->lane + (2 * EDGE) - (2 * PX);
    return sign->kind == SIGN_BOX && summary_box_width(sign) > room ? SIGN_DOT : sign->kind;
}

/* Sets the columns and the rows. */
void summary_layout(layout *l, excerpt *s);
/* Gives the rows from .. to - 1 the room that their page has left. */
void summary_spread(layout *l, int32_t from, int32_t to);
/* As page_draw(). */
void summary_page_draw(page *p);

#endif
