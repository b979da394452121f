/* log_clusters.c - separates clusters whose terms have nothing to do with each other. Judged
 * together, they would have two leaders in one term.
 *
 * Each step writes a group number to the facts' `piece`, and the groups become clusters. */
#include "traces/import/log_facts.h"

#include <stdlib.h>

static void renumber(log_import *import, uint32_t (*group)(log_import *, log_facts))
{
    uint32_t next = 0;
    for (log_facts cluster = {0}; log_next_cluster(import->facts, &cluster);) {
        for (size_t i = 0; i < cluster.n; i++)
            cluster.at[i].piece = 0;
        const uint32_t groups = group(import, cluster);
        for (size_t i = 0; i < cluster.n; i++)
            cluster.at[i].cluster = next + cluster.at[i].piece;
        next += groups;
    }
    log_sort(&import->facts, log_by_server);
}

/* ---- servers that do not know each other ---- */

static sim_set connected_to(sim_set group, const sim_set *knows)
{
    for (sim_set before = 0; group != before;) {
        before = group;
        for (size_t id = 1; id <= SIM_NODES_MAX; id++)
            group |= knows[id] & group ? knows[id] : 0;
    }
    return group;
}

/* Not knowing each other is not enough, because an excerpt may have one line of each server.
 * The groups must also list different voters or give different cluster IDs. */
static uint32_t group_strangers(log_import *import, log_facts cluster)
{
    sim_set knows[LOG_SERVER_SLOTS] = {0}, left = 0, with_voters = 0;
    const char *ids[LOG_SERVER_SLOTS] = {0}, *first_id = NULL;
    uint32_t groups[LOG_SERVER_SLOTS] = {0}, n = 0;
    bool first_has_voters = false;
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        const sim_set own = fact->server ? sim_one((sim_id)fact->server) : 0;
        knows[fact->server] |=
            own | fact->voters | (fact->peer ? sim_one((sim_id)fact->peer) : 0);
        ids[fact->server] = fact->kind == FACT_CLUSTER ? fact->text : ids[fact->server];
        with_voters |= fact->voters ? own : 0;
        left |= own;
    }
    for (sim_id first = 0, other = 0; (other = sim_next(left, other));) {
        const sim_set group = connected_to(sim_one(other), knows);
        const char *id = NULL;
        left &= ~group;
        for (sim_id member = 0; (member = sim_next(group, member));)
            id = ids[member] ? ids[member] : id;
        if (!first && (id || group & with_voters)) {
            first = other;
            first_id = id;
            first_has_voters = (group & with_voters) != 0;
        } else if ((first_has_voters && group & with_voters) ||
                   (id && first_id && id != first_id)) {
            n++;
            for (sim_id member = 0; (member = sim_next(group, member));)
                groups[member] = n;
            log_warn(import,
                     "%s and %s belong to different clusters, which are judged separately. If "
                     "they should form one cluster, this is a split brain.",
                     import->result.servers[first].name, import->result.servers[other].name);
        }
    }
    for (log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        fact->piece = groups[fact->server];
        fact->kind = fact->kind == FACT_CLUSTER ? FACT_REMOVED : fact->kind;
    }
    return n + 1;
}

/* ---- a cluster that was wiped and made again ---- */

typedef struct lifetime {
    log_fact *begin;      /* its first fact in the current generation */
    log_fact *next, *end; /* the facts that are not visited yet */
    log_fact *last_start; /* its latest restart that may have been without data */
    log_fact *next_birth; /* no start before this one is both unvisited and without data */
    const log_fact
        *known;   /* the newest election when it lost its data, until it sees a leader */
    bool has_run; /* in this generation, so a further start is a restart */
} lifetime;

static bool is_birth(const log_fact *fact)
{
    return fact->kind == FACT_START && fact->next_term <= 1;
}

/* The server's first fact in the generation that begins at `birth`, or NULL. */
static log_fact *boundary_of(lifetime *life, const log_fact *birth)
{
    while (life->next_birth < life->end &&
           (life->next_birth < life->next || life->next_birth == life->begin ||
            !is_birth(life->next_birth)))
        life->next_birth++;
    if (life->last_start &&
        (life->next_birth == life->end || llabs(life->last_start->at_us - birth->at_us) <=
                                              llabs(life->next_birth->at_us - birth->at_us)))
        return life->last_start;
    return life->next_birth < life->end ? life->next_birth : NULL;
}

static bool precedes(const log_fact *a, const log_fact *b)
{
    return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

/* False: most servers have kept their data, so it is still the same cluster. */
static bool begin_generation(lifetime *lives, size_t n, const log_fact *birth, uint32_t number)
{
    int balance = 0;
    for (lifetime *life = lives; life < lives + n; life++) {
        if (!precedes(life->begin, birth))
            continue;
        if (boundary_of(life, birth))
            balance++;
        else if (life->begin->piece + 1 == number)
            balance -= precedes(birth, life->end - 1);
    }
    for (lifetime *life = lives; balance > 0 && life < lives + n; life++) {
        log_fact *first = precedes(life->begin, birth) ? boundary_of(life, birth) : life->begin;
        if (first) {
            first->piece = number;
            *life = (lifetime){first, first > life->next ? first : life->next, life->end,
                               .next_birth = life->next_birth, .has_run = first < life->next};
        }
    }
    return balance > 0;
}

static lifetime *earliest(lifetime *lives, size_t n)
{
    lifetime *first = NULL;
    for (lifetime *life = lives; life < lives + n; life++)
        if (life->next < life->end && (!first || precedes(life->next, first->next)))
            first = life;
    return first;
}

/* A generation begins if a server that lost its data sees a term being won a second time. */
static uint32_t group_generations(log_import *import, log_facts cluster)
{
    lifetime lives[LOG_SERVER_SLOTS];
    size_t n = 0;
    uint32_t generation = 0;
    const log_fact *newest = NULL;
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        if (history.at->server)
            lives[n++] = (lifetime){history.at, history.at, history.at + history.n,
                                    .next_birth = history.at};
    for (lifetime *life; (life = earliest(lives, n));) {
        log_fact *fact = life->next++;
        if (fact->kind == FACT_START && life->has_run && newest &&
            (is_birth(fact) || (!fact->has_term && !life->known))) {
            life->last_start = fact;
            life->known = is_birth(fact) ? newest : NULL;
        }
        life->has_run |= fact->kind <= FACT_STOP;
        if (!fact->has_term || (fact->kind != FACT_LEADER && fact->kind != FACT_SEES_LEADER))
            continue;
        const log_fact *old = life->known, *birth = life->last_start;
        const bool won_again = old && fact->term <= old->term &&
                               (fact->kind == FACT_LEADER || fact->term < old->term ||
                                fact->peer != (old->peer ? old->peer : old->server));
        if (won_again && begin_generation(lives, n, birth, generation + 1)) {
            if (!generation++ && !import->clusters_n)
                log_warn(import,
                         "Servers start again without their data at %s. The new cluster is "
                         "judged separately. If the old one still runs, this is a split brain.",
                         log_place(import, birth));
            newest = NULL;
        }
        life->known = NULL;
        newest = !newest || fact->term > newest->term ? fact : newest;
    }
    for (log_fact *fact = cluster.at + 1; fact < cluster.at + cluster.n; fact++)
        if (!fact->piece && fact->server == fact[-1].server)
            fact->piece = fact[-1].piece;
    return generation + 1;
}

void log_separate_clusters(log_import *import)
{
    renumber(import, group_strangers);
    renumber(import, group_generations);
}
