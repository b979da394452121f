/* order.h - one order of the nodes for all sequence diagrams of a run.
 *
 * After `partition n1 n4 | n2 n3`, the order n1 n4 n2 n3 lets each group be drawn as one box.
 * An order suits a partition if each of its groups stands together. If some order suits all
 * partitions of the run, such an order is found. Otherwise a search with a fixed number of
 * steps suits as many as it can. The order of the cluster wins whenever it suits as many. */
#ifndef TRACES_PICTURE_ORDER_H
#define TRACES_PICTURE_ORDER_H
#include "traces/trace.h"

typedef struct node_order {
    sim_id at[SIM_NODES_MAX];
    uint32_t n;
} node_order;

typedef struct node_groups { /* one partition; the groups do not overlap */
    sim_set at[SIM_NODES_MAX];
    uint32_t n;
} node_groups;

/* The search starts no new attempt after this many steps. A step compares two sets of nodes. */
enum { ORDER_STEPS_MAX = 4000000 };

/* Orders `nodes`, of which all groups must be subsets. A partition that is listed twice counts
 * twice. Returns the number of steps that it took. */
uint64_t order_choose(sim_set nodes, const node_groups *partitions, size_t n, node_order *out);

#endif
