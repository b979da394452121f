/* unified_diff.h - the difference of two texts by lines, in the format of `diff -u`. */
#ifndef TOOLS_IO_UNIFIED_DIFF_H
#define TOOLS_IO_UNIFIED_DIFF_H
#include "sim/base/text.h"

typedef struct diff_side {
    const char *name;
    const char *text; /* its last line need not end with a newline */
} diff_side;

/* Returns whether the lines differ, and then appends the difference.  It is a shortest one,
 * unless a text has thousands of lines. */
bool unified_diff(diff_side a, diff_side b, bool colour, sim_text *out);

#endif
