/* labels.c - each label gets a side of its lifeline and the first free lines of its row there.
 *
 * A row becomes as high as it needs, so there is always a place, and no two labels overlap. */
#include "traces/picture/page.h"
#include <string.h>

/* ---- columns --------------------------------------------------------------------------- */

enum { LANE_MIN = 112 * PX, LANE_MAX = 250 * PX, SMALL_BELOW = 125 * PX, OUTSIDE = 106 * PX };

/* Two lifelines share the room between them; the first and the last one have as much outside.
 * A page becomes wider than was asked for when its words would have no room. */
static void find_columns(layout *l)
{
    const int32_t n = l->s->columns_n, asked = (int32_t)l->s->options.width * PX;
    const int32_t room = (asked ? asked : TRACE_PICTURE_WIDTH * PX) - MARGIN - EDGE;
    int32_t lane = room / n, outside = lane / 2;
    if (outside < OUTSIDE) {
        outside = OUTSIDE;
        lane = n > 1 ? (room - 2 * outside) / (n - 1) : 2 * OUTSIDE;
        lane = lane > LANE_MIN ? lane : LANE_MIN;
    } else if (lane > LANE_MAX && !asked) {
        lane = LANE_MAX;
        outside = LANE_MAX / 2;
    }
    /* With one or two nodes the title may need more than they do. */
    const int32_t title = words_width(l->s->t->header.title, 16, true) + 24 * PX;
    const int32_t spare = (title < room ? title : room) - (lane * (n - 1) + 2 * outside);
    outside += spare > 0 ? spare / 2 : 0;
    for (int32_t i = 0; i < n; i++)
        l->x[i] = MARGIN + outside + lane * i;
    l->width = (l->x[n - 1] + outside + EDGE + PX - 1) / PX * PX;
    l->margin = MARGIN;
    l->lane = lane;
    l->small = lane < SMALL_BELOW;
}

/* A slide or a paper has a fixed width, so its labels may have to cross a lifeline. */
static void find_compact_columns(layout *l)
{
    l->compact = l->small = true;
    l->width = sheet_width(&(sheet){.options = &l->s->options}, 0);
    l->margin = EDGE;
    l->lane = (l->width - l->margin - EDGE) / l->s->columns_n;
    for (int32_t i = 0; i < l->s->columns_n; i++)
        l->x[i] = l->margin + l->lane / 2 + l->lane * i;
}

int32_t layout_stub(const layout *l)
{
    return l->lane / 3 < 34 * PX ? l->lane / 3 : 34 * PX;
}

/* ---- arrows ---------------------------------------------------------------------------- */

enum { CROSSED_MAX = 64 }; /* rows; of a longer arrow only the ends are drawn */

/* Returns whether an arrow of the row takes the same way, and now stands for both. */
static bool merge_arrow(layout_row *r, const arrow *a)
{
    for (arrow *b = r->coming; b; b = b->next_coming) {
        if (b->from == a->from && b->x0 == a->x0 && b->x1 == a->x1) {
            b->led |= a->led;
            return true;
        }
    }
    return false;
}

static void add_crossings(layout *l, const arrow *a)
{
    for (int32_t i = a->from + 1; i < a->to && a->to - a->from <= CROSSED_MAX; i++) {
        crossing *c = sim_arena_take(&l->s->arena, sizeof *c);
        *c = (crossing){l->rows[i].crossings, a};
        l->rows[i].crossings = c;
    }
}

static void add_arrow(layout *l, moment *m, const message *x)
{
    const excerpt *s = l->s;
    const int32_t from = s->column_of[message_from(x)], to = s->column_of[message_to(x)];
    const bool here = x->from && from >= 0 && from != to;
    arrow a = {.x = x, .m = m, .from = here ? moment_shown_in(x->from)->row : -1, .to = m->row};
    a.x1 = l->x[m->column < 0 ? to : m->column];
    if (m->near)
        a.x1 = l->x[from] + layout_stub(l) * m->toward;
    else if (m->kind == MOMENT_LOSS)
        a.x1 += 16 * PX * m->toward;
    a.x0 = here ? l->x[from] : a.x1 + layout_stub(l) * m->toward;
    layout_row *end = &l->rows[a.to];
    a.led = message_led(s, m, x);
    if (merge_arrow(end, &a))
        return;
    arrow *kept = sim_arena_take(&l->s->arena, sizeof *kept), **last = &end->coming;
    *kept = a;
    while (*last)
        last = &(*last)->next_coming;
    *last = kept;
    if (!here)
        return;
    kept->next_leaving = l->rows[a.from].leaving;
    l->rows[a.from].leaving = kept;
    l->rows[a.from + 1].through++;
    l->rows[a.to + 1].through--;
    l->rows[a.from + 1].replies += message_is_answer(x->send);
    l->rows[a.to + 1].replies -= message_is_answer(x->send);
    add_crossings(l, kept);
}

