/* shrinker.c - edits the text of a scenario, and keeps each edit that lowers its cost.
 *
 * An edit need not be valid: the parser rejects those that are not.  The scenario is `tolerant`
 * meanwhile, so removing a command does not invalidate the commands that depend on it. */
#include "scenarios/search/shrinker.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/moves.h"
#include "scenarios/search/reason.h"
#include "scenarios/search/story.h"
#include "scenarios/search/text_cost.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    EVENTS_PER_TRIAL = 50,  /* charged for parsing and booting */
    HANGS_MAX = 20,         /* each takes the engine's whole timeout */
    ENDLESS_DISCOUNT = 8,   /* each trial that still circles runs up to the limit of events */
    TIME_EFFORT_SHARE = 10, /* of the effort, added for shortening time */
    SLACK_US = 2000000,     /* the last wait keeps this much, so that lines before it can go */
    SHORT_LINES = 16,
    LINE_BYTES = 96,
};

typedef struct shrinker {
    const search_shrink_job *job;
    sim_text best, candidate;
    search_lines lines;     /* of best */
    size_t setup_n;         /* its leading set-up lines */
    search_verdict verdict; /* of best */
    search_outline outline; /* of best */
    uint64_t cost, spent, effort, events_max;
    bool keeps_sections;
    bool spells_out; /* best is tentative, and must not get an `advance` again */
    bool shows_harm; /* a stale read must miss a write */
    /* There are planted bugs, and no reason is kept.  A run without them then steers a finding,
     * whose original may fail there too, toward a text that passes once the bug is fixed. */
    bool planted;
    search_reason_proof proof; /* of `reason`; REASON_NONE: none is kept */
    search_reason reason;
} shrinker;

/* ---- trials ------------------------------------------------------------------------------ */

static bool has_budget(const shrinker *s)
{
    return s->effort == UINT64_MAX ||
           (s->spent < s->effort && !(s->job->is_late && s->job->is_late(s->job->self)));
}

static void run_trial(shrinker *s, const search_trial *trial, search_verdict *out)
{
    s->job->judge(trial, out);
    s->spent += out->hung
                    ? s->job->effort / HANGS_MAX
                    : out->events / (out->endless ? ENDLESS_DISCOUNT : 1) + EVENTS_PER_TRIAL;
}

/* Without an outline, it runs the fixed engine. */
static void judge(shrinker *s, search_outline *outline, search_verdict *out)
{
    const search_trial trial = {.text = s->candidate.at,
                                .bugs = s->job->bugs,
                                .without_bugs = !outline,
                                .events_max = s->events_max,
                                .outline = outline};
    if (outline)
        search_outline_clear(outline);
    run_trial(s, &trial, out);
}

static bool candidate_keeps_reason(shrinker *s)
{
    search_verdict verdict = {0};
    if (s->proof)
        run_trial(s,
                  &(search_trial){.text = s->candidate.at,
                                  .bugs = s->job->bugs,
                                  .keeps_reason = &s->reason},
                  &verdict);
    return verdict.reason == s->proof;
}

/* Makes the candidate the best. */
static void take_candidate(shrinker *s)
{
    sim_text_clear(&s->best);
    sim_text_put(&s->best, s->candidate.at);
    search_lines_split(&s->lines, s->best.at);
    for (s->setup_n = 0; search_line_is_setup(s->lines.at[s->setup_n]);)
        s->setup_n++;
}

/* An `advance` lets many other lines go, so it is cheap while shrinking.  Among results, one
 * that shows its steps is better, and then one that takes less time. */
static uint64_t result_cost(const shrinker *s)
{
    uint64_t cost = s->cost + (s->verdict.misses_no_write ? COST_HIDDEN_HARM : 0);
    for (size_t i = s->setup_n; i < s->lines.n; i++) {
        const sim_us duration = search_advance_of(s->lines.at[i]);
        cost += duration ? COST_HIDDEN_STEPS + search_duration_rank(duration) / 8 : 0;
    }
    return cost;
}

