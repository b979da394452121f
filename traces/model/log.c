/* log.c - see log.h. The jumps are those of a skew-binary random-access list. */
#include "traces/model/log.h"

#include "sim/base/memory.h"

void log_cut(entry_log *l, uint64_t index)
{
    if (index <= l->last)
        l->last = index ? index - 1 : 0;
    l->base = l->base < l->last ? l->base : l->last;
}

void log_drop(entry_log *l, uint64_t index)
{
    l->base = index > l->base ? index : l->base;
    l->last = index > l->last ? index : l->last;
}

const log_entry *log_at(const log_store *s, const entry_log *l, uint64_t index)
{
    if (index <= l->base || index > l->last)
        return NULL;
    const log_entry *e = &s->at[l->top];
    while (e->id.index > index)
        e = &s->at[s->at[e->jump].id.index >= index ? e->jump : e->before];
    return e;
}

void log_put(log_store *s, entry_log *l, sim_entry_id id, const char *kind_and_text,
             uint64_t append)
{
    s->at = sim_grow(s->at, &s->capacity, s->n + 1, sizeof *s->at);
    const log_entry *before = log_at(s, l, id.index - 1);
    *l = (entry_log){before ? l->base : id.index - 1, id.index, (uint32_t)s->n++};
    log_entry e = {id, kind_and_text, append, l->top, l->top};
    if (before) {
        const log_entry *far = &s->at[before->jump];
        e.before = e.jump = (uint32_t)(before - s->at);
        if (before->id.index - far->id.index == far->id.index - s->at[far->jump].id.index)
            e.jump = far->jump;
    }
    s->at[l->top] = e;
}
