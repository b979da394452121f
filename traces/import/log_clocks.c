/* log_clocks.c - estimates how much each server's clock differs from the others.
 *
 * A cause and its effect in two logs bound the difference of their clocks. A clock is shifted
 * by the least amount that satisfies its bounds, unless there is evidence for more.
 *
 * For example, n1 asks for a vote at 10:00:05 by its clock, and n2 grants it at 10:00:02 by its
 * own. So n2's clock must be shifted by at least three seconds more than n1's. The servers are
 * placed one by one: each gets its shift from its bounds to those that are placed already. */
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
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
        if (fact->stamp.whole_seconds) /* the effect may be anywhere in its second */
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
            if (c->least[a][via] == UNBOUNDED)
                continue;
            for (uint32_t b = 1; b <= c->n; b++) {
                if (a == b || c->least[via][b] == UNBOUNDED)
                    continue;
                const int64_t sum = c->least[a][via] + c->least[via][b];
                const bool contradicts = sum + c->least[b][a] > 0;
                const bool may_overflow = sum >= -UNBOUNDED / LOG_SERVER_SLOTS;
                if (sum > c->least[a][b] && !contradicts && !may_overflow)
                    c->least[a][b] = sum;
            }
        }
    }
}

/* The number between two bounds that is nearest to `value`. With drift, the bounds cross. Any
 * value between them is then equally good. */
static int64_t between(int64_t value, int64_t one, int64_t other)
{
    const int64_t low = one < other ? one : other, high = one < other ? other : one;
    if (value < low)
        return low;
    return value > high ? high : value;
}

static int64_t nearest_zone(int64_t shift)
{
    return (shift + (shift < 0 ? -ZONE_STEP_US : ZONE_STEP_US) / 2) / ZONE_STEP_US *
           ZONE_STEP_US;
}

/* Pairs one report with each win of its leader, as if they happened at the same moment. Wins
 * within a second count once. */
static void pair_with_wins(clocks *c, const log_fact *report, sim_id leader, sim_id placed)
{
    const log_facts history = c->histories[leader];
    int64_t previous_us = UNBOUNDED;
    for (const log_fact *win = history.at; win < history.at + history.n; win++) {
        if (c->guesses_n == GUESSES_MAX)
            return;
        if (win->kind != FACT_LEADER || win->at_us - previous_us <= LOG_SECOND)
            continue;
        previous_us = win->at_us;
        const int64_t early = win->at_us - report->at_us;
        c->guesses[c->guesses_n++] = c->shift[placed] + (placed == leader ? early : -early);
    }
}

/* A report of a new leader without a term may belong to any election of that leader. Each
 * pairing suggests a shift for the one of the two servers that is not `placed`. */
static void add_guesses(clocks *c, sim_id reporter, sim_id leader, sim_id placed)
{
    const log_facts history = c->histories[reporter];
    uint32_t previous_leader = 0, reports = 0;
    for (const log_fact *report = history.at; report < history.at + history.n; report++) {
        if (report->kind != FACT_SEES_LEADER || report->has_term ||
            report->peer == previous_leader)
            continue;
        previous_leader = report->peer;
        if (report->peer != leader)
            continue;
        pair_with_wins(c, report, leader, placed);
        reports++;
        if (reports == REPORTS_MAX)
            return;
    }
}

static int by_value(const void *a, const void *b)
{
    return SIM_COMPARE(*(const int64_t *)a, *(const int64_t *)b);
}

/* Returns the shift from `low` to `high` on which most usable guesses agree to within a second,
 * and of equally good ones the smallest. Unless two agree, it is the smallest that the bounds
 * allow. is_suspect: the clock contradicts some other, which may not be placed yet. */
static int64_t best_guess(clocks *c, int64_t low, int64_t high, bool zone_is_known,
                          bool is_suspect)
{
    int64_t best = between(0, low, high);
    const bool must_shift = best != 0;
    size_t best_votes = 1;
    qsort(c->guesses, c->guesses_n, sizeof *c->guesses, by_value);
    for (size_t i = 0, end = 0; i < c->guesses_n; i++) {
        while (end < c->guesses_n && c->guesses[end] - c->guesses[i] <= LOG_SECOND)
            end++;
        const size_t votes = end - i;
        const int64_t guess = c->guesses[(i + end) / 2];
        const bool is_zone = llabs(guess - nearest_zone(guess)) <= LOG_SECOND;
        const int64_t shift = between(is_zone ? nearest_zone(guess) : guess, low, high);
        if (llabs(shift - guess) > LOG_SECOND)
            continue; /* the bounds exclude it */
        /* Clocks that do not contradict each other are shifted only by a whole time zone. */
        if (!must_shift && !is_suspect && (!is_zone || zone_is_known))
            continue;
        if (votes > best_votes || (votes == best_votes && llabs(shift) < llabs(best))) {
            best_votes = votes;
            best = shift;
        }
    }
    return best;
}

/* Whether this clock and some other are more than a second apart. */
static bool is_contradicted(const clocks *c, sim_id server)
{
    for (uint32_t other = 1; other <= c->n; other++)
        if (c->least[server][other] > LOG_SECOND || c->least[other][server] > LOG_SECOND)
            return true;
    return false;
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
    const int64_t shift = best_guess(c, low, high, zone_is_known, is_contradicted(c, server));
    const int64_t rounded = nearest_zone(shift);
    const bool is_probably_zone =
        rounded && rounded >= low && rounded <= high && llabs(rounded - shift) <= LOG_MINUTE;
    return is_probably_zone ? rounded : shift;
}

