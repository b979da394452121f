/* overview.h - the whole run in one line per server, and a line of markers. */
#ifndef TOOLS_REPLAY_OVERVIEW_H
#define TOOLS_REPLAY_OVERVIEW_H
#include "traces/trace.h"

#define OVERVIEW_LEGEND                                                                        \
    "  █ leader  ? candidate  - follower  . learner  z paused  × down\n"                    \
    "  | section  ( cut  ) heal  ! failure  ^ current event\n"

enum { OVERVIEW_WIDTH_MAX = 512 };

/* A cache, so that a step does not read the whole trace. Set width to 0 for another trace. */
typedef struct overview {
    uint32_t width;
    uint8_t cells[SIM_NODES_MAX][OVERVIEW_WIDTH_MAX];
    uint8_t markers[OVERVIEW_WIDTH_MAX];
} overview;

/* Appends the lines, with a marker for event seq. */
void overview_print(overview *cache, const trace *t, uint64_t seq, int columns, bool colour,
                    sim_text *out);

#endif
