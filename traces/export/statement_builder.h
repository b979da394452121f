/* statement_builder.h - what the files that make statements (statements.h) share.
 *
 *     statements.c          a section: its order, its loops and its frames
 *     statement_builder.c   the text of the next statement, and its lifelines
 *     statement_rows.c      the arrows, notes and bands of one row
 *     statement_summary.c   the rows of a summary
 *     statement_joins.c     joins statements that say the same
 *     statement_pages.c     breaks them into pages */
#ifndef TRACES_EXPORT_STATEMENT_BUILDER_H
#define TRACES_EXPORT_STATEMENT_BUILDER_H
#include "traces/export/statements.h"

enum {
    NOTE_COLUMNS = 26, /* for pieces that share a line; one piece may have a few more */
    LANE_COLUMNS = 22,
};

typedef struct builder {
    excerpt *s;
    statement_limits limits;
    statements *out;
    node_state now[SIM_NODES_MAX]; /* by column */
    uint64_t unserved;             /* as in a moment */
    const trace_outage *outage;    /* the same */
    const char *frame;
    bool is_disturbed; /* as in a statement */
    const server_cuts *cuts;
    uint64_t drawn_us;      /* the end of the latest row that has a statement */
    bool follows_gap;       /* the row that is being added does */
    uint64_t folded_us;     /* the end of the latest fold */
    uint64_t divided;       /* a seq: of the latest row with a `fault`, or a fold's end */
    uint64_t counted_until; /* a seq; earlier pages count the hidden messages before it */
    uint64_t stated_ms;     /* the latest time in a summary */
    sim_text text;          /* of the next statement */
} builder;

static inline bool builder_is_unwrapped(const builder *b)
{
    return b->limits.band_columns == STATEMENT_UNWRAPPED;
}

/* ---- statement_builder.c ---- */

const char *builder_filtered(excerpt *s, const char *text);
/* Without lines, a comma parts what a node has done. */
void builder_begin_line(builder *b);
/* "leader T2, elected by n1 n2". The second piece follows a blank if the first is `named`, as a
 * message or a role is. A piece that would follow a comma begins a new line if it does not fit
 * `columns`. */
void builder_put_pieces(builder *b, const pieces *p, bool named, size_t columns);
/* The whole sentences that fit the paragraph's lines, or else the beginning of the first. */
const char *builder_few_lines(builder *b, const paragraph *p);
/* Gives it the text that was collected. */
void builder_add(builder *b, statement made, size_t columns);
lifelines builder_lifelines(const builder *b);
void builder_add_remark(builder *b, const char *text, bool is_footnote);
const node_state *builder_copy_logs(builder *b);
/* The words for the frame around these cuts, or NULL without any. */
const char *builder_frame_of(builder *b, const server_cuts *cuts);
/* Moves the last statement before the one at `place`. */
void statements_move_last(statements *all, size_t place);

/* ---- statement_rows.c ---- */

/* Returns the position after the row that begins at `first`. */
size_t builder_add_row(builder *b, const moment_list *all, size_t first);
void builder_add_band(builder *b, const moment *m);

/* ---- statement_summary.c ---- */

void builder_add_summary(builder *b);

/* ---- statement_pages.c ---- */

void builder_add_pages(builder *b);
/* Ends a page with the count of its hidden messages.  Returns whether there is one. */
bool builder_add_count(builder *b, uint64_t end);

#endif
