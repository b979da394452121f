/* page.c - rows become pixels.
 *
 * From the back to the front: shade, lifelines, arrows, words, borders. */
#include "traces/picture/page.h"
#include "sim/base/memory.h"
#include "traces/model/server_logs/origin.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/summary.h"
#include <string.h>

static int32_t y_of(const page *p, int32_t row)
{
    return p->l->rows[row].top + p->shift;
}

static int32_t bottom_of(const page *p, int32_t row)
{
    return y_of(p, row) + p->l->rows[row].height;
}

/* Of the line for the silence before a row. */
static int32_t silence_y(const page *p, int32_t row)
{
    const bool arrows = p->l->compact && p->l->rows[row].coming;
    return y_of(p, row) - p->l->rows[row].script_above * LINE -
           (arrows ? 18 : layout_is_slide(p->l) ? 9 : 15) * PX;
}

/* ---- lifelines ------------------------------------------------------------------------- */

static const char *bar_of(const page *p, const node_state *n)
{
    if (n->differs & DIFFERENT_ROLES)
        return "ln";
    if (n->down)
        return "ln dot";
    if (n->role_id == TRACE_ROLE_UNKNOWN || node_is_gone(n))
        return node_is_gone(n) ? "ln out" : "ln";
    if (p->l->s->options.summary && n->outside && n->role_id == SIM_FOLLOWER)
        return "ln"; /* a spare */
    switch ((int)look_of_role(n->role_id)) {
    case LOOK_LEADER:
        return n->paused ? "lead thin" : "lead";
    case LOOK_CANDIDATE:
        return n->paused ? "can thin" : "can";
    case LOOK_PRE_CANDIDATE:
        return n->paused ? "can thin" : "can pre";
    case LOOK_LEARNER:
        return "fol thin";
    }
    return n->paused ? "fol thin" : "fol";
}

typedef struct bar { /* of one column, drawn as far as y */
    const char *css;
    int32_t y;
    uint64_t seq; /* of the moment where it began; 0: on an earlier page */
} bar;

static void draw_bar(const page *p, sim_text *o, int32_t column, const bar *b, int32_t y)
{
    const int32_t x = p->l->x[column];
    if (y <= b->y)
        return;
    sim_text_put(o, "<path");
    svg_attribute(o, "class",
                  p->l->s->options.summary ? words_join(&p->l->s->arena, b->css, " slim", NULL)
                                           : b->css);
    svg_count(o, "data-seq", b->seq);
    sim_text_put(o, " d=\"");
    svg_point(o, 'M', x, b->y);
    sim_text_char(o, 'V');
    svg_number(o, y);
    sim_text_put(o, "\"/>");
}

static int32_t bar_y(const page *p, int32_t row)
{
    return p->l->s->options.summary ? page_change_y(p, row) : y_of(p, row);
}

/* Ends the column's bar at this row, if it looks different from here on. */
static void change_bar(page *p, sim_text *o, bar *bars, int32_t column, uint64_t seq,
                       int32_t row)
{
    bar *b = &bars[column];
    const char *css = bar_of(p, &p->now[column]);
    if (strcmp(css, b->css) == 0)
        return;
    draw_bar(p, o, column, b, bar_y(p, row));
    *b = (bar){css, bar_y(p, row), seq};
}

static void take_state(page *p, sim_text *o, bar *bars, const moment *m, int32_t row)
{
    const bool removed = p->now[m->column].removed;
    p->now[m->column] = m->after;
    p->now[m->column].removed = removed;
    change_bar(p, o, bars, m->column, m->seq, row);
}

/* The end of the bar of a node that is removed. */
static void draw_stop(const page *p, sim_text *o, int32_t column, int32_t row)
{
    const int32_t x = p->l->x[column];
    const int32_t y =
        bar_y(p, row) + (p->l->s->options.summary ? 7 * PX : 0); /* below the row's sign */
    svg_line(o, "act", x - (7 * PX), y, x + (7 * PX), y);
}

