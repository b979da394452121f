/* load_columns.c - the columns of named loads and their headings; see load_lifelines.h. */
#include "traces/picture/load_lifelines.h"

/* The `load` command that says where the client stands, or NULL if it has no single place. */
static const sim_event_data *placing_command(const excerpt *s, const sim_service_client *c)
{
    const sim_event_data *first = c->turns_n ? s->t->events[c->turns[0].command - 1].as : NULL;
    for (size_t i = 0; i < c->turns_n; i++) {
        const sim_event_data *as = s->t->events[c->turns[i].command - 1].as;
        if (!as->command.site || as->command.site != first->command.site ||
            as->command.at_site != first->command.at_site)
            return NULL;
    }
    return first;
}

/* Without sites and distances, all clients stand left of the nodes. */
static sim_set nodes_beside(const excerpt *s, const sim_service_client *c)
{
    const sim_sites *sites = &s->t->sites;
    const sim_event_data *as = sites->n || sites->distances_n ? placing_command(s, c) : NULL;
    if (!as)
        return 0;
    const sim_site *site = as->command.at_site ? sim_site_of(sites, as->command.site) : NULL;
    return site ? site->nodes : sim_one(as->command.site);
}

static const sim_site *site_beside(const excerpt *s, sim_set nodes)
{
    return nodes ? sim_site_of(&s->t->sites, sim_next(nodes, 0)) : NULL;
}

/* Adds a load to the column of those at its site, from column `first` on. */
static void share_column(excerpt *s, int32_t first, excerpt_column load)
{
    const sim_site *site = site_beside(s, load.beside);
    int32_t i = first;
    while (i < s->columns_n && site_beside(s, s->columns[i].beside) != site)
        i++;
    if (i == s->columns_n)
        s->columns[s->columns_n++] = (excerpt_column){0};
    s->columns[i].loads |= load.loads;
    s->columns[i].beside |= site ? load.beside : 0;
}

void load_lifelines_add_columns(excerpt *s)
{
    const sim_service *service = s->outages.service;
    const int32_t first = s->columns_n;
    uint32_t named = 0;
    for (size_t i = 0; service && i < service->clients_n; i++)
        named += *service->clients[i].name != '\0';
    const int32_t sites = length_min((int32_t)named, (int32_t)s->t->sites.n + 1);
    const bool has_room =
        named <= LOAD_LIFELINES_MAX || first + sites + s->node_columns_n <= SIM_NODES_MAX;
    for (size_t i = 0; named && i < service->clients_n; i++) {
        const sim_service_client *client = &service->clients[i];
        if (!*client->name)
            continue;
        const excerpt_column load = {.loads = 1U << i,
                                     .beside = has_room ? nodes_beside(s, client) : 0};
        if (named <= LOAD_LIFELINES_MAX)
            s->columns[s->columns_n++] = load;
        else
            share_column(s, first, load);
    }
}

int32_t load_lifelines_column(const excerpt *s, const sim_service_client *client)
{
    for (int32_t i = 0; client && i < s->columns_n; i++)
        if (s->columns[i].loads >> (client - s->outages.service->clients) & 1)
            return i;
    return EVERYWHERE;
}

/* A client without a column of its own is in the one that several share. */
int32_t load_lifelines_script_column(const excerpt *s, const char *client)
{
    int32_t shared = EVERYWHERE;
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (s->columns[i].client && strcmp(s->columns[i].client, client) == 0)
            return i;
        if (s->columns[i].client)
            shared = i;
    }
    return shared;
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
    const sim_event_data *as = placing_command(s, c);
    if (!as)
        return "client";
    const sim_id node = as->command.site;
    const sim_site *site = as->command.at_site ? sim_site_of(&s->t->sites, node) : NULL;
    return words_join(&s->arena, "client at ", site ? site->name : s->t->names[node], NULL);
}
