/* library_log.h - keeps what a hosted library prints and reports in a run, within limits, and
 * adds it to the run's trace.
 *
 *     trace_library_log *log = trace_library_log_new(file);
 *     config.library_observer = trace_library_log_observer(log);   also
 * trace_library_log_clock() writer = trace_writer_new(trace_library_log_sink(log), …); …
 *     trace_library_log_finish(log, recorded);                     after the writer's last
 * flush
 *
 * The text of a call arrives after the call's event has been written, so the sink holds the
 * last lines back.  A run keeps its first TRACE_LIBRARY_RUN_BYTES, and also the text of its
 * last events, where a failure is.  Every gap is marked. */
#ifndef TRACES_IO_LIBRARY_LOG_H
#define TRACES_IO_LIBRARY_LOG_H
#include "sim/sim.h"
#include "traces/io/text_filter.h"
#include "traces/trace.h"

enum {
    TRACE_LIBRARY_EVENT_BYTES = 8
                                << 10, /* of longer text, the beginning and the end are kept */
    TRACE_LIBRARY_RUN_BYTES = 4 << 20,
    TRACE_LIBRARY_LAST_EVENTS = 1024,
    TRACE_LIBRARY_LAST_BYTES = 1 << 20,
};

typedef struct trace_library_log trace_library_log;

/* file: gets the lines of the trace with the text added; or zero. */
trace_library_log *trace_library_log_new(trace_sink file);
/* From now on, all text passes this filter, unless it is zero. */
void trace_library_log_filter(trace_library_log *log, trace_text_filter filter);
sim_library_observer trace_library_log_observer(trace_library_log *log);
/* Tells the log how far the run is.  It must be attached to the same cluster. */
sim_observer trace_library_log_clock(trace_library_log *log);
trace_sink trace_library_log_sink(trace_library_log *log);
/* Writes the remaining lines, and adds the text to `recorded`, which has all events or is NULL.
 * False: the file has failed. */
[[nodiscard]] bool trace_library_log_finish(trace_library_log *log, trace *recorded);
void trace_library_log_free(trace_library_log *log); /* NULL is fine */

#endif
