/* statement_pages.c - breaks the statements of a long diagram into pages for PlantUML. */
#include "traces/export/statement_builder.h"

#include "traces/picture/hidden.h"

/* At least what both old and current versions of PlantUML need, in pixels. */
static int32_t height_of(const statements *all, size_t first, size_t end)
{
    int32_t sum = 0, row = 0;
    for (size_t i = first; i < end; i++) {
        const statement *x = &all->at[i];
        int32_t height = statement_is_bar(x)                              ? 20
                         : x->kind == STATEMENT_ARROW && x->from != x->to ? 31
                         : x->kind == STATEMENT_NOTE                      ? 40
                                                                          : 48;
        for (const char *at = x->text; (at = strchr(at, '\n')); at++)
            height += 17;
        height += x->time && x->kind == STATEMENT_NOTE ? 17 : 0;
        height += x->frame && (!i || x[-1].frame != x->frame) ? 68 : 0;
        sum += x->beside ? length_max(height - row, 0) : height;
        row = x->beside ? length_max(row, height) : height;
    }
    return sum;
}

/* The first statement of the next page. A page ends before a silence if that leaves it at least
 * half full, else before a row. */
static size_t end_of_page(const statements *all, size_t first, int32_t page_px)
{
    size_t row = 0, silence = 0, measured = first;
    int32_t height = 0;
    for (size_t i = first + 1; i <= all->n; i++) {
        if (i < all->n && !all->at[i].logs_before)
            continue;
        height += height_of(all, measured, i);
        measured = i;
        if (height > page_px && row)
            return silence ? silence : row;
        row = i;
        silence = i < all->n && all->at[i].kind == STATEMENT_SILENCE && height > page_px / 2
                      ? i
                      : silence;
    }
    return all->n;
}

bool builder_add_count(builder *b, uint64_t end)
{
    const char *count = hidden_words(b->s, b->counted_until, end, b->limits.band_columns);
    b->counted_until = end > b->counted_until ? end : b->counted_until;
    if (count)
        builder_add_remark(b, count, true);
    return count != NULL;
}

void builder_add_pages(builder *b)
{
    statements *out = b->out;
    for (size_t at = 0; (at = end_of_page(out, at, b->limits.page_px)) < out->n; at += 2) {
        const node_state *logs = out->at[at].logs_before;
        if (builder_add_count(b, out->at[at].seq))
            statements_move_last(out, at++);
        builder_add(b, (statement){.kind = STATEMENT_PAGE}, 1);
        statements_move_last(out, at);
        builder_add(
            b,
            (statement){.kind = STATEMENT_LOGS, .logs = logs, .hides_logs = b->s->hides_logs},
            1);
        statements_move_last(out, at + 1);
        out->has_pages = true;
    }
}
