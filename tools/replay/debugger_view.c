/* debugger_view.c - the screen of `replay --step` (see debugger_view.h). */
#include "tools/replay/debugger_view.h"
#include "sim/base/memory.h"
#include "tools/bugs.h"
#include "tools/io/terminal.h"
#include "tools/load.h"
#include "tools/replay/cause_tree.h"
#include "tools/replay/log_view.h"
#include "traces/harm.h"
#include "traces/library_text.h"
#include "traces/notation.h"
#include "traces/origin.h"
#include "traces/reason.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { LIBRARY_ROWS = 4 }; /* on a screen, of an event's output, and of its reports */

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

void debugger_switch_trace(debugger *s, uint64_t seq)
{
    trace_model_free(s->model);
    s->trace = branches_trace(&s->branches);
    s->model = trace_model_new(s->trace);
    s->seq = seq;
    s->jumps_n = 0;
    s->overview.width = 0;
    line_effects_free(&s->effects);
    sim_text_free(&s->annotated);
}

void debugger_free(debugger *s)
{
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
        const bool goes_on = !strncmp(line, "│", bar) || !strncmp(line, "├", bar);
        if (!goes_on && *line != ' ' && strncmp(line, "└", bar) != 0)
            break;
        sim_text_put(margin, goes_on ? "│" : " ");
        line += *line == ' ' ? 1 : bar;
    }
    sim_text_put(margin, "  ");
}

