/* event_times.h - finds events by their numbers and by their times. */
#ifndef TRACES_MODEL_EVENT_TIMES_H
#define TRACES_MODEL_EVENT_TIMES_H
#include "sim/base/lower_bound.h"
#include "traces/trace.h"

/* NULL for 0. */
static inline const trace_event *trace_event_numbered(const trace *t, uint64_t seq)
{
    return seq ? &t->events[seq - 1] : NULL;
}

/* The event after number `seq`, for a pass over the whole trace.  On a long one, such a pass
 * mostly waits for memory, so this also fetches what it will need soon. */
static inline const trace_event *trace_event_after(const trace *t, uint64_t seq)
{
    enum { DATA_AHEAD = 16, EVENTS_AHEAD = 48 };
    const trace_event *e = &t->events[seq];
    if (seq + EVENTS_AHEAD < t->events_n) {
        __builtin_prefetch(&e[EVENTS_AHEAD]);
        __builtin_prefetch((const void *)&e[EVENTS_AHEAD].as);
        __builtin_prefetch(e[DATA_AHEAD].as);
    }
    return e;
}

/* The number of the last event at this time or before it; 0: there is none. */
static inline uint64_t trace_events_until(const trace *t, uint64_t us)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, (size_t)t->events_n, t->events[low].at_us <= us);
    return low;
}

/* The value of the last of so many significant digits: 10 for 4,012 and three digits. */
static inline uint64_t trace_last_digit(uint64_t value, uint32_t digits)
{
    uint64_t unit = 1;
    for (; digits && value; digits--)
        value /= 10;
    for (; value; value /= 10)
        unit *= 10;
    return unit;
}

/* The nearest time with at most so many significant digits. */
static inline uint64_t trace_rounded_us(uint64_t us, uint32_t digits)
{
    const uint64_t unit = trace_last_digit(us, digits);
    return (us / unit + (us % unit * 2 >= unit && us < UINT64_MAX / 2)) * unit;
}

#endif
