/* strip.c - the picture of `--logs`: all logs at the end of each section, as in figure 8 of the
 * Raft paper.
 *
 *           n1 writes           n1 crashes
 *            1   2               1   2
 *     n1   [T1][T1]  leader    [T1][T1]  down
 *     n2   [T1]                [T1]
 *
 * A *panel* is the column of one section.  It has a *slot* for each log index that it shows,
 * and "…" where it skips some.  Panels that do not fit side by side continue below. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/typed_fields.h"
#include "traces/model/written.h"
#include "traces/picture/css.h"
#include "traces/picture/cuts.h"
#include "traces/picture/excerpt.h"
#include "traces/picture/sheet.h"
#include <stdlib.h>

enum {
    STRIP_WIDTH = 800 * PX,
    STRIP_WIDTH_MIN = 380 * PX,
    PANEL_WIDTH_MIN = 116 * PX,
    PADDING = 5 * PX,
    ROW = 27 * PX,
    BOX_HEIGHT = 16 * PX,
    BOX_BASELINE = (11 * PX) + (PX / 2),   /* below the top of a box */
    ROW_BASELINE = (14 * PX) + (PX / 2),   /* below the top of a row, for a single line */
    LOWER_BASELINE = (21 * PX) + (PX / 2), /* the same for a term below a role */
    COMMIT_LINE_Y = 19 * PX,               /* below the top of a box */
    INDEXES_HEIGHT = 16 * PX,              /* of the line above the first row */
    ELLIPSIS = 12 * PX,
    SLOTS_MAX = 14, /* log indexes in one panel */
    TITLE_LINES = 6,
    NOTE_LINES = 2,
};

typedef struct panel {
    const char *title, *cuts, *failure; /* "" for none */
    uint64_t before, seq;               /* it shows what changed between these events */
    uint64_t indexes[SLOTS_MAX];        /* ascending */
    int32_t x[SLOTS_MAX], slots;        /* x: from the panel's left edge */
    int32_t box, width;                 /* of a slot, and of the whole panel */
} panel;

typedef struct strip {
    sheet sheet;
    sim_arena arena;
    trace_dependencies focus;
    trace_commits commits;
    entry_variants variants;
    trace_model *now, *before; /* at the two events of a panel */
    panel *panels;
    size_t panels_n, capacity;
    int32_t left; /* of the first panel; the servers' names are before it */
    int32_t y;    /* the next free place on the page; 0 on an empty page */
    uint32_t pages;
    bool snapshots, unwritten; /* the legend has to explain them */
} strip;

static const char *term_words(strip *s, uint64_t term)
{
    return words_join(&s->arena, "T", words_number(&s->arena, term), NULL);
}

static piece status_of(const strip *s, sim_id id)
{
    static const char *const roles[LOOK_COUNT] = {[LOOK_FOLLOWER] = "",
                                                  [LOOK_PRE_CANDIDATE] = "pre-vote",
                                                  [LOOK_CANDIDATE] = "candidate",
                                                  [LOOK_LEADER] = "leader",
                                                  [LOOK_LEARNER] = "learner"};
    const trace_node *n = trace_model_node(s->now, id);
    const look role = look_of_role(n->role_id);
    if (n->crashed || n->paused)
        return (piece){LOOK_TROUBLE, 0, n->crashed ? "down" : "paused"};
    if ((role == LOOK_FOLLOWER || role == LOOK_LEARNER) &&
        sim_has(trace_commits_removed(&s->commits, trace_model_seq(s->now)), id))
        return (piece){LOOK_DIM, 0, "removed"};
    return (piece){role == LOOK_LEADER ? LOOK_COMMIT : LOOK_DIM, 0, roles[role]};
}

/* ---- measuring ---- */

