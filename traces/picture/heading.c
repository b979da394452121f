/* heading.c - the head and foot of a page: titles, names, logs and the legend. */
#include "traces/model/server_logs/origin.h"
#include "traces/picture/entries.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/page.h"

enum { HEAD = 92 * PX, COMPACT_HEAD = 60 * PX, FLAT_HEAD = 45 * PX };

/* "section 2 of 3 · ". A run that ends early does not show how many sections would have
 * followed, so without the header's count the total is left out. */
static const char *section_words(excerpt *s)
{
    const trace *t = s->t;
    const bool reached_all =
        trace_is_recording(t) || (t->complete && !t->first_failure && !*t->footer.why);
    const uint32_t known = t->header.section_count >= s->sections ? t->header.section_count : 0;
    const uint32_t total = known || !reached_all ? known : s->sections;
    if ((total ? total : s->sections) < 2 || !s->section->section)
        return "";
    return words_join(&s->arena, "section ", words_number(&s->arena, s->section->section),
                      total ? " of " : "", total ? words_number(&s->arena, total) : "", " · ",
                      NULL);
}

static const char *place_words(const page *p)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    const char *section = section_words(s), *number = "";
    if (p->count > 1)
        number = words_join(a, "page ", words_number(a, p->number), " of ",
                            words_number(a, p->count), " · ", NULL);
    const char *library = sheet_library(a, s->t);
    library =
        *library ? words_join(a, words_cut(a, library, p->l->width / 4, 10, false), " · ", NULL)
                 : "";
    if (s->is_figure) {
        const char *both = words_join(a, library, number, NULL);
        return sim_arena_text(a, both, *both ? strlen(both) - strlen(" · ") : 0);
    }
    return words_join(a, library, section, number, "events ",
                      words_number(a, p->l->rows[p->from].first_seq), "–",
                      words_number(a, p->l->rows[p->to].first_seq - 1), NULL);
}

enum { TITLE_PX = 16, NAME_PX = 14, LESS_PX = 11 /* of either, when it is too wide */ };

/* Draws a title of the smaller size, in as many lines as it needs.  `o` may be NULL.  Returns
 * the height that it takes beyond one line. */
static int32_t draw_small_title(const layout *l, sim_text *o, const char *css,
                                const char *title, int32_t y, int32_t room)
{
    int32_t more = -LINE;
    const int32_t plain_room = *css ? room * 10 / 11 : room;
    do {
        const char *line = words_whole_line(&l->s->arena, &title, plain_room, LESS_PX);
        more += LINE;
        if (o)
            svg_text(o, css, 12 * PX, y + more, SVG_START, line);
    } while (*title);
    return more;
}

/* The titles of the run and of the section.  Returns how far long ones move the rest down. */
static int32_t draw_title_lines(const layout *l, sim_text *o)
{
    enum { PLACE_ROOM = 250 * PX }; /* for "section 2 of 3 · events 1–99" on any page */
    excerpt *s = l->s;
    const int32_t room = l->width - (24 * PX);
    const char *title = s->is_figure ? excerpt_title(s) : s->t->header.title;
    int32_t more = 0;
    if (words_width(title, TITLE_PX, true) > room)
        more = draw_small_title(l, o, "b", title, 24 * PX, room);
    else if (o)
        svg_text(o, "h", 12 * PX, 24 * PX, SVG_START, title);
    const int32_t library =
        length_min(words_width(sheet_library(&s->arena, s->t), 10, false), l->width / 4);
    if (strcmp(excerpt_title(s), title) != 0)
        more += draw_small_title(l, o, "", excerpt_title(s), (42 * PX) + more,
                                 length_max(room - PLACE_ROOM - library, 100 * PX));
    return more;
}

static const char *compact_title(const excerpt *s)
{
    return (s->sections > 1 || s->is_figure) && *excerpt_title(s) ? excerpt_title(s)
                                                                  : s->t->header.title;
}

/* Long titles, planted bugs, distances and the brackets of sites move the rest of the head
 * down. */
static int32_t remarks_height(const layout *l)
{
    sim_arena *a = &l->s->arena;
    const int32_t titles = l->compact
                               ? sheet_title_overflow(a, l->s->t, l->width, compact_title(l->s))
                               : draw_title_lines(l, NULL);
    return titles + sheet_remarks(NULL, a, l->s->t, 0, 0, l->width - 2 * SHEET_EDGE) +
           site_brackets_height(l);
}

