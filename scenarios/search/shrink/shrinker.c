/* shrinker.c - edits the text of a failing scenario, to lower its cost and keep its failure.
 *
 * An edit need not be valid: the parser rejects those that are not.  The scenario is `tolerant`
 * meanwhile, so removing a command does not invalidate the commands that depend on it.
 *
 * search_shrink(), at the end, has the order of the work.  shrink_trials.h explains "candidate"
 * and "adopt".  A limit of `s->cost + 1` adopts a candidate that costs no more than the best
 * text. Positions in the text count from 0, but the lines in a verdict or an outline from 1. */
#include "scenarios/search/shrink/shrinker.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/last_wait.h"
#include "scenarios/search/shrink/shrink_trials.h"
#include "scenarios/search/shrink/text_cost.h"
#include "scenarios/search/story.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    TIME_EFFORT_SHARE = 10, /* of the effort, added for shortening time */
    SLACK_US = 2000000,     /* the last wait keeps this much, so that lines before it can go */
    MINUTE_EVENTS_MAX = 300000, /* that a wait of a minute may add */
};

static void cut_last_wait(shrinker *s, sim_us at_least)
{
    sim_text_clear(&s->candidate);
    if (search_cut_last_wait(s->best.text, &s->verdict, &s->outline, at_least, &s->candidate))
        shrink_try_same_cost(s);
}

/* ---- removing lines ---------------------------------------------------------------------- */

/* Removes the lines after the one that fails. */
static void remove_unreached(shrinker *s)
{
    const uint32_t line = s->verdict.line;
    if (line >= s->best.setup_n && line < s->best.n)
        shrink_try_replace(s, line, s->best.n - line, "");
}

/* A `settle` that misses its goal counts as skipped too, but has done its work. */
static bool was_skipped(const shrinker *s, size_t at)
{
    const search_line_fact *fact = search_line_fact_at(&s->outline.lines, at);
    for (uint32_t i = 0; i < s->verdict.skipped_n; i++)
        if (s->verdict.skipped[i] == at + 1)
            return !fact || !fact->delivers;
    return false;
}

static void remove_unused(shrinker *s)
{
    remove_unreached(s);
    shrink_try_without_all(s, was_skipped);
}

static bool is_optional_setup(const shrinker *s, size_t at)
{
    return at < s->best.setup_n && role_at(s, at) != SCENARIO_ROLE_TITLE &&
           !has_class(s, at, SCENARIO_NAMES_NODES | SCENARIO_TOLERATES | SCENARIO_NAMES_ENGINE);
}

/* Divides the lines after the set-up into stretches of n, and tries to remove each. */
static void remove_stretches_of(shrinker *s, size_t n)
{
    for (size_t from = s->best.setup_n; from + n <= s->best.n;) {
        if (shrink_try_replace(s, from, n, "")) {
            remove_unused(s);
            shrink_confirm_if_due(s);
        } else {
            from += n;
        }
    }
}

/* The cuts that are worth trying once, the largest first. */
static void remove_much(shrinker *s)
{
    remove_unused(s);
    cut_last_wait(s, SLACK_US); /* a trial that no longer fails would run to its end */
    shrink_cut_history(s);
    remove_unused(s);
    shrink_cut_unrelated(s);
    shrink_hurry(s); /* the cause may show sooner now */
    /* Halves, quarters and so on.  Once the length is 4 or less, it goes down by one, to 2. */
    const size_t half = (s->best.n - s->best.setup_n + 1) / 2;
    for (size_t n = half; n > 1; n = n > 4 ? n / 2 : n - 1)
        remove_stretches_of(s, n);
}

static void remove_lines(shrinker *s)
{
    remove_unused(s);
    cut_last_wait(s, SLACK_US);
    remove_stretches_of(s, 1);
}

static void remove_setup(shrinker *s)
{
    for (size_t i = s->best.setup_n; i--;)
        if (is_optional_setup(s, i))
            shrink_try_replace(s, i, 1, "");
}

/* Neighbors, a fault and a repair, or a node's declaration and a command for it. */
static bool may_go_together(const shrinker *s, size_t one, size_t other)
{
    if (one < s->best.setup_n)
        return is_optional_setup(s, one) && role_at(s, other) == SCENARIO_ROLE_ADMIN;
    return other == one + 1 ||
           (role_at(s, one) == SCENARIO_ROLE_FAULT &&
            role_at(s, other) == SCENARIO_ROLE_REPAIR) ||
           (role_at(s, one) == SCENARIO_ROLE_LOOP && role_at(s, other) == SCENARIO_ROLE_END);
}

