/* cuts.c - see cuts.h. */
#include "traces/picture/cuts.h"
#include "traces/picture/words.h"

static sim_set group_of(const trace_node *nodes, uint32_t n, sim_id first)
{
    sim_set group = sim_one(first), visited = 0;
    for (sim_id id; (id = sim_next(group & ~visited, 0)); visited |= sim_one(id))
        for (sim_id other = 0; (other = sim_next(sim_first_nodes(n), other));)
            if (!sim_has(nodes[id - 1].cut_to, other) || !sim_has(nodes[other - 1].cut_to, id))
                group |= sim_one(other);
    return group;
}

const server_cuts *trace_cuts_of(sim_arena *a, const trace_model *model)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    sim_set any = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        any |= nodes[id - 1].cut_to & ~sim_one(id);
    if (!any)
        return NULL;
    server_cuts *cuts = sim_arena_take(a, (n + 1) * sizeof *cuts);
    for (sim_id first = 0; (first = sim_next(sim_first_nodes(n), first));) {
        const sim_set group = cuts[first].group ? 0 : group_of(nodes, n, first);
        for (sim_id id = 0; (id = sim_next(group, id));)
            cuts[id] = (server_cuts){group, nodes[id - 1].cut_to & group & ~sim_one(id)};
    }
    return cuts;
}

static bool is_numbered(const char *name)
{
    return *name && strchr("0123456789", name[strlen(name) - 1]);
}

const char *trace_servers_words(sim_arena *a, const trace *t, sim_set servers)
{
    enum { RANGE_MIN = 5 };
    const char *words = "";
    for (sim_id first, last = 0; (first = sim_next(servers, last));) {
        last = first;
        while (sim_next(servers, last) == last + 1 && is_numbered(t->names[last]) &&
               is_numbered(t->names[last + 1]))
            last++;
        last = last - first + 1 < RANGE_MIN ? first : last;
        words = words_join(a, words, *words ? " " : "", t->names[first],
                           last > first ? "–" : NULL, t->names[last], NULL);
    }
    return words;
}

const char *trace_cuts_words(sim_arena *a, const trace *t, const server_cuts *cuts)
{
    const uint32_t n = t->header.nodes_n;
    const char *words = "";
    for (sim_id id = 1; id <= n && cuts[1].group != sim_first_nodes(n); id++)
        if (sim_next(cuts[id].group, 0) == id)
            words = words_join(a, words, *words ? " | " : "",
                               trace_servers_words(a, t, cuts[id].group), NULL);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));) {
        sim_set both = 0;
        for (sim_id to = 0; (to = sim_next(cuts[id].inside, to));)
            both |= sim_has(cuts[to].inside, id) ? sim_one(to) : 0;
        const sim_set ends[] = {both & ~sim_first_nodes(id), cuts[id].inside & ~both};
        for (int i = 0; i < 2; i++)
            if (ends[i])
                words = words_join(a, words, *words ? ", " : "", t->names[id],
                                   i ? " → " : " ↔ ", trace_servers_words(a, t, ends[i]), NULL);
    }
    return words;
}