/* Two points for each clock that this one contradicts, and one for stamps without a zone. */
static uint32_t distrust_of(const clocks *c, sim_id server)
{
    uint32_t distrust = c->histories[server].at->stamp.has_zone ? 0 : 1;
    for (uint32_t other = 1; other <= c->n; other++)
        if (c->least[server][other] > 0 || c->least[other][server] > 0)
            distrust += 2;
    return distrust;
}

/* The most trusted server with a log that is not placed yet, or 0. */
static sim_id next_to_place(const clocks *c, sim_set placed)
{
    sim_id best = 0;
    for (sim_id server = 1; server <= c->n; server++)
        if (!sim_has(placed, server) && c->histories[server].n &&
            (!best || distrust_of(c, server) < distrust_of(c, best)))
            best = server;
    return best;
}

/* The clocks with the fewest contradictions are placed first, so they stay as they are. */
static void choose_shifts(clocks *c)
{
    sim_set placed = 0;
    for (sim_id server; (server = next_to_place(c, placed));) {
        c->shift[server] = shift_of(c, server, placed);
        placed |= sim_one(server);
    }
}

static void add_period(log_import *import, log_facts history, int64_t shift_us)
{
    log_result *result = &import->result;
    log_clock_period period = {(sim_id)history.at->server, INT64_MAX, INT64_MIN, shift_us};
    for (const log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->at_us < period.from_us)
            period.from_us = fact->at_us;
        if (fact->at_us > period.until_us)
            period.until_us = fact->at_us;
    }
    SIM_APPEND(result->clock_periods, result->clock_periods_n, import->clock_periods_capacity,
               period);
    if (llabs(shift_us) > llabs(result->servers[period.server].clock_shift_us))
        result->servers[period.server].clock_shift_us = shift_us;
}

void log_shift_clocks(log_import *import, log_facts cluster)
{
    clocks *c = sim_alloc(sizeof *c);
    c->all = cluster;
    for (log_facts history = {0}; log_next_server(cluster, &history);) {
        c->n = (sim_id)history.at->server;
        c->histories[c->n] = history;
    }
    collect_bounds(c);
    chain_bounds(c);
    choose_shifts(c);
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        add_period(import, history, c->shift[history.at->server]);
    for (log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++)
        fact->at_us += c->shift[fact->server];
    free(c);
}

static int by_server_and_time(const void *a, const void *b)
{
    const log_clock_period *x = a, *y = b;
    if (x->server != y->server)
        return SIM_COMPARE(x->server, y->server);
    if (x->from_us != y->from_us)
        return SIM_COMPARE(x->from_us, y->from_us);
    return SIM_COMPARE(x->shift_us, y->shift_us);
}

/* Periods overlap if a server is in several Raft groups at once.  A shift is the least that a
 * group's lines prove, so the larger one is kept. */
void log_join_clock_periods(log_import *import)
{
    log_clock_period *all = import->result.clock_periods;
    size_t n = 0;
    SIM_SORT(all, import->result.clock_periods_n, by_server_and_time);
    for (size_t i = 0; i < import->result.clock_periods_n; i++) {
        log_clock_period *last = n ? &all[n - 1] : NULL;
        if (!last || last->server != all[i].server || last->until_us < all[i].from_us) {
            all[n++] = all[i];
            continue;
        }
        if (all[i].until_us > last->until_us)
            last->until_us = all[i].until_us;
        if (llabs(all[i].shift_us) > llabs(last->shift_us))
            last->shift_us = all[i].shift_us;
    }
    import->result.clock_periods_n = n;
}

/* A line between two periods belongs to the earlier, and one before all to the first. */
int64_t log_clock_shift(const log_result *result, sim_id server, int64_t wall_us)
{
    const log_clock_period *all = result->clock_periods;
    size_t later = 0;
    SIM_LOWER_BOUND(later, result->clock_periods_n,
                    all[later].server < server ||
                        (all[later].server == server && all[later].from_us <= wall_us));
    if (later && all[later - 1].server == server)
        return all[later - 1].shift_us;
    return later < result->clock_periods_n && all[later].server == server ? all[later].shift_us
                                                                          : 0;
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
    /* For each server, the fact of another log that shows its highest term since its start. */
    const log_fact *shown[LOG_SERVER_SLOTS] = {0};
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        const log_fact *early = shown[fact->server], *known = shown[fact->peer];
        if (fact->kind == FACT_START)
            shown[fact->server] = NULL;
        else if (fact->peer && (!known || fact->term > known->term) && shows_term_of_peer(fact))
            shown[fact->peer] = fact;
        const bool has_lower_term = early && log_states_term(fact) &&
                                    fact->kind != FACT_START && fact->term < early->term;
        if (!has_lower_term || log_is_in_test(import, fact))
            continue;
        if (!shows_clock(fact) || !shows_clock(early) ||
            fact->at_us - early->at_us <= 2 * LOG_SECOND)
            continue; /* the times do not clearly contradict the terms */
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
