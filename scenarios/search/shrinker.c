/* shrinker.c - edits the text of a scenario, and keeps each edit that lowers its cost.
 *
 * An edit need not be valid: the parser rejects those that are not.  The scenario is `tolerant`
 * meanwhile, so removing a command does not invalidate the commands that depend on it. */
#include "scenarios/search/shrinker.h"
#include "scenarios/lang/scenario.h"
#include "scenarios/search/flat_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    COST_COMMAND = 100,
    COST_WAIT = 200,
    COST_SETUP = 30,
    COST_NODE = 20,
    COST_SKIPPED = 40,
    COST_SKIPPED_WHEN_FIXED = 120,
    COST_FAILS_WHEN_FIXED = 1000000,
    EVENTS_PER_TRIAL = 50, /* charged for parsing and booting */
    HANGS_MAX = 20,        /* each takes the engine's whole timeout */
    ENDLESS_DISCOUNT = 8,  /* each trial that still circles runs up to the limit of events */
    LINE_BYTES = 96,
};

typedef struct shrinker {
    const search_shrink_job *job;
    sim_text best, candidate;
    search_lines lines;     /* of best */
    size_t setup_n;         /* its leading set-up lines */
    search_verdict verdict; /* of best */
    uint64_t cost, spent, events_max;
    bool planted; /* there are planted bugs, so the fixed engine can be tried, too */
} shrinker;

/* ---- trials ------------------------------------------------------------------------------ */

/* The N of `cluster N`, or 0 if the nodes have names. */
static unsigned count_nodes(const char *text)
{
    const char *line = strstr(text, "cluster ");
    return line ? (unsigned)strtoul(line + strlen("cluster "), NULL, 10) : 0;
}

static uint64_t text_cost(const char *text)
{
    uint64_t cost = (uint64_t)COST_NODE * count_nodes(text);
    for (; *text; text++) {
        if (!search_line_is(text, "tolerant"))
            cost += search_line_is_setup(text) ? COST_SETUP : COST_COMMAND;
        if (search_line_is(text, "advance inject")) /* harder to follow than other commands */
            cost += COST_COMMAND;
        if (search_line_is(text, "await never")) /* may still fail after the fix */
            cost += COST_WAIT;
        if (search_line_is(text, "repeat"))
            cost += strtoul(text + strlen("repeat"), NULL, 10);
        for (; *text != '\n'; text++)
            cost += *text == ' ';
    }
    return cost;
}

static bool has_budget(const shrinker *s)
{
    return s->spent < s->job->effort;
}

static void judge(shrinker *s, bool without_bugs, search_verdict *out)
{
    const search_trial trial = {.text = s->candidate.at,
                                .bugs = s->job->bugs,
                                .without_bugs = without_bugs,
                                .events_max = s->events_max};
    s->job->judge(&trial, out);
    s->spent += out->hung
                    ? s->job->effort / HANGS_MAX
                    : out->events / (out->endless ? ENDLESS_DISCOUNT : 1) + EVENTS_PER_TRIAL;
}

/* Makes the candidate the best if it has the same cause and costs less than `limit`. */
static bool adopt_below(shrinker *s, uint64_t limit)
{
    search_verdict verdict, fixed = {.result = VERDICT_PASSED};
    judge(s, false, &verdict);
    if (verdict.result <= VERDICT_PASSED ||
        (s->best.len && (strcmp(verdict.cause, s->verdict.cause) != 0 ||
                         (verdict.unfair_line && !s->verdict.unfair_line) ||
                         (verdict.excuse && verdict.excuse != s->verdict.excuse))))
        return false;
    if (s->planted)
        judge(s, true, &fixed);
    const uint64_t cost = text_cost(s->candidate.at) + (verdict.skipped_n ? COST_SKIPPED : 0) +
                          (fixed.skipped_n > verdict.skipped_n ? COST_SKIPPED_WHEN_FIXED : 0) +
                          (fixed.result == VERDICT_PASSED ? 0 : COST_FAILS_WHEN_FIXED);
    if (cost >= limit)
        return false;
    sim_text_clear(&s->best);
    sim_text_put(&s->best, s->candidate.at);
    search_lines_split(&s->lines, s->best.at);
    for (s->setup_n = 0; search_line_is_setup(s->lines.at[s->setup_n]);)
        s->setup_n++;
    s->verdict = verdict;
    s->cost = cost;
    s->job->improved(s->job->self, s->best.at, &verdict, cost);
    return true;
}

static bool try_candidate(shrinker *s)
{
    return has_budget(s) && text_cost(s->candidate.at) < s->cost && adopt_below(s, s->cost);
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
    splice(s, s->lines.at[from], s->lines.at[from + n], text);
    return try_candidate(s);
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
    for (size_t n = (s->lines.n - s->setup_n + 1) / 2; n; n = n > 4 ? n / 2 : n - 1) {
        for (size_t from = s->setup_n; from + n <= s->lines.n;) {
            if (try_replace(s, from, n, ""))
                remove_unused(s);
            else
                from += n;
        }
    }
    for (size_t i = s->setup_n; i--;)
        if (!search_line_is(s->lines.at[i], "cluster tolerant engine"))
            try_replace(s, i, 1, "");
}

