/* columns.c - which nodes a sequence diagram shows, in which order, and which share a column.
 *
 * The order keeps the sides of partitions and the sites together (order.h).  If the page has no
 * room for all nodes, those that fare alike share a column: of 32 nodes, the leader n1 may get
 * its own, and all followers the column "n2…n32".  To find them, a node's roles, terms, stops,
 * requests, logs and cut links are hashed into its *history*.  Clients get columns too (see
 * client_place()). */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/model/builds.h"
#include "traces/picture/figure.h"
#include "traces/picture/load_lifelines.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    COLUMNS = 9,         /* that any page has room for */
    COLUMN_MIN = 80,     /* pixels; a wide page has room for more */
    LEADER_COLUMNS = 16, /* if so many nodes lead */
    NODE_COLUMNS_MAX = SIM_NODES_MAX - (2 * LOAD_LIFELINES_MAX),
};

/* Whether an event of this kind is part of its node's history of roles. */
static bool distinguishes_nodes(sim_event_kind kind)
{
    return kind == SIM_EVENT_ROLE || kind == SIM_EVENT_TERM || kind == SIM_EVENT_CRASH ||
           kind == SIM_EVENT_RESTART || kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_PREEMPT;
}

/* Adds to each node's history whom it reaches and hears from now on.  All isolated nodes get
 * the same, so that they can share a column. */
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

typedef struct link_survey {
    uint64_t histories[SIM_NODES_MAX + 1];
    node_groups *partitions; /* as far as they separate the nodes that are shown */
    size_t partitions_n, partitions_capacity;
} link_survey;

/* The sides into which the cuts divide the shown nodes; none if nothing is cut. */
static node_groups groups_now(const trace_model *model, sim_set shown)
{
    sim_arena arena = {0};
    const server_cuts *cuts = trace_cuts_of(&arena, model);
    node_groups groups = {.n = 0};
    sim_set rest = cuts ? shown : 0;
    while (rest) {
        const sim_set side = cuts[sim_next(rest, 0)].group & shown;
        groups.at[groups.n++] = side;
        rest &= ~side;
    }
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

/* Finds each node's history of links, and the partitions that decide the order of the columns.
 * For a figure, these are only the partitions that it shows. */
static void survey_links(const excerpt *s, sim_set shown, link_survey *out)
{
    const trace *t = s->t;
    const uint64_t end = s->is_figure ? s->will_end : t->events_n;
    trace_model *model = trace_model_new(t);
    node_groups before = {.n = 0};
    for (uint64_t i = 0; i < t->events_n; i++) {
        if (!ends_link_change(t, &t->events[i]))
            continue;
        while (trace_model_seq(model) <= i)
            trace_model_step(model);
        add_links(model, out->histories);
        if (s->is_figure && i + 1 < s->first) { /* it ends the partition before it unseen */
            out->partitions_n = 0;
            before = (node_groups){.n = 0};
        }
        const node_groups now = groups_now(model, shown);
        if (i < end && now.n > 1 && memcmp(now.at, before.at, sizeof now.at) != 0)
            SIM_APPEND(out->partitions, out->partitions_n, out->partitions_capacity, now);
        before = now;
    }
    trace_model_free(model);
}

/* Makes each site stay together.  The order suits as many partitions as it can, so the sites
 * are listed as a partition, once more than all real ones together:
 *
 *     A B    becomes    sites sites A B sites
 *
 * They come first, because the search for an order begins with the first partition. */
static void add_sites(const trace *t, sim_set shown, link_survey *out)
{
    node_groups sites = {.n = 0};
    for (uint32_t i = 0; i < t->sites.n; i++)
        if (t->sites.at[i].nodes & shown)
            sites.at[sites.n++] = t->sites.at[i].nodes & shown;
    if (!sites.n)
        return;
    const size_t real_n = out->partitions_n;
    out->partitions_n = (2 * real_n) + 1;
    out->partitions = sim_grow(out->partitions, &out->partitions_capacity, out->partitions_n,
                               sizeof *out->partitions);
    for (size_t i = 0; i < real_n; i++) {
        out->partitions[real_n + i] = out->partitions[i];
        out->partitions[i] = sites;
    }
    out->partitions[2 * real_n] = sites;
}

/* ---- which nodes fare alike ---- */

/* Hashes, by node.  Nodes share a column if these are equal, as far as there is room. */
typedef struct histories {
    uint64_t roles[SIM_NODES_MAX + 1]; /* with terms, faults and requests */
    uint64_t logs[SIM_NODES_MAX + 1];  /* those, and the log at the end of each section */
    sim_set leaders;
} histories;

/* The nodes at which a note stands; 0 for any other event. */
static sim_set note_nodes(const trace *t, const trace_event *e)
{
    const char *names = e->kind == SIM_EVENT_NOTE ? trace_or_empty(e->as->text.nodes) : "";
    sim_set nodes = 0;
    for (size_t len; (len = strcspn(names, " ")); names += len + strspn(names + len, " "))
        nodes |= sim_one((sim_id)(trace_node_index(&t->header, names, len) + 1));
    return nodes;
}

static uint64_t add_event(uint64_t history, const trace_event *e)
{
    const sim_state *now = e->delta;
    history = sim_hash_mix(sim_hash_mix(history, e->section), (uint64_t)e->kind);
    history = sim_hash_mix(history, e->kind == SIM_EVENT_ROLE ? (uint64_t)e->as->role.to : 0);
    return sim_hash_mix(history, now->changed & SIM_STATE_TERM ? now->term : 0);
}

static void add_logs(const trace_model *model, histories *out)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    for (uint32_t i = 0; i < n; i++) {
        const uint64_t values[] = {nodes[i].last.index, nodes[i].last.term, nodes[i].commit,
                                   nodes[i].snapshot.index};
        for (size_t k = 0; k < sizeof values / sizeof *values; k++)
            out->logs[i + 1] = sim_hash_mix(out->logs[i + 1], values[k] + 1);
    }
}

