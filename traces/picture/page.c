/* page.c - rows become pixels.
 *
 * From the back to the front: shade, lifelines, arrows, words. */
#include "traces/picture/page.h"
#include "sim/base/memory.h"
#include <string.h>

static int32_t y_of(const page *p, int32_t row)
{
    return p->l->rows[row].top + p->shift;
}

static int32_t bottom_of(const page *p, int32_t row)
{
    return y_of(p, row) + p->l->rows[row].height;
}

static void add_stroke(page *p, int32_t x0, int32_t y0, int32_t x1, int32_t y1)
{
    p->strokes =
        sim_grow(p->strokes, &p->strokes_capacity, p->strokes_n + 1, sizeof *p->strokes);
    p->strokes[p->strokes_n++] = (stroke){x0, y0, x1, y1};
}

/* ---- shade ----------------------------------------------------------------------------- */

enum { SHADE_INSET = 3 * PX, SHADE_MIN = 9 * PX };

/* Of nodes that share a column none reaches a majority. */
static bool is_apart(const layout *l, int32_t column, sim_set apart)
{
    return !(l->s->columns[column].nodes & ~apart);
}

/* Columns that reach no majority; neighbours that hear each other share a region. */
static void draw_regions(page *p, sim_text *o, sim_set apart, sim_set joined, int32_t from,
                         int32_t to)
{
    const layout *l = p->l;
    for (int32_t i = 0, next; i < l->s->columns_n && to - from >= SHADE_MIN; i = next) {
        next = i + 1;
        if (!is_apart(l, i, apart))
            continue;
        while (next < l->s->columns_n && is_apart(l, next, apart) && (joined >> next & 1))
            next++;
        const int32_t left = i ? l->x[i] - l->lane / 2 + SHADE_INSET : MARGIN;
        const int32_t right = next < l->s->columns_n
                                  ? l->x[next - 1] + l->lane / 2 - SHADE_INSET
                                  : l->width - EDGE;
        add_stroke(p, left, from, left, to);
        add_stroke(p, right, from, right, to);
        svg_rect(o, "cut", left, from, right - left, to - from, 6 * PX);
        p->shades =
            sim_grow(p->shades, &p->shades_capacity, p->shades_n + 1, sizeof *p->shades);
        p->shades[p->shades_n++] = (stroke){left, from, right, to};
    }
}

static void draw_shade(page *p, sim_text *o)
{
    const layout_row *rows = p->l->rows;
    sim_set apart = p->from ? rows[p->from - 1].apart : p->l->s->apart;
    sim_set joined = p->from ? rows[p->from - 1].joined : p->l->s->joined;
    int32_t y = p->top - 12 * PX;
    for (int32_t i = p->from; i < p->to; i++) {
        if (rows[i].apart == apart && rows[i].joined == joined)
            continue;
        const int32_t below = y_of(p, i) - 4 * PX;
        draw_regions(p, o, apart, joined, y, below);
        apart = rows[i].apart;
        joined = rows[i].joined;
        y = below;
    }
    draw_regions(p, o, apart, joined, y, p->end);
}

/* ---- lifelines ------------------------------------------------------------------------- */

static const char *bar_of(const node_state *n)
{
    if (n->down)
        return "ln dot";
    if (strcmp(n->role, "unknown") == 0)
        return "ln";
    switch ((int)look_of_role(n->role)) {
    case LOOK_LEADER:
        return n->paused ? "lead thin" : "lead";
    case LOOK_CANDIDATE:
        return n->paused ? "can thin" : "can";
    case LOOK_PRE_CANDIDATE:
        return n->paused ? "can thin" : "can pre";
    case LOOK_LEARNER:
        return "fol thin";
    }
    return n->paused ? "fol thin" : "fol";
}

typedef struct bar { /* of one column, drawn as far as y */
    const char *css;
    int32_t y;
    uint64_t seq; /* of the moment where it began; 0: on an earlier page */
} bar;