/* Sets the place of each slot, and returns where the last one ends. */
static int32_t place_slots(panel *p)
{
    int32_t x = PADDING;
    uint64_t previous = 0;
    for (int32_t i = 0; i < p->slots; i++) {
        if (p->indexes[i] > previous + 1)
            x += ELLIPSIS;
        p->x[i] = x;
        x += p->box;
        previous = p->indexes[i];
    }
    return x;
}

/* Gives the index a slot, unless it is 0 or has one, or the slots would then be more than
 * SLOTS_MAX or wider than `room`. */
static void add_index(panel *p, uint64_t index, int32_t room)
{
    int32_t at = 0;
    while (at < p->slots && p->indexes[at] < index)
        at++;
    if (!index || p->slots == SLOTS_MAX || (at < p->slots && p->indexes[at] == index))
        return;
    panel wider = *p;
    memcpy(wider.indexes + at + 1, p->indexes + at, (size_t)(p->slots - at) * sizeof index);
    wider.indexes[at] = index;
    wider.slots++;
    const int32_t end = place_slots(&wider);
    if (end <= room)
        *p = wider;
}

/* Gives slots to the indexes, the most important first, as far as they fit.  `last` is the
 * highest index of any log, and all servers have snapshots up to `compacted`. */
static void choose_indexes(const strip *s, panel *p, uint64_t last, uint64_t compacted,
                           int32_t room)
{
    const sim_set servers = sheet_servers(&s->sheet);
    if (*p->failure) {
        add_index(p, s->focus.evidence[0], room);
        add_index(p, s->focus.evidence[1], room);
    }
    add_index(p, last, room);
    for (sim_id id = 0; (id = sim_next(servers, id));)
        add_index(p, trace_model_node(s->now, id)->last.index, room);
    for (sim_id id = 0; (id = sim_next(servers, id));)
        add_index(p, trace_model_node(s->now, id)->commit, room);
    for (sim_id id = 0; (id = sim_next(servers, id));)
        add_index(p, trace_model_node(s->now, id)->snapshot.index, room);
    /* Then come all indexes of a short log, or the newest of a long one that are not compacted.
     */
    const uint64_t left_out =
        last <= SLOTS_MAX ? 0 : sim_max(last - (SLOTS_MAX / 2), compacted);
    for (uint64_t index = last; index > left_out; index--)
        add_index(p, index, room);
}

/* Sets the slots and the widths of a panel.  s->now must be at its event. */
static void measure_panel(strip *s, panel *p)
{
    uint64_t last = 0, term = 0, compacted = UINT64_MAX;
    bool unwritten = false;
    int32_t status_width = 0;
    for (sim_id id = 0; (id = sim_next(sheet_servers(&s->sheet), id));) {
        const trace_node *n = trace_model_node(s->now, id);
        const piece role = status_of(s, id);
        const piece in_term = {LOOK_DIM, 0, term_words(s, n->term)};
        last = sim_max(last, n->last.index);
        term = sim_max(term, n->last.term);
        compacted = sim_min(compacted, n->snapshot.index);
        status_width = length_max(status_width, piece_width(&role, /*small=*/true));
        status_width = length_max(status_width, piece_width(&in_term, /*small=*/true));
        s->snapshots |= n->snapshot.index > 0;
        unwritten |= n->last.index > n->snapshot.index &&
                     n->last.index > trace_model_written(s->now, id - 1U);
    }
    s->unwritten |= unwritten;
    const char *widest = words_join(&s->arena, term_words(s, term), s->variants.n ? "b" : "",
                                    unwritten ? "*" : "", NULL);
    p->box = 6 * PX +
             length_max(small_bold_width(widest), small_width(words_number(&s->arena, last)));
    const int32_t beside_logs = status_width + 2 * PADDING;
    choose_indexes(s, p, last, compacted, s->sheet.width - s->left - SHEET_EDGE - beside_logs);
    const int32_t logs_end = place_slots(p);
    p->width = length_max(PANEL_WIDTH_MIN, logs_end + beside_logs);
}

