/* compare.h - where two traces of the same scenario part, and what that means. */
#ifndef TOOLS_REPLAY_COMPARE_H
#define TOOLS_REPLAY_COMPARE_H
#include "traces/trace.h"

typedef struct compare_side {
    const char *name; /* "the trace", "this run" */
    const trace *trace;
} compare_side;

/* Compares the fields that the first trace has, as far as it goes if it was cut short. Between
 * versions, the digest and explanatory wording do not count. False: out explains the first
 * difference. */
bool compare_traces(const compare_side *a, const compare_side *b, bool skip_header, bool colour,
                    sim_text *out);

#endif