static void report(shrinker *s)
{
    if (s->job->story) {
        search_outline outline = s->outline;
        if (!*outline.failure)
            search_name_verdict(&outline, &s->verdict);
        sim_text_clear(s->job->story);
        search_write_story(s->best.at, &outline, s->job->story);
    }
    s->verdict.reason = s->proof;
    s->job->improved(s->job->self, s->best.at, &s->verdict, result_cost(s));
}

/* Makes the candidate the best if it has the same cause and costs less than `limit`. */
static bool adopt_below(shrinker *s, uint64_t limit)
{
    search_verdict verdict, fixed = {.result = VERDICT_PASSED};
    search_outline outline;
    judge(s, &outline, &verdict);
    if (verdict.result <= VERDICT_PASSED || (s->shows_harm && verdict.misses_no_write) ||
        (s->best.len && (strcmp(verdict.cause, s->verdict.cause) != 0 ||
                         (verdict.unfair_line && !s->verdict.unfair_line) ||
                         (verdict.excuse && verdict.excuse != s->verdict.excuse))))
        return false;
    if (s->planted)
        judge(s, NULL, &fixed);
    /* An `elect` whose candidate is stopped fails and is skipped, although it has done its
     * part. `timeout` and `settle` tell the reader the truth. */
    const uint64_t skipping = outline.stops_n ? COST_SKIPPED + COST_COMMAND : COST_SKIPPED;
    const uint64_t cost = search_text_cost(s->candidate.at) +
                          (verdict.skipped_n ? skipping : 0) +
                          (fixed.skipped_n > verdict.skipped_n ? COST_SKIPPED_WHEN_FIXED : 0) +
                          (fixed.result == VERDICT_PASSED ? 0 : COST_FAILS_WHEN_FIXED);
    if (cost >= limit || !candidate_keeps_reason(s))
        return false;
    take_candidate(s);
    s->verdict = verdict;
    s->outline = outline;
    s->cost = cost;
    if (!s->spells_out)
        report(s);
    return true;
}

static bool try_candidate(shrinker *s)
{
    if (s->keeps_sections)
        search_drop_empty_sections(&s->candidate);
    return has_budget(s) && search_text_cost(s->candidate.at) < s->cost &&
           adopt_below(s, s->cost);
}

/* For an edit that only saves time. */
static bool try_same_cost(shrinker *s)
{
    return has_budget(s) && adopt_below(s, s->cost + 1);
}

/* A user's section goes only with its last command. */
static bool is_kept_section(const shrinker *s, size_t at)
{
    return s->keeps_sections && search_line_is_section(s->lines.at[at]);
}

/* Makes the candidate: the best text with the bytes from `from` up to `to` replaced. */
static void splice(shrinker *s, const char *from, const char *to, const char *text)
{
    sim_text_clear(&s->candidate);
    sim_text_add(&s->candidate, s->best.at, (size_t)(from - s->best.at));
    sim_text_put(&s->candidate, text);
    sim_text_put(&s->candidate, to);
}

static bool try_replace(shrinker *s, size_t from, size_t n, const char *text)
{
    if (from + n > s->lines.n || !has_budget(s))
        return false;
    sim_text_clear(&s->candidate);
    search_lines_copy(&s->lines, 0, from, &s->candidate);
    sim_text_put(&s->candidate, text);
    for (size_t i = from; i < from + n; i++)
        if (is_kept_section(s, i))
            search_lines_copy(&s->lines, i, i + 1, &s->candidate);
    search_lines_copy(&s->lines, from + n, s->lines.n, &s->candidate);
    return try_candidate(s);
}

static void cut_last_wait(shrinker *s, sim_us at_least)
{
    sim_text_clear(&s->candidate);
    if (search_cut_last_wait(s->best.at, &s->verdict, &s->outline, at_least, &s->candidate))
        try_same_cost(s);
}

