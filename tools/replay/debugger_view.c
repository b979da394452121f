/* debugger_view.c - the screen of `replay --step` (see debugger_view.h). */
#include "tools/replay/debugger_view.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "tools/bugs.h"
#include "tools/io/terminal.h"
#include "tools/load.h"
#include "tools/replay/cause_tree.h"
#include "tools/replay/debugger_summary.h"
#include "tools/replay/log_view.h"
#include "tools/replay/node_details.h"
#include "traces/model/phrases.h"
#include "traces/model/server_logs/origin.h"
#include "traces/text/harm.h"
#include "traces/text/library_text.h"
#include "traces/text/notation.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { LIBRARY_ROWS = 4 }; /* on a screen, of an event's output, and of its reports */
enum { LINE_ROWS = 3 };    /* that one line may take when it is wrapped */

static const char *dim(const debugger *s)
{
    return s->colour ? "\033[2m" : "";
}
static const char *bold(const debugger *s)
{
    return s->colour ? "\033[1m" : "";
}
static const char *plain(const debugger *s)
{
    return s->colour ? "\033[0m" : "";
}

bool debugger_has_failure(const trace *t)
{
    const uint64_t seq = trace_failing_seq(t);
    return (seq && trace_is_failure(&t->events[seq - 1])) ||
           (t->complete && strcmp(t->footer.result, "passed") != 0);
}

static const trace_event *current(const debugger *s)
{
    return &s->trace->events[s->seq - 1];
}

static void forget_samples(debugger *s)
{
    for (size_t kind = 0; kind < SAMPLE_KINDS; kind++) {
        sampled_state_free(s->samples[kind]);
        s->samples[kind] = NULL;
        s->was_sampled[kind] = false;
    }
}

void debugger_switch_trace(debugger *s, uint64_t seq)
{
    forget_samples(s);
    trace_summary_free(&s->summary);
    debugger_outages_free(s->outages);
    s->climbed_n = 0;
    trace_model_free(s->model);
    s->trace = branches_trace(&s->branches);
    s->model = trace_model_new(s->trace);
    s->outages = debugger_outages_new(s->trace);
    s->seq = seq;
    s->jumps_n = 0;
    s->overview.width = 0;
    line_effects_free(&s->effects);
    sim_text_free(&s->annotated);
}

void debugger_free(debugger *s)
{
    forget_samples(s);
    trace_summary_free(&s->summary);
    debugger_outages_free(s->outages);
    trace_model_free(s->model);
    sim_text_free(&s->message);
    sim_text_free(&s->wanted);
    sim_text_free(&s->answer);
    branches_free(&s->branches);
    sim_arena_free(&s->arena);
    free(s->stops);
    free(s->jumps);
    line_effects_free(&s->effects);
    sim_text_free(&s->annotated);
    *s = (debugger){0};
}

/* ---- pieces ------------------------------------------------------------------------- */

/* The start of a wrapped line's later rows: the lines of a tree go on, and the text is
 * indented. */
static void continue_margin(const char *line, sim_text *margin)
{
    const size_t bar = strlen("│");
    for (;;) {
        if (*line == '\033' && strchr(line, 'm')) { /* a colour */
            line = strchr(line, 'm') + 1;
            continue;
        }
        const bool goes_on = !strncmp(line, "│", bar) || !strncmp(line, "├", bar);
        const bool is_narrow = *line == ' ' || *line == '>';
        if (!goes_on && !is_narrow && strncmp(line, "└", bar) != 0)
            break;
        sim_text_put(margin, goes_on ? "│" : " ");
        line += is_narrow ? 1 : bar;
    }
    sim_text_put(margin, "  ");
}

static int count_lines(const sim_text *text)
{
    int n = 0;
    for (size_t i = 0; i < text->len; i++)
        n += text->at[i] == '\n';
    return n;
}

/* Breaks one line between words, and returns the next line.  Later rows begin with the margin.
 * The last allowed row gets all the rest, which the screen then cuts with a mark. */