static void find_histories(const excerpt *s, histories *out)
{
    const trace *t = s->t;
    trace_model *model = trace_model_new(t);
    if (t->header.against) /* a mixed cluster: "old" and "new" differ in their first letter */
        for (sim_id id = 1; id <= t->header.nodes_n; id++)
            out->roles[id] = sim_hash_mix(0, (uint64_t)*trace_build_at(t, id, 0));
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_SECTION)
            add_logs(model, out);
        trace_model_step(model);
        const sim_set marked =
            note_nodes(t, e) | (distinguishes_nodes(e->kind) ? sim_one(e->node_id) : 0);
        for (sim_id id = 0; (id = sim_next(marked, id));)
            out->roles[id] = add_event(out->roles[id], e);
        if (e->kind == SIM_EVENT_TRUNCATE)
            out->logs[e->node_id] = add_event(out->logs[e->node_id], e);
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
            out->leaders |= sim_one(e->node_id);
    }
    add_logs(model, out);
    trace_model_free(model);
    for (sim_id id = 1; id <= t->header.nodes_n; id++) { /* no two leaders fare alike */
        out->roles[id] = sim_hash_mix(out->roles[id], sim_has(out->leaders, id) ? id : 0);
        out->logs[id] = sim_hash_mix(sim_hash_final(out->logs[id]), out->roles[id]);
    }
}

static int32_t count_different(const uint64_t *hashes, sim_set shown)
{
    int32_t n = 0;
    for (sim_id node = 0; (node = sim_next(shown, node));) {
        sim_id first_alike = sim_next(shown, 0);
        while (hashes[first_alike] != hashes[node])
            first_alike = sim_next(shown, first_alike);
        if (first_alike == node)
            n++;
    }
    return n;
}

/* ---- the columns ---- */

static void add_to_column(excerpt *s, int32_t i, sim_id node)
{
    excerpt_column *c = &s->node_columns[i];
    s->node_columns_n = length_max(s->node_columns_n, i + 1);
    if (!c->n || node < c->first)
        c->first = node;
    if (node > c->last)
        c->last = node;
    c->nodes |= sim_one(node);
    c->n++;
}

/* Numbers the site of each node from 1, and returns how many different numbers are shown.  If
 * the page cannot have a column for each, all nodes get 0. */
static int32_t number_sites(const trace *t, sim_set shown, uint64_t *sites)
{
    for (uint32_t i = 0; i < t->sites.n; i++)
        for (sim_id id = 0; (id = sim_next(t->sites.at[i].nodes, id));)
            sites[id] = i + 1;
    if (count_different(sites, shown) > NODE_COLUMNS_MAX)
        memset(sites, 0, (SIM_NODES_MAX + 1) * sizeof *sites);
    return count_different(sites, shown);
}

/* The finest of the histories that needs at most `most` columns, or else the coarsest. */
static const uint64_t *choose_history(const histories *all, const uint64_t *links,
                                      sim_set shown, int32_t most)
{
    if (count_different(links, shown) <= most)
        return links;
    return count_different(all->logs, shown) <= most ? all->logs : all->roles;
}

/* The column of the nodes with this node's history, or the next free one. */
static int32_t column_of_alike(const excerpt *s, const uint64_t *history, sim_id node)
{
    int32_t i = 0;
    while (i < s->node_columns_n && history[s->node_columns[i].first] != history[node])
        i++;
    return i;
}

