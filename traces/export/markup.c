/* markup.c - see markup.h. */
#include "traces/export/markup.h"

#include "sim/base/memory.h"
#include "traces/picture/entries.h"

#include <ctype.h>
#include <stdlib.h>

enum { ENTRIES_SHOWN = 12 };

/* ---- text ---- */

/* Whether a character could change how the text looks: one of the format's marks, punctuation
 * at the start of a line (a list, a table, a ruler), or such that stands twice (bold, a link).
 */
static bool is_mark(const markup *is, char before, const char *at)
{
    const char c = *at;
    if (!ispunct((unsigned char)c))
        return false;
    /* A colon before a blank is harmless in Mermaid, except in "wrap:" and "nowrap:". */
    if (c == ':' && at[1] == ' ' && (before | ' ') != 'p' && before != '\n')
        return false;
    if (c == '>' && before == '-') /* an arrow is harmless, and frequent */
        return false;
    return before == '\n' || strchr(is->marks, c) ||
           (c == before && strchr("_*-[]{}^=%$\"", c));
}

void markup_text(const markup *is, const char *text, const char *style, const char *more_marks,
                 sim_text *out)
{
    const char *end = text + strlen(text), *plain = text;
    char before = '\n';
    sim_text_put(out, style);
    for (size_t bytes = 1; text < end; text += bytes) {
        bool printable = true;
        bytes = *text >= ' ' && *text <= '~'
                    ? 1
                    : sim_text_next(text, (size_t)(end - text), &printable);
        const bool marks = printable && (is_mark(is, before, text) ||
                                         (*more_marks && strchr(more_marks, *text)));
        /* A parser may skip the blanks at the start of a line. */
        if (before != '\n' || (*text != ' ' && printable))
            before = *text;
        if (printable && !marks)
            continue;
        sim_text_add(out, plain, (size_t)(text - plain));
        plain = text + bytes;
        if (marks) {
            is->put_mark(out, (unsigned char)*text);
        } else {
            sim_text_put(out, *text == '\n' ? is->line_break : " ");
            sim_text_put(out, *text == '\n' ? style : "");
        }
    }
    sim_text_put(out, plain);
}

/* n1 or s1 is itself; what could be a word of the format gets a name. */
void markup_participant(const excerpt *s, int32_t column, sim_text *out)
{
    if (column_is_client(s, column)) {
        sim_text_format(out, "%s_%d", s->columns[column].client ? "client" : "load",
                        column + 1);
        return;
    }
    const sim_id node = s->columns[column].first;
    const char *name = s->t->names[node];
    const size_t digits = isalpha((unsigned char)*name) ? strspn(name + 1, "0123456789") : 0;
    if (digits && !name[1 + digits]) {
        sim_text_put(out, name);
    } else {
        sim_text_put(out, "node_");
        sim_text_u64(out, node);
    }
}

void markup_participants(const excerpt *s, int32_t from, int32_t to, sim_text *out)
{
    markup_participant(s, from, out);
    if (from == to)
        return;
    sim_text_put(out, ", ");
    markup_participant(s, to, out);
}

/* ---- logs ---- */

static void put_entry(const markup *is, excerpt *s, const shown_entry *e, sim_text *out)
{
    sim_text_put(out, e->evidence ? is->evidence[0] : "");
    sim_text_put(out, e->committed ? is->committed[0] : "(");
    sim_text_put(out, entry_name(s, (named_entry){e->link->at, e->link->kind_and_text}));
    sim_text_put(out, e->committed ? is->committed[1] : ")");
    sim_text_put(out, e->unwritten ? "*" : "");
    sim_text_put(out, e->evidence ? is->evidence[1] : "");
}

/* A range takes the room of two entries. */
static void put_ranges(const markup *is, excerpt *s, const node_state *n, int32_t per_line,
                       sim_text *out)
{
    log_ranges log;
    log_find_ranges(s, n, &log);
    sim_text_put(out, n->snapshot.index ? " " : "");
    sim_text_put(out, log.earlier ? "… " : "");
    for (int32_t i = 0; i < log.n; i++) {
        const bool committed = log.at[log.n - 1 - i].committed;
        sim_text_put(out, !i ? "" : 2 * i % per_line == 0 ? is->line_break : " ");
        sim_text_format(out, "%s%s%s", committed ? is->committed[0] : "(",
                        log.at[log.n - 1 - i].words, committed ? is->committed[1] : ")");
    }
}

uint32_t markup_log(const markup *is, excerpt *s, const node_state *n, int32_t per_line,
                    sim_text *out)
{
    if (n->differs & DIFFERENT_LOGS) {
        sim_text_put(out, "logs differ");
        return 0;
    }
    shown_log log;
    log_select(s, n, ENTRIES_SHOWN, &log);
    const size_t start = out->len;
    uint32_t shows = log.n ? MARKUP_ENTRIES : 0;
    if (n->snapshot.index) {
        sim_text_put(out, "≤");
        sim_text_put(out, entry_name(s, (named_entry){n->snapshot, ""}));
        shows |= MARKUP_SNAPSHOT;
    }
    if (s->options.summary && log.n && (log.earlier || log.later)) {
        put_ranges(is, s, n, per_line, out);
        return shows;
    }
    sim_text_put(out, !log.earlier ? "" : out->len > start ? " …" : "…");
    for (int32_t i = 0; i < log.n; i++) {
        const shown_entry *e = &log.at[log.n - 1 - i];
        sim_text_put(out, out->len == start        ? ""
                          : i && i % per_line == 0 ? is->line_break
                                                   : " ");
        put_entry(is, s, e, out);
        shows |= (e->unwritten ? MARKUP_UNWRITTEN : 0U) | (e->evidence ? MARKUP_EVIDENCE : 0U);
    }
    sim_text_put(out, log.later ? " …" : "");
    if (out->len == start)
        sim_text_put(out, n->outside      ? "not a member"
                          : s->t->foreign ? "no entries known"
                                          : "empty");
    return shows;
}

/* ---- sections ---- */

excerpt *markup_start(const trace *t, trace_picture_options options)
{
    excerpt *s = sim_alloc(sizeof *s);
    options.prepare = true;
    options.width = 0;
    options.medium = TRACE_PICTURE_SCREEN;
    excerpt_start(s, t, &options);
    s->as_text = true;
    return s;
}

bool markup_export(const trace *t, markup_writer *write, const trace_picture_options *options,
                   trace_files files)
{
    excerpt *s = markup_start(t, options ? *options : (trace_picture_options){0});
    sim_text text = {0};
    bool good = true;
    while (good && diagram_next(s)) {
        trace_sink sink;
        sim_text_clear(&text);
        write(s, &text);
        good = files.open(
            files.self,
            words_number(&s->arena, s->options.summary ? s->view : excerpt_section(s)), &sink);
        if (good) {
            good = sink.write(sink.self, text.at, text.len);
            good = files.close(files.self) && good;
        }
    }
    sim_text_free(&text);
    excerpt_free(s);
    free(s);
    return good;
}

bool markup_section(const trace *t, markup_writer *write, uint32_t section,
                    const struct trace_text_filter *filter, sim_text *out)
{
    if (!t->events_n)
        return false;
    section = section ? section : t->events[trace_failing_seq(t) - 1].section;
    excerpt *s = markup_start(t, (trace_picture_options){.section = section});
    s->filter = filter;
    /* With section 0, a failure before the first section is the first thing that is drawn. */
    const bool found = diagram_next(s);
    if (found)
        write(s, out);
    excerpt_free(s);
    free(s);
    return found;
}
