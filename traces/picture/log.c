/* log.c - a log as a row of boxes: each entry has its term, by number and by colour; what is
 * committed is in full colour and underlined; a dark corner marks a configuration, and "≤21" is
 * a snapshot of all up to there. */
#include "traces/picture/page.h"
#include <string.h>

enum {
    HEIGHT = 13 * PX,
    BOX_MIN = 8 * PX,
    BOX_MAX = 16 * PX,
    BETWEEN = 2 * PX, /* a snapshot and the entries behind it */
    DOTS = 12 * PX,
    WIDE = 11 * PX,    /* a box for letters of the usual size */
    OF_MANY = 12 * PX, /* where not all have room anyway */
    CORNER = 5 * PX,
    EVIDENCE_DEPTH = 1000, /* entries from the end of a log in which evidence is sought */
};

static int32_t tiny_px(const layout *l)
{
    return l->compact ? 10 : 8;
}

static bool is_evidence(const layout *l, uint64_t index)
{
    return index == l->s->focus.evidence[0] || index == l->s->focus.evidence[1];
}

static uint32_t draw_evidence(sim_text *o, int32_t x, int32_t y, int32_t width)
{
    svg_rect(o, "proof", x - 5, y - 3 * PX, width + PX, HEIGHT + 3 * PX, PX);
    return LOG_SHOWS_EVIDENCE;
}

static const char *colour_of(sim_arena *a, uint64_t term, const char *more)
{
    return words_join(a, "e t", words_number(a, term % 8), more, NULL);
}

static const char *upto_words(sim_arena *a, const node_state *n)
{
    return words_join(a, "≤", words_number(a, n->snapshot.index), NULL);
}

static void draw_snapshot(sim_text *o, const layout *l, const node_state *n, int32_t x,
                          int32_t y, int32_t width)
{
    sim_arena *a = &l->s->arena;
    const char *upto = upto_words(a, n), *term = words_number(a, n->snapshot.term);
    sim_text_put(o, "<g>");
    svg_title(o, words_join(a, "snapshot, ", upto, "@", term, NULL));
    svg_rect(o, colour_of(a, n->snapshot.term, NULL), x, y, width, HEIGHT, 0);
    svg_line(o, "ln", x, y + 3 * PX, x + width, y + 3 * PX);
    svg_text(o, l->compact ? "" : "u", x + width / 2, y + 11 * PX, SVG_MIDDLE, upto);
    sim_text_put(o, "</g>");
}

static bool is_config(const log_link *e)
{
    return strncmp(e->kind_and_text, "config", strlen("config")) == 0;
}

static void draw_entry(sim_text *o, const layout *l, const log_link *e, bool committed,
                       int32_t x, int32_t y, int32_t width)
{
    sim_arena *a = &l->s->arena;
    const char *term = words_number(a, e->at.term), *index = words_number(a, e->at.index);
    sim_text_put(o, "<g>");
    svg_title(o, words_join(a, index, "@", term, " ", e->kind_and_text, NULL));
    svg_rect(o, colour_of(a, e->at.term, committed ? NULL : " un"), x, y, width - PX, HEIGHT,
             0);
    if (is_config(e))
        svg_corner(o, "d", x, y, CORNER);
    const bool fits = width > WIDE && words_width(term, 10, true) < width;
    svg_text(o,
             fits         ? "w"
             : l->compact ? ""
                          : "u",
             x + (width - PX) / 2, y + 10 * PX, SVG_MIDDLE, term);
    sim_text_put(o, "</g>");
}

/* Its last entries, as many as have room. */
typedef struct shown {
    const log_link *at[LOG_SHOWN_MAX]; /* newest first */
    int32_t n, width;                  /* width: of a box */
    bool dots;                         /* there are more */
    bool later; /* newer entries are left out, so that the evidence is visible */
} shown;