static void draw_titles(const page *p, sim_text *o)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    const char *place = place_words(p);
    const int32_t more = draw_title_lines(p->l, o);
    if (*place)
        svg_text(o, "d", p->l->width - 12 * PX, 42 * PX + more, SVG_END, place);
    const int32_t unit_y =
        835 + more + site_brackets_height(p->l) +
        sheet_remarks(o, a, s->t, 12 * PX, 45 * PX + more, p->l->width - 2 * SHEET_EDGE);
    if (s->hides_time)
        return;
    const uint64_t first = p->from < p->to ? p->l->rows[p->from].first_seq : s->first;
    if (!s->t->imported) {
        svg_text(o, "d", 42 * PX, unit_y, SVG_END, "ms");
    } else if (first <= s->t->events_n && s->t->events[first - 1].origin->wall_us) {
        sim_text time = {0};
        trace_wall_text(s->t, s->t->events[first - 1].origin->wall_us, &time);
        svg_text(o, "u d", 8 * PX, unit_y, SVG_START, sim_arena_keep(a, &time));
    }
}

/* What a column is called before event `seq`, and how wide that may be. */
static const char *column_name(const layout *l, int32_t column_at, uint64_t seq, int32_t *room)
{
    const excerpt_column *c = &l->s->columns[column_at];
    *room = l->lane - (c->n > 1 && !l->compact ? 40 * PX : 4 * PX);
    if (column_is_client(l->s, column_at))
        return load_lifelines_name(l->s, column_at);
    const char *const *names = l->s->t->header.nodes, *name = names[c->first - 1];
    if (c->n > 1)
        name = words_join(&l->s->arena, name, "…", names[c->last - 1], NULL);
    return words_join(&l->s->arena, name, excerpt_column_build(l->s, column_at, seq), NULL);
}

/* All names have one size. */
static int32_t name_size(const layout *l)
{
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        int32_t room;
        const char *name = column_name(l, i, l->s->first, &room);
        if (words_width(name, NAME_PX, true) > room)
            return LESS_PX;
    }
    return NAME_PX;
}

static int32_t role_width(const pieces *role)
{
    return words_width(role->at[0].text, 10, true) + words_width(role->at[1].text, 10, false) +
           11 * PX;
}

static bool fits_flat(const layout *l, int32_t column, const node_state *n)
{
    enum { APART = 12 * PX }; /* so that a term is not read with the next name */
    int32_t room;
    pieces role = {0};
    effect_role(&l->s->arena, n, &role);
    const char *name = column_name(l, column, l->s->first, &room);
    return words_width(name, NAME_PX, true) + 4 * PX + role_width(&role) <= room - APART;
}

bool heading_can_be_flat(const layout *l)
{
    const excerpt *s = l->s;
    bool fits = s->options.medium == TRACE_PICTURE_SLIDE;
    for (int32_t i = 0; fits && i < s->columns_n; i++)
        fits = column_is_client(s, i) || fits_flat(l, i, &s->start[s->columns[i].first]);
    for (size_t i = 0; fits && i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        fits = m->kind != MOMENT_NODE || fits_flat(l, m->column, &m->after);
    }
    for (size_t i = 0; fits && i < s->silent_n; i++)
        fits = fits_flat(l, s->column_of[s->silent[i].node], &s->silent[i].after);
    return fits;
}

static void draw_role(sim_text *o, const pieces *role, int32_t left, int32_t y)
{
    const int32_t box = words_width(role->at[0].text, 10, true) + 8 * PX;
    svg_box(o, look_class(role->at[0].look), left, y, box, role->at[0].text);
    svg_text(o, "d", left + box + 3 * PX, y + 95, SVG_START, role->at[1].text);
}

static void draw_name(const page *p, sim_text *o, int32_t column_at, const node_state *n,
                      int32_t size_px)
{
    const layout *l = p->l;
    const excerpt_column *c = &l->s->columns[column_at];
    sim_arena *a = &l->s->arena;
    int32_t room;
    const int32_t x = l->x[column_at], y = (l->compact ? 42 : 68) * PX + remarks_height(l);
    const int32_t role_y = y + (l->compact ? 4 : 6) * PX;
    const uint64_t first = p->from < p->to ? l->rows[p->from].first_seq : l->s->first;
    const char *name = column_name(l, column_at, first, &room);
    pieces role = {0};
    effect_role(a, n, &role);
    if (column_is_client(l->s, column_at)) {
        svg_text(o, size_px == NAME_PX ? "n c" : "b c", x, y - (l->flat_heads ? PX : 0),
                 SVG_MIDDLE, words_cut(a, name, room, size_px, true));
        if (!l->flat_heads && *load_lifelines_role(l->s, column_at))
            svg_text(o, "d", x, role_y + 95, SVG_MIDDLE,
                     words_cut(a, load_lifelines_role(l->s, column_at), room, 10, false));
        return;
    }
    if (l->flat_heads) {
        const int32_t width = words_width(name, NAME_PX, true),
                      left = x - (width + 4 * PX + role_width(&role)) / 2;
        svg_text(o, "n", left + width / 2, y - PX, SVG_MIDDLE, name);
        draw_role(o, &role, left + width + 4 * PX, y - 11 * PX);
        return;
    }
    name = words_cut(a, name, room, size_px, true);
    svg_text(o, size_px == NAME_PX ? "n" : "b", x, y, SVG_MIDDLE, name);
    if (c->n > 1 && !l->compact)
        svg_text(o, "d", x + words_width(name, size_px, true) / 2 + 6 * PX, y, SVG_START,
                 words_join(a, "×", words_number(a, c->n), NULL));
    const int32_t left = x - role_width(&role) / 2;
    if (l->compact && 2 * (x - left) > l->lane - 2 * PX) { /* the lifeline shows the role */
        const char *term = words_cut(a, n->down && !n->differs ? "down" : role.at[1].text,
                                     l->lane - 4 * PX, 10, true);
        const int32_t width = words_width(term, 10, true) + 4 * PX;
        svg_box(o, look_class(role.at[0].look), x - width / 2, role_y, width, term);
        return;
    }
    draw_role(o, &role, left, role_y);
}

