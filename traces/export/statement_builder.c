/* statement_builder.c - see statement_builder.h. */
#include "traces/export/statement_builder.h"

#include "sim/base/memory.h"
#include "traces/export/mermaid.h"

#include <assert.h>

/* ---- text ---- */

const char *statements_wrapped(sim_arena *a, const char *text, size_t columns)
{
    const size_t len = strlen(text);
    char *out = sim_arena_take(a, len + (len / columns) + 2), *at = out, *blank = NULL;
    size_t used = 0, at_blank = 0;
    for (; *text; text++) {
        const bool begins_letter = ((unsigned char)*text & 0xC0) != 0x80;
        if (begins_letter && used >= columns && blank && *text != '\n') {
            *blank = '\n';
            blank = NULL;
            used -= at_blank;
        } else if (begins_letter && used >= 2 * columns && *text != '\n') {
            *at++ = '\n';
            used = 0;
        }
        used = *text == '\n' ? 0 : used + begins_letter;
        if (*text == '\n' || (*text == ' ' && used > 2)) {
            blank = used ? at : NULL;
            at_blank = used;
        }
        *at++ = *text;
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

void builder_begin_line(builder *b)
{
    const int last = b->text.len ? b->text.at[b->text.len - 1] : 0;
    if (last)
        sim_text_put(&b->text, !builder_is_unwrapped(b)     ? "\n"
                               : last == ':' || last == ',' ? " "
                                                            : ", ");
}

void builder_put_pieces(builder *b, const pieces *p, bool named, size_t columns)
{
    size_t used = 0;
    for (uint32_t i = 0; i < p->n; i++) {
        size_t len = strlen(p->at[i].text);
        while (len && p->at[i].text[len - 1] == ' ')
            len--;
        const size_t width = sim_text_columns(p->at[i].text, len);
        const int last = b->text.len ? b->text.at[b->text.len - 1] : 0;
        const bool has_comma = last == ',', continues = (i == 1 && named) || last == ':';
        const bool joins = !has_comma && (continues || p->at[0].look == LOOK_PLAIN),
                   fits = joins || (!has_comma && used + 2 + width <= columns);
        if (i && len && fits)
            sim_text_put(&b->text, joins ? " " : ", ");
        else if (i && len)
            builder_begin_line(b);
        sim_text_add(&b->text, p->at[i].text, len);
        used = (i && fits ? used + 2 : 0) + width;
    }
}

static int32_t count_lines(builder *b, const char *text)
{
    int32_t lines = 1;
    for (text = statements_wrapped(&b->s->arena, text, b->limits.band_columns); *text; text++)
        lines += *text == '\n';
    return lines;
}

const char *builder_few_lines(builder *b, const paragraph *p)
{
    sim_arena *a = &b->s->arena;
    const char *text;
    int32_t room = (int32_t)b->limits.band_columns * 7 * PX; /* more than a line can hold */
    do {
        text = words_cut(a, words_sentences(a, p->text, p->lines_max, room, 10),
                         room * p->lines_max, 10, false);
        room -= 6 * PX;
    } while (count_lines(b, text) > p->lines_max && room > 0);
    return text;
}

/* ---- statements ---- */

/* A client that stands at no node is on no side of a partition. */
static sim_set side_of(const builder *b, int32_t column)
{
    const sim_set nodes = b->s->columns[column].nodes | b->s->columns[column].beside;
    sim_set side = 0;
    for (sim_id id = 0; b->cuts && (id = sim_next(nodes, id));)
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
        now.walls |= side && next && !(side & next) ? line : 0;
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
    columns = builder_is_unwrapped(b) ? STATEMENT_UNWRAPPED : columns;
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
