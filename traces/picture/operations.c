/* operations.c - the clients' operations around a linearizability violation, as bars.
 *
 * A script often acts without advancing the clock. The axis therefore spaces the beginnings and
 * ends evenly, in their order, and each label gives the times. */
#include "traces/picture/band_text.h"
#include "traces/picture/page.h"

enum { HEADLINE = 32 * PX, OPERATION = 24 * PX };

typedef struct chart {
    const layout *l;
    operation operations[OPERATIONS_MAX];
    int32_t n;
    uint64_t points[2 * OPERATIONS_MAX + 1]; /* the seqs on the axis */
    int32_t points_n;
} chart;

static void find_points(chart *c)
{
    c->points[c->points_n++] = c->l->s->focus.facts[0];
    for (const operation *op = c->operations; op < c->operations + c->n; op++) {
        c->points[c->points_n++] = op->request->seq;
        if (op->response)
            c->points[c->points_n++] = op->response->seq;
    }
}

static int32_t x_of(const chart *c, uint64_t seq)
{
    const int32_t left = c->l->margin + BAND_PADDING, right = c->l->width - EDGE - BAND_PADDING;
    int32_t rank = 0;
    for (int32_t i = 0; i < c->points_n; i++)
        rank += c->points[i] < seq;
    return left + (right - left) * rank / c->points_n;
}

static void draw_operation(const chart *c, sim_text *o, const operation *op,
                           const paragraph *text, int32_t y)
{
    sim_arena *a = &c->l->s->arena;
    const trace_event *begin = op->request, *end = op->response;
    const bool stale = text->look == LOOK_TROUBLE;
    const int32_t from = x_of(c, begin->seq), to = x_of(c, end ? end->seq : UINT64_MAX),
                  right = x_of(c, UINT64_MAX);
    piece words = {text->look, 0, text->text};
    words = piece_cut(a, &words, right - x_of(c, 0), c->l->small);
    const int32_t width = piece_width(&words, c->l->small), x = length_min(from, right - width);
    svg_rect(o, "bg q", x, y, width, 12 * PX, 0);
    svg_pieces(o, x, y + 10 * PX, SVG_START, &words, 1);
    svg_rect(o,
             stale ? "op r"
             : end ? "op c"
                   : "op c half",
             from, y + 14 * PX, to - from, 6 * PX, PX);
}

int32_t operations_draw(const layout *l, sim_text *o, const moment *m, int32_t y)
{
    chart c = {.l = l};
    c.n = operations_find(l->s, c.operations);
    find_points(&c);
    const int32_t height = HEADLINE + c.n * OPERATION;
    if (!o)
        return height;
    svg_rect(o, "bg ln", l->margin, y - 3 * PX, l->width - EDGE - l->margin, height + 6 * PX,
             4 * PX);
    svg_text(o, "b", x_of(&c, 0), y + 11 * PX, SVG_START, m->text->text);
    for (int i = 0; i < 2; i++) {
        const int32_t x = x_of(&c, l->s->focus.facts[i]);
        svg_line(o, "r y", x, y + HEADLINE - 2 * PX, x, y + height);
        svg_fact(o, x, y + HEADLINE - 9 * PX, i);
    }
    const paragraph *text = m->text->next;
    for (int32_t i = 0; i < c.n; i++, text = text->next)
        draw_operation(&c, o, &c.operations[i], text, y + HEADLINE + i * OPERATION);
    return height;
}
