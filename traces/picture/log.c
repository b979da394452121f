/* log.c - a log as a row of boxes: each entry has its term, by number and by colour; what is
 * committed is in full colour and underlined; a dark corner marks a configuration, and "≤21" is
 * a snapshot of all up to there. An entry that is not on disk is dashed and has a star. */
#include "traces/picture/entries.h"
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
};

static int32_t tiny_px(const layout *l)
{
    return l->compact ? 10 : 8;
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

/* "2", "2b" or "2*" */
static const char *box_words(sim_arena *a, const shown_entry *e)
{
    return words_join(a, words_number(a, e->link->at.term), e->letter, e->unwritten ? "*" : "",
                      NULL);
}

static void draw_entry(sim_text *o, const layout *l, const shown_entry *entry, int32_t x,
                       int32_t y, int32_t width)
{
    sim_arena *a = &l->s->arena;
    const log_link *e = entry->link;
    const char *words = box_words(a, entry);
    sim_text_put(o, "<g>");
    svg_title(o, words_join(a, entry_name(l->s, (named_entry){e->at, e->kind_and_text}), " ",
                            e->kind_and_text, entry->unwritten ? ", not on disk" : "", NULL));
    svg_rect(o,
             colour_of(a, entry_color(e->at.term, entry->letter),
                       entry->unwritten   ? " mem"
                       : entry->committed ? NULL
                                          : " un"),
             x, y, width - PX, HEIGHT, 0);
    if (is_config(e))
        svg_corner(o, "d", x, y, CORNER);
    const bool fits = width > WIDE && words_width(words, 10, true) < width;
    svg_text(o,
             fits         ? "w"
             : l->compact ? ""
                          : "u",
             x + (width - PX) / 2, y + 10 * PX, SVG_MIDDLE, words);
    sim_text_put(o, "</g>");
}

/* Its last entries, as many as have room. */
typedef struct shown {
    shown_log log;
    int32_t width; /* of a box */
} shown;

/* Selects the entries for boxes that are at least so wide. */
static void fit_boxes(const layout *l, const node_state *n, int32_t room, int32_t least,
                      shown *s)
{
    const uint64_t all = n->log->at.index - n->snapshot.index;
    s->width = room / (int32_t)(all < LOG_SHOWN_MAX ? all : LOG_SHOWN_MAX);
    s->width = length_max(length_max(length_min(s->width, BOX_MAX), BOX_MIN), least);
    const bool dots = all > LOG_SHOWN_MAX || (int32_t)all * s->width > room;
    s->width = dots && s->width < OF_MANY ? OF_MANY : s->width;
    log_select(l->s, n, (room - (dots ? DOTS : 0)) / s->width, &s->log);
}

static void find_shown(const layout *l, const node_state *n, int32_t room, shown *s)
{
    sim_arena *a = &l->s->arena;
    s->width = s->log.n = s->log.earlier = s->log.later = 0;
    if (!n->log || n->log->at.index <= n->snapshot.index)
        return;
    int32_t least = words_width(words_number(a, n->log->at.term), tiny_px(l), false) + 3 * PX;
    fit_boxes(l, n, room, least, s);
    for (const shown_entry *e = s->log.at; e < s->log.at + s->log.n; e++)
        if (e->unwritten || *e->letter)
            least = length_max(least, words_width(box_words(a, e), 10, true) + 3 * PX);
    if (least > s->width)
        fit_boxes(l, n, room, least, s);
}

/* The index below the first entry, and below the last one if both have room. */
static void draw_indexes(sim_text *o, const layout *l, const shown *s, int32_t x, int32_t y)
{
    sim_arena *a = &l->s->arena;
    const char *first = words_number(a, s->log.at[s->log.n - 1].link->at.index);
    const char *last = words_number(a, s->log.at[0].link->at.index);
    const int32_t run = s->log.n * s->width - PX, below = y + (16 + tiny_px(l)) * PX;
    const int32_t wide =
        words_width(first, tiny_px(l), false) + words_width(last, tiny_px(l), false);
    if (s->log.n < 3 || wide + 4 * PX > run) {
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
    if (n->differs & DIFFERENT_LOGS) {
        svg_text(o, "d", x, y + 10 * PX, SVG_MIDDLE, room > 54 * PX ? "logs differ" : "≠");
        return 0;
    }
    const bool upto = n->snapshot.index > 0;
    const int32_t snapshot =
        upto ? words_width(upto_words(a, n), tiny_px(l), false) + 4 * PX : 0;
    const int32_t before = upto ? snapshot + BETWEEN : 0;
    shown s;
    find_shown(l, n, room - before, &s);
    uint32_t shows = upto || s.log.n ? LOG_SHOWS_ENTRIES : 0;
    if (n->outside && !n->log && !upto)
        svg_text(o, "d", x, y + 10 * PX, SVG_MIDDLE, room > 76 * PX ? "not a member" : "–");
    const int32_t left =
        x - (before + (s.log.earlier + s.log.later) * DOTS + s.log.n * s.width) / 2;
    int32_t at = left + before, committed = left + snapshot;
    if (upto)
        draw_snapshot(o, l, n, left, y, snapshot);
    for (int i = 0; i < 2 && !(shows & LOG_SHOWS_EVIDENCE); i++) {
        if (l->s->focus.evidence[i] - 1 < n->snapshot.index)
            shows |= draw_evidence(o, left, y, snapshot);
    }
    if (s.log.earlier)
        svg_text(o, "d", at, y + 10 * PX, SVG_START, "…");
    at += s.log.earlier ? DOTS : 0;
    if (s.log.n)
        draw_indexes(o, l, &s, at, y);
    for (int32_t i = s.log.n; i > 0; i--, at += s.width) {
        const shown_entry *e = &s.log.at[i - 1];
        draw_entry(o, l, e, at, y, s.width);
        shows |= (is_config(e->link) ? LOG_SHOWS_CONFIG : 0U) |
                 (e->unwritten ? LOG_SHOWS_UNWRITTEN : 0U);
        if (e->evidence)
            shows |= draw_evidence(o, at, y, s.width - PX);
        committed = e->committed ? at + s.width - PX : committed;
    }
    if (committed > left)
        svg_line(o, "act", left, y + 15 * PX, committed, y + 15 * PX);
    if (s.log.later)
        svg_text(o, "d", at + PX, y + 10 * PX, SVG_START, "…");
    return shows;
}
