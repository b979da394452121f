/* beside.c - places the words of a row beside their lifelines, where lanes are wide enough.
 *
 * The room between two lifelines belongs to both. If each label took the first free lines
 * there, "votes S5" of S4 could stand below "RequestVote" of S3, and be read with it. So each
 * moment first claims a strip on one side for the whole height of the row, and the strips keep
 * apart. That is always possible, because n lifelines have n + 1 lanes. A moment uses its other
 * side too only if nobody has claimed that. */
#include "traces/picture/page.h"
#include "traces/picture/phrases.h"

#include <assert.h>

enum {
    STRIPS_APART = 18 * PX,
    FAR_CLEAR = 8 * PX,  /* before the next lifeline, besides the space after the last word */
    BAR_HALF = 7 * PX,   /* of the widest lifeline */
    WORD_ROOM = 95 * PX, /* for "AppendEntries" */
    COST_CROSSED = 25,
    COST_SIDE = 5,
    COST_AWAY_FROM_CROSS = 200,
    COST_IMPOSSIBLE = INT32_MAX / 4,
};

typedef struct block { /* some phrases, one below the other, on one side of a lifeline */
    int32_t side, left, right, lines, cost;
} block;

typedef struct tenant { /* a moment of the row */
    moment *m;
    const phrase *phrases;
    block sides[2];   /* for all its phrases: left, right */
    int32_t total[2]; /* the least cost up to this moment, with it on that side */
    int before[2];    /* the side of the moment before it then */
    block home, annex;
} tenant;

/* Words stay within the box of their group. */
static int32_t room_on(const layout *l, const moment *m, int32_t side)
{
    const int32_t x = l->x[m->column], next = m->column + side;
    const int32_t edge = (groups_edge(l, m->column, side) - x) * side - l->beside;
    if (groups_has_border(l, m, side))
        return edge;
    const int32_t clear = FAR_CLEAR + l->beside - BESIDE + l->beside;
    if (next < 0 || next >= l->s->columns_n)
        return length_min(length_max(l->lane - clear, WORD_ROOM), edge);
    return (l->x[next] - x) * side - clear;
}

/* How many arrows would run through this place if they were straight. */
static int32_t count_crossings(const layout_row *r, int32_t index, int32_t left, int32_t right)
{
    int32_t n = 0;
    for (const crossing *c = r->crossings; c; c = c->next) {
        const arrow *a = c->a;
        /* it leaves below the words of its row; a row is 10 high, its words 4 */
        const int64_t whole = ((a->to - a->from) * 10) - 4, at = ((index - a->from) * 10) - 4;
        const int32_t run = a->x1 - a->x0;
        const int32_t in = a->x0 + (int32_t)(run * at / whole);
        const int32_t out = a->x0 + (int32_t)(run * (at + 4) / whole);
        n += length_max(in, out) > left && length_min(in, out) < right;
    }
    return n;
}

/* The phrases from `first` up to `end`, which may be NULL. The cost omits their lines. */
static block measure(layout *l, const moment *m, const phrase *first, const phrase *end,
                     int32_t side)
{
    block b = {.side = side};
    int32_t width = 0;
    for (const phrase *p = first; p != end; p = p->next) {
        wrapped text;
        phrase_wrap(l, p, room_on(l, m, side), &text);
        width = length_max(width, text.width);
        b.lines += text.lines;
        b.cost = length_min(b.cost + text.penalty, 100 * COST_CUT);
    }
    b.left = side > 0 ? l->x[m->column] + l->beside : l->x[m->column] - l->beside - width;
    b.right = b.left + width;
    b.cost += COST_CROSSED * count_crossings(&l->rows[m->row], m->row, b.left, b.right);
    return b;
}

static bool collide(const block *a, const block *b)
{
    return a->lines && b->lines && a->left < b->right + STRIPS_APART &&
           b->left < a->right + STRIPS_APART;
}

/* A message's words prefer the side of its arrowhead or cross, and others the right. */
static int32_t cost_at_home(const tenant *t, const block *b)
{
    const int32_t preferred = t->m->toward ? t->m->toward : 1;
    const int32_t away = t->m->kind == MOMENT_LOSS ? COST_AWAY_FROM_CROSS : COST_SIDE;
    return b->cost + (COST_LINE * b->lines) + (b->side == preferred ? 0 : away);
}

