/* stopped_threads.h - how reports, annotations, pictures and the debugger speak of a stop. */
#ifndef TRACES_TEXT_STOPPED_THREADS_H
#define TRACES_TEXT_STOPPED_THREADS_H
#include "traces/model/thread_places.h"

/* The `preempt` event that a `proceed` event ends.  NULL if a recording names none. */
static inline const trace_event *trace_stop_of(const trace *t, const trace_event *proceed)
{
    const uint64_t seq = proceed->as->thread.stopped;
    const trace_event *stop =
        seq && seq < proceed->seq && seq <= t->events_n ? &t->events[seq - 1] : NULL;
    return stop && stop->kind == SIM_EVENT_PREEMPT ? stop : NULL;
}

/* A report's paragraph about the last stops up to event `last`.  Nothing if there is none. */
void trace_stops_report(const trace *t, uint64_t last, bool with_stacks, bool colour,
                        sim_text *out);

#endif
