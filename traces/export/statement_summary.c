/* statement_summary.c - the rows of a summary (picture/summary.h) as statements. */
#include "traces/export/statement_builder.h"

#include "traces/picture/summary.h"

#include <stdlib.h>

/* The outermost column of these nodes on this side of a column, or that column itself. */
static int32_t farthest(const excerpt *s, int32_t column, int32_t side, sim_set nodes)
{
    int32_t found = column;
    for (int32_t i = column + side; i >= 0 && i < s->columns_n; i += side)
        found = s->columns[i].nodes & nodes ? i : found;
    return found;
}

/* An arrow cannot have several heads.  One to the farthest peer carries the sentence, which
 * names them all, and a second one shows those on the other side.  False: no peer is shown. */
static bool add_summary_arrows(builder *b, const summary_row *row)
{
    const int32_t hub = b->s->column_of[row->arrows.hub];
    if (hub < 0)
        return false;
    int32_t ends[2] = {farthest(b->s, hub, 1, row->arrows.peers),
                       farthest(b->s, hub, -1, row->arrows.peers)};
    const int longer = hub - ends[1] > ends[0] - hub;
    for (int i = 0; i < 2 && ends[longer ^ i] != hub; i++) {
        const int32_t end = ends[longer ^ i];
        sim_set beyond = 0;
        *(row->arrows.lost     ? &b->out->has_losses
          : row->arrows.inward ? &b->out->has_votes
                               : &b->out->has_copies) = true;
        for (int32_t k = length_min(hub, end); k <= length_max(hub, end); k++)
            beyond |= b->s->columns[k].nodes & row->arrows.peers;
        if (i) {
            sim_text_put(&b->text, row->arrows.inward ? "from " : "to ");
            sim_text_put(&b->text, trace_servers_words(&b->s->arena, b->s->t, beyond));
        }
        builder_add(b,
                    (statement){.kind = STATEMENT_ARROW,
                                .look = row->look == LOOK_LEADER  ? LOOK_VOTE
                                        : row->look == LOOK_PLAIN ? LOOK_IGNORED
                                                                  : row->look,
                                .from = row->arrows.inward ? end : hub,
                                .to = row->arrows.inward ? hub : end,
                                .reply = row->look != LOOK_APPEND && row->look != LOOK_SNAPSHOT,
                                .lost = row->arrows.lost},
                    (size_t)length_min(LANE_COLUMNS * abs(end - hub) + 8,
                                       (int32_t)b->limits.band_columns));
    }
    return ends[longer] != hub;
}

static void add_summary_note(builder *b, const summary_row *row)
{
    const sim_set nodes = row->sign.kind ? row->sign.nodes : row->nodes;
    const int32_t from = farthest(b->s, b->s->columns_n, -1, nodes);
    const int32_t to = farthest(b->s, -1, 1, nodes);
    statement x = {
        .kind = STATEMENT_NOTE, .look = row->look, .from = from, .to = to, .wide = from < to};
    x.role = look_is_box(row->look) && !x.wide;
    if (row->kind != ROW_EPISODE || to < 0) {
        x.kind = row->kind == ROW_HEADING ? STATEMENT_HEADING
                 : row->kind == ROW_LINKS ? STATEMENT_LINKS
                                          : STATEMENT_BAND;
        x.band = row->kind == ROW_FAILURE   ? MOMENT_FAILURE
                 : row->look == LOOK_SCRIPT ? MOMENT_NOTE
                                            : MOMENT_SETTING;
    }
    const size_t columns = (size_t)(x.wide ? LANE_COLUMNS * (to - from) + 6 : NOTE_COLUMNS + 2);
    builder_add(b, x,
                x.kind == STATEMENT_NOTE && columns < b->limits.band_columns
                    ? columns
                    : b->limits.band_columns);
}

/* NULL: all bars end. */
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
                                          : summary_sentence(b->s, row));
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
        b->frame = row->kind == ROW_LINKS ? NULL : b->frame;
        if (row->kind == ROW_LOGS)
            builder_add(b, (statement){.kind = STATEMENT_LOGS, .logs = row->after}, 1);
        else
            put_summary_row(b, m);
        if (row->kind == ROW_FAILURE && i + 1 < s->moments.n &&
            s->moments.at[i + 1]->summary->kind == ROW_FAILURE)
            continue; /* they share a note */
        if (row->kind != ROW_LOGS && !add_summary_arrows(b, row))
            add_summary_note(b, row);
        b->out->at[start].logs_before = no_logs;
        b->frame = row->kind == ROW_LINKS ? builder_frame_of(b, m->cuts) : b->frame;
        b->cuts = m->cuts;
        add_leaders(b, row->after);
    }
    b->frame = NULL;
    add_leaders(b, NULL);
}
