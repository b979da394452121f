/* statements.c - turns a section of the diagram model into the list of statements that the
 * writers of PlantUML, Mermaid and text print (statements.h).
 *
 * Between the logs at the start and those at the end, each row of the model adds its arrows and
 * notes (statement_rows.c), after a silence if enough time has passed.  A fold of repeated
 * rounds becomes a loop around one round, or a band.  While links are cut, the statements stand
 * in a *frame*. */
#include "traces/export/statement_builder.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/picture/entries.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/routine.h"
#include "traces/picture/sheet.h"
#include "traces/picture/site_words.h"

#include <stdlib.h>

enum {
    LATENCIES_BYTES = 1200,
    ROUND_MAX = 40, /* statements; a loop with more is only named */
};

/* ---- headings ---- */

const char *statements_title(excerpt *s, size_t columns)
{
    sim_arena *a = &s->arena;
    const trace_header *h = &s->t->header;
    const char *section = author_words(s, excerpt_title(s));
    const char *library = sheet_library(&s->arena, s->t);
    const char *title = s->is_figure ? section : author_words(s, h->title);
    sim_text text = sim_text_of(*title ? title : "A run");
    if (s->options.summary && s->moments.n < s->summary.n)
        sim_text_put(&text, words_join(a, "\npage ", words_number(a, s->view), NULL));
    if (!s->options.summary && *section && strcmp(section, title) != 0)
        sim_text_put(&text, words_whole(a, "\n", section, NULL));
    if (*library)
        sim_text_put(&text, words_join(a, "\n", library, NULL));
    if (h->bugs_n)
        sim_text_put(&text, words_join(a, "\n", sheet_planted_words(a, s->t), NULL));
    return statements_wrapped(a, builder_filtered(s, sim_arena_keep(a, &text)), columns);
}

const char *statements_latencies(excerpt *s, size_t columns)
{
    const char *words = sites_latency_words(&s->arena, s->t, LATENCIES_BYTES);
    return *words ? statements_wrapped(&s->arena, words, columns) : "";
}

const char *statements_column_name(excerpt *s, int32_t column)
{
    const excerpt_column *c = &s->columns[column];
    if (column_is_client(s, column))
        return load_lifelines_name(s, column);
    return words_join(&s->arena, s->t->names[c->first], c->n > 1 ? "…" : NULL,
                      s->t->names[c->last], " ×", words_number(&s->arena, c->n), NULL);
}

const char *statements_participant_name(excerpt *s, int32_t column)
{
    return words_join(&s->arena, statements_column_name(s, column),
                      excerpt_column_build(s, column, s->first), NULL);
}

const char *statements_role(excerpt *s, const node_state *n)
{
    pieces role = {0};
    effect_role(&s->arena, n, &role);
    return words_join(&s->arena, role.at[0].text, " ", role.at[1].text,
                      n->paused && !(n->differs & DIFFERENT_ROLES) ? ", paused" : "", NULL);
}

/* ---- logs and outages ---- */

/* `nodes` is by id. */
static void add_logs(builder *b, const node_state *nodes)
{
    for (int32_t i = 0; i < b->s->columns_n; i++)
        b->now[i] = nodes[b->s->columns[i].first];
    const bool shows = hidden_shows_logs(b->s, b->now, nodes == b->s->end);
    builder_add(
        b,
        (statement){.kind = STATEMENT_LOGS, .logs = builder_copy_logs(b), .hides_logs = !shows},
        1);
}

static void add_outages(builder *b, uint64_t unserved)
{
    for (int32_t i = 0; i < b->s->columns_n; i++) {
        const bool is_unserved = (unserved >> i) & 1;
        const bool was_unserved = (b->unserved >> i) & 1;
        if (column_is_client(b->s, i) && is_unserved != was_unserved)
            builder_add(b,
                        (statement){.kind = is_unserved ? STATEMENT_BAR : STATEMENT_BAR_END,
                                    .look = LOOK_TROUBLE,
                                    .to = i},
                        1);
    }
    b->unserved = unserved;
    b->out->has_outages |= unserved != 0;
}

/* The load without a name has no lifeline for a bar, so a band gives the times. */
static void add_unnamed_outage(builder *b, const trace_outage *o)
{
    if (o && o != b->outage) {
        sim_text_format(&b->text, "outage: the load is not served%s",
                        routine_period_words(b->s, o->gap->began, o->gap->ended));
        const moment_kind like = builder_is_unwrapped(b) ? MOMENT_SETTING : MOMENT_FOLD;
        builder_add(b, (statement){.kind = STATEMENT_BAND, .look = LOOK_TROUBLE, .band = like},
                    b->limits.band_columns);
    }
    b->outage = o;
}

