/* log_clocks.c - merges the servers' histories, although their clocks differ.
 *
 * Raft orders some lines of different logs: a vote follows its request, and a leader is seen
 * after it has won. Each such pair bounds the difference of two clocks. A clock is shifted by
 * the least amount that satisfies its bounds. The merge then keeps every cause before its
 * effect, which also covers drift and stamps of whole seconds. */
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <stdlib.h>

#define UNBOUNDED    (INT64_MIN / 4)
#define ZONE_STEP_US (15 * LOG_MINUTE)
#define JITTER_US    (LOG_SECOND / 20)
enum { NEIGHBORS_MAX = 64 };

typedef int64_t bounds[LOG_SERVER_SLOTS][LOG_SERVER_SLOTS];

typedef struct clocks {
    log_facts all, histories[LOG_SERVER_SLOTS];
    uint32_t n; /* the highest server */
    key_table
        firsts;   /* by kind, server, peer and term: 1 + the position of the first such fact */
    bounds least; /* shift[b] - shift[a] >= least[a][b] */
    int64_t shift[LOG_SERVER_SLOTS];
} clocks;

/* ---- causes that a term identifies ---- */

static uint32_t *first_of(clocks *c, uint8_t kind, uint32_t server, uint32_t peer,
                          uint64_t term)
{
    return key_value(&c->firsts, kind, server << 8 | peer, term);
}

static void index_causes(clocks *c)
{
    for (uint32_t i = (uint32_t)c->all.n; i; i--) {
        const log_fact *fact = &c->all.at[i - 1];
        const uint8_t kind = fact->kind;
        if (fact->has_term && !fact->pre &&
            (kind == FACT_CANDIDATE || kind == FACT_CAMPAIGN || kind == FACT_LEADER ||
             kind == FACT_ASKS || kind == FACT_GRANTS || kind == FACT_REFUSES))
            *first_of(c, kind, fact->server, fact->peer, fact->term) = i;
    }
}

static uint32_t campaign_of(clocks *c, uint32_t server, uint64_t term)
{
    const uint32_t candidate = *first_of(c, FACT_CANDIDATE, server, 0, term);
    return candidate ? candidate : *first_of(c, FACT_CAMPAIGN, server, 0, term);
}

/* The kind of the peer's fact that causes this one, or FACT_REMOVED. */
static uint8_t kind_of_cause(const log_fact *fact)
{
    if (fact->peer == fact->server)
        return FACT_REMOVED;
    switch (fact->kind) {
    case FACT_GRANTS:
    case FACT_REFUSES:
    case FACT_IGNORES:
        return FACT_ASKS;
    case FACT_GRANTED_BY:
        return FACT_GRANTS;
    case FACT_REFUSED_BY:
        return FACT_REFUSES;
    case FACT_SEES_LEADER:
        return FACT_LEADER;
    case FACT_RECEIVES:
        if (strcmp(fact->text, "AppendEntries") == 0)
            return FACT_LEADER;
        return strcmp(fact->text, "RequestVote") == 0 ? FACT_ASKS : FACT_SENDS;
    default:
        return FACT_REMOVED;
    }
}

static uint32_t certain_cause(clocks *c, const log_fact *fact)
{
    const uint8_t kind = kind_of_cause(fact);
    if (!fact->has_term || fact->pre || kind == FACT_REMOVED)
        return 0;
    const uint32_t cause =
        *first_of(c, kind, fact->peer, kind == FACT_LEADER ? 0 : fact->server, fact->term);
    return !cause && kind == FACT_ASKS ? campaign_of(c, fact->peer, fact->term) : cause;
}

typedef struct election {
    uint64_t term;
    uint32_t position;
} election;

static int by_term(const void *a, const void *b)
{
    const election *x = a, *y = b;
    return x->term != y->term ? LOG_COMPARE(x->term, y->term)
                              : LOG_COMPARE(x->position, y->position);
}

/* Two majorities share a voter, so a term is won after the previous winner began its campaign.
 * That winner may still learn of its victory later. */
