/* library_text.h - shows what a hosted library printed and reported (trace_library_text). */
#ifndef TRACES_TEXT_LIBRARY_TEXT_H
#define TRACES_TEXT_LIBRARY_TEXT_H
#include "traces/trace.h"

enum { TRACE_ALL_LINES = INT32_MAX };

/* Appends the event's lines behind `margin`: output after "| ", then reports after "= ".  Of
 * more than lines_max lines of either, the first and the last are shown. */
void trace_library_lines(const trace_event *e, const char *margin, uint32_t lines_max,
                         sim_text *out);
/* Appends a heading, and the events of the failure's guilty steps with their lines.  If no
 * steps are known, as after a crash, these are the last events that have output.  Appends
 * nothing if there are no lines.  failure: NULL for the event of trace_failing_seq().
 * shown: NULL, or text that the reader has just seen.  Output that it contains, such as the
 * stack of a crash, is shortened to its first and last line. */
void trace_guilty_output(const trace *t, const trace_event *failure, const char *shown,
                         bool colour, sim_text *out);
/* The same for a short report: a few lines of the marked steps, or else of the failing step. */
void trace_guilty_output_short(const trace *t, const trace_event *failure, const char *shown,
                               bool colour, sim_text *out);
/* An event of the step that has given the first failed line its actual value, or that has taken
 * or refused its request.  0: there is none, as when the line waits for a step. */
uint64_t trace_failing_step(const trace *t);
/* Appends a heading and a few lines of that step, if it has any. */
void trace_failing_output(const trace *t, bool colour, sim_text *out);

#endif
