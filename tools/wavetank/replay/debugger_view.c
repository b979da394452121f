/* debugger_view.c - see debugger_view.h. */
#include "tools/wavetank/replay/debugger_view.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "tools/wavetank/load/bugs.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/replay/debugger_summary.h"
#include "traces/model/phrases.h"
#include "traces/model/server_logs/origin.h"
#include "traces/text/harm.h"
#include "traces/text/library_text.h"
#include "traces/text/notation.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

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
    library_statuses_free(&s->statuses);
}

void debugger_switch_trace(debugger *s, uint64_t seq)
{
    forget_samples(s);
    trace_summary_free(&s->summary);
    trace_clients_free(&s->clients);
    debugger_outages_free(s->outages);
    s->climbed_n = 0;
    trace_model_free(s->model);
    s->trace = branches_trace(&s->branches);
    s->model = trace_model_new(s->trace);
    s->outages = debugger_outages_new(s->trace);
    s->seq = seq;
    s->jumps_n = 0;
    s->switches++;
    s->landmarks.n = 0;
    for (const trace_event *e = s->trace->events; e < s->trace->events + s->trace->events_n; e++)
        if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_EXPECT ||
            e->kind == SIM_EVENT_VIOLATION)
            SIM_LIST_ADD(&s->landmarks, e->seq);
    line_effects_free(&s->effects);
    sim_text_free(&s->annotated);
}

void debugger_free(debugger *s)
{
    forget_samples(s);
    trace_summary_free(&s->summary);
    trace_clients_free(&s->clients);
    debugger_outages_free(s->outages);
    trace_model_free(s->model);
    sim_text_free(&s->message);
    sim_text_free(&s->wanted);
    sim_text_free(&s->answer);
    branches_free(&s->branches);
    sim_arena_free(&s->arena);
    free(s->stops);
    free(s->jumps);
    free(s->landmarks.at);
    line_effects_free(&s->effects);
    sim_text_free(&s->annotated);
    *s = (debugger){0};
}

const trace_clients *debugger_clients(debugger *s)
{
    if (!s->clients.t)
        trace_clients_find(s->trace, debugger_outages_service(s->outages), &s->clients);
    return &s->clients;
}

/* ---- pieces ------------------------------------------------------------------------- */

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
    sim_text_format(out, "%s  %s%s%s", dim(s), words, plain(s), seq ? " " : "\n");
    if (seq)
        add_event(s, seq, out);
    if (debugger_put_quorum(current(s), out))
        sim_text_char(out, '\n');
}

/* The event, the line of the scenario that it belongs to, and what led to it. A violation's
 * facts get lines of their own. */
static void add_current(const debugger *s, sim_text *out)
{
    const trace_event *e = current(s);
    trace_model_seek(s->model, s->seq);
    add_title(s, out);
    add_source(s, out);
    const size_t before = out->len;
    add_event(s, s->seq, out);
    if (e->kind == SIM_EVENT_VIOLATION) {
        const char *name = strstr(out->at + before, e->as->violation.invariant);
        out->len = name ? (size_t)(name - out->at) + strlen(e->as->violation.invariant)
                        : out->len - 1;
        sim_text_format(out, "%s\n", plain(s));
        for (int fact = 0; fact < 2; fact++) {
            sim_text_format(out, "%s  %d%s ", bold(s), fact + 1, plain(s));
            trace_put_fact(s->trace, e, fact, out);
            sim_text_char(out, '\n');
        }
        trace_harm_or_risk(s->trace, e, false, out);
    }
    trace_library_lines(e, "  ", TRACE_ALL_LINES, out);
    add_cause(s, out);
}

static void add_queue(const debugger *s, sim_text *out)
{
    uint32_t n = 0;
    trace_model_queue(s->model, &n);
    sim_text_format(out, "%sQueue (%u)%s\n", bold(s), n, plain(s));
    sim_text lines = {0};
    trace_model_queue_lines(s->model, s->colour, &lines);
    for (const char *at = lines.at; n--; at += strcspn(at, "\n") + 1)
        sim_text_format(out, "  %.*s\n", (int)strcspn(at, "\n"), at);
    sim_text_free(&lines);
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
    *len = sim_text_step(at, (size_t)(end - at));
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

void debugger_print(debugger *s, sim_text *out)
{
    if (s->message.len > 0)
        sim_text_format(out, "%s\n", s->message.at);
    sim_text_put(out, trace_or_empty(s->answer.at));
    if (!s->only_answers) {
        add_current(s, out);
        trace_model_table(s->model, s->colour, out);
        if (s->row && s->summary.at && s->summary.at[s->row - 1].seq == s->seq)
            debugger_put_row(s, out);
        add_queue(s, out);
    }
    sim_text_char(out, '\n');
    if (s->hide_bug)
        bugs_hide(&s->trace->header, out);
}
