/* heading.c - the head and the foot of a page of an SVG diagram.
 *
 *     The title of the run                                            the head
 *     The title of the section       section 2 of 3 · events 40–99
 *     planted: vote_twice                                             remarks
 *     ms      n1            n2
 *         leader T1    follower T1                                    then the logs, if any
 *             |             |
 *     the logs again if they have changed, footnotes, the legend      the foot
 *
 * That is the page for a screen.  A *compact* page, for paper or a slide, has one title and no
 * legend.  A slide may also have a *flat* head, in which each role stands beside its name. */
#include "traces/model/server_logs/origin.h"
#include "traces/picture/css.h"
#include "traces/picture/entries.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/page.h"

/* From the top of the page.  Long titles and remarks move what is below them further down. */
enum {
    TITLE_Y = 24 * PX, /* the baselines of the two titles on a screen */
    SECTION_Y = 42 * PX,
    REMARKS_TOP = 45 * PX,
    BRACKETS_BOTTOM = 56 * PX, /* of the sites */
    COMPACT_BRACKETS_BOTTOM = 29 * PX,
    NAME_Y = 68 * PX,
    COMPACT_NAME_Y = 42 * PX,
    UNIT_Y = (83 * PX) + (PX / 2), /* "ms", level with the roles */
    HEAD = 92 * PX,                /* where the head ends */
    COMPACT_HEAD = 60 * PX,
    FLAT_HEAD = 45 * PX,
};

enum {
    TEXT_INSET = 12 * PX, /* from the page's edge, or from the end of the margin */
    UNIT_RIGHT = 42 * PX, /* where "ms" ends */
    ROLE_BASELINE = (9 * PX) + (PX / 2), /* below the top of a role's box */
    ROLE_PADDING = 8 * PX,               /* in that box, on both sides together */
    TERM_GAP = 3 * PX,                   /* from that box to the term */
    FLAT_GAP = 4 * PX,                   /* from a name to the role beside it */
    FOOT_GAP = 2 * PX,                   /* above a footnote */
    LEGEND_LINE = 9 * PX,
    BOTTOM_SPACE = 8 * PX, /* below the legend */
};

/* ---- titles ---- */

/* The number of the scenario's sections, or 0 if that is unknown. */
static uint32_t sections_total(const excerpt *s)
{
    const trace *t = s->t;
    if (t->header.section_count && t->header.section_count >= s->sections)
        return t->header.section_count;
    /* A run that ends early does not show how many sections would have followed. */
    const bool reached_all =
        trace_is_recording(t) || (t->complete && !t->first_failure && !*t->footer.why);
    return reached_all ? s->sections : 0;
}

/* "section 2 of 3 · ", or "" if there are not several. */
static const char *section_words(excerpt *s)
{
    sim_arena *a = &s->arena;
    const uint32_t total = sections_total(s);
    if ((total < 2 && s->sections < 2) || !s->section->section || s->has_dividers)
        return "";
    const char *of_total = total ? words_join(a, " of ", words_number(a, total), NULL) : "";
    return words_join(a, "section ", words_number(a, s->section->section), of_total, " · ",
                      NULL);
}

/* The library, the section, the page and its events.  A figure has no section and no events. */
static const char *place_words(const page *p)
{
    excerpt *s = p->l->s;
    sim_arena *a = &s->arena;
    const char *number = "";
    if (p->count > 1)
        number = words_join(a, "page ", words_number(a, p->number), " of ",
                            words_number(a, p->count), " · ", NULL);
    const char *library = sheet_library(a, s->t);
    if (*library)
        library = words_join(a, small_cut(a, library, p->l->width / 4), " · ", NULL);
    if (s->is_figure) {
        const char *both = words_join(a, library, number, NULL);
        return sim_arena_text(a, both, *both ? strlen(both) - strlen(" · ") : 0);
    }
    return words_join(a, library, section_words(s), number, "events ",
                      words_number(a, p->l->rows[p->from].first_seq), "–",
                      words_number(a, p->l->rows[p->to].first_seq - 1), NULL);
}