static void chain_elections(clocks *c)
{
    election *won = sim_alloc(c->all.n * sizeof *won);
    size_t n = 0;
    for (uint32_t i = 0; i < c->all.n; i++) {
        const log_fact *fact = &c->all.at[i];
        if (fact->kind == FACT_LEADER &&
            *first_of(c, FACT_LEADER, fact->server, 0, fact->term) == i + 1)
            won[n++] = (election){fact->term, i};
    }
    qsort(won, n, sizeof *won, by_term);
    for (size_t i = 1; i < n; i++) {
        const log_fact *old = &c->all.at[won[i - 1].position];
        log_fact *fact = &c->all.at[won[i].position];
        const uint32_t campaign = campaign_of(c, old->server, old->term);
        const bool won_late =
            campaign && c->all.at[campaign - 1].at_us + JITTER_US < old->at_us;
        if (old->term < fact->term && old->server != fact->server)
            fact->after = won_late ? campaign : won[i - 1].position + 1;
    }
    free(won);
}

/* ---- shifts ---- */

/* False after the clock was set back, and for a line without a stamp. */
static bool shows_clock(const log_fact *fact)
{
    return fact->stamp.form && fact->at_us - fact->stamp.us < LOG_SECOND;
}

static void collect_bounds(clocks *c)
{
    for (uint32_t a = 0; a <= c->n; a++)
        for (uint32_t b = 0; b <= c->n; b++)
            c->least[a][b] = UNBOUNDED;
    for (const log_fact *fact = c->all.at; fact < c->all.at + c->all.n; fact++) {
        const log_fact *cause = fact->after ? &c->all.at[fact->after - 1] : NULL;
        if (!cause || !shows_clock(cause) || !shows_clock(fact))
            continue;
        int64_t early = cause->stamp.us - fact->stamp.us;
        if (fact->stamp.whole_seconds)
            early -= cause->stamp.us % LOG_SECOND;
        if (early > c->least[cause->server][fact->server])
            c->least[cause->server][fact->server] = early;
    }
}

/* Adds the bounds that follow through a third server, unless they contradict a known one. */
static void chain_bounds(clocks *c)
{
    for (uint32_t via = 1; via <= c->n; via++) {
        for (uint32_t a = 1; a <= c->n; a++) {
            for (uint32_t b = 1; b <= c->n && c->least[a][via] != UNBOUNDED; b++) {
                const int64_t sum = c->least[a][via] + c->least[via][b];
                if (a != b && c->least[via][b] != UNBOUNDED && sum > c->least[a][b] &&
                    sum + c->least[b][a] <= 0 && sum < -UNBOUNDED / LOG_SERVER_SLOTS)
                    c->least[a][b] = sum;
            }
        }
    }
}

/* With drift, the bounds cross. Any value between them is then equally good. */
static int64_t between(int64_t value, int64_t one, int64_t other)
{
    const int64_t low = one < other ? one : other, high = one < other ? other : one;
    value = value < low ? low : value;
    return value > high ? high : value;
}

static int64_t least_shift(const clocks *c, sim_id server, sim_set placed)
{
    int64_t low = UNBOUNDED, high = -UNBOUNDED;
    for (sim_id other = 0; (other = sim_next(placed, other));) {
        if (c->least[other][server] != UNBOUNDED &&
            c->shift[other] + c->least[other][server] > low)
            low = c->shift[other] + c->least[other][server];
        if (c->least[server][other] != UNBOUNDED &&
            c->shift[other] - c->least[server][other] < high)
            high = c->shift[other] - c->least[server][other];
    }
    const int64_t shift = between(0, low, high);
    const int64_t zone =
        (shift + (shift < 0 ? -ZONE_STEP_US : ZONE_STEP_US) / 2) / ZONE_STEP_US * ZONE_STEP_US;
    return between(zone, low, high) == zone ? zone : shift; /* probably another time zone */
}

/* The clocks with the fewest contradictions are placed first, so they stay as they are. */
static void choose_shifts(clocks *c)
{
    sim_set placed = 0;
    for (uint32_t allowed = 0; allowed < 2 * c->n; allowed++) {
        for (sim_id server = 1; server <= c->n; server++) {
            if (placed & sim_one(server) || !c->histories[server].n)
                continue;
            uint32_t distrust = !c->histories[server].at->stamp.has_zone;
            for (uint32_t other = 1; other <= c->n; other++)
                distrust += c->least[server][other] > 0 || c->least[other][server] > 0 ? 2 : 0;
            if (distrust == allowed) {
                c->shift[server] = least_shift(c, server, placed);
                placed |= sim_one(server);
            }
        }
    }
}