static bool logs_differ(const strip *s)
{
    const sim_entry_id first = trace_model_node(s->now, 1)->last;
    bool differ = false;
    for (sim_id id = 2; id <= s->sheet.t->header.nodes_n; id++) {
        const sim_entry_id last = trace_model_node(s->now, id)->last;
        differ |= last.index != first.index || last.term != first.term;
    }
    return differ;
}

/* "cut n1 | n2 n3", "east is cut off", or "". */
static const char *cuts_words(strip *s)
{
    const trace *t = s->sheet.t;
    const server_cuts *cuts = trace_cuts_of(&s->arena, s->now);
    if (!cuts)
        return "";
    const bool is_sentence = trace_cut_site_words(&s->arena, t, cuts, "is") != NULL;
    return words_join(&s->arena, is_sentence ? "" : "cut ",
                      trace_cuts_words(&s->arena, t, cuts), NULL);
}

/* Adds the panel of a section, of which `last` is the last selected event. */
static void add_panel(strip *s, panel p, const trace_event *last, bool has_sections)
{
    p.seq = last->seq;
    trace_model_seek(s->now, p.seq);
    if (!last->section) { /* before the first section, or in a run without any */
        if (has_sections && !logs_differ(s))
            return;
        p.before = p.seq; /* with no panel before it, nothing is marked as new */
    }
    p.cuts = cuts_words(s);
    measure_panel(s, &p);
    SIM_APPEND(s->panels, s->panels_n, s->capacity, p);
}

static void find_panels(strip *s)
{
    const trace *t = s->sheet.t;
    const bool has_sections = t->events_n && t->events[t->events_n - 1].section;
    panel p = {.title = has_sections ? "At the start" : "At the end", .failure = ""};
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_SECTION)
            p = (panel){.title = e->as->section.title, .failure = "", .before = e->seq - 1};
        if (!sheet_selects(&s->sheet, e)) { /* what happens before the selection is not new */
            p.before = e->seq;
            continue;
        }
        if (e->kind == SIM_EVENT_VIOLATION)
            p.failure = words_join(&s->arena, "Violated: ", e->as->violation.invariant, NULL);
        else if (trace_is_failure(e))
            p.failure = words_join(&s->arena, "Failed: ", e->as->expect.condition, NULL);
        const bool goes_on = e->seq < t->events_n && e[1].kind != SIM_EVENT_SECTION &&
                             sheet_selects(&s->sheet, e + 1);
        if (!goes_on)
            add_panel(s, p, e, has_sections);
    }
}

/* ---- one server in one panel ---- */

/* The box of an entry or a snapshot, in one of the style's eight colors for terms. */
static void draw_box(strip *s, const char *words, uint64_t term, const char *more_css,
                     int32_t x, int32_t y, int32_t width, int32_t round)
{
    sim_arena *a = &s->arena;
    svg_rect(&s->sheet.body, words_join(a, "e t", words_number(a, term % 8), more_css, NULL), x,
             y, width - 2 * PX, BOX_HEIGHT, round);
    svg_text(&s->sheet.body, CSS_IN_ENTRY, x + width / 2 - PX, y + BOX_BASELINE, SVG_MIDDLE,
             small_bold_cut(a, words, width));
}

