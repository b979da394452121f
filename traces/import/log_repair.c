/* log_repair.c - undoes what happened to a file. It completes stamps that lack a year, a date
 * or a zone, removes lines that were cut when somebody made an excerpt, and reverses a file
 * that has its newest line first. */
#include "sim/base/compare.h"
#include "traces/import/log_facts.h"

enum { CUTS_MAX = 100 };     /* in one file */
enum { TERM_STEP_MAX = 10 }; /* that is plausible from one line to the next */
enum { COMMON_YEAR = 2002, LEAP_YEAR = 2004, ANY_DAY = 12000 }; /* for logs without a date */

static void adopt_zone(log_options *options, log_stamp stamp)
{
    if (stamp.has_zone && !options->has_zone) {
        options->has_zone = true;
        options->zone_minutes = stamp.zone_minutes;
    }
}

/* Chooses the zone for stamps without one. Returns the local time of the most complete stamp.
 */
static int64_t choose_calendar(log_import *import)
{
    log_options *options = &import->options;
    log_stamp best = {0};
    for (size_t i = 0; i < import->facts.n; i++) {
        const log_stamp stamp = import->facts.at[i].stamp;
        if (stamp.form > best.form)
            best = stamp;
        if (stamp.whole_seconds && log_is_role_or_term(&import->facts.at[i]))
            import->result.whole_seconds = true;
        adopt_zone(options, stamp);
    }
    if (!import->facts.n) {
        for (size_t i = 0; i < import->runs_n; i++) {
            const log_stamp stamp = import->runs[i].first.stamp;
            if (stamp.form > best.form)
                best = stamp;
            adopt_zone(options, stamp);
        }
    }
    import->stamp_form = best.form;
    if (best.form == STAMP_TIME)
        return best.us + ANY_DAY * LOG_DAY;
    if (best.form != STAMP_NO_YEAR)
        return best.us;
    if (options->year) {
        import->stamp_form = STAMP_FULL;
        return log_stamp_in_year(best, options->year);
    }
    /* The year is not shown. It is a leap year only if a line needs that. */
    for (size_t i = 0; i < import->facts.n; i++)
        if (log_stamp_is_leap_day(import->facts.at[i].stamp))
            return log_stamp_near(best,
                                  log_stamp_in_year(import->facts.at[i].stamp, LEAP_YEAR));
    return log_stamp_in_year(best, COMMON_YEAR);
}

/* A line without a stamp takes the time of the line before it. */
static void complete_stamps(const log_import *import, log_facts file, int64_t local_us)
{
    log_stamp latest = {0};
    for (size_t i = 0; i < file.n && !latest.form; i++)
        latest = file.at[i].stamp;
    log_file_of(import, file.at)->has_stamps = latest.form != STAMP_NONE;
    for (log_fact *fact = file.at; fact < file.at + file.n; fact++) {
        if (fact->stamp.form)
            latest = fact->stamp;
        local_us = log_stamp_near(latest, local_us);
        fact->at_us = fact->stamp.us =
            local_us -
            LOG_MINUTE * (latest.has_zone ? latest.zone_minutes : import->options.zone_minutes);
    }
}

static int64_t utc_near(const log_import *import, log_stamp stamp, int64_t near_us)
{
    const int64_t zone_us =
        LOG_MINUTE * (stamp.has_zone ? stamp.zone_minutes : import->options.zone_minutes);
    return log_stamp_near(stamp, near_us + zone_us) - zone_us;
}

/* A run takes its missing date or time from the fact before it. If its file has none, it takes
 * the fact after it, if any. */
static void complete_runs(log_import *import, int64_t local_us)
{
    const log_facts all = import->facts;
    size_t next = 0;
    for (size_t i = 0; i < import->runs_n; i++) {
        log_run *run = &import->runs[i];
        while (next < all.n && all.at[next].order <= run->first.order)
            next++;
        const log_fact *before = next ? &all.at[next - 1] : NULL;
        const bool is_same_file =
            before && log_file_of(import, before) == log_file_of(import, &run->first);
        const log_fact *near = is_same_file || next == all.n ? before : &all.at[next];
        const int64_t near_us =
            near ? near->at_us : local_us - LOG_MINUTE * import->options.zone_minutes;
        run->first.at_us = run->first.stamp.us = utc_near(import, run->first.stamp, near_us);
        run->last.us = utc_near(import, run->last, run->first.at_us);
    }
}