static void remove_pairs(shrinker *s)
{
    for (size_t i = 1; i < s->best.n; i++) {
        for (size_t j = i + 1; j < s->best.n && shrink_has_budget(s); j++) {
            if (!may_go_together(s, i, j) || shrink_is_kept_section(s, i) ||
                shrink_is_kept_section(s, j))
                continue;
            sim_text_clear(&s->candidate);
            scenario_copy_rows(&s->best, 0, i, &s->candidate);
            scenario_copy_rows(&s->best, i + 1, j, &s->candidate);
            scenario_copy_rows(&s->best, j + 1, s->best.n, &s->candidate);
            shrink_try_candidate(s);
        }
    }
}

/* ---- simpler lines ----------------------------------------------------------------------- */

static bool try_without_words(shrinker *s, size_t at, uint32_t first, uint32_t end)
{
    shrink_reword(s, at, first, end, "");
    return shrink_try_candidate(s);
}

/* Whether the part is a list of the nodes that the command acts on, as in `crash n1 n2`. */
static bool is_list_of_targets(const scenario_parsed_line *line, const scenario_part *part)
{
    const scenario_part *list = scenario_find_overlap(line, SCENARIO_PART_LIST, part);
    return part->kind == SCENARIO_PART_TARGET && list && list->first == part->first &&
           list->end == part->end;
}

/* Tries to remove each row of neighbors from the list, except the whole list. */
static bool try_shorter_list(shrinker *s, size_t at, scenario_part list)
{
    for (uint32_t first = list.first; first < list.end; first++) {
        for (uint32_t end = first + 1; end <= list.end && shrink_has_budget(s); end++) {
            const bool is_whole = first == list.first && end == list.end;
            if (!is_whole && try_without_words(s, at, first, end))
                return true;
        }
    }
    return false;
}

/* Removes an optional part, or some of the nodes that the command acts on. */
static bool try_fewer_words(shrinker *s, size_t at)
{
    const scenario_parsed_line *line = line_at(s, at);
    for (uint32_t i = 0; i < line->parts_n && shrink_has_budget(s); i++) {
        const scenario_part part = line->parts[i];
        if (part.kind == SCENARIO_PART_OPTIONAL &&
            try_without_words(s, at, part.first, part.end))
            return true;
        if (is_list_of_targets(line, &part) && try_shorter_list(s, at, part))
            return true;
    }
    return false;
}

/* Lowers the N of `repeat N`, in ever smaller steps. */
static void reduce_rounds(shrinker *s, size_t at)
{
    uint32_t rounds = line_at(s, at)->head.number;
    for (uint32_t less = rounds / 2; less;) {
        char number[SHRINK_LINE_BYTES];
        (void)snprintf(number, sizeof number, "%u", rounds - less);
        shrink_reword(s, at, 1, 2, number);
        if (less < rounds && shrink_try_candidate(s))
            rounds -= less;
        else
            less /= 2;
    }
}

/* Removes one word from a quoted list of modes or waived rules.  Another pass removes the whole
 * line. */
static bool try_fewer_modes(shrinker *s, size_t at)
{
    const scenario_part *value = scenario_find_part(line_at(s, at), SCENARIO_PART_VALUE);
    if (!has_class(s, at, SCENARIO_SETS_MODES | SCENARIO_WAIVES) || !value)
        return false;
    const scenario_span modes = scenario_words(line_at(s, at), value->first, value->end);
    if (!memchr(modes.at, ' ', modes.len))
        return false;
    const char *first = modes.at + 1; /* after the quote */
    for (const char *mode = first;;) {
        const size_t len = strcspn(mode, " \"");
        /* The first goes with the blank after it, and any other with the blank before it. */
        const scenario_span with_blank = {mode == first ? mode : mode - 1, len + 1};
        shrink_respell(s, at, value->first, with_blank, "");
        if (shrink_try_candidate(s))
            return true;
        if (mode[len] != ' ')
            return false;
        mode += len + 1;
    }
}

