/* picture.c - each section as a picture; a long one goes on on further pages, cut where the
 * fewest arrows pass. */
#include "traces/picture/picture.h"
#include "sim/base/memory.h"
#include "traces/picture/page.h"
#include <stdlib.h>

static int32_t height_of(const layout *l, int32_t from, int32_t to)
{
    return l->rows[to - 1].top + l->rows[to - 1].height - l->rows[from].top;
}

enum { CROSSED_COST = 100 * PX, SILENCE_GAIN = 100 * PX };

/* The row behind this page.  What is left is shared out among as few pages as can be; near
 * the end of its share a page ends where few arrows pass, by choice before a silence. */
static int32_t next_page(const layout *l, int32_t from)
{
    if (from >= l->rows_n)
        return from;
    const int32_t left = height_of(l, from, l->rows_n);
    const int32_t pages = (left + PAGE_HEIGHT_MAX - 1) / PAGE_HEIGHT_MAX, share = left / pages;
    int32_t best = from + 1, least = INT32_MAX;
    for (int32_t i = from + 1; pages > 1 && i < l->rows_n; i++) {
        const int32_t over = height_of(l, from, i) - share;
        if (over < -share / 3)
            continue;
        const int32_t cost = (over > 0 ? over : -over) + l->rows[i].through * CROSSED_COST -
                             (l->rows[i].above ? SILENCE_GAIN : 0);
        if (share + over > PAGE_HEIGHT_MAX)
            break;
        if (cost < least) {
            best = i;
            least = cost;
        }
    }
    return pages > 1 ? best : l->rows_n;
}

static uint32_t count_pages(const layout *l)
{
    uint32_t n = 1;
    for (int32_t at = 0; (at = next_page(l, at)) < l->rows_n;)
        n++;
    return n;
}

static void report_moments(const excerpt *s, uint64_t *shown)
{
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        moment *m = moments_of(&s->index, seq);
        shown[seq - 1] = m ? moment_shown_in(m)->seq : 0;
    }
}

static bool write_page(const page *p, const sim_text *svg, trace_files files)
{
    sim_text name = {0};
    trace_sink sink;
    sim_text_u64(&name, excerpt_section(p->l->s));
    if (p->number > 1) {
        sim_text_char(&name, '-');
        sim_text_u64(&name, p->number);
    }
    bool good = files.open(files.self, name.at, &sink);
    if (good) {
        good = sink.write(sink.self, svg->at, svg->len);
        good &= files.close(files.self);
    }
    sim_text_free(&name);
    return good;
}

static bool draw_section(excerpt *s, trace_files files, sim_text *svg)
{
    layout l;
    node_state now[SIM_NODES_MAX];
    excerpt_fold(s);
    layout_make(&l, s);
    for (int32_t i = 0; i < s->columns_n; i++)
        now[i] = s->start[s->columns[i].first];
    page p = {.l = &l, .now = now, .count = count_pages(&l)};
    bool good = true;
    do {
        p.from = p.to;
        p.to = next_page(&l, p.from);
        p.number++;
        sim_text_clear(svg);
        page_draw(&p, svg);
        good = write_page(&p, svg, files);
    } while (good && p.to < l.rows_n);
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
    sim_text svg = {0};
    excerpt_start(s, t, options);
    bool good = true;
    while (good && excerpt_next(s))
        good = draw_section(s, files, &svg);
    excerpt_free(s);
    free(s);
    sim_text_free(&svg);
    return good;
}