/* Whether the text is a shorter beginning or end of `whole`. */
static bool is_fragment(const char *text, const char *whole)
{
    const size_t len = strlen(text), all = strlen(whole);
    return len < all &&
           (memcmp(text, whole, len) == 0 || memcmp(text, whole + all - len, len) == 0);
}

/* Whether a label occurs only in this line, and is a fragment of another label. */
static bool is_cut_label(const log_import *import, const log_fact *fact, uint32_t label)
{
    if (!label)
        return false;
    bool fragment = false;
    for (uint32_t i = 1; i <= import->labels.n; i++)
        fragment |= is_fragment(import->labels.at[label].text, import->labels.at[i].text);
    if (!fragment)
        return false;
    for (size_t i = 0; i < import->facts.n; i++) {
        const log_fact *other = &import->facts.at[i];
        if ((other->server == label || other->peer == label) && !log_is_same_line(other, fact))
            return false;
    }
    return true;
}

/* The same for the host in the line's prefix or last column. */
static bool is_cut_host(const log_import *import, log_facts file, const log_fact *fact)
{
    const log_part *part = &import->parts[fact->part];
    bool fragment = false;
    for (const log_fact *other = file.at; other < file.at + file.n; other++) {
        if (import->parts[other->part].stream == part->stream && other->line != fact->line)
            return false;
        fragment = fragment || is_fragment(part->host, import->parts[other->part].host);
    }
    return fragment;
}

/* Whether `term` is what remains of a number from `low` to `high` without its last digits. */
static bool is_beginning_of_any(uint64_t term, uint64_t low, uint64_t high)
{
    for (low /= 10, high /= 10; high; low /= 10, high /= 10)
        if (term >= low && term <= high)
            return true;
    return false;
}

/* "term 1" may be the rest of "term 12". The expected term is the server's own previous one, or
 * else the highest of all. A file without a last newline was probably cut, so it needs less
 * evidence. */
static bool is_cut_term(const log_import *import, const log_fact *fact)
{
    uint64_t own = 0, highest = 0;
    for (const log_fact *other = import->facts.at; other < import->facts.at + import->facts.n;
         other++) {
        highest = sim_max(highest, other->term);
        if (other->has_term && !other->pre && other->part == fact->part &&
            other->line < fact->line &&
            (other->server == fact->server || !other->server || !fact->server))
            own = other->term;
    }
    if (fact->term < own && log_file_of(import, fact)->unterminated)
        return true;
    const uint64_t expected = own ? own : highest;
    const uint64_t step = log_file_of(import, fact)->unterminated ? TERM_STEP_MAX : 1;
    return fact->term < expected && is_beginning_of_any(fact->term, expected, expected + step);
}

/* Whether the fact's line seems to have lost its beginning or, as a file's last line, its end.
 * Only facts about Raft, a stop, and the beginning of a list of members are examined. */
static bool is_cut(const log_import *import, log_facts file, const log_fact *fact)
{
    if (!log_is_about_raft(fact) && fact->kind != FACT_STOP && fact->kind != FACT_MEMBERS)
        return false;
    if (!fact->server && is_cut_host(import, file, fact))
        return true;
    if (fact->server_begins_line && is_cut_label(import, fact, fact->server))
        return true;
    return fact->line == log_file_of(import, fact)->lines &&
           ((fact->has_term && fact->term_ends_line && is_cut_term(import, fact)) ||
            (fact->label_ends_line && (is_cut_label(import, fact, fact->peer) ||
                                       is_cut_label(import, fact, fact->server))));
}

static void remove_line_if_cut(log_import *import, log_facts file, uint64_t line)
{
    const log_fact *cut = NULL;
    for (const log_fact *fact = file.at; fact < file.at + file.n && !cut; fact++)
        if (fact->line == line && is_cut(import, file, fact))
            cut = fact;
    if (!cut)
        return;
    log_warn(import, "%s seems to be cut, and is left out.", log_place(import, cut));
    log_leave_out_lines(import, 1);
    for (log_fact *fact = file.at; fact < file.at + file.n; fact++)
        if (fact->line == line)
            fact->kind = FACT_REMOVED;
}