/* ---- removing lines ---------------------------------------------------------------------- */

/* Removes the lines that were skipped or never reached. */
static void remove_unused(shrinker *s)
{
    const search_verdict *v = &s->verdict;
    if (v->line >= s->setup_n && v->line < s->lines.n)
        try_replace(s, v->line, s->lines.n - v->line, "");
    if (!v->skipped_n)
        return;
    sim_text_clear(&s->candidate);
    size_t from = 0;
    for (uint32_t i = 0; i < v->skipped_n; from = v->skipped[i++])
        search_lines_copy(&s->lines, from, v->skipped[i] - 1, &s->candidate);
    search_lines_copy(&s->lines, from, s->lines.n, &s->candidate);
    try_candidate(s);
}

static void remove_stretches(shrinker *s)
{
    remove_unused(s);
    cut_last_wait(s, SLACK_US); /* a trial that no longer fails would run to its end */
    for (size_t n = (s->lines.n - s->setup_n + 1) / 2; n; n = n > 4 ? n / 2 : n - 1) {
        for (size_t from = s->setup_n; from + n <= s->lines.n;) {
            if (try_replace(s, from, n, ""))
                remove_unused(s);
            else
                from += n;
        }
    }
    for (size_t i = s->setup_n; i--;)
        if (!search_line_is(s->lines.at[i], "scenario cluster tolerant engine"))
            try_replace(s, i, 1, "");
}

/* A fault and its repair can often go only together. */
static void remove_pairs(shrinker *s)
{
    for (size_t i = 1; i < s->lines.n; i++) {
        for (size_t j = i + 1; j < s->lines.n && has_budget(s); j++) {
            if (j < s->setup_n || search_line_is(s->lines.at[i], "tolerant engine") ||
                is_kept_section(s, i) || is_kept_section(s, j))
                continue;
            sim_text_clear(&s->candidate);
            search_lines_copy(&s->lines, 0, i, &s->candidate);
            search_lines_copy(&s->lines, i + 1, j, &s->candidate);
            search_lines_copy(&s->lines, j + 1, s->lines.n, &s->candidate);
            try_candidate(s);
        }
    }
}

/* ---- simpler lines ----------------------------------------------------------------------- */

static bool try_summary(shrinker *s, size_t from, size_t n)
{
    static const char *const verbs[] = {"preset elected", "elect", "timeout", "isolate"};
    if (is_kept_section(s, from))
        return false;
    if (try_replace(s, from, n, "settle\n") ||
        (!s->spells_out && try_replace(s, from, n, "advance 1s\n")))
        return true;
    for (size_t verb = from > s->setup_n; verb < sizeof verbs / sizeof *verbs; verb++) {
        for (unsigned id = 1; id <= search_count_nodes(s->best.at); id++) {
            char line[LINE_BYTES];
            snprintf(line, sizeof line, "%s n%u\n", verbs[verb], id);
            if (try_replace(s, from, n, line))
                return true;
        }
    }
    return false;
}

/* Replaces a stretch of commands with a single one. */
static void summarize_stretches(shrinker *s)
{
    enum { STRETCH_MAX = 5 };
    for (size_t from = s->setup_n; from < s->lines.n && has_budget(s); from++)
        for (size_t n = STRETCH_MAX; n && !try_summary(s, from, n);)
            n--;
}

static bool try_fewer_words(shrinker *s, const char *line)
{
    for (const char *from = line; *(from += strcspn(from, " \n")) == ' '; from++) {
        for (const char *to = from; *to == ' ' && has_budget(s);) {
            to += 1 + strcspn(to + 1, " \n");
            splice(s, from, to, "");
            if (try_candidate(s))
                return true;
        }
    }
    return false;
}

