/* log_history.c - makes one history of each server's facts, which may come from rotated,
 * overlapping or repeated files.
 *
 * A piece is a run of lines whose order is trusted. It ends with its file, or where the time
 * jumps back because files were concatenated. Pieces are merged by time and term. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <assert.h>
#include <stdlib.h>

#define CAMPAIGN_US_MAX LOG_MINUTE /* after this, the log may have a gap */
#define SHUTDOWN_US_MAX (30 * LOG_SECOND)
enum { PIECES_MAX = 1 << 21, WEIGHT_MAX = 1000 }; /* both fit into the value of a key */

/* The same for a line and its copy. */
static uint32_t *entry_for(key_table *table, const log_fact *fact)
{
    const uint64_t what = (uint64_t)fact->peer << 16 | (uint64_t)fact->kind << 8 | fact->pre;
    return key_value(table, (uint64_t)fact->stamp.us, what, fact->term ^ fact->voters);
}

/* Sets next_term. A campaign shows that the server is in the term before. */
static void look_ahead(log_facts history)
{
    uint64_t next = UINT64_MAX;
    for (log_fact *fact = history.at + history.n; fact > history.at;) {
        fact--;
        if (log_states_term(fact) || (fact->kind == FACT_CAMPAIGN && fact->term))
            next = fact->term - (fact->kind == FACT_CAMPAIGN);
        fact->next_term = next;
    }
}

/* ---- pieces ---- */

/* A file without stamps has no place among the stamped files of the same server. */
static void remove_undated_files(log_import *import)
{
    log_fact *const end = import->facts.at + import->facts.n;
    bool dated[LOG_SERVER_SLOTS] = {0};
    const log_fact *removed = NULL;
    for (const log_fact *fact = import->facts.at; fact < end; fact++)
        dated[fact->server] |= fact->stamp.form && log_is_about_raft(fact);
    for (log_fact *fact = import->facts.at; fact < end; fact++) {
        const log_file *file = log_file_of(import, fact);
        if (file->has_stamps || !dated[fact->server] || log_is_in_test(import, fact) ||
            fact->kind == FACT_REMOVED)
            continue;
        const bool is_first = !removed || file != log_file_of(import, removed);
        if (is_first)
            log_warn(import,
                     "%s has no time stamps. Its lines are left out for servers that also have "
                     "a log with stamps. Import it separately.",
                     file->name);
        import->result.tally.used -= is_first || fact->line != removed->line;
        fact->kind = FACT_REMOVED;
        removed = fact;
    }
}

/* Returns the number of pieces. Within each, at_us never decreases. */
static uint32_t split_into_pieces(const log_import *import, log_facts history, key_table *seen)
{
    uint32_t pieces = 0;
    const log_fact *first = NULL, *entered = history.at;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        bool begins = !first || log_file_of(import, fact) != log_file_of(import, first);
        if (!begins && fact->stamp.us <= fact[-1].stamp.us - LOG_SECOND) {
            const uint64_t term = fact[-1].nearby_term;
            while (entered < fact)
                *entry_for(seen, entered++) = true;
            const bool clock_was_set =
                !*entry_for(seen, fact) && fact->next_term >= term &&
                (fact->stamp.us > first->stamp.us ||
                 (fact->next_term > first->next_term && fact->next_term != UINT64_MAX));
            begins = !clock_was_set;
        }
        first = begins ? fact : first;
        fact->piece = pieces += begins;
        fact->nearby_term =
            begins || log_states_term(fact) ? fact->next_term : fact[-1].nearby_term;
        if (!begins && fact->at_us < fact[-1].at_us)
            fact->at_us = fact[-1].at_us;
    }
    return pieces;
}

static int by_age(const void *a, const void *b)
{
    const log_facts *x = a, *y = b;
    const log_fact *x_last = &x->at[x->n - 1], *y_last = &y->at[y->n - 1];
    if (x->at->at_us != y->at->at_us)
        return SIM_COMPARE(x->at->at_us, y->at->at_us);
    if (x_last->at_us != y_last->at_us)
        return SIM_COMPARE(x_last->at_us, y_last->at_us);
    if (x->at->next_term != y->at->next_term)
        return SIM_COMPARE(x->at->next_term, y->at->next_term);
    return log_by_order(x->at, y->at);
}

/* Whole seconds, because a log may mix stamps with and without a fraction. */
static int by_second_and_term(const void *a, const void *b)
{
    const log_fact *x = a, *y = b;
    if (x->at_us / LOG_SECOND != y->at_us / LOG_SECOND)
        return SIM_COMPARE(x->at_us, y->at_us);
    if (x->nearby_term != y->nearby_term)
        return SIM_COMPARE(x->nearby_term, y->nearby_term);
    return x->piece != y->piece ? SIM_COMPARE(x->piece, y->piece) : log_by_order(a, b);
}

