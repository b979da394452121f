/* log_history.c - makes one history of each server's facts, which may come from rotated,
 * overlapping or repeated files.
 *
 * A piece is a series of lines whose order is trusted. It ends with its file, or where the time
 * jumps back because files were concatenated. Pieces are merged by time and term, and a line
 * that several of them have stays once:
 *
 *     s1.log     10:02 leader in term 3, 10:09 stop
 *     s1.log.1   10:00 follower in term 2, 10:02 leader in term 3
 *     history    10:00 follower in term 2, 10:02 leader in term 3, 10:09 stop
 *
 * The second half of the file corrects facts whose meaning depends on their neighbors. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"

#include <stdlib.h>

#define CAMPAIGN_US_MAX LOG_MINUTE /* after this, the log may have a gap */
#define SHUTDOWN_US_MAX (30 * LOG_SECOND)
enum { WEIGHT_MAX = 1000 }; /* of a copy; see choose_copies() */

/* The table's value for this fact, which is the same for its copies in other files. */
static uint32_t *entry_for(sim_key_table *table, const log_fact *fact)
{
    const uint64_t what = (uint64_t)fact->peer << 16 | (uint64_t)fact->kind << 8 | fact->pre;
    return sim_key_value(table, (uint64_t)fact->stamp.us, what, fact->term ^ fact->voters);
}

/* The facts at the beginning of a history. They are entered only when a question comes up. */
typedef struct earlier_facts {
    sim_key_table entered;
    const log_fact *next; /* the first that is not entered yet */
} earlier_facts;

/* Whether the fact looks like a copy of an earlier one. Ask in the order of the history. */
static bool has_earlier_copy(earlier_facts *earlier, const log_fact *fact)
{
    for (; earlier->next < fact; earlier->next++)
        *entry_for(&earlier->entered, earlier->next) = true;
    return *entry_for(&earlier->entered, fact);
}

static bool is_same_second(const log_fact *a, const log_fact *b)
{
    return a->at_us / LOG_SECOND == b->at_us / LOG_SECOND;
}

/* Sets next_term. A campaign shows that the server is in the term before. */
static void set_next_terms(log_facts history)
{
    uint64_t next = UINT64_MAX;
    for (log_fact *fact = history.at + history.n; fact > history.at;) {
        fact--;
        if (log_states_term(fact))
            next = fact->term;
        else if (fact->kind == FACT_CAMPAIGN && fact->term)
            next = fact->term - 1;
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
        if (is_first || fact->line != removed->line)
            log_leave_out_lines(import, 1);
        fact->kind = FACT_REMOVED;
        removed = fact;
    }
}

/* The time jumps back at this fact. Either an older file follows here, or the server's clock
 * was set back. This heuristic tells them apart. `first` is the first fact of the present
 * piece. */
static bool clock_was_set_back(const log_fact *fact, const log_fact *first,
                               earlier_facts *earlier)
{
    if (has_earlier_copy(earlier, fact))
        return false; /* the same lines come again */
    if (fact->next_term < fact[-1].nearby_term)
        return false; /* the terms go back too */
    if (fact->stamp.us > first->stamp.us)
        return true; /* an older file would begin before this piece */
    /* An older file would not go on in a higher term than this piece began with. */
    return fact->next_term > first->next_term && fact->next_term != UINT64_MAX;
}

/* Numbers the pieces from 1, sets nearby_term, and returns the number of pieces. Within each,
 * at_us never decreases. */
static uint32_t split_into_pieces(const log_import *import, log_facts history)
{
    earlier_facts earlier = {.next = history.at};
    uint32_t pieces = 0;
    const log_fact *first = NULL;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        bool begins = !first || log_file_of(import, fact) != log_file_of(import, first);
        if (!begins && fact->stamp.us <= fact[-1].stamp.us - LOG_SECOND)
            begins = !clock_was_set_back(fact, first, &earlier);
        if (begins) {
            first = fact;
            pieces++;
        } else if (fact->at_us < fact[-1].at_us) {
            fact->at_us = fact[-1].at_us;
        }
        fact->piece = pieces;
        fact->nearby_term =
            begins || log_states_term(fact) ? fact->next_term : fact[-1].nearby_term;
    }
    sim_key_table_free(&earlier.entered);
    return pieces;
}

/* For pieces: by their first time, then their last time, then their first term. */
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
 * the others. Sets each fact's entry in `keepers` to the index of that piece. */
