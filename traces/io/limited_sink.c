/* limited_sink.c - see limited_sink.h. */
#include "traces/io/limited_sink.h"

#include <string.h>

static bool write_within(void *self, const char *bytes, size_t len)
{
    enum { LAST_LINE_BYTES = 1 << 20 }; /* a longer one is cut, which a reader accepts too */
    trace_limit *limit = self;
    if (limit->is_reached)
        return false;
    const char *newline = len + LAST_LINE_BYTES > limit->room ? memchr(bytes, '\n', len) : NULL;
    len = newline ? (size_t)(newline - bytes) + 1 : len;
    len = len < limit->room ? len : limit->room;
    limit->room -= len;
    if (!limit->file.write(limit->file.self, bytes, len))
        return false;
    limit->is_reached = newline || !limit->room;
    return !limit->is_reached;
}

trace_sink trace_limited_sink(trace_limit *limit)
{
    return (trace_sink){write_within, limit};
}
