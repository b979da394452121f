/* cards.c - places the words of a row on their lifelines, where lanes are narrow.
 *
 * With five servers in a column of a paper, "RequestVote" is wider than a lane. Beside its own
 * lifeline it would cover the next one, and could belong to either. So each moment gets a
 * framed card on its own lifeline, which may reach into both lanes but touches no other
 * lifeline. Neighbours in a row keep to their halves of the lane. If their words are too long
 * for that, the cards stay wide, and one stands lower than the other. */
#include "traces/picture/page.h"
#include "traces/picture/phrases.h"

#include <assert.h>

enum {
    PADDING = 1 * PX,     /* on each side, besides half of the space after the last word */
    CARDS_APART = 5 * PX, /* an arrow can pass between them */
    PAGE_CLEAR = 2 * PX,
    SYMBOL_HALF = 7 * PX,
    COST_LOWERED = 4 * COST_LINE,
    COST_BLOCKED =
        COST_CUT / 2, /* staggered cards leave no way for an arrow that passes the row */
};

typedef struct card {
    moment *m;
    const phrase *phrases;
    int32_t room;
    int32_t left, right, top, bottom;
} card;

typedef struct arrangement {
    card at[SIM_NODES_MAX];
    int32_t n;
    sim_set columns; /* that have a card, from 1 */
    int32_t cost;
} arrangement;

static int32_t symbols_height(const moment *m)
{
    return moment_symbols(m) * (LINE + (2 * PX));
}

static bool is_lowered(const card *c)
{
    return c->top > symbols_height(c->m);
}

/* How far a card may reach from its lifeline. */
static int32_t reach(const layout *l, const arrangement *all, int32_t column, int32_t side,
                     bool staggered)
{
    assert(column >= 0);
    const int32_t next = column + side;
    if (next < 0 || next >= l->s->columns_n)
        return (side < 0 ? l->x[column] : l->width - l->x[column]) - PAGE_CLEAR;
    if (!staggered && sim_has(all->columns, (sim_id)(next + 1)))
        return (l->lane - CARDS_APART) / 2;
    return l->lane - length_min(length_max(l->lane * 3 / 20, 9 * PX), 12 * PX);
}

/* Returns the penalty of its line breaks. */
static int32_t measure(layout *l, card *c, int32_t to_left, int32_t to_right)
{
    int32_t width = 0, lines = 0, penalty = 0;
    c->room = to_left + to_right - (2 * PADDING);
    for (const phrase *p = c->phrases; p; p = p->next) {
        wrapped text;
        phrase_wrap(l, p, c->room, &text);
        width = length_max(width, text.width + (2 * PADDING));
        lines += text.lines;
        penalty = length_min(penalty + text.penalty, 100 * COST_CUT);
    }
    const int32_t x = l->x[c->m->column];
    c->left = length_min(length_max(x - (width / 2), x - to_left), x + to_right - width);
    c->right = c->left + width;
    c->top = symbols_height(c->m);
    c->bottom = c->top + (lines * LINE) + (2 * PX);
    return penalty;
}

static int32_t reach_in_box(const layout *l, const moment *m, int32_t side, int32_t most)
{
    const int32_t edge = (groups_edge(l, m->column, side) - l->x[m->column]) * side;
    return groups_has_border(l, m, side) ? length_min(most, edge - (2 * PX)) : most;
}

/* A card stays within the box of its group, unless that breaks more of its words. */
static int32_t measure_in_box(layout *l, card *c, int32_t to_left, int32_t to_right)
{
    const int32_t penalty = measure(l, c, to_left, to_right);
    const int32_t left = reach_in_box(l, c->m, -1, to_left),
                  right = reach_in_box(l, c->m, 1, to_right);
    card inside = *c;
    if ((left < to_left || right < to_right) && measure(l, &inside, left, right) <= penalty)
        *c = inside;
    return penalty;
}

/* Moves the card down until it is clear of those before it. */
static void lower(card *c, const card *first)
{
    for (const card *other = first; other < c;) {
        if (c->left >= other->right + CARDS_APART || other->left >= c->right + CARDS_APART ||
            c->top >= other->bottom + CARDS_APART || other->top >= c->bottom + CARDS_APART) {
            other++;
            continue;
        }
        const int32_t drop = other->bottom + CARDS_APART - c->top;
        c->top += drop;
        c->bottom += drop;
        other = first;
    }
}

static void arrange(layout *l, arrangement *all, bool staggered)
{
    int32_t height = 0;
    all->cost = 0;
    for (card *c = all->at; c < all->at + all->n; c++) {
        all->cost += measure_in_box(l, c, reach(l, all, c->m->column, -1, staggered),
                                    reach(l, all, c->m->column, 1, staggered));
        lower(c, all->at);
        height = length_max(height, c->bottom);
        all->cost += is_lowered(c) ? COST_LOWERED : 0;
    }
    all->cost += height * COST_LINE / LINE;
}

static void put(layout *l, layout_row *r, const card *c)
{
    moment *m = c->m;
    m->card.left = c->left;
    m->card.right = c->right;
    m->card.top = c->top;
    m->card.bottom = c->bottom;
    int32_t line = 0;
    for (const phrase *p = c->phrases; p; p = p->next) {
        wrapped text;
        phrase_wrap(l, p, c->room, &text);
        wrapped_add(l, m, &text, 1, line);
        line += text.lines;
    }
    layout_occupy(l, r, (occupied){NULL, c->left, c->right, c->top, c->bottom});
}

/* Losses come first, so that they stay at the top, next to their crosses. */
static void collect(layout *l, layout_row *r, moment_kind kind, arrangement *all)
{
    for (int32_t column = 0; column < l->s->columns_n; column++) {
        for (moment *m = r->moments; m; m = m->next_in_row) {
            if (m->column != column || m->kind != kind)
                continue;
            assert(!sim_has(all->columns, (sim_id)(column + 1)));
            const phrase *phrases = phrases_of(l, m);
            if (moment_symbols(m))
                layout_occupy(l, r,
                              (occupied){NULL, l->x[column] - SYMBOL_HALF,
                                         l->x[column] + SYMBOL_HALF, 0, symbols_height(m)});
            if (!phrases)
                continue;
            all->at[all->n++] = (card){.m = m, .phrases = phrases};
            all->columns |= sim_one((sim_id)(column + 1));
        }
    }
}

void cards_place(layout *l, layout_row *r)
{
    arrangement level = {.n = 0};
    collect(l, r, MOMENT_LOSS, &level);
    collect(l, r, MOMENT_LOAD, &level);
    collect(l, r, MOMENT_NODE, &level);
    arrange(l, &level, false);
    arrangement staggered = level;
    if (level.columns & level.columns >> 1)
        arrange(l, &staggered, true);
    for (const card *c = staggered.at; r->crossings && c < staggered.at + staggered.n; c++)
        staggered.cost += is_lowered(c) ? COST_BLOCKED / staggered.n : 0;
    const arrangement *best = staggered.cost < level.cost ? &staggered : &level;
    for (const card *c = best->at; c < best->at + best->n; c++)
        put(l, r, c);
}
