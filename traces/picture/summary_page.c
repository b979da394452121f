/* summary_page.c - the layout of a summary, and its pages: lifelines at the left, and the
 * sentences beside them.
 *
 * A slide that would overflow is packed in steps: first its lines move closer and its logs
 * stand side by side, and then its details are left out.  A step is taken only if it leads to a
 * single slide. */
#include "traces/picture/summary_page.h"

#include "traces/picture/css.h"

enum {
    TIME_WIDTH = 56 * PX,
    CLOCK_WIDTH = 86 * PX, /* for imported logs */
    GUTTER = 7 * PX,       /* between the lifelines and the sentences */
    SIGN_HEIGHT = 11 * PX,
    BAR_HALF = 5 * PX,       /* from a lifeline without a box to an inward arrow's tip */
    DOT_RADIUS = 7 * PX / 2, /* of a sign */
    RING_RADIUS = 6 * PX,
    PEER_RADIUS = 5 * PX / 2, /* of the dot at which an inward arrow begins */
    TO_BASELINE = 7 * PX / 2, /* from the middle of a line of text */
    TITLE_PX = 16,
    LONG_TITLE_PX = 13,
    FAILURE_PADDING = 4 * PX,
    SCREEN_PAGE = 4000 * PX,
    ROW_LINES_MAX = 14,
};

/* Where the words of a row begin: beside the lifelines, or across them. */
static int32_t text_left(const layout *l, const summary_row *row)
{
    const bool has_room_for_heading = !l->packed && l->width > PAPER_WIDTH;
    const bool is_beside = row->kind == ROW_EPISODE || row->kind == ROW_LINKS ||
                           (row->kind == ROW_HEADING && has_room_for_heading);
    return is_beside ? l->right + GUTTER : l->margin + FAILURE_PADDING;
}

/* ---- columns ---- */

/* "n1", or "n2…n32 ×31" */
static const char *column_words(const layout *l, int32_t column)
{
    sim_arena *a = &l->s->arena;
    const excerpt_column *c = &l->s->columns[column];
    const char *names = l->s->t->names[c->first];
    if (c->n > 1)
        names = words_join(a, names, "…", l->s->t->names[c->last], NULL);
    if (c->n > 1 && !l->compact)
        names = words_join(a, names, " ×", words_number(a, c->n), NULL);
    return words_join(a, names, excerpt_column_build(l->s, column, l->s->first), NULL);
}

static int32_t name_px(const layout *l)
{
    return l->compact ? 10 : 11;
}

/* The lifelines get `share` percent of the width, but each at most SLIDE_LANE_MAX or
 * SCREEN_LANE_MAX.  They get more if their names need it, up to 55 percent.  So with a share of
 * 0, they get only what the names need. */
static void place_columns(layout *l, int32_t share)
{
    enum { LANE_MIN = 22 * PX, SLIDE_LANE_MAX = 52 * PX, SCREEN_LANE_MAX = 84 * PX };
    const int32_t n = l->s->columns_n;
    const int32_t room = l->width - l->margin - EDGE;
    int32_t names = LANE_MIN;
    for (int32_t i = 0; i < n; i++) {
        names = length_max(names, words_width(column_words(l, i), name_px(l), /*strong=*/true) +
                                      (4 * PX));
        if (column_ends_site(l->s, i, /*side=*/-1) &&
            column_ends_site(l->s, i, /*side=*/1)) /* a site of one column */
            names = length_max(names, small_bold_width(column_site(l->s, i)->name) + (5 * PX));
    }
    l->lane = length_min(room / 100 * share / n, l->compact ? SLIDE_LANE_MAX : SCREEN_LANE_MAX);
    l->lane = length_max(l->lane, length_min(names, room * 11 / 20 / n)) / PX * PX;
    for (int32_t i = 0; i < n; i++)
        l->x[i] = l->margin + (i * l->lane) + (l->lane / 2);
    l->right = l->margin + (n * l->lane);
}

/* ---- rows ---- */

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, " \n");
}

/* Takes from *rest as many words as fit the room that is left in a line.  Only an empty line
 * may end within a word.  Any other line then takes nothing, and gets NULL. */
