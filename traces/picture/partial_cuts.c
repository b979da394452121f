/* partial_cuts.c - the cuts that no box can show, because other links still join their ends.
 *
 * After `cut n2 -> n1`, both lifelines get a ribbon on the side that faces the other node, for
 * as long as the cut lasts. Its chevrons point the way that still works, as on a one-way
 * street. If both ways are cut, it has crosses. A sign at the top of the ribbon names the other
 * end: n2 "cannot send to n1", and n1 "cannot hear n2". Nothing here runs from one lifeline to
 * another, so nothing can be taken for a message. */
#include "traces/picture/page.h"

#include <assert.h>

typedef enum cut_kind { CUT_BOTH, CUT_OUTGOING, CUT_INCOMING, CUT_KINDS } cut_kind;

typedef struct column_cuts {
    sim_set peers[CUT_KINDS]; /* nodes of other columns */
} column_cuts;

/* Of a column with several nodes, only what is true of all of them. */
static column_cuts cuts_at(const layout *l, const server_cuts *cuts, int32_t column)
{
    assert(column >= 0 && column < l->s->columns_n);
    const sim_set own = l->s->columns[column].nodes;
    cuts = own ? cuts : NULL; /* a load has none */
    sim_set outgoing = cuts ? ~(sim_set)0 : 0, incoming = 0, shown = 0;
    for (sim_id id = 0;
         cuts && (id = sim_next(sim_first_nodes(l->s->t->header.nodes_n), id));) {
        shown |= l->s->column_of[id] >= 0 ? sim_one(id) : 0;
        outgoing &= sim_has(own, id) ? cuts[id].inside : outgoing;
        incoming |= own & ~cuts[id].inside ? 0 : sim_one(id);
    }
    outgoing &= shown;
    incoming &= shown;
    return (column_cuts){{outgoing & incoming, outgoing & ~incoming, incoming & ~outgoing}};
}

bool partial_cuts_exist(const layout *l, const server_cuts *cuts)
{
    for (int32_t i = 0; cuts && i < l->s->columns_n; i++) {
        const column_cuts c = cuts_at(l, cuts, i);
        if (c.peers[CUT_BOTH] | c.peers[CUT_OUTGOING] | c.peers[CUT_INCOMING])
            return true;
    }
    return false;
}

/* ---- signs ---- */

enum { SIGN_LINE = 11 * PX, SIGN_RULE = 2 * PX, SIGN_PADDING = 2 * PX, SIGN_LINES_MAX = 16 };

enum { NAMES_LISTED_MAX = 8 };

typedef struct sign {
    const char *lines[SIGN_LINES_MAX];
    int32_t n, width;
    uint32_t starts; /* a bit for each line that begins another kind of cut */
} sign;

static void sign_add(sim_arena *a, sign *s, const char *text, int32_t room)
{
    while (*(text += strspn(text, " "))) {
        if (s->n == SIGN_LINES_MAX) {
            s->lines[s->n - 1] = "…";
            return;
        }
        const char *line = words_line(a, &text, room, 10, false);
        s->lines[s->n++] = line;
        s->width = length_max(s->width, words_width(line, 10, false));
    }
}

static sign sign_of(const layout *l, const server_cuts *cuts, int32_t column)
{
    static const char *const wordings[][CUT_KINDS] = {
        {"no link with", "cannot send to", "cannot hear"}, {"no link", "not to", "not from"}};
    sim_arena *a = &l->s->arena;
    const int32_t room = l->lane - (2 * BORDER_INSET) - (l->cards ? 0 : 2 * SIGN_PADDING);
    const bool narrow = words_width("send to", 10, false) > room;
    const column_cuts c = cuts_at(l, cuts, column);
    sign s = {.n = 0};
    for (int kind = 0; kind < CUT_KINDS; kind++) {
        if (!c.peers[kind])
            continue;
        s.starts |= s.n ? 1U << s.n : 0;
        /* A range such as "n1–n5" cannot be broken, and may be wider than the sign. */
        const char *words = wordings[narrow][kind],
                   *names = sim_count(c.peers[kind]) <= NAMES_LISTED_MAX
                                ? names_words(l->s, c.peers[kind])
                                : trace_servers_words(a, l->s->t, c.peers[kind]),
                   *both = words_join(a, words, " ", names, NULL);
        if (words_width(both, 10, false) <= room) {
            sign_add(a, &s, both, room);
        } else {
            sign_add(a, &s, words, room);
            sign_add(a, &s, names, room);
        }
    }
    return s;
}

static int32_t sign_height(const sign *s)
{
    return s->n ? (s->n * SIGN_LINE) + ((int32_t)sim_count(s->starts) * SIGN_RULE) + (3 * PX)
                : 0;
}

static void draw_sign(page *p, const sign *s, int32_t column, int32_t y)
{
    sim_text *o = &p->sheet.body;
    const int32_t width = length_max(s->width + (2 * SIGN_PADDING), 2 * RIBBON);
    const int32_t left =
        length_max(length_min(p->l->x[column] - (width / 2), p->l->width - PX - width), PX);
    sim_text_put(o, "<g class=\"cuts\">");
    svg_rect(o, "sign", left, y, width, sign_height(s), 2 * PX);
    for (int32_t i = 0, top = y; i < s->n; i++, top += SIGN_LINE) {
        if (s->starts >> i & 1) {
            top += SIGN_RULE;
            svg_line(o, "rule", left, top, left + width, top);
        }
        svg_text(o, "d ink", left + (width / 2), top + 105, SVG_MIDDLE, s->lines[i]);
    }
    sim_text_put(o, "</g>");
    page_cover(p, left, y, width, sign_height(s));
}

