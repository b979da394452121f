/* partition.c - cut links on a page: a frame around each group of servers, and a crossed arrow
 * for each cut inside a group. */
#include "sim/base/memory.h"
#include "traces/picture/page.h"

enum { INSET = 3 * PX, FRAME_HEIGHT_MIN = 9 * PX };

static const server_cuts *cuts_before(const layout *l, int32_t row)
{
    return row ? l->rows[row - 1].cuts : l->s->cuts;
}

static sim_set group_at(const layout *l, const server_cuts *cuts, int32_t column)
{
    return cuts[l->s->columns[column].first].group;
}

/* Frames would mislead if the servers that share a column are in different groups. */
static bool has_frames(const layout *l, const server_cuts *cuts)
{
    bool several = false;
    for (int32_t i = 0; cuts && i < l->s->columns_n; i++) {
        if (l->s->columns[i].nodes & ~group_at(l, cuts, i))
            return false;
        several |= group_at(l, cuts, i) != group_at(l, cuts, 0);
    }
    return several;
}

typedef struct frame { /* around neighboring columns of one group */
    int32_t left, right;
    int32_t next; /* the column after it */
    bool partial; /* its group has another frame */
} frame;

static frame frame_at(const layout *l, const server_cuts *cuts, int32_t column)
{
    frame f = {.left = column ? l->x[column] - l->lane / 2 + INSET : l->margin, .next = column};
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        if (group_at(l, cuts, i) != group_at(l, cuts, column))
            continue;
        f.partial |= i != f.next;
        f.next += i == f.next;
    }
    f.right =
        f.next < l->s->columns_n ? l->x[f.next - 1] + l->lane / 2 - INSET : l->width - EDGE;
    return f;
}

static void draw_frames(page *p, sim_text *o, const server_cuts *cuts, int32_t top,
                        int32_t bottom)
{
    if (!has_frames(p->l, cuts) || bottom - top < FRAME_HEIGHT_MIN)
        return;
    for (frame f = {0}; f.next < p->l->s->columns_n;) {
        f = frame_at(p->l, cuts, f.next);
        page_add_stroke(p, f.left, top, f.left, bottom);
        page_add_stroke(p, f.right, top, f.right, bottom);
        svg_rect(o, "cut", f.left, top, f.right - f.left, bottom - top, 6 * PX);
        p->shades =
            sim_grow(p->shades, &p->shades_capacity, p->shades_n + 1, sizeof *p->shades);
        p->shades[p->shades_n++] = (stroke){f.left, top, f.right, bottom};
    }
}

void partition_draw_groups(page *p, sim_text *o)
{
    int32_t top = p->start;
    for (int32_t i = p->from; i < p->to; i++) {
        if (p->l->rows[i].cuts == cuts_before(p->l, i))
            continue;
        const int32_t bottom = p->l->rows[i].top + p->shift - 4 * PX;
        draw_frames(p, o, cuts_before(p->l, i), top, bottom);
        top = bottom;
    }
    draw_frames(p, o, cuts_before(p->l, p->to), top, p->end);
}

/* Names the group in each frame that holds only a part of it. Returns the height. */
static int32_t draw_group_names(const layout *l, sim_text *o, const server_cuts *cuts,
                                int32_t y)
{
    sim_arena *a = &l->s->arena;
    int32_t height = 0;
    for (frame f = {0}; has_frames(l, cuts) && f.next < l->s->columns_n;) {
        const sim_set group = group_at(l, cuts, f.next);
        f = frame_at(l, cuts, f.next);
        height = f.partial ? LINE : height;
        if (!f.partial || !o)
            continue;
        const int32_t room = f.right - f.left - 6 * PX;
        const char *names = trace_servers_words(a, l->s->t, group),
                   *words = words_join(a, "group ", names, NULL);
        words =
            words_width(words, 10, true) <= room ? words : words_cut(a, names, room, 10, true);
        const int32_t width = words_width(words, 10, true) + 6 * PX;
        svg_box(o, "bg ln", (f.left + f.right - width) / 2, y + PX, width, words);
    }
    return height;
}

/* changed: NULL, or only these links count, as in a PARTITION event. */
static bool is_cut_inside(const layout *l, const server_cuts *cuts, const sim_set *changed,
                          int32_t from, int32_t to)
{
    const excerpt_column *columns = l->s->columns;
    for (sim_id id = 0; (id = sim_next(columns[from].nodes, id));)
        if (columns[to].nodes &
            ~(changed ? changed[id - 1] & cuts[id].inside : cuts[id].inside))
            return false;
    return true;
}

enum { CUT_LINES_MAX = 8, SLIDE_PITCH = 9 * PX };

/* Arrows that do not meet share a line. Returns the height. The caption also names the cuts
 * that get no arrow. */
