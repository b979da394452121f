/* log_causes.c - merges the servers' histories so that every cause precedes its effect.
 *
 * Raft orders some lines of different logs: a vote follows its request, and a leader is seen
 * after it has won. These pairs correct the clocks, and then decide where drift or stamps of
 * whole seconds would give a wrong order. */
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <stdlib.h>

#define JITTER_US (LOG_SECOND / 20)
/* An earlier report may be from before that server was wiped. */
#define SKEW_OF_NEW_CLUSTER_US (10 * LOG_MINUTE)
enum { NEIGHBORS_MAX = 64, CAUSE_LATE_US_MAX = 1000 };

typedef struct causes {
    log_facts all;
    log_facts histories[LOG_SERVER_SLOTS]; /* the merge takes facts off their fronts */
    uint32_t n;                            /* the highest server */
    sim_key_table firsts;                  /* see first_of() */
} causes;

/* ---- causes that a term identifies ---- */

/* The first such fact. Here, as in a fact's `after`, a fact is 1 + its position, and 0 is none.
 */
static uint32_t *first_of(causes *c, uint8_t kind, uint32_t server, uint32_t peer,
                          uint64_t term)
{
    return sim_key_value(&c->firsts, kind, server << 8 | peer, term);
}

static void index_causes(causes *c)
{
    for (uint32_t i = (uint32_t)c->all.n; i; i--) { /* backwards, so that the first one stays */
        const log_fact *fact = &c->all.at[i - 1];
        const uint8_t kind = fact->kind;
        if (fact->has_term && !fact->pre &&
            (kind == FACT_CANDIDATE || kind == FACT_CAMPAIGN || kind == FACT_LEADER ||
             kind == FACT_ASKS || kind == FACT_GRANTS || kind == FACT_REFUSES))
            *first_of(c, kind, fact->server, fact->peer, fact->term) = i;
    }
}

static uint32_t campaign_of(causes *c, uint32_t server, uint64_t term)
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
        if (sim_is_request(sim_message_classify(fact->text), SIM_RPC_APPEND))
            return FACT_LEADER;
        return sim_is_request(sim_message_classify(fact->text), SIM_RPC_VOTE) ? FACT_ASKS
                                                                              : FACT_SENDS;
    default:
        return FACT_REMOVED;
    }
}

static uint32_t certain_cause(causes *c, const log_fact *fact)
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
    return x->term != y->term ? SIM_COMPARE(x->term, y->term)
                              : SIM_COMPARE(x->position, y->position);
}

/* Two majorities share a voter, so a term is won after the previous winner began its campaign.
 * That winner may still learn of its victory later. So if the previous winner is another
 * server, the cause of a win is that campaign if it took long, and otherwise that win. */
static void chain_elections(causes *c)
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

/* ---- reports of a leader that come too early ---- */

/* A walk through a leader's history, up to the time of a report. */
typedef struct leader_walk {
    const log_fact *next;    /* the first fact after that time */
    const log_fact *win;     /* the first win from `next` on, or the history's end */
    const log_fact *deposed; /* since this fact it has not led; NULL: it may lead */
    bool has_led;
} leader_walk;

static void walk_until(leader_walk *w, log_facts history, int64_t us)
{
    const log_fact *const end = history.at + history.n;
    if (!w->next)
        w->next = w->win = history.at;
    for (; w->next < end && w->next->at_us <= us; w->next++) {
        const uint8_t kind = w->next->kind;
        if (kind == FACT_LEADER || kind == FACT_LEADING) {
            w->deposed = NULL;
            w->has_led = true;
        } else if (!w->deposed && (log_is_role(w->next) || kind == FACT_START)) {
            w->deposed = w->next;
        }
    }
    while (w->win < end && (w->win < w->next || w->win->kind != FACT_LEADER))
        w->win++;
}

static bool begins_without_data(log_facts history)
{
    return history.at->kind == FACT_START && history.at->has_term && !history.at->term;
}

/* A report without a term may name a server that does not lead by its own log. Either it
 * repeats old news, or it is caused by that server's next win, and the clocks differ. It is the
 * latter if a new cluster has no such old news, or if the win is nearer than the old news. */
static void pair_early_reports(causes *c, log_facts history)
{
    leader_walk walks[LOG_SERVER_SLOTS] = {0};
    for (log_fact *report = history.at; report < history.at + history.n; report++) {
        const log_facts leader = c->histories[report->peer];
        if (report->kind != FACT_SEES_LEADER || report->has_term || report->already ||
            report->peer == report->server || !leader.n || !report->stamp.form)
            continue;
        leader_walk *w = &walks[report->peer];
        walk_until(w, leader, report->at_us);
        if (w->win == leader.at + leader.n)
            continue;
        const int64_t early_us = w->win->at_us - report->at_us;
        const bool is_first_news =
            !w->has_led && begins_without_data(leader) && begins_without_data(history);
        const bool is_nearer = w->deposed && early_us < report->at_us - w->deposed->at_us;
        if (early_us > JITTER_US && ((is_first_news && early_us <= SKEW_OF_NEW_CLUSTER_US) ||
                                     (is_nearer && early_us <= LOG_MINUTE)))
            report->after = (uint32_t)(w->win - c->all.at) + 1;
    }
}