/* A result with fewer modes is taken even if it skips more lines. */
static bool try_without_a_mode(shrinker *s, size_t at)
{
    const uint64_t cost = s->cost;
    s->cost += COST_SKIPPED + COST_SKIPPED_WHEN_FIXED; /* the cost that a candidate must beat */
    if (shrink_try_replace(s, at, 1, "") || try_fewer_modes(s, at))
        return true;
    s->cost = cost;
    return false;
}

/* A report names the modes and the waivers that are left as needed, so they are tried beyond
 * the budget. */
static void remove_needless_modes(shrinker *s)
{
    const uint64_t effort = s->effort;
    s->effort = UINT64_MAX;
    for (size_t i = s->best.setup_n; i--;)
        while (has_class(s, i, SCENARIO_SETS_MODES | SCENARIO_WAIVES) &&
               try_without_a_mode(s, i))
            continue;
    s->effort = effort;
}

static bool steers_thread(const shrinker *s, size_t at)
{
    return has_class(s, at, SCENARIO_STEERS_THREADS);
}

static bool stops_thread(const shrinker *s, size_t at)
{
    return scenario_stops_thread(line_at(s, at)->head);
}

static bool frees_thread(const shrinker *s, size_t at)
{
    return steers_thread(s, at) && role_at(s, at) == SCENARIO_ROLE_REPAIR;
}

/* A stop in a client's call may only delay that call.  If the line is a request between a
 * `preempt` and a `proceed`, both go, and the request takes the place of the `proceed`. */
static void delay_request(shrinker *s, size_t at)
{
    if (role_at(s, at) != SCENARIO_ROLE_REQUEST && role_at(s, at) != SCENARIO_ROLE_ADMIN)
        return;
    size_t stop = at;
    while (stop && !steers_thread(s, stop))
        stop--;
    size_t end = at;
    while (end < s->best.n && !frees_thread(s, end))
        end++;
    if (!stops_thread(s, stop) || end == s->best.n)
        return;
    sim_text_clear(&s->candidate);
    scenario_copy_rows(&s->best, 0, stop, &s->candidate);
    scenario_copy_rows(&s->best, stop + 1, at, &s->candidate);
    scenario_copy_rows(&s->best, at + 1, end, &s->candidate);
    scenario_copy_rows(&s->best, at, at + 1, &s->candidate);
    scenario_copy_rows(&s->best, end + 1, s->best.n, &s->candidate);
    shrink_try_candidate(s);
}

/* Replaces an `await` or a `never` with the time that it has taken. */
static void remove_condition(shrinker *s, size_t at)
{
    const scenario_part *limit = scenario_find_part(line_at(s, at), SCENARIO_PART_DURATION);
    const search_line_fact *fact = search_line_fact_at(&s->outline.lines, at);
    if (role_at(s, at) != SCENARIO_ROLE_CHECKED_WAIT || !limit || s->spells_out)
        return;
    const bool fails_by_condition =
        !s->verdict.endless &&
        (s->verdict.result == VERDICT_UNMET || s->verdict.result == VERDICT_STUCK);
    if (fails_by_condition && at + 1 == s->verdict.line)
        return;
    if (fact) {
        shrink_reword_as_advance(s, at,
                                 search_round_duration(search_duration_rank(fact->duration)));
        if (shrink_try_candidate(s))
            return;
    }
    shrink_reword(s, at, 0, limit->first, "advance"); /* or else with its whole limit */
    shrink_try_candidate(s);
}

static void simplify_lines(shrinker *s)
{
    for (size_t i = 0; i < s->best.setup_n; i++)
        while (try_fewer_modes(s, i))
            continue;
    for (size_t i = s->best.setup_n; i < s->best.n; i++)
        delay_request(s, i);
    for (size_t i = s->best.setup_n; i < s->best.n; i++) {
        if (role_at(s, i) == SCENARIO_ROLE_LOOP)
            reduce_rounds(s, i);
        remove_condition(s, i);
        while (try_fewer_words(s, i))
            continue;
    }
}

/* ---- threads ----------------------------------------------------------------------------- */

static void try_real_place(shrinker *s, const search_stop *stop)
{
    const size_t at = (size_t)stop->line - 1;
    if (at >= s->best.n || !stops_thread(s, at))
        return;
    shrink_reword(s, at, 0, line_at(s, at)->words_n, stop->command);
    if (strcmp(s->candidate.at, s->best.text) != 0)
        shrink_adopt_below(s, s->cost + 1);
}