static int32_t draw_cut_arrows(const layout *l, sim_text *o, const server_cuts *cuts,
                               const sim_set *changed, int32_t y)
{
    const int32_t n = l->s->columns_n;
    const int32_t pitch = layout_is_slide(l) ? SLIDE_PITCH : LINE;
    int32_t ends[CUT_LINES_MAX] = {0},
            lines = 0; /* ends: the last column that a line reaches */
    for (int32_t i = 0; cuts && i < n; i++)
        for (int32_t k = i + 1; k < n; k++) {
            const bool forth = is_cut_inside(l, cuts, changed, i, k),
                       back = is_cut_inside(l, cuts, changed, k, i);
            int32_t line = 0;
            while (line < CUT_LINES_MAX && ends[line] > i)
                line++;
            if (line == CUT_LINES_MAX || !(forth || back))
                continue;
            ends[line] = k;
            lines = length_max(lines, line + 1);
            const int32_t at = y + line * pitch + pitch / 2 + PX / 2;
            if (!o)
                continue;
            svg_line(o, "r y", l->x[i], at, l->x[k], at);
            svg_cross(o, l->x[i] + l->lane / 2, at, length_min(9 * PX, pitch - 2 * PX));
            if (forth)
                page_draw_tip(o, "r", &(stroke){l->x[i], at, l->x[k] - 7 * PX, at});
            if (back)
                page_draw_tip(o, "r", &(stroke){l->x[k], at, l->x[i] + 7 * PX, at});
        }
    return lines * pitch;
}

/* A further slide of a section does without the words, if frames and arrows show every cut. */
static bool needs_words(const layout *l, int32_t row)
{
    return !layout_is_slide(l) || !row || l->s->columns_n != (int32_t)l->s->t->header.nodes_n ||
           draw_cut_arrows(l, NULL, cuts_before(l, row), NULL, 0) >=
               CUT_LINES_MAX * SLIDE_PITCH;
}

static int32_t draw_caption(const layout *l, sim_text *o, piece words, int32_t y)
{
    const int32_t room = (l->width - EDGE - l->margin) * 10 / piece_size(&words, l->small);
    return sheet_paragraph(o, &l->s->arena, words, l->margin, y, room, 3) + 2 * PX;
}

int32_t partition_caption(const layout *l, sim_text *o, int32_t row, int32_t y)
{
    sim_arena *a = &l->s->arena;
    const server_cuts *cuts = cuts_before(l, row);
    const char *names = row ? l->rows[row].moments->names : l->s->names_at_start;
    int32_t height = names ? draw_caption(l, o, (piece){LOOK_SCRIPT, 0, names}, y) : 0;
    if (cuts && needs_words(l, row))
        height += draw_caption(
            l, o,
            (piece){LOOK_TROUBLE, 0,
                    words_join(a, "still cut  ", trace_cuts_words(a, l->s->t, cuts), NULL)},
            y + height);
    return height;
}

int32_t partition_standing(const layout *l, sim_text *o, int32_t row, int32_t y)
{
    const int32_t names = draw_group_names(l, o, cuts_before(l, row), y);
    return names + draw_cut_arrows(l, o, cuts_before(l, row), NULL, y + names);
}

static bool is_crossed(const layout_row *r, int32_t left, int32_t right)
{
    for (const crossing *c = r->crossings; c; c = c->next)
        if (length_max(c->a->x0, c->a->x1) > left && length_min(c->a->x0, c->a->x1) < right)
            return true;
    return false;
}

static void draw_change_words(const layout *l, sim_text *o, const moment *m, int32_t y)
{
    const char *words =
        words_cut(&l->s->arena, m->text->text, l->width - EDGE - l->margin - 20 * PX, 11, true);
    const int32_t width = words_width(words, 11, true),
                  last = l->x[l->s->columns_n - 1] - BESIDE;
    int32_t x = l->width - EDGE - width - 8 * PX;
    if (x < last + 2 * BESIDE && width + 2 * BESIDE < l->lane && last - width > l->margin)
        x = last - width; /* beside a lifeline, not on it */
    const int32_t left = l->compact && !l->cards ? l->margin + 8 * PX : l->x[0] + 12 * PX;
    if (left < x && is_crossed(&l->rows[m->row], x, x + width) &&
        !is_crossed(&l->rows[m->row], left, left + width))
        x = left;
    svg_rect(o, has_frames(l, m->cuts) ? "in q" : "bg q", x - 3 * PX, y, width + 6 * PX, LINE,
             0);
    svg_text(o, look_class(m->text->look), x, y + 10 * PX, SVG_START, words);
}

int32_t partition_change(const layout *l, sim_text *o, const moment *m, int32_t y)
{
    const bool cut = m->head.first->kind == SIM_EVENT_PARTITION;
    const int32_t text = LINE + draw_group_names(l, o, m->cuts, y + LINE);
    const int32_t arrows =
        draw_cut_arrows(l, o, m->cuts, cut ? m->head.first->as->links.to : NULL, y + text);
    if (o && (!cut || (!arrows && !has_frames(l, m->cuts))))
        svg_line(o, cut ? "r y" : "g y", l->margin, y - 4 * PX, l->width - EDGE, y - 4 * PX);
    if (o)
        draw_change_words(l, o, m, y);
    return text + arrows;
}
