/* log_clusters.c - separates clusters whose terms have nothing to do with each other. Judged
 * together, they could have two leaders in one term. There are two cases:
 *
 *   - The logs have unconnected groups of servers.
 *   - The same servers were wiped and formed a cluster again, which is a new generation. For
 *     example, n1 wins term 2, all three servers start again in term 0, and n3 wins term 2.
 *
 * Each of the two steps numbers the facts' `subcluster` from 0, and returns the count. */
#include "traces/import/log_facts.h"

#include <stdlib.h>

static void split_clusters(log_import *import, uint32_t (*step)(log_import *, log_facts))
{
    uint32_t next = 0;
    for (log_facts cluster = {0}; log_next_cluster(import->facts, &cluster);) {
        for (size_t i = 0; i < cluster.n; i++)
            cluster.at[i].subcluster = 0;
        const uint32_t groups = step(import, cluster);
        for (size_t i = 0; i < cluster.n; i++)
            cluster.at[i].cluster = next + cluster.at[i].subcluster;
        next += groups;
    }
    log_sort(&import->facts, log_by_server);
}

/* ---- servers that do not know each other ---- */

/* The group with all servers that are linked to it, directly or through others. `knows` has,
 * for each server with a log, itself and those that its lines name. */
static sim_set connected_to(sim_set group, const sim_set *knows)
{
    for (sim_set before = 0; group != before;) {
        before = group;
        for (size_t id = 1; id <= SIM_NODES_MAX; id++)
            if (knows[id] & group)
                group |= knows[id];
    }
    return group;
}

/* Not knowing each other is not enough, because an excerpt may have one line of each server.
 * The groups must also list different voters or give different cluster IDs. The first
 * group that does either is the reference, with which the others are compared. */
static uint32_t number_unconnected_groups(log_import *import, log_facts cluster)
{
    sim_set knows[LOG_SERVER_SLOTS] = {0}, ungrouped = 0, with_voters = 0;
    const char *cluster_ids[LOG_SERVER_SLOTS] = {0};
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        const sim_set own = sim_one((sim_id)fact->server);
        knows[fact->server] |= own | fact->voters | sim_one((sim_id)fact->peer);
        if (fact->kind == FACT_CLUSTER)
            cluster_ids[fact->server] = fact->text;
        if (fact->voters)
            with_voters |= own;
        ungrouped |= own;
    }
    struct identity {
        sim_id server; /* one of the group */
        const char *cluster_id;
        bool has_voters;
    } reference = {0};
    uint32_t numbers[LOG_SERVER_SLOTS] = {0}, n = 1;
    for (sim_id server = 0; (server = sim_next(ungrouped, server));) {
        const sim_set members = connected_to(sim_one(server), knows);
        struct identity group = {server, .has_voters = (members & with_voters) != 0};
        ungrouped &= ~members;
        for (sim_id member = 0; (member = sim_next(members, member));)
            if (cluster_ids[member])
                group.cluster_id = cluster_ids[member];
        const bool has_other_id = group.cluster_id && reference.cluster_id &&
                                  group.cluster_id != reference.cluster_id;
        if (!reference.server && (group.cluster_id || group.has_voters)) {
            reference = group;
        } else if ((reference.has_voters && group.has_voters) || has_other_id) {
            for (sim_id member = 0; (member = sim_next(members, member));)
                numbers[member] = n;
            n++;
            log_warn(import,
                     "%s and %s belong to different clusters, which are judged separately. If "
                     "they should form one cluster, this is a split brain.",
                     import->result.servers[reference.server].name,
                     import->result.servers[server].name);
        }
    }
    for (log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        fact->subcluster = numbers[fact->server];
        if (fact->kind == FACT_CLUSTER) /* no later stage needs the ID */
            fact->kind = FACT_REMOVED;
    }
    return n;
}

/* ---- a cluster that was wiped and made again ---- */

/* One server's history, while all histories are visited in the order of time. A birth is a
 * start whose next known term is 0 or 1, so that the server seems to have no data. */
typedef struct lifetime {
    log_fact *begin;      /* its first fact in its latest generation */
    log_fact *next, *end; /* the facts that are not visited yet */
    log_fact *past_birth; /* a visited restart that may have been a birth, or NULL */
    log_fact *next_birth; /* where the search for an unvisited birth goes on */
    /* The newest election at its certain birth, until it next names a leader with a term, or
     * enters a new generation. */
    const log_fact *forgotten;
    bool has_run; /* in this generation, so a further start is a restart */
} lifetime;

static bool is_birth(const log_fact *fact)
{
    return fact->kind == FACT_START && fact->next_term <= 1;
}

/* The server's own birth that belongs to another server's `birth`, or NULL if it has none. Of
 * its past birth and its next one, that is the nearer in time. */
static log_fact *find_own_birth(lifetime *life, const log_fact *birth)
{
    while (life->next_birth < life->end &&
           (life->next_birth < life->next || life->next_birth == life->begin ||
            !is_birth(life->next_birth)))
        life->next_birth++;
    log_fact *const past = life->past_birth, *const next = life->next_birth;
    if (next == life->end)
        return past;
    if (past && llabs(past->at_us - birth->at_us) <= llabs(next->at_us - birth->at_us))
        return past;
    return next;
}

