/* groups.c - the groups of a partition, as boxes around their lifelines.
 *
 * A group whose columns are not neighbors gets several boxes. They share a color, and a line
 * joins their names.
 *
 * No border crosses a label. Words beside a lifeline stay within their box, because labels.c
 * widens the lanes that have a border. Cards and bands can be wider than a box, so the borders
 * are drawn last and leave a gap for them. */
#include "sim/base/memory.h"
#include "traces/picture/page.h"

#include <assert.h>

enum { CORNER = 5 * PX, BOX_HEIGHT_MIN = 2 * CORNER, TINTS = 4 };

/* 0 for a client whose site is split, because it reaches several groups. */
static sim_set group_at(const layout *l, const server_cuts *cuts, int32_t column)
{
    assert(cuts && column >= 0 && column < l->s->columns_n && column_is_placed(l->s, column));
    const excerpt_column *c = &l->s->columns[column];
    const sim_set group = cuts[c->beside ? sim_next(c->beside, 0) : c->first].group;
    return c->beside & ~group ? 0 : group;
}

sim_set groups_borders(const layout *l, const server_cuts *cuts)
{
    sim_set borders = 0;
    for (int32_t i = 0; cuts && i < l->s->columns_n; i++) {
        if (!column_is_placed(l->s, i))
            continue;
        if (l->s->columns[i].nodes & ~group_at(l, cuts, i))
            return 0; /* boxes would mislead, because this column holds several groups */
        if (i && column_is_placed(l->s, i - 1) &&
            group_at(l, cuts, i) != group_at(l, cuts, i - 1))
            borders |= sim_one((sim_id)i);
    }
    return borders;
}

int32_t groups_edge(const layout *l, int32_t column, int32_t side)
{
    const int32_t next = column + side;
    if (next < 0 || next >= l->s->columns_n)
        return side < 0 ? l->margin : l->right;
    return ((l->x[column] + l->x[next]) / 2) -
           ((l->s->options.summary ? 15 : BORDER_INSET) * side);
}

/* ---- boxes ---- */

typedef struct group_box {
    sim_set group;
    int32_t left, right;
    int32_t split; /* the number of its group among those with several boxes, or -1 */
} group_box;

typedef struct box_row {
    group_box at[SIM_NODES_MAX];
    int32_t n, splits;
} box_row;

static void find_boxes(const layout *l, const server_cuts *cuts, box_row *out)
{
    const sim_set borders = groups_borders(l, cuts);
    out->n = out->splits = 0;
    for (int32_t i = 0; borders && i < l->s->columns_n; i++) {
        if (!column_is_placed(l->s, i) || !group_at(l, cuts, i))
            continue;
        if (!out->n || sim_has(borders, (sim_id)i))
            out->at[out->n++] = (group_box){group_at(l, cuts, i), groups_edge(l, i, -1), 0, -1};
        out->at[out->n - 1].right = groups_edge(l, i, 1);
    }
    for (group_box *b = out->at; b < out->at + out->n; b++) {
        for (group_box *later = b + 1; later < out->at + out->n; later++) {
            if (later->group != b->group)
                continue;
            b->split = b->split < 0 ? out->splits++ : b->split;
            later->split = b->split;
        }
    }
}

static const char *tinted(const layout *l, const char *css, int32_t split)
{
    assert(split >= 0);
    return words_join(&l->s->arena, css, words_number(&l->s->arena, (uint64_t)split % TINTS),
                      NULL);
}

static void shade_boxes(page *p, const server_cuts *cuts, int32_t top, int32_t bottom)
{
    box_row boxes;
    find_boxes(p->l, cuts, &boxes);
    for (int32_t i = 0; i < boxes.n && bottom - top >= BOX_HEIGHT_MIN; i++) {
        const group_box *b = &boxes.at[i];
        page_add_stroke(p, b->left, top, b->left, bottom);
        page_add_stroke(p, b->right, top, b->right, bottom);
        svg_rect(&p->sheet.body, b->split < 0 ? "cut" : tinted(p->l, "cut tint", b->split),
                 b->left, top, b->right - b->left, bottom - top, CORNER);
        SIM_APPEND(p->shades, p->shades_n, p->shades_capacity,
                   (stroke){b->left, top, b->right, bottom});
        p->legend |= b->split < 0 ? 0 : LINKS_SHOW_SPLIT_GROUP;
    }
}

static bool have_same_boxes(const layout *l, const server_cuts *a, const server_cuts *b)
{
    const sim_set borders = groups_borders(l, a);
    bool same = borders == groups_borders(l, b);
    for (int32_t i = 0; same && borders && i < l->s->columns_n; i++)
        same = !column_is_placed(l->s, i) || group_at(l, a, i) == group_at(l, b, i);
    return same;
}

void groups_shade(page *p)
{
    const layout *l = p->l;
    int32_t top = p->start;
    for (int32_t i = p->from; i < p->to; i++) {
        if (have_same_boxes(l, layout_cuts_before(l, i), l->rows[i].cuts))
            continue;
        shade_boxes(p, layout_cuts_before(l, i), top, page_change_y(p, i));
        top = page_change_y(p, i);
    }
    shade_boxes(p, layout_cuts_before(l, p->to), top, p->end);
}