static void draw_bar(const page *p, sim_text *o, int32_t column, const bar *b, int32_t y)
{
    const int32_t x = p->l->x[column];
    if (y <= b->y)
        return;
    sim_text_put(o, "<path");
    svg_attribute(o, "class", b->css);
    svg_count(o, "data-seq", b->seq);
    sim_text_put(o, " d=\"M");
    svg_number(o, x);
    sim_text_char(o, ' ');
    svg_number(o, b->y);
    sim_text_char(o, 'V');
    svg_number(o, y);
    sim_text_put(o, "\"/>");
}

static void take_state(page *p, sim_text *o, bar *bars, const moment *m, int32_t row)
{
    bar *b = &bars[m->column];
    const char *css = bar_of(&m->after);
    p->now[m->column] = m->after;
    if (strcmp(css, b->css) == 0)
        return;
    draw_bar(p, o, m->column, b, y_of(p, row));
    *b = (bar){css, y_of(p, row), m->seq};
}

static void draw_lifelines(page *p, sim_text *o)
{
    bar bars[SIM_NODES_MAX];
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        bars[i] = (bar){bar_of(&p->now[i]), p->top - 12 * PX, 0};
    for (int32_t i = p->from; i < p->to; i++) {
        const layout_row *r = &p->l->rows[i];
        if (r->above)
            svg_line(o, "ln dot", 58 * PX, y_of(p, i) - 15 * PX, p->l->width - EDGE,
                     y_of(p, i) - 15 * PX);
        for (const moment *m = r->moments; m; m = m->next_in_row) {
            if (m->kind == MOMENT_NODE)
                take_state(p, o, bars, m, i);
            for (const moment *f = m->fold.all; f; f = f->next_folded) {
                if (f->kind == MOMENT_NODE)
                    take_state(p, o, bars, f, i);
            }
        }
    }
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        draw_bar(p, o, i, &bars[i], p->end);
}

/* ---- arrows ---------------------------------------------------------------------------- */

enum { STUB_LENGTH = 40 * PX, TIP = 8 * PX, TIP_HALF = 35 };

static int32_t distance(int32_t dx, int32_t dy)
{
    const uint64_t square = (uint64_t)((int64_t)dx * dx + (int64_t)dy * dy);
    uint64_t root = 0;
    for (uint64_t bit = UINT64_C(1) << 31; bit; bit >>= 1) {
        if ((root | bit) * (root | bit) <= square)
            root |= bit;
    }
    return root ? (int32_t)root : 1;
}

static int32_t part(int32_t whole, int32_t of, int32_t by)
{
    return (int32_t)((int64_t)whole * of / by);
}

static void draw_tip(sim_text *o, const char *css, const stroke *s)
{
    const int32_t dx = s->x1 - s->x0, dy = s->y1 - s->y0, n = distance(dx, dy);
    const int32_t x = s->x1 - part(dx, TIP, n), y = s->y1 - part(dy, TIP, n);
    const int32_t over = part(dx, TIP_HALF, n), aside = part(dy, TIP_HALF, n);
    sim_text_put(o, "<path");
    svg_attribute(o, "class", css);
    sim_text_put(o, " d=\"");
    const int32_t at[3][2] = {{x - aside, y + over}, {s->x1, s->y1}, {x + aside, y - over}};
    for (int i = 0; i < 3; i++) {
        sim_text_char(o, i ? 'L' : 'M');
        svg_number(o, at[i][0]);
        sim_text_char(o, ' ');
        svg_number(o, at[i][1]);
    }
    sim_text_put(o, "\"/>");
}

/* All fields, for a pointer that rests on the arrow. */
static void draw_hint(const page *p, sim_text *o, const message *x)
{
    sim_text words = {0};
    sim_arena *a = &p->l->s->arena;
    trace_message_words(x->send, &words);
    svg_title(o, words_join(a, "#", words_number(a, x->id), " ",
                            p->l->s->t->names[message_from(x)], " → ",
                            p->l->s->t->names[message_to(x)], ": ", words.at, NULL));
    sim_text_free(&words);
}

static bool is_lost(const moment *m)
{
    return m->kind == MOMENT_LOSS && !m->in_flight;
}