/* A node is removed by an event of another one. */
static void take_removals(page *p, sim_text *o, bar *bars, int32_t row)
{
    const layout *l = p->l;
    const sim_set removed =
        trace_commits_removed(&l->s->commits, l->rows[row + 1].first_seq - 1);
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        if (column_is_client(l->s, i))
            continue;
        const bool was_removed = p->now[i].removed;
        p->now[i].removed = !(l->s->columns[i].nodes & ~removed);
        change_bar(p, o, bars, i, l->rows[row].moments->seq, row);
        if (p->now[i].removed && !was_removed)
            draw_stop(p, o, i, row);
    }
}

static void take_summary_row(page *p, sim_text *o, bar *bars, const moment *m)
{
    const layout *l = p->l;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        if (node_is_gone(&m->summary->after[i]) && !node_is_gone(&p->now[i]))
            draw_stop(p, o, i, m->row);
        p->now[i] = m->summary->after[i];
        change_bar(p, o, bars, i, m->seq, m->row);
    }
}

/* A thin line, with a bar for each outage. */
static void draw_load_lifeline(page *p, int32_t column)
{
    enum { HALF = 4 * PX };
    const layout *l = p->l;
    const uint64_t before =
        p->from ? l->rows[p->from - 1].moments_last->unserved : l->s->unserved_at_start;
    int32_t top = before >> column & 1 ? p->start : 0;
    svg_line(&p->sheet.body, "fol slim", l->x[column], p->start, l->x[column], p->end);
    for (int32_t i = p->from; i <= p->to; i++) {
        const bool is_out = i < p->to && l->rows[i].moments_last->unserved >> column & 1;
        const int32_t y = i < p->to ? y_of(p, i) : p->end;
        if (top && !is_out) {
            svg_rect(&p->sheet.body, "outage", l->x[column] - HALF, top, 2 * HALF, y - top, PX);
            p->legend |= LOADS_SHOW_OUTAGE;
        }
        top = !is_out ? 0 : top ? top : y;
    }
}

/* The load without a name has no lifeline, so its bars stand at the edge of the margin. */
static void draw_unnamed_outages(page *p)
{
    const layout *l = p->l;
    const trace_outage *open = p->from ? l->rows[p->from - 1].moments_last->outage : NULL;
    int32_t top = p->start;
    for (int32_t i = p->from; i <= p->to; i++) {
        const trace_outage *now = i < p->to ? l->rows[i].moments_last->outage : NULL;
        const int32_t y = i < p->to ? y_of(p, i) : p->end;
        if (now == open)
            continue;
        if (open) {
            svg_rect(&p->sheet.body, "outage", l->margin - (5 * PX), top, 4 * PX, y - top, PX);
            p->legend |= LOADS_SHOW_OUTAGE;
        }
        open = now;
        top = y;
    }
}

void page_draw_lifelines(page *p)
{
    sim_text *o = &p->sheet.body;
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        if (column_is_client(p->l->s, i))
            draw_load_lifeline(p, i);
    if (excerpt_is_loaded(p->l->s))
        draw_unnamed_outages(p);
    bar bars[SIM_NODES_MAX];
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        bars[i] = (bar){bar_of(p, &p->now[i]), p->start, 0};
    for (int32_t i = p->from; i < p->to; i++) {
        const layout_row *r = &p->l->rows[i];
        if (r->moments->silence_us)
            svg_line(o, "ln dot", p->l->compact ? EDGE : 58 * PX, silence_y(p, i),
                     p->l->width - EDGE, silence_y(p, i));
        for (const moment *m = r->moments; m; m = m->next_in_row) {
            if (m->kind == MOMENT_NODE)
                take_state(p, o, bars, m, i);
        }
        if (!r->moments->summary)
            excerpt_catch_up(p->l->s, p->now, r[1].first_seq, &p->silent_changes);
        if (r->moments->summary)
            take_summary_row(p, o, bars, r->moments);
        else
            take_removals(p, o, bars, i);
    }
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        if (!column_is_client(p->l->s, i))
            draw_bar(p, o, i, &bars[i], p->end);
}

/* ---- arrows ---------------------------------------------------------------------------- */

enum { STUB_LENGTH = 40 * PX };

