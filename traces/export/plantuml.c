/* plantuml.c - writes the statements of a diagram as PlantUML, in the syntax that
 * version 1.2020.2 and current versions share. */
#include "traces/export/markup.h"
#include "traces/model/builds.h"
#include "traces/model/event_times.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/summary.h"

#include <stdlib.h>

enum {
    /* PlantUML cuts a picture off at 4,096 pixels. The rest is for titles, names, logs and
       legend. */
    PAGE_PX = 3550,
    TITLE_LINES = 4, /* that this rest includes */
    TITLE_LINE_PX = 21,
    BAND_COLUMNS = 64,
    BAND_COLUMNS_WIDE = 96, /* from five lifelines on */
};

#define RED       "#C1121F"
#define GRAY      "#8C959F"
#define NOTE_FILL "#FFF8D6"

static void put_mark(sim_text *out, unsigned char c)
{
    sim_text_format(out, "<U+%04X>", c);
}

static const markup plantuml = {
    .line_break = "\\n",
    .marks = "<>~\\%$&/",
    .put_mark = put_mark,
    .committed = {"__**", "**__"},
    .evidence = {"<color:" RED ">", "</color>"},
};

/* As in the light style of the SVG. */
static const char *const arrow_colors[LOOK_COUNT] = {
    [LOOK_VOTE] = "#7B3FB5", [LOOK_APPEND] = "#0B5CAD", [LOOK_SNAPSHOT] = "#8A5300",
    [LOOK_TROUBLE] = RED,    [LOOK_IGNORED] = GRAY,     [LOOK_CLIENT] = "#0A6E74",
};
static const char *const fills[LOOK_COUNT] = {
    [LOOK_PLAIN] = "#F3F6FA",   [LOOK_SNAPSHOT] = "#FBEBD3",      [LOOK_CLIENT] = "#DDF4F5",
    [LOOK_COMMIT] = "#E6F6EA",  [LOOK_TROUBLE] = "#FFD7D3",       [LOOK_FOLLOWER] = "#DDE3EA",
    [LOOK_LEARNER] = "#DDE3EA", [LOOK_PRE_CANDIDATE] = "#FFD970", [LOOK_CANDIDATE] = "#FFD970",
    [LOOK_LEADER] = "#8FDBA3",  [LOOK_PASSED] = "#E6F6EA",
};

/* Version 1.2026.10 draws a warning for the old way to set notes side by side. Those up
 * to 1.2026.6 ignore the new way. A version is text, so 10 is below 9, and its length has to
 * tell. */
static const char beside_definition[] =
    "' $beside sets a note beside the one before it.\n"
    "!if %version() < \"1.2026\" || (%version() < \"1.2026.9\" && %strlen(%version()) == 8)\n"
    "  !$beside = \"/\"\n"
    "!else\n"
    "  !$beside = \"&\"\n"
    "!endif\n\n";

typedef struct writer {
    excerpt *s;
    sim_text *out;
    statements all;
    uint32_t legend;   /* MARKUP_ bits */
    sim_set free_bars; /* columns, from 1, whose bar can begin or end at the latest arrow */
} writer;

static void put_label(writer *w, const statement *x, const char *style, const char *more_marks)
{
    markup_text(&plantuml, x->text, x->pale ? "<color:" GRAY ">" : style, more_marks, w->out);
    if (x->time)
        sim_text_format(w->out, "%sat %s", x->kind == STATEMENT_NOTE ? "\\n" : " · ", x->time);
}

static const char *role_fill(const node_state *n)
{
    if (n->differs & DIFFERENT_ROLES)
        return fills[LOOK_PLAIN];
    return fills[n->down ? LOOK_TROUBLE : look_of_role(n->role_id)];
}

static bool changes_build(excerpt *s, int32_t column)
{
    if (!*excerpt_column_build(s, column, s->first))
        return false;
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        const trace_event *e = trace_event_numbered(s->t, seq);
        if (e && sim_has(s->columns[column].nodes, e->node_id) && trace_build_change(s->t, e))
            return true;
    }
    return false;
}

