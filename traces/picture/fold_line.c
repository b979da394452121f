/* fold_line.c - makes moments that go across all columns, and moves lines of the scenario from
 * one moment to another.
 *
 * A diagram quotes the lines of the scenario in its margin, beside the next moment.  If that
 * moment is folded, its lines as a rule move to the band, where the repeats of a loop are
 * counted: `4× propose n1 as w2 … w5`. */
#include "traces/picture/fold_line.h"

#include <stdlib.h>

enum { LINES_KEPT = 32 }; /* of the scenario beside one moment, and then one more */

moment *moment_new_band(excerpt *s, moment_kind kind, const trace_event *e)
{
    moment *m = sim_arena_take(&s->arena, sizeof *m);
    *m = (moment){
        .kind = kind, .column = EVERYWHERE, .seq = e->seq, .at_us = e->at_us, .count = 1};
    m->head.first = e;
    return m;
}

void excerpt_insert_bands(excerpt *s, moment_list *bands)
{
    moment_list out = {0};
    size_t at = 0;
    for (size_t i = 0; i < bands->n; i++) {
        while (at < s->moments.n && s->moments.at[at]->seq <= bands->at[i]->seq)
            moments_add(&out, s->moments.at[at++]);
        bands->at[i]->names = at ? s->moments.at[at - 1]->names : s->names_at_start;
        bands->at[i]->led = true;
        moments_add(&out, bands->at[i]);
    }
    while (at < s->moments.n)
        moments_add(&out, s->moments.at[at++]);
    free(bands->at);
    free(s->moments.at);
    s->moments = out;
}

moment *fold_new_line(excerpt *s, const moment *like, fold_kind kind)
{
    moment *m = moment_new_band(s, MOMENT_FOLD, like->head.first);
    m->seq = like->seq;
    m->at_us = like->at_us;
    m->fold.kind = kind;
    m->names = like->names;
    return m;
}

/* In a loop, one line of the file can give different commands: `as w2`, `as w3`. */
static void count_again(script_line *line, const script_line *again)
{
    line->count += again->count;
    if (!script_is_same(line->e, again->e))
        line->variant = again->e;
    if (again->variant && !script_is_same(line->e, again->variant))
        line->variant = again->variant;
}

/* An event with line 0 comes from no line of a file. */
static bool is_same_line(const script_line *a, const script_line *b)
{
    return a->e->line && a->e->line == b->e->line;
}

/* The margin has room only for the first few lines and the last one.  So the list keeps its
 * first LINES_KEPT lines, and after them only the one that stands lowest in the file. */
static void add_line(moment *to, script_line *line)
{
    script_line **slot = &to->script;
    for (int i = 0; i < LINES_KEPT && *slot && !is_same_line(*slot, line); i++)
        slot = &(*slot)->next;
    const bool is_full = *slot && !is_same_line(*slot, line);
    if (is_full && line->e->line < (*slot)->e->line)
        return;
    if (!*slot || is_full)
        *slot = line; /* in a full list, it replaces all after the first LINES_KEPT */
    else
        count_again(*slot, line);
}

void fold_add_script(moment *to, moment *from)
{
    while (from->script) {
        script_line *line = from->script;
        from->script = line->next;
        line->next = NULL;
        add_line(to, line);
    }
}

void fold_prepend_script(moment *to, moment *earlier)
{
    if (!earlier->script)
        return;
    fold_add_script(earlier, to);
    fold_add_script(to, earlier);
}

void fold_take_earlier_script(moment *to, moment *from)
{
    script_line **end = &from->script;
    while (*end && (*end)->e->seq <= to->seq)
        end = &(*end)->next;
    script_line *later = *end;
    *end = NULL;
    fold_add_script(to, from);
    from->script = later;
}