/* All fields, for a pointer that rests on the arrow. */
static void draw_hint(const page *p, sim_text *o, const message *x)
{
    sim_text words = {0};
    sim_arena *a = &p->l->s->arena;
    if (x->call) {
        const char *node = p->l->s->t->names[x->call->node];
        svg_title(o, words_join(a, x->call->is_answer ? node : x->call->load, " → ",
                                x->call->is_answer ? x->call->load : node, ": ", x->call->words,
                                NULL));
        return;
    }
    trace_message_words(x->send, &words);
    svg_title(o,
              words_join(a, "#", words_number(a, x->id), " ",
                         p->l->s->t->names[message_from(x)], " → ",
                         p->l->s->t->names[message_to(x)], ": ", sim_arena_keep(a, &words), NULL));
}

static bool is_lost(const moment *m)
{
    return m->kind == MOMENT_LOSS && !m->in_flight;
}

/* Where the arrow runs on this page: of one that leaves it or comes from another, only the end.
 * On a slide it comes from the top of its sender's lifeline, which saves a line for the name.
 */
static stroke stroke_of(const page *p, const arrow *a)
{
    const int32_t toward = a->x1 > a->x0 ? 1 : -1;
    const bool loss = a->m->kind == MOMENT_LOSS, here = a->from >= p->from;
    stroke s = {a->x0, 0, a->x1 - (loss ? 0 : 8 * PX * toward), 0};
    if (a->from >= 0 || arrow_is_resumed(p->l->s, a->x))
        s.x0 += 6 * PX * toward;
    s.y1 = y_of(p, a->to) - (p->l->cards ? (loss ? 6 : 4) : loss ? 4 : 2) * PX;
    s.y0 = here ? bottom_of(p, a->from) : s.y1 - 12 * PX;
    if (a->to >= p->to) {
        const int32_t n = stroke_length(s.x1 - s.x0, s.y1 - s.y0);
        if (n > STUB_LENGTH) {
            s.x1 = s.x0 + stroke_part(s.x1 - s.x0, STUB_LENGTH, n);
            s.y1 = s.y0 + stroke_part(s.y1 - s.y0, STUB_LENGTH, n);
        }
        const int32_t end = a->from + 1 < p->to ? y_of(p, a->from + 1) : p->end;
        if (s.y1 > end) {
            s.x1 = s.x0 + stroke_part(s.x1 - s.x0, end - s.y0, s.y1 - s.y0);
            s.y1 = end;
        }
    } else if (!here && a->from >= 0 && layout_is_slide(p->l)) {
        s.y0 = y_of(p, p->from) - p->l->rows[p->from].lead + PX;
    } else if (!here && a->from >= 0 && !excerpt_is_loaded(p->l->s)) {
        s.x0 = s.x1 - layout_stub(p->l) * toward;
    }
    return s;
}

enum { CROWD = 8, LONG = 3 /* rows */ };

/* Among many others a long arrow is hard to follow, and hides the short ones. */
static bool is_faint(const page *p, const arrow *a)
{
    int32_t most = 0;
    for (int32_t i = a->from + 1; a->from >= p->from && i <= a->to && i < p->to; i++)
        most = p->l->rows[i].through > most ? p->l->rows[i].through : most;
    return most >= CROWD && a->to - a->from >= LONG;
}

/* The piece of the stroke between two distances from its start. */
static void draw_piece(sim_text *o, const char *css, const stroke *s, int32_t from, int32_t to)
{
    const int32_t dx = s->x1 - s->x0, dy = s->y1 - s->y0, n = stroke_length(dx, dy);
    from = length_max(from, 0);
    to = length_min(to, n);
    if (from < to)
        svg_line(o, css, s->x0 + stroke_part(dx, from, n), s->y0 + stroke_part(dy, from, n),
                 s->x0 + stroke_part(dx, to, n), s->y0 + stroke_part(dy, to, n));
}