static const char *take_words(layout *l, const piece *p, const char **rest, int32_t room,
                              bool is_line_empty)
{
    sim_arena *a = &l->s->arena;
    const int32_t size = piece_size(p, l->small);
    const char *from = *rest;
    const char *line = words_line(a, rest, room, size, look_is_strong(p->look));
    /* words_line() shortens a word that is too wide, with "…".  The text itself may go on like
     * that, as "2@1…5@1" does, so the line must also have all that was taken. */
    const bool is_whole =
        sim_starts_with(from, line) && skip_blanks(from + strlen(line)) >= *rest;
    const bool splits_word = **rest && !strchr(" \n", **rest);
    if (is_whole && (is_line_empty || !splits_word))
        return line;
    *rest = from;
    return is_line_empty ? words_whole_line(a, rest, sheet_plain_room(room, p->look), size)
                         : NULL;
}

/* Breaks a sentence into the moment's labels, and returns their number.  In the last line that
 * is allowed, each piece is cut to the room that is left. */
static int32_t place_words(layout *l, moment *m, const pieces *words, int32_t room,
                           int32_t lines_max)
{
    const int32_t blank_width = words_width(" ", 11, /*strong=*/true);
    pieces line = {0};
    int32_t lines = 0;
    int32_t used = 0;
    for (const piece *p = words->at; p < words->at + words->n; p++) {
        const int32_t size = piece_size(p, l->small);
        const bool strong = look_is_strong(p->look);
        for (const char *rest = skip_blanks(p->text); *rest;) {
            const int32_t blank = line.n ? blank_width : 0;
            const bool is_last_line = lines + 1 == lines_max;
            const char *part;
            if (is_last_line)
                part = words_cut(&l->s->arena, rest, room - used - blank, size, strong);
            else
                part = take_words(l, p, &rest, room - used - blank, /*is_line_empty=*/!line.n);
            if (part) {
                pieces_add(&line, p->look, part);
                used += blank + words_width(part, size, strong);
            }
            rest = skip_blanks(rest);
            if (is_last_line || !*rest)
                break; /* the next piece goes on in this line */
            layout_add_label(l, m, /*side=*/1, lines++, line.at, line.n);
            line.n = 0;
            used = 0;
        }
    }
    if (line.n)
        layout_add_label(l, m, /*side=*/1, lines++, line.at, line.n);
    return lines;
}

static int32_t place_sentence(layout *l, moment *m)
{
    const summary_row *row = m->summary;
    const int32_t room =
        l->width - EDGE - text_left(l, row) - (row->kind == ROW_FAILURE ? FAILURE_PADDING : 0);
    pieces words = row->words;
    if (row->lines_max) { /* a heading, and as many whole sentences as fit after it */
        const piece *heading = &words.at[0];
        const int32_t size = piece_size(heading, l->small);
        words.at[1].text = words_sentences(
            &l->s->arena, words.at[1].text, row->lines_max,
            room - (words_width(heading->text, size, /*strong=*/true) / row->lines_max) -
                (10 * PX),
            size);
    }
    m->labels = NULL;
    return length_max(
        place_words(l, m, &words, room, row->lines_max ? row->lines_max : ROW_LINES_MAX), 1);
}

static occupied logs_place(const layout *l, int32_t y)
{
    const bool is_across = l->packed || l->width - l->right < SLIDE_WIDTH / 2;
    return (occupied){.left = is_across ? l->margin + FAILURE_PADDING : l->right + GUTTER,
                      .right = l->width - EDGE,
                      .top = y};
}

/* Between two rows.  `before` is NULL above the first. */
static int32_t least_space(const layout *l, const summary_row *row, const summary_row *before)
{
    const bool is_failure = row->kind == ROW_FAILURE;
    const bool follows_failure = before && before->kind == ROW_FAILURE;
    if (is_failure && follows_failure)
        return 0; /* they share a frame */
    if (is_failure || follows_failure)
        return l->compact ? 3 * PX : 10 * PX;
    if (layout_is_slide(l))
        return 0; /* summary_spread() hands out what is spare */
    if (row->kind == ROW_HEADING && before)
        return 12 * PX;
    return l->compact ? 3 * PX : 7 * PX;
}

