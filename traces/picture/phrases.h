/* phrases.h - all that a picture says of one moment, and how that is broken into lines.
 *
 * A phrase begins a new line: "granted T2", "leader T2 elected by n1 n2", "commits 3". beside.c
 * and cards.c try each phrase in several widths before they choose its place. */
#ifndef TRACES_PICTURE_PHRASES_H
#define TRACES_PICTURE_PHRASES_H
#include "traces/picture/layout.h"

typedef struct phrase {
    struct phrase *next;
    const piece *at;
    uint32_t n;
    bool is_message; /* that the moment received; it is the first phrase */
} phrase;

/* In the excerpt's arena. NULL: there is nothing to say. Sets m->broadcasts, so a sender must
 * be asked before its receivers. */
const phrase *phrases_of(layout *l, moment *m);

/* What makes one layout worse than another. */
enum {
    COST_LINE = 10,
    COST_BREAK = 6,  /* within a piece */
    COST_CUT = 1000, /* a word is broken, or something is left out */
};

typedef struct wrapped {
    pieces all;
    uint32_t ends[PIECES_MAX]; /* where each line ends */
    uint32_t line_starts;      /* a bit for each piece that must begin a line */
    int32_t lines, width, penalty;
} wrapped;

/* No line becomes wider than `room`. */
void phrase_wrap(layout *l, const phrase *p, int32_t room, wrapped *out);
/* Adds its lines to the moment's labels, from line `first` on. */
void wrapped_add(layout *l, moment *m, const wrapped *text, int32_t side, int32_t first);

#endif