static bool precedes(const log_fact *a, const log_fact *b)
{
    return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

/* Whether more servers have a birth of their own than go on with their data. Otherwise it is
 * still the same cluster. A server whose log begins after the birth counts for neither side.
 * One without a birth counts only if it is in this generation, and logs after the birth. */
static bool most_are_wiped(lifetime *lives, size_t n, const log_fact *birth,
                           uint32_t generation)
{
    size_t wiped = 0, going_on = 0;
    for (lifetime *life = lives; life < lives + n; life++) {
        if (!precedes(life->begin, birth))
            continue;
        if (find_own_birth(life, birth))
            wiped++;
        else if (life->begin->subcluster == generation && precedes(birth, life->end - 1))
            going_on++;
    }
    return wiped > going_on;
}

/* Marks each server's first fact in the new generation. A server that has logged before this
 * birth, and has none of its own, stays in the old one. */
static void begin_generation(lifetime *lives, size_t n, const log_fact *birth,
                             uint32_t generation)
{
    for (lifetime *life = lives; life < lives + n; life++) {
        log_fact *first =
            precedes(life->begin, birth) ? find_own_birth(life, birth) : life->begin;
        if (!first)
            continue;
        first->subcluster = generation;
        const bool is_visited = first < life->next;
        *life = (lifetime){.begin = first,
                           .next = is_visited ? life->next : first,
                           .end = life->end,
                           .next_birth = life->next_birth,
                           .has_run = is_visited};
    }
}

static lifetime *earliest(lifetime *lives, size_t n)
{
    lifetime *first = NULL;
    for (lifetime *life = lives; life < lives + n; life++)
        if (life->next < life->end && (!first || precedes(life->next, first->next)))
            first = life;
    return first;
}

/* `newest` is the election with the highest term since this generation began, or NULL. */
static void note_restart(lifetime *life, log_fact *start, const log_fact *newest)
{
    if (!life->has_run || !newest)
        return; /* there is nothing to forget yet */
    if (is_birth(start)) {
        life->past_birth = start;
        life->forgotten = newest;
    } else if (!start->has_term && !life->forgotten) {
        /* It may be a birth. That can be a boundary, but begins no generation by itself. */
        life->past_birth = start;
    }
}

/* Whether an election cannot follow the `old` one in the same cluster. Each fact is a win or
 * a report of a leader, with its term. */
static bool is_won_again(const log_fact *fact, const log_fact *old)
{
    if (fact->term != old->term)
        return fact->term < old->term;
    /* A wiped server may rejoin and see the old leader, but cannot win that term itself. */
    const uint32_t old_leader = old->peer ? old->peer : old->server;
    return fact->kind == FACT_LEADER || fact->peer != old_leader;
}

/* A generation begins if the first election that a server sees after its birth cannot follow
 * the one that it has forgotten, and more servers have lost their data than go on with it. */
static uint32_t number_generations(log_import *import, log_facts cluster)
{
    lifetime lives[LOG_SERVER_SLOTS];
    size_t n = 0;
    uint32_t generation = 0;
    const log_fact *newest = NULL;
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        if (history.at->server)
            lives[n++] = (lifetime){.begin = history.at,
                                    .next = history.at,
                                    .end = history.at + history.n,
                                    .next_birth = history.at};
    for (lifetime *life; (life = earliest(lives, n));) {
        log_fact *fact = life->next++;
        if (fact->kind == FACT_START)
            note_restart(life, fact, newest);
        if (log_is_protocol_step(fact) || fact->kind == FACT_START || fact->kind == FACT_STOP)
            life->has_run = true;
        if (!fact->has_term || (fact->kind != FACT_LEADER && fact->kind != FACT_SEES_LEADER))
            continue;
        const log_fact *birth = life->past_birth;
        if (life->forgotten && is_won_again(fact, life->forgotten) &&
            most_are_wiped(lives, n, birth, generation)) {
            generation++;
            begin_generation(lives, n, birth, generation);
            newest = NULL;
            /* If lines announce new clusters, as those of tests do, this is no surprise. */
            if (generation == 1 && !import->clusters_n)
                log_warn(import,
                         "Servers start again without their data at %s. The new cluster is "
                         "judged separately. If the old one still runs, this is a split brain.",
                         log_place(import, birth));
        }
        life->forgotten = NULL;
        if (!newest || fact->term > newest->term)
            newest = fact;
    }
    /* Only the first fact of a server in each generation has its number so far. */
    for (log_fact *fact = cluster.at + 1; fact < cluster.at + cluster.n; fact++)
        if (!fact->subcluster && fact->server == fact[-1].server)
            fact->subcluster = fact[-1].subcluster;
    return generation + 1;
}

void log_separate_clusters(log_import *import)
{
    split_clusters(import, number_unconnected_groups);
    split_clusters(import, number_generations);
}
