/* strip.c - all logs at the end of each section, as in figure 8 of the Raft paper.
 *
 * A panel is the column of one section. Panels that do not fit side by side continue below. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/typed_fields.h"
#include "traces/model/written.h"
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
    ELLIPSIS = 12 * PX,
    SLOTS_MAX = 14, /* log indexes in one panel */
    TITLE_LINES = 6,
    NOTE_LINES = 2,
};

typedef struct panel {
    const char *title, *cuts, *failure; /* "" for none */
    uint64_t before, seq;               /* it shows what changed between these moments */
    uint64_t indexes[SLOTS_MAX];        /* ascending */
    int32_t x[SLOTS_MAX], slots;        /* x: from the panel's left edge */
    int32_t box, width;
} panel;

typedef struct strip {
    sheet sheet;
    sim_arena arena;
    trace_dependencies focus;
    trace_commits commits;
    entry_variants variants;
    trace_model *now, *before;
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

static int32_t panel_logs_end(panel *p)
{
    int32_t x = PADDING;
    for (int32_t i = 0; i < p->slots; i++, x += p->box) {
        x += p->indexes[i] > (i ? p->indexes[i - 1] : 0) + 1 ? ELLIPSIS : 0;
        p->x[i] = x;
    }
    return x;
}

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
    if (panel_logs_end(&wider) <= room)
        *p = wider;
}

/* Of a long log, a panel shows the evidence, then the indexes at which servers differ. */
static void measure_panel(strip *s, panel *p)
{
    const sim_set servers = sheet_servers(&s->sheet);
    uint64_t last = 0, term = 0, compacted = UINT64_MAX;
    bool unwritten = false;
    int32_t status = 0;
    for (sim_id id = 0; (id = sim_next(servers, id));) {
        const trace_node *n = trace_model_node(s->now, id);
        const piece role = status_of(s, id), in_term = {LOOK_DIM, 0, term_words(s, n->term)};
        last = n->last.index > last ? n->last.index : last;
        term = n->last.term > term ? n->last.term : term;
        compacted = n->snapshot.index < compacted ? n->snapshot.index : compacted;
        status = length_max(status,
                            length_max(piece_width(&role, true), piece_width(&in_term, true)));
        s->snapshots |= n->snapshot.index > 0;
        unwritten |= n->last.index > n->snapshot.index &&
                     n->last.index > trace_model_written(s->now, id - 1U);
    }
    s->unwritten |= unwritten;
    const char *widest = words_join(&s->arena, term_words(s, term), s->variants.n ? "b" : "",
                                    unwritten ? "*" : "", NULL);
    p->box = 6 * PX + length_max(words_width(widest, 10, true),
                                 words_width(words_number(&s->arena, last), 10, false));
    const int32_t room = s->sheet.width - s->left - SHEET_EDGE - status - 2 * PADDING;
    for (int i = 0; i < 2 && *p->failure; i++)
        add_index(p, s->focus.evidence[i], room);
    add_index(p, last, room);
    for (int i = 0; i < 3; i++)
        for (sim_id id = 0; (id = sim_next(servers, id));) {
            const trace_node *n = trace_model_node(s->now, id);
            add_index(p, (uint64_t[]){n->last.index, n->commit, n->snapshot.index}[i], room);
        }
    const bool whole = last <= SLOTS_MAX;
    for (uint64_t i = 0; i < (whole ? last : SLOTS_MAX / 2) && (whole || last - i > compacted);
         i++)
        add_index(p, last - i, room);
    p->width = length_max(PANEL_WIDTH_MIN, panel_logs_end(p) + status + 2 * PADDING);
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

static void find_panels(strip *s)
{
    const trace *t = s->sheet.t;
    const bool sections = t->events_n && t->events[t->events_n - 1].section;
    panel p = {.title = sections ? "At the start" : "At the end", .failure = ""};
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_SECTION)
            p = (panel){.title = e->as->section.title, .failure = "", .before = i};
        if (!sheet_selects(&s->sheet, e)) {
            p.before = e->seq;
            continue;
        }
        if (e->kind == SIM_EVENT_VIOLATION)
            p.failure = words_join(&s->arena, "Violated: ", e->as->violation.invariant, NULL);
        else if (trace_is_failure(e))
            p.failure = words_join(&s->arena, "Failed: ", e->as->expect.condition, NULL);
        if (e->seq < t->events_n && e[1].kind != SIM_EVENT_SECTION &&
            sheet_selects(&s->sheet, e + 1))
            continue;
        trace_model_seek(s->now, p.seq = e->seq);
        if (sections && !e->section && !logs_differ(s))
            continue;
        p.before = e->section ? p.before : p.seq;
        const server_cuts *cuts = trace_cuts_of(&s->arena, s->now);
        const char *verb = trace_cut_site_words(&s->arena, t, cuts, "is") ? "" : "cut ";
        p.cuts =
            cuts ? words_join(&s->arena, verb, trace_cuts_words(&s->arena, t, cuts), NULL) : "";
        s->panels = sim_grow(s->panels, &s->capacity, s->panels_n + 1, sizeof p);
        s->panels[s->panels_n] = p;
        measure_panel(s, &s->panels[s->panels_n++]);
    }
}

/* ---- one server in one panel ---- */