/* The sides that together cost least. The tenants are in the order of their columns. */
static void find_homes(layout *l, tenant *all, int32_t n)
{
    for (int32_t i = 0; i < n; i++) {
        tenant *t = &all[i];
        for (int side = 0; side < 2; side++) {
            t->sides[side] = measure(l, t->m, t->phrases, NULL, side ? 1 : -1);
            t->total[side] = i ? COST_IMPOSSIBLE : 0;
            for (int before = 0; i && before < 2; before++) {
                const tenant *left = t - 1;
                const bool share_lane = before && !side && left->m->column + 1 == t->m->column;
                if (left->total[before] >= t->total[side] ||
                    (share_lane && collide(&left->sides[before], &t->sides[side])))
                    continue;
                t->total[side] = left->total[before];
                t->before[side] = before;
            }
            assert(t->total[side] < COST_IMPOSSIBLE);
            t->total[side] += cost_at_home(t, &t->sides[side]);
        }
    }
    int side = n && all[n - 1].total[1] <= all[n - 1].total[0];
    for (int32_t i = n; i-- > 0; side = all[i].before[side])
        all[i].home = all[i].sides[side];
}

static void put(layout *l, moment *m, const phrase *first, const phrase *end, int32_t side)
{
    const int32_t x = l->x[m->column];
    int32_t line = 0;
    for (const phrase *p = first; p != end; p = p->next) {
        wrapped text;
        phrase_wrap(l, p, room_on(l, m, side), &text);
        wrapped_add(l, m, &text, side, line);
        const int32_t far = x + ((l->beside + text.width - (3 * PX)) * side),
                      near = x - (BAR_HALF * side);
        layout_occupy(l, &l->rows[m->row],
                      (occupied){NULL, length_min(near, far), length_max(near, far),
                                 line * LINE, ((line + text.lines) * LINE) + (2 * PX)});
        line += text.lines;
    }
}

static bool is_claimed(const tenant *all, int32_t n, const tenant *asker, const block *b)
{
    for (const tenant *t = all; t < all + n; t++) {
        const bool in_lane = t->m->column == asker->m->column + b->side;
        const block *theirs = t->home.side != b->side ? &t->home : &t->annex;
        if (in_lane && collide(theirs, b))
            return true;
    }
    return false;
}

/* The message stands on one side and what came of it on the other, if that is free and no
 * worse. */
static void settle(layout *l, const tenant *all, int32_t n, tenant *t)
{
    const phrase *first = t->phrases, *effects = first->is_message ? first->next : NULL;
    if (effects) {
        const int32_t side = t->m->toward ? t->m->toward : t->home.side;
        const block head = measure(l, t->m, first, effects, side),
                    rest = measure(l, t->m, effects, NULL, -side);
        const block *annex = side == t->home.side ? &rest : &head;
        const int32_t cost =
            head.cost + rest.cost + (COST_LINE * length_max(head.lines, rest.lines));
        if (cost <= cost_at_home(t, &t->home) && !is_claimed(all, n, t, annex)) {
            t->annex = *annex;
            put(l, t->m, first, effects, side);
            put(l, t->m, effects, NULL, -side);
            return;
        }
    }
    put(l, t->m, first, NULL, t->home.side);
}

void beside_place(layout *l, layout_row *r)
{
    moment *by_column[SIM_NODES_MAX] = {0};
    for (moment *m = r->moments; m; m = m->next_in_row) {
        assert(m->column >= 0 && !by_column[m->column]);
        by_column[m->column] = m;
    }
    tenant all[SIM_NODES_MAX];
    int32_t n = 0;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        moment *m = by_column[i];
        const phrase *phrases = m ? phrases_of(l, m) : NULL;
        if (phrases)
            all[n++] = (tenant){.m = m, .phrases = phrases};
        if (m && moment_symbols(m))
            layout_occupy(l, r,
                          (occupied){NULL, l->x[i] - BAR_HALF, l->x[i] + BAR_HALF, 0,
                                     (moment_symbols(m) * LINE) + (2 * PX)});
    }
    find_homes(l, all, n);
    for (int32_t i = 0; i < n; i++)
        settle(l, all, n, &all[i]);
}
