/* order.c - see order.h.
 *
 * Finding an order in which given sets stand together is the consecutive ones problem. Two sets
 * that overlap, such as {n1 n2} and {n2 n3}, force the blocks n1, n2, n3 into a row, up to its
 * mirror image. Each further set that overlaps the row splits blocks or adds one at an end. A
 * set that lies within one block is dealt with when that block is arranged. */
#include "traces/picture/order.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum { STARTS_MAX = 16 }; /* partitions that are tried as the first one to suit */

typedef struct search {
    sim_set nodes;
    sim_set *wanted; /* the sets that must stand together */
    size_t wanted_n, wanted_capacity;
    uint64_t steps;
} search;

/* ---- an order in which all wanted sets stand together ---- */

typedef struct block_row {
    sim_set at[SIM_NODES_MAX], all;
    uint32_t n;
} block_row;

static bool is_within(sim_set part, sim_set whole)
{
    return !(part & ~whole);
}

static void row_add(block_row *row, sim_set block)
{
    assert(!(block & row->all));
    if (block)
        row->at[row->n++] = block;
    row->all |= block;
}

/* Splits the blocks so that `set` stands together. False if that is impossible. */
static bool row_refine(block_row *row, sim_set set)
{
    assert(set & row->all);
    uint32_t first = 0, last = row->n - 1;
    while (!(row->at[first] & set))
        first++;
    while (!(row->at[last] & set))
        last--;
    const sim_set added = set & ~row->all;
    if (!added && first == last)
        return true;
    const bool at_end =
        added && last == row->n - 1 && (first == last || is_within(row->at[last], set));
    const bool at_start = added && !at_end;
    if (at_start && (first || (first != last && !is_within(row->at[first], set))))
        return false;
    block_row refined = {.n = 0};
    row_add(&refined, at_start ? added : 0);
    for (uint32_t i = 0; i < row->n; i++) {
        if (i > first && i < last && !is_within(row->at[i], set))
            return false;
        const sim_set before = row->at[i] & (i == first && !at_start ? ~set : set);
        row_add(&refined, before);
        row_add(&refined, row->at[i] & ~before);
    }
    row_add(&refined, at_end ? added : 0);
    *row = refined;
    return true;
}

/* Refines the row by the wanted sets within `nodes`, until none changes it any more. */
static bool row_grow(search *s, sim_set nodes, block_row *row)
{
    for (uint32_t before = 0; before != row->n;) {
        before = row->n;
        for (size_t i = 0; i < s->wanted_n; i++) {
            const sim_set set = s->wanted[i];
            const bool overlaps =
                is_within(set, nodes) && set & row->all && !is_within(row->all, set);
            s->steps += overlaps ? row->n : 1;
            if (overlaps && !row_refine(row, set))
                return false;
        }
    }
    return true;
}

/* The largest wanted set that is smaller than `nodes` and contains `node`, or that node. */
static sim_set largest_around(search *s, sim_set nodes, sim_id node)
{
    sim_set largest = sim_one(node);
    for (size_t i = 0; i < s->wanted_n; i++) {
        const sim_set set = s->wanted[i];
        if (sim_has(set, node) && set != nodes && is_within(set, nodes) &&
            sim_count(set) > sim_count(largest))
            largest = set;
    }
    s->steps += s->wanted_n;
    return largest;
}

/* Appends `nodes`. Where the wanted sets leave a choice, lower ids come first. */
/* NOLINTNEXTLINE(misc-no-recursion): each call has fewer nodes */
static bool arrange(search *s, sim_set nodes, node_order *out)
{
    assert(nodes);
    if (sim_count(nodes) == 1) {
        out->at[out->n++] = sim_next(nodes, 0);
        return true;
    }
    for (sim_set rest = nodes; rest;) {
        block_row row = {.n = 0};
        row_add(&row, largest_around(s, nodes, sim_next(rest, 0)));
        if (sim_count(row.all) > 1 && !row_grow(s, nodes, &row))
            return false;
        assert(is_within(row.all, rest));
        const bool mirrored = sim_next(row.at[0], 0) > sim_next(row.at[row.n - 1], 0);
        for (uint32_t i = 0; i < row.n; i++)
            if (!arrange(s, row.at[mirrored ? row.n - 1 - i : i], out))
                return false;
        rest &= ~row.all;
    }
    return true;
}

