/* link_graph.h - a few nodes in a circle, with a line for each link that works, and an arrow if
 * it works only one way. */
#ifndef TRACES_PICTURE_LINK_GRAPH_H
#define TRACES_PICTURE_LINK_GRAPH_H
#include "traces/picture/svg.h"

enum { LINK_GRAPH_NODES_MAX = 6 };

typedef struct spot {
    int32_t x, y;
} spot;

typedef struct link_graph {
    uint32_t n;
    int32_t radius, node_radius;
    bool is_cut[LINK_GRAPH_NODES_MAX][LINK_GRAPH_NODES_MAX]; /* by sender and receiver */
} link_graph;

/* Draws the links, and stores in `at` where the caller draws each node. */
void link_graph_draw(sim_text *o, const link_graph *g, spot middle, spot *at);

#endif