/* `preempt n1 pick 7` stands for some place in the library, and may stop elsewhere once an
 * earlier line is gone.  So it gets the real place at which it has stopped.  A place by its
 * line alone gets its function and statement too, so that it outlives edits.  A line that runs
 * several times may stop at several places, so a stop is tried only if its line comes after all
 * that were tried. */
static void write_real_places(shrinker *s)
{
    uint32_t tried_line = 0;
    for (uint32_t i = 0; i < s->outline.stops_n; i++) {
        const search_stop stop = s->outline.stops[i]; /* a copy, as the outline may change */
        if (stop.line > tried_line) {
            try_real_place(s, &stop);
            tried_line = stop.line;
        }
    }
}

/* A reader takes each stop of a finding for needed, so they are tried beyond the budget.
 * Without any, the finding should also apply to an engine that has no threads. */
static void remove_needless_stops(shrinker *s)
{
    const uint64_t effort = s->effort;
    s->effort = UINT64_MAX;
    if (!shrink_try_without_all(s, steers_thread)) {
        shrink_remove_group(s, stops_thread);
        write_real_places(s);
        shrink_remove_group(s, frees_thread);
    }
    s->effort = effort;
}

/* ---- fewer nodes ------------------------------------------------------------------------- */

/* The highest node that a title names.  The title would be false if that got another name. */
static unsigned long last_node_in_titles(const shrinker *s)
{
    unsigned long last = 0;
    for (size_t i = 0; i < s->best.n; i++) {
        if (role_at(s, i) != SCENARIO_ROLE_TITLE && role_at(s, i) != SCENARIO_ROLE_SECTION)
            continue;
        for (const char *at = line_at(s, i)->row.at + 1; *at != '\n'; at++) {
            const bool is_name =
                *at == 'n' && !isalnum((unsigned char)at[-1]) && isdigit((unsigned char)at[1]);
            const unsigned long id = is_name ? strtoul(at + 1, NULL, 10) : 0;
            if (id > last && id <= count_nodes(s))
                last = id;
        }
    }
    return last;
}

static void remove_nodes(shrinker *s)
{
    for (uint32_t gone = count_nodes(s); gone > last_node_in_titles(s) && shrink_has_budget(s);
         gone--) {
        sim_text_clear(&s->candidate);
        for (size_t i = 0; i < s->best.n; i++) {
            if (has_class(s, i, SCENARIO_NAMES_NODES))
                sim_text_format(&s->candidate, "cluster %u\n", count_nodes(s) - 1);
            else
                scenario_write_without_node(line_at(s, i), gone, &s->candidate);
        }
        shrink_try_candidate(s);
    }
}

/* ---- passes in turn ---------------------------------------------------------------------- */

/* The budget is spent.  For a short text, a few more trials show that each line is needed. */
static search_shrink_end finish_short_text(shrinker *s)
{
    if (s->best.n > SHRINK_SHORT_LINES || s->spells_out || s->verdict.hung)
        return SHRINK_AT_LIMIT;
    const uint64_t effort = s->effort;
    s->effort = s->spent + s->job->effort / 2;
    for (uint64_t before = UINT64_MAX; s->cost < before;) {
        before = s->cost;
        remove_lines(s);
        remove_setup(s);
    }
    const search_shrink_end end = shrink_has_budget(s) ? SHRINK_MINIMAL : SHRINK_AT_LIMIT;
    s->effort = effort;
    return end;
}

typedef void pass(shrinker *s);

/* Returns whether the best text has another cost afterwards. */
static bool run_pass(shrinker *s, pass *run)
{
    const uint64_t before = s->cost;
    run(s);
    shrink_confirm_if_due(s);
    return s->cost != before;
}

/* They take turns until none of them helps.  False: the budget has ended first. */
static bool run_cheap_passes(shrinker *s)
{
    static pass *const passes[] = {remove_lines, remove_setup, remove_nodes, simplify_lines};
    const size_t n = sizeof passes / sizeof *passes;
    size_t in_vain = 0; /* in a row */
    for (size_t turn = 0; in_vain < n; turn++) {
        const bool has_helped = run_pass(s, passes[turn % n]);
        if (!shrink_has_budget(s))
            return false;
        in_vain = has_helped ? 0 : in_vain + 1;
    }
    return true;
}