static void draw_entry(strip *s, const panel *p, sim_id id, uint64_t index, int32_t x,
                       int32_t y)
{
    sim_text *o = &s->sheet.body;
    sim_arena *a = &s->arena;
    uint64_t term, old_term;
    const char *text, *old_text;
    if (!trace_model_entry(s->now, id - 1U, index, &term, &text)) { /* a recording omits it */
        draw_box(s, "?", 0, " un", x, y, p->box, 0);
        return;
    }
    const bool is_new = trace_model_entry(s->before, id - 1U, index, &old_term, &old_text)
                            ? old_term != term || strcmp(old_text, text) != 0
                            : index > trace_model_node(s->before, id)->last.index;
    const char *letter = entry_variant_letter(&s->variants, (sim_entry_id){index, term}, text);
    const bool unwritten = index > trace_model_written(s->now, id - 1U);
    sim_text_put(o, "<g>");
    svg_title(
        o, words_join(a, words_number(a, index), "@", words_number(a, term), " ", text, NULL));
    draw_box(s, words_join(a, term_words(s, term), letter, unwritten ? "*" : "", NULL),
             entry_color(term, letter),
             words_join(a, unwritten ? " mem" : "", is_new ? " new" : "", NULL), x, y, p->box,
             0);
    if (trace_entry_kind(text) == SIM_ENTRY_CONFIG)
        svg_corner(o, CSS_DIM, x, y, 5 * PX);
    sim_text_put(o, "</g>");
}

/* The width of the slots up to an index. */
static int32_t width_up_to(const panel *p, uint64_t index)
{
    int32_t width = 0;
    for (int32_t i = 0; i < p->slots && p->indexes[i] <= index; i++)
        width = p->x[i] + p->box - PADDING;
    return width;
}

static void draw_log(strip *s, const panel *p, sim_id id, int32_t x, int32_t y)
{
    sim_text *o = &s->sheet.body;
    const trace_node *n = trace_model_node(s->now, id);
    const int32_t snapshot_width = width_up_to(p, n->snapshot.index);
    const int32_t committed_width =
        width_up_to(p, trace_commits_index(&s->commits, s->now, id));
    if (snapshot_width) {
        const char *term = term_words(s, n->snapshot.term);
        const char *words = words_join(&s->arena, "snapshot ", term, NULL);
        const bool fits = small_bold_width(words) + 6 * PX < snapshot_width;
        const bool is_new =
            trace_model_node(s->before, id)->snapshot.index != n->snapshot.index;
        draw_box(s, fits ? words : term, n->snapshot.term, is_new ? " new" : "", x + PADDING, y,
                 snapshot_width, BOX_HEIGHT / 2);
    }
    for (int32_t i = 0; i < p->slots && p->indexes[i] <= n->last.index; i++) {
        if (p->indexes[i] <= n->snapshot.index)
            continue;
        const uint64_t previous = i ? p->indexes[i - 1] : 0;
        if (p->indexes[i] > previous + 1)
            svg_text(o, CSS_DIM, x + p->x[i] - ELLIPSIS, y + BOX_BASELINE, SVG_START, "…");
        draw_entry(s, p, id, p->indexes[i], x + p->x[i], y);
    }
    if (committed_width)
        svg_line(o, "act", x + PADDING, y + COMMIT_LINE_Y,
                 x + PADDING + committed_width - 2 * PX, y + COMMIT_LINE_Y);
}

static void draw_server(strip *s, const panel *p, sim_id id, int32_t x, int32_t y)
{
    sim_text *o = &s->sheet.body;
    const trace_node *n = trace_model_node(s->now, id);
    const piece status = status_of(s, id);
    const int32_t right = x + p->width - PADDING - 2 * PX;
    sim_text_put(o, "<g");
    svg_attribute(o, "data-node", n->name);
    sim_text_char(o, '>');
    if (n->crashed || look_of_role(n->role_id) == LOOK_LEADER)
        svg_rect(o, n->crashed ? "halt" : "head", x + PX, y, p->width - 4 * PX, ROW - 2 * PX,
                 4 * PX);
    sim_text_put(o, n->crashed ? "<g class=\"half\">" : "<g>");
    draw_log(s, p, id, x, y + 3 * PX);
    sim_text_put(o, "</g>");
    if (*status.text)
        svg_pieces(o, right, y + 11 * PX, SVG_END, &status, 1);
    svg_text(o, CSS_DIM, right, y + (*status.text ? LOWER_BASELINE : ROW_BASELINE), SVG_END,
             n->unknown & SIM_STATE_TERM ? "T?" : term_words(s, n->term));
    sim_text_put(o, "</g>\n");
}

