/* crash_output.h - reads what a library prints when it fails: assertions, exceptions and
 * panics. */
#ifndef TRACES_TEXT_CRASH_OUTPUT_H
#define TRACES_TEXT_CRASH_OUTPUT_H
#include "sim/base/stack_trace.h"
#include "traces/trace.h"

enum { CRASH_LINE_BYTES = SIM_STACK_MESSAGE_BYTES };

bool crash_output_has_stack(const char *output);
/* Whether it quotes the lines of the engine protocol. */
bool crash_output_has_protocol(const char *output);
/* Copies the line that says what went wrong. False: there is none. */
bool crash_output_message(const char *output, char message[CRASH_LINE_BYTES]);
/* The same without the node and the call, which a binding puts before it. */
bool crash_output_headline(const char *output, char message[CRASH_LINE_BYTES]);
/* As crash_output_message(), for the note of trace_engine_failure(). */
bool trace_crash_message(const trace *t, const trace_event *note,
                         char message[CRASH_LINE_BYTES]);
/* Appends what the library printed in the call that failed, from the beginning of the panic or
 * exception on, and then the last event of that call.  False: it printed nothing. */
bool trace_crash_excerpt(const trace *t, const trace_event *note, sim_text *out);

/* Appends the paragraph "The crash" of a short report: the message, and the innermost frames of
 * the library and its adapter.  False: the output has no message, so all of it must be shown.
 */
bool crash_summary_print(const char *output, bool colour, sim_text *out);

#endif
