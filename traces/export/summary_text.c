/* summary_text.c - see summary_text.h. */
#include "traces/export/summary_text.h"

#include "sim/base/memory.h"
#include "traces/model/server_logs/origin.h"
#include "traces/picture/entries.h"
#include "traces/picture/summary.h"
#include "traces/text/cells.h"
#include "traces/text/notation.h"

#include <inttypes.h>
#include <stdlib.h>

enum { WIDTH_FOR_ALL = 100 * SIM_NODES_MAX }; /* pixels, with which no nodes share a column */

/* ---- logs ---- */

/* "≤3 4–6@1 (7@2)": a snapshot, committed entries, and one that is not. */
static const char *log_words(excerpt *s, const node_state *n)
{
    sim_arena *a = &s->arena;
    const char *words = "";
    log_ranges log;
    log_find_ranges(s, n, &log);
    for (int32_t i = 0; i < log.n; i++)
        words = words_join(a, log.at[i].committed ? " " : " (", log.at[i].words,
                           log.at[i].committed ? "" : ")", words, NULL);
    if (log.earlier)
        words = words_join(a, " …", words, NULL);
    if (n->snapshot.index)
        words = words_join(a, " ≤", words_number(a, n->snapshot.index), words, NULL);
    return *words ? words + 1 : s->t->foreign ? "no entries known" : "empty";
}

/* The nodes are in their own order, because that of the columns depends on the partitions. */
static void put_logs(excerpt *s, const node_state *columns, sim_text *out)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    sim_set left = 0;
    for (int32_t i = 0; i < s->columns_n; i++)
        left |= sim_one(s->columns[i].first);
    for (const char *before = "log of "; left; before = "; ") {
        const node_state *n = &columns[s->column_of[sim_next(left, 0)]];
        sim_set alike = 0;
        for (sim_id id = 0; (id = sim_next(left, id));)
            alike |= summary_logs_are_equal(n, &columns[s->column_of[id]]) ? sim_one(id) : 0;
        left &= ~alike;
        if (alike == all && sim_count(all) > 1)
            sim_text_put(out, "all logs");
        else
            sim_text_format(out, "%s%s", before, trace_servers_words(&s->arena, s->t, alike));
        sim_text_format(out, "%s: %s", n->removed ? " (removed)" : "", log_words(s, n));
    }
}

/* ---- rows ---- */

static const char *line_of(excerpt *s, const summary_row *row, sim_arena *arena)
{
    sim_text words = {0};
    sim_text line = {0};
    if (row->kind == ROW_LOGS)
        put_logs(s, row->after, &words);
    else
        sim_text_format(&words, row->kind == ROW_HEADING ? "== %s ==" : "%s",
                        summary_sentence(s, row));
    sim_text_plain(&line, trace_or_empty(words.at), words.len);
    for (size_t i = 0; i < line.len; i++)
        if (line.at[i] == '\n')
            line.at[i] = ' ';
    while (line.len && line.at[line.len - 1] == ' ') /* an editor would remove it */
        line.len--;
    const char *kept = sim_arena_text(arena, trace_or_empty(line.at), line.len);
    sim_text_free(&words);
    sim_text_free(&line);
    return kept;
}

void trace_summary_find(const trace *t, const trace_picture_options *options,
                        trace_summary *out)
{
    trace_picture_options chosen = options ? *options : (trace_picture_options){0};
    chosen.summary = true;
    chosen.width = WIDTH_FOR_ALL;
    excerpt *s = sim_alloc(sizeof *s);
    excerpt_start(s, t, &chosen);
    s->has_rows_of_text = true;
    *out = (trace_summary){.n = summary_next(s) ? s->moments.n : 0};
    out->at = sim_arena_take(&out->arena, (out->n + 1) * sizeof *out->at);
    for (size_t i = 0; i < out->n; i++) {
        const moment *m = s->moments.at[i];
        out->at[i] = (trace_summary_row){m->seq,
                                         line_of(s, m->summary, &out->arena),
                                         m->summary->explains,
                                         m->summary->is_outage,
                                         m->summary->from_us,
                                         m->summary->to_us};
    }
    excerpt_free(s);
    free(s);
}

void trace_summary_free(trace_summary *summary)
{
    sim_arena_free(&summary->arena);
    *summary = (trace_summary){0};
}

/* Replaces the text by the time of an event. */
static void set_time(const trace *t, uint64_t seq, sim_text *time)
{
    const trace_event *e = &t->events[seq - 1];
    sim_text_clear(time);
    if (t->imported && e->origin && e->origin->wall_us)
        trace_time_text(t, e->origin->wall_us, time);
    else
        sim_text_us(time, e->at_us);
}

/* Its first line begins at column `start`, and the others are indented. */
static void put_wrapped(const char *text, size_t start, size_t columns, sim_text *out)
{
    enum { INDENT = 2, WORDS_MIN = 8 };
    size_t at = start;
    do {
        const size_t len =
            cells_line(text, columns > at + WORDS_MIN ? columns - at : WORDS_MIN);
        sim_text_pad(out, at);
        sim_text_format(out, "%.*s\n", (int)len, text);
        text = cells_after_line(text, len);
        at = start + INDENT;
    } while (*text);
}

void trace_summary_print(const trace *t, const trace_summary *summary, size_t columns,
                         sim_text *out)
{
    sim_text time = {0};
    size_t time_width = 0;
    size_t event_width = strlen("E");
    for (uint64_t n = t->events_n; n; n /= 10)
        event_width++;
    for (size_t i = 0; i < summary->n; i++) {
        set_time(t, summary->at[i].seq, &time);
        time_width = time.len > time_width ? time.len : time_width;
    }
    for (size_t i = 0; i < summary->n; i++) {
        set_time(t, summary->at[i].seq, &time);
        sim_text_format(out, "%-*s  " TRACE_PRI_EVENT, (int)time_width, time.at,
                        summary->at[i].seq);
        put_wrapped(summary->at[i].text, time_width + 2 + event_width + 2,
                    columns ? columns : SIZE_MAX, out);
    }
    sim_text_free(&time);
}

static void put_line(const char *words, size_t columns, sim_text *out)
{
    sim_text plain = sim_text_of("");
    sim_text line = {0};
    sim_text_plain(&plain, words, strcspn(words, "\n"));
    put_wrapped(plain.at, 0, columns ? columns : SIZE_MAX, &line);
    sim_text_put(out, line.at);
    sim_text_free(&plain);
    sim_text_free(&line);
}

void trace_story_print(const trace *t, const trace_summary *story, size_t columns,
                       sim_text *out)
{
    put_line(*t->header.title ? t->header.title : "A run", columns, out);
    trace_summary_print(t, story, columns, out);
    if (!t->imported)
        put_line("routine messages are folded; --messages draws all", columns, out);
}

void trace_summary_story(const trace *t, sim_text *out)
{
    trace_summary summary;
    trace_summary_find(t, NULL, &summary);
    sim_text_put(out, "");
    for (size_t i = 0; i < summary.n; i++)
        if (!summary.at[i].explains && !summary.at[i].is_outage)
            sim_text_format(out, "%s\n", summary.at[i].text);
    trace_summary_free(&summary);
}
