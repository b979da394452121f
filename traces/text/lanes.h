/* lanes.h - paints the lifelines of one row of a sequence diagram in characters.
 *
 *      ●────────>┃    ░    │         │  put x 1
 *      │         ●────────×│────────×│  AppendEntries lost: cut
 *
 * The text diagram and the debugger's screen both use it.  Words stand right of the lifelines
 * and never between them, so no text can move one.  The caller adds those words.
 *
 * All sets here have lifelines, counted from 1 at the left. */
#ifndef TRACES_TEXT_LANES_H
#define TRACES_TEXT_LANES_H
#include "sim/base/text.h"
#include "sim/types.h"

typedef struct lanes {
    const char *names[SIM_NODES_MAX]; /* plain text; see cells_plain() */
    int32_t n;
    bool ascii;
    /* lanes_arrange() sets these. */
    int32_t x[SIM_NODES_MAX];
    int32_t width; /* of every row */
} lanes;

typedef struct lifelines { /* how they look in one row */
    sim_set leaders, candidates, paused, down;
    sim_set walls; /* a partition runs to the right of these */
} lifelines;

typedef enum lanes_rule { LANES_NO_RULE, LANES_CUT, LANES_BAND } lanes_rule;

typedef struct lanes_row {
    lanes_rule rule; /* it covers all lifelines */
    sim_set acts;
    sim_id sender;
    sim_set arrives, lost, waits; /* the receivers, by what becomes of their message */
    bool is_reply;
} lanes_row;

typedef enum lanes_ink {
    LANES_INK_PLAIN,
    LANES_INK_FAINT,
    LANES_INK_LEADER,
    LANES_INK_CANDIDATE,
    LANES_INK_PAUSED,
    LANES_INK_TROUBLE,
    LANES_INK_COUNT
} lanes_ink;

/* Spreads the lifelines over a line of `columns`, and leaves room for words.  If very many
 * lifelines do not fit, `width` says how much they take. */
void lanes_arrange(lanes *l, int32_t columns);
/* Appends whole lines.  That is one, unless names are wider than their lanes and take turns. */
void lanes_put_names(const lanes *l, sim_text *out);
/* Appends l->width cells.  `inks` is NULL, or has an escape sequence for each lanes_ink.
 * Returns the signs that it has used, for lanes_legend(). */
uint32_t lanes_paint(const lanes *l, const lifelines *state, const lanes_row *row,
                     const char *const *inks, sim_text *out);

/* The dot beside a row that led to the failure. */
const char *lanes_cause_sign(const lanes *l);
/* Appends a line such as "┃ leader" for each of these signs that needs an explanation. */
void lanes_legend(const lanes *l, uint32_t signs, sim_text *out);

#endif