static void choose_copies(const log_facts *pieces, uint32_t n, sim_key_table *keepers)
{
    sim_key_table best_weights = {0};
    for (uint32_t i = 0; i < n; i++) {
        const log_fact *const end = pieces[i].at + pieces[i].n;
        for (const log_fact *fact = pieces[i].at; fact < end;) {
            const log_fact *next_second = fact;
            while (next_second < end && is_same_second(next_second, fact))
                next_second++;
            const uint32_t weight =
                (uint32_t)sim_min((uint64_t)(next_second - fact), WEIGHT_MAX);
            for (; fact < next_second; fact++) {
                uint32_t *best = entry_for(&best_weights, fact);
                if (weight > *best) {
                    *best = weight;
                    *entry_for(keepers, fact) = i;
                }
            }
        }
    }
    sim_key_table_free(&best_weights);
}

/* Sets nearby_term, by which the facts of one second are merged. Before its first term, a piece
 * is taken to continue in `older_term`, unless its own is lower. Within a second the value
 * never falls, so that the merge keeps the piece's own order. */
static void set_merging_terms(log_facts piece, uint64_t older_term)
{
    uint64_t term = sim_min(older_term, piece.at->next_term);
    for (log_fact *fact = piece.at; fact < piece.at + piece.n; fact++) {
        if (log_states_term(fact))
            term = fact->term;
        fact->nearby_term = term;
        if (fact > piece.at && is_same_second(fact, fact - 1))
            fact->nearby_term = sim_max(term, fact[-1].nearby_term);
    }
}

/* Gives the facts the piece's new number, and removes those that another piece keeps. */
static void remove_copies(log_import *import, log_facts piece, uint32_t index,
                          sim_key_table *keepers)
{
    for (log_fact *fact = piece.at; fact < piece.at + piece.n; fact++) {
        fact->piece = index + 1;
        if (*entry_for(keepers, fact) == index)
            continue;
        fact->kind = FACT_REMOVED;
        if (fact == piece.at || fact->line != fact[-1].line)
            log_discount_lines(import, 1U + fact->replaced); /* with the lines it repeats */
    }
}

static void merge_pieces(log_import *import, log_facts history, uint32_t n)
{
    log_facts *pieces = sim_alloc(n * sizeof *pieces);
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        log_facts *piece = &pieces[fact->piece - 1];
        if (!piece->at)
            piece->at = fact;
        piece->n++;
    }
    for (uint32_t i = 0; i < n; i++)
        set_next_terms(pieces[i]);
    qsort(pieces, n, sizeof *pieces, by_age);
    sim_key_table keepers = {0};
    choose_copies(pieces, n, &keepers);
    uint64_t older_term = 0;
    for (uint32_t i = 0; i < n; i++) {
        set_merging_terms(pieces[i], older_term);
        older_term = pieces[i].at[pieces[i].n - 1].nearby_term;
        remove_copies(import, pieces[i], i, &keepers);
    }
    qsort(history.at, history.n, sizeof *history.at, by_second_and_term);
    sim_key_table_free(&keepers);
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
        const bool is_incomplete_list =
            fact->kind == FACT_MEMBERS &&
            (!fact->voters || (close && next->kind == FACT_MEMBERS));
        const bool is_role_of_start = fact->kind == FACT_FOLLOWER && next &&
                                      next->kind == FACT_START && fact->has_term &&
                                      next->has_term && fact->term == next->term;
        if (is_incomplete_list || is_role_of_start)
            fact->kind = FACT_REMOVED;
        if (fact->kind != FACT_REMOVED)
            next = fact;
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

static void warn_of_lower_start(log_import *import, const log_fact *fact,
                                const log_fact *higher)
{
    log_warn(import,
             "The restart at %s has a lower term than %s. The server has lost data, or "
             "the higher term was not durable yet.",
             log_place(import, fact), log_place(import, higher));
}

static void warn_of_lower_term(log_import *import, const log_fact *fact, const log_fact *higher)
{
    log_warn(import,
             "%s has a lower term than %s. This is not judged: the lines may be out of "
             "order%s.",
             log_place(import, fact), log_place(import, higher),
             fact->guessed_server ? ", or from two servers. If the file is from one "
                                    "server, add --server NAME=FILE"
                                  : "");
}

/* A win that is out of order still shows who led in that term. So it becomes the server's
 * report that it was that leader. Any other such fact is removed. */
