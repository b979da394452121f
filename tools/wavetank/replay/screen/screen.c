/* screen.c - lays the panes out for the size of the terminal; see screen.h.
 *
 *     below 110 columns   one column: script, diagram, queue, nodes, reason, strip of leaders
 *     from 110            script and queue beside the diagram; each node beside its strip
 *     from 170            a third column has the reason, the queue and the events
 *
 * The diagram gets the lines that the others leave.  If those are few, the strip goes first,
 * and then the script's context.  The evidence of a failure and its faults also take the lines
 * of the queue, the clients and most nodes. */
#include "tools/wavetank/replay/screen/screen.h"

#include "sim/base/memory.h"
#include "tools/wavetank/replay/debugger_summary.h"
#include "tools/wavetank/replay/message_filter.h"
#include "tools/wavetank/replay/screen/panes.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    TINY_COLUMNS = 60, /* below either of these, there is no diagram */
    TINY_ROWS = 16,
    TWO_COLUMNS = 110,
    THREE_COLUMNS = 170,
    DIAGRAM_MIN = 6,          /* lines, unless an answer needs them */
    DIAGRAM_BESIDE_STRIP = 9, /* lines that the diagram must keep if there is to be a strip */
    STRIP_LINES = 2,
    SCRIPT_USUAL = 3,
    SCRIPT_MAX = 5,  /* for cited lines */
    EVENT_LINES = 4, /* of the text about the current event */
    TABLE_MIN = 4,
};

struct screen {
    uint32_t switches; /* of the debugger, when the index was made */
    run_index index;
    failure_view failure;
    uint64_t explained_seq;
    view v;
    pane whole; /* the last frame */
};

static int smaller(int a, int b)
{
    return a < b ? a : b;
}

static int larger(int a, int b)
{
    return a > b ? a : b;
}

/* ---- the trace ---- */

static void forget_trace(screen *s)
{
    row_teller_free(s->v.teller);
    run_index_free(&s->index);
    failure_view_free(&s->failure);
    s->explained_seq = 0;
}

/* For each seq, whether :hide selects the message that it sends.  The caller frees it. */
static bool *find_hidden(debugger *d)
{
    bool *hidden = sim_alloc((size_t)d->trace->events_n + 1);
    for (uint32_t i = 0; i < d->hidings_n; i++) {
        bool *selected =
            message_filter_select(&d->branches, d->hidings[i], SIM_EVENT_SEND, &d->answer);
        for (uint64_t seq = 1; selected && seq <= d->trace->events_n; seq++)
            hidden[seq] |= selected[seq];
        free(selected);
    }
    return hidden;
}

/* All that reads the whole trace happens here, so that no key waits for it. */
static void read_trace(screen *s)
{
    debugger *d = s->v.d;
    forget_trace(s);
    s->switches = d->switches;
    failure_view_find(d->model, d->outages, &s->failure);
    bool *hidden = find_hidden(d);
    run_index_make(&s->index, d->model, &s->failure, hidden);
    free(hidden);
    s->v.teller = row_teller_new(&s->index, d->model, debugger_clients(d), s->v.f.ascii);
    debugger_find_rows(d);
}

screen *screen_new(debugger *d, bool ascii)
{
    screen *s = sim_alloc(sizeof *s);
    s->v = (view){.d = d, .index = &s->index, .failure = &s->failure, .f.ascii = ascii};
    read_trace(s);
    return s;
}

void screen_free(screen *s)
{
    forget_trace(s);
    sim_arena_free(&s->v.f.arena);
    free(s);
}

uint64_t screen_failure(const screen *s)
{
    return s->failure.seq;
}

void screen_explain_at(screen *s, uint64_t seq)
{
    s->explained_seq = seq;
}

/* ---- the first and the last line ---- */

