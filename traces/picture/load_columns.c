/* load_columns.c - the columns of named loads and their headings; see load_lifelines.h. */
#include "traces/picture/load_lifelines.h"

void load_lifelines_add_columns(excerpt *s)
{
    const sim_service *service = s->outages.service;
    const int32_t first = s->columns_n;
    uint32_t named = 0;
    for (size_t i = 0; service && i < service->clients_n; i++)
        named += *service->clients[i].name != '\0';
    for (size_t i = 0; named && i < service->clients_n; i++) {
        if (!*service->clients[i].name)
            continue;
        if (named <= LOAD_LIFELINES_MAX || s->columns_n == first)
            s->columns[s->columns_n++] = (excerpt_column){0};
        s->columns[s->columns_n - 1].loads |= 1U << i;
    }
}

int32_t load_lifelines_column(const excerpt *s, const sim_service_client *client)
{
    for (int32_t i = 0; client && i < s->columns_n; i++)
        if (s->columns[i].loads >> (client - s->outages.service->clients) & 1)
            return i;
    return EVERYWHERE;
}

/* NULL if the column has several. */
static const sim_service_client *only_load(const excerpt *s, int32_t column)
{
    const sim_set loads = s->columns[column].loads;
    return sim_count(loads) == 1 ? &s->outages.service->clients[sim_next(loads, 0) - 1] : NULL;
}

const char *load_lifelines_name(excerpt *s, int32_t column)
{
    if (s->columns[column].client)
        return s->columns[column].client;
    const sim_service_client *client = only_load(s, column);
    return client ? client->name
                  : words_join(&s->arena,
                               words_number(&s->arena, sim_count(s->columns[column].loads)),
                               " loads", NULL);
}

const char *load_lifelines_role(excerpt *s, int32_t column)
{
    const char *name = s->columns[column].client;
    if (name) /* "client" and "5 clients" say it already */
        return strcmp(name, "client") == 0 || strchr(name, ' ') ? "" : "client";
    const sim_service_client *c = only_load(s, column);
    if (!c)
        return "clients";
    sim_id site = c->turns_n ? s->t->events[c->turns[0].command - 1].as->command.site : 0;
    for (size_t i = 1; site && i < c->turns_n; i++)
        site = s->t->events[c->turns[i].command - 1].as->command.site == site ? site : 0;
    return words_join(&s->arena, "client", site ? " at " : NULL, s->t->names[site], NULL);
}
