/* site_words.c - see site_words.h. */
#include "traces/picture/site_words.h"

#include "traces/picture/words.h"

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

const char *sites_latency_words(sim_arena *a, const trace *t, size_t bytes_max)
{
    sim_text words = sim_text_of("");
    uint32_t left_out = 0;
    for (uint32_t i = 0; i < t->sites.distances_n; i++) {
        const sim_distance *d = &t->sites.distances[i];
        if (!d->from || !d->to) /* `others` may be empty */
            continue;
        const size_t before = words.len;
        sim_text_put(&words, words.len ? " · " : "one-way latency: ");
        sim_sites_put_nodes(&t->sites, t->names, d->from, &words);
        sim_text_put(&words, d->is_two_way ? " ↔ " : " → ");
        sim_sites_put_nodes(&t->sites, t->names, d->to, &words);
        sim_text_char(&words, ' ');
        sim_distance_put_latency(d, &words);
        left_out += left_out || words.len > bytes_max;
        words.at[words.len = left_out ? before : words.len] = '\0';
    }
    if (left_out)
        sim_text_format(&words, "%s%u%s distance%s not shown", words.len ? " · " : "",
                        (unsigned)left_out, words.len ? " more" : "", sim_plural(left_out));
    return sim_arena_keep(a, &words);
}

const char *sites_label(sim_arena *a, const trace *t, const sim_site *site, int32_t room)
{
    if (words_width(site->name, 10, false) <= room)
        return site->name;
    const char *number =
        words_join(a, words_number(a, (uint64_t)(site - t->sites.at) + 1), ". ", NULL);
    return words_cut(a, words_join(a, number, site->name, NULL), room, 10, false);
}
