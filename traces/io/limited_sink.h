/* limited_sink.h - ends a trace at the size that Wavetank can read. */
#ifndef TRACES_IO_LIMITED_SINK_H
#define TRACES_IO_LIMITED_SINK_H
#include "traces/trace.h"

typedef struct trace_limit {
    trace_sink file;
    size_t room; /* the bytes that the file may still get */
    bool is_reached;
} trace_limit;

/* The sink ends the file after a whole line, and then fails, so that the writer saves its work.
 */
trace_sink trace_limited_sink(trace_limit *limit);

#endif
