/* log_clocks.c - estimates how much each server's clock differs from the others.
 *
 * A cause and its effect in two logs bound the difference of their clocks. A clock is shifted
 * by the least amount that satisfies its bounds, unless there is evidence for more. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <inttypes.h>
#include <stdlib.h>

#define UNBOUNDED    (INT64_MIN / 4)
#define ZONE_STEP_US (15 * LOG_MINUTE)
enum { REPORTS_MAX = 16, GUESSES_MAX = 8192 };

typedef struct clocks {
    log_facts all, histories[LOG_SERVER_SLOTS];
    sim_id n;                                          /* the highest server */
    int64_t least[LOG_SERVER_SLOTS][LOG_SERVER_SLOTS]; /* shift[b] - shift[a] >= least[a][b] */
    int64_t shift[LOG_SERVER_SLOTS];
    int64_t guesses[GUESSES_MAX]; /* for the shift of one server */
    size_t guesses_n;
} clocks;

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

static int64_t nearest_zone(int64_t shift)
{
    return (shift + (shift < 0 ? -ZONE_STEP_US : ZONE_STEP_US) / 2) / ZONE_STEP_US *
           ZONE_STEP_US;
}

/* A report of a new leader without a term may belong to any election of that leader. Each
 * pairing suggests a shift for the one of the two servers that is not placed yet. */
static void add_guesses(clocks *c, sim_id witness, sim_id leader, sim_id placed)
{
    const log_facts reports = c->histories[witness], wins = c->histories[leader];
    uint32_t known = 0, n = 0;
    for (const log_fact *report = reports.at;
         report < reports.at + reports.n && n < REPORTS_MAX; report++) {
        if (report->kind != FACT_SEES_LEADER || report->has_term || report->peer == known)
            continue;
        known = report->peer;
        n += known == leader;
        int64_t previous_us = UNBOUNDED;
        for (const log_fact *win = wins.at;
             known == leader && win < wins.at + wins.n && c->guesses_n < GUESSES_MAX; win++) {
            if (win->kind != FACT_LEADER || win->at_us - previous_us <= LOG_SECOND)
                continue;
            previous_us = win->at_us;
            const int64_t early = win->at_us - report->at_us;
            c->guesses[c->guesses_n++] = c->shift[placed] + (placed == leader ? early : -early);
        }
    }
}

static int by_value(const void *a, const void *b)
{
    return SIM_COMPARE(*(const int64_t *)a, *(const int64_t *)b);
}

/* Returns the shift on which most guesses agree. Clocks that do not contradict each other are
 * shifted only by a whole time zone. */
static int64_t best_guess(clocks *c, int64_t low, int64_t high, bool zone_is_known)
{
    const int64_t least = between(0, low, high);
    int64_t best = least;
    size_t most = 1;
    qsort(c->guesses, c->guesses_n, sizeof *c->guesses, by_value);
    for (size_t i = 0, end = 0; i < c->guesses_n; i++) {
        while (end < c->guesses_n && c->guesses[end] - c->guesses[i] <= LOG_SECOND)
            end++;
        const int64_t guess = c->guesses[(i + end) / 2];
        const bool is_zone = llabs(guess - nearest_zone(guess)) <= LOG_SECOND;
        const int64_t shift = between(is_zone ? nearest_zone(guess) : guess, low, high);
        if (llabs(shift - guess) <= LOG_SECOND && (least || (is_zone && !zone_is_known)) &&
            (end - i > most || (end - i == most && llabs(shift) < llabs(best)))) {
            most = end - i;
            best = shift;
        }
    }
    return best;
}

static int64_t shift_of(clocks *c, sim_id server, sim_set placed)
{
    bool zone_is_known = c->histories[server].at->stamp.has_zone;
    c->guesses_n = 0;
    int64_t low = UNBOUNDED, high = -UNBOUNDED;
    for (sim_id other = 0; (other = sim_next(placed, other));) {
        add_guesses(c, server, other, other);
        add_guesses(c, other, server, other);
        zone_is_known &= c->histories[other].at->stamp.has_zone;
        if (c->least[other][server] != UNBOUNDED &&
            c->shift[other] + c->least[other][server] > low)
            low = c->shift[other] + c->least[other][server];
        if (c->least[server][other] != UNBOUNDED &&
            c->shift[other] - c->least[server][other] < high)
            high = c->shift[other] - c->least[server][other];
    }
    const int64_t shift = best_guess(c, low, high, zone_is_known);
    const int64_t rounded = nearest_zone(shift);
    return rounded >= low && rounded <= high && llabs(rounded - shift) <= LOG_MINUTE ? rounded
                                                                                     : shift;
}

/* The clocks with the fewest contradictions are placed first, so they stay as they are. */
static void choose_shifts(clocks *c)
{
    sim_set placed = 0;
    for (uint32_t allowed = 0; allowed < 2U * c->n; allowed++) {
        for (sim_id server = 1; server <= c->n; server++) {
            if (placed & sim_one(server) || !c->histories[server].n)
                continue;
            uint32_t distrust = !c->histories[server].at->stamp.has_zone;
            for (uint32_t other = 1; other <= c->n; other++)
                distrust += c->least[server][other] > 0 || c->least[other][server] > 0 ? 2 : 0;
            if (distrust == allowed) {
                c->shift[server] = shift_of(c, server, placed);
                placed |= sim_one(server);
            }
        }
    }
}

void log_shift_clocks(log_import *import, log_facts cluster)
{
    clocks *c = sim_alloc(sizeof *c);
    c->all = cluster;
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        c->histories[c->n = (sim_id)history.at->server] = history;
    collect_bounds(c);
    chain_bounds(c);
    choose_shifts(c);
    for (log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        fact->at_us += c->shift[fact->server];
        import->result.servers[fact->server].clock_shift_us = c->shift[fact->server];
    }
    free(c);
}

/* Whether the fact shows that its peer has been in the fact's term. A pre-vote does not. */
static bool shows_term_of_peer(const log_fact *fact)
{
    if (!fact->has_term || fact->pre || fact->peer == fact->server)
        return false;
    if (fact->kind == FACT_RECEIVES)
        return sim_message_classify(fact->text).rpc != SIM_RPC_PRE_VOTE;
    return fact->kind == FACT_SEES_LEADER || fact->kind == FACT_GRANTS ||
           fact->kind == FACT_GRANTED_BY;
}

/* No clock is shifted for this, because a restart from an old disk before the beginning of a
 * log would leave the same lines. */
void log_doubt_clocks(log_import *import, log_facts cluster)
{
    const log_fact *shown[LOG_SERVER_SLOTS] = {
        0}; /* each server's highest term in other logs */
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        const log_fact *early = shown[fact->server], *known = shown[fact->peer];
        if (fact->kind == FACT_START)
            shown[fact->server] = NULL;
        else if (fact->peer && (!known || fact->term > known->term) && shows_term_of_peer(fact))
            shown[fact->peer] = fact;
        if (!early || fact->kind > FACT_TERM || !fact->has_term || fact->term >= early->term ||
            !shows_clock(fact) || !shows_clock(early) ||
            fact->at_us - early->at_us <= 2 * LOG_SECOND || log_is_in_test(import, fact))
            continue;
        const char *name = import->result.servers[fact->server].name;
        log_warn(
            import,
            "The terms contradict the clocks: %s shows %s in term %" PRIu64
            ", but %s has a later time and the lower term %" PRIu64
            ". Either the logs have different time zones or clocks, and then the order and "
            "the durations in this report are wrong, or %s has lost data.",
            log_place(import, early), name, early->term, log_place(import, fact), fact->term,
            name);
        return;
    }
}
