/* site_words.c - see site_words.h. */
#include "traces/picture/site_words.h"

bool sites_are_whole(const trace *t, sim_set nodes)
{
    for (uint32_t i = 0; i < t->sites.n; i++)
        if (t->sites.at[i].nodes & nodes && t->sites.at[i].nodes & ~nodes)
            return false;
    return true;
}

bool sites_share_links(const trace *t, const sim_set *to)
{
    for (sim_id id = 1; id <= t->header.nodes_n; id++) {
        const sim_site *site = sim_site_of(&t->sites, id);
        const sim_set receivers = to[id - 1];
        if (!sites_are_whole(t, receivers) || (site && to[site->order[0] - 1] != receivers))
            return false;
    }
    return t->sites.n > 0;
}

const char *sites_latency_words(sim_arena *a, const trace *t)
{
    sim_text words = sim_text_of("");
    for (uint32_t i = 0; i < t->sites.distances_n; i++) {
        const sim_distance *d = &t->sites.distances[i];
        if (!d->from || !d->to) /* `others` may be empty */
            continue;
        sim_text_put(&words, words.len ? " · " : "one-way latency: ");
        sim_sites_put_nodes(&t->sites, t->names, d->from, &words);
        sim_text_put(&words, d->is_two_way ? " ↔ " : " → ");
        sim_sites_put_nodes(&t->sites, t->names, d->to, &words);
        sim_text_char(&words, ' ');
        sim_distance_put_latency(d, &words);
    }
    return sim_arena_keep(a, &words);
}
