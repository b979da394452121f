/* load_columns.c - the columns of named loads and their headings; see load_lifelines.h. */
#include "traces/picture/load_lifelines.h"

#include <assert.h>

void load_lifelines_add_columns(excerpt *s)
{
    const sim_service *service = s->outages.service;
    assert(!s->columns_n);
    uint32_t named = 0;
    for (size_t i = 0; service && i < service->clients_n; i++)
        named += *service->clients[i].name != '\0';
    for (size_t i = 0; named && i < service->clients_n; i++) {
        if (!*service->clients[i].name)
            continue;
        s->load_columns_n += named <= LOAD_LIFELINES_MAX || !s->load_columns_n;
        s->columns[s->load_columns_n - 1].loads |= 1U << i;
    }
    s->columns_n = s->load_columns_n;
}

int32_t load_lifelines_column(const excerpt *s, const sim_service_client *client)
{
    for (int32_t i = 0; client && i < s->load_columns_n; i++)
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
    const sim_service_client *client = only_load(s, column);
    return client ? client->name
                  : words_join(&s->arena,
                               words_number(&s->arena, sim_count(s->columns[column].loads)),
                               " loads", NULL);
}

const char *load_lifelines_role(excerpt *s, int32_t column)
{
    const sim_service_client *c = only_load(s, column);
    if (!c)
        return "clients";
    sim_id site = c->turns_n ? s->t->events[c->turns[0].command - 1].as->command.site : 0;
    for (size_t i = 1; site && i < c->turns_n; i++)
        site = s->t->events[c->turns[i].command - 1].as->command.site == site ? site : 0;
    return words_join(&s->arena, "client", site ? " at " : NULL, s->t->names[site], NULL);
}