enum { TITLE_PX = 16, NAME_PX = 14, LESS_PX = 11 /* of either, when it is too wide */ };

/* Draws a title of the smaller size, in as many lines as it needs.  `o` may be NULL.  Returns
 * the height that it takes beyond one line. */
static int32_t draw_small_title(const layout *l, sim_text *o, look as, const char *title,
                                int32_t y, int32_t room)
{
    int32_t more = -LINE;
    const int32_t plain_room = sheet_plain_room(room, as);
    do {
        const char *line = words_whole_line(&l->s->arena, &title, plain_room, LESS_PX);
        more += LINE;
        if (o)
            svg_text(o, as == LOOK_STRONG ? CSS_BOLD : "", TEXT_INSET, y + more, SVG_START,
                     line);
    } while (*title);
    return more;
}

/* The titles of the run and of the section.  Returns how far long ones move the rest down. */
static int32_t draw_title_lines(const layout *l, sim_text *o)
{
    enum { PLACE_ROOM = 250 * PX }; /* for "section 2 of 3 · events 1–99" on any page */
    excerpt *s = l->s;
    const int32_t room = l->width - (2 * TEXT_INSET);
    const char *title = s->is_figure ? excerpt_title(s) : s->t->header.title;
    int32_t more = 0;
    if (words_width(title, TITLE_PX, /*strong=*/true) > room)
        more = draw_small_title(l, o, LOOK_STRONG, title, TITLE_Y, room);
    else if (o)
        svg_text(o, CSS_TITLE, TEXT_INSET, TITLE_Y, SVG_START, title);
    const int32_t library =
        length_min(small_width(sheet_library(&s->arena, s->t)), l->width / 4);
    if (strcmp(excerpt_title(s), title) != 0)
        more += draw_small_title(l, o, LOOK_PLAIN, excerpt_title(s), SECTION_Y + more,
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

static uint64_t first_seq_of(const page *p)
{
    return p->from < p->to ? p->l->rows[p->from].first_seq : p->l->s->first;
}

/* Above the times in the margin: their unit, or for imported logs the wall clock's time. */
static void draw_time_heading(const page *p, sim_text *o, int32_t y)
{
    excerpt *s = p->l->s;
    const uint64_t first = first_seq_of(p);
    if (!s->t->imported) {
        svg_text(o, CSS_DIM, UNIT_RIGHT, y, SVG_END, "ms");
    } else if (first <= s->t->events_n && s->t->events[first - 1].origin->wall_us) {
        sim_text time = {0};
        trace_wall_text(s->t, s->t->events[first - 1].origin->wall_us, &time);
        svg_text(o, CSS_TINY_DIM, SHEET_EDGE, y, SVG_START, sim_arena_keep(&s->arena, &time));
    }
}

static void draw_screen_titles(const page *p, sim_text *o)
{
    const layout *l = p->l;
    const char *place = place_words(p);
    const int32_t more = draw_title_lines(l, o);
    if (*place)
        svg_text(o, CSS_DIM, l->width - TEXT_INSET, SECTION_Y + more, SVG_END, place);
    const int32_t remarks = sheet_remarks(o, &l->s->arena, l->s->t, TEXT_INSET,
                                          REMARKS_TOP + more, l->width - 2 * SHEET_EDGE);
    if (!l->s->hides_time)
        draw_time_heading(p, o, UNIT_Y + more + remarks + site_brackets_height(l));
}

/* With "(2/3)" if there are several pages. */
static void draw_compact_title(page *p)
{
    sim_arena *a = &p->l->s->arena;
    const char *title = compact_title(p->l->s);
    if (p->count > 1)
        title = words_whole(a, title, " (", words_number(a, p->number), "/",
                            words_number(a, p->count), ")", NULL);
    sheet_title(&p->sheet, a, title);
}

/* ---- names and roles ---- */

/* On a screen, the name of a shared column is followed by the number of its nodes: "×31". */
static bool shows_node_count(const layout *l, int32_t column)
{
    return l->s->columns[column].n > 1 && !l->compact;
}

static int32_t name_room(const layout *l, int32_t column)
{
    return l->lane - (shows_node_count(l, column) ? 40 * PX : 4 * PX);
}

static int32_t name_width(const char *name, int32_t size_px)
{
    return words_width(name, size_px, /*strong=*/true);
}

/* What a column is called before event `seq`. */
static const char *column_name(const layout *l, int32_t column, uint64_t seq)
{
    const excerpt_column *c = &l->s->columns[column];
    if (column_is_client(l->s, column))
        return load_lifelines_name(l->s, column);
    const char *const *names = l->s->t->header.nodes;
    const char *name = names[c->first - 1];
    if (c->n > 1)
        name = words_join(&l->s->arena, name, "…", names[c->last - 1], NULL);
    return words_join(&l->s->arena, name, excerpt_column_build(l->s, column, seq), NULL);
}

/* All names have one size. */
static int32_t name_size(const layout *l)
{
    for (int32_t i = 0; i < l->s->columns_n; i++)
        if (name_width(column_name(l, i, l->s->first), NAME_PX) > name_room(l, i))
            return LESS_PX;
    return NAME_PX;
}

/* A role has two pieces: its name in a box, and its term. */
static int32_t role_width(const pieces *role)
{
    return small_bold_width(role->at[0].text) + ROLE_PADDING + TERM_GAP +
           small_width(role->at[1].text);
}

static bool fits_flat(const layout *l, int32_t column, const node_state *n)
{
    enum { APART = 12 * PX }; /* so that a term is not read with the next name */
    pieces role = {0};
    effect_role(&l->s->arena, n, &role);
    const int32_t name = name_width(column_name(l, column, l->s->first), NAME_PX);
    return name + FLAT_GAP + role_width(&role) <= name_room(l, column) - APART;
}

/* A slide may begin anywhere in the section, so every state that a node has in it must fit. */
bool heading_can_be_flat(const layout *l)
{
    const excerpt *s = l->s;
    if (!layout_is_slide(l))
        return false;
    for (int32_t i = 0; i < s->columns_n; i++)
        if (!column_is_client(s, i) && !fits_flat(l, i, &s->start[s->columns[i].first]))
            return false;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        if (m->kind == MOMENT_NODE && !fits_flat(l, m->column, &m->after))
            return false;
    }
    for (size_t i = 0; i < s->silent_n; i++)
        if (!fits_flat(l, s->column_of[s->silent[i].node], &s->silent[i].after))
            return false;
    return true;
}

static void draw_role(sim_text *o, const pieces *role, int32_t left, int32_t top)
{
    const int32_t box = small_bold_width(role->at[0].text) + ROLE_PADDING;
    svg_box(o, look_class(role->at[0].look), left, top, box, role->at[0].text);
    svg_text(o, CSS_DIM, left + box + TERM_GAP, top + ROLE_BASELINE, SVG_START,
             role->at[1].text);
}

typedef struct column_head { /* the name above one lifeline, and where it stands */
    int32_t column;
    const char *name;
    int32_t size_px;
    int32_t x, y;     /* of the lifeline, and of the name's baseline */
    int32_t role_top; /* unless the head is flat */
} column_head;

static const char *fitting_name(const layout *l, const column_head *head)
{
    return words_cut(&l->s->arena, head->name, name_room(l, head->column), head->size_px,
                     /*strong=*/true);
}

static void draw_client_head(const layout *l, sim_text *o, const column_head *head)
{
    const char *css =
        head->size_px == NAME_PX ? CSS_NAME " " CSS_CLIENT : CSS_BOLD " " CSS_CLIENT;
    svg_text(o, css, head->x, head->y, SVG_MIDDLE, fitting_name(l, head));
    const char *role = load_lifelines_role(l->s, head->column);
    if (!l->flat_heads && *role)
        svg_text(o, CSS_DIM, head->x, head->role_top + ROLE_BASELINE, SVG_MIDDLE,
                 small_cut(&l->s->arena, role, name_room(l, head->column)));
}

static void draw_flat_head(sim_text *o, const column_head *head, const pieces *role)
{
    const int32_t width = name_width(head->name, NAME_PX);
    const int32_t left = head->x - (width + FLAT_GAP + role_width(role)) / 2;
    svg_text(o, CSS_NAME, left + width / 2, head->y, SVG_MIDDLE, head->name);
    draw_role(o, role, left + width + FLAT_GAP, head->y - (SMALL_PX * PX));
}

static void draw_node_head(const layout *l, sim_text *o, const column_head *head,
                           const node_state *n)
{
    sim_arena *a = &l->s->arena;
    pieces role = {0};
    effect_role(a, n, &role);
    if (l->flat_heads) {
        draw_flat_head(o, head, &role);
        return;
    }
    const char *name = fitting_name(l, head);
    svg_text(o, head->size_px == NAME_PX ? CSS_NAME : CSS_BOLD, head->x, head->y, SVG_MIDDLE,
             name);
    if (shows_node_count(l, head->column))
        svg_text(o, CSS_DIM, head->x + name_width(name, head->size_px) / 2 + 6 * PX, head->y,
                 SVG_START,
                 words_join(a, "×", words_number(a, l->s->columns[head->column].n), NULL));
    const int32_t half = role_width(&role) / 2;
    if (!l->compact || 2 * half <= l->lane - 2 * PX) {
        draw_role(o, &role, head->x - half, head->role_top);
        return;
    }
    /* There is room only for the term.  Its box and the lifeline show the role by their color.
     */
    const char *term =
        small_bold_cut(a, n->down && !n->differs ? "down" : role.at[1].text, l->lane - 4 * PX);
    const int32_t width = small_bold_width(term) + 4 * PX;
    svg_box(o, look_class(role.at[0].look), head->x - width / 2, head->role_top, width, term);
}

static void draw_column_heads(page *p, const node_state *states)
{
    const layout *l = p->l;
    const int32_t y = (l->compact ? COMPACT_NAME_Y : NAME_Y) + remarks_height(l);
    column_head head = {.size_px = name_size(l),
                        .y = l->flat_heads ? y - PX : y,
                        .role_top = y + (l->compact ? 4 : 6) * PX};
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        head.column = i;
        head.name = column_name(l, i, first_seq_of(p));
        head.x = l->x[i];
        if (column_is_client(l->s, i))
            draw_client_head(l, &p->sheet.body, &head);
        else
            draw_node_head(l, &p->sheet.body, &head, &states[i]);
    }
}

