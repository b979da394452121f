/* page.h - the rows of a layout from a to b as one SVG. */
#ifndef TRACES_PICTURE_PAGE_H
#define TRACES_PICTURE_PAGE_H
#include "traces/picture/layout.h"
#include "traces/picture/sheet.h"

typedef struct stroke { /* from one point to another */
    int32_t x0, y0, x1, y1;
} stroke;

typedef struct page {
    const layout *l;
    int32_t from, to;       /* rows from .. to - 1 */
    uint32_t number, count; /* of the pages of this section */
    node_state *now;        /* of each column, before the first row; then behind the last */
    sheet sheet;
    bool has_pale, has_failure;
    uint32_t legend;          /* LOG_SHOWS_, LINKS_SHOW_ and LOADS_SHOW_ bits */
    int32_t start, end;       /* of the lifelines */
    int32_t shift;            /* from a row's top to its place on the page */
    stroke *strokes, *shades; /* lines that may run through a label, and corners of shade */
    size_t strokes_n, strokes_capacity, shades_n, shades_capacity;
    struct stroke_block { /* how far some neighbors among the strokes reach */
        int32_t top, bottom;
    } *blocks;
    size_t blocks_capacity;
    size_t first_arrow, first_lost; /* among the strokes: those between are not lost */
    occupied *bends;                /* of the arrows so far, in the page's coordinates */
    occupied *covers;               /* cards, bands and signs, which interrupt a border */
    size_t silent_changes;          /* the cursor of excerpt_catch_up() */
} page;

/* Draws it on p->sheet, and moves p->now on to its end. */
void page_draw(page *p);
/* Only the lifelines.  This is the part that moves p->now. */
void page_draw_lifelines(page *p);

/* Where the links change, if this row changes them. */
static inline int32_t page_change_y(const page *p, int32_t row)
{
    return p->l->rows[row].top + p->shift + (p->l->s->options.summary ? 6 : -4) * PX;
}

/* strokes.c */
/* From stroke i on, the first that may reach between these heights; strokes_n or more: none. */
size_t page_stroke_near(const page *p, size_t i, int32_t top, int32_t bottom);
int32_t stroke_length(int32_t dx, int32_t dy);              /* at least 1 */
int32_t stroke_part(int32_t whole, int32_t of, int32_t by); /* whole * of / by */
/* From a point to the stroke, or `most` if that is less. */
int32_t stroke_distance(const stroke *s, int32_t x, int32_t y, int32_t most);
/* Whether the stroke runs through the box. */
bool stroke_meets(const stroke *s, const occupied *box);
void page_add_stroke(page *p, int32_t x0, int32_t y0, int32_t x1, int32_t y1);
/* Keeps borders and the marks of ribbons out of this rectangle. */
void page_cover(page *p, int32_t x, int32_t y, int32_t width, int32_t height);
enum { ARROW_TIP = 8 * PX };
void page_draw_tip(sim_text *o, const char *css, const stroke *s, int32_t length);
/* A bar across its end, for a message that waits. */
void page_draw_stop(sim_text *o, const char *css, const stroke *s);

/* routes.c */
enum { ROUTE_ROWS_MAX = 32 }; /* that an arrow bends around */
typedef struct route {
    stroke parts[(2 * ROUTE_ROWS_MAX) + 1];
    int32_t n;
} route;
/* `way` holds the straight arrow. It becomes a way around the labels between its ends. */
void route_find(page *p, const arrow *a, route *way);

/* heading.c: all above and below the rows. `first` is each column's state at the top. */
int32_t heading_height(const layout *l, const node_state *first);
void heading_draw(page *p, const node_state *first);
/* The height that is left for rows on a page that begins with this row. */
int32_t heading_leaves(const layout *l, int32_t row);
/* Between the last row and the end of the lifelines. */
int32_t heading_foot_space(const layout *l);
/* Enough for the count of hidden messages on any page. */
int32_t heading_count_height(const layout *l);
/* Whether every role of the section has room beside its node's name. */
bool heading_can_be_flat(const layout *l);

/* bands.c: moments across all columns. band_place() returns the number of lines. */
int32_t band_place(layout *l, moment *m);
void band_draw(page *p, const moment *m, int32_t y);

/* The next seven draw below y and return their height. If `o` or `p` is NULL, they only
 * measure. */

/* The links that are cut before a row: in words, with the names that `let` has given, and as
 * signs on the lifelines. */
int32_t partition_caption(const layout *l, sim_text *o, int32_t row, int32_t y);
int32_t partition_standing(const layout *l, page *p, int32_t row, int32_t y);
/* The signs after a moment that changes links. */
int32_t partition_after(const layout *l, page *p, const moment *m, int32_t y);
/* A MOMENT_LINKS and a MOMENT_CLIENTS. */
int32_t partition_change(const layout *l, page *p, const moment *m, int32_t y);
int32_t operations_draw(const layout *l, sim_text *o, const moment *m, int32_t y);
/* The two kinds of signs: the names of split groups, and the other ends of partial cuts. */
int32_t groups_names(const layout *l, page *p, const server_cuts *cuts, int32_t y);
int32_t partial_cuts_signs(const layout *l, page *p, const server_cuts *cuts, int32_t y);

/* site_brackets.c */
int32_t site_brackets_height(const layout *l); /* 0 if no column has a site */
void site_brackets_draw(const layout *l, sim_text *o, int32_t bottom);

/* groups.c */
/* Has i if a border runs between the columns i - 1 and i. `cuts` may be NULL. */
sim_set groups_borders(const layout *l, const server_cuts *cuts);
/* Where a box would end on this side of the column: -1 left, 1 right. */
int32_t groups_edge(const layout *l, int32_t column, int32_t side);
void groups_shade(page *p);
void groups_draw_borders(page *p); /* after everything that covers them */

static inline bool groups_has_border(const layout *l, const moment *m, int32_t side)
{
    const int32_t lane = m->column + (side > 0);
    const sim_set borders = groups_borders(l, l->rows[m->row].cuts);
    return lane > 0 && lane < l->s->columns_n &&
           (sim_has(borders, (sim_id)lane) ||
            (borders && column_is_placed(l->s, lane - 1) != column_is_placed(l->s, lane)));
}

/* partial_cuts.c */
bool partial_cuts_exist(const layout *l, const server_cuts *cuts);
void partial_cuts_shade(page *p);
void partial_cuts_mark(page *p); /* after the arrows, and everything that covers a ribbon */

enum {
    LOG_SHOWS_ENTRIES = 1,
    LOG_SHOWS_CONFIG = 2,
    LOG_SHOWS_EVIDENCE = 4,
    LOG_SHOWS_UNWRITTEN = 8,
    LINKS_SHOW_SPLIT_GROUP = 16,
    LINKS_SHOW_ONE_WAY = 32,
    LINKS_SHOW_BOTH_WAYS = 64,
    LOADS_SHOW_OUTAGE = 128,
    LOADS_SHOW_STOP = 256,
    LOADS_SHOW_RESUMED = 512,
};
/* A log as a row of boxes with terms, around x. Returns LOG_SHOWS_ bits. */
uint32_t log_draw(sim_text *o, const layout *l, const node_state *n, int32_t x, int32_t y);

/* Whether the view's one page is at most so high (picture.c). */
bool picture_fits(excerpt *s, int32_t height);

#endif
