/* test_order.c - the order of columns, against a trial of every order, and at the largest size.
 */
#include "sim/base/memory.h"
#include "sim/base/random.h"
#include "tests/suite.h"
#include "traces/picture/order.h"

#include <stdlib.h>

static node_order cluster_order(uint32_t n)
{
    node_order order = {.n = n};
    for (uint32_t i = 0; i < n; i++)
        order.at[i] = (sim_id)(i + 1);
    return order;
}

static void swap(node_order *order, uint64_t i, uint64_t k)
{
    const sim_id one = order->at[i];
    order->at[i] = order->at[k];
    order->at[k] = one;
}

static node_order shuffled(sim_random *r, uint32_t n)
{
    node_order order = cluster_order(n);
    for (uint32_t i = 1; i < n; i++)
        swap(&order, i, sim_random_between(r, 0, i));
    return order;
}

/* A partition that the order suits, with about `groups` groups. */
static node_groups slices_of(sim_random *r, const node_order *order, uint32_t groups)
{
    node_groups made = {.n = 1};
    for (uint32_t i = 0; i < order->n; i++) {
        made.n += i && sim_random_between(r, 1, order->n - 1) < groups;
        made.at[made.n - 1] |= sim_one(order->at[i]);
    }
    return made;
}

/* An order suits a partition if it needs one box for each group. */
static size_t count_suited(const node_order *order, const node_groups *all, size_t n)
{
    size_t suited = 0;
    for (const node_groups *p = all; p < all + n; p++) {
        uint32_t boxes = 0;
        for (uint32_t g = 0; g < p->n; g++)
            for (uint32_t i = 0; i < order->n; i++)
                boxes += sim_has(p->at[g], order->at[i]) &&
                         (!i || !sim_has(p->at[g], order->at[i - 1]));
        suited += boxes == p->n;
    }
    return suited;
}

/* NOLINTNEXTLINE(misc-no-recursion): one level for each node */
static size_t most_suited(node_order *order, uint32_t fixed, const node_groups *all, size_t n)
{
    size_t most = fixed == order->n ? count_suited(order, all, n) : 0;
    for (uint32_t i = fixed; i < order->n; i++) {
        swap(order, fixed, i);
        const size_t suited = most_suited(order, fixed + 1, all, n);
        most = suited > most ? suited : most;
        swap(order, fixed, i);
    }
    return most;
}

static uint64_t choose(uint32_t nodes, const node_groups *all, size_t n, node_order *out)
{
    const uint64_t steps = order_choose(sim_first_nodes(nodes), all, n, out);
    sim_set placed = 0;
    for (uint32_t i = 0; i < out->n; i++)
        placed |= sim_one(out->at[i]);
    ck_assert(out->n == nodes && placed == sim_first_nodes(nodes));
    return steps;
}

START_TEST(small_clusters_get_the_best_order_or_nearly)
{
    enum { RUNS = 600, PARTITIONS_MAX = 6 };
    uint32_t conflicts = 0, missed = 0;
    for (uint64_t seed = 0; seed < RUNS; seed++) {
        sim_random r = sim_random_stream(seed, 0, 0);
        const uint32_t nodes = (uint32_t)sim_random_between(&r, 3, 6);
        const size_t n = (size_t)sim_random_between(&r, 1, PARTITIONS_MAX);
        node_groups all[PARTITIONS_MAX];
        for (size_t i = 0; i < n; i++) {
            const node_order any = shuffled(&r, nodes);
            all[i] = slices_of(&r, &any, 3);
        }
        node_order cluster = cluster_order(nodes), order;
        choose(nodes, all, n, &order);
        const size_t best = most_suited(&cluster, 0, all, n),
                     suited = count_suited(&order, all, n);
        ck_assert_msg(best < n || suited == n, "seed %u: an order suits all", (unsigned)seed);
        ck_assert(suited > count_suited(&cluster, all, n) ||
                  memcmp(order.at, cluster.at, nodes * sizeof *order.at) == 0);
        conflicts += best < n;
        missed += suited < best;
    }
    ck_assert_uint_gt(conflicts, RUNS / 10);
    ck_assert_uint_le(missed, conflicts / 20);
}
END_TEST

/* Rows: every partition fits one hidden order; every tenth does not; none does. */
START_TEST(a_thousand_partitions_of_64_nodes_take_bounded_work)
{
    enum { PARTITIONS = 1000 };
    static const size_t strays_every[] = {PARTITIONS + 1, 10, 1};
    static const size_t suited_min[] = {PARTITIONS, 850, 1};
    node_groups *all = sim_alloc(PARTITIONS * sizeof *all);
    sim_random r = sim_random_stream(1, 0, (uint64_t)_i);
    const node_order hidden = shuffled(&r, SIM_NODES_MAX);
    for (size_t i = 0; i < PARTITIONS; i++) {
        const node_order any = shuffled(&r, SIM_NODES_MAX);
        all[i] = slices_of(&r, (i + 1) % strays_every[_i] ? &hidden : &any,
                           (uint32_t)sim_random_between(&r, 4, 20));
    }
    node_order order;
    ck_assert_uint_lt(choose(SIM_NODES_MAX, all, PARTITIONS, &order),
                      UINT64_C(2) * ORDER_STEPS_MAX);
    ck_assert_uint_ge(count_suited(&order, all, PARTITIONS), suited_min[_i]);
    free(all);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("order");
    TCase *cases = tcase_create("order");
    tcase_add_test(cases, small_clusters_get_the_best_order_or_nearly);
    tcase_add_loop_test(cases, a_thousand_partitions_of_64_nodes_take_bounded_work, 0, 3);
    suite_add_tcase(suite, cases);
    return suite_main(suite);
}
