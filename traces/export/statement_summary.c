/* statement_summary.c - the rows of a summary (picture/summary.h) as statements for PlantUML
 * and Mermaid.  A row's sentence becomes a note, or the label of an arrow between one node, the
 * *hub*, and its peers.  A bar on a lifeline shows that its node leads. */
#include "traces/export/statement_builder.h"

#include "traces/picture/summary.h"

#include <assert.h>
#include <stdlib.h>

enum { LABEL_COLUMNS = 40 }; /* of a story's arrow between neighbors */

typedef struct column_span {
    int32_t first, last; /* first > last: it is empty */
} column_span;

/* The outermost columns that have any of these nodes. */
static column_span span_of(const excerpt *s, sim_set nodes)
{
    column_span span = {s->columns_n, -1};
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (s->columns[i].nodes & nodes) {
            span.first = length_min(span.first, i);
            span.last = i;
        }
    }
    assert(span.first >= 0);
    return span;
}

/* An arrow between the hub's column and `end`, with the text that the builder has collected. */
static void add_arrow(builder *b, const summary_row *row, int32_t hub, int32_t end)
{
    const int32_t gaps = length_max(abs(end - hub), 1);
    const size_t usual =
        (size_t)length_min(LANE_COLUMNS * gaps + 8, (int32_t)b->limits.band_columns);
    const size_t columns = usual + (b->s->options.story ? 8 : 0); /* a message's type is long */
    if (row->arrows.lost)
        b->out->has_losses = true;
    else if (b->s->options.story ? row->arrows.dashed : row->arrows.inward)
        b->out->has_votes = true;
    else
        b->out->has_copies = true;
    builder_add(b,
                (statement){.kind = STATEMENT_ARROW,
                            .look = summary_arrow_look(row),
                            .from = row->arrows.inward ? end : hub,
                            .to = row->arrows.inward ? hub : end,
                            .reply = row->arrows.dashed,
                            .lost = row->arrows.lost},
                columns);
}

/* "to n1 n2", for the peers from the hub's column to `end`. */
static void put_peers(builder *b, const summary_row *row, int32_t hub, int32_t end)
{
    assert(hub >= 0 && end >= 0);
    sim_set peers = 0;
    for (int32_t i = length_min(hub, end); i <= length_max(hub, end); i++)
        peers |= b->s->columns[i].nodes & row->arrows.peers;
    sim_text_put(&b->text, row->arrows.inward ? "from " : "to ");
    sim_text_put(&b->text, trace_servers_words(&b->s->arena, b->s->t, peers));
}

/* Whether the arrows of a row's messages show their ends, which its label then need not name.
 */
static bool shows_ends(const excerpt *s, const summary_row *row)
{
    const sim_set ends = row->arrows.peers | sim_one(row->arrows.hub);
    for (sim_id id = 0; (id = sim_next(ends, id));)
        if (s->column_of[id] < 0 || s->columns[s->column_of[id]].n > 1)
            return false;
    return true;
}

/* What comes of a message begins a new line, in the place of the dot.  So does a remark on the
 * message that would be broken otherwise. */
static const char *label_of(excerpt *s, const summary_row *row)
{
    const uint32_t ends = row->arrows.ends_piece;
    const uint32_t dot = row->arrows.dot_piece;
    sim_text text = {0};
    size_t used = 0; /* of the line */
    for (uint32_t i = 0; i < row->words.n; i++) {
        const piece *p = &row->words.at[i];
        if (i && (i == dot || (i == ends && shows_ends(s, row))))
            continue;
        const size_t columns = 1 + sim_text_cells(p->text, strlen(p->text));
        const bool is_remark = ends && i > ends + 1 && p->look == LOOK_DIM && (!dot || i < dot);
        const bool breaks =
            (dot && i == dot + 1) || (is_remark && used + columns > LABEL_COLUMNS);
        if (i)
            sim_text_char(&text, breaks ? '\n' : ' ');
        sim_text_put(&text, p->text);
        used = breaks ? columns : used + columns;
    }
    return sim_arena_keep(&s->arena, &text);
}

/* In a story, each peer has an arrow, which names its message.  The first takes the collected
 * time and sentence instead, but a result belongs to the last. */
static bool add_message_arrows(builder *b, const summary_row *row, int32_t hub)
{
    const column_span peers = span_of(b->s, row->arrows.peers & ~b->s->columns[hub].nodes);
    const int32_t named = row->arrows.ends_in_result ? peers.last : peers.first;
    const char *sentence = label_of(b->s, row);
    for (int32_t i = peers.first; i <= peers.last; i++) {
        if (i == hub || !(b->s->columns[i].nodes & row->arrows.peers))
            continue;
        if (i == peers.first)
            b->text.len -= strlen(sentence); /* the time stays */
        const bool is_vote = row->arrows.ends_in_result && row->arrows.inward;
        if (i == named && is_vote)
            sim_text_format(&b->text, "%s\n", row->arrows.label);
        sim_text_put(&b->text, i == named ? sentence : row->arrows.label);
        add_arrow(b, row, hub, i);
    }
    return peers.first <= peers.last;
}

/* An arrow cannot have several heads.  One to the farthest peer takes the collected sentence,
 * and a second one shows the peers on the other side.  Returns false, and leaves the sentence,
 * if the hub has no column, or no peer is in another column. */