/* ---- causes that only the time identifies ---- */

/* Whether the peer's fact can be the cause, of this kind, of the fact. */
static bool fits_as_cause(const log_fact *cause, uint8_t kind, const log_fact *fact)
{
    return cause->kind == kind && cause->pre == fact->pre &&
           (kind == FACT_LEADER || cause->peer == fact->server) &&
           (!cause->has_term || !fact->has_term || cause->term == fact->term);
}

/* Pre-votes repeat within a term, and some lines have no term. Their cause is the nearest
 * fitting fact of the peer, and of equally near ones the first that has caused nothing yet. */
static uint32_t claim_probable_cause(causes *c, const log_fact *fact)
{
    const uint8_t kind = kind_of_cause(fact);
    const log_facts peer = c->histories[fact->peer];
    if (kind == FACT_REMOVED || !peer.n || !fact->stamp.form)
        return 0;
    size_t low = 0;
    SIM_LOWER_BOUND(low, peer.n, peer.at[low].at_us < fact->at_us);
    log_fact *best = NULL;
    int64_t best_us = fact->stamp.whole_seconds ? LOG_SECOND : JITTER_US; /* must be nearer */
    for (size_t i = low > NEIGHBORS_MAX ? low - NEIGHBORS_MAX : 0;
         i < peer.n && i < low + NEIGHBORS_MAX; i++) {
        log_fact *other = &peer.at[i];
        /* The clocks are corrected by now, so a much later line is a repeat, not the cause. */
        if (!fact->stamp.whole_seconds && other->at_us > fact->at_us + CAUSE_LATE_US_MAX)
            break;
        if (!fits_as_cause(other, kind, fact))
            continue;
        const int64_t distance_us = llabs(other->at_us - fact->at_us);
        const bool wins_tie = best && best->has_caused && !other->has_caused;
        if (distance_us < best_us || (distance_us == best_us && wins_tie)) {
            best = other;
            best_us = distance_us;
        }
    }
    if (!best)
        return 0;
    best->has_caused = kind != FACT_LEADER; /* one win causes any number of reports */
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

/* The fact's cause if that is not merged yet, so that it is still in its history; or NULL. */
static const log_fact *unmerged_cause(const causes *c, const log_fact *fact)
{
    const log_fact *cause = fact->after ? &c->all.at[fact->after - 1] : NULL;
    return cause && cause >= c->histories[cause->server].at ? cause : NULL;
}

/* Whether the fact must let its cause go first. */
static bool waits(const causes *c, const log_fact *fact)
{
    const log_fact *cause = unmerged_cause(c, fact);
    if (!cause)
        return false;
    if (fact->has_term && !fact->pre)
        return true; /* with a term, the pairing is trusted */
    if (fact->stamp.whole_seconds)
        return true; /* the stamps cannot order the facts of one second */
    /* Causes that only the time identifies can be wrong, and then wait for each other while the
     * other logs run ahead. So the fact does not wait for a log that is held up itself. */
    return !unmerged_cause(c, c->histories[cause->server].at);
}

/* The earliest history whose next fact does not wait for its cause. Causes in contradictory
 * logs can form a cycle, and then time alone decides. NULL: all facts are merged. */
static log_facts *next_history(causes *c)
{
    if (c->histories[0].n)
        return &c->histories[0]; /* the cluster's title, which has no server */
    log_facts *best = NULL;
    bool best_waits = true;
    for (log_facts *history = c->histories + 1; history <= c->histories + c->n; history++) {
        if (!history->n)
            continue;
        const bool it_waits = waits(c, history->at);
        if (!best || (best_waits && !it_waits) ||
            (it_waits == best_waits && precedes(history->at, best->at))) {
            best = history;
            best_waits = it_waits;
        }
    }
    return best;
}

void log_order_cluster(log_import *import, log_facts cluster)
{
    causes *c = sim_alloc(sizeof *c);
    log_fact *const end = cluster.at + cluster.n;
    c->all = cluster;
    for (log_facts history = {0}; log_next_server(cluster, &history);) {
        c->n = history.at->server;
        c->histories[c->n] = history;
    }
    index_causes(c);
    for (log_fact *fact = cluster.at; fact < end; fact++)
        fact->after = certain_cause(c, fact);
    chain_elections(c);
    for (uint32_t server = 1; server <= c->n; server++)
        pair_early_reports(c, c->histories[server]);
    log_shift_clocks(import, cluster);
    for (log_fact *fact = cluster.at; fact < end; fact++)
        if (!fact->after)
            fact->after = claim_probable_cause(c, fact);
    uint64_t order = 0;
    for (log_facts *history; (history = next_history(c));) {
        history->at->order = order++;
        history->at++;
        history->n--;
    }
    log_sort(&cluster, log_by_order);
    sim_key_table_free(&c->firsts);
    free(c);
}