/* Returns their height. */
static int32_t place_rows(layout *l, bool with_details)
{
    const moment_list *all = &l->s->moments;
    const summary_row *before = NULL;
    int32_t height = 0;
    l->rows_n = 0;
    for (size_t i = 0; i < all->n; i++) {
        moment *m = all->at[i];
        const summary_row *row = m->summary;
        if (row->is_detail && !with_details)
            continue;
        layout_row *r = &l->rows[l->rows_n];
        *r =
            (layout_row){.moments = m, .cuts = m->cuts, .at_us = m->at_us, .first_seq = m->seq};
        r->height = row->kind == ROW_LOGS
                        ? summary_logs_draw(NULL, l, row->after, logs_place(l, 0), l->packed) *
                              summary_log_line(l)
                        : place_sentence(l, m) * summary_line(l);
        r->above = least_space(l, row, before);
        r->lead = (l->compact ? 2 : 8) * PX;
        height = length_min(height + (before ? r->above : r->lead) + r->height, INT32_MAX / 2);
        m->row = l->rows_n++;
        before = row;
    }
    l->rows[l->rows_n] = (layout_row){0};
    return height;
}

/* ---- the head and the foot ---- */

static const char *title_words(const layout *l)
{
    return *l->s->t->header.title ? l->s->t->header.title : "A run";
}

/* Returns its lower edge. */
static int32_t draw_title(const layout *l, sim_text *o)
{
    const int32_t room = l->width - (2 * SHEET_EDGE);
    const int32_t width = words_width(title_words(l), TITLE_PX, /*strong=*/true);
    const bool is_large = width <= room && !layout_is_slide(l);
    if (width / TITLE_PX * LONG_TITLE_PX > room) /* even the smaller size needs several lines */
        return (4 * PX) + sheet_paragraph(o, &l->s->arena,
                                          (piece){LOOK_STRONG, 0, title_words(l)}, SHEET_EDGE,
                                          3 * PX, l->compact ? room : room * 10 / 11,
                                          INT32_MAX);
    if (o)
        svg_text(o, is_large ? CSS_TITLE : CSS_LONG_TITLE, SHEET_EDGE,
                 (is_large ? 22 : 15) * PX, SVG_START, title_words(l));
    return (is_large ? 32 : 18) * PX;
}

/* All that stands above the names of the columns.  Returns its lower edge. */
static int32_t draw_top(const layout *l, sim_text *o)
{
    int32_t y = draw_title(l, o);
    y += sheet_latencies(o, &l->s->arena, l->s->t, SHEET_EDGE, y - (l->compact ? PX : 4 * PX),
                         l->width - (2 * SHEET_EDGE));
    y += site_brackets_height(l);
    if (o)
        site_brackets_draw(l, o, y + PX);
    return y;
}

static int32_t head_height(const layout *l)
{
    return draw_top(l, NULL) + ((l->compact ? 13 : 17) * PX);
}

static void draw_head(page *p)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    sim_arena *a = &l->s->arena;
    const int32_t y = draw_top(l, o) + ((l->compact ? 10 : 12) * PX);
    for (int32_t i = 0; i < l->s->columns_n; i++)
        svg_text(
            o, CSS_BOLD, l->x[i], y, SVG_MIDDLE,
            words_cut(a, column_words(l, i), l->lane - (2 * PX), name_px(l), /*strong=*/true));
    if (!l->compact && !l->s->t->imported)
        svg_text(o, CSS_DIM, l->margin - (8 * PX), y, SVG_END, "time");
    const char *const parts[] = {p->count > 1
                                     ? words_join(a, "page ", words_number(a, p->number),
                                                  " of ", words_number(a, p->count), NULL)
                                     : "",
                                 sheet_library(a, l->s->t), sheet_planted_words(a, l->s->t)};
    const char *words = "";
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        words = words_join(a, words, *words && *parts[i] ? " · " : "", parts[i], NULL);
    if (*words)
        svg_text(o, CSS_DIM, l->width - EDGE, y, SVG_END,
                 small_cut(a, words, l->width - EDGE - l->right - GUTTER));
}