/* Of a faint one both ends are in full colour. */
static void draw_route(page *p, sim_text *o, const char *css, const route *way, bool faint)
{
    int32_t whole = 0, done = 0;
    for (const stroke *s = way->parts; s < way->parts + way->n; s++)
        whole += stroke_length(s->x1 - s->x0, s->y1 - s->y0);
    const bool fades = faint && whole > 3 * STUB_LENGTH;
    const int32_t from = fades ? STUB_LENGTH : whole, to = fades ? whole - STUB_LENGTH : whole;
    for (const stroke *s = way->parts; s < way->parts + way->n; s++) {
        page_add_stroke(p, s->x0, s->y0, s->x1, s->y1);
        draw_piece(o, css, s, -done, from - done);
        if (fades)
            draw_piece(o, words_join(&p->l->s->arena, css, " far", NULL), s, from - done,
                       to - done);
        draw_piece(o, css, s, to - done, whole - done);
        done += stroke_length(s->x1 - s->x0, s->y1 - s->y0);
    }
}

enum { CROSS_CLEAR = 7 * PX };

/* From a point to the nearest arrow that is not lost, up to CROSS_CLEAR. */
static int32_t clearance(const page *p, int32_t x, int32_t y)
{
    int32_t least = CROSS_CLEAR;
    for (size_t i = p->first_arrow; (i = page_stroke_near(p, i, y - CROSS_CLEAR, y + CROSS_CLEAR)) < p->first_lost; i++)
        least = stroke_distance(&p->strokes[i], x, y, least);
    return least;
}

/* Moves the end of a lost message, so that its cross does not mark another arrow: sideways if
 * that is enough, else also a little down or up. */
static void move_cross(const page *p, stroke *s)
{
    enum { STEP = 5 * PX, NEAREST = 8 * PX, ENOUGH = 5 * PX, FARTHEST = 55 * PX };
    static const int32_t drops[] = {0, PX, -4 * PX, -8 * PX, -11 * PX};
    const int32_t toward = s->x1 > s->x0 ? 1 : -1, reach = length_min(p->l->lane / 2, FARTHEST);
    const int32_t x = s->x1, y = s->y1, length = (x - s->x0) * toward;
    int32_t best = -1;
    for (size_t k = 0; k < sizeof drops / sizeof *drops && best < ENOUGH; k++) {
        for (int32_t i = 0; i * STEP <= 2 * reach && best < CROSS_CLEAR; i++) {
            const int32_t back = (i % 2 ? 1 : -1) * ((i + 1) / 2) * STEP;
            if (length - back < NEAREST || (back < 0 && length - back > reach) ||
                y + drops[k] < s->y0)
                continue;
            const int32_t clear = clearance(p, x - back * toward, y + drops[k]);
            if (clear > best) {
                best = clear;
                s->x1 = x - back * toward;
                s->y1 = y + drops[k];
            }
        }
    }
}

static void draw_arrow(page *p, sim_text *o, const arrow *a)
{
    stroke s = stroke_of(p, a);
    const bool lost = is_lost(a->m), pale = excerpt_is_pale(p->l->s, a->led);
    if (lost && a->to < p->to)
        move_cross(p, &s);
    const look as = a->x->call ? a->x->call->look : message_look(a->x->send);
    const char *css = lost ? "r" : a->m->ignored ? "i" : a->x->call ? "cl" : look_class(as);
    const bool is_loaded = excerpt_is_loaded(p->l->s);
    route way = {.parts = {s}, .n = 1};
    route_find(p, a, &way);
    sim_text_put(o, "<g");
    svg_count(o, "data-seq", a->m->seq);
    svg_count(o, "data-from", a->x->send->seq);
    if (a->x->call)
        svg_attribute(o, "data-load", a->x->call->load);
    else
        svg_count(o, "data-id", a->x->id);
    if (pale)
        svg_attribute(o, "class", "pale");
    sim_text_char(o, '>');
    draw_hint(p, o, a->x);
    const bool answer = message_answers(a->x);
    draw_route(p, o, answer ? words_join(&p->l->s->arena, css, " y", NULL) : css, &way,
               !excerpt_is_pale(p->l->s, false) && is_faint(p, a));
    if (a->to < p->to && lost)
        svg_cross(o, s.x1, s.y1, 8 * PX);
    else if (is_loaded && a->m->in_flight)
        page_draw_stop(o, css, &way.parts[way.n - 1]);
    else if (a->to < p->to)
        page_draw_tip(o, css, &way.parts[way.n - 1], ARROW_TIP);
    if (is_loaded && a->from < p->from && !a->x->forged)
        svg_rect(o, "bg resumed", s.x0 - 3 * PX, s.y0 - 3 * PX, 6 * PX, 6 * PX, 3 * PX);
    p->legend |= !is_loaded          ? 0
                 : a->m->in_flight   ? LOADS_SHOW_STOP
                 : a->from < p->from ? LOADS_SHOW_RESUMED
                                     : 0;
    if (a->x->forged)
        svg_rect(o, "ring", s.x0 - 3 * PX, s.y0 - 3 * PX, 6 * PX, 6 * PX, 0);
    sim_text_put(o, "</g>\n");
}

