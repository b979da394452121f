/* mermaid.c - writes the statements of a diagram as Mermaid.
 *
 * Mermaid has no color for an arrow or a note. A note gets a shaded rectangle, which is
 * translucent to suit light and dark pages, and a dot marks what led to a failure. */
#include "traces/export/mermaid.h"

#include "traces/export/markup.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/summary.h"

#include <stdlib.h>

/* A longer diagram keeps its two ends, and between them its faults and elections.  The ends
 * give up as many as `spare_bytes` for those. */
typedef struct size_limit {
    size_t head_bytes, tail_bytes, spare_bytes;
    const char *reason;
} size_limit;

/* Mermaid draws no text of more than 50,000 characters. */
static const size_limit of_file = {26000, 18000, 36000, "because Mermaid draws no more"};
static const size_limit of_summary = {SIZE_MAX, SIZE_MAX, 0, NULL}; /* it has pages instead */
static const size_limit of_report = {4000, 8000, 3000,
                                     "to keep this report short.<br/>"
                                     "The option --mermaid draws more."};
static const size_limit of_outline = {0, 0, 0,
                                      "to keep this report short.<br/>"
                                      "The option --mermaid draws more."};

enum {
    MIDDLE_BYTES = 2500, /* that the statements between the two ends have in any case */
    GAP_BYTES = 60,      /* of the note that counts what is left out after one of them */
    LANE_COLUMNS = 24,   /* a note across lifelines does not grow with its text */
    BAND_COLUMNS_MIN = 30,
    BAND_COLUMNS_MAX = 96,
};

#define RED   "193, 18, 31"
#define GREEN "45, 164, 78"
#define GRAY  "140, 149, 159"

/* Notes are translucent, so that their shade is their color, and a leader's bar is green. */
static const char summary_style[] =
    "%%{init: {\"sequence\": {\"boxMargin\": 6, \"noteMargin\": 6, \"height\": 36}, "
    "\"themeVariables\": "
    "{\"noteBkgColor\": \"#8C959F26\", \"noteBorderColor\": \"#8C959F66\", "
    "\"activationBkgColor\": \"#2DA44E40\", \"activationBorderColor\": \"#2DA44E40\", "
    "\"actorLineColor\": \"#8C959F66\"}}}%%\n";

static const char outage_style[] =
    "%%{init: {\"themeVariables\": "
    "{\"activationBkgColor\": \"#E5484D\", \"activationBorderColor\": \"#E5484D\"}}}%%\n";

static void put_mark(sim_text *out, unsigned char c)
{
    sim_text_format(out, "#%u;", c);
}

static const markup mermaid = {
    .line_break = "<br/>",
    .marks = "<:#;&\\`",
    .put_mark = put_mark,
    .committed = {"", ""},
    .evidence = {"", ""},
};

typedef struct writer {
    excerpt *s;
    sim_text *out;
    size_limit limit;
    statements all;
    const char *frame; /* that is open */
    bool in_loop;
    sim_set bars;    /* that have begun, by their columns from 1 */
    uint32_t legend; /* MARKUP_ bits */
} writer;

static void begin_line(writer *w, const char *keyword)
{
    sim_text_format(w->out, "%s%s%s", w->frame ? "  " : "", w->in_loop ? "  " : "", keyword);
}

static void put_label(writer *w, const statement *x)
{
    sim_text_put(w->out, w->all.has_pale && statement_is_cause(x) ? "● " : "");
    /* Mermaid fits a loop's label into its frame only if the label has no line break. */
    markup syntax = mermaid;
    syntax.line_break = x->kind == STATEMENT_LOOP ? " " : mermaid.line_break;
    markup_text(&syntax, x->text, "", "", w->out);
    sim_text_char(w->out, '\n');
}

/* `x` is NULL for a note across all lifelines. */
static void begin_note(writer *w, const char *indent, const statement *x)
{
    begin_line(w, indent);
    sim_text_put(w->out, "note over ");
    if (x)
        markup_participants(w->s, x->wide ? x->from : x->to, x->to, w->out);
    else
        markup_participants(w->s, 0, w->s->columns_n - 1, w->out);
    sim_text_put(w->out, " : ");
}