/* Every page repeats the participants, so with several pages the roles stand with the logs. */
static void put_participants(writer *w)
{
    const bool has_roles = !w->all.has_pages && !w->s->options.summary;
    for (int32_t i = 0; i < w->s->columns_n; i++) {
        const node_state *n = &w->all.at[0].logs[i];
        const bool is_load = column_is_client(w->s, i);
        if (column_ends_site(w->s, i, -1)) {
            sim_text_put(w->out, "box \"");
            markup_text(&plantuml, column_site(w->s, i)->name, "", "\"", w->out);
            sim_text_put(w->out, "\"\n");
        }
        sim_text_put(w->out, is_load ? "actor \"" : "participant \"");
        markup_text(&plantuml, statements_participant_name(w->s, i), "<b>", "\"", w->out);
        if (w->all.has_pages && changes_build(w->s, i))
            sim_text_put(w->out, " at first");
        if (is_load ? *load_lifelines_role(w->s, i) != '\0' : has_roles) {
            sim_text_put(w->out, "\\n");
            markup_text(&plantuml,
                        is_load ? load_lifelines_role(w->s, i) : statements_role(w->s, n), "",
                        "\"", w->out);
        }
        sim_text_put(w->out, "\" as ");
        markup_participant(w->s, i, w->out);
        const char *node_fill = has_roles && !is_load ? role_fill(n) : "#FFFFFF";
        sim_text_format(w->out, " %s\n", is_load ? fills[LOOK_CLIENT] : node_fill);
        sim_text_put(w->out, column_ends_site(w->s, i, 1) ? "end box\n" : "");
    }
}

static void begin_note(writer *w, bool beside, const char *shape, int32_t from, int32_t to,
                       const char *fill)
{
    sim_text_format(w->out, "%s%s over ", beside ? "$beside " : "", shape);
    markup_participants(w->s, from, to, w->out);
    sim_text_format(w->out, " %s : ", fill);
}

static int32_t first_node_column(const excerpt *s)
{
    return s->column_of[s->node_columns[0].first];
}

static void put_logs(writer *w, const statement *x)
{
    const bool with_roles = w->all.has_pages && !w->s->options.summary &&
                            (x == w->all.at || x[-1].kind == STATEMENT_PAGE);
    const int32_t first = first_node_column(w->s);
    for (int32_t i = first; with_roles && i < w->s->columns_n; i++) {
        if (column_is_client(w->s, i))
            continue;
        begin_note(w, i > first, "hnote", i, i, role_fill(&x->logs[i]));
        sim_text_format(w->out, "%s\n", statements_role(w->s, &x->logs[i]));
    }
    for (int32_t i = first, end; statement_has_entries(w->s, x) && i < w->s->columns_n;
         i = end) {
        end = i + 1; /* in a summary, neighbors with the same log share a note */
        if (column_is_client(w->s, i))
            continue;
        while (w->s->options.summary && end < w->s->columns_n && w->s->columns[i].n == 1 &&
               w->s->columns[end].n == 1 && summary_logs_are_equal(&x->logs[i], &x->logs[end]))
            end++;
        begin_note(w, i > first, "rnote", i, end - 1, "#FFFFFF");
        if (w->s->options.summary && w->s->columns[i].n > 1) { /* only its log is shown */
            markup_text(&plantuml, w->s->t->names[w->s->columns[i].first], "", "", w->out);
            sim_text_put(w->out, ": ");
        }
        sim_text_put(w->out,
                     w->s->options.summary && x->logs[i].removed ? "removed node\\n" : "");
        w->legend |= markup_log(&plantuml, w->s, &x->logs[i], 4 * (end - i), w->out);
        sim_text_char(w->out, '\n');
    }
}

static void put_arrow(writer *w, const statement *x)
{
    markup_participant(w->s, x->from, w->out);
    sim_text_format(w->out, " -[%s]%s%s ", x->pale ? "#AAB6C3" : arrow_colors[x->look],
                    x->reply ? "->" : ">", x->lost ? "x" : "");
    markup_participant(w->s, x->to, w->out);
    sim_text_put(w->out, " : ");
    put_label(w, x, x->lost ? "<color:" RED ">" : "", "");
}

/* PlantUML would give it a number too. */
static void put_hidden_arrow(writer *w)
{
    w->free_bars = ~(sim_set)0;
    sim_text_put(w->out, w->s->is_figure ? "autonumber stop\n" : "");
    markup_participant(w->s, 0, w->out);
    sim_text_put(w->out, " -[hidden]> ");
    markup_participant(w->s, w->s->columns_n - 1, w->out);
    sim_text_put(w->out, w->s->is_figure ? "\nautonumber resume\n" : "\n");
}

static void put_band(writer *w, const statement *x)
{
    static const char *const band_fills[] = {
        [MOMENT_FOLD] = "#FFFFFF",    [MOMENT_PASSED] = "#E6F6EA", [MOMENT_SETTING] = "#F3F6FA",
        [MOMENT_FAILURE] = "#FFD7D3", [MOMENT_NOTE] = NOTE_FILL,   [MOMENT_REASONS] = "#FDECEA",
        [MOMENT_CLIENTS] = "#DDF4F5"};
    const bool has_heading = look_is_strong(x->look) && x->band != MOMENT_FOLD;
    begin_note(w, false, x->band == MOMENT_NOTE || x->band == MOMENT_PASSED ? "note" : "rnote",
               0, w->s->columns_n - 1,
               x->band == MOMENT_FOLD && fills[x->look] ? fills[x->look] : band_fills[x->band]);
    sim_text_put(w->out, !has_heading              ? ""
                         : x->look == LOOK_TROUBLE ? "<b><color:" RED ">"
                                                   : "<b>");
    put_label(w, x, "", "");
}

