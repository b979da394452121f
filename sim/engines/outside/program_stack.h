/* program_stack.h - what the stack of a program says about its crash or its hang. */
#ifndef SIM_ENGINES_OUTSIDE_PROGRAM_STACK_H
#define SIM_ENGINES_OUTSIDE_PROGRAM_STACK_H
#include "sim/base/text.h"

/* Whether the text has a stack of Go, Java, Python or Rust that begins in the binding, and
 * whose other frames are all in one source file, apart from those of the runtime.  The
 * binding calls only the adapter, so that file is the adapter's. */
bool outside_stack_stays_in_adapter(const char *text);
/* Appends a paragraph with the user's functions in the first thread of a dump that has any. */
void outside_stack_put_running(const char *dump, sim_text *out);

#endif