static int32_t page_room(const layout *l)
{
    if (!l->compact)
        return SCREEN_PAGE;
    const int32_t legend = summary_legend_draw(l, 0, l->rows_n, NULL, 0);
    if (layout_is_slide(l))
        return SLIDE_HEIGHT - head_height(l) - legend - (2 * PX);
    return PAPER_HEIGHT - head_height(l) - SHEET_LINE - legend;
}

/* ---- the layout ---- */

/* A story that can still leave something out does that before it fills its slide. */
static int32_t spare_lines(const layout *l, bool with_details)
{
    const bool can_be_brief = l->s->options.story == TRACE_STORY;
    return can_be_brief || (l->s->options.story && with_details) ? 2 : 0;
}

/* Tries ever tighter layouts, and keeps the first that fits one slide.  Returns the room for
 * the rows of a slide. */
static int32_t pack_slide(layout *l)
{
    enum { AS_NAMES_NEED = 0, SHARE_OF_SEVERAL_SLIDES = 28 };
    static const struct {
        int32_t share; /* as for place_columns() */
        bool packed, with_details;
    } steps[] = {
        {36, .with_details = true},
        {24, .with_details = true},
        {24, .packed = true, .with_details = true},
        {AS_NAMES_NEED, .packed = true, .with_details = true},
        {24, .packed = true},
        {AS_NAMES_NEED, .packed = true},
    };
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        /* A story has more rows, and rather leaves out its details than packs them. */
        const bool swaps = l->s->options.story && steps[i].packed && steps[i].with_details;
        l->packed = steps[i].packed && !swaps && l->s->options.story != TRACE_STORY;
        place_columns(l, steps[i].share);
        const int32_t height = place_rows(l, steps[i].with_details && !swaps);
        const int32_t air = spare_lines(l, steps[i].with_details && !swaps) * summary_line(l);
        if (height <= page_room(l) - air && l->rows_n)
            return page_room(l);
    }
    /* It takes several slides anyway, so nothing is squeezed or left out. */
    l->packed = false;
    place_columns(l, SHARE_OF_SEVERAL_SLIDES);
    place_rows(l, /*with_details=*/true);
    return page_room(l) - (spare_lines(l, /*with_details=*/false) * summary_line(l));
}

/* No wider than the longest sentence beside the lifelines. */
static int32_t width_needed(const layout *l)
{
    enum { TEXT_MIN = 340 * PX };
    int32_t width =
        length_max(l->right + TEXT_MIN,
                   words_width(title_words(l), TITLE_PX, /*strong=*/true) + (2 * SHEET_EDGE));
    for (size_t i = 0; i < l->s->moments.n; i++) {
        const summary_row *row = l->s->moments.at[i]->summary;
        if (row->kind == ROW_FAILURE) /* it is wrapped to any width */
            continue;
        int32_t right = text_left(l, row) + EDGE;
        for (uint32_t k = 0; k < row->words.n; k++)
            right += piece_width(&row->words.at[k], /*small=*/false) + PX;
        width = length_max(width, right);
    }
    return length_min((width + PX - 1) / PX * PX, l->width);
}

void summary_layout(layout *l, excerpt *s)
{
    *l = (layout){.s = s, .compact = s->options.medium != TRACE_PICTURE_SCREEN};
    l->small = l->compact;
    l->width = sheet_width(&(sheet){.options = &s->options}, TRACE_PICTURE_WIDTH * PX);
    const int32_t times_width = s->t->imported ? CLOCK_WIDTH : TIME_WIDTH;
    l->margin = l->compact ? EDGE : times_width;
    l->rows = sim_arena_take(&s->arena, (s->moments.n + 1) * sizeof *l->rows);
    for (size_t i = 0; i < s->moments.n; i++)
        l->has_ribbons |= partial_cuts_exist(l, s->moments.at[i]->cuts);
    int32_t room = 0;
    if (layout_is_slide(l)) {
        room = pack_slide(l);
    } else {
        place_columns(l, /*share=*/l->compact ? 30 : 40);
        if (!l->compact && !s->options.width)
            l->width = width_needed(l);
        place_rows(l, /*with_details=*/true);
        room = page_room(l);
    }
    for (int32_t i = 0; i < l->rows_n; i++)
        l->rows[i].room = room;
}