static shown find_shown(const layout *l, const node_state *n, int32_t room)
{
    sim_arena *a = &l->s->arena;
    shown s = {0};
    const uint64_t upto = n->snapshot.index;
    const uint64_t all = n->log && n->log->at.index > upto ? n->log->at.index - upto : 0;
    if (!all)
        return s;
    const int32_t least =
        words_width(words_number(a, n->log->at.term), tiny_px(l), false) + 3 * PX;
    s.width = room / (int32_t)(all < LOG_SHOWN_MAX ? all : LOG_SHOWN_MAX);
    s.width = s.width > BOX_MAX ? BOX_MAX : s.width < BOX_MIN ? BOX_MIN : s.width;
    s.width = s.width < least ? least : s.width;
    s.dots = all > LOG_SHOWN_MAX || (int32_t)all * s.width > room;
    s.width = s.dots && s.width < OF_MANY ? OF_MANY : s.width;
    const int32_t most = (room - (s.dots ? DOTS : 0)) / s.width;
    const log_link *newest = n->log;
    for (const log_link *e = newest;
         e && e->at.index > upto && n->log->at.index - e->at.index < EVIDENCE_DEPTH && most > 1;
         e = e->before) {
        if (!is_evidence(l, e->at.index))
            continue;
        s.later = n->log->at.index - e->at.index >= (uint64_t)length_min(most, LOG_SHOWN_MAX);
        newest = s.later ? e : newest;
        break;
    }
    for (const log_link *e = newest;
         e && e->at.index > upto && s.n < most - s.later && s.n < LOG_SHOWN_MAX; e = e->before)
        s.at[s.n++] = e;
    s.dots = (uint64_t)s.n < newest->at.index - upto;
    return s;
}

/* The index below the first entry, and below the last one if both have room. */
static void draw_indexes(sim_text *o, const layout *l, const shown *s, int32_t x, int32_t y)
{
    sim_arena *a = &l->s->arena;
    const char *first = words_number(a, s->at[s->n - 1]->at.index);
    const char *last = words_number(a, s->at[0]->at.index);
    const int32_t run = s->n * s->width - PX, below = y + (16 + tiny_px(l)) * PX;
    const int32_t wide =
        words_width(first, tiny_px(l), false) + words_width(last, tiny_px(l), false);
    if (s->n < 3 || wide + 4 * PX > run) {
        svg_text(o, l->compact ? "d" : "u d", x + s->width / 2, below, SVG_MIDDLE, first);
        return;
    }
    svg_text(o, l->compact ? "d" : "u d", x + PX, below, SVG_START, first);
    svg_text(o, l->compact ? "d" : "u d", x + run - PX, below, SVG_END, last);
}

uint32_t log_draw(sim_text *o, const layout *l, const node_state *n, int32_t x, int32_t y)
{
    const int32_t room = l->lane - (l->compact ? 4 : 12) * PX;
    sim_arena *a = &l->s->arena;
    const bool upto = n->snapshot.index > 0;
    const int32_t snapshot =
        upto ? words_width(upto_words(a, n), tiny_px(l), false) + 4 * PX : 0;
    const int32_t before = upto ? snapshot + BETWEEN : 0;
    const shown s = find_shown(l, n, room - before);
    uint32_t shows = upto || s.n ? LOG_SHOWS_ENTRIES : 0;
    if (n->outside && !n->log && !upto)
        svg_text(o, "d", x, y + 10 * PX, SVG_MIDDLE, room > 76 * PX ? "not a member" : "–");
    const int32_t left = x - (before + (s.dots + s.later) * DOTS + s.n * s.width) / 2;
    int32_t at = left + before, committed = left + snapshot;
    if (upto)
        draw_snapshot(o, l, n, left, y, snapshot);
    for (int i = 0; i < 2 && !(shows & LOG_SHOWS_EVIDENCE); i++) {
        if (l->s->focus.evidence[i] - 1 < n->snapshot.index)
            shows |= draw_evidence(o, left, y, snapshot);
    }
    if (s.dots)
        svg_text(o, "d", at, y + 10 * PX, SVG_START, "…");
    at += s.dots ? DOTS : 0;
    if (s.n)
        draw_indexes(o, l, &s, at, y);
    for (int32_t i = s.n; i > 0; i--, at += s.width) {
        const bool is_committed = s.at[i - 1]->at.index <= n->commit;
        draw_entry(o, l, s.at[i - 1], is_committed, at, y, s.width);
        shows |= is_config(s.at[i - 1]) ? LOG_SHOWS_CONFIG : 0;
        if (is_evidence(l, s.at[i - 1]->at.index))
            shows |= draw_evidence(o, at, y, s.width - PX);
        committed = is_committed ? at + s.width - PX : committed;
    }
    if (committed > left)
        svg_line(o, "act", left, y + 15 * PX, committed, y + 15 * PX);
    if (s.later)
        svg_text(o, "d", at + PX, y + 10 * PX, SVG_START, "…");
    return shows;
}