/* Of the copies of a line, the one in the piece with the most facts in that second is kept, or
 * else the oldest. An error log repeats only some lines, and does not show their place among
 * the others. */
static void choose_copies(const log_facts *pieces, uint32_t n, key_table *seen)
{
    static_assert((int)LOG_FACTS_MAX < (int)PIECES_MAX, "each piece has a fact");
    for (uint32_t i = 0; i < n; i++) {
        const log_fact *const end = pieces[i].at + pieces[i].n;
        for (const log_fact *fact = pieces[i].at, *next = fact; fact < end;) {
            while (next < end && next->at_us / LOG_SECOND == fact->at_us / LOG_SECOND)
                next++;
            const uint32_t weight =
                next - fact < WEIGHT_MAX ? (uint32_t)(next - fact) : WEIGHT_MAX;
            const uint32_t rank = weight * PIECES_MAX + (PIECES_MAX - 1 - i);
            for (; fact < next; fact++) {
                uint32_t *best = entry_for(seen, fact);
                *best = rank > *best ? rank : *best;
            }
        }
    }
}

static void merge_pieces(log_import *import, log_facts history, uint32_t n, key_table *seen)
{
    log_facts *pieces = sim_alloc(n * sizeof *pieces);
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++)
        if (!pieces[fact->piece - 1].n++)
            pieces[fact->piece - 1].at = fact;
    for (uint32_t i = 0; i < n; i++)
        look_ahead(pieces[i]);
    qsort(pieces, n, sizeof *pieces, by_age);
    choose_copies(pieces, n, seen);
    for (uint32_t i = 0; i < n; i++) {
        /* Before its first term, a piece is taken to continue the older one. */
        uint64_t term = i ? pieces[i - 1].at[pieces[i - 1].n - 1].nearby_term : 0;
        term = term < pieces[i].at->next_term ? term : pieces[i].at->next_term;
        for (log_fact *fact = pieces[i].at; fact < pieces[i].at + pieces[i].n; fact++) {
            const bool same_second =
                fact > pieces[i].at && fact->at_us / LOG_SECOND == fact[-1].at_us / LOG_SECOND;
            const bool is_copy = *entry_for(seen, fact) % PIECES_MAX != PIECES_MAX - 1 - i;
            term = log_states_term(fact) ? fact->term : term;
            fact->nearby_term =
                same_second && fact[-1].nearby_term > term ? fact[-1].nearby_term : term;
            fact->piece = i + 1;
            fact->kind = is_copy ? FACT_REMOVED : fact->kind;
            if (is_copy && (fact == pieces[i].at || fact->line != fact[-1].line))
                log_discount_lines(import, 1U + fact->replaced);
        }
    }
    qsort(history.at, history.n, sizeof *history.at, by_second_and_term);
    free(pieces);
}

/* ---- what a line means in its context ---- */

/* A server may log its first role before its start, and its voters one by one. */
static void remove_preludes(log_facts history)
{
    const log_fact *next = NULL;
    for (log_fact *fact = history.at + history.n; fact > history.at;) {
        fact--;
        const bool close = next && next->at_us - fact->at_us <= LOG_SECOND;
        if ((fact->kind == FACT_MEMBERS &&
             (!fact->voters || (close && next->kind == FACT_MEMBERS))) ||
            (fact->kind == FACT_FOLLOWER && next && next->kind == FACT_START &&
             fact->has_term && next->has_term && fact->term == next->term))
            fact->kind = FACT_REMOVED;
        next = fact->kind == FACT_REMOVED ? next : fact;
    }
}

/* Whether the server certainly wrote `later` after `earlier`. Viewers shuffle equal stamps. */
static bool is_certainly_later(const log_import *import, const log_fact *earlier,
                               const log_fact *later)
{
    const bool has_fraction = later->stamp.form && !later->stamp.whole_seconds;
    if (log_is_in_test(import, later))
        return false;
    return earlier->piece == later->piece && earlier->part == later->part &&
           !earlier->guessed_server && !later->guessed_server &&
           (later->stamp.us > earlier->stamp.us ||
            (later->stamp.us == earlier->stamp.us && !has_fraction &&
             !log_file_of(import, later)->reversed));
}