/* ---- panels and pages ---- */

/* These three return their height. With out == NULL they only measure. */
static int32_t draw_title(strip *s, sim_text *out, const panel *p, int32_t x, int32_t y)
{
    return sheet_paragraph(out, &s->arena, (piece){LOOK_PLAIN, 0, p->title}, x + PADDING, y,
                           p->width - 2 * PADDING, TITLE_LINES);
}

static int32_t draw_notes(strip *s, sim_text *out, const panel *p, int32_t x, int32_t y)
{
    const piece notes[] = {{LOOK_DIM, 0, p->cuts}, {LOOK_TROUBLE, 0, p->failure}};
    int32_t height = 0;
    for (int i = 0; i < 2; i++)
        height += sheet_paragraph(out, &s->arena, notes[i], x + PADDING, y + height,
                                  p->width - 2 * PADDING, NOTE_LINES);
    for (uint32_t i = 0; i < s->focus.losses_n; i++) {
        const trace_loss *loss = &s->focus.losses[i];
        if (s->sheet.t->events[loss->seq - 1].section != s->sheet.t->events[p->seq - 1].section)
            continue;
        const piece words = {LOOK_TROUBLE, 0,
                             loss_words(&s->arena, s->sheet.t, loss, /*whole=*/true)};
        height += sheet_paragraph(out, &s->arena, words, x + PADDING, y + height,
                                  p->width - 2 * PADDING, 2 * NOTE_LINES);
    }
    return height;
}

static int32_t draw_legend(strip *s, sim_text *out)
{
    const char *words = words_join(
        &s->arena, "T2: term 2 · thick frame: new · underlined: committed",
        s->snapshots ? " · round: snapshot" : "", s->unwritten ? " · *: not on disk" : "",
        s->variants.n ? " · a, b: different commands" : "",
        s->focus.evidence[0] || s->focus.evidence[1] ? " · framed index: evidence" : "", NULL);
    return PADDING + sheet_paragraph(out, &s->arena, (piece){LOOK_DIM, 0, words}, SHEET_EDGE,
                                     s->y, s->sheet.width - 2 * SHEET_EDGE, 3);
}

static void draw_panel(strip *s, const panel *p, sim_set servers, int32_t x, int32_t top)
{
    sim_text *o = &s->sheet.body;
    trace_model_seek(s->now, p->seq);
    trace_model_seek(s->before, p->before);
    draw_title(s, o, p, x, s->y);
    int32_t y = top;
    for (sim_id id; (id = sheet_first_node(&s->sheet, servers)); y += ROW) {
        draw_server(s, p, id, x, y);
        servers &= ~sim_one(id);
    }
    for (int32_t i = 0; i < p->slots; i++) {
        const uint64_t index = p->indexes[i];
        svg_text(o, CSS_DIM, x + p->x[i] + p->box / 2 - PX, top - 3 * PX, SVG_MIDDLE,
                 words_number(&s->arena, index));
        if (*p->failure && (index == s->focus.evidence[0] || index == s->focus.evidence[1]))
            svg_rect(o, "proof", x + p->x[i] - (3 * PX / 2), top - 13 * PX, p->box + PX,
                     y - top + 12 * PX, 2 * PX);
    }
    svg_line(o, "ln", x - PX, s->y, x - PX, y);
    draw_notes(s, o, p, x, y);
}

static bool end_page(strip *s, trace_files files)
{
    s->sheet.height = s->y + draw_legend(s, &s->sheet.body);
    s->y = 0;
    s->pages++;
    return sheet_write(&s->sheet, files, words_number(&s->arena, s->pages));
}

/* Draws the names of as many of the servers as fit from y to `limit`, and at least one. Returns
 * those. */