static void reduce_rounds(shrinker *s, size_t at)
{
    unsigned long rounds = strtoul(s->lines.at[at] + strlen("repeat"), NULL, 10);
    for (unsigned long less = rounds / 2; less;) {
        char line[LINE_BYTES];
        snprintf(line, sizeof line, "repeat %lu\n", rounds - less);
        if (less < rounds && try_replace(s, at, 1, line))
            rounds -= less;
        else
            less /= 2;
    }
}

static bool try_fewer_modes(shrinker *s, const char *line)
{
    const char *first = strchr(line, '"') + 1;
    for (const char *word = first;; word++) {
        const char *end = word + strcspn(word, " \"");
        if (word == first && *end != ' ') /* another pass removes the whole line */
            return false;
        splice(s, word - (word != first), end + (word == first), "");
        if (try_candidate(s))
            return true;
        if (*end != ' ')
            return false;
        word = end;
    }
}

static const char modes_opening[] = "option modes ";

static bool has_list_of_modes(const char *line)
{
    return strncmp(line, modes_opening, strlen(modes_opening)) == 0 &&
           line[strlen(modes_opening)] == '"';
}

/* A result with fewer modes is taken even if it skips more lines. */
static bool try_without_a_mode(shrinker *s, size_t at)
{
    const uint64_t cost = s->cost;
    s->cost += COST_SKIPPED + COST_SKIPPED_WHEN_FIXED;
    if (try_replace(s, at, 1, "") ||
        (has_list_of_modes(s->lines.at[at]) && try_fewer_modes(s, s->lines.at[at])))
        return true;
    s->cost = cost;
    return false;
}

/* A report names the modes that are left as needed, so they are tried beyond the budget. */
static void remove_needless_modes(shrinker *s)
{
    const uint64_t effort = s->effort;
    s->effort = UINT64_MAX;
    for (size_t i = s->setup_n; i--;)
        while (strncmp(s->lines.at[i], modes_opening, strlen(modes_opening)) == 0 &&
               try_without_a_mode(s, i))
            continue;
    s->effort = effort;
}

static void simplify_lines(shrinker *s)
{
    for (size_t i = 0; i < s->setup_n; i++)
        while (has_list_of_modes(s->lines.at[i]) && try_fewer_modes(s, s->lines.at[i]))
            continue;
    for (size_t i = s->setup_n; i < s->lines.n; i++)
        if (search_delay_request(&s->lines, i, &s->candidate))
            try_candidate(s);
    for (size_t i = s->setup_n; i < s->lines.n; i++) {
        if (search_line_is(s->lines.at[i], "repeat"))
            reduce_rounds(s, i);
        const char *limit = search_line_is(s->lines.at[i], "await never")
                                ? strstr(s->lines.at[i], " within ")
                                : NULL;
        if (limit && !s->spells_out) {
            splice(s, s->lines.at[i], limit + strlen(" within"), "advance");
            try_candidate(s);
        }
        while (search_line_is(s->lines.at[i], "settle reconfigure crash restart isolate") &&
               try_fewer_words(s, s->lines.at[i]))
            ;
    }
}

/* ---- threads ----------------------------------------------------------------------------- */

static bool try_real_place(shrinker *s, const search_stop *stop)
{
    if (!stop->line || stop->line > s->lines.n)
        return false;
    const char *line = s->lines.at[stop->line - 1];
    line += strspn(line, " ");
    const char *end = line + strcspn(line, "\n");
    splice(s, line, end, stop->command);
    return search_line_is(line, "preempt") && strcmp(s->candidate.at, s->best.at) != 0 &&
           adopt_below(s, s->cost + 1);
}

/* A pick may stop elsewhere once an earlier line is gone, while a real place stays the same.
 * A place by its line alone gets its function and statement too, so that it outlives edits.
 * A line that runs several times may stop at several places, so each line is tried once. */
static void write_real_places(shrinker *s)
{
    uint32_t tried_line = 0;
    for (uint32_t i = 0; i < s->outline.stops_n; i++) {
        const search_stop stop = s->outline.stops[i];
        if (stop.line > tried_line)
            try_real_place(s, &stop);
        tried_line = stop.line > tried_line ? stop.line : tried_line;
    }
}

