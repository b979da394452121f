/* labels.c - finds the columns, arrows and rows of a section, and the script's place in the
 * margin. beside.c and cards.c place the words of the servers.
 *
 * A row becomes as high as it needs, so there is always a place, and no two labels overlap. */
#include "traces/picture/page.h"
#include <stdlib.h>
#include <string.h>

/* ---- columns --------------------------------------------------------------------------- */

enum { LANE_MIN = 112 * PX, LANE_MAX = 250 * PX, SMALL_BELOW = 125 * PX, OUTSIDE = 106 * PX };
enum { LOAD_LANE = 100 * PX, LOAD_OUTSIDE = 92 * PX };

/* Returns the lanes in which a border runs at some time, as groups_borders() does. Also makes
 * room for ribbons, if the section has any. */
static sim_set survey_cuts(layout *l)
{
    const server_cuts *cuts = l->s->cuts;
    sim_set borders = groups_borders(l, cuts);
    l->has_ribbons = partial_cuts_exist(l, cuts);
    for (size_t i = 0; i < l->s->moments.n; i++) {
        if (l->s->moments.at[i]->cuts == cuts)
            continue;
        cuts = l->s->moments.at[i]->cuts;
        borders |= groups_borders(l, cuts);
        l->has_ribbons |= partial_cuts_exist(l, cuts);
    }
    l->beside = l->has_ribbons ? RIBBON + 2 * PX : BESIDE;
    return borders;
}

/* A lane with a border has room for "AppendEntries" on each side of it. */
static int32_t border_lane(const layout *l, bool small)
{
    return 2 * (l->beside + BORDER_INSET + words_width("AppendEntries", small ? 10 : 11, true) +
                4 * PX);
}

/* The words of a load are short.  A border also runs between the nodes and the loads that
 * have no place among them. */
static void place_columns(layout *l, int32_t first, sim_set borders)
{
    const int32_t wide = length_max(l->lane, border_lane(l, l->small));
    l->x[0] = first;
    for (int32_t i = 1; i < l->s->columns_n; i++) {
        const int clients =
            l->compact ? 0 : !column_is_placed(l->s, i - 1) + !column_is_placed(l->s, i);
        const bool has_border = sim_has(borders, (sim_id)i) || (borders && clients);
        l->x[i] = l->x[i - 1] + (clients == 2 ? LOAD_LANE : has_border ? wide : l->lane);
    }
}

/* Two lifelines share the room between them; the first and the last one have as much outside.
 * A page becomes wider than was asked for when its words would have no room. */
static void find_columns(layout *l, sim_set borders)
{
    const int32_t n = l->s->columns_n, asked = (int32_t)l->s->options.width * PX;
    l->margin = !l->s->is_figure ? MARGIN : l->s->hides_time ? TIMELESS_MARGIN : FIGURE_MARGIN;
    const int32_t room = (asked ? asked : TRACE_PICTURE_WIDTH * PX) - l->margin - EDGE;
    const int32_t ribbon = l->beside - BESIDE, wide = border_lane(l, false);
    const int32_t wide_n = room / n < wide ? (int32_t)sim_count(borders) : 0;
    int32_t lane = (room - wide_n * wide) / (n - wide_n), outside = lane / 2;
    if (outside < OUTSIDE + ribbon) {
        const int32_t others = n - 1 - wide_n;
        outside = OUTSIDE + ribbon;
        lane = others ? (room - 2 * outside - wide_n * wide) / others : 2 * outside;
        lane = length_max(lane, LANE_MIN + 2 * ribbon);
    } else if (lane > LANE_MAX && !asked) {
        lane = LANE_MAX;
        outside = LANE_MAX / 2;
    }
    l->lane = lane;
    l->small = lane - 2 * ribbon < SMALL_BELOW;
    place_columns(l, 0, borders);
    /* With one or two nodes the title may need more than they do. */
    const int32_t title =
        words_width(l->s->is_figure ? excerpt_title(l->s) : l->s->t->header.title, 16, true) +
        24 * PX;
    const int32_t least = wide_n || title > room ? room : title;
    outside += length_max(least - (l->x[n - 1] + 2 * outside), 0) / 2;
    place_columns(l, l->margin + (column_is_client(l->s, 0) ? LOAD_OUTSIDE : outside), borders);
    l->width = (l->x[n - 1] + outside + EDGE + PX - 1) / PX * PX;
}

