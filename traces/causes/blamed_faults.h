/* blamed_faults.h - adds the faults that touched the events that a failure depends on. */
#ifndef TRACES_MODEL_BLAMED_FAULTS_H
#define TRACES_MODEL_BLAMED_FAULTS_H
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

/* It also adds the other changes that the selected steps made. */
void blamed_faults_add(const trace *t, trace_dependencies *d);

#endif
