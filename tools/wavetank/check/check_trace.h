/* check_trace.h - `wavetank check` for one trace or recording. */
#ifndef TOOLS_CHECK_CHECK_TRACE_H
#define TOOLS_CHECK_CHECK_TRACE_H
#include <stdbool.h>

/* Prints the verdict and what was not judged. Returns the exit code. */
int check_trace(const char *path, bool quiet);

#endif
