/* statement_builder.c - collects the text of a diagram's next statement (statements.h), and
 * adds that statement to the list.
 *
 * A caller puts words into b->text, and then calls builder_add().  That breaks them into lines,
 * and records what is true before the statement: who leads, who is down, and what is cut. */
#include "traces/export/statement_builder.h"

#include "sim/base/memory.h"
#include "traces/export/mermaid.h"

#include <assert.h>

/* ---- text ---- */

const char *statements_wrapped(sim_arena *a, const char *text, size_t columns)
{
    enum { SIGN_COLUMNS = 2 }; /* a sign such as "① " does not get a line of its own */
    const size_t len = strlen(text);
    char *const out = sim_arena_take(a, len + (len / columns) + 2);
    char *end = out;
    size_t used = 0;          /* cells in the present line */
    char *blank = NULL;       /* its last one at which it may be broken */
    size_t used_to_blank = 0; /* up to and including that */
    for (const char *const stop = text + len; text < stop;) {
        const size_t bytes = sim_text_step(text, (size_t)(stop - text));
        const size_t cells = sim_text_cells(text, bytes);
        if (*text == '\n') {
            used = 0;
            blank = NULL;
        } else if (cells) {
            if (used >= columns && blank) {
                *blank = '\n';
                blank = NULL;
                used -= used_to_blank;
            } else if (used >= 2 * columns) {
                *end++ = '\n';
                used = 0;
            }
            used += cells;
            if (*text == ' ' && used > SIGN_COLUMNS) {
                blank = end;
                used_to_blank = used;
            }
        }
        memcpy(end, text, bytes);
        end += bytes;
        text += bytes;
    }
    return out;
}

const char *builder_filtered(excerpt *s, const char *text)
{
    if (!s->filter)
        return text;
    sim_text out = {0};
    s->filter->put(s->filter->self, text, &out);
    return sim_arena_keep(&s->arena, &out);
}

static int last_letter(const builder *b)
{
    return b->text.len ? b->text.at[b->text.len - 1] : '\0';
}

void builder_begin_line(builder *b)
{
    const int last = last_letter(b);
    if (!last)
        return;
    if (builder_is_unwrapped(b))
        sim_text_put(&b->text, last == ':' || last == ',' ? " " : ", ");
    else
        sim_text_char(&b->text, '\n');
}

typedef enum joint { JOINT_BLANK, JOINT_COMMA, JOINT_NEW_LINE } joint;

/* What stands before piece i, which is not the first.  `fits`: in the present line. */
static joint joint_before(const builder *b, const pieces *p, uint32_t i, bool named, bool fits)
{
    if (last_letter(b) == ',') /* the pieces have divided themselves */
        return JOINT_NEW_LINE;
    if ((i == 1 && named) || last_letter(b) == ':') /* "leader T2" */
        return JOINT_BLANK;
    if (p->at[0].look == LOOK_PLAIN) /* the pieces are one sentence */
        return JOINT_BLANK;
    return fits ? JOINT_COMMA : JOINT_NEW_LINE;
}

void builder_put_pieces(builder *b, const pieces *p, bool named, size_t columns)
{
    size_t used = 0; /* by these pieces in the line; a blank counts like a comma */
    for (uint32_t i = 0; i < p->n; i++) {
        const char *text = p->at[i].text;
        size_t len = strlen(text);
        while (len && text[len - 1] == ' ')
            len--;
        const size_t width = sim_text_cells(text, len);
        if (i > 0) {
            used += strlen(", ");
            const joint between =
                joint_before(b, p, i, named, /*fits=*/used + width <= columns);
            if (between == JOINT_NEW_LINE)
                used = 0;
            if (len && between == JOINT_NEW_LINE)
                builder_begin_line(b);
            else if (len)
                sim_text_put(&b->text, between == JOINT_BLANK ? " " : ", ");
        }
        sim_text_add(&b->text, text, len);
        used += width;
    }
}