static void add_title(view *v, pane *out)
{
    const debugger *d = v->d;
    const trace_header *h = &d->trace->header;
    const char *title = d->branches.original->header.title;
    sim_text left = {0};
    if (d->branches.top)
        sim_text_format(&left, "[branch, step %u: %s]  ", d->branches.steps_n,
                        d->branches.top->label.at);
    sim_text_format(&left, INK_BOLD "%s" INK_PLAIN, *title ? title : h->scenario);
    for (uint32_t i = 0; i < h->bugs_n && !d->hide_bug; i++)
        sim_text_format(&left, "%s%s", i ? " " : "  planted: ", h->bugs[i]);
    const char *place = frame_format(&v->f, "event %" PRIu64 " of %" PRIu64 ", at %s", d->seq,
                                     d->trace->events_n, diagram_clock(v, view_event(v)));
    const int room = out->width - frame_width(place) - 2;
    pane_add(out, 0, "",
             room < 4
                 ? place
                 : frame_format(&v->f, "%s  %s",
                                frame_fit(&v->f, frame_clean(&v->f, left.at), room), place));
    sim_text_free(&left);
}

static void add_footer(view *v, pane *out)
{
    enum { FOOTER_COLUMNS = 74, WHOLE_FOOTER_COLUMNS = 82 };
    const debugger *d = v->d;
    if (d->message.len)
        pane_add(out, 0, INK_BOLD, d->message.at);
    else if (out->width < FOOTER_COLUMNS)
        pane_add(out, 0, INK_DIM, "h help  q quit");
    else
        pane_add(out, 0, INK_DIM,
                 frame_format(
                     &v->f,
                     "n next  p back  j k summary  %s  c cause  %s: command  h help  q quit%s",
                     debugger_has_failure(d->trace) ? "f failure" : "e expect",
                     out->width < WHOLE_FOOTER_COLUMNS ? "" : "/ find  ",
                     d->trace->complete || trace_is_recording(d->trace)
                         ? ""
                         : "  (the run was cut short)"));
}

/* ---- the layouts; each fills at most so many lines ---- */

typedef struct room {
    int width, lines;
    const pane *answer; /* it takes the place of the reason; NULL: there is none */
} room;

/* The "story" is the text about the current event, or the reason for the failure. */
static pane story_or_answer(view *v, room r, int lines)
{
    return r.answer ? *r.answer : story_pane(v, r.width, lines);
}

static void lay_out_tiny(view *v, room r, pane *out)
{
    const trace_event *e = view_event(v);
    pane event = pane_new(&v->f, r.width);
    if (v->shows_reason && v->failure->heading)
        pane_add_wrapped(&event, INK_BOLD, row_words(v->teller, &v->row, e->seq), 2);
    const pane story = story_or_answer(v, r, larger((r.lines - event.n) / 2, 1));
    const nodes_table table = nodes_pane(v, r.width, r.lines - event.n - story.n);
    pane_put_below(out, &event);
    pane_put_below(out, event.n || r.answer ? &table.nodes : &story);
    pane_put_below(out, event.n || r.answer ? &story : &table.nodes);
}

/* The script's lines in one column.  left: the lines that it shares with diagram and strip. */
static int narrow_script_lines(int cited, int left, int diagram_least)
{
    /* It wants the current line and the cited ones, or in a tall window a sixth of `left`. */
    const int wanted = larger(smaller(1 + cited, SCRIPT_MAX), larger(SCRIPT_USUAL, left / 6));
    const int beside_diagram = smaller(wanted, left - diagram_least);
    /* For its minimum, it may take one line from a diagram with much evidence, and all but two
     * from any other. */
    const int diagram_keeps = diagram_least > DIAGRAM_MIN ? diagram_least - 1 : 2;
    const int minimum = smaller(smaller(1 + cited, SCRIPT_USUAL), left - diagram_keeps);
    return larger(beside_diagram, larger(minimum, 1));
}

/* The table of nodes gets the spare lines, within its minimum and half the window. */
static nodes_table narrow_table(view *v, room r, int spare)
{
    return nodes_pane(v, r.width, larger(smaller(spare, r.lines / 2), TABLE_MIN));
}

/* The panes get their lines in this order: story, clients, queue and nodes, script, strip.  The
 * diagram gets what remains.  The shares are heuristics. */
