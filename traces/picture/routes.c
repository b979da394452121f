/* routes.c - leads an arrow around the labels of the rows that it passes.
 *
 * A slow answer from n1 to n5 passes rows in which other servers act. A straight line would
 * strike through their words, and behind a card it would seem to end or to begin there. So for
 * each row in which the arrow meets a label, it gets a gate: a free stretch of that row, as
 * near to its way as possible. The arrow is then pulled taut through its gates, like a string.
 * It stays straight if it meets nothing, and it keeps running downward. */
#include "traces/picture/page.h"

#include <assert.h>

enum {
    CLEAR = 25,           /* tenths of a pixel between an arrow and a label */
    BENDS_APART = 4 * PX, /* a bend keeps the next arrow away, so that the two do not merge */
    OVERSHOOT_WEIGHT = 4, /* of a detour beyond the ends of the arrow */
};

typedef struct gate { /* at the height y, the arrow must be between left and right */
    int32_t y, left, right;
} gate;

typedef struct router {
    page *p;
    stroke whole;
    gate gates[2 * ROUTE_ROWS_MAX]; /* from the top down; two for a row */
    int32_t gates_n;
} router;

static occupied on_page(const page *p, const layout_row *r, const occupied *place)
{
    const int32_t top = r->top + p->shift;
    return (occupied){NULL, place->left - CLEAR, place->right + CLEAR, top + place->top - PX,
                      top + place->bottom + PX};
}

/* Its arrowheads stand above a row. */
static int32_t upper_edge(const page *p, const layout_row *r)
{
    int32_t top = 0;
    for (const occupied *place = r->places; place; place = place->next)
        top = length_min(top, place->top);
    return r->top + p->shift + top - PX;
}

static int32_t lower_edge(const page *p, const layout_row *r)
{
    return r->top + p->shift + r->height + PX;
}

static bool meets_label(const page *p, const layout_row *r, const route *way)
{
    for (const occupied *place = r->places; place; place = place->next) {
        const occupied box = on_page(p, r, place);
        for (int32_t i = 0; i < way->n; i++)
            if (stroke_meets(&way->parts[i], &box))
                return true;
    }
    return false;
}

static int32_t x_at(const stroke *s, int32_t y)
{
    return s->x0 + stroke_part(s->x1 - s->x0, y - s->y0, length_max(s->y1 - s->y0, 1));
}

static int32_t route_x(const route *way, int32_t y)
{
    int32_t i = 0;
    while (i + 1 < way->n && way->parts[i].y1 < y)
        i++;
    return x_at(&way->parts[i], y);
}

/* How far x lies outside the gate. */
static int32_t miss(const gate *g, int32_t x)
{
    return length_max(length_max(g->left - x, x - g->right), 0);
}

/* Narrows the stretch that begins at g->left. False if the obstacle covers its start. */
static bool narrow(gate *g, int32_t left, int32_t right)
{
    if (left >= g->left)
        g->right = length_min(g->right, left);
    return left >= g->left || right <= g->left;
}

static bool bends_in(const page *p, const layout_row *r, const occupied *bend)
{
    return bend->top > r->top + p->shift - r->above + PX && bend->top <= lower_edge(p, r);
}

typedef struct gate_search {
    int32_t x_top, x_bottom; /* of the arrow so far */
    gate best;
    int32_t cost;
} gate_search;

static void try_gate(const router *t, const layout_row *r, int32_t left, gate_search *search)
{
    gate g = {0, left, t->p->l->width - PX};
    bool is_free = left <= g.right;
    for (const occupied *place = r->places; place; place = place->next)
        is_free &= narrow(&g, place->left - CLEAR, place->right + CLEAR);
    gate beside_bends = g;
    bool has_room = true;
    for (const occupied *bend = t->p->bends; bend; bend = bend->next)
        if (bends_in(t->p, r, bend))
            has_room &= narrow(&beside_bends, bend->left, bend->right);
    g = has_room ? beside_bends : g;
    const int32_t overshoot =
        length_max(length_max(g.left - length_max(t->whole.x0, t->whole.x1),
                              length_min(t->whole.x0, t->whole.x1) - g.right),
                   0);
    const int32_t cost = miss(&g, search->x_top) + miss(&g, search->x_bottom) +
                         (OVERSHOOT_WEIGHT * overshoot) + (has_room ? 0 : t->p->l->lane);
    if (is_free && cost < search->cost) {
        search->best = g;
        search->cost = cost;
    }
}