/* ---- causes that only the time identifies ---- */

/* Pre-votes repeat within a term, and some lines have no term. Their cause is the nearest
 * fitting fact of the peer, and of equally near ones the first that has caused nothing yet. */
static uint32_t probable_cause(clocks *c, const log_fact *fact)
{
    const uint8_t kind = kind_of_cause(fact);
    const log_facts peer = c->histories[fact->peer];
    if (kind == FACT_REMOVED || !peer.n || !fact->stamp.form)
        return 0;
    size_t low = 0;
    for (size_t high = peer.n; low < high;) {
        const size_t middle = (low + high) / 2;
        if (peer.at[middle].at_us < fact->at_us)
            low = middle + 1;
        else
            high = middle;
    }
    log_fact *best = NULL;
    int64_t best_distance = fact->stamp.whole_seconds ? 2 * LOG_SECOND : 2 * JITTER_US;
    for (size_t i = low > NEIGHBORS_MAX ? low - NEIGHBORS_MAX : 0;
         i < peer.n && i < low + NEIGHBORS_MAX; i++) {
        log_fact *other = &peer.at[i];
        const int64_t distance = 2 * llabs(other->at_us - fact->at_us) + other->has_caused;
        if (other->kind == kind && other->pre == fact->pre && distance < best_distance &&
            (kind == FACT_LEADER || other->peer == fact->server) &&
            (!other->has_term || !fact->has_term || other->term == fact->term)) {
            best = other;
            best_distance = distance;
        }
    }
    if (!best)
        return 0;
    best->has_caused = kind != FACT_LEADER;
    return (uint32_t)(best - c->all.at) + 1;
}

/* ---- the merge ---- */

static bool precedes(const log_fact *a, const log_fact *b)
{
    if (a->at_us != b->at_us)
        return a->at_us < b->at_us;
    if (a->part != b->part && a->nearby_term != b->nearby_term)
        return a->nearby_term < b->nearby_term;
    return a->order < b->order;
}

static bool waits(const clocks *c, const log_fact *fact)
{
    const log_fact *cause = fact->after ? &c->all.at[fact->after - 1] : NULL;
    return cause && cause >= c->histories[cause->server].at;
}

/* The earliest history whose next fact does not wait for its cause. Causes in contradictory
 * logs can form a cycle, and then time alone decides. */
static log_facts *next_history(clocks *c)
{
    log_facts *best = NULL;
    bool best_waits = true;
    for (log_facts *history = c->histories; history <= c->histories + c->n; history++) {
        if (!history->n)
            continue;
        const bool it_waits = waits(c, history->at);
        if (!best || (it_waits == best_waits ? precedes(history->at, best->at) : best_waits)) {
            best = history;
            best_waits = it_waits;
        }
    }
    return c->histories[0].n ? c->histories : best; /* the cluster's title */
}

void log_order_cluster(log_import *import, log_facts cluster)
{
    clocks *c = sim_alloc(sizeof *c);
    log_fact *const end = cluster.at + cluster.n;
    c->all = cluster;
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        c->histories[c->n = history.at->server] = history;
    index_causes(c);
    for (log_fact *fact = cluster.at; fact < end; fact++)
        fact->after = certain_cause(c, fact);
    chain_elections(c);
    collect_bounds(c);
    chain_bounds(c);
    choose_shifts(c);
    for (log_fact *fact = cluster.at; fact < end; fact++) {
        fact->at_us += c->shift[fact->server];
        import->result.servers[fact->server].clock_shift_us = c->shift[fact->server];
    }
    for (log_fact *fact = cluster.at; fact < end; fact++)
        fact->after = fact->after ? fact->after : probable_cause(c, fact);
    uint64_t order = 0;
    for (log_facts *history; (history = next_history(c)); history->n--)
        history->at++->order = order++;
    log_sort(&cluster, log_by_order);
    key_table_free(&c->firsts);
    free(c);
}
