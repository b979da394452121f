/* shapes.h - the shapes of a partition: which links are cut, as seen from the leader.
 *
 * L is the leader, and a to e are the other nodes.  In the shape `L-ab_a-c`, the leader is cut
 * off from a and b, and a from c.  In `a2L`, only the messages from a to the leader are cut.
 * Shapes that differ only in the letters of the followers count once.
 *
 * A shape between sites has no leader and no symmetry.  A to F are the sites in the order of
 * their declaration, so `A-BC` cuts the first one off from the next two. */
#ifndef SIM_SHAPES_H
#define SIM_SHAPES_H
#include "sim/base/text.h"

enum {
    SIM_SHAPE_NODES_MAX = 6,
    SIM_ONE_WAY_NODES_MAX = 4,
    SIM_SHAPE_SITES_MAX = 4, /* in a list of all shapes; one less with one-way cuts */
    SIM_SHAPES_MAX = 751,    /* of four nodes with one-way cuts */
};
#define SIM_SHAPE_LETTERS "Labcde" /* of the places 0 to 5 */

typedef uint64_t sim_shape; /* a bit for each direction of a link that is cut */
#define SIM_SHAPE_OF_SITES (UINT64_C(1) << 63)

static inline sim_shape sim_shape_link(uint32_t from, uint32_t to)
{
    return UINT64_C(1) << ((from * SIM_SHAPE_NODES_MAX) + to);
}
static inline bool sim_shape_cuts(sim_shape shape, uint32_t from, uint32_t to)
{
    return shape & sim_shape_link(from, to);
}

typedef struct sim_shape_family {
    uint32_t nodes;
    bool has_one_way_cuts;
    bool leaves_majority; /* some node has links in both directions to a majority */
    bool is_of_sites;     /* `nodes` is then the number of sites */
    uint8_t voters[SIM_SHAPE_NODES_MAX]; /* at each site; only they count for a majority */
} sim_shape_family;

/* Lists the shapes with the fewest cuts first, and returns their number. */
uint32_t sim_shapes_list(sim_shape_family family, sim_shape out[SIM_SHAPES_MAX]);
/* Whether it is one of those, perhaps with other letters. */
bool sim_shape_is_of(sim_shape_family family, sim_shape shape);

/* The places that are cut off from `from`, a bit for each: only in this direction, or else in
 * both. A two-way cut belongs to the first of its two places. */
uint32_t sim_shape_targets(sim_shape shape, uint32_t from, bool is_one_way);
void sim_shape_put(sim_shape shape, sim_text *out);
sim_shape sim_shape_named(const char *name); /* 0: it is no name of a shape */

#endif