void summary_spread(layout *l, int32_t from, int32_t to)
{
    enum { MORE_MAX = 9 * PX, STEP = PX / 2 };
    int32_t spare = l->rows[from].room - l->rows[from].lead + l->rows[from].above;
    for (const layout_row *r = l->rows + from; r < l->rows + to; r++)
        spare -= r->above + r->height;
    const int32_t more =
        length_min(length_max(spare, 0) / (to - from + 1), MORE_MAX) / STEP * STEP;
    for (layout_row *r = l->rows + from; r < l->rows + to; r++) {
        const bool continues = r > l->rows + from && r->moments->summary->kind == ROW_FAILURE &&
                               r[-1].moments->summary->kind == ROW_FAILURE;
        if (!continues)
            r->above += more;
        r->lead += more;
    }
}

/* ---- signs and arrows ---- */

static bool has_any(const layout *l, int32_t column, sim_set nodes)
{
    return (l->s->columns[column].nodes & nodes) != 0;
}

static void draw_sign(page *p, const row_sign *sign, int32_t x, int32_t y)
{
    sim_text *o = &p->sheet.body;
    const sign_kind kind = summary_sign_kind(p->l, sign);
    const int32_t width = kind == SIGN_BOX ? summary_box_width(sign) : SIGN_HEIGHT;
    if (kind == SIGN_BOX)
        svg_rect(o, sign->css, x - (width / 2), y - (SIGN_HEIGHT / 2), width, SIGN_HEIGHT,
                 2 * PX);
    else if (kind == SIGN_CROSS)
        svg_cross(o, x, y, 9 * PX);
    else /* a dot with the class of bold text is drawn hollow */
        svg_circle(o, strcmp(sign->css, CSS_BOLD) == 0 ? "bg act" : sign->css, x, y,
                   kind == SIGN_RING ? RING_RADIUS : DOT_RADIUS);
    if (kind == SIGN_BOX || kind == SIGN_RING)
        svg_text(o, kind == SIGN_RING ? CSS_IN_RING : CSS_IN_SIGN, x, y + TO_BASELINE,
                 SVG_MIDDLE, sign->text);
    page_cover(p, x - (width / 2), y - (SIGN_HEIGHT / 2), width, SIGN_HEIGHT);
}

/* How far from its lifeline an arrow of the hub begins or ends. */
static int32_t hub_reach(const layout *l, const summary_row *row)
{
    const row_sign *sign = &row->sign;
    if (summary_sign_kind(l, sign) == SIGN_BOX &&
        (!row->arrows.ends_piece || sim_has(sign->nodes, row->arrows.hub)))
        return summary_box_width(sign) / 2;
    return row->arrows.inward ? BAR_HALF : 0;
}

static void draw_arrow_end(sim_text *o, const summary_row *row, const char *css, stroke s)
{
    if (row->arrows.lost)
        svg_cross(o, s.x1 + (s.x1 > s.x0 ? -3 * PX : 3 * PX), s.y1, 7 * PX);
    else
        page_draw_tip(o, css, &s, 6 * PX);
}

/* If the hub has no column, each peer gets a short arrow that reaches no other lifeline. */
static void draw_stubs(page *p, const summary_row *row, const char *css, const char *line_css,
                       int32_t y)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        if (!has_any(l, i, row->arrows.peers))
            continue;
        const int32_t far = l->x[i] - length_min((l->lane / 2) - PX, 24 * PX);
        const stroke s = row->arrows.inward ? (stroke){l->x[i], y, far, y}
                                            : (stroke){far, y, l->x[i] - (2 * PX), y};
        svg_line(o, line_css, s.x0, y, s.x1, y);
        page_add_stroke(p, s.x0, y, s.x1, y);
        draw_arrow_end(o, row, css, s);
        if (row->arrows.inward)
            svg_circle(o, css, l->x[i], y, PEER_RADIUS);
    }
}