/* ---- heights and logs ---- */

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
    if (l->flat_heads)
        return FLAT_HEAD + remarks_height(l);
    return (l->compact ? COMPACT_HEAD : HEAD) + remarks_height(l);
}

/* A slide has room for the logs only once, at its foot. */
static bool begins_with_logs(const layout *l, const node_state *first)
{
    return !layout_is_slide(l) && has_logs(l, first, /*is_end=*/false);
}

int32_t heading_height(const layout *l, const node_state *first)
{
    return head_height(l) + (begins_with_logs(l, first) ? LOGS : 0);
}

int32_t heading_foot_space(const layout *l)
{
    if (layout_is_slide(l))
        return 3 * PX;
    return l->compact ? 8 * PX : 16 * PX;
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
        svg_text(&p->sheet.body, CSS_DIM, p->l->margin - TEXT_INSET, y + 10 * PX, SVG_END,
                 "log (terms)");
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        if (!column_is_client(p->l->s, i))
            p->legend |= log_draw(&p->sheet.body, p->l, &states[i], p->l->x[i], y);
}

static bool log_has_changed(const node_state *first, const node_state *last)
{
    if ((first->differs & DIFFERENT_LOGS) != (last->differs & DIFFERENT_LOGS))
        return true;
    if (first->log != last->log || first->commit != last->commit ||
        first->snapshot.index != last->snapshot.index)
        return true;
    const bool had_unwritten = first->log && first->written < first->log->at.index;
    return had_unwritten && first->written != last->written;
}