/* A fault and its repair can often go only together. */
static void remove_pairs(shrinker *s)
{
    for (size_t i = 1; i < s->lines.n; i++) {
        for (size_t j = i + 1; j < s->lines.n && has_budget(s); j++) {
            if (j < s->setup_n || search_line_is(s->lines.at[i], "tolerant engine"))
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
    if (try_replace(s, from, n, "settle\n") || try_replace(s, from, n, "advance 1s\n"))
        return true;
    for (size_t verb = from > s->setup_n; verb < sizeof verbs / sizeof *verbs; verb++) {
        for (unsigned id = 1; id <= count_nodes(s->best.at); id++) {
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

static void simplify_lines(shrinker *s)
{
    for (size_t i = s->setup_n; i < s->lines.n; i++) {
        if (search_line_is(s->lines.at[i], "repeat"))
            reduce_rounds(s, i);
        const char *limit = search_line_is(s->lines.at[i], "await never")
                                ? strstr(s->lines.at[i], " within ")
                                : NULL;
        if (limit) {
            splice(s, s->lines.at[i], limit + strlen(" within"), "advance");
            try_candidate(s);
        }
        while (search_line_is(s->lines.at[i], "settle reconfigure crash restart isolate") &&
               try_fewer_words(s, s->lines.at[i]))
            ;
    }
}

/* ---- fewer nodes ------------------------------------------------------------------------- */

/* Appends the line for a cluster without node `gone`, in which the later nodes move down.  A
 * list of nodes loses the name, and any other line that has it is dropped. */
static void renumber_line(const char *line, unsigned gone, sim_text *out)
{
    const size_t start = out->len;
    const bool has_list = search_line_is(line, "settle partition reconfigure");
    for (const char *at = line; *at != '\n';) {
        char *end = NULL;
        const unsigned long id = strncmp(at, " n", 2) == 0 ? strtoul(at + 2, &end, 10) : 0;
        if (id == gone && !has_list) {
            out->len = start;
            out->at[start] = '\0';
            return;
        }
        if (!id)
            sim_text_char(out, *at);
        else if (id != gone)
            sim_text_format(out, " n%lu", id - (id > gone));
        at = id ? end : at + 1;
    }
    sim_text_char(out, '\n');
}

static void remove_nodes(shrinker *s)
{
    for (unsigned gone = count_nodes(s->best.at); gone && has_budget(s); gone--) {
        sim_text_clear(&s->candidate);
        for (size_t i = 0; i < s->lines.n; i++) {
            if (search_line_is(s->lines.at[i], "cluster"))
                sim_text_format(&s->candidate, "cluster %u\n", count_nodes(s->best.at) - 1);
            else
                renumber_line(s->lines.at[i], gone, &s->candidate);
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

static search_shrink_end run_passes(shrinker *s)
{
    /* Cheap passes come first.  After a success they start again. */
    static void (*const passes[])(shrinker *) = {remove_stretches, remove_nodes, simplify_lines,
                                                 summarize_stretches, remove_pairs};
    for (size_t i = 0; i < sizeof passes / sizeof *passes;) {
        const uint64_t before = s->cost;
        passes[i](s);
        if (!has_budget(s))
            return i > 0 && s->cost == before ? SHRINK_MINIMAL : SHRINK_AT_LIMIT;
        i = s->cost < before ? 0 : i + 1;
    }
    return SHRINK_FINISHED;
}

search_shrink_end search_shrink(const search_shrink_job *job)
{
    static const char tolerant[] = "\ntolerant\n";
    shrinker s = {.job = job};
    s.planted = (job->bugs && *job->bugs) || strstr(job->text, "\nbug ") ||
                search_line_is(job->text, "bug");
    search_shrink_end end = SHRINK_FINISHED;
    sim_text_put(&s.candidate, job->text);
    if (adopt_below(&s, UINT64_MAX)) {
        s.events_max = 4 * s.verdict.events + 20000;
        if (!strstr(s.best.at, tolerant)) {
            splice(&s, s.lines.at[s.setup_n], s.lines.at[s.setup_n], tolerant + 1);
            adopt_below(&s, s.cost + 1);
        }
        end = run_passes(&s);
        const char *line = strstr(s.best.at, tolerant);
        if (line &&
            (s.planted || s.verdict.result == VERDICT_UNMET || !depends_on_engine(&s))) {
            splice(&s, line, line + strlen(tolerant), "\n");
            adopt_below(&s, s.cost + 1);
        }
    }
    free(s.lines.at);
    sim_text_free(&s.best);
    sim_text_free(&s.candidate);
    return end;
}
