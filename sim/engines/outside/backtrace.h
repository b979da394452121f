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

#endif
