/* bands.c - moments that go across all columns: folds, expectations, notes and failures. */
#include "traces/picture/page.h"

enum {
    NOTE_WIDTH = 140 * PX,
    NOTE_OVERHANG = 20 * PX, /* beyond its outer lifelines */
    SPARED = 45,             /* percent of the width, which a box leaves to passing arrows */
    SPARED_IF_COMPACT = 25,  /* the same on a slide or paper, whose rows are scarce */
};

static int32_t count_lines(const moment *m)
{
    int32_t lines = 0;
    for (const label *line = m->labels; line; line = line->next)
        lines += line->side != 0;
    return lines;
}

static int32_t full_width(const layout *l)
{
    return l->width - EDGE - l->margin;
}

/* A note at nodes has half a lane on each side, or more if that is too narrow for a text. */
static int32_t note_width_max(const layout *l, const moment *m)
{
    const int32_t span = l->x[m->note.last] - l->x[m->note.first];
    return length_min(length_max(span + l->lane - BAND_PADDING, NOTE_WIDTH), full_width(l));
}

/* A plain note leaves a strip free at the right, so that arrows can pass it. */
static int32_t note_room(const layout *l, const moment *m)
{
    return m->note.columns ? note_width_max(l, m) - BAND_PADDING - (4 * PX)
                           : full_width(l) - (3 * BAND_PADDING);
}

/* No word of it is left out. */
static void add_note(layout *l, moment *m)
{
    sim_arena *a = &l->s->arena;
    piece line = {m->text->look, 0, NULL};
    const int32_t size = piece_size(&line, l->small);
    const int32_t room = note_room(l, m);
    const char *text = m->text->text;
    for (int32_t i = 0; *(text += strspn(text, " \n")); i++) {
        const char *from = text;
        line.text = words_line(a, &text, room, size, look_is_strong(line.look));
        if (!sim_starts_with(from, line.text)) { /* a long word */
            text = from;
            line.text = words_whole_line(a, &text, room, size);
        }
        layout_add_label(l, m, 1, i, &line, 1);
    }
}

/* The left and right edges of a box of paragraphs.  If arrows pass it, it leaves a part of the
 * width to them, on the side on which they run. */
static occupied paragraph_span(const layout *l, const moment *m)
{
    occupied span = {.left = l->margin, .right = l->margin + full_width(l)};
    const crossing *passing = l->rows[m->row].crossings;
    if (!passing || !band_is_remark(l, m))
        return span;
    int32_t pull = 0; /* positive if the arrows run more to the right */
    for (const crossing *c = passing; c; c = c->next)
        pull += c->a->x0 + c->a->x1 - span.left - span.right;
    const int32_t spared = full_width(l) * (l->compact ? SPARED_IF_COMPACT : SPARED) / 100;
    if (pull >= 0)
        span.right -= spared;
    else
        span.left += spared;
    return span;
}

static void add_paragraph(layout *l, moment *m, const paragraph *from)
{
    sim_arena *a = &l->s->arena;
    const look as = from->look;
    const char *number = from->number, *text = from->text;
    const occupied span = paragraph_span(l, m);
    const int32_t width = span.right - span.left;
    const int32_t room = width - 2 * BAND_PADDING - (number ? 14 * PX : 0);
    const int32_t size = piece_size(&(piece){.look = as}, l->small);
    const int32_t usual = m->kind == MOMENT_REASONS || m->kind == MOMENT_FAILURE ? 14 : 5;
    /* A narrower box gets more lines, so that it can say as much. */
    const int32_t lines_max = from->lines_max ? from->lines_max * full_width(l) / width : usual;
    if (from->lines_max)
        text = words_sentences(a, text, lines_max, room, size);
    for (int32_t i = 1; i <= lines_max && *(text += strspn(text, " \n")); i++) {
        pieces p = {0};
        if (number)
            pieces_add(&p, LOOK_TROUBLE, i > 1 ? "  " : number);
        pieces_add(&p, as,
                   i < lines_max ? words_line(a, &text, room, size, look_is_strong(as))
                                 : words_cut(a, text, room, size, look_is_strong(as)));
        layout_add_label(l, m, 1, count_lines(m), p.at, p.n);
    }
}

static bool is_list(const moment *m)
{
    return m->kind == MOMENT_PASSED || m->kind == MOMENT_SETTING;
}

/* The items share lines, and one is broken only if it is longer than a line. None is shortened.
 */
static void add_list(layout *l, moment *m)
{
    sim_arena *a = &l->s->arena;
    const int32_t room = m->note.columns ? note_room(l, m) : full_width(l) - BAND_PADDING;
    piece line = {m->text->look, 0, NULL};
    const int32_t size = piece_size(&line, l->small);
    int32_t lines = 0;
    for (const paragraph *p = m->text; p; p = p->next) {
        const char *both = line.text ? words_join(a, line.text, " · ", p->text, NULL) : NULL;
        if (both && strlen(both) < WORDS_BYTES_MAX && words_width(both, size, false) <= room) {
            line.text = both;
            continue;
        }
        for (const char *rest = p->text; *rest;) {
            if (line.text)
                layout_add_label(l, m, 1, lines++, &line, 1);
            line.text = words_whole_line(a, &rest, room, size);
        }
    }
    if (line.text)
        layout_add_label(l, m, 1, lines, &line, 1);
}

static int32_t text_width(const layout *l, const moment *m)
{
    int32_t widest = 0;
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            widest = length_max(widest, piece_width(line->at, l->small));
    return widest;
}