static int32_t count_lines(builder *b, const char *text)
{
    int32_t lines = 1;
    for (text = statements_wrapped(&b->s->arena, text, b->limits.band_columns); *text; text++)
        lines += *text == '\n';
    return lines;
}

/* words_sentences() chooses by pixels, as for the SVG, but these formats count letters.  So
 * this begins with too many pixels for a line, and takes some away until the letters fit. */
const char *builder_few_lines(builder *b, const paragraph *p)
{
    enum { FONT_PX = 10, WIDE_LETTER = 7 * PX, LETTER = 6 * PX };
    sim_arena *a = &b->s->arena;
    const char *text;
    int32_t room = (int32_t)b->limits.band_columns * WIDE_LETTER;
    do {
        text = words_cut(a, words_sentences(a, p->text, p->lines_max, room, FONT_PX),
                         room * p->lines_max, FONT_PX, /*strong=*/false);
        room -= LETTER;
    } while (count_lines(b, text) > p->lines_max && room > 0);
    return text;
}

/* ---- statements ---- */

/* A client that stands at no node is on no side of a partition. */
static sim_set side_of(const builder *b, int32_t column)
{
    if (!b->cuts)
        return 0;
    const sim_set nodes = b->s->columns[column].nodes | b->s->columns[column].beside;
    sim_set side = 0;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        side |= b->cuts[id].group;
    return side;
}

lifelines builder_lifelines(const builder *b)
{
    lifelines now = {0};
    for (int32_t i = 0; i < b->s->columns_n; i++) {
        const node_state *n = &b->now[i];
        const sim_set line = sim_one((sim_id)(i + 1));
        const sim_set side = side_of(b, i),
                      next = i + 1 < b->s->columns_n ? side_of(b, i + 1) : 0;
        if (side && next && !(side & next)) /* a partition runs to the right of it */
            now.walls |= line;
        if (column_is_client(b->s, i) || n->differs & DIFFERENT_ROLES)
            continue;
        now.leaders |= node_leads(n) ? line : 0;
        now.paused |= n->paused ? line : 0;
        now.down |= n->down ? line : 0;
    }
    return now;
}

void builder_add(builder *b, statement made, size_t columns)
{
    statements *out = b->out;
    if (builder_is_unwrapped(b))
        columns = STATEMENT_UNWRAPPED;
    made.lifelines = builder_lifelines(b);
    made.is_cut = b->cuts != NULL;
    made.is_disturbed = b->is_disturbed;
    if (!made.columns && (made.kind == STATEMENT_ARROW || made.kind == STATEMENT_NOTE))
        made.columns = sim_one((sim_id)(made.to + 1));
    made.text = statements_wrapped(&b->s->arena,
                                   builder_filtered(b->s, trace_or_empty(b->text.at)), columns);
    made.frame = b->frame;
    sim_text_clear(&b->text);
    out->has_pale |= made.pale;
    SIM_LIST_ADD(out, made);
}

void statements_move_last(statements *all, size_t place)
{
    assert(place < all->n);
    const statement last = all->at[all->n - 1];
    memmove(all->at + place + 1, all->at + place, (all->n - 1 - place) * sizeof last);
    all->at[place] = last;
}

void builder_add_remark(builder *b, const char *text, bool is_footnote)
{
    sim_text_put(&b->text, text);
    builder_add(b,
                (statement){.kind = STATEMENT_BAND,
                            .look = LOOK_SCRIPT,
                            .band = MOMENT_SETTING,
                            .is_footnote = is_footnote},
                b->limits.band_columns);
}

const node_state *builder_copy_logs(builder *b)
{
    const size_t bytes = (size_t)b->s->columns_n * sizeof *b->now;
    return memcpy(sim_arena_take(&b->s->arena, bytes), b->now, bytes);
}

const char *builder_frame_of(builder *b, const server_cuts *cuts)
{
    return cuts ? statements_wrapped(&b->s->arena,
                                     trace_cut_sides_words(&b->s->arena, b->s->t, cuts),
                                     b->limits.band_columns)
                : NULL;
}