static const char *add_rows(const char *text, const char *margin, int rows_max, int columns,
                            sim_text *out)
{
    const int indent = (int)sim_text_columns(margin, strlen(margin));
    const char *const end_of_line = text + strcspn(text, "\n");
    for (int row = 1; row == 1 || text < end_of_line; row++) {
        const bool indents = row > 1 && indent < columns;
        const size_t len = (size_t)(end_of_line - text);
        const size_t fits = row == rows_max
                                ? len
                                : terminal_fitting(text, len, columns - (indents ? indent : 0));
        size_t end = fits;
        while (fits < len && end > fits / 2 && text[end] != ' ')
            end--;
        end = text[end] == ' ' ? end : fits;
        sim_text_format(out, "%s%.*s\n", indents ? margin : "", (int)end, text);
        text += end + (text[end] == ' ');
    }
    return end_of_line + (*end_of_line == '\n');
}

/* Wraps each line into at most rows_max rows; 0: any number. */
static void add_wrapped(const char *text, int rows_max, int columns, sim_text *out)
{
    sim_text margin = {0};
    while (*text) {
        sim_text_clear(&margin);
        continue_margin(text, &margin);
        text = add_rows(text, margin.at, rows_max, columns, out);
    }
    sim_text_free(&margin);
}

static void add_title(const debugger *s, sim_text *out)
{
    const trace_event *e = current(s);
    const char *title = s->branches.original->header.title;
    if (s->branches.top)
        sim_text_format(out, "[branch, step %u: %s]  ", s->branches.steps_n,
                        s->branches.top->label.at);
    sim_text_format(out, "%s%s%s", bold(s), *title ? title : s->trace->header.scenario,
                    plain(s));
    for (uint32_t i = 0; i < s->trace->header.bugs_n && !s->hide_bug; i++)
        sim_text_format(out, "%s%s", i ? " " : "  planted: ", s->trace->header.bugs[i]);
    sim_text_format(out, "\n%sevent %" PRIu64 " of %" PRIu64 ", at ", dim(s), s->seq,
                    s->trace->events_n);
    sim_text_us(out, e->at_us);
    if (e->section > 0) {
        sim_text_format(out, ", section %u", e->section);
        const trace_event *events = s->trace->events;
        size_t first = 0; /* the section's first event */
        SIM_LOWER_BOUND(first, (size_t)(e - events), events[first].section < e->section);
        sim_text_format(out, ": %s", events[first].as->section.title);
    }
    sim_text_format(out, "%s\n", plain(s));
}

/* The line of the scenario that the event belongs to. */
static void add_source(const debugger *s, sim_text *out)
{
    uint32_t line = current(s)->line;
    if (line == 0 || s->trace->header.source_n == 0) {
        trace_origin_text(s->trace, current(s)->origin, out);
        if (s->trace->imported) {
            sim_text_put(out, "\n  ");
            trace_put_printable(current(s)->origin->quote, out);
        }
        sim_text_char(out, '\n');
        return;
    }
    const char *at = s->trace->header.source[0].text;
    for (uint32_t i = 1; i < line && at; i++) {
        at = strchr(at, '\n');
        at = at ? at + 1 : NULL;
    }
    size_t len = at ? strcspn(at, "\n") : 0;
    sim_text_format(out, "%s%5u |%s %.*s\n", dim(s), line, plain(s), (int)len, at ? at : "");
}

static void add_event(const debugger *s, uint64_t seq, sim_text *out)
{
    trace_event_line(s->trace, &s->trace->events[seq - 1], s->colour, out);
    sim_text_char(out, '\n');
}