/* NULL: none. */
static const char *shade_of(const writer *w, const statement *x)
{
    static const char *const shades[LOOK_COUNT] = {[LOOK_TROUBLE] = RED ", 0.45",
                                                   [LOOK_PASSED] = GREEN ", 0.2",
                                                   [LOOK_LEADER] = GREEN ", 0.6",
                                                   [LOOK_CANDIDATE] = "232, 164, 0, 0.6",
                                                   [LOOK_PRE_CANDIDATE] = "232, 164, 0, 0.6",
                                                   [LOOK_FOLLOWER] = GRAY ", 0.4",
                                                   [LOOK_LEARNER] = GRAY ", 0.4"};
    if (x->pale)
        return NULL;
    if (w->s->options.summary && x->look == LOOK_TROUBLE) /* its text stands on the shade */
        return RED ", 0.2";
    if (x->kind == STATEMENT_HEADING || (x->kind == STATEMENT_NOTE && x->band == MOMENT_NOTE))
        return "11, 92, 173, 0.2";
    return x->kind == STATEMENT_LINKS && !w->s->options.summary ? GRAY ", 0.4"
                                                                : shades[x->look];
}

static void put_note(writer *w, const statement *x)
{
    const char *shade = shade_of(w, x);
    if (shade) {
        begin_line(w, "rect rgba(");
        sim_text_put(w->out, shade);
        sim_text_put(w->out, ")\n");
    }
    begin_note(w, shade ? "  " : "", x->kind == STATEMENT_NOTE ? x : NULL);
    sim_text_put(w->out, x->kind == STATEMENT_SILENCE ? "… " : "");
    if (x->kind == STATEMENT_SILENCE) {
        sim_text_put(w->out, x->text);
        sim_text_put(w->out, " …\n");
    } else {
        put_label(w, x);
    }
    if (shade)
        begin_line(w, "end\n");
}

/* Of nodes that share a column, a summary shows only the log of the first. */
static const char *log_owner(excerpt *s, int32_t column)
{
    return s->options.summary ? s->t->names[s->columns[column].first]
                              : statements_column_name(s, column);
}

/* Notes cannot stand side by side, so all logs share one.  In a summary, equal logs share a
 * line. */
static void put_logs(writer *w, const statement *x)
{
    if (!statement_has_entries(w->s, x))
        return;
    begin_note(w, "", NULL);
    sim_set listed = 0; /* columns, from 1 */
    const char *separator = "";
    for (int32_t i = 0; i < w->s->columns_n; i++) {
        if (column_is_client(w->s, i) || sim_has(listed, (sim_id)(i + 1)))
            continue;
        const char *names = log_owner(w->s, i);
        for (int32_t k = i + 1; w->s->options.summary && k < w->s->columns_n; k++) {
            if (!summary_logs_are_equal(&x->logs[i], &x->logs[k]))
                continue;
            listed |= sim_one((sim_id)(k + 1));
            names = words_join(&w->s->arena, names, " ", log_owner(w->s, k), NULL);
        }
        if (w->s->options.summary && x->logs[i].removed)
            names = words_join(&w->s->arena, names, " (removed)", NULL);
        sim_text_put(w->out, separator);
        separator = "<br/>";
        markup_text(&mermaid, words_join(&w->s->arena, names, ": ", NULL), "", "", w->out);
        w->legend |=
            markup_log(&mermaid, w->s, &x->logs[i], w->s->columns_n < 3 ? 4 : 8, w->out);
    }
    sim_text_char(w->out, '\n');
}

static void put_arrow(writer *w, const statement *x)
{
    begin_line(w, "");
    markup_participant(w->s, x->from, w->out);
    sim_text_put(w->out, x->reply ? " --" : " -");
    sim_text_put(w->out, x->lost ? "x " : ">> ");
    markup_participant(w->s, x->to, w->out);
    sim_text_put(w->out, " : ");
    put_label(w, x);
}

