/* program_stack.h - reads the stack that a program has printed when it crashed. */
#ifndef SIM_ENGINES_OUTSIDE_PROGRAM_STACK_H
#define SIM_ENGINES_OUTSIDE_PROGRAM_STACK_H
#include <stdbool.h>

/* Whether the text has a stack of Go, Java, Python or Rust that begins in the binding, and
 * whose other frames are all in one source file, apart from those of Java's runtime.  The
 * binding calls only the adapter, so that file is the adapter's. */
bool outside_stack_stays_in_adapter(const char *text);

#endif