/* A slide ends with the logs if it has room, and another page after a failure or a change. */
static bool ends_with_logs(const page *p, const node_state *first)
{
    if (!hidden_shows_logs(p->l->s, p->now, p->has_failure))
        return false;
    const bool has_any = has_logs(p->l, p->now, /*is_end=*/true);
    if (layout_is_slide(p->l))
        return has_any && p->end + LOGS + p->l->count_height <= SLIDE_HEIGHT;
    if (p->has_failure && has_any)
        return true;
    for (int32_t i = 0; i < p->l->s->columns_n; i++)
        if (log_has_changed(&first[i], &p->now[i]))
            return true;
    return false;
}

/* ---- the foot ---- */

/* A footnote across the page, below y.  `o` and `text` may be NULL.  Returns its height. */
static int32_t draw_foot(const layout *l, sim_text *o, const char *text, int32_t y)
{
    if (!text)
        return 0;
    return FOOT_GAP + sheet_paragraph(o, &l->s->arena, (piece){LOOK_DIM, 0, text}, l->margin,
                                      y + FOOT_GAP, l->width - EDGE - l->margin, INT32_MAX);
}

static void append_footnote(page *p, const char *text)
{
    p->sheet.height += draw_foot(p->l, &p->sheet.body, text, p->sheet.height);
}

