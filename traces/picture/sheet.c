/* sheet.c - see sheet.h. */
#include "traces/picture/sheet.h"
#include "traces/model/builds.h"
#include "traces/picture/site_words.h"

int32_t sheet_width(const sheet *s, int32_t usual)
{
    if (s->options->medium == TRACE_PICTURE_PAPER && s->options->bare) /* a phone scrolls it */
        return length_max(PAPER_WIDTH, (int32_t)s->options->width * PX);
    const int32_t asked = (int32_t)s->options->width;
    if (s->options->medium)
        return s->options->medium == TRACE_PICTURE_SLIDE ? SLIDE_WIDTH : PAPER_WIDTH;
    return asked ? (s->enlarged ? asked * 2 / 3 : asked) * PX : usual;
}

int32_t sheet_height_max(const sheet *s)
{
    static const int32_t heights[] = {[TRACE_PICTURE_SCREEN] = INT32_MAX,
                                      [TRACE_PICTURE_SLIDE] = SLIDE_HEIGHT,
                                      [TRACE_PICTURE_PAPER] = PAPER_HEIGHT};
    return heights[s->options->medium];
}

sim_set sheet_servers(const sheet *s)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    return s->options->nodes & all ? s->options->nodes & all : all;
}

sim_id sheet_first_node(const sheet *s, sim_set nodes)
{
    for (uint32_t i = 0; i < s->options->order.n; i++)
        if (sim_has(nodes, s->options->order.at[i]))
            return s->options->order.at[i];
    for (sim_id id = 1; id <= s->t->header.nodes_n; id++) { /* a site stays together */
        const sim_site *site = sim_site_of(&s->t->sites, id);
        const sim_set found = nodes & (site ? site->nodes : sim_one(id));
        if (found)
            return sim_next(found, 0);
    }
    return 0;
}

const char *sheet_library(sim_arena *a, const trace *t)
{
    const char *old = t->header.against ? trace_version_in(t->header.against) : "";
    if (!*old)
        return trace_library(t);
    const char *name = sim_arena_text(a, trace_library(t), strcspn(trace_library(t), " "));
    return words_join(a, name, ": new ", trace_version_in(t->header.engine), ", old ", old,
                      NULL);
}

int32_t sheet_names_width(const sheet *s)
{
    int32_t width = 0;
    for (sim_id id = 0; (id = sim_next(sheet_servers(s), id));)
        width = length_max(width, words_width(s->t->names[id], 10, true));
    return length_min(width, s->width / 3);
}

bool sheet_selects(const sheet *s, const trace_event *e)
{
    const trace_picture_options *o = s->options;
    const uint32_t section = s->t->events[s->t->events_n - 1].section ? e->section : 1;
    return (!o->section || o->section == section) && e->seq >= o->first &&
           (!o->last || e->seq <= o->last);
}

int32_t sheet_paragraph(sim_text *out, sim_arena *a, piece text, int32_t x, int32_t y,
                        int32_t room, int32_t lines_max)
{
    const bool strong = look_is_strong(text.look);
    int32_t lines = 0;
    for (const char *rest = text.text; lines < lines_max && *(rest += strspn(rest, " \n"));) {
        const char *from = rest;
        const char *line = ++lines < lines_max ? words_line(a, &rest, room, 10, strong)
                                               : words_cut(a, rest, room, 10, strong);
        if (lines < lines_max && !sim_starts_with(from, line)) { /* a long word */
            rest = from;
            line = words_whole_line(a, &rest, strong ? room * 10 / 11 : room, 10);
        }
        if (out)
            svg_text(out, look_class(text.look), x, y + lines * SHEET_LINE - 2 * PX, SVG_START,
                     line);
    }
    return lines * SHEET_LINE;
}

const char *sheet_planted_words(sim_arena *a, const trace *t)
{
    const char *words = "";
    for (uint32_t i = 0; i < t->header.bugs_n; i++)
        words = words_join(a, words, i ? " " : "planted: ", t->header.bugs[i], NULL);
    return words;
}

int32_t sheet_latencies(sim_text *out, sim_arena *a, const trace *t, int32_t x, int32_t y,
                        int32_t room)
{
    enum { LESS_BYTES = 16 };
    const int32_t lines_max = room < PAPER_WIDTH ? 10 : 5; /* enough for five sites */
    size_t bytes = (size_t)(lines_max * room / (5 * PX));  /* more than those lines hold */
    piece words = {LOOK_DIM, 0, sites_latency_words(a, t, bytes)};
    while (bytes > LESS_BYTES &&
           sheet_paragraph(NULL, a, words, x, y, room, INT32_MAX) > lines_max * SHEET_LINE)
        words.text = sites_latency_words(a, t, bytes -= LESS_BYTES);
    return sheet_paragraph(out, a, words, x, y, room, INT32_MAX);
}