/* Tries to remove each line of this command, whatever is left of the budget. */
static void remove_each(shrinker *s, const char *command)
{
    const uint64_t effort = s->effort;
    s->effort = UINT64_MAX;
    for (size_t i = s->lines.n; i-- > s->setup_n;)
        if (search_line_is(s->lines.at[i], command))
            try_replace(s, i, 1, "");
    s->effort = effort;
}

/* A reader takes each stop of a finding for needed.  Without any, it should also apply to an
 * engine that has no threads. */
static void remove_needless_stops(shrinker *s)
{
    remove_each(s, "preempt");
    write_real_places(s);
    remove_each(s, "proceed");
}

/* ---- fewer nodes ------------------------------------------------------------------------- */

static void remove_nodes(shrinker *s)
{
    for (unsigned gone = search_count_nodes(s->best.at);
         gone > search_last_node_in_titles(&s->lines) && has_budget(s); gone--) {
        sim_text_clear(&s->candidate);
        for (size_t i = 0; i < s->lines.n; i++) {
            if (search_line_is(s->lines.at[i], "cluster"))
                sim_text_format(&s->candidate, "cluster %u\n",
                                search_count_nodes(s->best.at) - 1);
            else if (search_line_has_title(s->lines.at[i]))
                search_lines_copy(&s->lines, i, i + 1, &s->candidate);
            else
                search_renumber_line(s->lines.at[i], gone, &s->candidate);
        }
        try_candidate(s);
    }
}

/* ---- the whole --------------------------------------------------------------------------- */

/* Whether a fix of the engine could make one of the commands impossible. */
static bool depends_on_engine(const shrinker *s)
{
    for (size_t i = s->setup_n; i < s->lines.n; i++)
        if (scenario_line_classes(s->lines.at[i]) & SCENARIO_DEPENDS_ON_ENGINE)
            return true;
    return false;
}

/* The budget is spent.  For a short text, a few more trials show that each line is needed. */
static search_shrink_end finish_short_text(shrinker *s)
{
    if (s->lines.n > SHORT_LINES || s->spells_out || s->verdict.hung)
        return SHRINK_AT_LIMIT;
    const uint64_t effort = s->effort;
    s->effort = s->spent + s->job->effort / 2;
    for (uint64_t before = UINT64_MAX; s->cost < before;) {
        before = s->cost;
        remove_stretches(s);
    }
    const search_shrink_end end = has_budget(s) ? SHRINK_MINIMAL : SHRINK_AT_LIMIT;
    s->effort = effort;
    return end;
}

static search_shrink_end run_passes(shrinker *s)
{
    /* Cheap passes come first.  After a success they start again. */
    static void (*const passes[])(shrinker *) = {remove_stretches, remove_nodes, simplify_lines,
                                                 summarize_stretches, remove_pairs};
    for (size_t i = 0; i < sizeof passes / sizeof *passes;) {
        const uint64_t before = s->cost;
        passes[i](s);
        if (!has_budget(s))
            return i > 0 && s->cost == before ? SHRINK_MINIMAL : finish_short_text(s);
        i = s->cost < before ? 0 : i + 1;
    }
    return SHRINK_FINISHED;
}

/* ---- less time --------------------------------------------------------------------------- */

/* Finds the shortest round duration by bisection. */
static void shorten_advance(shrinker *s, size_t at)
{
    uint32_t low = 0;
    uint32_t high = search_duration_rank(search_advance_of(s->lines.at[at]));
    sim_text line = {0};
    while (low < high && has_budget(s)) {
        const uint32_t middle = low ? low + (high - low) / 2 : 0;
        sim_text_clear(&line);
        search_write_advance(search_round_duration(middle), &line);
        splice(s, s->lines.at[at] + strspn(s->lines.at[at], " "), s->lines.at[at + 1], line.at);
        if (try_same_cost(s))
            high = middle;
        else
            low = middle + 1;
    }
    sim_text_free(&line);
}

