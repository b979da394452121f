/* picture.c - each section as a picture; a long one continues on further pages, which begin
 * between exchanges where that is possible. */
#include "traces/picture/picture.h"
#include "sim/base/memory.h"
#include "traces/picture/summary_page.h"
#include <stdlib.h>

enum {
    HORIZON = 160, /* rows that are considered to choose the next break */
    COST_PAGE = 100,
    COST_HANDOVER = 30, /* of a break where a reply ends one exchange and begins the next */
    COST_REQUEST = 70,  /* of another break that a request crosses */
    COST_REPLY = 170,   /* a slide more is better than a reply on two of them */
    COST_ORPHAN = 70,   /* expectations or a loss apart from what they are about */
    COST_RUNNING = 8,   /* no silence and no line of the script comes after the break */
    COST_EMPTY = 24,    /* of an empty page; it makes pages equally full */
    COST_NEARLY_EMPTY = 150, /* of a page that is less than a third full */
    COST_BARE = 2000, /* of a page without a whole message or a fault; it outweighs the rest */
};

static bool ends_exchange(const layout_row *r)
{
    for (const arrow *a = r->coming; a; a = a->next_coming)
        if (message_answers(a->x))
            return true;
    return false;
}

static int32_t summary_break_cost(const summary_row *before, const summary_row *after)
{
    const bool belong_together =
        before->kind == ROW_HEADING || after->kind == ROW_LOGS || after->kind == ROW_FAILURE;
    return belong_together ? COST_ORPHAN : after->kind == ROW_HEADING ? 0 : COST_RUNNING;
}

static int32_t break_cost(const layout *l, int32_t row)
{
    const layout_row *r = &l->rows[row];
    if (row == l->rows_n)
        return 0;
    if (r->moments->summary)
        return summary_break_cost(r[-1].moments->summary, r->moments->summary);
    int32_t cost = r->replies             ? COST_REPLY
                   : !r->through          ? 0
                   : ends_exchange(r - 1) ? COST_HANDOVER
                                          : COST_REQUEST;
    for (const arrow *a = r->coming; a; a = a->next_coming)
        cost += a->m->near && moment_shown_in(a->x->from)->broadcasts ? COST_ORPHAN : 0;
    cost += r->moments->kind == MOMENT_PASSED ? COST_ORPHAN : 0;
    cost += r->moments->silence_us || r->moments->script ? 0 : COST_RUNNING;
    if (excerpt_is_loaded(l->s) && r->through && !layout_is_slide(l))
        return cost + COST_PAGE;
    /* A tall page holds many exchanges, so there a good break is never worth another page. */
    return layout_is_slide(l) ? cost : cost / 4;
}

static bool is_fault(const moment *m)
{
    const trace_event *e = m->head.first;
    if (m->kind == MOMENT_NODE)
        return e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME;
    return m->kind == MOMENT_LINKS;
}

/* Whether the row gives the page that begins with row `first` a fault or a whole message. */
static bool gives_substance(const layout_row *r, int32_t first)
{
    if (r->moments->summary)
        return true; /* each of its rows is a whole statement */
    for (const moment *m = r->moments; m; m = m->next_in_row)
        if (is_fault(m))
            return true;
    for (const arrow *a = r->coming; a; a = a->next_coming)
        if (a->from >= first && !a->m->in_flight)
            return true;
    return false;
}

static int32_t room_from(layout *l, int32_t row)
{
    if (!l->rows[row].room)
        l->rows[row].room = length_max(heading_leaves(l, row), 1);
    return l->rows[row].room;
}

static int32_t page_cost(int32_t room, int32_t height, bool is_bare)
{
    const int64_t spare = length_max(room - height, 0);
    int32_t cost = COST_PAGE + (int32_t)(COST_EMPTY * spare * spare / room / room);
    if (height < room / 3)
        cost += COST_NEARLY_EMPTY;
    if (is_bare)
        cost += COST_BARE;
    return cost;
}

/* The row after the page that begins with `from`: the first of the breaks that together cost
 * least. A break can make later rows higher, so the others are chosen again. */
static int32_t next_page(layout *l, int32_t from)
{
    const int32_t end = length_min(l->rows_n, from + HORIZON);
    int32_t costs[HORIZON + 1], best = end; /* by row - from: of all pages from there on */
    costs[end - from] = 0;
    for (int32_t first = end - 1; first >= from; first--) {
        const int32_t room = room_from(l, first);
        int32_t height = l->rows[first].lead - l->rows[first].above;
        bool is_bare = true;
        costs[first - from] = INT32_MAX;
        for (int32_t to = first + 1; to <= end; to++) {
            height += l->rows[to - 1].above + l->rows[to - 1].height;
            if (height > room && to > first + 1)
                break;
            if (gives_substance(&l->rows[to - 1], first))
                is_bare = false;
            const int32_t cost =
                page_cost(room, height, is_bare) + break_cost(l, to) + costs[to - from];
            if (cost <= costs[first - from]) {
                costs[first - from] = cost;
                best = to;
            }
        }
    }
    return best;
}

/* On a screen, the pages of a run that fails or repeats itself grow up to twice their height if
 * three then suffice.  So does a figure or a page under load if one then suffices, so that a
 * story or an outage is seen as a whole. */