/* Breaks long lines between words. */
static void add_wrapped(const char *text, int columns, sim_text *out)
{
    sim_text margin = {0};
    sim_text_put(&margin, "");
    while (*text) {
        const int room = columns - (int)sim_text_columns(margin.at, margin.len);
        const size_t len = strcspn(text, "\n");
        const size_t fits = terminal_fitting(text, len, room > 0 ? room : columns);
        size_t end = fits;
        while (fits < len && end > fits / 2 && text[end] != ' ')
            end--;
        end = text[end] == ' ' ? end : fits;
        sim_text_format(out, "%s%.*s\n", room > 0 ? margin.at : "", (int)end, text);
        if (end == len)
            sim_text_clear(&margin);
        else if (!margin.len)
            continue_margin(text, &margin);
        text += end + (text[end] == ' ' || text[end] == '\n');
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
        const trace_event *low = s->trace->events, *high = e;
        while (low < high) { /* to the section's first event */
            const trace_event *middle = low + (high - low) / 2;
            if (middle->section < e->section)
                low = middle + 1;
            else
                high = middle;
        }
        sim_text_format(out, ": %s", low->as->section.title);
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

static bool fits(const sim_text *line, int columns)
{
    return terminal_fitting(line->at, line->len, columns) == line->len;
}

/* The screen cuts lines at its edge, where the reason for a drop stands.  So the fields of a
 * lost message give way first, and then the rest of the line's middle. */
static void add_event(const debugger *s, uint64_t seq, int columns, sim_text *out)
{
    trace_event e = s->trace->events[seq - 1];
    sim_text line = {0};
    trace_event_line(s->trace, &e, s->colour, &line);
    if (e.kind == SIM_EVENT_DROP && !fits(&line, columns)) {
        trace_envelope brief = *trace_envelope_of(&e);
        const sim_event_data as = {.message = {.id = e.as->message.id,
                                               .message = &brief.head,
                                               .drop = e.as->message.drop}};
        brief.own_n = 0;
        e.as = &as;
        sim_text_clear(&line);
        trace_event_line(s->trace, &e, s->colour, &line);
        const char *reason = sim_drop_name(as.message.drop);
        if (!fits(&line, columns)) {
            line.len = terminal_fitting(line.at, line.len, columns - (int)strlen(reason) - 3);
            sim_text_format(&line, "…: %s%s", reason, plain(s));
        }
    }
    sim_text_format(out, "%s\n", line.at);
    sim_text_free(&line);
}

static void add_cause(const debugger *s, int columns, sim_text *out)
{
    sim_text_format(out, "%s  because of%s ", dim(s), plain(s));
    const uint64_t seq = trace_reason(s->trace, current(s));
    if (seq == 0)
        sim_text_format(out, "%s%s%s\n", dim(s),
                        trace_is_recording(s->trace) ? "what was not recorded" : "the script",
                        plain(s));
    else
        add_event(s, seq, columns - (int)strlen("  because of "), out);
    uint32_t n;
    const uint64_t *quorum = trace_causes(current(s), &n);
    for (uint32_t i = 0; i < n; i++)
        sim_text_format(out, "%s%s%s " TRACE_PRI_EVENT "%s", dim(s), i ? "" : "  its quorum",
                        plain(s), quorum[i], i + 1 < n ? "" : "\n");
}

/* The event, the line of the scenario that it belongs to, and what led to it. A failure is
 * wrapped, and a violation's facts get lines of their own. */
static void add_current(const debugger *s, int columns, sim_text *out)
{
    const trace_event *e = current(s);
    sim_text lines = {0};
    trace_model_seek(s->model, s->seq);
    add_title(s, out);
    add_source(s, out);
    add_event(s, s->seq, columns, &lines);
    if (e->kind == SIM_EVENT_VIOLATION) {
        const char *name = strstr(lines.at, e->as->violation.invariant);
        lines.len = name ? (size_t)(name - lines.at) + strlen(e->as->violation.invariant)
                         : lines.len - 1;
        sim_text_format(&lines, "%s\n%s  1%s %s\n%s  2%s %s\n", plain(s), bold(s), plain(s),
                        e->as->violation.one, bold(s), plain(s), e->as->violation.other);
        trace_harm(s->trace, e, &lines);
    }
    add_wrapped(lines.at, trace_is_failure(e) ? columns : INT32_MAX, out);
    trace_library_lines(e, "  ", columns == INT32_MAX ? TRACE_ALL_LINES : LIBRARY_ROWS, out);
    add_cause(s, columns, out);
    sim_text_free(&lines);
}

static uint32_t add_queue(const debugger *s, int rows, sim_text *out)
{
    uint32_t n = 0;
    trace_model_queue(s->model, &n);
    sim_text_format(out, "%sQueue (%u)%s\n", bold(s), n, plain(s));
    if (n == 0)
        return 1;
    sim_text lines = {0};
    trace_model_queue_lines(s->model, s->colour, &lines);
    uint32_t added = 1;
    const char *at = lines.at;
    while (at && *at && (int)added < rows) {
        size_t len = strcspn(at, "\n");
        bool more =
            added > 1 && (int)added == rows - 1 && at[len] == '\n' && at[len + 1] != '\0';
        if (more) {
            sim_text_format(out, "  %sand %u more%s\n", dim(s), n - (added - 1), plain(s));
        } else {
            sim_text_put(out, "  ");
            sim_text_add(out, at, len);
            sim_text_char(out, '\n');
        }
        added++;
        at += len + (at[len] == '\n');
    }
    sim_text_free(&lines);
    return added;
}

/* Continues an event's line with the beginning of its output, as far as there is room. */
static void add_first_output(const debugger *s, const trace_event *e, sim_text *out)
{
    if (!e->library || !e->library->output)
        return;
    out->len--; /* the newline */
    sim_text_format(out, "  %s| %.*s%s\n", dim(s), (int)strcspn(e->library->output, "\n"),
                    e->library->output, plain(s));
}

/* Events around the current one, which is marked. So are its causes. */
static void add_around(const debugger *s, int rows, int columns, sim_text *out)
{
    uint64_t n = s->trace->events_n, room = (uint64_t)rows;
    uint64_t before = room * 2 / 3;
    uint64_t from = s->seq > before ? s->seq - before : 1;
    if (from + room > n + 1)
        from = n + 1 > room ? n + 1 - room : 1;
    bool *is_cause = sim_alloc((size_t)room);
    cause_tree_mark(s->trace, from, s->seq, is_cause);
    for (uint64_t i = from; i <= n && i < from + room; i++) {
        if (i == s->seq)
            sim_text_put(out, s->colour ? "\033[7m>\033[0m " : "> ");
        else
            sim_text_put(out, is_cause[i - from] ? "* " : "  ");
        add_event(s, i, columns - 2, out);
        add_first_output(s, &s->trace->events[i - 1], out);
    }
    free(is_cause);
}

/* ---- a table that is too wide ---------------------------------------------------------- */

enum { TABLE_COLUMNS_MAX = 512 };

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

/* Adds the table of the nodes, as many as fit into the rows; one that is wider than the
 * screen gets one blank between its columns. The logs take the remaining width. */
static void add_table(const debugger *s, int rows, int columns, sim_text *out)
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
    int row = -1; /* the heads, then the nodes from 0 on */
    for (const char *line = table.at; *line; line += strcspn(line, "\n") + 1, row++) {
        if (row >= 0 && (row < first || row >= first + shown))
            continue;
        const size_t place = add_places(line, hidden, out);
        sim_text_format(out, "%*s", (int)(width - place) + 1, "");
        log_view_strip(s->model, row, columns - (int)width - 1, out);
        sim_text_char(out, '\n');
    }
    if (shown < nodes)
        sim_text_format(out, "  %sand %d more node%s%s\n", dim(s), nodes - shown,
                        sim_plural((uint64_t)(nodes - shown)), plain(s));
    sim_text_free(&table);
}

static int count_lines(const sim_text *text)
{
    int n = 0;
    for (size_t i = 0; i < text->len; i++)
        n += text->at[i] == '\n';
    return n;
}

/* ---- whole views ---------------------------------------------------------------------- */

static void add_footer(const debugger *s, sim_text *out)
{
    if (s->message.len > 0) {
        sim_text_format(out, "%s%s%s", s->colour ? "\033[33m" : "", s->message.at, plain(s));
        return;
    }
    sim_text_format(
        out, "%sn next  p back  %s  c cause  o return  / find  : command  h help  q quit%s",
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
    add_queue(s, (rows - count_lines(out)) * 2 / 5, out);
    const int left = rows - count_lines(out);
    if (left > 1) {
        sim_text_format(out, "%sEvents%s  %s* cause%s\n", bold(s), plain(s), dim(s), plain(s));
        add_around(s, left - 1, columns, out);
    }
}

void debugger_screen(debugger *s, int rows, int columns, sim_text *out)
{
    enum { LIST_ROWS = 9, TABLE_MIN = 8 };
    sim_text answer = {0};
    s->columns = columns;
    if (s->hide_bug)
        bugs_hide(&s->trace->header, &s->answer);
    add_wrapped(trace_or_empty(s->answer.at), columns, &answer);
    add_current(s, columns, out);
    const int table_rows = rows - 1 - LIST_ROWS - count_lines(out);
    add_table(s, table_rows < TABLE_MIN && rows >= 24 ? TABLE_MIN : table_rows, columns, out);
    const int above_answer = rows - 1 - (answer.len ? count_lines(&answer) + 1 : 0);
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
        add_current(s, INT32_MAX, out);
        trace_model_table(s->model, s->colour, out);
        add_queue(s, INT32_MAX, out);
    }
    sim_text_char(out, '\n');
    if (s->hide_bug)
        bugs_hide(&s->trace->header, out);
}