/* The costly passes come only after the cheap ones, which begin again after each success. */
static search_shrink_end run_passes(shrinker *s)
{
    static pass *const costly[] = {shrink_summarize, remove_pairs, shrink_guess};
    const size_t n = sizeof costly / sizeof *costly;
    bool has_helped = true;
    while (has_helped) {
        if (!run_cheap_passes(s))
            return finish_short_text(s);
        has_helped = false;
        for (size_t i = 0; i < n && !has_helped; i++) {
            has_helped = run_pass(s, costly[i]);
            if (!shrink_has_budget(s))
                return has_helped ? finish_short_text(s) : SHRINK_MINIMAL;
        }
    }
    return SHRINK_FINISHED;
}

/* ---- less time --------------------------------------------------------------------------- */

/* Finds the shortest round duration by bisection, but tries the shortest of all first. */
static void shorten_advance(shrinker *s, size_t at)
{
    uint32_t low = 0;
    uint32_t high = search_duration_rank(search_advance_of(line_at(s, at)));
    while (low < high && shrink_has_budget(s)) {
        const uint32_t middle = low ? low + (high - low) / 2 : 0;
        shrink_reword_as_advance(s, at, search_round_duration(middle));
        if (shrink_try_same_cost(s))
            high = middle;
        else
            low = middle + 1;
    }
}

static void shorten_time(shrinker *s)
{
    cut_last_wait(s, 0);
    for (size_t i = s->best.setup_n; i < s->best.n; i++) {
        const sim_us duration = search_advance_of(line_at(s, i));
        const bool is_cut_already =
            i + 1 == s->outline.last_line && i + 1 == s->best.n &&
            search_duration_rank(duration) == search_duration_rank(s->outline.last_us);
        if (duration && !is_cut_already)
            shorten_advance(s, i);
    }
    cut_last_wait(s, 0);
}

/* Replaces an `advance` with the timers, retries and deliveries that happened in it, and
 * shrinks these.  It keeps the result only if few of them are left. */
static bool spell_out(shrinker *s, size_t at)
{
    sim_text steps = sim_text_of("");
    for (uint32_t i = 0; i < s->outline.steps_n; i++)
        if (s->outline.steps[i].line == at + 1)
            sim_text_format(&steps, "%s\n", s->outline.steps[i].text);
    shrink_splice(s, at, at + 1, steps.at);
    sim_text_free(&steps);
    shrink_state before = {0};
    shrink_save(s, &before);
    const uint64_t to_beat = shrink_result_cost(s);
    s->spells_out = true;
    /* It may be much longer for now, but must not begin to fail with the fixed engine. */
    if (shrink_adopt_below(s, before.cost + (COST_FAILS_WHEN_FIXED / 2)))
        run_passes(s);
    s->spells_out = false;
    const bool is_better = shrink_result_cost(s) < to_beat;
    if (is_better)
        shrink_report(s);
    else
        shrink_restore(s, &before);
    sim_text_free(&before.text);
    return is_better;
}

/* This has a budget of its own, because even a result that is not minimal should be quick. */
static void spend_less_time(shrinker *s)
{
    s->effort = s->spent + s->job->effort / TIME_EFFORT_SHARE;
    shorten_time(s);
    size_t at = s->best.setup_n;
    while (at < s->best.n && shrink_has_budget(s)) {
        const bool is_plain_advance =
            !line_at(s, at)->depth && search_advance_of(line_at(s, at));
        if (is_plain_advance && spell_out(s, at)) {
            shorten_time(s);
            at = s->best.setup_n; /* all lines may have changed */
        } else {
            at++;
        }
    }
}

/* Short waits make the trials cheap.  The result gets a minute if it is stuck for that long,
 * so that it says "never" and leaves a repaired engine ample time.  It keeps the short wait if
 * its messages multiply, because the trace of a minute could then fill a disk. */
static void lengthen_last_wait(shrinker *s)
{
    if (!s->verdict.may_wait_longer)
        return;
    const size_t at = s->verdict.line - 1;
    const scenario_part *limit = scenario_find_part(line_at(s, at), SCENARIO_PART_DURATION);
    assert(limit);
    shrink_reword(s, at, limit->first, limit->end, "1min");
    s->events_max = s->verdict.events + MINUTE_EVENTS_MAX;
    s->waits_longer = true;
    shrink_adopt_below(s, s->cost + 1);
}

/* ---- for the reader ---------------------------------------------------------------------- */