/* ---- silences and loops ---- */

/* Adds the gap between the latest row that has a statement and this moment, if it is at least
 * `least_us` long.  A moment's own silence would not do: a message stands where it arrives, so
 * a moment that only sends has no statement, and must not divide a gap. */
static void begin_row(builder *b, const moment *m, uint64_t least_us)
{
    b->follows_gap = !b->s->hides_time && m->at_us >= b->drawn_us + least_us;
    if (!b->follows_gap)
        return;
    const uint64_t us = m->at_us - b->drawn_us;
    sim_text_put(&b->text, diagram_silence(b->s, us));
    builder_add(b, (statement){.kind = STATEMENT_SILENCE, .us = us, .wide = b->unserved != 0},
                NOTE_COLUMNS);
}

/* `row` has its n moments.  If they have added no statement to the `before` that were there,
 * their gap is taken back, and the next row measures it anew. */
static void end_row(builder *b, moment *const *row, size_t n, size_t before)
{
    const bool has_only_gap = b->out->n == before + b->follows_gap;
    /* A loop can go around earlier statements, so their number says nothing about a fold. */
    if (has_only_gap && row[0]->kind != MOMENT_FOLD) {
        b->out->n = before;
        return;
    }
    for (size_t i = 0; i < n; i++)
        b->drawn_us = sim_max(b->drawn_us, moment_end_us(row[i]));
}

static bool is_same(const statement *a, const statement *b)
{
    return a->kind == b->kind && a->from == b->from && a->to == b->to &&
           strcmp(a->text, b->text) == 0;
}

/* Whether the statements before `round` end with the same ones as from there on. *first and
 * *end are then their positions. */
static bool find_example(const statements *all, size_t round, size_t *first, size_t *end)
{
    const size_t n = all->n - round;
    *end = round;
    while (*end && (all->at[*end - 1].kind == STATEMENT_SILENCE ||
                    all->at[*end - 1].band == MOMENT_PASSED))
        --*end;
    if (*end < n)
        return false;
    *first = *end - n;
    for (size_t i = 0; i < n; i++)
        if (!is_same(&all->at[*first + i], &all->at[round + i]) ||
            all->at[*first + i].frame != all->at[round].frame)
            return false;
    return true;
}

/* Stops when it has too many statements.  Only a long silence is worth a row in a loop, but its
 * arrows say how long they took. */
static void add_round(builder *b, moment *fold)
{
    statements *out = b->out;
    const size_t first = out->n;
    moment_list round = diagram_round(b->s, fold);
    const uint64_t outside_us = b->drawn_us;
    for (size_t i = 0; i < round.n && out->n - first <= ROUND_MAX;) {
        const size_t before = out->n;
        if (before == first) /* a round does not begin with a gap */
            b->drawn_us = round.at[i]->at_us;
        begin_row(b, round.at[i], LONG_GAP_US);
        const size_t end = builder_add_row(b, &round, i);
        end_row(b, round.at + i, end - i, before);
        i = end;
    }
    b->drawn_us = outside_us;
    free(round.at);
}

/* Puts the statements from `first` to `end` into a loop, whose label the builder has collected.
 */
static void enclose_in_loop(builder *b, size_t first, size_t end, bool pale)
{
    statements *out = b->out;
    /* The loop takes the place of its first statement, and no page may begin inside it. */
    builder_add(b,
                (statement){.kind = STATEMENT_LOOP,
                            .pale = pale,
                            .logs_before = out->at[first].logs_before,
                            .seq = out->at[first].seq},
                b->limits.band_columns);
    out->at[out->n - 1].lifelines = out->at[first].lifelines;
    for (size_t i = first; i < end; i++)
        out->at[i].logs_before = NULL;
    statements_move_last(out, first);
    builder_add(b, (statement){.kind = STATEMENT_LOOP_END}, 1);
    statements_move_last(out, end + 1); /* the loop's beginning has moved the rest on by one */
    out->has_loops = true;
}

/* A fold becomes a loop that holds the first of its rounds, or a band if it has no short round
 * to show. If the round before says the same, the loop goes around that one, so that it is
 * drawn once:
 *
 *     A B  loop(A B)    becomes    loop "n1: once, then …" (A B)
 *
 * Returns whether it has gone back to earlier statements in this way. */