static void stretch_pages(layout *l)
{
    int64_t height = 0;
    bool repeats = false;
    for (int32_t i = 0; i < l->rows_n; i++) {
        height += l->rows[i].above + l->rows[i].height;
        repeats |= l->rows[i].moments && l->rows[i].moments->kind == MOMENT_FOLD;
    }
    const int64_t whole = l->rows_n ? height + l->rows->lead : 0;
    const bool is_one =
        (l->s->has_routine || l->s->is_figure) && whole <= (int64_t)2 * PAGE_HEIGHT_MAX;
    /* Otherwise a third, and some freedom for the breaks. */
    const int64_t room = is_one ? whole : height * 2 / 5;
    if (l->compact || l->s->options.summary || !(is_one || l->s->focus.end || (repeats && !l->s->has_routine)) ||
        room <= heading_leaves(l, 0) || room > 2 * PAGE_HEIGHT_MAX)
        return;
    for (int32_t i = 0; i < l->rows_n; i++)
        l->rows[i].room = (int32_t)room;
}

/* A slide's rows are packed to find its end. The room that is left then goes to the arrows,
 * which are easier to tell apart the steeper they are. */
static void spread_slide(layout *l, int32_t from, int32_t to)
{
    enum { MORE_MAX = 16 * PX };
    int32_t spare = room_from(l, from) - l->rows[from].lead + l->rows[from].above, gaps = 0;
    for (const layout_row *r = l->rows + from; r < l->rows + to; r++) {
        spare -= r->above + r->height;
        gaps += r->coming != NULL;
    }
    const int32_t more = gaps && spare > 0 ? length_min(spare / gaps, MORE_MAX) / PX * PX : 0;
    for (layout_row *r = l->rows + from; r < l->rows + to; r++) {
        r->above += r->coming ? more : 0;
        r->lead += r->coming ? more : 0;
    }
}

/* Stores the row after each page, and returns the number of pages. */
static uint32_t find_pages(layout *l, int32_t *ends)
{
    uint32_t n = 0;
    const bool is_one_page = l->s->options.as_one && !l->compact;
    stretch_pages(l);
    for (int32_t from = 0; from < l->rows_n; from = ends[n++]) {
        ends[n] = is_one_page ? l->rows_n : next_page(l, from);
        layout_break(l, from, ends[n]);
        if (layout_is_slide(l))
            (l->s->options.summary ? summary_spread : spread_slide)(l, from, ends[n]);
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

/* `height` gets that of the last page. */
static bool draw_section(excerpt *s, trace_files files, int32_t *height)
{
    layout l;
    node_state now[SIM_NODES_MAX];
    layout_make(&l, s);
    l.flat_heads = heading_can_be_flat(&l);
    l.count_height = heading_count_height(&l);
    for (int32_t i = 0; i < s->columns_n; i++)
        now[i] = s->start[s->columns[i].first];
    sim_arena *a = &s->arena;
    int32_t *ends = sim_arena_take(a, ((size_t)l.rows_n + 1) * sizeof *ends);
    page p = {.l = &l, .now = now, .count = find_pages(&l, ends)};
    p.sheet = (sheet){s->t, &s->options, excerpt_title(s), l.width, .small = l.small};
    p.sheet.has_loads = excerpt_is_loaded(s) || excerpt_has_clients(s);
    p.sheet.longest_title =
        words_join(a, s->sections > 1 && !s->has_dividers ? s->widest_title : "", " (1/2)", NULL);
    bool good = true;
    while (good && p.number < p.count) {
        p.from = p.to;
        p.to = ends[p.number++];
        page_draw(&p);
        *height = p.sheet.height;
        good =
            sheet_write(&p.sheet, files,
                        words_join(a, words_number(a, excerpt_section(s)),
                                   p.number > 1 ? "-" : NULL, words_number(a, p.number), NULL));
    }
    free(p.strokes);
    free(p.blocks);
    free(p.shades);
    if (s->options.moments)
        report_moments(s, s->options.moments);
    return good;
}

bool picture_fits(excerpt *s, int32_t height)
{
    /* A row has at most one moment for each column.  This spares a long run its layout. */
    if (s->moments.n / (size_t)s->columns_n > (size_t)(height / LINE))
        return false;
    sim_text svg = {0};
    int32_t drawn = 0;
    draw_section(s, trace_text_files(&svg), &drawn);
    sim_text_free(&svg);
    return drawn <= height;
}

static bool draw_summary(excerpt *s, trace_files files)
{
    layout l;
    summary_layout(&l, s);
    int32_t *ends = sim_arena_take(&s->arena, ((size_t)l.rows_n + 1) * sizeof *ends);
    page p = {.l = &l, .now = s->summary_start, .count = find_pages(&l, ends)};
    p.sheet = (sheet){s->t, &s->options, excerpt_title(s), l.width, .small = l.small};
    bool good = true;
    while (good && p.number < p.count) {
        p.from = p.to;
        p.to = ends[p.number++];
        summary_page_draw(&p);
        good = sheet_write(&p.sheet, files, words_number(&s->arena, p.number));
    }
    free(p.strokes);
    free(p.blocks);
    free(p.shades);
    return good;
}

bool trace_export_pictures(const trace *t, const trace_picture_options *options,
                           trace_files files)
{
    excerpt *s = sim_alloc(sizeof *s);
    excerpt_start(s, t, options);
    bool good = true;
    int32_t height = 0;
    while (good && diagram_next(s))
        good = s->options.summary ? draw_summary(s, files) : draw_section(s, files, &height);
    excerpt_free(s);
    free(s);
    return good;
}