static void shorten_time(shrinker *s)
{
    cut_last_wait(s, 0);
    for (size_t i = s->setup_n; i < s->lines.n; i++) {
        const sim_us duration = search_advance_of(s->lines.at[i]);
        const bool is_cut =
            i + 1 == s->outline.last_line && i + 1 == s->lines.n &&
            search_duration_rank(duration) == search_duration_rank(s->outline.last_us);
        if (duration && !is_cut)
            shorten_advance(s, i);
    }
    cut_last_wait(s, 0);
}

/* Replaces an `advance` with the timers, retries and deliveries that happened in it, and
 * shrinks these.  It keeps the result only if few of them are left. */
static bool spell_out(shrinker *s, size_t at)
{
    sim_text steps = {0};
    sim_text_put(&steps, "");
    for (uint32_t i = 0; i < s->outline.steps_n; i++)
        if (s->outline.steps[i].line == at + 1)
            sim_text_format(&steps, "%s\n", s->outline.steps[i].text);
    splice(s, s->lines.at[at], s->lines.at[at + 1], steps.at);
    sim_text_clear(&steps);
    sim_text_put(&steps, s->best.at); /* from here on, the text to go back to */
    const search_verdict verdict = s->verdict;
    const search_outline outline = s->outline;
    const uint64_t cost = s->cost;
    const uint64_t to_beat = result_cost(s);
    s->spells_out = true;
    if (adopt_below(s, cost + COST_FAILS_WHEN_FIXED / 2))
        run_passes(s);
    s->spells_out = false;
    const bool is_better = result_cost(s) < to_beat;
    if (is_better) {
        report(s);
    } else {
        sim_text_clear(&s->candidate);
        sim_text_put(&s->candidate, steps.at);
        take_candidate(s);
        s->verdict = verdict;
        s->outline = outline;
        s->cost = cost;
    }
    sim_text_free(&steps);
    return is_better;
}

/* This has a budget of its own, because even a result that is not minimal should be quick. */
static void spend_less_time(shrinker *s)
{
    s->effort = s->spent + s->job->effort / TIME_EFFORT_SHARE;
    shorten_time(s);
    for (size_t i = s->setup_n; i < s->lines.n && has_budget(s); i++) {
        if (*s->lines.at[i] != ' ' && search_advance_of(s->lines.at[i]) && spell_out(s, i)) {
            shorten_time(s);
            i = s->setup_n - 1;
        }
    }
}

/* Short waits make the trials cheap.  The result gets a minute if it is stuck for that long,
 * so that it says "never" and leaves a repaired engine ample time. */
static void lengthen_last_wait(shrinker *s)
{
    if (!s->verdict.may_wait_longer)
        return;
    const char *line = s->lines.at[s->verdict.line - 1];
    const char *limit = strstr(line, " within ");
    assert(limit);
    splice(s, limit, strchr(limit, '\n'), " within 1min");
    s->events_max = 0;
    adopt_below(s, s->cost + 1);
}

/* ---- plain writes ------------------------------------------------------------------------ */

/* Turns the `for` of a load into a `repeat` of one command. */
static void simplify_load(shrinker *s)
{
    static const char head[] = "for i in 2001..2050\n";
    const char *load = strstr(s->best.at, head);
    const char *variable = load ? strstr(load, "$i") : NULL;
    if (!variable)
        return;
    sim_text block = {0};
    sim_text_format(&block, "repeat %d\n", SEARCH_LOAD_ROUNDS);
    sim_text_add(&block, load + strlen(head), (size_t)(variable - load) - strlen(head));
    sim_text_char(&block, '1');
    splice(s, load, variable + strlen("$i"), block.at);
    adopt_below(s, s->cost + COST_COMMAND);
    sim_text_free(&block);
}

