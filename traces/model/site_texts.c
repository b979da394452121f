/* site_texts.c - see site_texts.h. */
#include "traces/model/site_texts.h"

#include <inttypes.h>
#include <string.h>

static void put_nodes(const trace_header *h, sim_set nodes, sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        sim_text_format(out, "%s ", h->nodes[id - 1]);
}

void trace_put_sites(const sim_sites *sites, sim_arena *arena, trace_header *header)
{
    const char **texts = sim_arena_take(arena, (sites->n + sites->distances_n) * sizeof *texts);
    sim_text text = {0};
    header->sites = texts;
    header->sites_n = sites->n;
    for (uint32_t i = 0; i < sites->n; i++) {
        const sim_site *site = &sites->at[i];
        sim_text_put(&text, site->name);
        for (const sim_id *id = site->order; *id; id++)
            sim_text_format(&text, "%c%s", id == site->order ? '=' : ' ',
                            header->nodes[*id - 1]);
        *texts++ = sim_arena_keep(arena, &text);
    }
    header->latencies = texts;
    header->latencies_n = sites->distances_n;
    for (uint32_t i = 0; i < sites->distances_n; i++) {
        const sim_distance *d = &sites->distances[i];
        put_nodes(header, d->from, &text);
        sim_text_put(&text, d->is_two_way ? "<-> " : "-> ");
        put_nodes(header, d->to, &text);
        sim_text_put(&text, "latency ");
        sim_distance_put_latency(d, &text);
        sim_text_format(&text, " line %" PRIu32, d->line);
        *texts++ = sim_arena_keep(arena, &text);
    }
}

/* ---- reading ---- */

/* The nodes between `at` and `end`.  False if there is none, or a word is no node or repeated.
 */
static bool read_nodes(const trace_header *h, const char *at, const char *end, sim_site *out)
{
    while (at < end) {
        const size_t len = strcspn(at, " ");
        uint32_t i = 0;
        while (i < h->nodes_n &&
               (strlen(h->nodes[i]) != len || memcmp(h->nodes[i], at, len) != 0))
            i++;
        if (i == h->nodes_n || sim_has(out->nodes, (sim_id)(i + 1)))
            return false;
        sim_site_add(out, (sim_id)(i + 1));
        at += len + (at[len] != '\0');
    }
    return out->nodes != 0;
}

static bool read_site(const trace_header *h, const char *text, const sim_sites *earlier,
                      sim_arena *arena, sim_site *out)
{
    const char *equals = strchr(text, '=');
    if (!equals || equals == text || !read_nodes(h, equals + 1, text + strlen(text), out))
        return false;
    out->name = sim_arena_text(arena, text, (size_t)(equals - text));
    for (const sim_id *id = out->order; *id; id++)
        if (sim_site_of(earlier, *id))
            return false;
    return !sim_site_named(earlier, out->name);
}

/* The last place of the word before `end`, because a node may have its name; or NULL. */
static const char *find_last(const char *text, const char *end, const char *word)
{
    const char *last = NULL;
    for (const char *at = text; (at = strstr(at, word)) && at + strlen(word) <= end; at++)
        last = at;
    return last;
}

static bool read_distance(const trace_header *h, const char *text, sim_distance *out)
{
    static const char before_line[] = " line ";
    static const char before_range[] = " latency ";
    const char *end = text + strlen(text);
    const char *line = find_last(text, end, before_line);
    const char *range = line ? find_last(text, line, before_range) : NULL;
    const char *arrow = range ? find_last(text, range, "-> ") : NULL;
    if (!arrow || arrow == text)
        return false;
    sim_site from = {0};
    sim_site to = {0};
    uint64_t number = 0;
    out->is_two_way = arrow[-1] == '<';
    if (!read_nodes(h, text, arrow - out->is_two_way, &from) ||
        !read_nodes(h, arrow + strlen("-> "), range, &to))
        return false;
    range += strlen(before_range);
    if (!sim_parse_range(range, (size_t)(line - range), &out->latency))
        return false;
    line += strlen(before_line);
    if (!sim_parse_u64(line, (size_t)(end - line), &number) || number > UINT32_MAX)
        return false;
    out->from = from.nodes;
    out->to = to.nodes;
    out->line = (uint32_t)number;
    return out->latency.low <= out->latency.high && out->latency.high <= SIM_OPTION_US_MAX;
}

const char *trace_read_sites(const trace_header *header, sim_arena *arena, sim_sites *out)
{
    *out = (sim_sites){0};
    if (header->sites_n > header->nodes_n)
        return header->sites[header->nodes_n];
    sim_site *sites = sim_arena_take(arena, header->sites_n * sizeof *sites);
    sim_distance *distances = sim_arena_take(arena, header->latencies_n * sizeof *distances);
    out->at = sites;
    out->distances = distances;
    for (; out->n < header->sites_n; out->n++)
        if (!read_site(header, header->sites[out->n], out, arena, &sites[out->n]))
            return header->sites[out->n];
    for (; out->distances_n < header->latencies_n; out->distances_n++)
        if (!read_distance(header, header->latencies[out->distances_n],
                           &distances[out->distances_n]))
            return header->latencies[out->distances_n];
    return NULL;
}
