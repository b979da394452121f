/* reading.h - reads a trace piece by piece, so that its file need not be in memory.
 *
 *     trace_reader *reader = trace_reader_new(NULL, NULL, &error);
 *     while (next_lines(&lines) && trace_reader_feed(reader, lines.at, lines.len))
 *         continue;
 *     trace *t = trace_reader_finish(reader); */
#ifndef TRACES_IO_READING_H
#define TRACES_IO_READING_H
#include "traces/trace.h"

typedef struct trace_reader trace_reader;
/* The record is valid during the call. */
typedef void trace_visitor(void *self, const trace *t, const trace_record *record);

/* With a visitor, events go to it and the trace keeps none of them. */
trace_reader *trace_reader_new(trace_visitor *visit, void *self, trace_error *error);
/* Takes whole lines of UTF-8. False: it needs no more, because trace_reader_finish() will fail.
 */
bool trace_reader_feed(trace_reader *p, const char *bytes, size_t len);
/* Frees the reader and returns a TRACE_TYPED trace, or NULL if it was refused. */
[[nodiscard]] trace *trace_reader_finish(trace_reader *p);

/* The reverse: writes a run that is in memory as the file that gives it back.  It must not be a
 * recording, because reading has filled in what that leaves open. */
[[nodiscard]] bool trace_write_run(const trace *t, trace_sink sink);

#endif
