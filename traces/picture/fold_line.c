/* fold_line.c - the lines across all columns, such as folds, and the script beside them. */
#include "traces/picture/excerpt.h"

#include <stdlib.h>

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

/* A line that stands there already is counted. Only the first few lines and the last one are
 * drawn, so the list stays short. */
void fold_add_script(moment *to, moment *from)
{
    enum { LINES_KEPT = 32 };
    for (script_line *l = from->script, *next; l; l = next) {
        script_line **at = &to->script;
        next = l->next;
        l->next = NULL;
        for (int i = 0; i < LINES_KEPT && *at && ((*at)->e->line != l->e->line || !l->e->line);
             i++)
            at = &(*at)->next;
        if (*at && l->e->line && (*at)->e->line == l->e->line)
            count_again(*at, l);
        else if (!*at || (*at)->e->line <= l->e->line)
            *at = l;
    }
    from->script = NULL;
}