int32_t partial_cuts_signs(const layout *l, page *p, const server_cuts *cuts, int32_t y)
{
    int32_t height = 0;
    for (int32_t i = 0; cuts && i < l->s->columns_n; i++) {
        const sign s = sign_of(l, cuts, i);
        height = length_max(height, sign_height(&s));
        if (p && s.n)
            draw_sign(p, &s, i, y + (2 * PX));
    }
    return height ? height + (3 * PX) : 0;
}

/* ---- ribbons ---- */

enum { MARK_HALF = 25, MARK_PITCH = 10 * PX, MARK_CLEAR = 7 * PX, LIFELINE_HALF = 7 * PX };

typedef struct ribbon {
    int32_t column, side, top, bottom;
    uint32_t kinds; /* a bit for each cut_kind that it stands for */
} ribbon;

static uint32_t kinds_toward(const layout *l, const server_cuts *cuts, int32_t column,
                             int32_t side)
{
    const column_cuts c = cuts_at(l, cuts, column);
    uint32_t kinds = 0;
    for (int32_t i = column + side; cuts && i >= 0 && i < l->s->columns_n; i += side)
        for (uint32_t kind = 0; kind < CUT_KINDS; kind++)
            kinds |= c.peers[kind] & l->s->columns[i].nodes ? 1U << kind : 0;
    return kinds;
}

static void for_each_ribbon(page *p, void (*draw)(page *, const ribbon *))
{
    const layout *l = p->l;
    for (int32_t i = 0; l->has_ribbons && i < 2 * l->s->columns_n; i++) {
        ribbon r = {.column = i / 2, .side = i % 2 ? 1 : -1, .top = p->start};
        r.kinds = kinds_toward(l, layout_cuts_before(l, p->from), r.column, r.side);
        for (int32_t row = p->from; row <= p->to; row++) {
            if (row < p->to && l->rows[row].cuts == layout_cuts_before(l, row))
                continue;
            const uint32_t next =
                row < p->to ? kinds_toward(l, l->rows[row].cuts, r.column, r.side) : 0;
            if (next == r.kinds)
                continue;
            r.bottom = row < p->to ? page_change_y(p, row) : p->end;
            if (r.kinds && r.top < r.bottom)
                draw(p, &r);
            r.top = r.bottom;
            r.kinds = next;
        }
    }
}

/* From the middle of the lifeline. In narrow lanes, two ribbons still keep apart. */
static int32_t ribbon_width(const layout *l)
{
    return length_max(length_min(RIBBON, (l->lane / 2) - BORDER_INSET), LIFELINE_HALF);
}

static void shade_ribbon(page *p, const ribbon *r)
{
    const int32_t width = ribbon_width(p->l);
    svg_rect(&p->sheet.body, "ribbon", p->l->x[r->column] - (r->side < 0 ? width : 0), r->top,
             width, r->bottom - r->top, 0);
    p->legend |= r->kinds & 1U << CUT_BOTH ? LINKS_SHOW_BOTH_WAYS : 0;
    p->legend |= r->kinds & ~(1U << CUT_BOTH) ? LINKS_SHOW_ONE_WAY : 0;
}

static bool is_clear(const page *p, int32_t x, int32_t y)
{
    for (const occupied *c = p->covers; c; c = c->next)
        if (c->left < x + MARK_HALF && c->right > x - MARK_HALF && c->top < y + (4 * PX) &&
            c->bottom > y - (4 * PX))
            return false;
    for (size_t i = p->first_arrow; i < p->strokes_n; i++)
        if (stroke_distance(&p->strokes[i], x, y, MARK_CLEAR) < MARK_CLEAR)
            return false;
    return true;
}

/* A ribbon that stands for several kinds of cuts shows their marks in turn. */
static void mark_ribbon(page *p, const ribbon *r)
{
    const int32_t x = p->l->x[r->column] + ((ribbon_width(p->l) - (4 * PX)) * r->side);
    sim_text path = {0};
    uint32_t kind = CUT_KINDS - 1;
    assert(r->kinds);
    for (int32_t y = r->top + (MARK_PITCH / 2); y + (4 * PX) <= r->bottom; y += MARK_PITCH) {
        if (!is_clear(p, x, y))
            continue;
        do
            kind = (kind + 1) % CUT_KINDS;
        while (!(r->kinds & 1U << kind));
        if (kind == CUT_BOTH)
            svg_path_cross(&path, x, y, 2 * MARK_HALF);
        else
            svg_path_chevron(&path, x, y, kind == CUT_INCOMING ? r->side : -r->side);
    }
    if (path.len) {
        sim_text_put(&p->sheet.body, "<path class=\"marks\"");
        svg_attribute(&p->sheet.body, "d", path.at);
        sim_text_put(&p->sheet.body, "/>");
    }
    sim_text_free(&path);
}

void partial_cuts_shade(page *p)
{
    for_each_ribbon(p, shade_ribbon);
}

void partial_cuts_mark(page *p)
{
    for_each_ribbon(p, mark_ribbon);
}