/* A free stretch begins at the edge of the page, after a label, or after another arrow's bend.
 */
static void add_gates(router *t, const layout_row *r, const route *way)
{
    assert(t->gates_n + 2 <= 2 * ROUTE_ROWS_MAX);
    const int32_t top = upper_edge(t->p, r), bottom = lower_edge(t->p, r);
    gate_search search = {route_x(way, top), route_x(way, bottom), .cost = INT32_MAX};
    try_gate(t, r, t->p->l->compact ? PX : t->p->l->margin, &search);
    for (const occupied *place = r->places; place; place = place->next)
        try_gate(t, r, place->right + CLEAR, &search);
    for (const occupied *bend = t->p->bends; bend; bend = bend->next)
        if (bends_in(t->p, r, bend))
            try_gate(t, r, bend->right, &search);
    if (search.cost == INT32_MAX) /* the row is full; the arrow passes behind its labels */
        search.best = (gate){0, 0, t->p->l->width};
    int32_t at = t->gates_n;
    for (; at > 0 && t->gates[at - 1].y > top; at--)
        t->gates[at + 1] = t->gates[at - 1];
    t->gates[at] = (gate){top, search.best.left, search.best.right};
    t->gates[at + 1] = (gate){bottom, search.best.left, search.best.right};
    t->gates_n += 2;
}

/* Bends the part that misses a gate most at that gate's post, until all gates are passed. */
static void pull_taut(const router *t, route *way)
{
    *way = (route){.parts = {t->whole}, .n = 1};
    for (int32_t i = 0; i < way->n;) {
        stroke *part = &way->parts[i];
        const gate *worst = NULL;
        int32_t most = 0;
        for (const gate *g = t->gates; g < t->gates + t->gates_n; g++) {
            const int32_t by =
                g->y > part->y0 && g->y < part->y1 ? miss(g, x_at(part, g->y)) : 0;
            worst = by > most ? g : worst;
            most = length_max(most, by);
        }
        if (!worst) {
            i++;
            continue;
        }
        const int32_t x = x_at(part, worst->y) < worst->left ? worst->left : worst->right;
        memmove(part + 1, part, (size_t)(way->n++ - i) * sizeof *part);
        part[0].x1 = part[1].x0 = x;
        part[0].y1 = part[1].y0 = worst->y;
    }
}

static bool has_gate(const router *t, const layout_row *r)
{
    for (int32_t i = 1; i < t->gates_n; i += 2)
        if (t->gates[i].y == lower_edge(t->p, r))
            return true;
    return false;
}

void route_find(page *p, const arrow *a, route *way)
{
    assert(way->n == 1);
    router t = {.p = p, .whole = way->parts[0]};
    const int32_t first = length_max(a->from + 1, p->from), end = length_min(a->to, p->to);
    for (int32_t i = first; i < end && t.gates_n < 2 * ROUTE_ROWS_MAX; i++) {
        const layout_row *r = &p->l->rows[i];
        if (has_gate(&t, r) || !meets_label(p, r, way))
            continue;
        add_gates(&t, r, way);
        pull_taut(&t, way);
        i = first - 1; /* the new way may meet an earlier row */
    }
    for (int32_t i = 1; i < way->n; i++) {
        occupied *bend = sim_arena_take(&p->l->s->arena, sizeof *bend);
        const stroke *part = &way->parts[i];
        *bend = (occupied){p->bends, part->x0 - BENDS_APART, part->x0 + BENDS_APART, part->y0,
                           part->y0};
        p->bends = bend;
    }
}