static void add_cause(const debugger *s, sim_text *out)
{
    const char *words;
    const uint64_t seq = debugger_cause(s->outages, s->seq, &words);
    debugger_put_outages(s->outages, s->seq, out);
    sim_text_format(out, "%s  %s%s ", dim(s), words, plain(s));
    if (seq == 0)
        sim_text_format(out, "%s%s%s\n", dim(s),
                        trace_is_recording(s->trace) ? "what was not recorded" : "the script",
                        plain(s));
    else
        add_event(s, seq, out);
    uint32_t n;
    const uint64_t *quorum = trace_causes(current(s), &n);
    for (uint32_t i = 0; i < n; i++)
        sim_text_format(out, "%s%s%s " TRACE_PRI_EVENT "%s", dim(s), i ? "" : "  its quorum",
                        plain(s), quorum[i], i + 1 < n ? "" : "\n");
}

/* The event, the line of the scenario that it belongs to, and what led to it. A violation's
 * facts get lines of their own. */
static void add_current(const debugger *s, int line_rows, int columns, sim_text *out)
{
    const trace_event *e = current(s);
    sim_text lines = {0};
    trace_model_seek(s->model, s->seq);
    add_title(s, &lines);
    add_source(s, &lines);
    add_wrapped(lines.at, line_rows, columns, out);
    sim_text_clear(&lines);
    add_event(s, s->seq, &lines);
    if (e->kind == SIM_EVENT_VIOLATION) {
        const char *name = strstr(lines.at, e->as->violation.invariant);
        lines.len = name ? (size_t)(name - lines.at) + strlen(e->as->violation.invariant)
                         : lines.len - 1;
        sim_text_format(&lines, "%s\n%s  1%s %s\n%s  2%s %s\n", plain(s), bold(s), plain(s),
                        e->as->violation.one, bold(s), plain(s), e->as->violation.other);
        trace_harm(s->trace, e, &lines);
    }
    add_wrapped(lines.at, trace_is_failure(e) ? 0 : line_rows, columns, out);
    sim_text_clear(&lines);
    trace_library_lines(e, "  ", columns == INT32_MAX ? TRACE_ALL_LINES : LIBRARY_ROWS, &lines);
    add_cause(s, &lines);
    add_wrapped(lines.at, line_rows, columns, out);
    sim_text_free(&lines);
}

static void add_queue(const debugger *s, int rows, int columns, sim_text *out)
{
    uint32_t n = 0;
    trace_model_queue(s->model, &n);
    sim_text_format(out, "%sQueue (%u)%s\n", bold(s), n, plain(s));
    sim_text lines = {0}, one = {0};
    trace_model_queue_lines(s->model, s->colour, &lines);
    const char *at = lines.at;
    rows--;
    for (uint32_t i = 0; i < n && rows > 0; i++) {
        sim_text_set(&one, "  ");
        at = add_rows(at, "          ", rows < LINE_ROWS ? rows : LINE_ROWS, columns - 2, &one);
        rows -= count_lines(&one);
        if (i && i + 1 < n && rows < 1)
            sim_text_format(out, "  %sand %u more%s\n", dim(s), n - i, plain(s));
        else
            sim_text_put(out, one.at);
    }
    sim_text_free(&lines);
    sim_text_free(&one);
}

/* One event of the list, wrapped, and then the beginning of its output.  Returns its rows. */
static int add_listed(const debugger *s, uint64_t seq, const char *mark, int columns,
                      sim_text *out)
{
    const trace_event *e = &s->trace->events[seq - 1];
    sim_text line = {0}, wrapped = {0};
    sim_text_put(&line, mark);
    add_event(s, seq, &line);
    add_rows(line.at, "         ", LINE_ROWS, columns, &wrapped);
    const int rows = count_lines(&wrapped);
    if (out)
        sim_text_add(out, wrapped.at, wrapped.len - 1);
    if (out && e->library && e->library->output)
        sim_text_format(out, "  %s| %.*s%s", dim(s), (int)strcspn(e->library->output, "\n"),
                        e->library->output, plain(s));
    if (out)
        sim_text_char(out, '\n');
    sim_text_free(&line);
    sim_text_free(&wrapped);
    return rows;
}