/* What was sent above a line that folds its arrival ends there. */
static void add_arrows_into(layout *l, moment *line)
{
    for (const moment *m = line->fold.all; m; m = m->next_folded) {
        for (const message *x = m->received; x; x = x->next_received) {
            if (m->kind == MOMENT_NODE && x->from &&
                moment_shown_in(x->from)->kind != MOMENT_FOLD)
                add_arrow(l, line, x);
        }
    }
}

/* How many arrows run through this place. */
static int32_t count_crossings(const layout_row *r, int32_t index, int32_t left, int32_t right)
{
    int32_t n = 0;
    for (const crossing *c = r->crossings; c; c = c->next) {
        const arrow *a = c->a;
        /* it leaves below the words of its row; a row is 10 high, its words 4 */
        const int64_t whole = (a->to - a->from) * 10 - 4, at = (index - a->from) * 10 - 4;
        const int32_t run = a->x1 - a->x0;
        const int32_t in = a->x0 + (int32_t)(run * at / whole);
        const int32_t out = a->x0 + (int32_t)(run * (at + 4) / whole);
        n += (in > out ? in : out) > left && (in < out ? in : out) < right;
    }
    return n;
}

/* ---- places ---------------------------------------------------------------------------- */

enum { APART = 4 * PX };

static bool is_free(const layout_row *r, int32_t line, int32_t lines, int32_t left,
                    int32_t right)
{
    for (const occupied *p = r->places; p; p = p->next) {
        if (p->line >= line && p->line < line + lines && left < p->right && right > p->left)
            return false;
    }
    return true;
}

static void take(layout *l, layout_row *r, int32_t line, int32_t left, int32_t right)
{
    occupied *p = sim_arena_take(&l->s->arena, sizeof *p);
    *p = (occupied){r->places, line, left - APART, right + APART};
    r->places = p;
    r->lines = line + 1 > r->lines ? line + 1 : r->lines;
}

/* ---- lines ----------------------------------------------------------------------------- */

enum { LINES_MAX = 8, WHOLE_MAX = 12 /* bytes; so short a text is not broken */ };
enum {
    COST_LINE = 10,
    COST_CROSSED = 6,
    COST_SIDE = 5,
    COST_SPLIT = 20, /* what a node did at once stands on one side */
    COST_SHADE = 12,
    COST_BREAK = 12,
    COST_LIFELINE = 40,
    COST_IDLE_LIFELINE = 4,
    COST_CUT = 1000,
    NO_OTHER_SIDE = 1000000,
};

typedef struct wrapped {
    pieces all;
    uint32_t ends[LINES_MAX]; /* where each line ends */
    int32_t lines, width, penalty;
} wrapped;

static bool fits(const layout *l, const piece *p, const char *text, int32_t room)
{
    const piece part = {p->look, p->term, text};
    return piece_width(&part, l->small) <= room;
}

/* Long texts are broken between words. */
static void break_pieces(layout *l, const pieces *in, int32_t room, wrapped *out)
{
    for (uint32_t i = 0; i < in->n; i++) {
        const piece *p = &in->at[i];
        if (look_is_box(p->look) || fits(l, p, p->text, room) || strlen(p->text) <= WHOLE_MAX) {
            if (out->all.n < PIECES_MAX)
                out->all.at[out->all.n++] = *p;
            continue;
        }
        const char *text = p->text, *line, *colon = strstr(text, ": ");
        if (colon && fits(l, p, colon + 2, room)) { /* "client asks:", and below it what */
            const char *who = sim_arena_text(&l->s->arena, text, (size_t)(colon + 1 - text));
            pieces_add(&out->all, p->look, who);
            pieces_add(&out->all, p->look, colon + 2);
            out->penalty += COST_BREAK;
            continue;
        }
        for (int n = 0; (line = words_line(&l->s->arena, &text, room - APART,
                                           piece_size(p, l->small), look_is_strong(p->look)));
             n++) {
            pieces_add(&out->all, p->look, line);
            out->penalty += n ? COST_BREAK : 0;
            out->penalty += strstr(p->text, line) ? 0 : COST_CUT;
        }
    }
}