static void draw_box(strip *s, const char *words, uint64_t term, const char *more_css,
                     int32_t x, int32_t y, int32_t width, int32_t round)
{
    sim_arena *a = &s->arena;
    svg_rect(&s->sheet.body, words_join(a, "e t", words_number(a, term % 8), more_css, NULL), x,
             y, width - 2 * PX, BOX_HEIGHT, round);
    svg_text(&s->sheet.body, "w", x + width / 2 - PX, y + 115, SVG_MIDDLE,
             words_cut(a, words, width, 10, true));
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
        svg_corner(o, "d", x, y, 5 * PX);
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
    const int32_t snapshot = width_up_to(p, n->snapshot.index),
                  committed = width_up_to(p, trace_commits_index(&s->commits, s->now, id));
    if (snapshot) {
        const char *term = term_words(s, n->snapshot.term);
        const char *words = words_join(&s->arena, "snapshot ", term, NULL);
        draw_box(s, words_width(words, 10, true) + 6 * PX < snapshot ? words : term,
                 n->snapshot.term,
                 trace_model_node(s->before, id)->snapshot.index != n->snapshot.index ? " new"
                                                                                      : "",
                 x + PADDING, y, snapshot, BOX_HEIGHT / 2);
    }
    for (int32_t i = 0; i < p->slots && p->indexes[i] <= n->last.index; i++) {
        if (p->indexes[i] <= n->snapshot.index)
            continue;
        if (p->x[i] > (i ? p->x[i - 1] + p->box : PADDING))
            svg_text(o, "d", x + p->x[i] - ELLIPSIS, y + 115, SVG_START, "…");
        draw_entry(s, p, id, p->indexes[i], x + p->x[i], y);
    }
    if (committed)
        svg_line(o, "act", x + PADDING, y + 19 * PX, x + PADDING + committed - 2 * PX,
                 y + 19 * PX);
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
    svg_text(o, "d", right, y + (*status.text ? 215 : 145), SVG_END,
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
        const piece words = {LOOK_TROUBLE, 0, loss_words(&s->arena, s->sheet.t, loss, true)};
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
        svg_text(o, "d", x + p->x[i] + p->box / 2 - PX, top - 3 * PX, SVG_MIDDLE,
                 words_number(&s->arena, index));
        if (*p->failure && (index == s->focus.evidence[0] || index == s->focus.evidence[1]))
            svg_rect(o, "proof", x + p->x[i] - 15, top - 13 * PX, p->box + PX,
                     y - top + 12 * PX, 2 * PX);
    }
    svg_line(o, "ln", x - PX, s->y, x - PX, y);
    draw_notes(s, o, p, x, y);
}

static bool end_page(strip *s, trace_files files)
{
    s->sheet.height = s->y + draw_legend(s, &s->sheet.body);
    s->y = 0;
    return sheet_write(&s->sheet, files, words_number(&s->arena, ++s->pages));
}

/* Draws panels side by side. Servers that do not fit a page continue on the next one. */
static bool draw_panels(strip *s, const panel *first, const panel *end, trace_files files)
{
    int32_t above = 0, below = 0;
    for (const panel *p = first; p < end; p++) {
        above = length_max(above, draw_title(s, NULL, p, 0, 0) + 16 * PX);
        below = length_max(below, draw_notes(s, NULL, p, 0, 0) + PADDING);
    }
    const int32_t limit = sheet_height_max(&s->sheet) - below - draw_legend(s, NULL);
    for (sim_set rest = sheet_servers(&s->sheet); rest;) {
        if (s->y && s->y + above + (int32_t)sim_count(rest) * ROW > limit &&
            !end_page(s, files))
            return false;
        s->y = s->y ? s->y : sheet_title(&s->sheet, &s->arena, s->sheet.t->header.title);
        int32_t x = s->left, y = s->y + above;
        sim_set servers = 0;
        for (sim_id id; (id = sheet_first_node(&s->sheet, rest & ~servers)) &&
                        (!servers || y + ROW <= limit);
             y += ROW) {
            servers |= sim_one(id);
            svg_text(&s->sheet.body, "b", SHEET_EDGE, y + 145, SVG_START,
                     words_cut(&s->arena, s->sheet.t->names[id], s->left - SHEET_EDGE - PADDING,
                               10, true));
        }
        for (const panel *p = first; p < end; x += p++->width)
            draw_panel(s, p, servers, x, s->y + above);
        s->y = y + below;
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
    int32_t width = STRIP_WIDTH_MIN;
    for (size_t i = 0; i < s.panels_n;)
        i = fitting_panels(&s, i, &width);
    s.sheet.width = sheet_width(&s.sheet, (width + PX - 1) / PX * PX);
    bool good = true;
    for (size_t i = 0, end; good && i < s.panels_n; i = end) {
        end = fitting_panels(&s, i, &width);
        good = draw_panels(&s, s.panels + i, s.panels + end, files);
    }
    good = good && (!s.panels_n || end_page(&s, files));
    trace_dependencies_free(&s.focus);
    trace_commits_free(&s.commits);
    trace_model_free(s.now);
    trace_model_free(s.before);
    sim_arena_free(&s.arena);
    free(s.panels);
    free(s.variants.at);
    return good;
}