/* Where the arrow runs on this page: of one that leaves it or comes from another, only the end.
 */
static stroke stroke_of(const page *p, const arrow *a)
{
    const int32_t toward = a->x1 > a->x0 ? 1 : -1;
    const bool loss = a->m->kind == MOMENT_LOSS, here = a->from >= p->from;
    stroke s = {a->x0, 0, a->x1 - (loss ? 0 : 8 * PX * toward), 0};
    if (a->from >= 0)
        s.x0 += 6 * PX * toward;
    s.y1 = y_of(p, a->to) - (loss ? 4 * PX : PX);
    s.y0 = here ? bottom_of(p, a->from) : s.y1 - 12 * PX;
    if (a->to >= p->to) {
        const int32_t n = distance(s.x1 - s.x0, s.y1 - s.y0);
        if (n > STUB_LENGTH) {
            s.x1 = s.x0 + part(s.x1 - s.x0, STUB_LENGTH, n);
            s.y1 = s.y0 + part(s.y1 - s.y0, STUB_LENGTH, n);
        }
    } else if (!here && a->from >= 0) {
        s.x0 = s.x1 - layout_stub(p->l) * toward;
    }
    return s;
}

enum { CROWD = 8, LONG = 3 /* rows */ };

/* Among many others a long arrow is hard to follow, and hides the short ones. */
static bool is_faint(const page *p, const arrow *a)
{
    int32_t most = 0;
    for (int32_t i = a->from + 1; a->from >= p->from && i <= a->to && i < p->to; i++)
        most = p->l->rows[i].through > most ? p->l->rows[i].through : most;
    return most >= CROWD && a->to - a->from >= LONG;
}

/* Of a faint one both ends are in full colour. */
static void draw_line(const page *p, sim_text *o, const char *css, const stroke *s, bool faint)
{
    sim_arena *a = &p->l->s->arena;
    const int32_t dx = s->x1 - s->x0, dy = s->y1 - s->y0, n = distance(dx, dy);
    if (!faint || n <= 3 * STUB_LENGTH) {
        svg_line(o, css, s->x0, s->y0, s->x1, s->y1);
        return;
    }
    const int32_t x = part(dx, STUB_LENGTH, n), y = part(dy, STUB_LENGTH, n);
    svg_line(o, css, s->x0, s->y0, s->x0 + x, s->y0 + y);
    svg_line(o, words_join(a, css, " far", NULL), s->x0 + x, s->y0 + y, s->x1 - x, s->y1 - y);
    svg_line(o, css, s->x1 - x, s->y1 - y, s->x1, s->y1);
}

static void draw_arrow(page *p, sim_text *o, const arrow *a)
{
    const stroke s = stroke_of(p, a);
    const bool lost = is_lost(a->m);
    const char *css = lost ? "r" : a->m->ignored ? "i" : look_class(message_look(a->x->send));
    add_stroke(p, s.x0, s.y0, s.x1, s.y1);
    sim_text_put(o, "<g");
    svg_count(o, "data-seq", a->m->seq);
    svg_count(o, "data-from", a->x->send->seq);
    svg_count(o, "data-id", a->x->id);
    sim_text_char(o, '>');
    draw_hint(p, o, a->x);
    const bool answer = message_is_answer(a->x->send);
    draw_line(p, o, answer ? words_join(&p->l->s->arena, css, " y", NULL) : css, &s,
              is_faint(p, a));
    if (a->to < p->to && lost)
        svg_cross(o, s.x1, s.y1, 8 * PX);
    else if (a->to < p->to)
        draw_tip(o, css, &s);
    if (a->x->forged)
        svg_rect(o, "ring", s.x0 - 3 * PX, s.y0 - 3 * PX, 6 * PX, 6 * PX, 0);
    sim_text_put(o, "</g>\n");
}