static void demote(log_fact *fact)
{
    fact->peer = fact->server;
    fact->kind = fact->kind == FACT_LEADER ? FACT_SEES_LEADER : FACT_REMOVED;
}

/* A falling term stays, as a violation, only if nothing else explains it: a start, a copy of an
 * earlier line, a mere mention of a term, or lines that may be out of order. A history gets at
 * most one warning. */
static void explain_falling_terms(log_import *import, log_facts history)
{
    earlier_facts earlier = {.next = history.at};
    const log_fact *stated = NULL; /* gives the server's present term */
    bool warned = false;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        const bool falls = stated && log_states_term(fact) && fact->term < stated->term;
        const bool may_warn = !warned && !log_is_in_test(import, fact);
        if (falls && fact->kind == FACT_FOLLOWER && !fact->term)
            fact->kind = FACT_START; /* only a new server is in term 0 */
        if (fact->kind == FACT_START) {
            if (falls && fact->term && may_warn) {
                warn_of_lower_start(import, fact, stated);
                warned = true;
            }
            stated = fact->has_term ? fact : NULL;
        } else if (!falls) {
            if (log_states_term(fact))
                stated = fact;
        } else if (has_earlier_copy(&earlier, fact) || fact->kind == FACT_TERM) {
            fact->kind = FACT_REMOVED; /* a copy, or a mere mention of a term */
        } else if (is_certainly_later(import, stated, fact)) {
            stated = fact; /* the violation */
        } else {
            if (may_warn) {
                warn_of_lower_term(import, fact, stated);
                warned = true;
            }
            demote(fact);
        }
    }
    sim_key_table_free(&earlier.entered);
}

/* A server that becomes leader has won its latest campaign. */
static void complete_leader_terms(log_facts history)
{
    const log_fact *campaign = NULL; /* or a victory or a FACT_TERM, which also give its term */
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (campaign && campaign->part == fact->part && fact->cut_line > campaign->line)
            campaign = NULL; /* the line that was cut may have begun another */
        if (fact->kind == FACT_LEADER && !fact->has_term && campaign && campaign->has_term &&
            fact->at_us - campaign->at_us <= CAMPAIGN_US_MAX) {
            fact->has_term = true;
            fact->term = campaign->term;
            fact->guessed_server |= campaign->guessed_server && campaign->kind != FACT_LEADER;
        }
        if (fact->kind == FACT_CANDIDATE || fact->kind == FACT_CAMPAIGN ||
            fact->kind == FACT_LEADER || fact->kind == FACT_TERM)
            campaign = fact;
        else if (fact->kind == FACT_FOLLOWER || fact->kind == FACT_PRE_CANDIDATE ||
                 fact->kind == FACT_START || fact->kind == FACT_TIMEOUT)
            campaign = NULL;
    }
}

/* A server announces its stop, and may then still vote or hand over its leadership. So the stop
 * moves behind the last protocol step of the shutdown. */
static void postpone_stops(log_facts history)
{
    for (size_t i = 0, end; i < history.n; i = end) {
        end = i + 1;
        if (history.at[i].kind != FACT_STOP)
            continue;
        const log_fact stop = history.at[i];
        size_t last = i;
        for (; end < history.n; end++) {
            const log_fact *fact = &history.at[end];
            if (fact->kind == FACT_START || fact->kind == FACT_STOP ||
                fact->at_us - stop.at_us > SHUTDOWN_US_MAX ||
                (log_states_term(fact) && fact->term < stop.nearby_term))
                break;
            if (log_is_protocol_step(fact))
                last = end;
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
        /* The facts move, and then share out the same values of `order` in their new sequence.
         */
        uint64_t *orders = sim_alloc(history.n * sizeof *orders);
        for (size_t i = 0; i < history.n; i++)
            orders[i] = history.at[i].order;
        set_next_terms(history);
        const uint32_t pieces = split_into_pieces(import, history);
        if (pieces > 1)
            merge_pieces(import, history, pieces);
        remove_preludes(history);
        complete_leader_terms(history);
        explain_falling_terms(import, history);
        postpone_stops(history);
        set_next_terms(history);
        for (size_t i = 0; i < history.n; i++) {
            history.at[i].order = orders[i];
            if (i && history.at[i].at_us < history.at[i - 1].at_us)
                history.at[i].at_us = history.at[i - 1].at_us;
        }
        free(orders);
    }
    log_sort(&import->facts, log_by_server);
}