static void wrap(layout *l, const pieces *in, int32_t room, wrapped *out)
{
    *out = (wrapped){0};
    break_pieces(l, in, room, out);
    int32_t used = 0;
    for (uint32_t i = 0; i < out->all.n; i++) {
        piece *p = &out->all.at[i];
        int32_t width = piece_width(p, l->small);
        if (width > room) {
            *p = piece_cut(&l->s->arena, p, room, l->small);
            width = piece_width(p, l->small);
            out->penalty += COST_CUT;
        }
        if (used && used + width > room) {
            if (out->lines + 1 == LINES_MAX) {
                out->all.n = i;
                out->penalty += COST_CUT;
                break;
            }
            out->ends[out->lines++] = i;
            used = 0;
        }
        used += width;
        out->width = used > out->width ? used : out->width;
    }
    out->ends[out->lines++] = out->all.n;
}

/* ---- a label beside its lifeline ------------------------------------------------------- */

typedef struct attempt {
    wrapped text;
    int32_t side, line, left, right, cost;
} attempt;

/* Would it reach into the shade of a neighbour, or out of its own? */
static bool crosses_shade(const layout *l, const moment *m, int32_t side, int32_t width)
{
    const int32_t next = m->column + side;
    if (width + BESIDE <= l->lane / 2 || next < 0 || next >= l->s->columns_n)
        return false;
    const server_cuts *cuts = l->rows[m->row].cuts;
    return cuts &&
           !sim_has(cuts[l->s->columns[next].first].group, l->s->columns[m->column].first);
}

/* To save a line of a slide, a label may cross the next lifeline where nothing happens on that.
 */
static bool can_cross(const layout *l, const moment *m, int32_t side)
{
    for (const moment *other = l->rows[m->row].moments; other; other = other->next_in_row)
        if (other->column == m->column + side)
            return false;
    return layout_is_slide(l);
}

static void try_side(layout *l, const moment *m, const pieces *p, int32_t side,
                     const int32_t *below, attempt *out)
{
    const layout_row *r = &l->rows[m->row];
    const int32_t x = l->x[m->column], edge = side > 0 ? l->width - EDGE - x : x - l->margin;
    int32_t reach = l->lane - 8 * PX;
    wrap(l, p, length_min(reach, edge) - BESIDE, &out->text);
    while (l->compact && reach < edge &&
           (out->text.penalty >= COST_CUT || out->text.lines > 4)) {
        reach += l->lane;
        wrap(l, p, length_min(reach, edge) - BESIDE, &out->text);
        out->text.penalty += COST_LIFELINE;
    }
    if (out->text.lines > 1 && reach < edge && can_cross(l, m, side)) {
        wrapped wider;
        wrap(l, p, length_min(reach + l->lane / 2, edge) - BESIDE, &wider);
        wider.penalty += COST_IDLE_LIFELINE;
        out->text = wider.lines < out->text.lines && reach < l->lane ? wider : out->text;
    }
    const int32_t width = out->text.width;
    out->side = side;
    out->left = side > 0 ? x + BESIDE : x - BESIDE - width;
    out->right = out->left + width;
    out->line = below[side > 0];
    while (!is_free(r, out->line, out->text.lines, out->left, out->right))
        out->line++;
    out->cost = COST_LINE * (out->line + out->text.lines) + out->text.penalty +
                COST_CROSSED * count_crossings(r, m->row, out->left, out->right) +
                (crosses_shade(l, m, side, width) ? COST_SHADE : 0);
}

/* below: the lines on each side that the moment's own labels have taken. */
static int32_t place_label(layout *l, moment *m, const pieces *p, int32_t prefer, int32_t least,
                           int32_t *below)
{
    attempt best, other;
    try_side(l, m, p, prefer, below, &best);
    if (least < NO_OTHER_SIDE) {
        try_side(l, m, p, -prefer, below, &other);
        if (other.cost + least < best.cost)
            best = other;
    }
    uint32_t from = 0;
    for (int32_t i = 0; i < best.text.lines; i++) {
        take(l, &l->rows[m->row], best.line + i, best.left, best.right);
        layout_add_label(l, m, best.side, best.line + i, best.text.all.at + from,
                         best.text.ends[i] - from);
        from = best.text.ends[i];
    }
    below[best.side > 0] = best.line + best.text.lines;
    return best.side;
}