/* The search makes all writes distinct, and some long.  Most findings need neither. */
static void simplify_writes(shrinker *s)
{
    static const char stem[] = " \"add ";
    unsigned distinct = 2;
    for (size_t i = s->setup_n; !s->job->keeps_titles && i < s->lines.n; i++) {
        for (int attempt = 0; attempt < 2; attempt++) {
            const char *write = strstr(s->lines.at[i], stem);
            if (!write || write >= s->lines.at[i + 1] ||
                !search_line_is(s->lines.at[i], "propose request"))
                break;
            const char *digits = write + strlen(stem);
            const size_t len = strspn(digits, "0123456789");
            if (!len || (len == 1 && *digits == '1'))
                break;
            char number[LINE_BYTES];
            (void)snprintf(number, sizeof number, "%u", attempt ? distinct++ : 1);
            splice(s, digits, digits + len, number);
            if (try_same_cost(s))
                break;
        }
    }
}

/* The shortest stale read often misses only a no-op, so its answer is right by chance.  One
 * write makes it wrong. */
static void add_missed_write(shrinker *s)
{
    static const char *const waits[] = {"", "settle\n"};
    if (!s->verdict.misses_no_write || s->job->keeps_titles || s->lines.n / 2 > SHORT_LINES)
        return;
    s->shows_harm = true;
    for (size_t wait = 0; wait < sizeof waits / sizeof *waits; wait++) {
        for (size_t at = s->lines.n; at-- > s->setup_n;) {
            for (unsigned id = search_count_nodes(s->best.at); id; id--) {
                char lines[LINE_BYTES];
                (void)snprintf(lines, sizeof lines, "propose n%u \"add 1\"\n%s", id,
                               waits[wait]);
                splice(s, s->lines.at[at], s->lines.at[at], lines);
                if (!has_budget(s) || adopt_below(s, s->cost + COST_HIDDEN_HARM))
                    return;
            }
        }
    }
}

/* ---- titles ------------------------------------------------------------------------------ */

/* A title that the search gave is made anew.  Up to 0.2.0, that was the name of the verdict. */
static void remove_generated_title(shrinker *s)
{
    if (!search_line_is(s->best.at, "scenario"))
        return;
    sim_text titles = {0};
    sim_text_format(&titles, "scenario \"%s\"\nscenario \"%.*s\"\n", s->verdict.title,
                    (int)strcspn(s->verdict.title, ","), s->verdict.title);
    if (*s->outline.failure)
        search_write_title(&s->outline, &titles);
    sim_text_clear(&s->candidate);
    search_lines_copy(&s->lines, 0, 1, &s->candidate);
    if (strstr(titles.at, s->candidate.at)) {
        splice(s, s->best.at, s->lines.at[1], "");
        adopt_below(s, s->cost + 1);
    }
    sim_text_free(&titles);
}

/* A preset runs before the first section, so a failure in it would be in none. */
static void spell_out_failing_preset(shrinker *s)
{
    const char *preset = scenario_find_line(s->best.at, SCENARIO_PRESETS_LEADER);
    if (!preset || s->setup_n < s->lines.n || s->verdict.hung)
        return;
    sim_text node = {0};
    sim_text_clear(&s->candidate);
    sim_text_put(&s->candidate, s->best.at);
    scenario_remove_line(&s->candidate, SCENARIO_PRESETS_LEADER, &node);
    sim_text_format(&s->candidate, "elect %s\n", node.at);
    if (!adopt_below(s, s->cost + COST_COMMAND)) {
        sim_text_format(&s->candidate, "heartbeat %s\nsettle\n", node.at);
        adopt_below(s, s->cost + (uint64_t)3 * COST_COMMAND);
    }
    sim_text_free(&node);
}

