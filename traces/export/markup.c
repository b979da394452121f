/* markup.c - what the writers of PlantUML and Mermaid share.
 *
 * Both formats give a meaning to some punctuation, which is called a *mark* here.  A user's
 * text must stay plain, so each mark in it is written as a code: in Mermaid, "a;b" becomes
 * "a#59;b". The file also writes the identifiers of the lifelines and a node's log, and runs a
 * writer for each section. */
#include "traces/export/markup.h"

#include "sim/base/memory.h"
#include "traces/picture/entries.h"

#include <ctype.h>
#include <stdlib.h>

enum { ENTRIES_SHOWN = 12 };

/* ---- text ---- */

/* Whether the character at `at` could change how the text looks.  `before` is the one before
 * it, or a newline if only blanks stand before it in its line. */
static bool is_mark(const markup *format, char before, const char *at)
{
    const char c = *at;
    if (!ispunct((unsigned char)c))
        return false;
    if (before == '\n') /* it could begin a list, a table or a ruler */
        return true;
    /* A colon before a blank is harmless in Mermaid, except in "wrap:" and "nowrap:". */
    if (c == ':' && at[1] == ' ' && before != 'p' && before != 'P')
        return false;
    if (c == '>' && before == '-') /* an arrow is harmless, and frequent */
        return false;
    if (strchr(format->marks, c))
        return true;
    return c == before && strchr("_*-[]{}^=%$\"", c); /* twice, as for bold or a link */
}

void markup_text(const markup *format, const char *text, const char *style,
                 const char *more_marks, sim_text *out)
{
    const char *end = text + strlen(text);
    char before = '\n';
    sim_text_put(out, style);
    while (text < end) {
        bool printable = true;
        size_t bytes = 1;
        if (*text < ' ' || *text > '~')
            bytes = sim_text_next(text, (size_t)(end - text), &printable);
        if (printable && (is_mark(format, before, text) || strchr(more_marks, *text))) {
            format->put_mark(out, (unsigned char)*text);
        } else if (printable) {
            sim_text_add(out, text, bytes);
        } else if (*text == '\n') {
            sim_text_put(out, format->line_break);
            sim_text_put(out, style);
        } else {
            sim_text_char(out, ' ');
        }
        /* A parser may skip the blanks at the start of a line, so they do not end that start.
         */
        const bool is_leading_blank = before == '\n' && (*text == ' ' || !printable);
        if (!is_leading_blank)
            before = *text;
        text += bytes;
    }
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

static void put_entry(const markup *format, excerpt *s, const shown_entry *e, sim_text *out)
{
    sim_text_put(out, e->evidence ? format->evidence[0] : "");
    sim_text_put(out, e->committed ? format->committed[0] : "(");
    sim_text_put(out, entry_name(s, (named_entry){e->link->at, e->link->kind_and_text}));
    sim_text_put(out, e->committed ? format->committed[1] : ")");
    sim_text_put(out, e->unwritten ? "*" : "");
    sim_text_put(out, e->evidence ? format->evidence[1] : "");
}

/* What stands between two items of a log, after so many entries. */
static const char *separator_after(const markup *format, int32_t entries, int32_t per_line)
{
    return entries && entries % per_line == 0 ? format->line_break : " ";
}

/* "1–9@1 (10–40@2)" */
static void put_ranges(const markup *format, excerpt *s, const node_state *n, int32_t per_line,
                       sim_text *out)
{
    enum { ENTRIES_PER_RANGE = 2 }; /* whose room it takes */
    log_ranges log;                 /* newest first */
    log_find_ranges(s, n, &log);
    sim_text_put(out, n->snapshot.index ? " " : "");
    sim_text_put(out, log.earlier ? "… " : "");
    for (int32_t i = 0; i < log.n; i++) {
        const bool committed = log.at[log.n - 1 - i].committed;
        if (i > 0)
            sim_text_put(out, separator_after(format, i * ENTRIES_PER_RANGE, per_line));
        sim_text_format(out, "%s%s%s", committed ? format->committed[0] : "(",
                        log.at[log.n - 1 - i].words, committed ? format->committed[1] : ")");
    }
}

uint32_t markup_log(const markup *format, excerpt *s, const node_state *n, int32_t per_line,
                    sim_text *out)
{
    if (n->differs & DIFFERENT_LOGS) {
        sim_text_put(out, "logs differ");
        return 0;
    }
    shown_log log; /* newest first */
    log_select(s, n, ENTRIES_SHOWN, &log);
    const size_t start = out->len;
    uint32_t shows = log.n ? MARKUP_ENTRIES : 0;
    if (n->snapshot.index) {
        sim_text_put(out, "≤");
        sim_text_put(out, entry_name(s, (named_entry){n->snapshot, ""}));
        shows |= MARKUP_SNAPSHOT;
    }
    if (s->options.summary && log.n && (log.earlier || log.later)) { /* too long for entries */
        put_ranges(format, s, n, per_line, out);
        return shows;
    }
    if (log.earlier)
        sim_text_put(out, out->len > start ? " …" : "…");
    for (int32_t i = 0; i < log.n; i++) {
        const shown_entry *e = &log.at[log.n - 1 - i];
        if (out->len > start)
            sim_text_put(out, separator_after(format, i, per_line));
        put_entry(format, s, e, out);
        shows |= (e->unwritten ? MARKUP_UNWRITTEN : 0U) | (e->evidence ? MARKUP_EVIDENCE : 0U);
    }
    sim_text_put(out, log.later ? " …" : "");
    if (out->len > start)
        return shows;
    if (n->outside)
        sim_text_put(out, "not a member");
    else
        sim_text_put(out, s->t->foreign ? "no entries known" : "empty");
    return shows;
}

sim_set markup_take_alike(const excerpt *s, const char **texts, int32_t column)
{
    const char *text = texts[column];
    sim_set alike = 0;
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (sim_equals(texts[i], text)) {
            alike |= sim_one((sim_id)(i + 1));
            texts[i] = NULL;
        }
    }
    return alike;
}

/* ---- sections ---- */

excerpt *markup_start(const trace *t, trace_picture_options options)
{
    excerpt *s = sim_alloc(sizeof *s);
    options.width = 0;
    options.medium = TRACE_PICTURE_SCREEN;
    excerpt_start(s, t, &options);
    s->as_text = true;
    return s;
}

bool markup_export(const trace *t, markup_writer *write, const trace_picture_options *options,
                   trace_files files)
{
    trace_picture_options chosen = options ? *options : (trace_picture_options){0};
    chosen.prepare |=
        !chosen.as_one; /* it has a file of its own, which no reader has to open */
    excerpt *s = markup_start(t, chosen);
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

bool markup_whole_run(const trace *t, markup_writer *write,
                      const struct trace_text_filter *filter, sim_text *out)
{
    trace_picture_options options = {.as_one = true};
    options.summary = trace_needs_story(t, &options);
    options.story = options.summary ? TRACE_STORY : TRACE_NO_STORY;
    excerpt *s = markup_start(t, options);
    s->filter = filter;
    const bool found = diagram_next(s);
    if (found)
        write(s, out);
    excerpt_free(s);
    free(s);
    return found;
}