static void draw_arrows(page *p, sim_text *o)
{
    for (int32_t i = p->from; i < p->to; i++) {
        for (const arrow *a = p->l->rows[i].coming; a; a = a->next_coming)
            draw_arrow(p, o, a);
        for (const arrow *a = p->l->rows[i].leaving; a; a = a->next_leaving) {
            if (a->to >= p->to)
                draw_arrow(p, o, a);
        }
    }
}

/* ---- words ----------------------------------------------------------------------------- */

static bool is_shaded(const page *p, int32_t x, int32_t y, int32_t width)
{
    for (size_t i = 0; i < p->shades_n; i++) {
        const stroke *s = &p->shades[i];
        if (x > s->x0 && x + width < s->x1 && y > s->y0 && y < s->y1)
            return true;
    }
    return false;
}

/* A ground behind a label, as far as lines run through it. */
static void draw_ground(const page *p, sim_text *o, int32_t x, int32_t y, int32_t width)
{
    enum { AROUND = 4 * PX };
    const int32_t top = y + 2 * PX, bottom = y + 12 * PX;
    int32_t left = x + width, right = x;
    for (size_t i = 0; i < p->strokes_n; i++) {
        const stroke *s = &p->strokes[i];
        const int32_t high = s->y0 < s->y1 ? s->y0 : s->y1, low = s->y0 < s->y1 ? s->y1 : s->y0;
        if (low <= top || high >= bottom || low == high)
            continue;
        const int32_t from = top > high ? top : high, to = bottom < low ? bottom : low;
        const int32_t a = s->x0 + part(s->x1 - s->x0, from - s->y0, s->y1 - s->y0);
        const int32_t b = s->x0 + part(s->x1 - s->x0, to - s->y0, s->y1 - s->y0);
        const int32_t first = a < b ? a : b, last = a < b ? b : a;
        if (last <= x || first >= x + width)
            continue;
        left = first - AROUND < left ? first - AROUND : left;
        right = last + AROUND > right ? last + AROUND : right;
    }
    left = left < x ? x : left;
    right = right > x + width ? x + width : right;
    if (left < right)
        svg_rect(o, is_shaded(p, left, y, right - left) ? "in q" : "bg q", left, y + PX,
                 right - left, 13 * PX, 0);
}

static void draw_box(sim_text *o, const char *css, int32_t x, int32_t y, int32_t width,
                     const char *text)
{
    svg_rect(o, css, x, y, width, 12 * PX, 2 * PX);
    svg_text(o, "w", x + width / 2, y + 95, SVG_MIDDLE, text);
}

/* Boxes stand next to the lifeline, then come the words. */
static void draw_label(const page *p, sim_text *o, const label *line, int32_t x, int32_t y)
{
    const layout *l = p->l;
    int32_t width = 0, at = x + 9 * PX * line->side;
    uint32_t boxes = 0;
    for (uint32_t i = 0; i < line->n; i++) {
        width += piece_width(&line->at[i], l->small);
        boxes += look_is_box(line->at[i].look);
    }
    draw_ground(p, o, line->side > 0 ? at - 2 * PX : at - width + 2 * PX, y, width);
    for (uint32_t i = 0; i < boxes; i++) {
        const piece *b = &line->at[line->side > 0 ? i : boxes - 1 - i];
        const int32_t wide = piece_width(b, l->small) - 3 * PX;
        const char *css = look_class(b->look);
        if (b->look == LOOK_ENTRY)
            css = words_join(&l->s->arena, css, " t", words_number(&l->s->arena, b->term % 8),
                             NULL);
        draw_box(o, css, line->side > 0 ? at : at - wide, y + PX, wide, b->text);
        at += (wide + 3 * PX) * line->side;
    }
    /* Left of a lifeline "leader T2 majority of votes" is "majority of votes T2 leader". */
    piece words[PIECES_MAX];
    const uint32_t n = line->n - boxes;
    for (uint32_t i = 0; i < n; i++)
        words[i] = line->at[boxes && line->side < 0 ? line->n - 1 - i : boxes + i];
    if (n)
        svg_pieces(o, at, y + 11 * PX, line->side > 0 ? SVG_START : SVG_END, words, n);
}