/* One line on this side of the hub (-1 left, 1 right), with a head, a cross or a dot at each
 * peer. */
static void draw_side(page *p, const summary_row *row, const char *css, const char *line_css,
                      int32_t side, int32_t y)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    const int32_t hub = l->s->column_of[row->arrows.hub];
    const int32_t start = l->x[hub] + (side * hub_reach(l, row));
    int32_t end = start;
    for (int32_t i = hub + side; i >= 0 && i < l->s->columns_n; i += side) {
        if (!has_any(l, i, row->arrows.peers))
            continue;
        if (row->arrows.inward) {
            end = l->x[i];
            svg_circle(o, css, end, y, PEER_RADIUS);
        } else {
            const bool has_box = row->arrows.ends_piece && has_any(l, i, row->sign.nodes) &&
                                 summary_sign_kind(l, &row->sign) == SIGN_BOX;
            end = l->x[i] - (side * (has_box ? summary_box_width(&row->sign) / 2 : 2 * PX));
            draw_arrow_end(o, row, css, (stroke){l->x[hub], y, end, y});
        }
    }
    if (end == start)
        return;
    svg_line(o, line_css, start, y, end, y);
    page_add_stroke(p, start, y, end, y);
    if (row->arrows.inward)
        draw_arrow_end(o, row, css, (stroke){end, y, start, y});
}

static void draw_arrows(page *p, const summary_row *row, int32_t y)
{
    excerpt *s = p->l->s;
    const char *css = look_class(summary_arrow_look(row));
    const char *line_css =
        row->arrows.dashed ? words_join(&s->arena, css, CSS_AND_DASHED, NULL) : css;
    if (s->column_of[row->arrows.hub] < 0) {
        draw_stubs(p, row, css, line_css, y);
    } else {
        draw_side(p, row, css, line_css, /*side=*/-1, y);
        draw_side(p, row, css, line_css, /*side=*/1, y);
    }
}

/* ---- a page ---- */

static int32_t top_of(const page *p, int32_t row)
{
    return p->l->rows[row].top + p->shift;
}

static void draw_time(page *p, int32_t at, int32_t y)
{
    const layout *l = p->l;
    const moment *m = l->rows[at].moments;
    if (at > p->from && m->at_us / 1000 == l->rows[at - 1].at_us / 1000)
        return;
    const char *time = diagram_time(l->s, m->head.first);
    if (time)
        svg_text(&p->sheet.body,
                 small_width(time) > l->margin - (8 * PX) ? CSS_TINY_DIM : CSS_DIM,
                 l->margin - (8 * PX), y, SVG_END, time);
}

/* The rows of a failure share one frame, which the first of them on a page draws. */
static void draw_failure_frame(page *p, int32_t at)
{
    const layout *l = p->l;
    if (at > p->from && l->rows[at - 1].moments->summary->kind == ROW_FAILURE)
        return;
    int32_t last = at;
    while (last + 1 < p->to && l->rows[last + 1].moments->summary->kind == ROW_FAILURE)
        last++;
    const int32_t padding = l->compact ? PX : 4 * PX;
    const int32_t top = top_of(p, at) - padding;
    const int32_t height = top_of(p, last) + l->rows[last].height + padding - top;
    const int32_t width = l->width - EDGE - l->margin;
    svg_rect(&p->sheet.body, "bad", l->margin, top, width, height, 3 * PX);
    page_cover(p, l->margin, top, width, height);
}

static void hide_lifelines(page *p, int32_t at, const char *css)
{
    const layout *l = p->l;
    const int32_t width = l->width - EDGE - l->margin;
    svg_rect(&p->sheet.body, css, l->margin, top_of(p, at), width, l->rows[at].height, 0);
    page_cover(p, l->margin, top_of(p, at), width, l->rows[at].height);
}