static void draw_arrows(page *p, sim_text *o, bool lost)
{
    for (int32_t i = p->from; i < p->to; i++) {
        for (const arrow *a = p->l->rows[i].coming; a; a = a->next_coming) {
            if (is_lost(a->m) == lost)
                draw_arrow(p, o, a);
        }
        for (const arrow *a = p->l->rows[i].leaving; a; a = a->next_leaving) {
            if (a->to >= p->to && is_lost(a->m) == lost && !excerpt_is_loaded(p->l->s))
                draw_arrow(p, o, a);
        }
    }
}

/* ---- words ----------------------------------------------------------------------------- */

static bool is_shaded(const page *p, int32_t x, int32_t y, int32_t width)
{
    for (size_t i = 0; i < p->shades_n; i++) {
        const stroke *s = &p->shades[i];
        if (x > s->x0 && x + width < s->x1 && y > s->y0 && y < s->y1)
            return true;
    }
    return false;
}

/* A ground behind a label, as far as lines run through it. */
static void draw_ground(const page *p, sim_text *o, int32_t x, int32_t y, int32_t width)
{
    enum { AROUND = 4 * PX };
    const int32_t top = y + 2 * PX, bottom = y + 12 * PX;
    int32_t left = x + width, right = x;
    for (size_t i = 0; (i = page_stroke_near(p, i, top, bottom)) < p->strokes_n; i++) {
        const stroke *s = &p->strokes[i];
        const int32_t high = s->y0 < s->y1 ? s->y0 : s->y1, low = s->y0 < s->y1 ? s->y1 : s->y0;
        if (low <= top || high >= bottom || low == high)
            continue;
        const int32_t from = top > high ? top : high, to = bottom < low ? bottom : low;
        const int32_t a = s->x0 + stroke_part(s->x1 - s->x0, from - s->y0, s->y1 - s->y0);
        const int32_t b = s->x0 + stroke_part(s->x1 - s->x0, to - s->y0, s->y1 - s->y0);
        const int32_t first = a < b ? a : b, last = a < b ? b : a;
        if (last <= x || first >= x + width)
            continue;
        left = first - AROUND < left ? first - AROUND : left;
        right = last + AROUND > right ? last + AROUND : right;
    }
    left = left < x ? x : left;
    right = right > x + width ? x + width : right;
    if (left < right)
        svg_rect(o, is_shaded(p, left, y, right - left) ? "in q" : "bg q", left, y + PX,
                 right - left, 13 * PX, 0);
}

static int32_t width_of(const layout *l, const label *line)
{
    int32_t width = 0;
    for (uint32_t i = 0; i < line->n; i++)
        width += piece_width(&line->at[i], l->small);
    return width;
}