static void draw_script_line(sim_text *o, const label *line, int32_t y)
{
    sim_text_put(o, "<g");
    svg_count(o, "data-line", line->script->line);
    sim_text_char(o, '>');
    if (strstr(line->at->text, "…"))
        svg_title(o, line->script->as->text.text);
    svg_text(o, "k", 52 * PX, y + 11 * PX, SVG_START, line->at->text);
    sim_text_put(o, "</g>");
}

/* ---- lines across ---------------------------------------------------------------------- */

static void draw_fold(const page *p, sim_text *o, const moment *m, int32_t y)
{
    const int32_t right = p->l->width - EDGE, middle = (MARGIN + p->l->width) / 2;
    const char *words =
        words_cut(&p->l->s->arena, fold_words(p->l->s, m), right - MARGIN - 30 * PX, 10, false);
    const int32_t width = words_width(words, 10, false) + 16 * PX;
    svg_line(o, "ln", MARGIN, y + 7 * PX, right, y + 7 * PX);
    svg_rect(o, "bg ln", middle - width / 2, y, width, 14 * PX, 7 * PX);
    svg_text(o, "d", middle, y + 105, SVG_MIDDLE, words);
}

/* "n1 ↔ n2" */
static const char *links_words(sim_arena *a, const char *links)
{
    const char *words = "";
    for (const char *at; (at = strstr(links, "->")); links = at + 2) {
        const bool both = at > links && at[-1] == '<';
        const char *before = sim_arena_text(a, links, (size_t)(at - links) - both);
        words = words_join(a, words, before, both ? "↔" : "→", NULL);
    }
    return words_join(a, words, links, NULL);
}

/* The two ends of a single link; false when there are more. */
static bool find_ends(const layout *l, const char *links, int32_t *from, int32_t *to)
{
    const char *at = strstr(links, "->"), *end = at ? at + 2 : links;
    const char *other = end + strspn(end, " ");
    if (!at || strpbrk(links, "|,") || strchr(other, ' '))
        return false;
    const size_t word = strcspn(links, " <"), before = (size_t)(at - links);
    const int a = trace_node_index(&l->s->t->header, links, word < before ? word : before);
    const int b = trace_node_of(l->s->t, other);
    if (a < 0 || b < 0 || l->s->column_of[a + 1] < 0 || l->s->column_of[b + 1] < 0)
        return false;
    const int32_t x0 = l->x[l->s->column_of[a + 1]], x1 = l->x[l->s->column_of[b + 1]];
    *from = x0 < x1 ? x0 : x1;
    *to = x0 < x1 ? x1 : x0;
    return x0 != x1;
}

/* All across, or between the two ends of one link. */
static void draw_links(const page *p, sim_text *o, const moment *m, int32_t y)
{
    const layout *l = p->l;
    sim_arena *a = &l->s->arena;
    const bool cut = m->head.first->kind == SIM_EVENT_PARTITION;
    const char *links = m->head.first->as->links.text;
    int32_t from = MARGIN, to = l->width - EDGE;
    const char *words = words_join(a, cut ? "cut  " : "healed  ",
                                   names_short(l->s, links_words(a, links)), NULL);
    words = words_cut(a, words, to - MARGIN - 20 * PX, 11, true);
    const int32_t width = words_width(words, 11, true);
    const int32_t last = l->x[l->s->columns_n - 1] - BESIDE;
    int32_t x = to - width - 8 * PX;
    if (x < last + 2 * BESIDE &&
        width + 2 * BESIDE < l->lane) /* beside a lifeline, not on it */
        x = last - width;
    if (find_ends(l, links, &from, &to))
        x = to + 6 * PX < x ? to + 6 * PX : x;
    svg_line(o, cut ? "r y" : "g y", from, y - 4 * PX, to, y - 4 * PX);
    svg_rect(o, is_shaded(p, x, y + PX, width) ? "in q" : "bg q", x - 3 * PX, y, width + 6 * PX,
             13 * PX, 0);
    svg_text(o, cut ? "r" : "g", x, y + 10 * PX, SVG_START, words);
}