/* A falling term stays, as a violation, only if nothing else explains it. */
static void explain_falling_terms(log_import *import, log_facts history, key_table *seen)
{
    const log_fact *stated = NULL, *entered = history.at;
    bool warned = false;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->kind == FACT_FOLLOWER && fact->has_term && !fact->term && stated &&
            stated->term)
            fact->kind = FACT_START; /* only a new server is in term 0 */
        if (fact->kind == FACT_START && fact->term && stated && fact->term < stated->term &&
            !log_is_in_test(import, fact) && !warned) {
            log_warn(import,
                     "The restart at %s has a lower term than %s. The server has lost data, or "
                     "the higher term was not durable yet.",
                     log_place(import, fact), log_place(import, stated));
            warned = true;
        }
        stated = fact->kind == FACT_START ? NULL : stated;
        if (!log_states_term(fact))
            continue;
        if (!stated || fact->term >= stated->term) {
            stated = fact;
            continue;
        }
        while (entered < fact)
            *entry_for(seen, entered++) = true;
        const bool is_copy = *entry_for(seen, fact);
        if (!is_copy && fact->kind != FACT_TERM && is_certainly_later(import, stated, fact)) {
            stated = fact;
            continue;
        }
        if (!is_copy && fact->kind != FACT_TERM && !log_is_in_test(import, fact) && !warned) {
            log_warn(import,
                     "%s has a lower term than %s. This is not judged: the lines may be out of "
                     "order%s.",
                     log_place(import, fact), log_place(import, stated),
                     fact->guessed_server ? ", or from two servers. If the file is from one "
                                            "server, add --server NAME=FILE"
                                          : "");
            warned = true;
        }
        fact->peer = fact->server;
        fact->kind = fact->kind == FACT_LEADER && !is_copy ? FACT_SEES_LEADER : FACT_REMOVED;
    }
}

/* A server that becomes leader has won its latest campaign. */
static void complete_leader_terms(log_facts history)
{
    const log_fact *campaign = NULL;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->kind == FACT_LEADER && !fact->has_term && campaign && campaign->has_term &&
            fact->at_us - campaign->at_us <= CAMPAIGN_US_MAX) {
            fact->has_term = true;
            fact->term = campaign->term;
            fact->guessed_server |= campaign->guessed_server && campaign->kind != FACT_LEADER;
        }
        if (fact->kind == FACT_CANDIDATE || fact->kind == FACT_CAMPAIGN ||
            fact->kind == FACT_LEADER || fact->kind == FACT_TERM)
            campaign = fact;
        else if (fact->kind <= FACT_PRE_CANDIDATE || fact->kind == FACT_START ||
                 fact->kind == FACT_TIMEOUT)
            campaign = NULL;
    }
}

/* A server announces its stop, and may then still vote or hand over its leadership. */
static void postpone_stops(log_facts history)
{
    for (size_t i = 0, end; i < history.n; i = end) {
        const log_fact stop = history.at[i];
        size_t last = i;
        for (end = i + 1; stop.kind == FACT_STOP && end < history.n; end++) {
            const log_fact *fact = &history.at[end];
            if (fact->kind == FACT_START || fact->kind == FACT_STOP ||
                fact->at_us - stop.at_us > SHUTDOWN_US_MAX ||
                (log_states_term(fact) && fact->term < stop.nearby_term))
                break;
            last = fact->kind < FACT_START ? end : last;
        }
        memmove(&history.at[i], &history.at[i + 1], (last - i) * sizeof stop);
        history.at[last] = stop;
    }
}

void log_order_histories(log_import *import)
{
    remove_undated_files(import);
    log_sort(&import->facts, log_by_server);
    for (log_facts history = {0}; log_next_server(import->facts, &history);) {
        key_table seen = {0};
        uint64_t *orders = sim_alloc(history.n * sizeof *orders);
        for (size_t i = 0; i < history.n; i++)
            orders[i] = history.at[i].order;
        look_ahead(history);
        const uint32_t pieces = split_into_pieces(import, history, &seen);
        key_table_free(&seen);
        if (pieces > 1)
            merge_pieces(import, history, pieces, &seen);
        key_table_free(&seen);
        remove_preludes(history);
        complete_leader_terms(history);
        explain_falling_terms(import, history, &seen);
        key_table_free(&seen);
        postpone_stops(history);
        look_ahead(history);
        for (size_t i = 0; i < history.n; i++) {
            history.at[i].order = orders[i];
            if (i && history.at[i].at_us < history.at[i - 1].at_us)
                history.at[i].at_us = history.at[i - 1].at_us;
        }
        free(orders);
    }
    log_sort(&import->facts, log_by_server);
}