/* Moves *edge by `step` towards `limit` while the events fit.  Returns the rows they take. */
static int extend(const debugger *s, uint64_t *edge, int step, uint64_t limit, int rows,
                  int columns)
{
    int taken = 0;
    for (; *edge != limit; *edge += (uint64_t)step) {
        const int needed = add_listed(s, *edge + (uint64_t)step, "  ", columns, NULL);
        if (taken + needed > rows)
            break;
        taken += needed;
    }
    return taken;
}

/* Events around the current one, which is marked. So are its causes. */
static void add_around(const debugger *s, int rows, int columns, sim_text *out)
{
    uint64_t from = s->seq, to = s->seq;
    int left = rows - add_listed(s, s->seq, "  ", columns, NULL);
    left -= extend(s, &from, -1, 1, rows * 2 / 3 < left ? rows * 2 / 3 : left, columns);
    left -= extend(s, &to, 1, s->trace->events_n, left, columns);
    extend(s, &from, -1, 1, left, columns);
    bool *is_cause = sim_alloc((size_t)(to - from + 1));
    cause_tree_mark(s->trace, from, s->seq, is_cause);
    const char *const here = s->colour ? "\033[7m>\033[0m " : "> ";
    for (uint64_t i = from; i <= to; i++)
        add_listed(s, i, i == s->seq ? here : is_cause[i - from] ? "* " : "  ", columns, out);
    free(is_cause);
}

/* ---- a table that is too wide ---------------------------------------------------------- */

enum { TABLE_COLUMNS_MAX = 512, STRIP_COLUMNS_MIN = 20 };

/* The next character of a line that takes room, and its bytes; NULL at the end. */
static const char *next_place(const char *at, const char *end, size_t *len)
{
    *len = 0;
    while (at < end && *at == '\033') { /* a colour: no room */
        while (at < end && *at != 'm')
            at++;
        at += at < end;
    }
    if (at == end)
        return NULL;
    *len = 1;
    while (at + *len < end && (at[*len] & 0xC0) == 0x80)
        (*len)++;
    return at;
}

/* Marks the places that are not blank in some line; the width of the widest line. */
static size_t mark_places(const sim_text *table, bool used[TABLE_COLUMNS_MAX])
{
    size_t widest = 0, len = 0;
    for (const char *line = table->at; *line; line += strcspn(line, "\n") + 1) {
        const char *end = line + strcspn(line, "\n");
        size_t place = 0;
        for (const char *at = line; (at = next_place(at, end, &len)) != NULL; at += len) {
            if (place < TABLE_COLUMNS_MAX && *at != ' ')
                used[place] = true;
            place++;
        }
        widest = place > widest ? place : widest;
    }
    return widest;
}

/* The second of two blanks, which a narrow screen leaves out. */
static bool is_spare(const bool used[TABLE_COLUMNS_MAX], size_t place)
{
    return place > 0 && place < TABLE_COLUMNS_MAX && !used[place] && !used[place - 1];
}

/* Adds a line without its hidden places, and returns the number of all its places. */
static size_t add_places(const char *line, const bool hidden[TABLE_COLUMNS_MAX], sim_text *out)
{
    const char *end = line + strcspn(line, "\n"), *from = line;
    size_t place = 0, len = 0;
    for (const char *at = line; (at = next_place(at, end, &len)) != NULL; place++) {
        sim_text_add(out, from, (size_t)(at - from)); /* its colours */
        if (!hidden[place < TABLE_COLUMNS_MAX ? place : TABLE_COLUMNS_MAX - 1])
            sim_text_add(out, at, len);
        from = at += len;
    }
    sim_text_add(out, from, (size_t)(end - from));
    return place;
}