static int32_t band_width(const page *p, const moment *m)
{
    const int32_t all = p->l->width - EDGE - MARGIN;
    int32_t widest = 0;
    for (const label *line = m->labels; line; line = line->next) {
        int32_t width = 2 * BAND_PADDING;
        for (uint32_t i = 0; i < line->n && line->side; i++)
            width += piece_width(&line->at[i], false);
        widest = width > widest ? width : widest;
    }
    return m->kind == MOMENT_FAILURE || widest > all ? all : widest;
}

/* A failure goes all across; a note leaves as much to be seen as it can. */
static void draw_band(const page *p, sim_text *o, const moment *m, int32_t y)
{
    int32_t lines = 0;
    for (const label *line = m->labels; line; line = line->next)
        lines += line->side != 0;
    svg_rect(o, m->kind == MOMENT_FAILURE ? "bad" : "note", MARGIN, y - 3 * PX,
             band_width(p, m), lines * LINE + 8 * PX, 4 * PX);
    for (const label *line = m->labels; line; line = line->next) {
        if (line->side)
            svg_pieces(o, MARGIN + BAND_PADDING, y + line->line * LINE + 11 * PX, SVG_START,
                       line->at, line->n);
    }
}

/* ---- moments --------------------------------------------------------------------------- */

static void draw_time(const page *p, sim_text *o, const layout_row *r, int32_t row_at,
                      int32_t y)
{
    sim_arena *a = &p->l->s->arena;
    if (r->at_us / 1000 != r->before_us / 1000 || row_at == p->from)
        svg_text(o, "d", 42 * PX, y + 11 * PX, SVG_END, words_number(a, r->at_us / 1000));
    const uint64_t ms = (r->at_us - r->before_us) / 1000;
    if (r->above)
        svg_text(o, "d", 8 * PX, y - 11 * PX, SVG_START,
                 words_join(a, "+", words_number(a, ms < 10000 ? ms : ms / 1000),
                            ms < 10000 ? " ms" : " s", NULL));
}

static void draw_marks(const page *p, sim_text *o, const moment *m, int32_t y)
{
    const int32_t x = p->l->x[m->column];
    int32_t at = y + 7 * PX;
    for (uint32_t i = 0; i < 2; i++) {
        if (!(m->marks >> i & 1))
            continue;
        svg_rect(o, "ring", x - 7 * PX, at - 7 * PX, 14 * PX, 14 * PX, 7 * PX);
        svg_text(o, "z", x, at + 4 * PX, SVG_MIDDLE, i ? "2" : "1");
        at += 15 * PX;
    }
}

static void draw_node(const page *p, sim_text *o, const moment *m, int32_t y, int32_t height)
{
    const int32_t x = p->l->x[m->column];
    if (m->head.first->kind == SIM_EVENT_CRASH)
        svg_cross(o, x, y + 7 * PX, 12 * PX);
    else if (!m->after.down)
        svg_line(o, "act", x, y, x, y + height);
    draw_marks(p, o, m, y);
}

static void draw_moment(const page *p, sim_text *o, const moment *m, int32_t y, int32_t height)
{
    excerpt *s = p->l->s;
    sim_text_put(o, "<g");
    svg_count(o, "data-seq", m->seq);
    if (m->column >= 0)
        svg_attribute(o, "data-node", names_words(s, s->columns[m->column].nodes));
    sim_text_char(o, '>');
    for (const label *line = m->labels; line; line = line->next) {
        if (!line->side)
            draw_script_line(o, line, y + line->line * LINE);
        else if (m->column >= 0)
            draw_label(p, o, line, p->l->x[m->column], y + line->line * LINE);
    }
    switch (m->kind) {
    case MOMENT_NODE:
        draw_node(p, o, m, y, height);
        break;
    case MOMENT_FOLD:
        draw_fold(p, o, m, y);
        break;
    case MOMENT_LINKS:
        draw_links(p, o, m, y);
        break;
    case MOMENT_FAILURE:
    case MOMENT_NOTE:
        draw_band(p, o, m, y);
        break;
    case MOMENT_LOSS:
        break;
    }
    sim_text_put(o, "</g>\n");
}

