/* timeline_loads.h - the parts of a timeline that only a run under load has: a lane for each
 * client, and the faults that no node's lane shows.
 *
 *                outage 213ms
 *     alice      ××××             10ms
 *            ....    ..........    1ms
 *
 * Requests and outages are merged by pixel, so their number does not affect the size. */
#ifndef TRACES_PICTURE_TIMELINE_LOADS_H
#define TRACES_PICTURE_TIMELINE_LOADS_H
#include "traces/model/requests/outages.h"
#include "traces/picture/sheet.h"

enum {
    LOAD_LANE_MIN = 42 * PX,
    LOAD_LANE_MAX = 66 * PX,
    LOAD_SCALE_WIDTH = 38 * PX, /* to the right of a lane */
};

typedef struct load_lanes {
    sheet *sheet;
    sim_arena *arena;
    trace_outages outages;
    uint64_t start_us, span_us;
    int32_t left, pixels;                    /* where the axis begins, and its length */
    bool has_served, has_failed, has_outage; /* what has been drawn, for the legend */
} load_lanes;

static inline size_t load_lanes_n(const load_lanes *l)
{
    return l->outages.service ? l->outages.service->clients_n : 0;
}

const char *load_lane_name(const load_lanes *l, size_t client);
void load_lane_draw(load_lanes *l, size_t client, int32_t top, int32_t height);
/* Continues the edges of the longest outages through the lanes of the nodes. */
void load_lanes_draw_edges(const load_lanes *l, int32_t top, int32_t bottom);
/* Slow disks, lossy links and the like, with the words of their commands.  Returns the height.
 */
int32_t load_lanes_draw_faults(const load_lanes *l, int32_t top);

/* length * part / whole, for part <= whole of any size. */
static inline int32_t timeline_scaled(int32_t length, uint64_t part, uint64_t whole)
{
    for (part = part < whole ? part : whole; whole >> 32; whole >>= 1)
        part >>= 1;
    return whole ? (int32_t)((uint64_t)length * part / whole) : 0;
}

#endif