/* The end of the last column from `start` on that fits into the room; at least of one. */
static size_t end_of_columns(const bool used[TABLE_COLUMNS_MAX], size_t start, size_t room)
{
    size_t end = 0;
    for (size_t place = start, taken = 0; place + 2 < TABLE_COLUMNS_MAX; place++) {
        taken += !is_spare(used, place);
        if (used[place] && is_spare(used, place + 2) && (!end || taken <= room))
            end = place + 1;
    }
    return end ? end : TABLE_COLUMNS_MAX;
}

void debugger_answer_nodes(debugger *s, sim_set nodes)
{
    bool used[TABLE_COLUMNS_MAX] = {false}, hidden[TABLE_COLUMNS_MAX];
    sim_text all = {0}, table = {0};
    trace_model_table(s->model, s->colour, &all);
    sim_id row = 0;
    for (const char *line = all.at; *line; line += strcspn(line, "\n") + 1, row++)
        if (!row || sim_has(nodes, row))
            sim_text_add(&table, line, strcspn(line, "\n") + 1);
    const size_t width = mark_places(&table, used), columns = (size_t)s->columns;
    const bool squeeze = columns && width > columns;
    const size_t names = end_of_columns(used, 0, 0);
    for (size_t start = names, end = 0; end < width && end < TABLE_COLUMNS_MAX; start = end) {
        end = squeeze ? end_of_columns(used, start, columns > names ? columns - names : 0)
                      : TABLE_COLUMNS_MAX;
        for (size_t place = 0; place < TABLE_COLUMNS_MAX; place++)
            hidden[place] = (squeeze && is_spare(used, place)) || place >= end ||
                            (place >= names && place < start);
        for (const char *line = table.at; *line; line += strcspn(line, "\n") + 1) {
            add_places(line, hidden, &s->answer);
            sim_text_char(&s->answer, '\n');
        }
    }
    sim_text_free(&all);
    sim_text_free(&table);
}

/* The first of the nodes that are shown when only some fit: the one that the event is about
 * is among them. */
static int first_shown(const debugger *s, int nodes, int shown)
{
    int node = current(s)->node_id - 1;
    int first = node < shown ? 0 : node - shown / 2;
    return first + shown > nodes ? nodes - shown : first;
}

/* Adds a line for each view of the members, unless all nodes have the same. */
static void add_views(const debugger *s, int rows, sim_text *out)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(s->model, &n);
    for (sim_set left = sim_first_nodes(n); left && rows-- > 0;) {
        const sim_membership *view = &nodes[sim_next(left, 0) - 1].members;
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(left, id));)
            same |= sim_membership_equal(&nodes[id - 1].members, view) ? sim_one(id) : 0;
        if (same == sim_first_nodes(n))
            return;
        sim_text_put(out, "  config of ");
        trace_put_names(s->trace, same, out);
        sim_text_put(out, ": ");
        sim_membership_put(view, s->trace->names, out);
        sim_text_char(out, '\n');
        left &= ~same;
    }
}

/* Adds the table of the nodes, as many as fit into the rows; one that is wider than the
 * screen gets one blank between its columns. The logs take the remaining width.  False: it has
 * no logs. */
static bool add_table(const debugger *s, int rows, int columns, sim_text *out)
{
    bool used[TABLE_COLUMNS_MAX] = {false}, hidden[TABLE_COLUMNS_MAX];
    sim_text table = {0};
    trace_model_table(s->model, s->colour, &table);
    const size_t width = mark_places(&table, used);
    for (size_t place = 0; place < TABLE_COLUMNS_MAX; place++)
        hidden[place] = width > (size_t)columns && is_spare(used, place);
    const int nodes = (int)s->trace->header.nodes_n;
    const int shown = nodes + 1 <= rows ? nodes : rows > 3 ? rows - 2 : 1;
    const int first = first_shown(s, nodes, shown);
    bool has_logs = false;
    int row = -1; /* the heads, then the nodes from 0 on */
    for (const char *line = table.at; *line; line += strcspn(line, "\n") + 1, row++) {
        if (row >= 0 && (row < first || row >= first + shown))
            continue;
        const size_t place = add_places(line, hidden, out);
        sim_text_format(out, "%*s", (int)(width - place) + 1, "");
        const size_t before = out->len;
        if (columns - (int)width >= STRIP_COLUMNS_MIN)
            log_view_strip(s->model, row, columns - (int)width - 1, out);
        has_logs |= out->len > before;
        sim_text_char(out, '\n');
    }
    if (shown < nodes)
        sim_text_format(out, "  %sand %d more node%s%s\n", dim(s), nodes - shown,
                        sim_plural((uint64_t)(nodes - shown)), plain(s));
    if (width > (size_t)columns) /* the column `config` may be cut off */
        add_views(s, rows / 2, out);
    sim_text_free(&table);
    return has_logs;
}