static void draw_rows(const page *p, sim_text *o)
{
    for (int32_t i = p->from; i < p->to; i++) {
        const layout_row *r = &p->l->rows[i];
        draw_time(p, o, r, i, y_of(p, i));
        for (const moment *m = r->moments; m; m = m->next_in_row)
            draw_moment(p, o, m, y_of(p, i), r->height);
    }
}

/* ---- head and foot --------------------------------------------------------------------- */

static const char *place_words(const page *p)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    const char *section = "", *number = "";
    if (s->sections > 1)
        section = words_join(a, "section ", words_number(a, s->section->section), " of ",
                             words_number(a, s->sections), " · ", NULL);
    if (p->count > 1)
        number = words_join(a, "page ", words_number(a, p->number), " of ",
                            words_number(a, p->count), " · ", NULL);
    return words_join(a, section, number, "events ",
                      words_number(a, p->l->rows[p->from].first_seq), "–",
                      words_number(a, p->l->rows[p->to].first_seq - 1), NULL);
}

enum { TITLE_PX = 16, NAME_PX = 14, LESS_PX = 11 /* of either, when it is too wide */ };

static void draw_titles(const page *p, sim_text *o)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    const int32_t right = p->l->width - 12 * PX;
    const char *place = place_words(p);
    const char *title = s->t->header.title;
    const bool fits = words_width(title, TITLE_PX, true) <= right - 12 * PX;
    svg_text(o, fits ? "h" : "b", 12 * PX, 24 * PX, SVG_START,
             words_cut(a, title, right - 12 * PX, fits ? TITLE_PX : LESS_PX, true));
    svg_text(o, "", 12 * PX, 42 * PX, SVG_START,
             words_cut(a, excerpt_title(s), right - 28 * PX - words_width(place, 10, false), 11,
                       false));
    svg_text(o, "d", right, 42 * PX, SVG_END, place);
    svg_text(o, "d", 42 * PX, 835, SVG_END, "ms");
}

/* What a column is called, and how wide that may be. */
static const char *column_name(const layout *l, int32_t column_at, int32_t *room)
{
    const excerpt_column *c = &l->s->columns[column_at];
    const char *const *names = l->s->t->header.nodes, *name = names[c->first - 1];
    *room = l->lane - (c->n > 1 ? 40 * PX : 4 * PX);
    return c->n > 1 ? words_join(&l->s->arena, name, "…", names[c->last - 1], NULL) : name;
}

/* All names have one size. */
static int32_t name_size(const layout *l)
{
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        int32_t room;
        const char *name = column_name(l, i, &room);
        if (words_width(name, NAME_PX, true) > room)
            return LESS_PX;
    }
    return NAME_PX;
}

static void draw_name(const page *p, sim_text *o, int32_t column_at, const node_state *n,
                      int32_t size_px)
{
    const layout *l = p->l;
    const excerpt_column *c = &l->s->columns[column_at];
    sim_arena *a = &l->s->arena;
    int32_t room;
    const int32_t x = l->x[column_at];
    const char *name = column_name(l, column_at, &room);
    name = words_cut(a, name, room, size_px, true);
    svg_text(o, size_px == NAME_PX ? "n" : "b", x, 68 * PX, SVG_MIDDLE, name);
    if (c->n > 1)
        svg_text(o, "d", x + words_width(name, size_px, true) / 2 + 6 * PX, 68 * PX, SVG_START,
                 words_join(a, "×", words_number(a, c->n), NULL));
    pieces role = {0};
    effect_role(a, n, &role);
    const int32_t box = words_width(role.at[0].text, 10, true) + 8 * PX;
    const int32_t left = x - (box + words_width(role.at[1].text, 10, false) + 3 * PX) / 2;
    draw_box(o, look_class(role.at[0].look), left, 74 * PX, box, role.at[0].text);
    svg_text(o, "d", left + box + 3 * PX, 835, SVG_START, role.at[1].text);
}