/* All names, if one of them is too wide for its column; else NULL. */
static const char *whole_names(const layout *l)
{
    const char *names = "From left to right:";
    bool is_cut = false;
    for (int32_t i = 0; i < l->s->columns_n; i++) {
        const char *name = column_name(l, i, l->s->first);
        is_cut |= name_width(name, LESS_PX) > name_room(l, i) && l->s->columns[i].n < 2;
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
    if (names && count)
        return words_whole(&l->s->arena, names, "\n", count, NULL);
    return names ? names : count;
}

int32_t heading_count_height(const layout *l)
{
    const char *count = count_words(l, l->s->first, l->s->last + 1);
    return count ? draw_foot(l, NULL, count, 0) + FOOT_GAP : 0;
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
        p->has_pale ? "faint: unconnected to the failure" : NULL,
    };
    const char *joined = NULL;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        if (!lines[i])
            continue;
        if (p->l->s->is_figure) {
            joined =
                joined ? words_join(&p->l->s->arena, joined, " · ", lines[i], NULL) : lines[i];
        } else {
            y += LEGEND_LINE;
            svg_text(&p->sheet.body, CSS_TINY_DIM, MARGIN - TEXT_INSET, y, SVG_END, lines[i]);
        }
    }
    append_footnote(p, joined);
    p->sheet.height = length_max(p->sheet.height, y) + BOTTOM_SPACE;
}

/* Draws all below the lifelines, and sets the height of the sheet. */
static void draw_page_foot(page *p, const node_state *first)
{
    enum { LOGS_LABEL = 18 * PX }; /* the room of "log (terms)" in the margin */
    const layout *l = p->l;
    const bool shows_logs = ends_with_logs(p, first);
    p->sheet.height = p->end;
    if (shows_logs) {
        draw_logs(p, p->end + (l->compact ? 4 : 6) * PX, p->now);
        p->sheet.height += LOGS;
    }
    if (!layout_is_slide(l)) {
        append_footnote(p, variants_words(l->s, p->now));
        append_footnote(p, columns_words(l->s));
    }
    if (!l->compact)
        draw_legend(p, p->end + (shows_logs ? LOGS_LABEL : 0));
    const char *count = count_words(l, l->rows[p->from].first_seq, l->rows[p->to].first_seq);
    if (count) {
        const int32_t top = p->sheet.height - (l->compact ? 0 : BOTTOM_SPACE);
        p->sheet.height += draw_foot(l, &p->sheet.body, count, top) + FOOT_GAP;
    }
}

void heading_draw(page *p, const node_state *first)
{
    const layout *l = p->l;
    if (l->compact)
        draw_compact_title(p);
    else
        draw_screen_titles(p, &p->sheet.body);
    site_brackets_draw(l, &p->sheet.body,
                       (l->compact ? COMPACT_BRACKETS_BOTTOM : BRACKETS_BOTTOM) +
                           remarks_height(l));
    draw_column_heads(p, first);
    if (begins_with_logs(l, first))
        draw_logs(p, head_height(l) + 4 * PX, first);
    draw_page_foot(p, first);
}
