/* crash_output.h - reads what a library prints when it fails: assertions, exceptions and
 * panics. */
#ifndef TRACES_CRASH_OUTPUT_H
#define TRACES_CRASH_OUTPUT_H
#include "traces/trace.h"

enum { CRASH_LINE_BYTES = 400 };

/* Copies the line at *text without its leading spaces, and moves on. False: there is none. */
bool crash_output_next_line(const char **text, char line[CRASH_LINE_BYTES], size_t *indent);
/* "at f (a.c:7)" of a plug-in, "at a.B.f(B.java:7)", or "a.f (/x/a.go:7)" of the Go binding. */
bool crash_output_is_frame(const char *line);
/* Copies the last line that says what went wrong. False: there is none. */
bool crash_output_message(const char *output, char message[CRASH_LINE_BYTES]);
/* The same for the note of trace_engine_failure(). */
bool trace_crash_message(const trace *t, const trace_event *note,
                         char message[CRASH_LINE_BYTES]);

#endif
