/* pane.h - a part of the debugger's screen as lines of text, and panes side by side.
 *
 *     pane left = pane_new(v, 40), right = pane_new(v, 30);
 *     pane_add(&left, 0, INK_BOLD, "Script");
 *     pane_put_beside(&whole, &left, &right, 10);
 *
 * Every line has exactly the pane's width, so nothing that a user has written can shift a
 * neighbor.  All memory belongs to the frame. */
#ifndef TOOLS_REPLAY_SCREEN_PANE_H
#define TOOLS_REPLAY_SCREEN_PANE_H
#include "sim/base/arena.h"
#include "traces/trace.h"

/* None of them is yellow, which is hard to read on a light terminal. */
#define INK_PLAIN   "\033[0m"
#define INK_BOLD    "\033[1m"
#define INK_DIM     "\033[2m"
#define INK_INVERSE "\033[7m"
#define INK_RED     "\033[31m"
#define INK_GREEN   "\033[32m"
#define INK_MAGENTA "\033[35m"
#define INK_CYAN    "\033[36m"
#define INK_ALARM   "\033[1;31m"

typedef struct frame { /* what all panes of one picture share */
    sim_arena arena;
    bool ascii;
    const trace_header *hidden_bugs; /* NULL: their names are shown */
} frame;

typedef struct pane_target { /* a click here goes to an event */
    int row, left, right;
    uint64_t seq;
    uint64_t last_seq; /* if not 0, the columns stand for all events up to this one */
} pane_target;

typedef struct pane {
    frame *f;
    int width;
    const char **lines;
    int n, capacity;
    pane_target *targets;
    int targets_n, targets_capacity;
} pane;

/* The text as it may be shown: without control characters other than newlines and our inks,
 * without the names of hidden bugs, and in ASCII if the terminal needs that.  It must come
 * before a text is measured or cut, or the beginning of a bug's name would remain. */
const char *frame_clean(frame *f, const char *text);
/* A clean text of exactly this width: padded, or cut with a mark. */
const char *frame_fit(frame *f, const char *clean, int width);
int frame_width(const char *clean);
const char *frame_format(frame *f, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static inline pane pane_new(frame *f, int width)
{
    return (pane){.f = f, .width = width > 1 ? width : 1};
}
/* One line, which is cleaned and fitted.  A click on it goes to event `seq`, unless that is 0.
 */
void pane_add(pane *p, uint64_t seq, const char *ink, const char *text);
/* "Queue (2) ────────", with a dim remark before the rule. */
void pane_add_heading(pane *p, const char *ink, const char *title, const char *remark);
/* Each line of the text in as many lines as it needs, or at most `lines_max` if that is not 0.
 */
void pane_add_wrapped(pane *p, const char *ink, const char *text, int lines_max);
void pane_add_target(pane *p, pane_target target);
/* Keeps at most so many lines.  The last one then counts the others, and adds the advice. */
void pane_shorten(pane *p, int lines, const char *advice);
/* The same with only a mark at the end of the last line. */
void pane_cut(pane *p, int lines);
void pane_fill(pane *p, int lines);

void pane_put_below(pane *whole, const pane *part);
/* Two blanks part them.  The result has as many lines as the longer one. */
pane pane_beside(const pane *left, const pane *right);

#endif
