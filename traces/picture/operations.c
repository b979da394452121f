/* operations.c - the clients' operations around a linearizability violation, as bars.
 *
 * A script often acts without advancing the clock. The axis therefore spaces the beginnings and
 * ends evenly, in their order, and each label gives the times. */
#include "traces/picture/page.h"

enum { OPERATIONS_MAX = 5, HEADLINE = 32 * PX, OPERATION = 24 * PX };

typedef struct operation {
    const trace_event *request, *response; /* response NULL: still open at the violation */
} operation;

typedef struct chart {
    const layout *l;
    operation operations[OPERATIONS_MAX]; /* newest first */
    int32_t n;
    uint64_t points[2 * OPERATIONS_MAX + 1]; /* the seqs on the axis */
    int32_t points_n;
} chart;

static const trace_event *request_of(const trace *t, const trace_event *response)
{
    for (const trace_event *e = response;
         e && response->kind == SIM_EVENT_RESPONSE && e > t->events;)
        if ((--e)->kind == SIM_EVENT_REQUEST && e->as->request.id == response->as->request.id)
            return e;
    return NULL;
}

static const trace_event *response_to(const trace_event *request, const trace_event *last)
{
    for (const trace_event *e = request; e <= last; e++)
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.id == request->as->request.id)
            return e;
    return NULL;
}

/* Selects the stale read, the write that it missed, and the latest other operations. */
static void find_operations(chart *c, const trace *t, const trace_dependencies *focus)
{
    const trace_event *last = &t->events[focus->facts[1] - 1], *written = NULL;
    for (const trace_event *e = t->events; e < last; e++)
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.point.index == focus->evidence[0])
            written = e;
    const trace_event *read = request_of(t, last), *write = request_of(t, written);
    int32_t others = OPERATIONS_MAX - 2;
    c->points[c->points_n++] = focus->facts[0];
    for (const trace_event *e = last; e > t->events;) {
        if ((--e)->kind != SIM_EVENT_REQUEST || (e != read && e != write && others-- <= 0))
            continue;
        const trace_event *response = response_to(e, last);
        c->operations[c->n++] = (operation){e, response};
        c->points[c->points_n++] = e->seq;
        if (response)
            c->points[c->points_n++] = response->seq;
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

static void draw_operation(const chart *c, sim_text *o, const operation *op, int32_t y)
{
    sim_arena *a = &c->l->s->arena;
    const trace_event *begin = op->request, *end = op->response;
    const bool stale = end && end->seq == c->l->s->focus.facts[1];
    const char *name = trace_or_empty(begin->as->request.name);
    const int32_t from = x_of(c, begin->seq), to = x_of(c, end ? end->seq : UINT64_MAX),
                  right = x_of(c, UINT64_MAX);
    piece words = {
        stale ? LOOK_TROUBLE : LOOK_CLIENT, 0,
        words_join(a, name, *name ? ": " : "", begin->as->request.command, " → ",
                   end ? answer_words(end) : "no answer yet", "  (", begin->node, ", ",
                   words_range(a, begin->at_us / 1000, (end ? end : begin)->at_us / 1000),
                   " ms)", NULL)};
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

int32_t operations_draw(const layout *l, sim_text *o, int32_t y)
{
    chart c = {.l = l};
    find_operations(&c, l->s->t, &l->s->focus);
    const int32_t height = HEADLINE + c.n * OPERATION;
    if (!o)
        return height;
    svg_rect(o, "bg ln", l->margin, y - 3 * PX, l->width - EDGE - l->margin, height + 6 * PX,
             4 * PX);
    svg_text(o, "b", x_of(&c, 0), y + 11 * PX, SVG_START, "Client operations over time");
    for (int i = 0; i < 2; i++) {
        const int32_t x = x_of(&c, l->s->focus.facts[i]);
        svg_line(o, "r y", x, y + HEADLINE - 2 * PX, x, y + height);
        svg_fact(o, x, y + HEADLINE - 9 * PX, i);
    }
    for (int32_t i = 0; i < c.n; i++)
        draw_operation(&c, o, &c.operations[c.n - 1 - i], y + HEADLINE + i * OPERATION);
    return height;
}