/* Puts more than `most` nodes into columns: one for each different history within a site.  If
 * those are still too many, the columns are handed out in this order:
 *
 *  1. Each site keeps one for its *rest*: the nodes that get no other.
 *  2. Each node that ever leads gets its own, until all columns number `most` or
 *     LEADER_COLUMNS, whichever is more.
 *  3. The other histories get what is left, from left to right. */
static void share_columns(excerpt *s, const node_order *order, sim_set shown, uint64_t *links,
                          int32_t most)
{
    histories all = {.leaders = 0};
    find_histories(s, &all);
    uint64_t sites[SIM_NODES_MAX + 1] = {0};
    const int32_t sites_n = number_sites(s->t, shown, sites);
    for (sim_id id = 0; (id = sim_next(shown, id));) {
        all.roles[id] = sim_hash_mix(sim_hash_final(all.roles[id]), sites[id]);
        all.logs[id] = sim_hash_mix(sim_hash_final(all.logs[id]), sites[id]);
        links[id] = sim_hash_mix(sim_hash_final(links[id]), all.logs[id]);
    }
    const uint64_t *history = choose_history(&all, links, shown, most);
    const int32_t for_rests = count_different(history, shown) > most ? sites_n : 0;
    int32_t for_leaders = length_min((int32_t)sim_count(all.leaders & shown),
                                     length_max(most, LEADER_COLUMNS) - for_rests);
    int32_t for_others = most - length_max(for_leaders, 0) - for_rests;
    int32_t rests[SIM_NODES_MAX + 1] = {0}; /* by site: 1 + the column of its rest, or 0 */
    for (uint32_t place = 0; place < order->n; place++) {
        const sim_id node = order->at[place];
        int32_t *columns_left = sim_has(all.leaders, node) ? &for_leaders : &for_others;
        int32_t column = column_of_alike(s, history, node);
        const bool is_new = column == s->node_columns_n;
        if (is_new && *columns_left > 0) {
            --*columns_left;
        } else if (is_new) {
            if (!rests[sites[node]])
                rests[sites[node]] = column + 1;
            column = rests[sites[node]] - 1;
        }
        excerpt_column *c = &s->node_columns[column];
        c->is_mixed |= c->n && all.logs[c->first] != all.logs[node];
        add_to_column(s, column, node);
    }
}

void excerpt_find_columns(excerpt *s)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    const sim_set shown = s->options.nodes & all ? s->options.nodes & all : all;
    const int32_t fit = (int32_t)s->options.width / COLUMN_MIN - 2;
    const int32_t most = length_min(length_max(fit, COLUMNS), NODE_COLUMNS_MAX);
    link_survey links = {.partitions = NULL};
    survey_links(s, shown, &links);
    s->has_partitions |= links.partitions_n > 0;
    memset(s->node_columns, 0, sizeof s->node_columns);
    s->node_columns_n = 0;
    add_sites(s->t, shown, &links);
    node_order order = s->options.order;
    if (!order.n)
        order_choose(shown, links.partitions, links.partitions_n, &order);
    free(links.partitions);
    assert(order.n == sim_count(shown));
    if ((int32_t)order.n > most)
        share_columns(s, &order, shown, links.histories, most);
    else
        for (uint32_t place = 0; place < order.n; place++)
            add_to_column(s, (int32_t)place, order.at[place]);
}

enum {                       /* left of all nodes, in this order */
       PLACE_NOWHERE = -2,   /* `beside` is empty, as in a run without sites or distances */
       PLACE_NOT_SHOWN = -1, /* neither its nodes nor their site have a column */
};

/* The index of the node column before which a client stands: the first one with its nodes, or
 * else with their site.  At the right edge it stands outside, where it is in no one's way. */
static int32_t client_place(const excerpt *s, const excerpt_column *client)
{
    if (!client->beside)
        return PLACE_NOWHERE;
    const sim_site *site = sim_site_of(&s->t->sites, sim_next(client->beside, 0));
    const sim_set choices[] = {client->beside, site ? site->nodes : 0};
    const int32_t n = s->node_columns_n;
    for (size_t k = 0; k < sizeof choices / sizeof *choices; k++) {
        const bool reaches_right_edge = s->node_columns[n - 1].nodes & choices[k];
        for (int32_t i = 0; i < n; i++)
            if (s->node_columns[i].nodes & choices[k])
                return i > 0 && reaches_right_edge ? n : i;
    }
    return PLACE_NOT_SHOWN;
}