enum {
    CARDS_BELOW = 130 * PX,        /* a narrower lane has no room for most labels */
    COMPACT_OUTSIDE_MIN = 36 * PX, /* so that the outer cards have room for "candidate" */
};

/* A slide or a paper has a fixed width, however many columns share it. */
static void find_compact_columns(layout *l, sim_set borders)
{
    l->compact = l->small = true;
    l->width = sheet_width(&(sheet){.options = &l->s->options}, 0);
    l->margin = EDGE;
    l->lane = (l->width - l->margin - EDGE) / l->s->columns_n;
    l->cards = l->lane < CARDS_BELOW;
    const int32_t wide = border_lane(l, true), wide_n = (int32_t)sim_count(borders);
    const bool widens = !l->cards && l->lane < wide;
    if (widens)
        l->lane = (l->width - l->margin - EDGE - wide_n * wide) / (l->s->columns_n - wide_n);
    const int32_t outside = length_max(l->margin + l->lane / 2, COMPACT_OUTSIDE_MIN);
    if (outside == COMPACT_OUTSIDE_MIN && l->s->columns_n > 1)
        l->lane = (l->width - 2 * outside) / (l->s->columns_n - 1);
    place_columns(l, outside, widens ? borders : 0);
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

/* The row from whose bottom a message to the moment leaves.  If remarks follow the sender's
 * row in the same instant, it leaves below them, so that it need not bend around them. */
static int32_t leaving_row(const layout *l, const message *x, const moment *m)
{
    const moment *sender = moment_shown_in(x->from);
    while (sender->loss_below && sender->loss_below->row < m->row)
        sender = sender->loss_below;
    int32_t row = sender->row;
    while (row + 1 < m->row && band_is_remark(l, l->rows[row + 1].moments) &&
           l->rows[row + 1].at_us / 1000 == sender->at_us / 1000)
        row++;
    return row;
}

static void add_arrow(layout *l, moment *m, const message *x)
{
    const excerpt *s = l->s;
    const int32_t from = message_from_column(s, x), to = message_to_column(s, x);
    const bool here = x->from && from >= 0 && from != to;
    arrow a = {.x = x, .m = m, .from = here ? leaving_row(l, x, m) : -1, .to = m->row};
    a.x1 = l->x[m->column < 0 ? to : m->column];
    if (m->near)
        a.x1 = l->x[from] + layout_stub(l) * (to > from ? 1 : -1);
    else if (m->kind == MOMENT_LOSS)
        a.x1 += LOSS_ASIDE * m->toward;
    a.x0 = here || arrow_is_resumed(s, x) ? l->x[from] : a.x1 + layout_stub(l) * m->toward;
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
    l->rows[a.from + 1].replies += message_answers(x);
    l->rows[a.to + 1].replies -= message_answers(x);
    add_crossings(l, kept);
}

/* What was sent above a line that folds its arrival ends there, unless the line counts it. */
static void add_arrows_into(layout *l, moment *line)
{
    if (excerpt_counts_messages(l->s))
        return;
    for (const moment *m = line->fold.all; m; m = m->next_folded) {
        for (const message *x = m->received; x; x = x->next_received) {
            if (m->kind == MOMENT_NODE && x->from &&
                moment_shown_in(x->from)->kind != MOMENT_FOLD)
                add_arrow(l, line, x);
        }
    }
}

/* ---- the script, in the margin --------------------------------------------------------- */

enum { SCRIPT_X = 52 * PX, SCRIPT_ROOM = MARGIN - SCRIPT_X - 8 * PX, SCRIPT_PX = 10 };
enum { SCRIPT_LINES_MAX = 12, SCRIPT_WRAPPED_MAX = 6 };

static void add_script_line(layout *l, moment *m, const char *text, const trace_event *e)
{
    const piece p = {LOOK_SCRIPT, 0, text};
    layout_add_label(l, m, 0, l->rows[m->row].script_lines++, &p, 1)->script = e;
}

/* The line that has caused a moment stands beside it, so the lines before it rise above its row.
 * A cross stands at the upper edge of its row, and so its `drop` rises too. */
static void raise_script(layout *l, moment *m)
{
    const trace_event *e = m->head.first;
    const bool is_dropped = m->kind == MOMENT_LOSS && !m->in_flight &&
                            e->as->message.drop == SIM_DROP_SCRIPT;
    const label *own = m->labels;
    while (own && (is_dropped ? own->script->line != e->line : own->script->seq != e->cause))
        own = own->next;
    if (!own || m->column == EVERYWHERE)
        return;
    layout_row *r = &l->rows[m->row];
    r->script_above = own->line + is_dropped;
    r->script_lines -= r->script_above;
    for (label *line = m->labels; line; line = line->next)
        line->line -= r->script_above;
}

static void place_script(layout *l, moment *m)
{
    sim_arena *a = &l->s->arena;
    int32_t lines = 0;
    for (const script_line *x = m->script; x && !l->compact && !l->s->is_figure; x = x->next) {
        const char *text = script_line_words(a, x);
        if (lines >= SCRIPT_LINES_MAX && x->next) {
            add_script_line(l, m, "…", x->e);
            while (x->next)
                x = x->next;
            text = script_line_words(a, x);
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
        if (!excerpt_is_loaded(s))
            add_arrows_into(l, m);
    }
}

/* An arrow that ran through an arrowhead, or through a server at work, would seem to end there.
 */
static void occupy_ends(layout *l, layout_row *r)
{
    enum { HEAD_HEIGHT = 8 * PX, HEAD_NEAR = 6 * PX, HEAD_FAR = 14 * PX, BAR_HALF = 3 * PX };
    for (const moment *m = r->moments; m; m = m->next_in_row)
        if (m->kind == MOMENT_NODE || m->kind == MOMENT_LOAD)
            layout_occupy(l, r,
                          (occupied){NULL, l->x[m->column] - BAR_HALF,
                                     l->x[m->column] + BAR_HALF, 0, r->height});
    for (const arrow *a = r->coming; a && r->above > HEAD_HEIGHT + 3 * PX; a = a->next_coming) {
        const int32_t back = a->x0 > a->x1 ? 1 : -1;
        const int32_t one = a->x1 + HEAD_NEAR * back, other = a->x1 + HEAD_FAR * back;
        if (a->m->kind == MOMENT_NODE || a->m->kind == MOMENT_LOAD)
            layout_occupy(l, r,
                          (occupied){NULL, length_min(one, other), length_max(one, other),
                                     -HEAD_HEIGHT, 0});
    }
}

static void place_row(layout *l, layout_row *r)
{
    r->places = NULL;
    r->height = r->script_lines = 0;
    for (moment *m = r->moments; m; m = m->next_in_row) {
        m->labels = NULL;
        place_script(l, m);
        if (m == r->moments)
            raise_script(l, m);
    }
    if (r->moments->column == EVERYWHERE) {
        const int32_t lines = length_max(band_place(l, r->moments), 1);
        /* Arrows leave and bend at the bottom of the row, which must be clear of a note's box. */
        const int32_t box = r->leaving || r->crossings ? r->height + 2 * PX : 0;
        r->height = length_max(box, lines * LINE + 2 * PX);
    } else if (l->cards) {
        cards_place(l, r);
    } else {
        beside_place(l, r);
    }
    const int32_t least = layout_is_slide(l) ? 5 * PX /* for a timer, say */
                                             : length_max(r->script_lines, 1) * LINE + 2 * PX;
    r->height = length_max(r->height, least);
    occupy_ends(l, r);
}

void layout_break(layout *l, int32_t from, int32_t to)
{
    /* An arrow that leaves from below a loss can begin on the next page, without its sender. */
    enum { LOSS_ROWS = 4 };
    for (int32_t i = from; i < length_min(to + LOSS_ROWS, l->rows_n); i++) {
        for (const arrow *a = l->rows[i].leaving; a; a = a->next_leaving) {
            if (a->to < to || a->m->column < 0 || moment_shown_in(a->x->from)->row >= to)
                continue;
            if (!layout_is_slide(l) && !excerpt_is_loaded(l->s) && !a->m->near && !a->x->call &&
                i < to)
                a->m->absent_senders |= sim_one(message_from(a->x));
            a->m->far_from_sender = true;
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

/* Arrows that fan out over many lanes need more height, or they would run into each other. */
static int32_t fan_space(const layout *l, const layout_row *r)
{
    int32_t arrows = 0, lanes = 0;
    for (const arrow *a = r->coming; a; a = a->next_coming) {
        if (a->from != a->to - 1 || a->from < 0)
            continue;
        arrows++;
        lanes = length_max(lanes, (abs(a->x1 - a->x0) + l->lane / 2) / l->lane);
    }
    return arrows < 2 ? 0 : length_min(length_max(lanes - 2, 0), 4) * 5 * PX;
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
        r->above = (is_near ? 10 : 20) * PX + (silent ? 16 * PX : fan_space(l, r));
        r->lead = (r->coming ? 18 : 12) * PX + (silent ? 16 * PX : 0);
        return;
    }
    r->lead = (silent || crosses ? 16 : r->coming ? 12 : 5) * PX;
    r->lead += silent && r->coming ? 9 * PX : 0; /* the arrowheads stay below its words */
    r->above = length_max(r->lead, has_frame(r) || has_frame(before) ? 9 * PX : 0);
    if (l->cards && r->cuts != before->cuts) /* a frame ends between them */
        r->above = length_max(r->above, 8 * PX);
    r->above += silent && (has_frame(r) || has_frame(before)) ? 3 * PX : 0;
}

/* Repeats the signs of the cuts after a long stretch, at a place that no arrow passes. */
static void add_reminders(layout *l)
{
    enum { STRETCH = 420 * PX, ROWS_AFTER_MIN = 3 };
    int32_t since = 0;
    for (int32_t i = 1; i + ROWS_AFTER_MIN < l->rows_n && !layout_is_slide(l); i++) {
        layout_row *r = &l->rows[i];
        since = r->cuts == r[-1].cuts ? since + r[-1].above + r[-1].height : 0;
        if (since < STRETCH || r->through || r[1].cuts != r->cuts)
            continue;
        r->reminder = partition_standing(l, NULL, i, 0);
        r->above += r->reminder;
        since = 0;
    }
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
        /* One line fits into the usual space above a cross. */
        const bool has_free_line = r->moments->kind == MOMENT_LOSS && !r->moments->silence_us;
        const int32_t raised = length_max(r->script_above - has_free_line, 0) * LINE;
        r->above += raised;
        r->lead += raised;
        /* After a period, no single time goes without saying. */
        before_us = r->moments->until_us / 1000 > r->at_us / 1000 ? UINT64_MAX : r->at_us;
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
    const sim_set borders = survey_cuts(l);
    if (s->options.medium)
        find_compact_columns(l, borders);
    else
        find_columns(l, borders);
    l->right = l->width - EDGE;
    fill_rows(l);
    place_rows(l);
    add_reminders(l);
}