/* A title that the search gave is made anew.  Up to 0.2.0, that was the name of the verdict. */
static void remove_generated_title(shrinker *s)
{
    if (role_at(s, 0) != SCENARIO_ROLE_TITLE)
        return;
    /* Titles that the search may have given, one on each line. */
    sim_text titles =
        sim_text_formatted("scenario \"%s\"\nscenario \"%.*s\"\n", s->verdict.title,
                           (int)strcspn(s->verdict.title, ","), s->verdict.title);
    if (*s->outline.failure)
        search_write_title(&s->outline, &titles);
    sim_text_clear(&s->candidate);
    scenario_copy_rows(&s->best, 0, 1, &s->candidate);
    if (strstr(titles.at, s->candidate.at)) {
        shrink_splice(s, 0, 1, "");
        shrink_adopt_below(s, s->cost + 1);
    }
    sim_text_free(&titles);
}

/* A preset runs before the first section, so a failure in it would be in none.  If nothing but
 * the set-up is left, `preset elected n1` becomes `elect n1`, and if need be a heartbeat
 * follows. */
static void spell_out_failing_preset(shrinker *s)
{
    const scenario_parsed_line *preset = scenario_find_class(&s->best, SCENARIO_PRESETS_LEADER);
    if (!preset || s->best.setup_n < s->best.n || s->verdict.hung)
        return;
    const scenario_span name = scenario_words(preset, preset->words_n - 1, preset->words_n);
    sim_text node = {0};
    sim_text_add(&node, name.at, name.len);
    shrink_splice(s, preset->place.line - 1, preset->place.line, "");
    sim_text_format(&s->candidate, "elect %s\n", node.at);
    if (!shrink_adopt_below(s, s->cost + COST_COMMAND)) {
        sim_text_format(&s->candidate, "heartbeat %s\nsettle\n", node.at);
        shrink_adopt_below(s, s->cost + (uint64_t)3 * COST_COMMAND);
    }
    sim_text_free(&node);
}

/* Without the `crash` before it, a `restart` shuts its node down, which may do the same harm.
 * That is one line less, but it tells another story than the run did. */
static void restore_crashes(shrinker *s)
{
    if (!strstr(s->job->text, "crash "))
        return;
    for (size_t at = s->best.n; at-- > s->best.setup_n;) {
        const search_line_fact *fact = search_line_fact_at(&s->outline.lines, at);
        if (!fact || !fact->shuts_down ||
            sim_verb_named(line_at(s, at)->head.command->name) != SIM_VERB_RESTART ||
            line_at(s, at)->words_n != 2)
            continue;
        const scenario_span node = scenario_words(line_at(s, at), 1, 2);
        sim_text crash = sim_text_formatted("crash %.*s\n", (int)node.len, node.at);
        shrink_splice(s, at, at, crash.at);
        shrink_adopt_below(s, s->cost + ((uint64_t)2 * COST_COMMAND));
        sim_text_free(&crash);
    }
}

/* An engine that ends its process leaves no outline.  The run before its last line has one. */
static void outline_lost_run(shrinker *s)
{
    const size_t last = s->best.n - 1;
    if (!s->job->story || *s->outline.failure || last < s->best.setup_n ||
        role_at(s, last) == SCENARIO_ROLE_END)
        return;
    search_verdict verdict;
    search_outline outline;
    shrink_splice(s, last, last + 1, "");
    shrink_judge(s, &outline, &verdict);
    if (verdict.result != VERDICT_PASSED)
        return;
    s->outline = outline;
    s->outline.failure_line = (uint32_t)s->best.n;
    shrink_report(s);
}

/* An engine that crashes or hangs may take the process with it, and the trace, too. */
static search_guilty_step find_guilty_step(shrinker *s)
{
    search_verdict verdict = {0};
    if (s->verdict.result != VERDICT_CRASH)
        s->job->judge(&(search_trial){.text = s->best.text,
                                      .bugs = s->job->bugs,
                                      .events_max = s->events_max,
                                      .finds_guilty_step = true},
                      &verdict);
    return verdict.guilty;
}

static void add_guilty_step(shrinker *s, const search_guilty_step *guilty)
{
    if (!*guilty->rule)
        return;
    s->verdict.guilty = *guilty;
    search_name_guilty_step(&s->outline, guilty);
    shrink_report(s);
}