void excerpt_arrange_columns(excerpt *s)
{
    s->columns_n = 0; /* the clients are collected here first, and then put among the nodes */
    figure_add_columns(s);
    load_lifelines_add_columns(s);
    excerpt_column clients[SIM_NODES_MAX];
    const int32_t clients_n = s->columns_n;
    memcpy(clients, s->columns, (size_t)clients_n * sizeof *clients);
    s->columns_n = 0;
    for (int32_t i = PLACE_NOWHERE; i <= s->node_columns_n; i++) {
        for (int32_t k = 0; k < clients_n; k++)
            if (client_place(s, &clients[k]) == i)
                s->columns[s->columns_n++] = clients[k];
        if (i < 0 || i == s->node_columns_n)
            continue;
        for (sim_id id = 0; (id = sim_next(s->node_columns[i].nodes, id));)
            s->column_of[id] = s->columns_n;
        s->columns[s->columns_n++] = s->node_columns[i];
    }
}

const sim_site *column_site(const excerpt *s, int32_t column)
{
    const sim_set nodes = s->columns[column].nodes | s->columns[column].beside;
    const sim_site *site = nodes ? sim_site_of(&s->t->sites, sim_next(nodes, 0)) : NULL;
    return site && !(nodes & ~site->nodes) ? site : NULL;
}

bool column_ends_site(const excerpt *s, int32_t column, int32_t side)
{
    const sim_site *site = column_site(s, column);
    const int32_t next = column + side;
    return site && (next < 0 || next == s->columns_n || column_site(s, next) != site);
}

/* ---- what is true of a whole column ---- */

static bool have_same_entries(const node_state *a, const node_state *b)
{
    if (!a->log != !b->log || a->commit != b->commit || a->outside != b->outside ||
        a->snapshot.index != b->snapshot.index)
        return false;
    return !a->log ||
           (a->log->at.index == b->log->at.index && a->log->at.term == b->log->at.term);
}

/* A summary names the node whose log it shows. */
void excerpt_compare_nodes(excerpt *s, sim_id node)
{
    if (s->column_of[node] < 0 || s->options.summary)
        return;
    const sim_set nodes = s->columns[s->column_of[node]].nodes;
    const node_state *own = &s->now[node];
    unsigned differs = 0;
    for (sim_id id = 0; (id = sim_next(nodes & ~sim_one(node), id));) {
        const node_state *other = &s->now[id];
        if (own->down != other->down || own->paused != other->paused ||
            (!own->down && own->role_id != other->role_id))
            differs |= DIFFERENT_ROLES;
        if (own->term != other->term)
            differs |= DIFFERENT_TERMS;
        if (!have_same_entries(own, other))
            differs |= DIFFERENT_ENTRIES;
        if (own->log && own->written != other->written)
            differs |= DIFFERENT_DISKS;
    }
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        s->now[id].differs = (uint8_t)differs;
}

/* Whether a node between its first and its last belongs to another shared column. */
static bool is_interleaved(const excerpt *s, const excerpt_column *c)
{
    if (c->n <= 2) /* its name has all its nodes */
        return false;
    for (sim_id id = c->first; id < c->last; id++)
        if (!sim_has(c->nodes, id) && s->column_of[id] >= 0 &&
            s->columns[s->column_of[id]].n > 1)
            return true;
    return false;
}

const char *columns_words(excerpt *s)
{
    sim_text words = {0};
    for (const excerpt_column *c = s->columns; c < s->columns + s->columns_n; c++)
        if (is_interleaved(s, c))
            sim_text_format(&words, "%s%s…%s is %s", words.len ? " · " : "",
                            s->t->names[c->first], s->t->names[c->last],
                            trace_servers_words(&s->arena, s->t, c->nodes));
    return words.len ? sim_arena_keep(&s->arena, &words) : NULL;
}

const char *moment_subjects(excerpt *s, const moment *m)
{
    if (m->kind != MOMENT_NODE || !m->effects || !s->columns[m->column].is_mixed)
        return NULL;
    sim_set nodes = 0;
    for (; m; m = m->next_joined)
        nodes |= sim_one(m->head.node);
    return words_join(&s->arena, trace_servers_words(&s->arena, s->t, nodes), ":", NULL);
}

const char *excerpt_column_build(excerpt *s, int32_t column, uint64_t seq)
{
    if (column_is_client(s, column))
        return "";
    const excerpt_column *c = &s->columns[column];
    const uint64_t before = seq ? seq - 1 : 0;
    const char *build = trace_build_at(s->t, c->first, before);
    if (!build)
        return "";
    for (sim_id id = c->first; (id = sim_next(c->nodes, id));)
        if (trace_build_at(s->t, id, before) != build)
            return "";
    return words_join(&s->arena, " (", build, ")", NULL);
}
