/* distances.h - how near an event is to the failure (see dependencies.h). */
#ifndef TRACES_CAUSES_DISTANCES_H
#define TRACES_CAUSES_DISTANCES_H
#include "traces/causes/dependencies.h"

/* From this distance on, an event is only drawn strong, and never listed as a step. */
enum { DISTANCE_FAR = 200 };

/* Lowers the distance of an event. Seq 0 stands for none. */
static inline void distance_lower(trace_dependencies *d, uint64_t seq, uint32_t distance)
{
    distance = distance < TRACE_UNRELATED ? distance : TRACE_UNRELATED - 1;
    if (seq && distance < d->distance[seq])
        d->distance[seq] = (uint8_t)distance;
}

#endif