/* Below the last line of the legend; moves *y on. */
static void draw_legend(sim_text *o, int32_t *y, const char *words)
{
    svg_text(o, "u d", MARGIN - 12 * PX, *y += 8 * PX, SVG_END, words);
}

/* Returns where its legend ends. */
static int32_t draw_logs(const page *p, sim_text *o, int32_t y, const node_state *states,
                         bool legend)
{
    bool members = false;
    int32_t at = y + 12 * PX;
    svg_text(o, "d", MARGIN - 12 * PX, y + 10 * PX, SVG_END, "log (terms)");
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        members |=
            log_draw(o, &p->l->s->arena, &states[i], p->l->x[i], y, p->l->lane - 12 * PX);
    if (legend)
        draw_legend(o, &at, "underlined: committed");
    if (legend && members)
        draw_legend(o, &at, "dark corner: members");
    return at;
}

static bool log_same(const node_state *a, const node_state *b)
{
    return a->log == b->log && a->commit == b->commit && a->snapshot.index == b->snapshot.index;
}

static void open_svg(const page *p, sim_text *o)
{
    excerpt *s = p->l->s;
    const trace_header *h = &s->t->header;
    sim_text_put(o, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 ");
    svg_number(o, p->l->width);
    sim_text_char(o, ' ');
    svg_number(o, p->height);
    sim_text_put(o, "\" width=\"");
    svg_number(o, p->l->width);
    sim_text_put(o, "\" height=\"");
    svg_number(o, p->height);
    sim_text_put(o, "\" role=\"img\" xml:space=\"preserve\"");
    if (p->l->small)
        svg_attribute(o, "class", "sm");
    svg_attribute(o, "aria-label", words_join(&s->arena, h->title, NULL));
    sim_text_char(o, '>');
    svg_title(o, words_join(&s->arena, h->title, ": ", excerpt_title(s), NULL));
    if (!s->options.bare) {
        sim_text_put(o, "<style>");
        trace_picture_style(s->options.theme, o);
        sim_text_put(o, "</style>\n");
    }
    sim_text_put(o, "<rect class=\"bg\" width=\"100%\" height=\"100%\"/>\n");
}

void page_draw(page *p, sim_text *out)
{
    const layout *l = p->l;
    const int32_t columns = l->s->columns_n;
    node_state first[SIM_NODES_MAX];
    memcpy(first, p->now, (size_t)columns * sizeof *first);
    bool logs = false, outside = false, changed = false;
    for (int32_t i = 0; i < columns; i++) {
        logs |= first[i].log || first[i].snapshot.index;
        outside |= first[i].outside;
    }
    p->top = 104 * PX + (logs || outside ? 32 * PX : 0);
    p->end = p->top;
    if (p->from < p->to) {
        p->shift = p->top - (l->rows[p->from].top - l->rows[p->from].above);
        p->end = bottom_of(p, p->to - 1);
    }
    p->end += 16 * PX;
    p->strokes_n = p->shades_n = 0;

    sim_text body = {0};
    draw_shade(p, &body);
    draw_lifelines(p, &body);
    for (int32_t i = 0; i < columns; i++)
        changed |= !log_same(&first[i], &p->now[i]);
    p->height = p->end + (changed ? 44 * PX : 12 * PX);
    sim_text_char(&body, '\n');
    draw_arrows(p, &body);
    draw_rows(p, &body);

    open_svg(p, out);
    sim_text_add(out, body.at, body.len);
    draw_titles(p, out);
    const int32_t names_px = name_size(l);
    for (int32_t i = 0; i < columns; i++)
        draw_name(p, out, i, &first[i], names_px);
    int32_t legend = p->end + PX;
    if (logs || outside)
        draw_logs(p, out, 96 * PX, first, logs && !changed);
    if (changed)
        legend = draw_logs(p, out, p->end + 6 * PX, p->now, true);
    if (p->shades_n)
        draw_legend(out, &legend, "shaded: reaches no majority");
    sim_text_put(out, "</svg>\n");
    sim_text_free(&body);
}
