/* picture.c - each section as a picture; a long one goes on on further pages, cut where the
 * fewest arrows pass. */
#include "traces/picture/picture.h"
#include "sim/base/memory.h"
#include "traces/picture/page.h"
#include <stdlib.h>

/* With the gap below each row. */
static int64_t height_of(const layout *l, int32_t from, int32_t to)
{
    int64_t height = 0;
    for (int32_t i = from; i < to; i++)
        height += l->rows[i].above + l->rows[i].height + GAP;
    return height;
}

enum { CROSSED_COST = 100 * PX, SILENCE_GAIN = 100 * PX };

/* The row behind this page.  What is left is shared out among as few pages as can be; near
 * the end of its share a page ends where few arrows pass, by choice before a silence. */
static int32_t next_page(const layout *l, int32_t from, int64_t left)
{
    const int64_t room = heading_leaves(l, from) + GAP;
    if (left <= room)
        return l->rows_n;
    const int64_t share = left / ((left + room - 1) / room);
    int64_t height = 0, least = INT64_MAX;
    int32_t best = from + 1;
    for (int32_t i = from + 1; i < l->rows_n && (height += height_of(l, i - 1, i)) <= room;
         i++) {
        const int64_t over = height - share;
        const int64_t cost = over < -share / 3
                                 ? INT32_MAX - over
                                 : (over > 0 ? over : -over) +
                                       (int64_t)l->rows[i].through * CROSSED_COST -
                                       (l->rows[i].above ? SILENCE_GAIN : 0);
        if (cost < least) {
            best = i;
            least = cost;
        }
    }
    return best;
}

/* Stores the row after each page, and returns the number of pages. */
static uint32_t find_pages(layout *l, int32_t *ends)
{
    int64_t left = height_of(l, 0, l->rows_n);
    uint32_t n = 0;
    for (int32_t from = 0; !n || from < l->rows_n; from = ends[n++]) {
        ends[n] = next_page(l, from, left);
        left += layout_break(l, from, ends[n]) - height_of(l, from, ends[n]);
    }
    layout_stack(l);
    return n;
}

static void report_moments(const excerpt *s, uint64_t *shown)
{
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        moment *m = moments_of(&s->index, seq);
        shown[seq - 1] = m ? moment_shown_in(m)->seq : 0;
    }
}

static bool draw_section(excerpt *s, trace_files files)
{
    layout l;
    node_state now[SIM_NODES_MAX];
    excerpt_fold(s);
    layout_make(&l, s);
    for (int32_t i = 0; i < s->columns_n; i++)
        now[i] = s->start[s->columns[i].first];
    sim_arena *a = &s->arena;
    int32_t *ends = sim_arena_take(a, ((size_t)l.rows_n + 1) * sizeof *ends);
    page p = {.l = &l, .now = now, .count = find_pages(&l, ends)};
    p.sheet = (sheet){s->t, &s->options, excerpt_title(s), l.width, .small = l.small};
    bool good = true;
    while (good && p.number < p.count) {
        p.from = p.to;
        p.to = ends[p.number++];
        page_draw(&p);
        good =
            sheet_write(&p.sheet, files,
                        words_join(a, words_number(a, excerpt_section(s)),
                                   p.number > 1 ? "-" : NULL, words_number(a, p.number), NULL));
    }
    free(p.strokes);
    free(p.shades);
    if (s->options.moments)
        report_moments(s, s->options.moments);
    return good;
}

bool trace_export_pictures(const trace *t, const trace_picture_options *options,
                           trace_files files)
{
    excerpt *s = sim_alloc(sizeof *s);
    excerpt_start(s, t, options);
    bool good = true;
    while (good && excerpt_next(s))
        good = draw_section(s, files);
    excerpt_free(s);
    free(s);
    return good;
}