/* An engine that ends its process leaves no outline.  The run before its last line has one. */
static void outline_lost_run(shrinker *s)
{
    const size_t last = s->lines.n - 1;
    if (!s->job->story || *s->outline.failure || last < s->setup_n ||
        search_line_is(s->lines.at[last], "end"))
        return;
    search_verdict verdict;
    search_outline outline;
    splice(s, s->lines.at[last], s->lines.at[last + 1], "");
    judge(s, &outline, &verdict);
    if (verdict.result != VERDICT_PASSED)
        return;
    s->outline = outline;
    s->outline.failure_line = (uint32_t)s->lines.n;
    report(s);
}

/* An engine that crashes or hangs may take the process with it, and the trace, too. */
static void add_guilty_step(shrinker *s)
{
    if (s->verdict.result == VERDICT_CRASH)
        return;
    search_verdict verdict;
    s->job->judge(&(search_trial){.text = s->best.at,
                                  .bugs = s->job->bugs,
                                  .events_max = s->events_max,
                                  .finds_guilty_step = true},
                  &verdict);
    if (!*verdict.guilty.rule)
        return;
    s->verdict.guilty = verdict.guilty;
    search_name_guilty_step(&s->outline, &verdict.guilty);
    report(s);
}

/* A violation or a crash is its own reason. */
static void find_reason(shrinker *s)
{
    const search_result result = s->verdict.result;
    if (!s->job->keeps_reason || s->verdict.endless ||
        (result != VERDICT_UNMET && result != VERDICT_STUCK))
        return;
    search_verdict verdict;
    s->job->judge(
        &(search_trial){.text = s->best.at, .bugs = s->job->bugs, .finds_reason = &s->reason},
        &verdict);
    /* If a rerun has ended its process, "Why it waits" is still to be had. */
    if (!verdict.reason)
        s->job->judge(&(search_trial){.text = s->best.at,
                                      .bugs = s->job->bugs,
                                      .finds_reason = &s->reason,
                                      .spares_reruns = true},
                      &verdict);
    s->proof = verdict.reason;
    s->planted &= s->proof != REASON_VERIFIED;
    adopt_below(s, UINT64_MAX); /* the same text, for its cost and its report */
}

search_shrink_end search_shrink(const search_shrink_job *job)
{
    static const char tolerant[] = "\ntolerant\n";
    shrinker s = {.job = job,
                  .effort = job->effort,
                  .keeps_sections = job->keeps_titles && search_has_sections(job->text)};
    s.planted = (job->bugs && *job->bugs) || strstr(job->text, "\nbug ") ||
                search_line_is(job->text, "bug");
    search_shrink_end end = SHRINK_FINISHED;
    sim_text_put(&s.candidate, job->text);
    if (adopt_below(&s, UINT64_MAX)) {
        s.events_max = 4 * s.verdict.events + 20000;
        find_reason(&s);
        remove_generated_title(&s);
        if (!strstr(s.best.at, tolerant)) {
            splice(&s, s.lines.at[s.setup_n], s.lines.at[s.setup_n], tolerant + 1);
            adopt_below(&s, s.cost + 1);
        }
        remove_needless_stops(&s);
        end = run_passes(&s);
        spend_less_time(&s);
        remove_needless_stops(&s);
        s.effort = s.spent + job->effort / TIME_EFFORT_SHARE;
        simplify_load(&s);
        simplify_writes(&s);
        add_missed_write(&s);
        s.shows_harm = false;
        spell_out_failing_preset(&s);
        remove_needless_modes(&s);
        const char *line = strstr(s.best.at, tolerant);
        if (line && (s.planted || s.proof == REASON_VERIFIED ||
                     s.verdict.result == VERDICT_UNMET || !depends_on_engine(&s))) {
            splice(&s, line, line + strlen(tolerant), "\n");
            adopt_below(&s, s.cost + 1);
        }
        lengthen_last_wait(&s);
        outline_lost_run(&s);
        add_guilty_step(&s);
    }
    free(s.lines.at);
    sim_text_free(&s.best);
    sim_text_free(&s.candidate);
    return end;
}