/* ---- whole views ---------------------------------------------------------------------- */

static void add_footer(const debugger *s, sim_text *out)
{
    enum { FOOTER_COLUMNS = 79 };
    if (s->message.len > 0) {
        sim_text_format(out, "%s%s%s", s->colour ? "\033[33m" : "", s->message.at, plain(s));
        return;
    }
    if (s->columns < FOOTER_COLUMNS) {
        sim_text_format(out, "%sh help  q quit%s", dim(s), plain(s));
        return;
    }
    sim_text_format(
        out, "%sn next  p back  j k rows  %s  c cause  / find  : command  h help  q quit%s",
        dim(s), debugger_has_failure(s->trace) ? "f failure" : "e expect", plain(s));
    if (!s->trace->complete)
        sim_text_format(out, "  %s(the run was cut short)%s", dim(s), plain(s));
}

static void fill_to(int lines, sim_text *out)
{
    for (int n = count_lines(out); n < lines; n++)
        sim_text_char(out, '\n');
}

/* Cuts what stands below a line away. */
static void cut_at(int lines, sim_text *out)
{
    size_t len = 0;
    for (int n = 0; n < lines && len < out->len; len++)
        n += out->at[len] == '\n';
    out->len = len;
    out->at[len] = '\0';
}

/* Shows an answer that needs the whole screen. */
static void add_page(debugger *s, const sim_text *answer, int rows, sim_text *out)
{
    const int lines = count_lines(answer), hidden = lines - (rows - 1);
    s->scrolled = s->scrolled < hidden ? s->scrolled : hidden;
    s->scrolled = s->scrolled > 0 ? s->scrolled : 0;
    const char *first = answer->at;
    for (int i = 0; i < s->scrolled; i++)
        first = strchr(first, '\n') + 1;
    sim_text_put(out, first);
    cut_at(rows - 1, out);
    fill_to(rows - 1, out);
    sim_text_put(out, dim(s));
    if (hidden > 0)
        sim_text_format(out, "line %d of %d  space ↓ ↑ scroll  ", s->scrolled + rows - 1,
                        lines);
    sim_text_format(out, "q goes back%s", plain(s));
}

/* Fills the rows below the table with the overview, the queue and the events. */
static void add_lists(debugger *s, int rows, int columns, sim_text *out)
{
    enum { LISTS_MIN = 4 }; /* two headings and two events */
    if (rows - count_lines(out) > (int)s->trace->header.nodes_n + LISTS_MIN)
        overview_print(&s->overview, s->trace, s->seq, columns, s->colour, out);
    add_queue(s, (rows - count_lines(out)) * 2 / 5, columns, out);
    const int left = rows - count_lines(out);
    if (left > 1) {
        sim_text_format(out, "%sEvents%s  %s* cause%s\n", bold(s), plain(s), dim(s), plain(s));
        add_around(s, left - 1, columns, out);
    }
}