/* The box of a band that is no fold, within its row. */
static occupied box_of(const layout *l, const moment *m)
{
    const int32_t lines = length_max(count_lines(m), 1);
    if (m->kind == MOMENT_FAILURE || m->kind == MOMENT_REASONS) {
        const occupied span = paragraph_span(l, m);
        return (occupied){NULL, span.left, span.right, -3 * PX, (lines * LINE) + (5 * PX)};
    }
    int32_t left = l->margin, width = text_width(l, m) + BAND_PADDING;
    if (is_list(m) && !m->note.columns)
        return (occupied){NULL, left, left + length_min(width, full_width(l)), 0,
                          (lines * LINE) + (2 * PX)};
    const int32_t span = l->x[m->note.last] - l->x[m->note.first] + (2 * NOTE_OVERHANG);
    width = length_min(m->note.columns ? length_max(width, span) : width + BAND_PADDING,
                       full_width(l));
    const int32_t centered = (l->x[m->note.first] + l->x[m->note.last] - width) / 2;
    if (m->note.columns)
        left = length_max(length_min(centered, l->width - EDGE - width), l->margin);
    const int32_t padding = is_list(m) ? 0 : 3 * PX;
    return (occupied){NULL, left, left + width, -padding, (lines * LINE) + (2 * PX) + padding};
}

int32_t band_place(layout *l, moment *m)
{
    if (m->kind == MOMENT_LINKS)
        return (partition_change(l, NULL, m, 0) + LINE - 1) / LINE;
    if (m->kind == MOMENT_CLIENTS)
        return (operations_draw(l, NULL, m, 0) + LINE - 1) / LINE;
    if (is_list(m))
        add_list(l, m);
    else if (m->kind == MOMENT_NOTE)
        add_note(l, m);
    else
        for (const paragraph *p = m->text; p; p = p->next)
            add_paragraph(l, m, p);
    if (band_is_remark(l, m))
        layout_occupy(l, &l->rows[m->row], box_of(l, m));
    const int32_t signs = m->fold.has_links ? partition_after(l, NULL, m, 0) : 0;
    return count_lines(m) + (signs + LINE - 1) / LINE;
}

static void draw_ground(page *p, const char *css, int32_t x, int32_t y, int32_t width,
                        int32_t height, int32_t round)
{
    svg_rect(&p->sheet.body, css, x, y, width, height, round);
    page_cover(p, x, y, width, height);
}

static void draw_box(page *p, const char *css, const moment *m, int32_t y)
{
    const occupied box = box_of(p->l, m);
    draw_ground(p, css, box.left, y + box.top, box.right - box.left, box.bottom - box.top,
                (is_list(m) ? 3 : 4) * PX);
}

static void draw_note_at_nodes(page *p, const moment *m, int32_t y)
{
    const occupied box = box_of(p->l, m);
    const int32_t left = box.left, width = box.right - box.left;
    const look as = m->text->look;
    draw_box(p, as == LOOK_PASSED ? "pass" : as == LOOK_TROUBLE ? "bad" : "note", m, y);
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            svg_pieces(&p->sheet.body, left + (width / 2), y + (line->line * LINE) + 110,
                       SVG_MIDDLE, line->at, line->n);
}

static void draw_text(page *p, const moment *m, int32_t y)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    const int32_t height = count_lines(m) * LINE, middle = (l->margin + l->width) / 2;
    const bool fold = m->kind == MOMENT_FOLD, note = m->kind == MOMENT_NOTE;
    const int32_t width = text_width(l, m) + BAND_PADDING;
    if (fold) {
        svg_line(o, "ln", l->margin, y + 7 * PX, l->width - EDGE, y + 7 * PX);
        draw_ground(p, "bg ln", middle - width / 2, y, width, height + PX, 7 * PX);
    } else if (note || is_list(m)) {
        draw_box(p, note ? "note" : m->kind == MOMENT_PASSED ? "pass" : "bg ln", m, y);
    } else {
        draw_box(p, "bad", m, y);
    }
    const int32_t left = fold ? l->margin : box_of(l, m).left;
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            svg_pieces(o, fold ? middle : left + (is_list(m) ? BAND_PADDING / 2 : BAND_PADDING),
                       y + line->line * LINE + (fold ? 105 : 110),
                       fold ? SVG_MIDDLE : SVG_START, line->at, line->n);
}

/* A line across the page, with the section's title at its left end. */
static void draw_divider(page *p, const moment *m, int32_t y)
{
    const occupied box = box_of(p->l, m);
    svg_line(&p->sheet.body, "act", box.right, y + (7 * PX), p->l->width - EDGE, y + (7 * PX));
    draw_box(p, "bg act", m, y);
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            svg_pieces(&p->sheet.body, box.left + BAND_PADDING, y + (line->line * LINE) + 110,
                       SVG_START, line->at, line->n);
}

void band_draw(page *p, const moment *m, int32_t y)
{
    const layout *l = p->l;
    if (m->kind == MOMENT_LINKS)
        partition_change(l, p, m, y);
    else if (m->kind == MOMENT_CLIENTS)
        page_cover(p, l->margin, y - 3 * PX, full_width(l),
                   operations_draw(l, &p->sheet.body, m, y) + 8 * PX);
    else if (moment_is_divider(m))
        draw_divider(p, m, y);
    else if (m->note.columns)
        draw_note_at_nodes(p, m, y);
    else
        draw_text(p, m, y);
    if (m->fold.has_links)
        partition_after(l, p, m, y + count_lines(m) * LINE + PX);
}
