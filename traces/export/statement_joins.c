/* statement_joins.c - statements that say the same, one after the other, become one.
 *
 *     n1 ->> n2 : AppendEntries                 n1 ->> n2 : AppendEntries
 *     note over n2 : appends 2@1       becomes  n1 ->> n3 : AppendEntries
 *     n1 ->> n3 : AppendEntries                 note over n2, n3 : appends 2@1
 *     note over n3 : appends 2@1 */
#include "traces/export/statements.h"

static bool say_the_same(const statement *a, const statement *b)
{
    return a->kind == b->kind && !(a->columns & b->columns) && a->pale == b->pale &&
           a->look == b->look && a->frame == b->frame && sim_equals(a->time, b->time) &&
           strcmp(a->text, b->text) == 0;
}

static bool look_alike(const lifelines *a, const lifelines *b)
{
    return a->leaders == b->leaders && a->paused == b->paused && a->down == b->down;
}

/* The earlier note that can wait for this one, or NULL.  It waits only for the arrows to the
 * new node, and only if its own nodes neither send these nor change their lifelines. */
static statement *note_to_join(statement *first, statement *end, const statement *note,
                               bool needs_neighbors)
{
    statement *x = end;
    sim_set senders = 0;
    for (; x > first && x[-1].kind == STATEMENT_ARROW && x[-1].columns == note->columns; x--)
        senders |= sim_one((sim_id)(x[-1].from + 1));
    if (x-- == first || !x->is_deed || !say_the_same(x, note) || senders & x->columns ||
        (senders && !look_alike(&x->lifelines, &note->lifelines)))
        return NULL;
    const sim_set beside = x->columns << 1 | x->columns >> 1;
    return !needs_neighbors || beside & note->columns ? x : NULL;
}

/* A page can begin where the earlier note could, but not between the two. */
static void join_note(statement *earlier, statement *end, statement note)
{
    const bool stays = earlier + 1 == end;
    const statement first = *earlier;
    note.columns |= first.columns;
    note.from = (int32_t)sim_next(note.columns, 0) - 1;
    note.to = length_max(note.to, first.to);
    note.wide = true;
    note.beside = false;
    note.lifelines = stays ? first.lifelines : note.lifelines;
    memmove(earlier, earlier + 1, (size_t)(end - earlier - 1) * sizeof *earlier);
    end[-1] = note;
    for (statement *x = earlier; x < end; x++)
        x->logs_before = x == earlier ? first.logs_before : NULL;
    earlier->seq = first.seq;
}

void statements_join_notes(statements *all, bool needs_neighbors)
{
    statement *end = all->at;
    for (const statement *x = all->at; x < all->at + all->n; x++) {
        statement *earlier = x->is_deed ? note_to_join(all->at, end, x, needs_neighbors) : NULL;
        if (earlier) {
            join_note(earlier, end, *x);
            continue;
        }
        *end = *x;
        end->beside &= end > all->at && end[-1].kind == STATEMENT_NOTE && !end[-1].wide;
        end++;
    }
    all->n = (size_t)(end - all->at);
}

void statements_join_arrows(statements *all)
{
    statement *end = all->at;
    for (const statement *x = all->at; x < all->at + all->n; x++) {
        statement *before = end > all->at && x->kind == STATEMENT_ARROW ? end - 1 : NULL;
        if (before && say_the_same(before, x) && before->from == x->from &&
            before->lost == x->lost && before->waits == x->waits)
            before->columns |= x->columns;
        else
            *end++ = *x;
    }
    all->n = (size_t)(end - all->at);
}