static void put_statement(writer *w, const statement *x)
{
    sim_text *out = w->out;
    if (!statement_is_bar(x))
        w->free_bars = x->kind == STATEMENT_ARROW ? ~(sim_set)0 : 0;
    switch (x->kind) {
    case STATEMENT_ARROW:
        put_arrow(w, x);
        break;
    case STATEMENT_NOTE:
        if (x->band == MOMENT_NOTE || x->band == MOMENT_PASSED)
            begin_note(w, false, "note", x->from, x->to,
                       x->look == LOOK_PLAIN ? NOTE_FILL : fills[x->look]);
        else
            begin_note(w, x->beside, x->role && !x->wide ? "hnote" : "rnote",
                       x->wide ? x->from : x->to, x->to,
                       x->pale          ? "#FFFFFF"
                       : fills[x->look] ? fills[x->look]
                                        : fills[LOOK_PLAIN]);
        put_label(w, x, "", "");
        break;
    case STATEMENT_HEADING:
        sim_text_put(out, "== ");
        put_label(w, x, "", "");
        sim_text_put(out, " ==");
        break;
    case STATEMENT_BAR:
    case STATEMENT_BAR_END:
        /* A bar begins and ends at the latest arrow, however many notes follow that.  PlantUML
         * refuses a diagram in which one arrow does that twice for a lifeline. */
        if (!sim_has(w->free_bars, (sim_id)(x->to + 1)))
            put_hidden_arrow(w);
        w->free_bars &= ~sim_one((sim_id)(x->to + 1));
        sim_text_put(out, x->kind == STATEMENT_BAR ? "activate " : "deactivate ");
        markup_participant(w->s, x->to, out);
        sim_text_put(out, x->kind != STATEMENT_BAR  ? ""
                          : x->look == LOOK_TROUBLE ? " #F08A8D"
                                                    : " #8FDBA3");
        break;
    case STATEMENT_BAND:
        put_band(w, x);
        break;
    case STATEMENT_SILENCE:
        if (x->wide) /* a delay would break the red bar of an outage */
            begin_note(w, false, "rnote", first_node_column(w->s), w->s->columns_n - 1,
                       "#FFFFFF");
        sim_text_format(out, "... %s ...", x->text);
        break;
    case STATEMENT_LINKS:
        if (w->s->options.summary) { /* there the dividers are the headings */
            begin_note(w, false, "rnote", 0, w->s->columns_n - 1,
                       fills[x->look == LOOK_TROUBLE ? LOOK_TROUBLE : LOOK_COMMIT]);
            put_label(w, x, "", "");
            break;
        }
        sim_text_put(out, "== ");
        put_label(w, x, x->look == LOOK_TROUBLE ? "<color:" RED ">" : "<color:#1A7F37>", "");
        sim_text_put(out, " ==");
        break;
    case STATEMENT_LOOP:
        sim_text_put(out, "loop ");
        put_label(w, x, "", "[]");
        break;
    case STATEMENT_LOOP_END:
        sim_text_put(out, "end");
        break;
    case STATEMENT_PAGE:
        sim_text_put(out, "newpage continued");
        break;
    case STATEMENT_LOGS:
        put_logs(w, x);
        return;
    }
    sim_text_char(out, '\n');
}

static void put_statements(writer *w)
{
    const char *frame = NULL;
    bool in_loop = false;
    for (const statement *x = w->all.at; x < w->all.at + w->all.n; x++) {
        sim_text_put(w->out, frame && x->frame != frame ? "end\n" : "");
        if (x->frame && x->frame != frame) {
            sim_text_put(w->out, "group #FFF8F8 cut [");
            markup_text(&plantuml, x->frame, "", "[]", w->out);
            sim_text_put(w->out, "]\n  ");
            /* A frame is only as wide as what it holds, and one that ended among the lifelines
             * would look like a side of the cut. */
            put_hidden_arrow(w);
        }
        frame = x->frame;
        in_loop &= x->kind != STATEMENT_LOOP_END;
        sim_text_put(w->out, frame ? "  " : "");
        sim_text_put(w->out, in_loop ? "  " : "");
        in_loop |= x->kind == STATEMENT_LOOP;
        put_statement(w, x);
    }
}

