/* line_library.h - a shared library that speaks the engine protocol through one function.
 *
 * A worker of `run`, `fuzz`, `shrink` or `conformance` loads the library directly, which saves
 * the system calls.  That worker ends at any failure of the library, and the pool repeats the
 * task with a separate process, which then reports the failure.  That is a new process of this
 * program, which serves the library on its standard input and output, exactly like an engine
 * program, or else the adapter's own program (outside_process_with_library()).  All other
 * commands use such a process from the start. */
#ifndef SIM_ENGINES_OUTSIDE_LINE_LIBRARY_H
#define SIM_ENGINES_OUTSIDE_LINE_LIBRARY_H
#include <stdbool.h>
#include <stddef.h>

/* The call has no newline.  The answer may end with one, and is valid until the next call. */
typedef const char *line_function(const char *call, size_t length, size_t *answer_length);

/* The first argument with which this program starts itself to serve a library. */
#define LINE_LIBRARY_HOST "(library host)"

/* Whether the file has that function.  It is not loaded: Go's runtime does not survive fork().
 */
bool line_library_is(const char *path);
/* Serves the library until the standard input closes.  Returns the exit code. */
int line_library_serve(const char *path);

/* A worker calls this before each task.  `in_use` is set when the task calls a library
 * directly; NULL forbids that. */
void line_library_allow(volatile bool *in_use);
/* Returns the function if this task may call it directly and no other cluster has it, else
 * NULL.  line_library_release() gives it back. */
line_function *line_library_acquire(const char *path);
void line_library_release(void);
bool line_library_is_allowed(void);
/* While on, a run may call the library directly although outside_reuse() is off. */
void line_library_prefer(bool on);
bool line_library_is_preferred(void);
/* Whether this process has loaded a library. */
bool line_library_is_loaded(void);
/* Calls the function so that the pool can end a call that takes too long. */
const char *line_library_call(line_function *function, const char *call, size_t length,
                              size_t *answer_length);

/* A library that gives the same answers to the same calls takes the same course, so this checks
 * a run without the simulator.  The first function begins to keep the direct calls.  The second
 * ends that, and makes them again. */
typedef enum line_repetition {
    LINE_NOT_REPEATED, /* there were none, or too many */
    LINE_SAME,
    LINE_DIFFERENT, /* the library is left in the middle of a run */
} line_repetition;
void line_library_keep_calls(void);
line_repetition line_library_repeat_calls(void);

#endif
