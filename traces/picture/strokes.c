/* strokes.c - straight lines of a page, their arrowheads, and the places that cover them. */
#include "sim/base/memory.h"
#include "traces/picture/page.h"

/* Strokes are added row by row, so a search on a long page can skip nearly all blocks. */
enum { BLOCK_STROKES = 128 };

void page_add_stroke(page *p, int32_t x0, int32_t y0, int32_t x1, int32_t y1)
{
    const size_t at = p->strokes_n / BLOCK_STROKES;
    p->blocks = sim_grow(p->blocks, &p->blocks_capacity, at + 1, sizeof *p->blocks);
    struct stroke_block *block = &p->blocks[at];
    if (p->strokes_n % BLOCK_STROKES == 0)
        *block = (struct stroke_block){y0, y0};
    block->top = length_min(block->top, length_min(y0, y1));
    block->bottom = length_max(block->bottom, length_max(y0, y1));
    SIM_APPEND(p->strokes, p->strokes_n, p->strokes_capacity, (stroke){x0, y0, x1, y1});
}

size_t page_stroke_near(const page *p, size_t i, int32_t top, int32_t bottom)
{
    while (i < p->strokes_n && (p->blocks[i / BLOCK_STROKES].bottom < top ||
                                p->blocks[i / BLOCK_STROKES].top > bottom))
        i += BLOCK_STROKES - (i % BLOCK_STROKES);
    return i;
}

void page_cover(page *p, int32_t x, int32_t y, int32_t width, int32_t height)
{
    occupied *cover = sim_arena_take(&p->l->s->arena, sizeof *cover);
    *cover = (occupied){p->covers, x - PX, x + width + PX, y - PX, y + height + PX};
    p->covers = cover;
}

int32_t stroke_length(int32_t dx, int32_t dy)
{
    const uint64_t square = (uint64_t)((int64_t)dx * dx + (int64_t)dy * dy);
    uint64_t root = 0;
    for (uint64_t bit = UINT64_C(1) << 31; bit; bit >>= 1) {
        if ((root | bit) * (root | bit) <= square)
            root |= bit;
    }
    return root ? (int32_t)root : 1;
}

int32_t stroke_part(int32_t whole, int32_t of, int32_t by)
{
    return (int32_t)((int64_t)whole * of / by);
}

int32_t stroke_distance(const stroke *s, int32_t x, int32_t y, int32_t most)
{
    if (y + most < length_min(s->y0, s->y1) || y - most > length_max(s->y0, s->y1) ||
        x + most < length_min(s->x0, s->x1) || x - most > length_max(s->x0, s->x1))
        return most;
    const int64_t dx = s->x1 - s->x0, dy = s->y1 - s->y0, whole = dx * dx + dy * dy + 1;
    int64_t along = (x - s->x0) * dx + (y - s->y0) * dy;
    along = along < 0 ? 0 : along > whole ? whole : along;
    return length_min(most, stroke_length(s->x0 + (int32_t)(dx * along / whole) - x,
                                          s->y0 + (int32_t)(dy * along / whole) - y));
}

bool stroke_meets(const stroke *s, const occupied *box)
{
    const int32_t top = length_max(length_min(s->y0, s->y1), box->top),
                  bottom = length_min(length_max(s->y0, s->y1), box->bottom);
    if (top > bottom || (top == bottom && s->y0 != s->y1))
        return false;
    const int32_t dx = s->x1 - s->x0, dy = s->y1 - s->y0;
    const int32_t one = dy ? s->x0 + stroke_part(dx, top - s->y0, dy) : s->x0,
                  other = dy ? s->x0 + stroke_part(dx, bottom - s->y0, dy) : s->x1;
    return length_max(one, other) > box->left && length_min(one, other) < box->right;
}

void page_draw_tip(sim_text *o, const char *css, const stroke *s, int32_t length)
{
    const int32_t half = length * 7 / 16;
    const int32_t dx = s->x1 - s->x0, dy = s->y1 - s->y0, n = stroke_length(dx, dy);
    const int32_t x = s->x1 - stroke_part(dx, length, n),
                  y = s->y1 - stroke_part(dy, length, n);
    const int32_t over = stroke_part(dx, half, n), aside = stroke_part(dy, half, n);
    svg_open_path(o, css);
    svg_point(o, 'M', x - aside, y + over);
    svg_point(o, 'L', s->x1, s->y1);
    svg_point(o, 'L', x + aside, y - over);
    sim_text_put(o, "\"/>");
}

void page_draw_stop(sim_text *o, const char *css, const stroke *s)
{
    enum { HALF = 5 * PX };
    const int32_t dx = s->x1 - s->x0;
    const int32_t dy = s->y1 - s->y0;
    const int32_t over = stroke_part(dx, HALF, stroke_length(dx, dy));
    const int32_t aside = stroke_part(dy, HALF, stroke_length(dx, dy));
    svg_line(o, css, s->x1 - aside, s->y1 + over, s->x1 + aside, s->y1 - over);
}