static void draw_note_frame(page *p, int32_t at)
{
    const layout *l = p->l;
    const int32_t left = text_left(l, l->rows[at].moments->summary) - FAILURE_PADDING;
    int32_t width = 0;
    for (const label *line = l->rows[at].moments->labels; line; line = line->next) {
        int32_t used = 0;
        for (uint32_t i = 0; i < line->n; i++)
            used += piece_width(&line->at[i], l->small);
        width = length_max(width, used);
    }
    const int32_t padding = l->compact ? 0 : 2 * PX;
    svg_rect(&p->sheet.body, "note", left, top_of(p, at) - padding,
             length_min(width + (2 * FAILURE_PADDING), l->width - PX - left),
             l->rows[at].height + (2 * padding), 2 * PX);
}

/* A row that goes across the lifelines hides them. */
static void draw_ground(page *p, int32_t at)
{
    const layout *l = p->l;
    const summary_row *row = l->rows[at].moments->summary;
    if (row->kind == ROW_FAILURE)
        draw_failure_frame(p, at);
    else if (row->is_note)
        draw_note_frame(p, at);
    else if (row->kind == ROW_HEADING && text_left(l, row) < l->right)
        hide_lifelines(p, at, "band");
    else if (row->kind == ROW_LOGS && logs_place(l, 0).left < l->right)
        hide_lifelines(p, at, "bg");
}

static void draw_row(page *p, int32_t at)
{
    const layout *l = p->l;
    sim_text *o = &p->sheet.body;
    const moment *m = l->rows[at].moments;
    const summary_row *row = m->summary;
    const int32_t top = top_of(p, at);
    const int32_t middle = top + (summary_line(l) / 2);
    sim_text_put(o, "<g");
    svg_count(o, "data-seq", m->seq);
    sim_text_char(o, '>');
    if (!l->compact)
        draw_time(p, at, middle + TO_BASELINE);
    draw_ground(p, at);
    if (row->kind == ROW_LOGS)
        summary_logs_draw(o, l, row->after, logs_place(l, top + (PX / 2)), l->packed);
    draw_arrows(p, row, middle);
    for (int32_t i = 0; i < l->s->columns_n; i++)
        if (row->sign.kind && has_any(l, i, row->sign.nodes))
            draw_sign(p, &row->sign, l->x[i], middle);
    for (const label *line = m->labels; line; line = line->next)
        svg_pieces(o, text_left(l, row), middle + (line->line * summary_line(l)) + TO_BASELINE,
                   SVG_START, line->at, line->n);
    sim_text_put(o, "</g>\n");
}

/* A heading beside the lifelines has its band behind them. */
static void draw_heading_bands(page *p)
{
    const layout *l = p->l;
    const int32_t padding = l->compact ? 0 : 2 * PX;
    for (int32_t i = p->from; i < p->to; i++) {
        const summary_row *row = l->rows[i].moments->summary;
        if (row->kind == ROW_HEADING && text_left(l, row) > l->right)
            svg_rect(&p->sheet.body, "band", l->margin, top_of(p, i) - padding,
                     l->width - EDGE - l->margin, l->rows[i].height + (2 * padding), 0);
    }
}

void summary_page_draw(page *p)
{
    const layout *l = p->l;
    p->strokes_n = p->shades_n = 0;
    p->covers = NULL;
    p->start = head_height(l);
    p->shift = p->start + l->rows[p->from].lead - l->rows[p->from].top;
    p->end = top_of(p, p->to - 1) + l->rows[p->to - 1].height + ((l->compact ? 2 : 8) * PX);
    draw_head(p);
    groups_shade(p);
    draw_heading_bands(p);
    partial_cuts_shade(p);
    page_draw_lifelines(p);
    p->first_arrow = p->strokes_n;
    for (int32_t i = p->from; i < p->to; i++)
        draw_row(p, i);
    groups_draw_borders(p);
    partial_cuts_mark(p);
    p->sheet.height = p->end;
    const int32_t legend = summary_legend_draw(l, p->from, p->to, NULL, 0);
    const int32_t y = layout_is_slide(l) ? SLIDE_HEIGHT - legend - (2 * PX) : p->end + (6 * PX);
    summary_legend_draw(l, p->from, p->to, &p->sheet.body, y);
    if (!layout_is_slide(l))
        p->sheet.height += legend + (10 * PX);
}