/* Two parts share a line.  Any may be NULL. */
static void put_caption(writer *w, const char *const *parts, size_t parts_n)
{
    size_t n = 0;
    for (size_t i = 0; i < parts_n; i++) {
        if (!parts[i])
            continue;
        sim_text_put(w->out, !n ? "caption \\nLegend: " : n % 2 ? " · " : "\\n");
        sim_text_put(w->out, parts[i]);
        n++;
    }
    sim_text_put(w->out, n ? "\n" : "");
}

/* It has two lines, and only the signs that are our own. */
static void put_story_legend(writer *w)
{
    const char *const parts[] = {
        w->legend & MARKUP_ENTRIES ? "__**index@term**__ = committed" : NULL,
        w->legend & MARKUP_EVIDENCE ? "red entry = evidence" : NULL,
        w->all.has_leaders ? "green bar = leader" : NULL,
        w->s->t->imported ? NULL : "routine messages are folded",
    };
    put_caption(w, parts, sizeof parts / sizeof *parts);
}

static void put_legend(writer *w)
{
    const char *const parts[] = {
        w->legend & MARKUP_ENTRIES ? "__**index@term**__ = committed" : NULL,
        w->legend & MARKUP_ENTRIES ? "(index@term) = not known by its node to be committed"
                                   : NULL,
        w->legend & MARKUP_UNWRITTEN ? "(index@term)* = not on disk" : NULL,
        w->legend & MARKUP_SNAPSHOT ? "≤ = snapshot" : NULL,
        w->legend & MARKUP_EVIDENCE ? "red entry = evidence" : NULL,
        w->all.has_leaders ? "green bar = leader" : NULL,
        w->all.has_outages ? "red bar = the client is not served" : NULL,
        w->all.has_votes ? "dashed arrow = votes" : NULL,
        w->all.has_copies ? "arrow = delivered" : NULL,
        w->all.has_losses ? "line to × = dropped or held" : NULL,
        w->all.has_loops ? "a loop shows its first round" : NULL,
        w->all.has_pale ? "gray = not connected with the failure" : NULL,
    };
    put_caption(w, parts, sizeof parts / sizeof *parts);
}

static int32_t count_lines(const char *text)
{
    int32_t lines = *text != '\0';
    for (; (text = strchr(text, '\n')); text++)
        lines++;
    return lines;
}

static void write_section(excerpt *s, sim_text *out)
{
    writer w = {.s = s, .out = out};
    const size_t columns = s->columns_n < 5 ? BAND_COLUMNS : BAND_COLUMNS_WIDE;
    const char *title = statements_title(s, BAND_COLUMNS_WIDE);
    const char *latencies = statements_latencies(s, BAND_COLUMNS_WIDE);
    const int32_t lines =
        length_max(count_lines(title) + count_lines(latencies) - TITLE_LINES, 0);
    const int32_t page_px =
        s->options.as_one ? 0 : length_max(PAGE_PX - (lines * TITLE_LINE_PX), PAGE_PX / 4);
    statements_make(s, (statement_limits){.band_columns = columns, .page_px = page_px}, &w.all);
    sim_text_put(out,
                 "@startuml\nhide footbox\nskinparam Shadowing false\n"
                 "skinparam NoteBorderColor #AAB6C3\nskinparam ParticipantBorderColor #59636E\n"
                 "skinparam SequenceLifeLineBorderColor #59636E\nskinparam MinClassWidth 100\n"
                 "title ");
    markup_text(&plantuml, title, "", "", out);
    if (*latencies) {
        sim_text_put(out, "\\n");
        markup_text(&plantuml, latencies, "<size:12><color:#59636E>", "", out);
    }
    sim_text_put(out, "\n\n");
    sim_text_put(out, s->t->sites.n ? "skinparam SequenceBoxBackgroundColor #F6F8FA\n"
                                      "skinparam SequenceBoxBorderColor #C8D1DA\n\n"
                                    : "");
    sim_text_put(out, excerpt_has_clients(s) ? "skinparam ActorBorderColor #0A6E74\n\n" : "");
    sim_text_put(out, s->is_figure ? "autonumber\n\n" : "");
    sim_text_put(out, beside_definition);
    put_participants(&w);
    sim_text_char(out, '\n');
    put_statements(&w);
    if (s->options.story)
        put_story_legend(&w);
    else
        put_legend(&w);
    sim_text_put(out, "@enduml\n");
    free(w.all.at);
}

bool trace_export_plantuml(const trace *t, trace_files files)
{
    return markup_export(t, write_section, NULL, files);
}

bool trace_export_plantuml_with(const trace *t, const trace_picture_options *options,
                                trace_files files)
{
    return markup_export(t, write_section, options, files);
}