static void lay_out_narrow(view *v, room r, pane *out)
{
    const pane none = pane_new(&v->f, r.width);
    const int cited = v->shows_reason ? (int)v->failure->lines_n : 0;
    const int story_lines = v->shows_reason ? r.lines / 3 : larger(EVENT_LINES, r.lines / 5);
    const pane story = story_or_answer(v, r, story_lines);
    const int diagram_least = larger(DIAGRAM_MIN, diagram_essential_lines(v) + 1);
    const int script_least = smaller(1 + cited, SCRIPT_USUAL);
    int spare = r.lines - story.n - diagram_least - script_least;

    pane queue = queue_pane(v, r.width, 1);
    pane clients = clients_pane(v, r.width, r.lines / 8);
    const bool has_much_evidence = diagram_least > DIAGRAM_MIN;
    if (has_much_evidence && spare - clients.n < TABLE_MIN)
        clients = none;
    spare -= clients.n;

    nodes_table table = narrow_table(v, r, spare - queue.n);
    if (v->shows_reason && (table.left_out || spare - queue.n < TABLE_MIN)) {
        table = narrow_table(v, r, spare + 1); /* with one line of the reserve */
        queue = none;                          /* nothing will be delivered any more */
    }

    int left = r.lines - story.n - queue.n - clients.n - table.nodes.n;
    const pane script = script_pane(v, r.width, narrow_script_lines(cited, left, diagram_least),
                                    /*has_heading=*/false);
    left -= script.n;
    const bool strip_fits = left - STRIP_LINES >= larger(DIAGRAM_BESIDE_STRIP, diagram_least);
    const pane strip = strip_fits ? strip_of_leaders(v, r.width) : none;
    pane diagram = diagram_pane(v, r.width, left - strip.n);
    pane_fill(&diagram, left - strip.n);
    const pane order[] = {script, diagram, queue, table.nodes, clients, story, strip};
    for (size_t i = 0; i < sizeof order / sizeof *order; i++)
        pane_put_below(out, &order[i]);
}

/* The nodes beside their strips, and the clients below them. */
static pane cluster_pane(view *v, int width, int lines)
{
    enum { STRIP_WIDTH_MIN = 40, TABLE_WIDTH = 68, TABLE_WIDTH_WITH_SITES = 78 };
    const int needed = v->d->trace->sites.n ? TABLE_WIDTH_WITH_SITES : TABLE_WIDTH;
    const int table_width = smaller(width - STRIP_WIDTH_MIN, larger(needed, width * 2 / 5));
    const pane clients = clients_pane(v, width, larger(lines / 4, 1));
    const nodes_table table = nodes_pane(v, table_width, lines - 1 - clients.n);
    pane left = pane_new(&v->f, table_width);
    pane right = pane_new(&v->f, width - table_width - 2);
    pane_add_heading(&left, INK_BOLD, "Nodes", "* changed");
    pane_put_below(&left, &table.nodes);
    pane_add_heading(&right, INK_BOLD, "The whole run",
                     v->failure->has_failed ? "^ now  ! failure" : "^ now");
    /* Each line of the table gets its node's strip, unless some line is not about one node. */
    int lanes = 0;
    bool has_each = true;
    while (lanes < (int)v->d->trace->header.nodes_n && lanes + 1 < table.nodes.n)
        has_each &= table.ids[lanes++] != 0;
    const pane strip = has_each ? strip_of_nodes(v, right.width, table.ids, lanes)
                                : strip_of_leaders(v, right.width);
    pane_put_below(&right, &strip);
    pane both = pane_beside(&left, &right);
    pane_put_below(&both, &clients);
    return both;
}

static pane third_column(view *v, int width, int lines, bool has_story)
{
    pane out = pane_new(&v->f, width);
    if (has_story && !(v->shows_reason && v->failure->heading))
        pane_add_heading(&out, INK_BOLD, "This event", "");
    const pane story = story_pane(v, width, has_story ? lines / 2 : 0);
    pane_put_below(&out, &story);
    if (has_story) /* so that the rest stays put */
        pane_fill(&out, larger(out.n + 1, lines / 4));
    const pane queue = queue_pane(v, width, (lines - out.n) / 3);
    pane_put_below(&out, &queue);
    pane_fill(&out, out.n + (queue.n > 0));
    const pane events = events_pane(v, width, lines - out.n);
    pane_put_below(&out, &events);
    return out;
}

/* The width of the column with the script.  A large cluster needs more room for its lifelines.
 */