static bool add_fold(builder *b, moment *fold)
{
    statements *out = b->out;
    const size_t round = out->n;
    if (fold->fold.has_typical_round)
        add_round(b, fold);
    if (out->n == round || out->n - round > ROUND_MAX) {
        out->n = round;
        builder_add_band(b, fold);
        return false;
    }
    size_t first, end;
    bool pale = moment_is_pale(b->s, fold);
    const char *lead = fold->fold.lead;
    sim_text_put(&b->text, lead);
    const bool has_example = find_example(out, round, &first, &end);
    if (has_example) { /* the new round is taken back, with the silence before it */
        out->n = out->at[round - 1].kind == STATEMENT_SILENCE ? round - 1 : round;
        for (size_t i = first; i < end; i++)
            pale &= out->at[i].pale;
        sim_text_put(&b->text, "once, then ");
    } else {
        first = round;
        end = out->n;
    }
    sim_text_put(&b->text, fold->text->text + strlen(lead));
    /* Two cycles can run at the same time, but their loops cannot stand side by side. */
    sim_text_put(&b->text, fold->at_us < b->folded_us ? " (meanwhile)" : "");
    enclose_in_loop(b, first, end, pale);
    return has_example;
}

/* ---- a section ---- */

/* Whether links hold or lose messages after this event. */
static bool is_disturbed(const excerpt *s, uint64_t seq)
{
    static const trace_fault_kind kinds[] = {TRACE_FAULT_LINK_HELD, TRACE_FAULT_TYPE_HELD,
                                             TRACE_FAULT_LOSSY};
    const sim_set nodes = sim_first_nodes(s->t->header.nodes_n);
    trace_model_seek(s->cycles_model, seq);
    for (sim_id from = 0; (from = sim_next(nodes, from));)
        for (sim_id to = 0; (to = sim_next(nodes & ~sim_one(from), to));)
            for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
                if (trace_model_fault(s->cycles_model, kinds[i], from, to))
                    return true;
    return false;
}

/* Brings the nodes up to event `seq`.  A band may hide who has won an election or has crashed,
 * so a note says that before the lifeline changes. */
static void catch_up(builder *b, uint64_t seq, size_t *cursor)
{
    const lifelines before = builder_lifelines(b);
    excerpt_catch_up(b->s, b->now, seq, cursor);
    const lifelines now = builder_lifelines(b);
    const sim_set changed = (before.leaders ^ now.leaders) | (before.paused ^ now.paused) |
                            (before.down ^ now.down);
    for (sim_id line = 0; (line = sim_next(changed, line));) {
        sim_text_format(&b->text, "by now, %s", statements_role(b->s, &b->now[line - 1]));
        builder_add(b, (statement){.kind = STATEMENT_NOTE, .to = line - 1, .band = MOMENT_FOLD},
                    NOTE_COLUMNS);
        /* Before this note, only the lifelines to its left have changed, by their own notes. */
        const sim_set told = sim_first_nodes(line - 1U);
        lifelines *shown = &b->out->at[b->out->n - 1].lifelines;
        shown->leaders = (now.leaders & told) | (before.leaders & ~told);
        shown->paused = (now.paused & told) | (before.paused & ~told);
        shown->down = (now.down & told) | (before.down & ~told);
    }
}

static bool changes_links(const moment *m)
{
    return m->kind == MOMENT_LINKS || m->fold.has_links;
}

/* Says which links are cut at the start of the section, where no frame would say it. */
static void add_initial_cuts(builder *b, const moment *first)
{
    excerpt *s = b->s;
    const char *words = trace_still_cut_words(&s->arena, s->t, s->cuts);
    if (builder_is_unwrapped(b)) { /* the text has no frames */
        sim_text_put(&b->text, words);
        builder_add(b, (statement){.kind = STATEMENT_LINKS, .band = MOMENT_SETTING}, 1);
    } else if (changes_links(first)) { /* their frame would be empty */
        builder_add_remark(b, words, /*is_footnote=*/false);
    }
}

/* Takes in the cuts and other faults of links after the row of `m`, which ends before `end`. */
static void follow_links(builder *b, const moment *m, size_t end)
{
    const excerpt *s = b->s;
    if (changes_links(m))
        b->frame = builder_frame_of(b, m->cuts);
    b->cuts = m->cuts;
    if (s->has_fault_frames && (m->kind == MOMENT_SETTING || changes_links(m))) {
        const uint64_t before_next = end < s->moments.n ? s->moments.at[end]->seq - 1 : s->last;
        b->is_disturbed = is_disturbed(s, sim_max(before_next, m->seq));
    }
}

/* Remembers how far a fold reaches, and whether the row, whose statements begin at `start`,
 * divides later arrows from their sending. */