/* From `at` towards the label's side: boxes, and then the words. */
static void draw_label(const layout *l, sim_text *o, const label *line, int32_t at, int32_t y)
{
    uint32_t boxes = 0;
    for (uint32_t i = 0; i < line->n; i++)
        boxes += look_is_box(line->at[i].look);
    for (uint32_t i = 0; i < boxes; i++) {
        const piece *b = &line->at[line->side > 0 ? i : boxes - 1 - i];
        const int32_t wide = piece_width(b, l->small) - 3 * PX;
        const char *css = look_class(b->look);
        if (b->look == LOOK_ENTRY)
            css = words_join(&l->s->arena, css, " t", words_number(&l->s->arena, b->term % 8),
                             NULL);
        svg_box(o, css, line->side > 0 ? at : at - wide, y + PX, wide, b->text);
        at += (wide + 3 * PX) * line->side;
    }
    /* Left of a lifeline "leader T2 majority of votes" is "majority of votes T2 leader". */
    piece words[PIECES_MAX];
    const uint32_t n = line->n - boxes;
    for (uint32_t i = 0; i < n; i++)
        words[i] = line->at[boxes && line->side < 0 ? line->n - 1 - i : boxes + i];
    if (n)
        svg_pieces(o, at, y + 11 * PX, line->side > 0 ? SVG_START : SVG_END, words, n);
}

static void draw_beside(const page *p, sim_text *o, const moment *m, int32_t top)
{
    for (const label *line = m->labels; line; line = line->next) {
        if (!line->side)
            continue;
        const int32_t at = p->l->x[m->column] + p->l->beside * line->side,
                      y = top + line->line * LINE, width = width_of(p->l, line);
        draw_ground(p, o, line->side > 0 ? at - 2 * PX : at - width + 2 * PX, y, width);
        draw_label(p->l, o, line, at, y);
    }
}

static void draw_card_shape(sim_text *o, const char *css, const moment *m, int32_t top)
{
    svg_rect(o, css, m->card.left, top + m->card.top, m->card.right - m->card.left,
             m->card.bottom - m->card.top, 3 * PX);
}

/* A card hides its lifeline, so its frame has the color of the role. */
static void draw_card(page *p, sim_text *o, const moment *m, int32_t top)
{
    const look role = m->after.down ? LOOK_FOLLOWER : look_of_role(m->after.role_id);
    const char *css = m->kind == MOMENT_LOSS ? (is_lost(m) ? "card lost" : "card")
                      : role == LOOK_LEADER  ? "card leads"
                      : role == LOOK_CANDIDATE || role == LOOK_PRE_CANDIDATE ? "card stands"
                                                                             : "card";
    const int32_t middle = (m->card.left + m->card.right) / 2;
    draw_card_shape(o, css, m, top);
    page_cover(p, m->card.left, top + m->card.top, m->card.right - m->card.left,
               m->card.bottom - m->card.top);
    for (const label *line = m->labels; line; line = line->next) {
        const int32_t y = top + m->card.top + line->line * LINE + PX / 2;
        if (look_is_box(line->at->look))
            draw_label(p->l, o, line, middle - (width_of(p->l, line) - 3 * PX) / 2, y);
        else
            svg_pieces(o, middle, y + 105, SVG_MIDDLE, line->at, line->n);
    }
}

static void draw_script_line(const page *p, sim_text *o, const label *line, int32_t y)
{
    const trace_event *e = line->script;
    sim_text_put(o, "<g");
    svg_count(o, "data-line", e->line);
    if (excerpt_is_pale(p->l->s, !trace_line_is_idle(&p->l->s->focus, e->line)))
        svg_attribute(o, "class", "pale");
    sim_text_char(o, '>');
    if (strstr(line->at->text, "…"))
        svg_title(o, e->as->text.text);
    svg_text(o, "k", 52 * PX, y + 11 * PX, SVG_START, line->at->text);
    sim_text_put(o, "</g>");
}

/* ---- moments --------------------------------------------------------------------------- */

/* A log's wall clock and file:line take the place of a run's time and script. */
static void draw_origin(excerpt *s, sim_text *o, const trace_event *e, int32_t y)
{
    enum { SOURCE_X = 70 * PX };
    if (e->origin->wall_us)
        svg_text(o, "u d", 8 * PX, y, SVG_START, diagram_time(s, e));
    const char *whole = words_join(&s->arena, e->origin->source, NULL), *end = whole;
    while (words_width(end, 8, false) > MARGIN - SOURCE_X - 10 * PX)
        words_next(&end);
    end = end != whole && strchr(end, '/') ? strchr(end, '/') : end;
    svg_text(o, "u d", SOURCE_X, y, SVG_START,
             words_join(&s->arena, end == whole ? "" : "…", end, NULL));
}

