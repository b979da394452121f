/* output.h - collects what an engine prints, and keeps only its end.
 *
 * The output passes through a pipe, so memory stays bounded however much the engine writes.  In
 * return, the owner must call outside_output_read() whenever it waits for the engine. */
#ifndef SIM_ENGINES_OUTSIDE_OUTPUT_H
#define SIM_ENGINES_OUTSIDE_OUTPUT_H
#include "sim/base/text.h"

enum { OUTSIDE_OUTPUT_BYTES = 1 << 20 };

typedef struct outside_output {
    int pipe;         /* to poll; -1 after all writers have closed it */
    sim_text kept;    /* at least the last OUTSIDE_OUTPUT_BYTES, and about twice that at most */
    uint64_t dropped; /* bytes before those */
    uint64_t copied;  /* by outside_output_copy_new(), counted like `dropped` */
} outside_output;

/* Returns the descriptor to which the engine writes, which the caller closes; or -1. */
[[nodiscard]] int outside_output_open(outside_output *output);
/* Reads what has arrived, without waiting. */
void outside_output_read(outside_output *output);
/* Moves the last OUTSIDE_OUTPUT_BYTES to `out`, after a line that counts the bytes before. */
void outside_output_take(outside_output *output, sim_text *out);
/* The same for the bytes that came since this was last called.  They stay for a later take. */
void outside_output_copy_new(outside_output *output, sim_text *out);
void outside_output_close(outside_output *output);

#endif