int32_t sheet_remarks(sim_text *out, sim_arena *a, const trace *t, int32_t x, int32_t y,
                      int32_t room)
{
    const int32_t planted =
        sheet_paragraph(out, a, (piece){LOOK_DIM, 0, sheet_planted_words(a, t)}, x, y, room, 3);
    return planted + sheet_latencies(out, a, t, x, y + planted, room);
}

int32_t sheet_title_overflow(sim_arena *a, const trace *t, int32_t width, const char *title)
{
    int32_t room = width - 2 * SHEET_EDGE;
    const char *library = words_cut(a, sheet_library(a, t), room / 3, 10, false);
    room -= *library ? words_width(library, 10, false) + SHEET_EDGE : 0;
    const piece numbered = {LOOK_STRONG, 0, words_whole(a, title, " (10/10)", NULL)};
    return length_max(
        sheet_paragraph(NULL, a, numbered, 0, 0, room, INT32_MAX) - 2 * SHEET_LINE, 0);
}

int32_t sheet_title(sheet *s, sim_arena *a, const char *title)
{
    int32_t room = s->width - 2 * SHEET_EDGE;
    const char *library = words_cut(a, sheet_library(a, s->t), room / 3, 10, false);
    if (*library) {
        svg_text(&s->body, "d", s->width - SHEET_EDGE, 15 * PX, SVG_END, library);
        room -= words_width(library, 10, false) + SHEET_EDGE;
    }
    int32_t bottom = 26 * PX;
    const int32_t width = length_max(words_width(title, 16, true),
                                     words_width(trace_or_empty(s->longest_title), 16, true));
    if (width / 16 * 13 > room)
        bottom = 8 * PX + sheet_paragraph(&s->body, a, (piece){LOOK_STRONG, 0, title},
                                          SHEET_EDGE, 5 * PX, room, INT32_MAX);
    else
        svg_text(&s->body, width > room ? "m" : "h", SHEET_EDGE, 19 * PX, SVG_START, title);
    return bottom + sheet_remarks(&s->body, a, s->t, SHEET_EDGE, bottom - 3 * PX,
                                  s->width - 2 * SHEET_EDGE);
}

static void put_size(const sheet *s, sim_text *o)
{
    int32_t width = s->width, height = s->height;
    const trace_picture_medium medium = s->options->medium;
    if (medium == TRACE_PICTURE_SLIDE) { /* one row that is too tall shrinks its slide */
        height = height > SLIDE_HEIGHT ? (height + 8) / 9 * 9 : SLIDE_HEIGHT;
        width = height / 9 * 16;
    }
    sim_text_put(o, " viewBox=\"0 0 ");
    svg_number(o, width);
    sim_text_char(o, ' ');
    svg_number(o, height);
    if (medium == TRACE_PICTURE_SLIDE) {
        width = 1280 * PX;
        height = 720 * PX;
    } else if (medium == TRACE_PICTURE_PAPER) {
        width /= 4;
        height = (height + 3) / 4;
    } else if (s->enlarged) {
        width = (width / PX * 3 + 1) / 2 * PX;
        height = (height / PX * 3 + 1) / 2 * PX;
    }
    for (int i = 0; i < 2; i++) {
        sim_text_put(o, i ? "\" height=\"" : "\" width=\"");
        svg_number(o, i ? height : width);
        sim_text_put(o, medium == TRACE_PICTURE_PAPER ? "mm" : "");
    }
    sim_text_char(o, '"');
}

bool sheet_write(sheet *s, trace_files files, const char *suffix)
{
    sim_arena arena = {0};
    sim_text svg = sim_text_of("<svg xmlns=\"http://www.w3.org/2000/svg\"");
    put_size(s, &svg);
    sim_text_put(&svg, " role=\"img\" xml:space=\"preserve\"");
    if (s->small)
        svg_attribute(&svg, "class", "sm");
    svg_attribute(&svg, "aria-label", words_join(&arena, s->t->header.title, NULL));
    sim_text_char(&svg, '>');
    svg_title(&svg, words_join(&arena, s->t->header.title,
                               strcmp(s->subject, s->t->header.title) ? ": " : NULL, s->subject,
                               NULL));
    if (!s->options->bare) {
        sim_text_put(&svg, "<style>");
        style_put(s->options->theme, s->has_loads, &svg);
        sim_text_put(&svg, "</style>\n");
    }
    sim_text_put(&svg, "<rect class=\"bg\" width=\"100%\" height=\"100%\"/>\n");
    sim_text_put(&svg, trace_or_empty(s->body.at));
    sim_text_put(&svg, "</svg>\n");
    trace_sink sink;
    bool good = files.open(files.self, suffix, &sink);
    if (good) {
        good = sink.write(sink.self, svg.at, svg.len);
        good &= files.close(files.self);
    }
    sim_text_free(&svg);
    sim_text_free(&s->body);
    sim_arena_free(&arena);
    return good;
}