/* Mermaid refuses the end of a bar whose beginning was left out. */
static void put_bar(writer *w, int32_t column, bool begins)
{
    if (begins == sim_has(w->bars, (sim_id)(column + 1)))
        return;
    w->bars ^= sim_one((sim_id)(column + 1));
    begin_line(w, begins ? "activate " : "deactivate ");
    markup_participant(w->s, column, w->out);
    sim_text_char(w->out, '\n');
}

static void set_frame(writer *w, const char *frame, bool is_announced)
{
    if (frame == w->frame)
        return;
    sim_text_put(w->out, w->frame ? "end\n" : "");
    sim_text_put(w->out, frame ? "rect rgba(" RED ", 0.07)\n" : "");
    w->frame = frame;
    if (!frame || is_announced)
        return;
    begin_note(w, "", NULL);
    sim_text_put(w->out, "still cut  ");
    markup_text(&mermaid, frame, "", "", w->out);
    sim_text_char(w->out, '\n');
}

static void put_statement(writer *w, const statement *x)
{
    /* A frame is only as wide as what it holds, so it begins with the note of its cut. */
    const bool announces = x->kind == STATEMENT_LINKS && x + 1 < w->all.at + w->all.n;
    set_frame(w, announces ? x[1].frame : x->frame, announces);
    if (x->kind == STATEMENT_ARROW) {
        put_arrow(w, x);
    } else if (x->kind == STATEMENT_LOGS) {
        put_logs(w, x);
    } else if (x->kind == STATEMENT_LOOP) {
        begin_line(w, "loop ");
        put_label(w, x);
        w->in_loop = true;
    } else if (x->kind == STATEMENT_LOOP_END) {
        w->in_loop = false;
        begin_line(w, "end\n");
    } else if (x->kind == STATEMENT_BAR || x->kind == STATEMENT_BAR_END) {
        put_bar(w, x->to, x->kind == STATEMENT_BAR);
    } else {
        put_note(w, x);
    }
}

/* The first statement from `first` on after which the rest fits the tail, and that is in no
 * loop. */
static size_t find_tail(const writer *w, size_t first)
{
    sim_text text = {0};
    writer trial = *w;
    trial.out = &text;
    size_t tail = w->all.n;
    bool in_loop = false;
    for (size_t i = w->all.n; i-- > first;) {
        const statement *x = &w->all.at[i];
        put_statement(&trial, x);
        if (text.len > w->limit.tail_bytes)
            break;
        in_loop = x->kind == STATEMENT_LOOP_END || (in_loop && x->kind != STATEMENT_LOOP);
        tail = in_loop ? tail : i;
    }
    sim_text_free(&text);
    return tail;
}

typedef enum rank { /* in the middle of a long diagram; the last one is left out first */
                    RANK_CAUSE,
                    RANK_CUT_CAUSE,
                    RANK_FAULT_OR_LEADER,
                    RANK_ROLE,
                    RANK_NONE,
} rank;

static rank rank_of(const writer *w, const statement *x)
{
    if (x->fault && !x->pale && w->s->focus.end)
        return x->kind == STATEMENT_LINKS ? RANK_CUT_CAUSE : RANK_CAUSE;
    if (x->fault || (x->kind == STATEMENT_BAND && x->band == MOMENT_SETTING) ||
        (x->role && x->look == LOOK_LEADER))
        return RANK_FAULT_OR_LEADER;
    return x->role ? RANK_ROLE : RANK_NONE;
}

static size_t bytes_in_middle(const writer *w, const statement *x)
{
    sim_text text = {0};
    writer trial = *w;
    trial.out = &text;
    put_note(&trial, x);
    const size_t bytes = text.len + GAP_BYTES;
    sim_text_free(&text);
    return bytes;
}

/* Marks the statements from `first` to `end` that stay.  Within a rank, later ones come first.
 */
static void choose_middle(const writer *w, size_t first, size_t end, bool *stays)
{
    size_t bytes = 0;
    for (rank wanted = 0; wanted < RANK_NONE; wanted++) {
        for (size_t i = end; i-- > first;) {
            if (rank_of(w, &w->all.at[i]) != wanted)
                continue;
            bytes += bytes_in_middle(w, &w->all.at[i]);
            stays[i - first] = bytes <= MIDDLE_BYTES + w->limit.spare_bytes;
        }
    }
}