static void follow_folds_and_faults(builder *b, const moment *m, size_t start)
{
    if (m->fold.all)
        b->folded_us = sim_max(b->folded_us, m->fold.all_last->at_us);
    b->folded_us = sim_max(b->folded_us, m->fold.until_us);
    bool divides = false;
    for (size_t i = start; i < b->out->n; i++)
        divides |= b->out->at[i].fault || m->kind == MOMENT_FOLD;
    /* A heuristic: the fold includes the first event of its last moment, and the event after
     * that, which may send an answer. */
    if (divides)
        b->divided = m->fold.all ? m->fold.all_last->seq + 2 : m->seq;
}

/* Adds the row that begins with moment `first`, and returns the position after it. */
static size_t add_step(builder *b, size_t first)
{
    excerpt *s = b->s;
    moment *m = s->moments.at[first];
    const node_state *logs = b->limits.page_px ? builder_copy_logs(b) : NULL;
    const size_t start = b->out->n;
    if (changes_links(m)) /* it stands between two frames */
        b->frame = NULL;
    if (first == 0 && s->cuts)
        add_initial_cuts(b, m);

    const size_t before_gap = b->out->n;
    size_t end = first + 1;
    bool has_gone_back = false;
    begin_row(b, m, SILENCE_US);
    add_unnamed_outage(b, m->outage);
    if (m->kind == MOMENT_FOLD)
        has_gone_back = add_fold(b, m);
    else
        end = builder_add_row(b, &s->moments, first);
    add_outages(b, s->moments.at[end - 1]->unserved);
    end_row(b, s->moments.at + first, end - first, before_gap);

    if (!has_gone_back && start < b->out->n) { /* a page may begin with this row */
        b->out->at[start].logs_before = logs;
        b->out->at[start].seq = m->seq;
    }
    follow_links(b, m, end);
    follow_folds_and_faults(b, m, start);
    return end;
}

static void add_section(builder *b)
{
    excerpt *s = b->s;
    b->cuts = s->cuts;
    b->drawn_us = s->t->events[s->first - 1].at_us;
    add_logs(b, s->start);
    if (s->names_at_start)
        builder_add_remark(b, s->names_at_start, /*is_footnote=*/false);
    add_outages(b, s->unserved_at_start);
    b->frame = builder_frame_of(b, s->cuts);
    b->is_disturbed = s->has_fault_frames && is_disturbed(s, s->first - 1);
    size_t changes = 0;
    for (size_t i = 0; i < s->moments.n;) {
        catch_up(b, s->moments.at[i]->seq, &changes);
        i = add_step(b, i);
    }
    catch_up(b, s->last + 1, &changes);
    b->frame = NULL;
    add_outages(b, 0);
    add_logs(b, s->end);
    const char *variants = variants_words(s, b->now);
    if (variants)
        builder_add_remark(b, variants, /*is_footnote=*/true);
    const char *columns = columns_words(s);
    if (columns)
        builder_add_remark(b, columns, /*is_footnote=*/true);
}

void statements_make(excerpt *s, statement_limits limits, statements *out)
{
    *out = (statements){.at = out->at, .capacity = out->capacity};
    builder *b = sim_alloc(sizeof *b);
    *b = (builder){.s = s, .limits = limits, .out = out, .stated_ms = UINT64_MAX};
    if (s->options.summary)
        builder_add_summary(b);
    else
        add_section(b);
    statements_join_notes(out, !s->has_rows_of_text);
    if (!builder_is_unwrapped(b))
        for (statement *x = out->at; x < out->at + out->n; x++)
            if (x->is_deed && x->wide) /* in Mermaid, it does not grow with its text */
                x->text = statements_wrapped(&s->arena, x->text,
                                             (size_t)(LANE_COLUMNS * (x->to - x->from)) + 8);
    if (s->has_rows_of_text)
        statements_join_arrows(out);
    if (limits.page_px)
        builder_add_pages(b);
    builder_add_count(b, s->last + 1);
    sim_text_free(&b->text);
    free(b);
}

const char *statement_outage_words(const statement *x)
{
    if (x->kind == STATEMENT_BAR)
        return "outage, it is not served";
    const statement *after = x;
    while (after->kind == STATEMENT_BAR_END)
        after++;
    const bool is_told =
        x[-1].kind == STATEMENT_NOTE && sim_has(x[-1].columns, (sim_id)(x->to + 1));
    return after->kind == STATEMENT_LOGS || is_told ? NULL : "the outage ends";
}

bool statement_has_entries(const excerpt *s, const statement *logs)
{
    if (logs->hides_logs)
        return false;
    for (int32_t i = 0; i < s->columns_n; i++)
        if (logs->logs[i].log || logs->logs[i].snapshot.index ||
            logs->logs[i].differs & DIFFERENT_LOGS)
            return true;
    return false;
}