/* A finding is its own reason: a fair probe, too, can fail only for a bug. */
static void find_reason(shrinker *s)
{
    if (!s->job->keeps_reason || s->verdict.endless || s->verdict.result != VERDICT_UNMET)
        return;
    search_verdict verdict;
    s->job->judge(
        &(search_trial){.text = s->best.text, .bugs = s->job->bugs, .finds_reason = &s->reason},
        &verdict);
    /* If a rerun has ended its process, "Why it waits" is still to be had. */
    if (!verdict.reason)
        s->job->judge(&(search_trial){.text = s->best.text,
                                      .bugs = s->job->bugs,
                                      .finds_reason = &s->reason,
                                      .spares_reruns = true},
                      &verdict);
    s->proof = verdict.reason;
    if (s->proof == REASON_VERIFIED) /* that steers better than the fixed engine */
        s->planted = false;
    shrink_adopt_below(s, UINT64_MAX); /* the same text, for its cost and its report */
}

static void add_tolerance(shrinker *s)
{
    if (scenario_find_class(&s->best, SCENARIO_TOLERATES))
        return;
    shrink_splice(s, s->best.setup_n, s->best.setup_n, "tolerant\n");
    shrink_adopt_below(s, s->cost + 1);
}

/* A finding must pass once its bug is fixed, so it needs `tolerant` if that fix could make one
 * of its commands impossible.  With planted bugs, the trial without `tolerant` tests that
 * itself. */
static bool may_need_tolerance(const shrinker *s)
{
    const bool is_finding = s->verdict.result != VERDICT_UNMET && s->proof != REASON_VERIFIED;
    return is_finding && !s->planted &&
           scenario_find_class(&s->best, SCENARIO_DEPENDS_ON_ENGINE);
}

static void remove_needless_tolerance(shrinker *s)
{
    const scenario_parsed_line *line = scenario_find_class(&s->best, SCENARIO_TOLERATES);
    if (!line || may_need_tolerance(s))
        return;
    shrink_splice(s, line->place.line - 1, line->place.line, "");
    shrink_adopt_below(s, s->cost + 1);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* All that can be done with hasty trials. */
static search_shrink_end reduce(shrinker *s)
{
    s->effort = s->job->effort;
    shrink_hurry(s);
    if (!shrink_try_without_all(s, steers_thread))
        shrink_cut_history(s); /* most stops go with it */
    remove_needless_stops(s);
    remove_much(s);
    const search_shrink_end end = run_passes(s);
    spend_less_time(s);
    remove_needless_stops(s);
    s->effort = s->spent + s->job->effort / TIME_EFFORT_SHARE;
    shrink_simplify_load(s);
    shrink_simplify_writes(s);
    return end;
}

static void prepare_for_reader(shrinker *s)
{
    const search_guilty_step guilty = find_guilty_step(s); /* while the run is short */
    lengthen_last_wait(s);
    outline_lost_run(s);
    add_guilty_step(s, &guilty);
}

/* The best text is the job's, and it fails. */
static search_shrink_end shrink_failing_text(shrinker *s)
{
    const search_shrink_job *job = s->job;
    const uint32_t original_line = s->verdict.line;
    s->keeps_sections = job->keeps_titles && scenario_has_role(&s->best, SCENARIO_ROLE_SECTION);
    s->events_max = (4 * s->verdict.events) + 20000; /* an edit may make a run go on for ever */
    find_reason(s);
    remove_generated_title(s);
    add_tolerance(s);
    remove_unreached(s);

    search_shrink_end end = reduce(s);
    while (!shrink_end_haste(s)) /* a whole trial has refused the text, so it has gone back */
        end = reduce(s);
    if (job->removes_luck && shrink_remove_luck(s, original_line))
        end = run_passes(s);

    shrink_add_missed_write(s);
    s->shows_harm = false;
    spell_out_failing_preset(s);
    restore_crashes(s);
    remove_needless_modes(s);
    remove_needless_tolerance(s);
    if (!shrink_is_beaten(s))
        prepare_for_reader(s);
    return end;
}

search_shrink_end search_shrink(const search_shrink_job *job)
{
    shrinker s = {.job = job, .effort = job->effort};
    s.planted = (job->bugs && *job->bugs) || scenario_find_line(job->text, SCENARIO_PLANTS_BUG);
    sim_text_put(&s.candidate, job->text);
    search_shrink_end end = SHRINK_FINISHED;
    if (shrink_adopt_below(&s, UINT64_MAX))
        end = shrink_failing_text(&s);
    shrink_free(&s);
    return end;
}