static bool add_summary_arrows(builder *b, const summary_row *row)
{
    const int32_t hub = b->s->column_of[row->arrows.hub];
    const column_span peers = span_of(b->s, row->arrows.peers);
    const bool is_lost_answer = !row->arrows.hub && row->arrows.lost && row->arrows.dashed;
    if (is_lost_answer && b->s->options.story && peers.first == peers.last) {
        add_arrow(b, row, peers.first, peers.first); /* its client has no lifeline */
        return true;
    }
    if (hub < 0)
        return false;
    if (b->s->options.story)
        return add_message_arrows(b, row, hub);
    const int32_t left = length_min(peers.first, hub);
    const int32_t right = length_max(peers.last, hub);
    if (left == right)
        return false;
    const bool is_left_farther = hub - left > right - hub;
    add_arrow(b, row, hub, is_left_farther ? left : right);
    const int32_t nearer = is_left_farther ? right : left;
    if (nearer != hub) {
        put_peers(b, row, hub, nearer);
        add_arrow(b, row, hub, nearer);
    }
    return true;
}

/* For a row that goes across all lifelines. */
static statement_kind kind_across(const summary_row *row)
{
    if (row->kind == ROW_HEADING)
        return STATEMENT_HEADING;
    return row->kind == ROW_LINKS ? STATEMENT_LINKS : STATEMENT_BAND;
}

/* The kind of band that such a row is most like. */
static moment_kind band_like(const summary_row *row)
{
    if (row->kind == ROW_FAILURE)
        return MOMENT_FAILURE;
    if (row->look == LOOK_PASSED && row->kind == ROW_EPISODE)
        return MOMENT_PASSED;
    return row->look == LOOK_SCRIPT ? MOMENT_NOTE : MOMENT_SETTING;
}

/* An episode stands over its nodes, if any is shown, and every other row across the diagram. */
static void add_summary_note(builder *b, const summary_row *row)
{
    const column_span span = span_of(b->s, row->sign.kind ? row->sign.nodes : row->nodes);
    statement note = {.kind = STATEMENT_NOTE,
                      .look = row->look,
                      .from = span.first,
                      .to = span.last,
                      .wide = span.first < span.last};
    note.role = look_is_box(row->look) && !note.wide;
    note.fault =
        b->s->options.story && row->look == LOOK_TROUBLE; /* it stays in a long report */
    if (row->kind != ROW_EPISODE || span.first > span.last) {
        note.kind = kind_across(row);
        note.band = band_like(row);
        builder_add(b, note, b->limits.band_columns);
        return;
    }
    const int32_t columns =
        note.wide ? LANE_COLUMNS * (span.last - span.first) + 6 : NOTE_COLUMNS + 2;
    builder_add(b, note, (size_t)length_min(columns, (int32_t)b->limits.band_columns));
}

/* Moves on to these states, and begins or ends the bars of leaders.  NULL: all bars end. */
static void add_leaders(builder *b, const node_state *after)
{
    for (int32_t i = 0; i < b->s->columns_n; i++) {
        const bool leads = after && node_leads(&after[i]);
        b->out->has_leaders |= leads;
        if (leads != node_leads(&b->now[i]))
            builder_add(
                b, (statement){.kind = leads ? STATEMENT_BAR : STATEMENT_BAR_END, .to = i}, 1);
        b->now[i] = after ? after[i] : (node_state){0};
    }
}

/* As in the margin of the SVG, a time is not repeated. */
static void put_time(builder *b, const moment *m)
{
    const char *time = diagram_time(b->s, m->head.first);
    if (m->at_us / 1000 == b->stated_ms || !time)
        return;
    b->stated_ms = m->at_us / 1000;
    sim_text_format(&b->text, "%s · ", time);
}

static void put_summary_row(builder *b, const moment *m)
{
    const summary_row *row = m->summary;
    const paragraph harm = {.text = row->words.at[1].text, .lines_max = row->lines_max};
    builder_begin_line(b);
    if (row->kind != ROW_HEADING)
        put_time(b, m);
    sim_text_put(&b->text, row->lines_max ? words_join(&b->s->arena, row->words.at[0].text,
                                                       "\n", builder_few_lines(b, &harm), NULL)
                                          : label_of(b->s, row));
}

void builder_add_summary(builder *b)
{
    excerpt *s = b->s;
    const node_state *no_logs =
        builder_copy_logs(b); /* a page begins without them, as in the SVG */
    builder_add(b, (statement){.kind = STATEMENT_LOGS, .logs = no_logs}, 1);
    add_leaders(b, s->summary_start);
    b->cuts = s->cuts;
    b->frame = builder_frame_of(b, s->cuts);
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        const summary_row *row = m->summary;
        const size_t start = b->out->n;
        if (row->kind == ROW_LINKS) /* it stands between two frames */
            b->frame = NULL;
        if (row->kind == ROW_LOGS)
            builder_add(b, (statement){.kind = STATEMENT_LOGS, .logs = row->after}, 1);
        else
            put_summary_row(b, m);
        if (row->kind == ROW_FAILURE && i + 1 < s->moments.n &&
            s->moments.at[i + 1]->summary->kind == ROW_FAILURE)
            continue; /* they share a note */
        if (row->kind != ROW_LOGS) {
            const bool has_arrows = add_summary_arrows(b, row);
            if (!has_arrows)
                add_summary_note(b, row);
        }
        b->out->at[start].logs_before = no_logs; /* a page may begin here */
        if (row->kind == ROW_LINKS)
            b->frame = builder_frame_of(b, m->cuts);
        b->cuts = m->cuts;
        add_leaders(b, row->after);
    }
    b->frame = NULL;
    add_leaders(b, NULL);
}
