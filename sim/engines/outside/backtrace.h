/* backtrace.h - where a plug-in has crashed. */
#ifndef SIM_ENGINES_OUTSIDE_BACKTRACE_H
#define SIM_ENGINES_OUTSIDE_BACKTRACE_H
#include "sim/base/text.h"

/* Remembers the current stack.  A signal handler may call this once it has been called outside
 * of one. */
void outside_backtrace_capture(void);
/* Appends a line "  at FUNCTION (FILE:LINE)" for each frame of the stack that belongs to the
 * plug-in or its libraries, the innermost first.  Without debug information or addr2line, the
 * parentheses hold a library and an offset.  Appends nothing where the C library has no
 * backtrace(). */
void outside_backtrace_describe(sim_text *out);
/* Whether the plug-in's frames are all in the source file of this function of it, apart from
 * those of sim/outbox.h.  False without debug information. */
bool outside_backtrace_stays_beside(const void *function);
/* Whether the stack shows a failed assertion of sim/outbox.h. */
bool outside_backtrace_shows_outbox_assertion(void);
/* Whether the stack has a frame of the library that contains this address. */
bool outside_backtrace_enters(const void *library);
/* Whether the stack shows that this program has called abort(), or failed an assertion.  An
 * abort that the C library decides on, as for a damaged heap, does not count. */
bool outside_backtrace_shows_own_abort(void);
/* Whether the C library or a sanitizer has decided on the abort, as for a double free or an
 * overwritten stack.  A failed assertion does not count. */
bool outside_backtrace_shows_bad_memory(void);

/* For an engine that is linked into the program.  Its frames cannot be told by their file, so
 * they end before the guard's function, which stores its return address here at each call. */
void outside_backtrace_include_program(void);
extern const void *outside_backtrace_call_returns_to;

#endif