static int script_width(const view *v, int width)
{
    if (width >= THREE_COLUMNS)
        return width / 4;
    return v->d->trace->header.nodes_n > 5 ? 32 : 40;
}

/* From the top: the columns with the diagram; the story, unless a third column has it; and the
 * cluster.  That gets up to two fifths of the lines, and the columns get what remains. */
static void lay_out_wide(view *v, room r, pane *out)
{
    enum { THIRD_WIDTH = 50, QUEUE_LINES = 6, CLUSTER_MIN = 5 };
    const bool has_third = r.width >= THREE_COLUMNS;
    pane story = pane_new(&v->f, r.width);
    if (!has_third || r.answer)
        story = story_or_answer(v, r, v->shows_reason ? r.lines / 4 + 1 : EVENT_LINES);
    if (!has_third && !r.answer && !v->shows_reason)
        pane_fill(&story, EVENT_LINES); /* so that the diagram does not jump with each key */
    const int cluster_lines = smaller(r.lines * 2 / 5, r.lines - story.n - DIAGRAM_MIN);
    const pane cluster = cluster_pane(v, r.width, larger(cluster_lines, CLUSTER_MIN));
    const int lines = r.lines - story.n - cluster.n;

    const int side = script_width(v, r.width);
    const pane queue = queue_pane(v, side, has_third ? 0 : smaller(QUEUE_LINES, lines / 3));
    pane left = script_pane(v, side, lines - queue.n, /*has_heading=*/true);
    pane_fill(&left, left.n ? lines - queue.n : 0);
    pane_put_below(&left, &queue);
    const bool has_left = !trace_is_recording(v->d->trace) || left.n;
    pane top = diagram_pane(
        v, r.width - (has_left ? side + 2 : 0) - (has_third ? THIRD_WIDTH + 2 : 0), lines);
    if (has_left)
        top = pane_beside(&left, &top);
    if (has_third) {
        const pane third = third_column(v, THIRD_WIDTH, lines, !r.answer);
        top = pane_beside(&top, &third);
    }
    pane_fill(&top, lines);
    pane_put_below(out, &top);
    pane_put_below(out, &story);
    pane_put_below(out, &cluster);
}

/* ---- answers ---- */

/* Wraps the answer, and scrolls to its focus once. */
static pane answer_pane(view *v, int rows, int columns)
{
    debugger *d = v->d;
    const char *text = trace_or_empty(d->answer.at);
    const char *focus = text;
    for (int line = 1; line < d->focus && *focus; line++)
        focus += strcspn(focus, "\n") + (strchr(focus, '\n') != NULL);
    pane out = pane_new(&v->f, columns);
    pane_add_wrapped(&out, "", sim_arena_text(&v->f.arena, text, (size_t)(focus - text)), 0);
    if (d->focus)
        d->scrolled = out.n - (rows / 2);
    d->focus = 0;
    pane_add_wrapped(&out, "", focus, 0);
    return out;
}

/* Shows an answer that needs the whole screen. */
static void add_page(view *v, pane answer, int rows, pane *out)
{
    debugger *d = v->d;
    const int lines = answer.n;
    const int hidden = lines - (rows - 1);
    d->scrolled = larger(smaller(d->scrolled, hidden), 0);
    answer.lines += d->scrolled;
    answer.n = smaller(lines, rows - 1);
    pane_put_below(out, &answer);
    pane_fill(out, rows - 1);
    pane_add(out, 0, INK_DIM,
             hidden > 0 ? frame_format(&v->f, "line %d of %d  space ↓ ↑ scroll  q goes back",
                                       d->scrolled + rows - 1, lines)
                        : "q goes back");
}

/* ---- the whole ---- */

static void add_panes(view *v, const pane *answer, int rows, pane *out)
{
    pane ruled = pane_new(&v->f, out->width);
    if (answer->n) {
        sim_text rule = {0};
        for (int i = 0; i < out->width; i++)
            sim_text_put(&rule, "─");
        pane_add(&ruled, 0, INK_DIM, rule.at);
        pane_put_below(&ruled, answer);
        sim_text_free(&rule);
    }
    const room r = {out->width, rows - 2, answer->n ? &ruled : NULL};
    add_title(v, out);
    if (rows < TINY_ROWS || out->width < TINY_COLUMNS)
        lay_out_tiny(v, r, out);
    else if (out->width < TWO_COLUMNS)
        lay_out_narrow(v, r, out);
    else
        lay_out_wide(v, r, out);
    out->n = smaller(out->n, larger(rows - 1, 1));
    pane_fill(out, rows - 1);
    if (rows > 1)
        add_footer(v, out);
}