static sim_set draw_names(strip *s, sim_set servers, int32_t y, int32_t limit)
{
    sim_set drawn = 0;
    do {
        const sim_id id = sheet_first_node(&s->sheet, servers & ~drawn);
        svg_text(
            &s->sheet.body, CSS_BOLD, SHEET_EDGE, y + ROW_BASELINE, SVG_START,
            small_bold_cut(&s->arena, s->sheet.t->names[id], s->left - SHEET_EDGE - PADDING));
        drawn |= sim_one(id);
        y += ROW;
    } while (drawn != servers && y + ROW <= limit);
    return drawn;
}

/* Draws panels side by side. Servers that do not fit a page continue on the next one. */
static bool draw_panels(strip *s, const panel *first, const panel *end, trace_files files)
{
    int32_t above = 0, below = 0; /* the heights of their titles and of their notes */
    for (const panel *p = first; p < end; p++) {
        above = length_max(above, draw_title(s, NULL, p, 0, 0) + INDEXES_HEIGHT);
        below = length_max(below, draw_notes(s, NULL, p, 0, 0) + PADDING);
    }
    const int32_t limit = sheet_height_max(&s->sheet) - below - draw_legend(s, NULL);
    for (sim_set rest = sheet_servers(&s->sheet); rest;) {
        const bool needs_new_page =
            s->y && s->y + above + (int32_t)sim_count(rest) * ROW > limit;
        if (needs_new_page) {
            if (!end_page(s, files))
                return false;
        }
        if (!s->y)
            s->y = sheet_title(&s->sheet, &s->arena, s->sheet.t->header.title);
        const int32_t top = s->y + above;
        const sim_set servers = draw_names(s, rest, top, limit);
        int32_t x = s->left;
        for (const panel *p = first; p < end; p++) {
            draw_panel(s, p, servers, x, top);
            x += p->width;
        }
        s->y = top + ((int32_t)sim_count(servers) * ROW) + below;
        rest &= ~servers;
    }
    return true;
}

/* The end of the panels that fit beside panel `first`. *width grows to hold them. */
static size_t fitting_panels(const strip *s, size_t first, int32_t *width)
{
    size_t end = first;
    int32_t used = s->left + SHEET_EDGE;
    do
        used += s->panels[end++].width;
    while (end < s->panels_n && used + s->panels[end].width <= s->sheet.width);
    *width = length_max(*width, used);
    return end;
}

bool trace_export_logs(const trace *t, const trace_picture_options *options, trace_files files)
{
    static const trace_picture_options usual = {0};
    strip s = {
        .sheet = {t, options ? options : &usual, "logs", .small = true, .enlarged = true},
        .now = trace_model_new(t),
        .before = trace_model_new(t)};
    trace_dependencies_find(t, &s.focus);
    trace_commits_find(t, &s.commits);
    entry_variants_find(t, &s.variants);
    s.sheet.width = sheet_width(&s.sheet, STRIP_WIDTH);
    s.left = SHEET_EDGE + sheet_names_width(&s.sheet) + PADDING;
    find_panels(&s);
    int32_t width = STRIP_WIDTH_MIN; /* a sheet of no fixed width fits its widest line */
    for (size_t i = 0; i < s.panels_n;)
        i = fitting_panels(&s, i, &width);
    s.sheet.width = sheet_width(&s.sheet, (width + PX - 1) / PX * PX);
    bool good = true;
    for (size_t i = 0, end; good && i < s.panels_n; i = end) {
        end = fitting_panels(&s, i, &width);
        good = draw_panels(&s, s.panels + i, s.panels + end, files);
    }
    if (good && s.panels_n)
        good = end_page(&s, files);
    trace_dependencies_free(&s.focus);
    trace_commits_free(&s.commits);
    trace_model_free(s.now);
    trace_model_free(s.before);
    sim_arena_free(&s.arena);
    free(s.panels);
    free(s.variants.at);
    return good;
}