/* Takes from the two ends what the middle may need, and leaves that amount in `spare_bytes`. */
static void shorten_ends(writer *w)
{
    size_limit *limit = &w->limit;
    size_t needed = 0;
    for (const statement *x = w->all.at; x < w->all.at + w->all.n; x++)
        needed += rank_of(w, x) < RANK_NONE ? bytes_in_middle(w, x) : 0;
    needed = needed > MIDDLE_BYTES ? needed - MIDDLE_BYTES : 0;
    limit->spare_bytes = needed < limit->spare_bytes ? needed : limit->spare_bytes;
    limit->tail_bytes -= limit->spare_bytes / 3;
    limit->head_bytes -= limit->spare_bytes - (limit->spare_bytes / 3);
}

static void put_middle(writer *w, size_t first, size_t end)
{
    bool *stays = sim_arena_take(&w->s->arena, (end - first) * sizeof *stays),
         explained = false;
    choose_middle(w, first, end, stays);
    set_frame(w, NULL, false);
    size_t left_out = 0;
    for (size_t i = first; i <= end; i++) {
        if (i < end && w->all.at[i].kind >= STATEMENT_BAR) {
            put_bar(w, w->all.at[i].to, w->all.at[i].kind == STATEMENT_BAR);
            continue;
        }
        if (i < end && !stays[i - first]) {
            left_out++;
            continue;
        }
        if (left_out) {
            begin_note(w, "", NULL);
            if (explained)
                sim_text_format(w->out, "… %zu more left out …\n", left_out);
            else
                sim_text_format(w->out, "%zu arrows and notes are left out,<br/>%s\n", left_out,
                                w->limit.reason);
            explained = true;
        }
        if (i < end)
            put_note(w, &w->all.at[i]);
        left_out = 0;
    }
}

/* Returns the number of statements that fit. */
static size_t put_head(writer *w, size_t start)
{
    size_t i = 0;
    writer fitting = *w; /* before the statement or loop that is being written */
    size_t fitting_i = 0, fitting_len = w->out->len;
    while (i < w->all.n && w->out->len - start <= w->limit.head_bytes) {
        put_statement(w, &w->all.at[i++]);
        if (w->in_loop || w->out->len - start > w->limit.head_bytes)
            continue;
        fitting = *w;
        fitting_i = i;
        fitting_len = w->out->len;
    }
    *w = fitting;
    w->out->len = fitting_len;
    w->out->at[fitting_len] = '\0';
    return fitting_i;
}

static void put_statements(writer *w, size_t start)
{
    const writer before = *w;
    const size_t len = w->out->len;
    size_t i = put_head(w, start);
    size_t tail = find_tail(w, i);
    if (tail > i) {
        *w = before;
        w->out->len = len;
        shorten_ends(w);
        i = put_head(w, start);
        tail = find_tail(w, i);
    }
    if (tail > i)
        put_middle(w, i, tail);
    for (i = tail; i < w->all.n; i++)
        put_statement(w, &w->all.at[i]);
    set_frame(w, NULL, false);
}

static void put_legend(writer *w)
{
    const char *const parts[] = {
        w->legend & MARKUP_ENTRIES ? "index@term = committed" : NULL,
        w->legend & MARKUP_ENTRIES ? "(index@term) = not committed" : NULL,
        w->legend & MARKUP_UNWRITTEN ? "(index@term)* = not on disk" : NULL,
        w->legend & MARKUP_SNAPSHOT ? "≤ = snapshot" : NULL,
        w->all.has_leaders ? "green bar = leader" : NULL,
        w->all.has_outages ? "bar = the client is not served" : NULL,
        w->all.has_votes ? "dashed arrow = votes" : NULL,
        w->all.has_copies ? "arrow = delivered" : NULL,
        w->all.has_losses ? "line to × = dropped or held" : NULL,
        w->all.has_loops ? "a loop shows its first round" : NULL,
        w->all.has_pale ? "● = led to the failure" : NULL,
    };
    size_t n = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (!parts[i])
            continue;
        if (!n) {
            begin_note(w, "", NULL);
            sim_text_put(w->out, "Legend:");
        }
        sim_text_put(w->out, w->s->columns_n < 4 || n % 2 == 0 ? "<br/>" : " · ");
        n++;
        sim_text_put(w->out, parts[i]);
    }
    sim_text_put(w->out, n ? "\n" : "");
}