/* Appends a line without its trailing blanks, and with its color codes only if `colour` is set.
 */
static void put_line(const char *line, bool colour, sim_text *out)
{
    const char *end = line + strlen(line);
    while (end > line && end[-1] == ' ')
        end--;
    for (size_t len; line < end; line += len) {
        len = *line == '\033' ? strcspn(line, "m") + 1 : strcspn(line, "\033");
        if (colour || *line != '\033')
            sim_text_add(out, line, line + len < end ? len : (size_t)(end - line));
    }
    sim_text_char(out, '\n');
}

void screen_draw(screen *s, int rows, int columns, sim_text *out)
{
    enum { BESIDE_ANSWER = 14 }; /* lines that the other panes need */
    view *v = &s->v;
    debugger *d = v->d;
    if (s->switches != d->switches)
        read_trace(s);
    sim_arena_clear(&v->f.arena);
    row_teller_forget(v->teller);
    trace_model_seek(d->model, d->seq);
    d->columns = columns;
    v->f.hidden_bugs = d->hide_bug ? &d->trace->header : NULL;
    v->row = run_index_row_of(&s->index, d->seq);
    v->shows_reason = d->seq == s->failure.seq || d->seq == s->explained_seq;
    s->whole = pane_new(&v->f, columns);
    const pane answer = answer_pane(v, rows, columns);
    const int answer_max = larger(rows - BESIDE_ANSWER - 1, rows >= 8 ? 1 : 0);
    d->paging = d->help || answer.n > answer_max;
    if (d->paging)
        add_page(v, answer, rows, &s->whole);
    else
        add_panes(v, &answer, rows, &s->whole);
    for (int i = 0; i < s->whole.n; i++)
        put_line(s->whole.lines[i], d->colour, out);
}

uint64_t screen_event_at(const screen *s, int row, int column)
{
    for (int i = 0; i < s->whole.targets_n; i++) {
        const pane_target *x = &s->whole.targets[i];
        if (x->row != row || column < x->left || column >= x->right)
            continue;
        const uint64_t halves = (2 * (uint64_t)(column - x->left)) + 1; /* to its middle */
        return x->seq + (x->last_seq * halves / (2 * (uint64_t)(x->right - x->left)));
    }
    return 0;
}

uint64_t screen_event_shown_with(const screen *s, const char *text)
{
    for (int row = 0; row < s->whole.n; row++) {
        sim_text line = sim_text_of("");
        put_line(s->whole.lines[row], /*colour=*/false, &line);
        char *found = strcasestr(line.at, text);
        uint64_t seq = 0;
        if (found) {
            *found = '\0'; /* what remains is as wide as the text's column */
            seq = screen_event_at(s, row, frame_width(line.at));
        }
        sim_text_free(&line);
        if (seq)
            return seq;
    }
    return 0;
}

uint64_t screen_row_with(screen *s, uint64_t last, const char *text)
{
    const debugger *d = s->v.d;
    if (s->switches != d->switches)
        read_trace(s);
    const run_row *row = &s->index.rows[run_index_find(&s->index, last)];
    if (row->last != last)
        return 0;
    frame own = {.ascii = s->v.f.ascii, .hidden_bugs = d->hide_bug ? &d->trace->header : NULL};
    const char *words = frame_clean(&own, row_words(s->v.teller, row, last));
    const bool has_text = strcasestr(words, text) != NULL;
    sim_arena_free(&own.arena);
    row_teller_forget(s->v.teller);
    return has_text ? row->first : 0;
}

uint64_t screen_next_row(const screen *s, bool forward)
{
    const run_row here = run_index_row_of(&s->index, s->v.d->seq);
    const size_t at = run_index_find(&s->index, forward ? here.last + 1 : here.first);
    if (forward ? at == s->index.rows_n : !at)
        return 0;
    return s->index.rows[forward ? at : at - 1].last;
}