static void place_message(layout *l, moment *m, int32_t *below)
{
    pieces p = {0};
    if (!m->received)
        return;
    message_words(l->s, m, &p);
    message_senders(l->s, m, &p);
    place_label(l, m, &p, m->toward,
                m->kind != MOMENT_LOSS ? COST_SIDE
                : l->compact           ? COST_CUT / 2
                                       : NO_OTHER_SIDE,
                below);
}

/* What it did, by choice on the other side: first what has a box, and one line for each, but a
 * vote stands behind the term that it is for. */
static void place_effects(layout *l, moment *m, int32_t *below)
{
    int32_t side = m->toward ? -m->toward : 1, least = COST_SIDE;
    for (int boxes = 1; boxes >= 0; boxes--) {
        pieces p = {0};
        for (const effect *x = m->effects; x; x = x->next) {
            const uint32_t before = p.n;
            effect_words(l->s, m, x, &p);
            if (p.n == before || look_is_box(p.at[before].look) != (boxes != 0)) {
                p.n = before;
                continue;
            }
            if (x->e->kind == SIM_EVENT_TERM && x->next && x->next->e->kind == SIM_EVENT_VOTE)
                continue;
            side = place_label(l, m, &p, side, least, below);
            least = COST_SPLIT;
            p.n = 0;
        }
    }
    for (uint32_t i = 0; i < l->s->focus.losses_n; i++) {
        if (!moment_labels_loss(l->s, m, i))
            continue;
        pieces p = {0};
        pieces_add(&p, LOOK_TROUBLE,
                   loss_words(&l->s->arena, l->s->t, &l->s->focus.losses[i], false));
        side = place_label(l, m, &p, side, least, below);
    }
}

/* ---- the script, in the margin --------------------------------------------------------- */

enum { SCRIPT_X = 52 * PX, SCRIPT_ROOM = MARGIN - SCRIPT_X - 8 * PX, SCRIPT_PX = 10 };
enum { SCRIPT_LINES_MAX = 12, SCRIPT_WRAPPED_MAX = 6 };

static void add_script_line(layout *l, moment *m, const char *text, const trace_event *e)
{
    layout_row *r = &l->rows[m->row];
    int32_t line = 0;
    while (!is_free(r, line, 1, 0, l->margin - 8 * PX))
        line++;
    const piece p = {LOOK_SCRIPT, 0, text};
    layout_add_label(l, m, 0, line, &p, 1)->script = e;
    take(l, r, line, 0, l->margin - 8 * PX);
}

static void place_script(layout *l, moment *m)
{
    sim_arena *a = &l->s->arena;
    int32_t lines = 0;
    for (const script_line *x = m->script; x && !l->compact; x = x->next) {
        const char *text = script_words(a, x->e);
        if (x->count > 1)
            text = words_join(a, words_number(a, x->count), "× ", text, NULL);
        if (lines >= SCRIPT_LINES_MAX && x->next) {
            add_script_line(l, m, "…", x->e);
            while (x->next)
                x = x->next;
            text = script_words(a, x->e);
        }
        for (int n = 0; n < SCRIPT_WRAPPED_MAX && *text; n++, lines++) {
            const int32_t room = SCRIPT_ROOM - (n ? 7 * PX : 0);
            const char *part = n + 1 < SCRIPT_WRAPPED_MAX
                                   ? words_line(a, &text, room, SCRIPT_PX, false)
                                   : words_cut(a, text, room, SCRIPT_PX, false);
            if (part)
                add_script_line(l, m, words_join(a, n ? "  " : "", part, NULL), x->e);
            text += strspn(text, " \n");
        }
    }
}

/* ---- all together ---------------------------------------------------------------------- */

static void fill_rows(layout *l)
{
    const excerpt *s = l->s;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        layout_row *r = &l->rows[m->row];
        if (r->moments)
            r->moments_last->next_in_row = m;
        else
            r->at_us = m->at_us;
        r->moments = r->moments ? r->moments : m;
        r->moments_last = m;
        r->cuts = m->cuts;
        for (const message *x = m->received; x; x = x->next_received)
            add_arrow(l, m, x);
        add_arrows_into(l, m);
    }
}

