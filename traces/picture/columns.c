/* columns.c - which nodes a sequence diagram shows, in which order, and which share a column.
 */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/model/builds.h"
#include "traces/picture/load_lifelines.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { COLUMNS = 9, COLUMN_MIN = 80 /* pixels; a wide page has room for more */ };

static bool distinguishes_nodes(sim_event_kind kind)
{
    return kind == SIM_EVENT_ROLE || kind == SIM_EVENT_CRASH || kind == SIM_EVENT_RESTART ||
           kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_REQUEST || kind == SIM_EVENT_PREEMPT;
}

/* The links of each node from now on. All nodes that have none share a history. */
static void add_links(const trace_model *m, uint64_t *histories)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));) {
        const sim_set reached = sim_first_nodes(n) & ~nodes[id - 1].cut_to;
        sim_set heard = 0;
        for (sim_id from = 0; (from = sim_next(sim_first_nodes(n), from));)
            heard |= sim_has(nodes[from - 1].cut_to, id) ? 0 : sim_one(from);
        histories[id] = sim_hash_mix(histories[id], reached == sim_one(id) ? 0 : reached);
        histories[id] = sim_hash_mix(histories[id], heard == sim_one(id) ? 0 : heard);
    }
}

typedef struct link_survey { /* of the whole run */
    uint64_t histories[SIM_NODES_MAX + 1];
    node_groups *partitions; /* as far as they separate the nodes that are shown */
    size_t partitions_n, partitions_capacity;
} link_survey;

static node_groups groups_now(const trace_model *model, sim_set shown)
{
    sim_arena arena = {0};
    const server_cuts *cuts = trace_cuts_of(&arena, model);
    node_groups groups = {.n = 0};
    for (sim_set rest = shown; cuts && rest; rest &= ~groups.at[groups.n++])
        groups.at[groups.n] = cuts[sim_next(rest, 0)].group & shown;
    sim_arena_free(&arena);
    return groups;
}

/* One command can change several links. What is true between them does not count. */
static bool ends_link_change(const trace *t, const trace_event *e)
{
    if (e->kind != SIM_EVENT_PARTITION && e->kind != SIM_EVENT_HEAL)
        return false;
    const trace_event *next = e + 1, *end = t->events + t->events_n;
    while (next < end && next->kind == SIM_EVENT_DROP)
        next++;
    return next == end || next->kind != e->kind || next->at_us != e->at_us;
}

static void survey_links(const trace *t, sim_set shown, link_survey *out)
{
    trace_model *model = trace_model_new(t);
    node_groups before = {.n = 0};
    for (uint64_t i = 0; i < t->events_n; i++) {
        if (!ends_link_change(t, &t->events[i]))
            continue;
        while (trace_model_seq(model) <= i)
            trace_model_step(model);
        add_links(model, out->histories);
        const node_groups now = groups_now(model, shown);
        if (now.n > 1 && memcmp(now.at, before.at, sizeof now.at) != 0)
            SIM_APPEND(out->partitions, out->partitions_n, out->partitions_capacity, now);
        before = now;
    }
    trace_model_free(model);
}

/* A hash of what each node did, so that nodes with the same history can share a column. */
static void find_histories(const excerpt *s, uint64_t *histories)
{
    for (sim_id id = 1; s->t->header.against && id <= s->t->header.nodes_n; id++)
        histories[id] = sim_hash_mix(histories[id], (uint64_t)*trace_build_at(s->t, id, 0));
    for (uint64_t i = 0; i < s->t->events_n; i++) {
        const trace_event *e = &s->t->events[i];
        const sim_id node = distinguishes_nodes(e->kind) ? e->node_id : 0;
        if (!node)
            continue;
        const char *to = e->kind == SIM_EVENT_ROLE ? sim_role_name(e->as->role.to) : "";
        histories[node] =
            sim_hash_mix(sim_hash_mix(histories[node], e->section), (uint64_t)e->kind);
        histories[node] = sim_hash_bytes(histories[node], to, strlen(to));
    }
}

static void add_to_column(excerpt *s, int32_t i, sim_id node)
{
    excerpt_column *c = &s->columns[i];
    assert(s->column_of[node] == EVERYWHERE);
    c->first = c->n && c->first < node ? c->first : node;
    c->last = c->last > node ? c->last : node;
    c->nodes |= sim_one(node);
    c->n++;
    s->column_of[node] = i;
}

static int32_t count_histories(const uint64_t *histories, sim_set shown)
{
    int32_t n = 0;
    for (sim_id node = 0, other; (node = sim_next(shown, node)); n += other == node) {
        other = sim_next(shown, 0);
        while (histories[other] != histories[node])
            other = sim_next(shown, other);
    }
    return n;
}

/* Few nodes have a column each; of many, those that share a history share one: also those that
 * were cut off together, if there is room to tell. */
void excerpt_find_columns(excerpt *s)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    const sim_set shown = s->options.nodes & all ? s->options.nodes & all : all;
    const int32_t fit = (int32_t)s->options.width / COLUMN_MIN - 2;
    const int32_t most = fit > COLUMNS ? fit : COLUMNS;
    const bool alone = (int32_t)sim_count(shown) <= most;
    link_survey links = {.partitions = NULL};
    survey_links(s->t, shown, &links);
    uint64_t *histories = links.histories;
    if (!alone)
        find_histories(s, histories);
    if (!alone && count_histories(histories, shown) > most) {
        memset(histories, 0, sizeof links.histories);
        find_histories(s, histories);
    }
    node_order order = s->options.order;
    if (!order.n)
        order_choose(shown, links.partitions, links.partitions_n, &order);
    free(links.partitions);
    assert(order.n == sim_count(shown));
    load_lifelines_add_columns(s);
    const int32_t first = s->columns_n;
    for (uint32_t place = 0; place < order.n; place++) {
        const sim_id node = order.at[place];
        int32_t i = alone ? s->columns_n : first;
        while (i < s->columns_n && histories[s->columns[i].first] != histories[node])
            i++;
        i = length_min(i, first + most - 1);
        s->columns_n = i < s->columns_n ? s->columns_n : i + 1;
        add_to_column(s, i, node);
    }
}

const char *excerpt_column_build(excerpt *s, int32_t column, uint64_t seq)
{
    const excerpt_column *c = &s->columns[column];
    const uint64_t before = seq ? seq - 1 : 0;
    const char *build = c->loads ? NULL : trace_build_at(s->t, c->first, before);
    for (sim_id id = c->first; build && (id = sim_next(c->nodes, id));)
        build = trace_build_at(s->t, id, before) == build ? build : NULL;
    return build ? words_join(&s->arena, " (", build, ")", NULL) : "";
}