static void draw_compact_title(page *p)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    sheet_title(&p->sheet, a,
                words_whole(a, compact_title(s), p->count > 1 ? " (" : NULL,
                            words_number(a, p->number), "/", words_number(a, p->count), ")",
                            NULL));
}

static bool has_logs(const layout *l, const node_state *states, bool is_end)
{
    bool any = false;
    for (int32_t i = 0; i < l->s->columns_n; i++)
        any |= states[i].log || states[i].snapshot.index || states[i].outside ||
               states[i].differs & DIFFERENT_LOGS;
    return any && hidden_shows_logs(l->s, states, is_end);
}

static int32_t head_height(const layout *l)
{
    return (l->flat_heads ? FLAT_HEAD : l->compact ? COMPACT_HEAD : HEAD) + remarks_height(l);
}

/* A slide has room for the logs only once, at its foot. */
int32_t heading_height(const layout *l, const node_state *first)
{
    return head_height(l) + (!layout_is_slide(l) && has_logs(l, first, false) ? LOGS : 0);
}

int32_t heading_foot_space(const layout *l)
{
    return (layout_is_slide(l) ? 3 : l->compact ? 8 : 16) * PX;
}

int32_t heading_leaves(const layout *l, int32_t row)
{
    if (!l->compact && excerpt_is_loaded(l->s)) /* it keeps its shape when loads widen it */
        return length_max(PAGE_HEIGHT_MAX,
                          l->width / TRACE_PICTURE_WIDTH * (PAGE_HEIGHT_MAX / PX));
    if (!l->compact)
        return PAGE_HEIGHT_MAX;
    return (layout_is_slide(l) ? SLIDE_HEIGHT : PAPER_HEIGHT - LOGS) - head_height(l) -
           heading_foot_space(l) - LOGS - l->count_height - partition_caption(l, NULL, row, 0) -
           partition_standing(l, NULL, row, 0);
}

static void draw_logs(page *p, int32_t y, const node_state *states)
{
    if (!p->l->compact && p->l->margin >= FIGURE_MARGIN)
        svg_text(&p->sheet.body, "d", p->l->margin - 12 * PX, y + 10 * PX, SVG_END,
                 "log (terms)");
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        if (!column_is_client(p->l->s, i))
            p->legend |= log_draw(&p->sheet.body, p->l, &states[i], p->l->x[i], y);
}

static bool ends_with_logs(const page *p, const node_state *first)
{
    if (!hidden_shows_logs(p->l->s, p->now, p->has_failure))
        return false;
    if (layout_is_slide(p->l))
        return has_logs(p->l, p->now, true) &&
               p->end + LOGS + p->l->count_height <= SLIDE_HEIGHT;
    bool changed = p->has_failure && has_logs(p->l, p->now, true);
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        changed |= (first[i].differs ^ p->now[i].differs) & DIFFERENT_LOGS ||
                   first[i].log != p->now[i].log || first[i].commit != p->now[i].commit ||
                   first[i].snapshot.index != p->now[i].snapshot.index ||
                   (first[i].log && first[i].written < first[i].log->at.index &&
                    first[i].written != p->now[i].written);
    return changed;
}

/* Across the page, below all that is drawn so far.  `o` may be NULL.  Returns its height. */
static int32_t draw_foot(const layout *l, sim_text *o, const char *text, int32_t y)
{
    return !text ? 0
                 : 2 * PX + sheet_paragraph(o, &l->s->arena, (piece){LOOK_DIM, 0, text},
                                            l->margin, y + 2 * PX, l->width - EDGE - l->margin,
                                            INT32_MAX);
}