static void place_row(layout *l, layout_row *r)
{
    int32_t below[SIM_NODES_MAX][2] = {{0}};
    r->places = NULL;
    r->lines = 1;
    for (moment *m = r->moments; m; m = m->next_in_row) {
        m->labels = NULL;
        const uint32_t symbols = m->marks & ~(uint32_t)MARK_LOSS ? sim_count(m->marks & ~(uint32_t)MARK_LOSS) : m->after.down;
        for (uint32_t i = 0; m->column >= 0 && i < symbols; i++) /* on its lifeline */
            take(l, r, (int32_t)i, l->x[m->column] - 3 * PX, l->x[m->column] + 3 * PX);
    }
    for (moment *m = r->moments; m; m = m->next_in_row) {
        if (m->kind != MOMENT_LOSS)
            place_script(l, m);
        if (m->column < 0)
            r->lines = length_max(r->lines, band_place(l, m));
        else if (m->kind == MOMENT_NODE)
            place_message(l, m, below[m->column]);
    }
    for (moment *m = r->moments; m; m = m->next_in_row) {
        int32_t own[2] = {0};
        if (m->kind != MOMENT_LOSS)
            continue;
        place_script(l, m);
        place_message(l, m, own);
    }
    for (moment *m = r->moments; m; m = m->next_in_row) {
        if (m->column >= 0)
            place_effects(l, m, below[m->column]);
    }
    const bool is_bare = !r->places && r->moments->column != EVERYWHERE; /* a timer, say */
    r->height = is_bare && layout_is_slide(l) ? 5 * PX : r->lines * LINE + 2 * PX;
}

void layout_break(layout *l, int32_t from, int32_t to)
{
    for (int32_t i = from; i < to && !layout_is_slide(l); i++) {
        for (const arrow *a = l->rows[i].leaving; a; a = a->next_leaving) {
            if (a->to < to || a->m->near || a->m->column < 0)
                continue;
            a->m->absent_senders |= sim_one(message_from(a->x));
            place_row(l, &l->rows[a->to]);
        }
    }
}

void layout_stack(layout *l)
{
    int32_t y = 0;
    for (layout_row *r = l->rows; r < l->rows + l->rows_n; r++) {
        r->top = y + r->above;
        y = r->top + r->height;
    }
}

static bool has_frame(const layout_row *r)
{
    return r->moments->kind >= MOMENT_FAILURE;
}

/* A slide has only as much space between two rows as their arrows and frames need. */
static void find_space(const layout *l, layout_row *r)
{
    const layout_row *before = r > l->rows ? r - 1 : r;
    const bool silent = r->moments->silence_us != 0;
    bool crosses = false;
    for (const arrow *a = r->coming; a; a = a->next_coming)
        crosses |= a->m->kind == MOMENT_LOSS;
    if (!layout_is_slide(l)) {
        const bool is_near = r->moments->kind == MOMENT_PASSED && !silent;
        r->above = (is_near ? 10 : 20) * PX + (silent ? 16 * PX : 0);
        r->lead = 12 * PX + (silent ? 16 * PX : 0);
        return;
    }
    r->lead = (silent || crosses ? 16 : r->coming ? 12 : 5) * PX;
    r->above = length_max(r->lead, has_frame(r) || has_frame(before) ? 9 * PX : 0);
    r->above += silent && (has_frame(r) || has_frame(before)) ? 3 * PX : 0;
}

static void place_rows(layout *l)
{
    int32_t through = 0, replies = 0;
    uint64_t before_us = l->s->moments.n ? l->s->t->events[l->s->first - 1].at_us : 0;
    for (int32_t i = 0; i < l->rows_n; i++) {
        layout_row *r = &l->rows[i];
        r->before_us = before_us;
        find_space(l, r);
        place_row(l, r);
        before_us = r->at_us;
        r->through = through += r->through;
        r->replies = replies += r->replies;
    }
    uint64_t first = l->s->last + 1;
    for (int32_t i = l->rows_n; i >= 0; i--) {
        for (const moment *m = l->rows[i].moments; m; m = m->next_in_row)
            first = m->seq < first ? m->seq : first;
        l->rows[i].first_seq = i ? first : l->s->first;
    }
}

void layout_make(layout *l, excerpt *s)
{
    *l = (layout){.s = s, .rows_n = s->moments.at[s->moments.n - 1]->row + 1};
    l->rows = sim_arena_take(&s->arena, ((size_t)l->rows_n + 1) * sizeof *l->rows);
    if (s->options.medium)
        find_compact_columns(l);
    else
        find_columns(l);
    fill_rows(l);
    place_rows(l);
}
