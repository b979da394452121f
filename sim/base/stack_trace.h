/* stack_trace.h - the only reader of the stacks and the messages that C plug-ins, Go, Java,
 * Python and Rust print when they fail.
 *
 *     sim_stack stack;
 *     sim_stack_read(output, false, &stack);
 *     for (size_t i = stack.origin; i < stack.n; i++)
 *         if (stack.at[i].owner == SIM_FRAME_USER) ...
 *     sim_stack_free(&stack);
 */
#ifndef SIM_BASE_STACK_TRACE_H
#define SIM_BASE_STACK_TRACE_H
#include "sim/base/arena.h"

#include <stdbool.h>
#include <stdint.h>

typedef enum sim_frame_owner {
    SIM_FRAME_RUNTIME,  /* in Java and Python, that includes the standard library */
    SIM_FRAME_STANDARD, /* the standard library of Go */
    SIM_FRAME_BINDING,
    SIM_FRAME_USER, /* the library or its adapter */
} sim_frame_owner;

typedef struct sim_frame {
    const char *function; /* qualified; "" if it is not named */
    const char *file;     /* without debug information, a library and an offset */
    uint32_t line;        /* or 0 */
    uint32_t thread;
    sim_frame_owner owner;
    bool only_reports; /* as `assert` and `Panicf` do, so its callers tell bugs apart */
    const char *text;  /* one line for a report */
} sim_frame;

enum { SIM_STACK_MESSAGE_BYTES = 400 };

typedef struct sim_stack {
    sim_frame *at; /* the innermost first */
    size_t n, capacity;
    size_t origin;   /* the frames before this one have only passed the failure on */
    bool is_partial; /* some frames are missing, or have no file */
    /* The last line that says what went wrong, or "".  The functions in the stacks of Go's
     * runtime may look like that, so for `message` the first line of a Go panic counts more. */
    char last_words[SIM_STACK_MESSAGE_BYTES], message[SIM_STACK_MESSAGE_BYTES];
    const char *start; /* of the panic or exception in the text; NULL: no line names one */
    sim_arena arena;
} sim_stack;

/* Reads the stack of the thread that has failed.  With `of_hang`, the text is a dump of all
 * threads, and those are read that can keep a call from returning. */
void sim_stack_read(const char *text, bool of_hang, sim_stack *out);
void sim_stack_free(sim_stack *stack); /* frees the frames; the other members stay valid */

#endif