/* All names, if one of them is too wide for its column; else NULL. */
static const char *whole_names(const layout *l)
{
    const char *names = "From left to right:";
    bool is_cut = false;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        int32_t room;
        const char *name = column_name(l, i, l->s->first, &room);
        is_cut |= words_width(name, LESS_PX, true) > room && l->s->columns[i].n < 2;
        names = words_whole(&l->s->arena, names, i ? ", " : " ", name, NULL);
    }
    return is_cut ? names : NULL;
}

/* What the page leaves out: the ends of names, and hidden messages. */
static const char *count_words(const layout *l, uint64_t first, uint64_t end)
{
    enum { LETTER = 6 * PX }; /* more than the mean of a count's letters */
    const char *names = whole_names(l);
    const char *count =
        hidden_words(l->s, first, end, (size_t)((l->width - EDGE - l->margin) / LETTER));
    return names && count ? words_whole(&l->s->arena, names, "\n", count, NULL)
           : names        ? names
                          : count;
}

int32_t heading_count_height(const layout *l)
{
    const char *count = count_words(l, l->s->first, l->s->last + 1);
    return count ? draw_foot(l, NULL, count, 0) + 2 * PX : 0;
}

/* It stands in the margin, or below a figure, which has none. */
static void draw_legend(page *p, int32_t y)
{
    const char *const lines[] = {
        p->legend & LOG_SHOWS_ENTRIES && p->l->margin < FIGURE_MARGIN
            ? "boxes: the terms in a log"
            : NULL,
        p->legend & LOG_SHOWS_ENTRIES ? "underlined: committed" : NULL,
        p->legend & LOG_SHOWS_CONFIG ? "dark corner: members" : NULL,
        p->legend & LOG_SHOWS_UNWRITTEN ? "dashed with *: not on disk" : NULL,
        p->legend & LOG_SHOWS_EVIDENCE ? "framed entry: evidence" : NULL,
        p->shades_n ? "dashed: sides of a partition" : NULL,
        p->legend & LINKS_SHOW_SPLIT_GROUP ? "linked boxes: one side" : NULL,
        p->legend & LINKS_SHOW_ONE_WAY ? "orange ››: only this way works" : NULL,
        p->legend & LINKS_SHOW_BOTH_WAYS ? "orange ××: cut both ways" : NULL,
        p->legend & LOADS_SHOW_OUTAGE ? "red bar: the client is not served" : NULL,
        p->legend & LOADS_SHOW_STOP ? "bar at a line's end: it waits" : NULL,
        p->legend & LOADS_SHOW_RESUMED ? "ring: it was sent earlier" : NULL,
        p->has_pale ? "faint: did not lead to the failure" : NULL,
    };
    const char *joined = NULL;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        if (lines[i] && p->l->s->is_figure)
            joined =
                joined ? words_join(&p->l->s->arena, joined, " · ", lines[i], NULL) : lines[i];
        else if (lines[i])
            svg_text(&p->sheet.body, "u d", MARGIN - 12 * PX, y += 9 * PX, SVG_END, lines[i]);
    }
    p->sheet.height += draw_foot(p->l, &p->sheet.body, joined, p->sheet.height);
    p->sheet.height = length_max(p->sheet.height, y) + 8 * PX;
}

void heading_draw(page *p, const node_state *first)
{
    const layout *l = p->l;
    if (l->compact)
        draw_compact_title(p);
    else
        draw_titles(p, &p->sheet.body);
    site_brackets_draw(l, &p->sheet.body, (l->compact ? 29 : 56) * PX + remarks_height(l));
    const int32_t names_px = name_size(l);
    for (int32_t i = 0; i < l->s->columns_n; i++)
        draw_name(p, &p->sheet.body, i, &first[i], names_px);
    if (!layout_is_slide(l) && has_logs(l, first, false))
        draw_logs(p, heading_height(l, first) - LOGS + 4 * PX, first);
    const bool logs = ends_with_logs(p, first);
    if (logs)
        draw_logs(p, p->end + (l->compact ? 4 : 6) * PX, p->now);
    p->sheet.height = p->end + (logs ? LOGS : 0);
    const char *variants = layout_is_slide(l) ? NULL : variants_words(l->s, p->now);
    p->sheet.height += draw_foot(l, &p->sheet.body, variants, p->sheet.height);
    if (!layout_is_slide(l))
        p->sheet.height += draw_foot(l, &p->sheet.body, columns_words(l->s), p->sheet.height);
    if (!l->compact)
        draw_legend(p, p->end + (logs ? 18 * PX : 0));
    const char *count = count_words(l, l->rows[p->from].first_seq, l->rows[p->to].first_seq);
    if (count) {
        const int32_t top = p->sheet.height - (l->compact ? 0 : 8 * PX);
        p->sheet.height += draw_foot(l, &p->sheet.body, count, top) + 2 * PX;
    }
}
