/* merge.h - what several servers have written down, each for itself, becomes one recording
 * (docs/reference/recordings.md):
 *
 *     merge_result r;
 *     if (!trace_merge(files, 3, sink, &r))
 *         printf("%s:%" PRIu64 ": %s\n", files[r.file].path, r.error.line, r.error.text);
 *
 * Always true: each server's events keep their order, and a message is sent before it arrives,
 * whatever the clocks say.  What comes out is a trace that trace_read() takes. */
#ifndef TRACES_MERGE_H
#define TRACES_MERGE_H
#include "traces/trace.h"

typedef struct merge_file { /* several of one server: in their order */
    const char *path, *bytes;
    size_t len;
} merge_file;

typedef struct merge_result {
    uint32_t servers;
    uint64_t events;
    uint64_t lost, doubled; /* messages that never arrived, or came once more */
    uint64_t cut;           /* lines that a crash left half written */
    uint64_t unsent;        /* arrivals of messages that nobody has recorded as sent */
    uint32_t file;          /* of the error */
    trace_error error;      /* when it is false */
    uint32_t warning_file;
    trace_error warning;  /* as in a trace */
    volatile int percent; /* of the work, while it goes on */
} merge_result;

[[nodiscard]] bool trace_merge(const merge_file *files, uint32_t n, trace_sink out,
                               merge_result *result);

#endif