static void put_latencies(writer *w, const char *latencies)
{
    if (!*latencies)
        return;
    begin_line(w, "rect rgba(" GRAY ", 0.2)\n");
    begin_note(w, "  ", NULL);
    markup_text(&mermaid, latencies, "", "", w->out);
    sim_text_char(w->out, '\n');
    begin_line(w, "end\n");
}

static void write_section(excerpt *s, const size_limit *limit, sim_text *out)
{
    writer w = {.s = s, .out = out, .limit = *limit};
    const size_t start = out->len;
    const size_t columns = (size_t)length_min(
        length_max((s->columns_n - 1) * LANE_COLUMNS + 6, BAND_COLUMNS_MIN), BAND_COLUMNS_MAX);
    statements_make(s, (statement_limits){.band_columns = columns}, &w.all);
    /* Without the names at the bottom, Mermaid ends every lifeline at 2,000 pixels. */
    sim_text_put(out,
                 "%%{init: {\"sequence\": {\"mirrorActors\": true}}}%%\nsequenceDiagram\n");
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (column_ends_site(s, i, -1)) { /* without a color, a site called red would be one */
            sim_text_put(out, "box transparent ");
            markup_text(&mermaid, column_site(s, i)->name, "", "", out);
            sim_text_char(out, '\n');
        }
        sim_text_put(out, column_is_client(s, i) ? "actor " : "participant ");
        markup_participant(s, i, out);
        sim_text_put(out, " as ");
        markup_text(&mermaid, statements_participant_name(s, i), "", "", out);
        if (column_is_client(s, i) && *load_lifelines_role(s, i))
            markup_text(&mermaid, words_join(&s->arena, "\n", load_lifelines_role(s, i), NULL),
                        "", "", out);
        else if (!column_is_client(s, i) &&
                 !s->options.summary) /* the box is repeated at the bottom */
            sim_text_format(out, "<br/>%s<br/>at the start",
                            statements_role(s, &w.all.at[0].logs[i]));
        sim_text_put(out, column_ends_site(s, i, 1) ? "\nend\n" : "\n");
    }
    /* It comes late, because the first lines identify the file as ours. */
    sim_text_put(out, s->options.summary  ? summary_style
                      : w.all.has_outages ? outage_style
                                          : "");
    sim_text_put(out, s->is_figure ? "autonumber\n" : "");
    begin_note(&w, "", NULL); /* a title would be cut off */
    markup_text(&mermaid, statements_title(s, columns), "", "", out);
    sim_text_char(out, '\n');
    put_latencies(&w, statements_latencies(s, columns));
    put_statements(&w, start);
    put_legend(&w);
    free(w.all.at);
}

static void write_for_file(excerpt *s, sim_text *out)
{
    write_section(s, s->options.summary ? &of_summary : &of_file, out);
}

static void write_for_report(excerpt *s, sim_text *out)
{
    write_section(s, &of_report, out);
}

static void write_outline(excerpt *s, sim_text *out)
{
    write_section(s, &of_outline, out);
}

bool trace_export_mermaid(const trace *t, trace_files files)
{
    return markup_export(t, write_for_file, NULL, files);
}

bool trace_export_mermaid_with(const trace *t, const trace_picture_options *options,
                               trace_files files)
{
    return markup_export(t, write_for_file, options, files);
}

bool trace_mermaid_section(const trace *t, uint32_t section, const trace_text_filter *filter,
                           sim_text *out)
{
    return markup_section(t, write_for_report, section, filter, out);
}

bool trace_mermaid_outline(const trace *t, uint32_t section, const trace_text_filter *filter,
                           sim_text *out)
{
    return markup_section(t, write_outline, section, filter, out);
}
