/* layout.h - a section with all its places: rows, labels and arrows, in tenths of a pixel.
 *
 * Heights are known when all labels have their lines; a page is a window on the rows. */
#ifndef TRACES_PICTURE_LAYOUT_H
#define TRACES_PICTURE_LAYOUT_H
#include "traces/picture/diagram.h"
#include <string.h>

enum {
    MARGIN = 158 * PX,       /* at the left: time and script */
    FIGURE_MARGIN = 74 * PX, /* only the time */
    TIMELESS_MARGIN = 12 * PX, /* of a figure with `hide time` */
    EDGE = 6 * PX,           /* at the right */
    LINE = 13 * PX,          /* a line of text */
    BESIDE = 9 * PX,         /* from a lifeline without a ribbon to its words */
    LOGS = 32 * PX,          /* the height of the row of logs */
    PAGE_HEIGHT_MAX = 1250 * PX,
    BAND_PADDING = 12 * PX,
    LOSS_ASIDE = 16 * PX,  /* from a lifeline to the cross of a message that did not reach it */
    BORDER_INSET = 3 * PX, /* from the middle of a lane to the border of a group */
    RIBBON = 15 * PX,      /* from a lifeline to the far edge of the ribbon of a partial cut */
};

typedef struct label { /* one line of words beside a lifeline */
    struct label *next;
    int32_t side;              /* -1 left, 1 right; 0: the script's */
    int32_t line;              /* of its row */
    const trace_event *script; /* of a line of the script */
    const piece *at;
    uint32_t n;
} label;

typedef struct arrow {
    const message *x;
    moment *m;        /* where it ends */
    int32_t from, to; /* rows; from -1: it comes from an earlier picture */
    int32_t x0, x1;
    bool led;                                 /* as in a moment */
    struct arrow *next_leaving, *next_coming; /* of the same row */
} arrow;

typedef struct occupied { /* by words or a symbol, which arrows avoid */
    struct occupied *next;
    int32_t left, right, top, bottom; /* top and bottom: within the row */
} occupied;

typedef struct crossing { /* an arrow runs through a row */
    struct crossing *next;
    const arrow *a;
} crossing;

typedef struct layout_row {
    int32_t top, height;
    int32_t above, lead; /* the space above it, after another row and at the top of a page */
    int32_t reminder;    /* the upper part of `above`, where the signs of cuts are repeated */
    int32_t script_lines;
    int32_t script_above; /* further lines, which stand in the space above it */
    uint64_t at_us, before_us;
    const server_cuts *cuts; /* in force after it */
    moment *moments, *moments_last;
    arrow *leaving, *coming;
    occupied *places;
    crossing *crossings;
    int32_t through;    /* how many arrows pass between it and the row before */
    int32_t replies;    /* among those */
    int32_t room;       /* for the rows of a page that begins with it; 0: not known yet */
    uint64_t first_seq; /* the lowest of this row and all below it */
} layout_row;

typedef struct layout {
    excerpt *s;
    int32_t width, margin;
    int32_t right;              /* where the lanes end */
    bool packed;                /* a summary that only just fits its slide */
    bool compact;               /* for a slide or paper: one size of text, and no margin */
    bool cards;                 /* labels stand on their lifelines, not beside them */
    bool flat_heads;            /* a role stands beside its node's name, not below it */
    int32_t x[SIM_NODES_MAX];   /* of the lifelines */
    int32_t lane;               /* from one to the next; a lane with a border can be wider */
    int32_t beside;             /* from a lifeline to its words */
    bool has_ribbons;           /* the section has a partial cut */
    bool small;                 /* narrow columns have smaller letters */
    int32_t count_height;       /* kept free for the count of hidden messages */
    layout_row *rows;
    int32_t rows_n;
} layout;

static inline bool layout_is_slide(const layout *l)
{
    return l->s->options.medium == TRACE_PICTURE_SLIDE;
}

static inline const server_cuts *layout_cuts_before(const layout *l, int32_t row)
{
    return row ? l->rows[row - 1].cuts : l->s->cuts;
}

/* Such a band only remarks on the messages that pass it, so it must not cover their arrows. */
static inline bool band_is_remark(const layout *l, const moment *m)
{
    return m->kind == MOMENT_NOTE || (m->kind == MOMENT_SETTING && l->s->is_figure) ||
           moment_explains_passed_violation(l->s, m);
}

/* Whether its arrow begins at a ring on its sender's lifeline; see load_arrows.h. */
static inline bool arrow_is_resumed(const excerpt *s, const message *x)
{
    const int32_t from = message_from_column(s, x);
    return excerpt_is_loaded(s) && !x->from && !x->forged && from >= 0 &&
           from != message_to_column(s, x);
}

void layout_make(layout *l, excerpt *s); /* lives in the excerpt's arena */
int32_t layout_stub(const layout *l); /* how long an arrow is of which one end is not shown */
/* Ends a page between the rows to - 1 and `to`. Messages that leave the page get their whole
 * label where they arrive, and except on a slide their sender's name. That can make those rows
 * higher. */
void layout_break(layout *l, int32_t from, int32_t to);
/* Sets the top of each row, after the last break. */
void layout_stack(layout *l);

/* Each gives all moments of the row their labels, and the row its `places` and its height. */
void beside_place(layout *l, layout_row *r);
void cards_place(layout *l, layout_row *r);

static inline void layout_occupy(layout *l, layout_row *r, occupied place)
{
    occupied *kept = sim_arena_take(&l->s->arena, sizeof *kept);
    *kept = place;
    kept->next = r->places;
    r->places = kept;
    r->height = length_max(r->height, place.bottom);
}

/* The lines of its row that a moment takes on its lifeline: the rings of facts, or a cross. */
static inline int32_t moment_symbols(const moment *m)
{
    const uint32_t facts = m->marks & ~(uint32_t)MARK_LOSS;
    return facts ? (int32_t)sim_count(facts)
                 : m->gives_up || (m->kind == MOMENT_NODE && m->after.down);
}

static inline label *layout_add_label(layout *l, moment *m, int32_t side, int32_t line,
                                      const piece *at, uint32_t n)
{
    label *made = sim_arena_take(&l->s->arena, sizeof *made), **end = &m->labels;
    piece *kept = sim_arena_take(&l->s->arena, n * sizeof *kept);
    memcpy(kept, at, n * sizeof *kept);
    *made = (label){.side = side, .line = line, .at = kept, .n = n};
    while (*end)
        end = &(*end)->next;
    return *end = made;
}

#endif