/* Log viewers and `journalctl -r` put the newest line first. This heuristic compares each fact
 * with the previous one of its stream and server: more than twice as many steps must go back as
 * forward. One or two steps back could also be joined files or a clock, so then the file must
 * end before it begins. */
static bool is_newest_first(const log_import *import, log_facts file)
{
    sim_key_table latest = {0};
    size_t forward = 0, back = 0;
    for (uint32_t i = 0; i < file.n; i++) {
        const log_fact *fact = &file.at[i];
        uint32_t *previous =
            sim_key_value(&latest, import->parts[fact->part].stream, fact->server, 0);
        if (*previous) {
            const log_fact *old = &file.at[*previous - 1];
            back += fact->at_us < old->at_us;
            forward +=
                fact->at_us > old->at_us ||
                (log_states_term(fact) && log_states_term(old) && fact->term > old->term);
        }
        *previous = i + 1;
    }
    sim_key_table_free(&latest);
    return back > 2 * forward && (back > 2 || file.at[file.n - 1].at_us < file.at[0].at_us);
}

/* The facts of one line keep their order. */
static void reverse_lines(log_facts file)
{
    uint64_t order = file.at[0].order;
    for (size_t end = file.n, start; end; end = start) {
        start = end;
        while (start && file.at[start - 1].line == file.at[end - 1].line)
            start--;
        for (size_t i = start; i < end; i++)
            file.at[i].order = order++;
    }
}

/* Moves *range to the facts of the next file. It starts zeroed. */
static bool next_file(const log_import *import, log_facts *range)
{
    const log_facts all = import->facts;
    const size_t first = range->at ? (size_t)(range->at - all.at) + range->n : 0;
    size_t end = first;
    while (end < all.n &&
           log_file_of(import, &all.at[end]) == log_file_of(import, &all.at[first]))
        end++;
    *range = (log_facts){all.at + first, end - first};
    return range->n > 0;
}

/* A server loses its quorum before it follows.  Lines with equal stamps may come in any order.
 */
static void order_step_downs(log_facts file)
{
    for (log_fact *fact = file.at + 1; fact < file.at + file.n; fact++) {
        log_fact *before = fact - 1;
        if (fact->kind == FACT_LOST_QUORUM && before->kind == FACT_FOLLOWER &&
            fact->server == before->server && fact->group == before->group &&
            fact->stamp.form && fact->stamp.us == before->stamp.us) {
            const log_fact follows = *before;
            *before = *fact;
            *fact = follows;
            fact->order = before->order;
            before->order = follows.order;
        }
    }
}

void log_repair(log_import *import)
{
    const int64_t reference_us = choose_calendar(import);
    for (log_facts facts = {0}; next_file(import, &facts);)
        complete_stamps(import, facts, reference_us);
    complete_runs(import, reference_us);
    for (log_facts facts = {0}; next_file(import, &facts);) {
        log_file *file = log_file_of(import, facts.at);
        if (file->has_json && !file->has_stamps)
            log_warn(
                import,
                "No time was found in the JSON records of %s, so their order and durations "
                "may be wrong. Name that field time, ts, timestamp or date_time.",
                file->name);
        file->reversed = is_newest_first(import, facts);
        remove_line_if_cut(import, facts, 1);
        /* Concatenated files have further first lines. These have lost their stamps. */
        for (size_t i = 1, tried = 0; i < facts.n && tried < CUTS_MAX; i++) {
            if (facts.at[i].server_begins_line && !facts.at[i].stamp.form &&
                facts.at[i - 1].stamp.form) {
                remove_line_if_cut(import, facts, facts.at[i].line);
                tried++;
            }
        }
        if (file->reversed)
            reverse_lines(facts); /* sets only `order`; the facts are sorted below */
        if (!file->reversed || file->unterminated)
            remove_line_if_cut(import, facts, file->lines);
    }
    log_sort(&import->facts, log_by_order);
    for (log_facts facts = {0}; next_file(import, &facts);)
        order_step_downs(facts);
}