/* Wraps the answer, and scrolls to its focus once. */
static void wrap_answer(debugger *s, int rows, int columns, sim_text *out)
{
    const char *text = trace_or_empty(s->answer.at), *focus = text;
    for (int line = 1; line < s->focus && *focus; line++)
        focus += strcspn(focus, "\n") + (strchr(focus, '\n') != NULL);
    add_wrapped(text, 0, columns, out);
    if (s->focus) {
        sim_text rest = {0};
        add_wrapped(focus, 0, columns, &rest);
        s->scrolled = count_lines(out) - count_lines(&rest) - rows / 2;
        s->focus = 0;
        sim_text_free(&rest);
    }
}

/* What the event's server knows of its leader or its followers. */
static void add_details(const debugger *s, int columns, sim_text *out)
{
    sim_text line = {0};
    if (current(s)->node_id)
        node_details_summary(s, current(s)->node_id, &line);
    add_wrapped(trace_or_empty(line.at), 2, columns, out);
    sim_text_free(&line);
}

/* The logs, unless the table has them, and the row of the summary, as far as they fit. */
static void add_story(debugger *s, bool with_logs, int rows, int columns, sim_text *out)
{
    enum { LOG_LINES_MAX = 5 };
    sim_text line = {0}, logs = {0};
    debugger_put_row(s, &line);
    if (with_logs)
        log_view_lines(s->model, columns, &logs);
    const int left = rows - count_lines(out), log_lines = count_lines(&logs);
    if (log_lines < left && (log_lines <= LOG_LINES_MAX || log_lines < left / 2))
        sim_text_put(out, trace_or_empty(logs.at));
    if (left > 0)
        add_wrapped(trace_or_empty(line.at), rows - count_lines(out) > 1 ? 2 : 1, columns, out);
    sim_text_free(&line);
    sim_text_free(&logs);
}

void debugger_screen(debugger *s, int rows, int columns, sim_text *out)
{
    enum { LIST_ROWS = 9, TABLE_MIN = 8, WRAPPING_ROWS_MIN = 16 };
    sim_text answer = {0};
    s->columns = columns;
    if (s->hide_bug)
        bugs_hide(&s->trace->header, &s->answer);
    wrap_answer(s, rows, columns, &answer);
    add_current(s, rows < WRAPPING_ROWS_MIN ? 1 : LINE_ROWS, columns, out);
    const int table_rows = rows - 1 - LIST_ROWS - count_lines(out);
    const bool has_logs = add_table(
        s, table_rows < TABLE_MIN && rows >= 24 ? TABLE_MIN : table_rows, columns, out);
    const int above_answer = rows - 1 - (answer.len ? count_lines(&answer) + 1 : 0);
    if (rows >= WRAPPING_ROWS_MIN)
        add_story(s, !has_logs, above_answer, columns, out);
    if (!answer.len)
        add_details(s, columns, out);
    s->paging = s->help || (answer.len && count_lines(out) > above_answer);
    if (s->paging) {
        sim_text_clear(out);
        add_page(s, &answer, rows, out);
    } else {
        add_lists(s, above_answer, columns, out);
        cut_at(above_answer, out);
        fill_to(above_answer, out);
        for (int i = 0; answer.len && i < columns; i++)
            sim_text_put(out, "─");
        if (answer.len)
            sim_text_format(out, "\n%s", answer.at);
        add_footer(s, out);
    }
    if (s->hide_bug)
        bugs_hide(&s->trace->header, out);
    sim_text_free(&answer);
}

void debugger_print(debugger *s, sim_text *out)
{
    if (s->message.len > 0)
        sim_text_format(out, "%s\n", s->message.at);
    sim_text_put(out, trace_or_empty(s->answer.at));
    if (!s->only_answers) {
        add_current(s, 1, INT32_MAX, out);
        trace_model_table(s->model, s->colour, out);
        if (s->row && s->summary.at && s->summary.at[s->row - 1].seq == s->seq)
            debugger_put_row(s, out);
        add_queue(s, INT32_MAX, INT32_MAX, out);
    }
    sim_text_char(out, '\n');
    if (s->hide_bug)
        bugs_hide(&s->trace->header, out);
}
