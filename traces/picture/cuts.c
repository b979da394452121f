/* cuts.c - see cuts.h. */
#include "traces/picture/cuts.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/picture/site_words.h"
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

static bool is_one_site(const trace *t, sim_set nodes)
{
    const sim_site *site = sim_site_of(&t->sites, sim_next(nodes, 0));
    return site && site->nodes == nodes;
}

/* Of the two sides of a partition, the one that the cut between them names first. */
static sim_set side_named_first(const trace_model *model, sim_set one, sim_set other)
{
    const trace *t = trace_model_trace(model);
    const trace_event *now = trace_event_numbered(t, trace_model_seq(model));
    const trace_event *cut =
        trace_model_fault_at(model, TRACE_FAULT_CUT, sim_next(one, 0), sim_next(other, 0), now)
            .set;
    const char *text = cut && cut->kind == SIM_EVENT_PARTITION ? cut->as->links.text : "";
    const sim_id first = (sim_id)(trace_node_index(&t->header, text, strcspn(text, " ")) + 1);
    return sim_has(other, first) ? other : one;
}

/* The nodes of the site that is cut off, if the network has two sides and no other cut. */
static sim_set cut_off_site(const trace_model *model, const server_cuts *cuts)
{
    const trace *t = trace_model_trace(model);
    const sim_set one = cuts[1].group;
    const sim_set other = sim_first_nodes(t->header.nodes_n) & ~one;
    if (!t->sites.n || !other || cuts[sim_next(other, 0)].group != other)
        return 0;
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        if (cuts[id].inside)
            return 0;
    const bool is_one_alone = is_one_site(t, one) || sim_count(one) == 1;
    const bool is_other_alone = is_one_site(t, other) || sim_count(other) == 1;
    const sim_set side = is_one_alone && is_other_alone ? side_named_first(model, one, other)
                         : is_one_alone                 ? one
                                                        : other;
    return is_one_site(t, side) ? side : 0;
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
            cuts[id] = (server_cuts){.group = group,
                                     .inside = nodes[id - 1].cut_to & group & ~sim_one(id)};
    }
    const sim_set site = cut_off_site(model, cuts);
    for (sim_id id = 0; (id = sim_next(site, id));)
        cuts[id].is_cut_off = true;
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

const char *trace_side_words(sim_arena *a, const trace *t, sim_set servers)
{
    const char *words = "";
    const uint32_t sites_n = sites_are_whole(t, servers) ? t->sites.n : 0;
    for (uint32_t i = 0; i < sites_n; i++) {
        if (t->sites.at[i].nodes & servers)
            words = words_join(a, words, *words ? " " : "", t->sites.at[i].name, NULL);
        servers &= ~t->sites.at[i].nodes;
    }
    const char *rest = trace_servers_words(a, t, servers);
    return *words ? words_join(a, words, *rest ? " " : "", rest, NULL) : rest;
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
    const char *(*const name)(sim_arena *, const trace *, sim_set) =
        sites_are_whole(t, senders) && sites_are_whole(t, receivers) ? trace_side_words
                                                                     : trace_servers_words;
    return words_join(a, name(a, t, senders), both ? " ↔ " : " → ", name(a, t, receivers),
                      NULL);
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

const char *trace_cut_site_words(sim_arena *a, const trace *t, const server_cuts *cuts,
                                 const char *verb)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    for (const sim_site *s = t->sites.at; cuts && s && s < t->sites.at + t->sites.n; s++) {
        if (!cuts[s->order[0]].is_cut_off)
            continue;
        /* Without "from", the reader would take it for the smaller side. */
        const bool is_larger = sim_count(s->nodes) > sim_count(all & ~s->nodes);
        return words_join(a, s->name, " ", verb, " cut off", is_larger ? " from " : NULL,
                          trace_side_words(a, t, all & ~s->nodes), NULL);
    }
    return NULL;
}

const char *trace_still_cut_words(sim_arena *a, const trace *t, const server_cuts *cuts)
{
    const char *site = trace_cut_site_words(a, t, cuts, "is still");
    return site ? site : words_join(a, "still cut  ", trace_cuts_words(a, t, cuts), NULL);
}

const char *trace_cuts_words(sim_arena *a, const trace *t, const server_cuts *cuts)
{
    const char *site = trace_cut_site_words(a, t, cuts, "is");
    return site ? site : trace_cut_sides_words(a, t, cuts);
}

const char *trace_cut_sides_words(sim_arena *a, const trace *t, const server_cuts *cuts)
{
    const uint32_t n = t->header.nodes_n;
    const char *words = "";
    for (sim_id id = 1; id <= n && cuts[1].group != sim_first_nodes(n); id++)
        if (sim_next(cuts[id].group, 0) == id)
            words = words_join(a, words, *words ? " | " : "",
                               trace_side_words(a, t, cuts[id].group), NULL);
    sim_set inside[SIM_NODES_MAX];
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        inside[id - 1] = cuts[id].inside;
    const char *links = trace_links_words(a, t, inside);
    return words_join(a, words, *words && *links ? ", " : "", links, NULL);
}