/* Without a margin, the length of a silence stands in the first lane that nothing crosses
 * there, or else the fewest lines. */
static int32_t silence_x(const page *p, int32_t y, int32_t width)
{
    int32_t best = 8 * PX, fewest = INT32_MAX;
    for (int32_t i = 0; i + 1 < p->l->s->columns_n && fewest; i++) {
        const int32_t left = p->l->x[i] + (p->l->lane - width) / 2;
        const occupied box = {NULL, left, left + width, y - 8 * PX, y + 10 * PX};
        int32_t crossed = 0;
        for (size_t k = 0; (k = page_stroke_near(p, k, box.top, box.bottom)) < p->strokes_n; k++)
            crossed += stroke_meets(&p->strokes[k], &box) ? (k < p->first_arrow ? 1 : 3) : 0;
        best = crossed < fewest ? left : best;
        fewest = length_min(fewest, crossed);
    }
    return best;
}

/* A number that is too wide for the margin gets a smaller font, and then the unit of hours. */
static void draw_instant(sim_arena *a, sim_text *o, uint64_t ms, int32_t y)
{
    enum { RIGHT = 42 * PX, ROOM = RIGHT - PX, MS_PER_HOUR = 3600000 };
    const char *words = words_number(a, ms);
    if (words_width(words, 8, false) > ROOM)
        words = words_join(a, words_number(a, ms / MS_PER_HOUR), " h", NULL);
    svg_text(o, words_width(words, 10, false) > ROOM ? "u d" : "d", RIGHT, y, SVG_END, words);
}

static void draw_time(page *p, sim_text *o, const layout_row *r, int32_t row_at,
                      int32_t y)
{
    sim_arena *a = &p->l->s->arena;
    const uint64_t ms = r->at_us / 1000;
    const bool is_period = r->moments->until_us / 1000 > ms;
    if (p->l->s->hides_time)
        return;
    if (!p->l->compact && p->l->s->t->imported)
        draw_origin(p->l->s, o, &p->l->s->t->events[r->moments->seq - 1], y + 11 * PX);
    else if (!p->l->compact && (is_period || ms != r->before_us / 1000 || row_at == p->from))
        draw_instant(a, o, ms, y + 11 * PX);
    if (!p->l->compact && is_period)
        svg_text(o, "d", 42 * PX, y + 11 * PX, SVG_START,
                 words_join(a, "–", words_number(a, r->moments->until_us / 1000), NULL));
    if (!r->moments->silence_us)
        return;
    const char *silence = words_join(a, "+", diagram_silence(p->l->s, r->moments->silence_us), NULL);
    const int32_t line = silence_y(p, row_at);
    const int32_t width = words_width(silence, 10, false);
    const int32_t x = p->l->compact ? silence_x(p, line, width) : 8 * PX;
    if (p->l->compact)
        svg_rect(o, is_shaded(p, x, line, width) ? "in" : "bg", x - PX, line - 6 * PX,
                 width + 2 * PX, 12 * PX, 0);
    page_cover(p, x, line - 5 * PX, width, 11 * PX);
    svg_text(o, "d", x, line + 4 * PX, SVG_START, silence);
}

static void draw_marks(const page *p, sim_text *o, const moment *m, int32_t y)
{
    const int32_t x = p->l->x[m->column];
    int32_t at = y + 7 * PX;
    for (uint32_t i = 0; i < 2; i++) {
        if (!(m->marks >> i & 1))
            continue;
        svg_fact(o, x, at, i);
        at += 15 * PX;
    }
}

static void draw_node(const page *p, sim_text *o, const moment *m, int32_t y, int32_t height)
{
    const int32_t x = p->l->x[m->column];
    const bool sends = m->sent || m->next_joined;
    if (m->head.first->kind == SIM_EVENT_CRASH)
        svg_cross(o, x, y + 7 * PX, 12 * PX);
    else if (!m->after.down && (!m->card.right || m->card.top))
        svg_line(o, "act", x, y, x, y + (m->card.right ? m->card.top : height));
    if (m->card.right && sends && m->card.bottom < height)
        svg_line(o, "act", x, y + m->card.bottom, x, y + height);
    draw_marks(p, o, m, y);
}