/* ---- as many partitions as possible ---- */

static bool suits(search *s, const node_order *order, const sim_set *groups, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        uint32_t at = 0;
        sim_set together = 0;
        while (at < order->n && !sim_has(groups[i], order->at[at]))
            at++;
        while (at < order->n && sim_has(groups[i], order->at[at]))
            together |= sim_one(order->at[at++]);
        s->steps += at;
        if (together != groups[i])
            return false;
    }
    return true;
}

static size_t count_suited(search *s, const node_order *order, const node_groups *all, size_t n)
{
    size_t suited = 0;
    for (size_t i = 0; i < n; i++)
        suited += suits(s, order, all[i].at, all[i].n);
    return suited;
}

static void want(search *s, const sim_set *groups, uint32_t n)
{
    s->wanted = sim_grow(s->wanted, &s->wanted_capacity, s->wanted_n + n, sizeof *s->wanted);
    for (uint32_t i = 0; i < n; i++) {
        assert(is_within(groups[i], s->nodes));
        if (sim_count(groups[i]) > 1)
            s->wanted[s->wanted_n++] = groups[i];
    }
}

/* An order has fewer stretches of neighbors than this, which bounds the work. */
enum { SETS_MAX = SIM_NODES_MAX * SIM_NODES_MAX / 2 };

static bool suit_all(search *s, const node_groups *all, size_t n, node_order *out)
{
    for (size_t i = 0; i < n; i++)
        want(s, all[i].at, all[i].n);
    qsort(s->wanted, s->wanted_n, sizeof *s->wanted, sim_order_of_u64);
    size_t distinct = 0;
    for (size_t i = 0; i < s->wanted_n; i++)
        if (!distinct || s->wanted[i] != s->wanted[distinct - 1])
            s->wanted[distinct++] = s->wanted[i];
    s->wanted_n = distinct;
    return distinct < SETS_MAX && arrange(s, s->nodes, out);
}

/* Adds the groups to the wanted sets and changes the order to suit them, if some order can. */
static void try_to_suit(search *s, const sim_set *groups, uint32_t n, node_order *order)
{
    if (s->steps >= ORDER_STEPS_MAX || s->wanted_n >= SETS_MAX)
        return;
    const size_t before = s->wanted_n;
    want(s, groups, n);
    if (suits(s, order, groups, n))
        return;
    node_order changed = {.n = 0};
    if (arrange(s, s->nodes, &changed))
        *order = changed;
    else
        s->wanted_n = before;
}

/* Takes whole partitions from `first` on, and then single groups of those that did not fit. */
static void suit_greedily(search *s, const node_groups *all, size_t n, size_t first,
                          node_order *order)
{
    s->wanted_n = 0;
    for (size_t i = 0; i < n; i++)
        try_to_suit(s, all[(first + i) % n].at, all[(first + i) % n].n, order);
    for (size_t i = 0; i < n; i++)
        for (uint32_t k = 0; k < all[i].n; k++)
            try_to_suit(s, &all[i].at[k], 1, order);
}

uint64_t order_choose(sim_set nodes, const node_groups *partitions, size_t n, node_order *out)
{
    search s = {.nodes = nodes};
    node_order cluster = {.n = 0}, order = {.n = 0};
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        cluster.at[cluster.n++] = id;
    *out = cluster;
    size_t best = count_suited(&s, out, partitions, n);
    if (best < n && suit_all(&s, partitions, n, &order)) {
        *out = order;
        best = n;
    }
    const uint64_t exact_steps = s.steps;
    const size_t starts = n < STARTS_MAX ? n : STARTS_MAX;
    s.steps = 0;
    for (size_t i = 0; i < starts && best < n && s.steps < ORDER_STEPS_MAX; i++) {
        order = cluster;
        suit_greedily(&s, partitions, n, i * n / starts, &order);
        const size_t suited = count_suited(&s, &order, partitions, n);
        if (suited > best) {
            *out = order;
            best = suited;
        }
    }
    free(s.wanted);
    assert(out->n == cluster.n);
    return exact_steps + s.steps;
}
