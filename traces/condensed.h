/* condensed.h - a section of a run as a table: for each node its role, what it did, and what
 * changed, in a shorthand whose legend is the table that the code itself reads.
 *
 *     trace_condensed c;
 *     trace_condense(m, first, last, &c);          // m: a model of the trace
 *     for (uint32_t i = 0; i < c.rows_n; i++)
 *         ...c.rows[i].cells[node].operation...
 *     trace_condensed_free(&c);
 *
 * A cell is what one node did at once: a message came, a vote was given, answers left.  What
 * stands in one row happened at the same time, and none of it caused another part of it. */
#ifndef TRACES_CONDENSED_H
#define TRACES_CONDENSED_H
#include "traces/trace.h"

typedef enum trace_short_group {
    TRACE_SHORT_ROLE,
    TRACE_SHORT_MESSAGE,
    TRACE_SHORT_OPERATION,
    TRACE_SHORT_CHANGE,
    TRACE_SHORT_GROUPS
} trace_short_group;

typedef struct trace_short {
    trace_short_group group;
    const char *name;  /* as traces have it */
    const char *mark;  /* as the table has it; "{}" is where what belongs to it stands */
    const char *words; /* what it means */
} trace_short;

extern const trace_short trace_shorts[]; /* by group; ends with a NULL name */

typedef struct trace_condensed_cell { /* all NULL: the node did nothing */
    const char *role, *operation, *delta;
} trace_condensed_cell;

typedef struct trace_condensed_row {
    const char *script;  /* the commands that led to it, a line each; "" when it goes on */
    const char *failure; /* a failed expectation or a violation; else NULL */
    uint64_t at_us;
    trace_condensed_cell *cells; /* one for each node of the header */
    const char *repeats;         /* the label of a cycle, in place of its cells; else NULL */
} trace_condensed_row;

typedef struct trace_condensed {
    trace_condensed_row *rows;
    uint32_t rows_n;
    sim_set nodes;     /* that have a cell */
    uint32_t idle;     /* cells that were left out, since nothing changed in them */
    uint32_t left_out; /* cells after the last row that there is room for */
    sim_arena arena;
} trace_condensed;

enum {
    TRACE_CONDENSED_CELLS = 60, /* with more, repeats are left out, and then idle cells */
    TRACE_CONDENSED_ROWS = 100, /* at most */
};

/* The events first..last.  m stands before the first one, or earlier, and then at the last. */
void trace_condense(trace_model *m, uint64_t first, uint64_t last, trace_condensed *out);
void trace_condensed_free(trace_condensed *c);
/* "n1 n3", or "n2…n32 n40" where many stand side by side. */
void trace_condensed_nodes(const trace_header *h, sim_set nodes, sim_text *out);

#endif
