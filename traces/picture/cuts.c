/* cuts.c - see cuts.h. */
#include "traces/picture/cuts.h"
#include "traces/picture/words.h"

#include <assert.h>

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

sim_set trace_cuts_outside(const trace *t, const server_cuts *cuts)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    sim_set largest = 0;
    for (sim_id id = 0; (id = sim_next(all, id));)
        largest = sim_count(cuts[id].group) > sim_count(largest) ? cuts[id].group : largest;
    return all & ~largest;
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

/* Senders with the same receivers are named together. Takes the links out of `to`. */
static const char *take_links(sim_arena *a, const trace *t, sim_set *to, sim_id first,
                              bool both)
{
    const sim_set receivers = to[first - 1];
    sim_set senders = 0;
    assert(receivers);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
        senders |= to[id - 1] == receivers ? sim_one(id) : 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));) {
        to[id - 1] &= sim_has(senders, id) ? ~receivers : ~(sim_set)0;
        to[id - 1] &= both && sim_has(receivers, id) ? ~senders : ~(sim_set)0;
    }
    return words_join(a, trace_servers_words(a, t, senders), both ? " ↔ " : " → ",
                      trace_servers_words(a, t, receivers), NULL);
}

const char *trace_links_words(sim_arena *a, const trace *t, const sim_set *to)
{
    const uint32_t n = t->header.nodes_n;
    sim_set rest[2][SIM_NODES_MAX] = {{0}}; /* in both directions, and in one */
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        for (sim_id other = 0; (other = sim_next(sim_first_nodes(n), other));)
            if (other != id && sim_has(to[id - 1], other))
                rest[!sim_has(to[other - 1], id)][id - 1] |= sim_one(other);
    const char *words = "";
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        for (int one_way = 0; one_way < 2; one_way++)
            if (rest[one_way][id - 1])
                words = words_join(a, words, *words ? ", " : "",
                                   take_links(a, t, rest[one_way], id, !one_way), NULL);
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
    sim_set inside[SIM_NODES_MAX];
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        inside[id - 1] = cuts[id].inside;
    const char *links = trace_links_words(a, t, inside);
    return words_join(a, words, *words && *links ? ", " : "", links, NULL);
}
