/* notes.c - see notes.h. */
#include "traces/picture/notes.h"

#include "traces/picture/load_lifelines.h"

const char *notes_next_name(excerpt *s, const char **names)
{
    const char *name = trace_or_empty(*names);
    const size_t len = strcspn(name, " ");
    *names = name + len + strspn(name + len, " ");
    return len ? sim_arena_text(&s->arena, name, len) : NULL;
}

static sim_id node_named(const excerpt *s, const char *name)
{
    return (sim_id)(trace_node_index(&s->t->header, name, strlen(name)) + 1);
}

static const sim_service_client *load_named(const excerpt *s, const char *name)
{
    const sim_service *service = s->outages.service;
    for (size_t i = 0; service && i < service->clients_n; i++)
        if (strcmp(service->clients[i].name, name) == 0)
            return &service->clients[i];
    return NULL;
}

bool notes_is_script_client(const excerpt *s, const char *name)
{
    return !node_named(s, name) && !load_named(s, name);
}

static int32_t column_named(const excerpt *s, const char *name)
{
    if (node_named(s, name))
        return s->column_of[node_named(s, name)];
    return load_named(s, name) ? load_lifelines_column(s, load_named(s, name))
                               : load_lifelines_script_column(s, name);
}

void notes_add_column(moment *m, int32_t column)
{
    if (column < 0)
        return;
    m->note.first = m->note.columns ? length_min(m->note.first, column) : column;
    m->note.last = length_max(m->note.last, column);
    m->note.columns |= sim_one((sim_id)(column + 1));
}

moment *notes_place(excerpt *s, moment *m)
{
    const sim_event_text *note = &m->head.first->as->text;
    sim_set named = 0;
    sim_set placed = 0; /* the nodes of its columns */
    bool needs_names = false;
    for (const char *rest = note->nodes, *name; (name = notes_next_name(s, &rest));) {
        const int32_t column = column_named(s, name);
        named |= sim_one(node_named(s, name));
        needs_names |= !node_named(s, name) &&
                       (column < 0 || strcmp(load_lifelines_name(s, column), name) != 0);
        if (column < 0)
            continue;
        notes_add_column(m, column);
        placed |= s->columns[column].nodes;
    }
    if (needs_names || placed & ~named || (named && !placed))
        m->reason = words_whole(&s->arena, note->nodes, ": ", note->text, NULL);
    return m;
}