/* ---- borders ---- */

/* The first covered place that the line meets, which runs downward or to the right. */
static const occupied *first_cover(const page *p, const stroke *line)
{
    const occupied *first = NULL;
    for (const occupied *c = p->covers; c; c = c->next) {
        const bool meets = c->left < line->x1 && c->right > line->x0 && c->top < line->y1 &&
                           c->bottom > line->y0;
        if (meets &&
            (!first || (line->x0 == line->x1 ? c->top < first->top : c->left < first->left)))
            first = c;
    }
    return first;
}

static void draw_side(page *p, stroke rest)
{
    const bool upright = rest.x0 == rest.x1;
    assert(upright || rest.y0 == rest.y1);
    while (upright ? rest.y0 < rest.y1 : rest.x0 < rest.x1) {
        const occupied *c = first_cover(p, &rest);
        const int32_t x = c && !upright ? c->left : rest.x1,
                      y = c && upright ? c->top : rest.y1;
        if (x > rest.x0 || y > rest.y0)
            svg_line(&p->sheet.body, "edge", rest.x0, rest.y0, x, y);
        if (!c)
            return;
        if (upright)
            rest.y0 = c->bottom;
        else
            rest.x0 = c->right;
    }
}

/* The corner at x and y. The box lies in the direction of dx and dy. */
static void draw_corner(page *p, int32_t x, int32_t y, int32_t dx, int32_t dy)
{
    const stroke area = {length_min(x, x + dx), length_min(y, y + dy), length_max(x, x + dx),
                         length_max(y, y + dy)};
    if (!first_cover(p, &area))
        svg_curve(&p->sheet.body, "edge", x + dx, y, x, y + dy);
}

void groups_draw_borders(page *p)
{
    for (const stroke *b = p->shades; p->shades_n && b < p->shades + p->shades_n; b++) {
        for (int32_t side = 0; side < 2; side++) {
            const int32_t x = side ? b->x1 : b->x0, y = side ? b->y1 : b->y0;
            draw_side(p, (stroke){x, b->y0 + CORNER, x, b->y1 - CORNER});
            draw_side(p, (stroke){b->x0 + CORNER, y, b->x1 - CORNER, y});
            draw_corner(p, x, b->y0, side ? -CORNER : CORNER, CORNER);
            draw_corner(p, x, b->y1, side ? -CORNER : CORNER, -CORNER);
        }
    }
}

/* ---- the names of split groups ---- */

enum { NAME_PADDING = 6 * PX, NAME_PITCH = LINE + PX };

/* "group n1 n4", or as much as fits each of its boxes: "group A" or "A". */
static const char *split_name(const layout *l, const box_row *boxes, const group_box *first)
{
    sim_arena *a = &l->s->arena;
    int32_t room = INT32_MAX;
    for (const group_box *b = first; b < boxes->at + boxes->n; b++)
        if (b->split == first->split)
            room = length_min(room, b->right - b->left - (2 * NAME_PADDING));
    const char *letter = words_join(a, (char[]){(char)('A' + (first->split % 26)), 0}, NULL);
    const char *const names[] = {trace_side_words(a, l->s->t, first->group), letter};
    for (size_t i = 0; i < 2; i++) {
        const char *name = words_join(a, "group ", names[i], NULL);
        if (words_width(name, 10, true) <= room)
            return name;
    }
    return letter;
}

static void draw_split_name(page *p, const box_row *boxes, const group_box *first, int32_t y)
{
    const char *name = split_name(p->l, boxes, first);
    const int32_t width = words_width(name, 10, true) + NAME_PADDING;
    int32_t joined = 0; /* the right end of the name before */
    sim_text_put(&p->sheet.body, "<g class=\"split\">");
    for (const group_box *b = first; b < boxes->at + boxes->n; b++) {
        if (b->split != first->split)
            continue;
        const int32_t left = (b->left + b->right - width) / 2;
        if (joined) {
            page_cover(p, joined, y + (5 * PX), left - joined, 2 * PX);
            svg_rect(&p->sheet.body, tinted(p->l, "join", b->split), joined, y + (5 * PX),
                     left - joined, 2 * PX, 0);
        }
        svg_box(&p->sheet.body, tinted(p->l, "part part", b->split), left, y, width, name);
        page_cover(p, left, y, width, 12 * PX);
        joined = left + width;
    }
    sim_text_put(&p->sheet.body, "</g>");
}

int32_t groups_names(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    box_row boxes;
    find_boxes(l, cuts, &boxes);
    for (int32_t i = 0, next = 0; p && i < boxes.n; i++)
        if (boxes.at[i].split == next)
            draw_split_name(p, &boxes, &boxes.at[i], y + (2 * PX) + (NAME_PITCH * next++));
    return boxes.splits ? (boxes.splits * NAME_PITCH) + PX : 0;
}