static void draw_moment(page *p, sim_text *o, const moment *m, int32_t y, int32_t height)
{
    excerpt *s = p->l->s;
    sim_text_put(o, "<g");
    svg_count(o, "data-seq", m->seq);
    if (m->column >= 0 && column_is_client(s, m->column))
        svg_attribute(o, "data-load", load_lifelines_name(s, m->column));
    else if (m->column >= 0)
        svg_attribute(o, "data-node", names_words(s, s->columns[m->column].nodes));
    sim_text_char(o, '>');
    if (s->t->imported) {
        sim_text quote = {0};
        trace_origin_quote(s->t, s->t->events[m->seq - 1].origin, &quote);
        svg_title(o, sim_arena_keep(&s->arena, &quote));
    }
    for (const label *line = m->labels; line; line = line->next) {
        if (!line->side)
            draw_script_line(p, o, line, y + line->line * LINE);
    }
    const bool pale = moment_is_pale(s, m);
    p->has_pale |= pale;
    p->has_failure |= m->kind >= MOMENT_FAILURE && m->kind != MOMENT_NOTE;
    if (pale && m->card.right) /* the lifeline must not shine through */
        draw_card_shape(o, "bg", m, y);
    sim_text_put(o, pale ? "<g class=\"pale\">" : "");
    if (m->card.right)
        draw_card(p, o, m, y);
    else if (m->column >= 0)
        draw_beside(p, o, m, y);
    if (m->kind == MOMENT_NODE)
        draw_node(p, o, m, y, height);
    else if (m->gives_up)
        svg_cross(o, p->l->x[m->column], y + 7 * PX, 12 * PX);
    else if (m->kind == MOMENT_LOAD && !m->card.right)
        svg_line(o, "act", p->l->x[m->column], y, p->l->x[m->column], y + height);
    else if (m->column < 0)
        band_draw(p, m, y);
    sim_text_put(o, pale ? "</g></g>\n" : "</g>\n");
}

static void draw_rows(page *p, sim_text *o)
{
    for (int32_t i = p->from; i < p->to; i++) {
        const layout_row *r = &p->l->rows[i];
        if (r->reminder && i > p->from)
            partition_standing(p->l, p, i, y_of(p, i) - r->above + 4 * PX);
        draw_time(p, o, r, i, y_of(p, i));
        for (const moment *m = r->moments; m; m = m->next_in_row)
            draw_moment(p, o, m, y_of(p, i), r->height);
    }
}

void page_draw(page *p)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    node_state first[SIM_NODES_MAX];
    memcpy(first, p->now, (size_t)l->s->columns_n * sizeof *first);
    p->strokes_n = p->shades_n = 0;
    p->bends = p->covers = NULL;
    p->has_pale = p->has_failure = false;
    p->legend = 0;
    p->start = heading_height(l, first) + partition_caption(l, NULL, p->from, 0);
    p->shift = p->start + partition_standing(l, NULL, p->from, 0) + l->rows[p->from].lead -
               l->rows[p->from].top;
    p->end = bottom_of(p, p->to - 1) + heading_foot_space(l);
    if (layout_is_slide(l)) /* the logs stay in place between slides */
        p->end = length_max(p->end, SLIDE_HEIGHT - LOGS - l->count_height);

    groups_shade(p);
    partial_cuts_shade(p);
    page_draw_lifelines(p);
    partition_caption(l, o, p->from, heading_height(l, first));
    partition_standing(l, p, p->from, p->start);
    sim_text_char(o, '\n');
    p->first_arrow = p->strokes_n;
    draw_arrows(p, o, false);
    p->first_lost = p->strokes_n;
    draw_arrows(p, o, true);
    draw_rows(p, o);
    groups_draw_borders(p);
    partial_cuts_mark(p);
    for (int32_t i = 0; p->to == l->rows_n && i < l->s->columns_n; i++)
        p->now[i] = l->s->end[l->s->columns[i].first];
    heading_draw(p, first);
}
