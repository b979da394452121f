/* printing.c - prints the results of `wavetank run`: a line with each scenario's verdict, its
 * report, and the totals.
 *
 * A "sweep" is one file that runs with many combinations of values; by default, only some get
 * a line.  A "head" is the beginning of a report, which is printed early, while the rest is
 * worked out. */
#include "tools/wavetank/run/printing.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/run/annotations.h"

#include <inttypes.h>

enum { SWEEP_LINES_MAX = 10 };

static const char *verdict_word(const run_result *r)
{
    if (!r->is_of_reach)
        return run_verdict_name(r->verdict);
    return r->verdict == RUN_PASSED ? "reached" : "not reached";
}

static void print_verdict(const run_printer *t, size_t i, const run_result *r)
{
    if (t->quiet && ((r->verdict == RUN_PASSED && !r->has_waivers) ||
                     r->verdict == RUN_NOT_RUN || r->verdict == RUN_NOT_APPLICABLE))
        return;
    const bool has_remark = *r->omissions || (r->violated_as_expected && t->list->n == 1);
    /* On a terminal, the progress line stands for the results about which there is nothing to
     * say. */
    if (t->line && !r->why.len && !r->report.len && !has_remark &&
        (r->verdict == RUN_PASSED || r->verdict == RUN_NOT_RUN))
        return;
    sim_text line =
        sim_text_formatted("%-11s  %s", verdict_word(r), t->list->at[i].short_name.at);
    if (r->verdict == RUN_PASSED && !r->why.len)
        sim_text_format(&line, "  (%" PRIu64 " expectation%s, %" PRIu64 " event%s)", r->expects,
                        sim_plural(r->expects), r->events, sim_plural(r->events));
    else if (r->why.len > 0)
        sim_text_format(&line, "  %s", r->why.at);
    if (r->verdict == RUN_PASSED && *r->omissions)
        sim_text_format(&line, ", but %s", r->omissions);
    run_result_put_expected(r, "; ", &line);
    sim_text_char(&line, '\n');
    if (r->verdict == RUN_PASSED && r->lines_cut_off && t->list->n == 1) {
        const char *lines = r->lines_cut_off > 1 ? "them" : "it";
        sim_text_format(&line, "%-11s  to run %s, put `expect violation` before %s\n", "",
                        lines, lines);
    }
    fit_print(line.at, t->annotate ? stderr : stdout);
    sim_text_free(&line);
}

/* Counts a combination of a sweep, and returns whether it gets a line.  The first result of
 * each kind always does, so no violation hides behind ten failed expectations. */
static bool count_in_sweep(struct run_sweep *s, const run_result *r)
{
    const size_t earlier = s->counts[r->verdict]++;
    const bool is_first_violation = r->is_violation && !s->has_violation;
    s->has_violation |= r->is_violation;
    s->n++;
    if (r->verdict == RUN_PASSED) { /* one line with a caveat is enough */
        if (!*r->omissions)
            return false;
        s->caveats++;
        return s->caveats == 1;
    }
    if (r->code == CMD_OK)
        return !earlier;
    if (earlier < SWEEP_LINES_MAX || is_first_violation)
        return true;
    s->unlisted++;
    return false;
}

static void end_sweep(run_printer *t, const load_name *last)
{
    const struct run_sweep *s = &t->sweep;
    sim_text line = {0};
    load_source_path(last->path.at, &line);
    if (last->engine)
        sim_text_format(&line, " on %s", last->engine);
    sim_text_format(&line, ": %zu of %zu combinations passed", s->counts[RUN_PASSED], s->n);
    if (s->caveats)
        sim_text_format(&line, ", %zu of them with a caveat", s->caveats);
    if (s->unlisted)
        sim_text_format(&line, "; --verbose lists %zu more failure%s", s->unlisted,
                        sim_plural(s->unlisted));
    sim_text_char(&line, '\n');
    /* The line says what nothing else shows: failures or caveats that got no line, or this
     * file's share of the totals.  With --quiet, only the failures count. */
    const bool has_unlisted_caveats = s->caveats > 1;
    const bool is_hidden_in_totals = s->n < t->list->n && !t->has_overview;
    if (s->unlisted || (!t->quiet && (has_unlisted_caveats || is_hidden_in_totals)))
        fit_print(line.at, stdout);
    sim_text_free(&line);
    t->sweep = (struct run_sweep){0};
}

static bool shows_report(const run_printer *t, const run_result *r)
{
    if (t->all_reports)
        return true;
    if (r->verdict == RUN_PASSED)
        return !t->quiet;
    return t->verbose || !(t->has_overview || r->follows_failure);
}

void run_print_head(void *self, size_t i, const run_result *r)
{
    run_printer *t = self;
    if (t->head.report.len || !shows_report(t, r)) /* a lost worker's task is repeated */
        return;
    pool_clear_progress();
    print_verdict(t, i, r);
    fit_print(r->report.at, stdout);
    (void)fflush(stdout);
    t->head.verdict = r->verdict;
    sim_text_put(&t->head.report, r->report.at);
}

/* has_line: the verdict is to be printed even without a report. */
static void print_verdict_and_report(const run_printer *t, size_t i, const run_result *r,
                                     bool has_line)
{
    if (!r->report.len || !shows_report(t, r)) {
        if (has_line)
            print_verdict(t, i, r);
        return;
    }
    /* If the report begins with the head, that is not printed again.  A changed verdict is. */
    const bool continues_head =
        t->head.report.len && sim_starts_with(r->report.at, t->head.report.at);
    if (!continues_head || r->verdict != t->head.verdict)
        print_verdict(t, i, r);
    fit_print(r->report.at + (continues_head ? t->head.report.len : 0), stdout);
    putchar('\n');
}

void run_print_result(void *self, size_t i, const run_result *r)
{
    run_printer *t = self;
    if (!r->is_of_reach)
        t->counts[r->verdict]++;
    else if (r->verdict == RUN_PASSED)
        t->reached++;
    else
        t->not_reached++;
    t->expects += r->expects;
    t->without_reruns += r->lacks_reruns;
    cmd_worsen(&t->code, r->code);
    if (t->tap || t->annotate)
        return;
    pool_clear_progress();
    const load_name *name = &t->list->at[i];
    const bool is_in_sweep = name->is_in_sweep && !t->verbose && !t->all_reports;
    bool has_line;
    if (is_in_sweep)
        has_line = count_in_sweep(&t->sweep, r);
    else /* an overview shows the plain passes */
        has_line = !t->has_overview || r->verdict != RUN_PASSED || *r->omissions;
    print_verdict_and_report(t, i, r, has_line);
    run_result_free(&t->head);
    const bool repeats_warnings =
        t->sweep.warnings && strcmp(t->sweep.warnings, trace_or_empty(r->mistakes.at)) == 0;
    if (is_in_sweep && r->mistakes.len)
        t->sweep.warnings = r->mistakes.at;
    if (is_in_sweep && (i + 1 == t->list->n || !load_is_same_sweep(name, name + 1)))
        end_sweep(t, name);
    (void)fflush(stdout);
    if (r->mistakes.len > 0 && !repeats_warnings)
        (void)fputs(r->mistakes.at, stderr);
}

/* The verdicts follow the scenarios, so that a terminal shows them last. */
void run_print_annotated(run_printer *t, const run_result *results)
{
    cmd_worsen(&t->code, annotations_print(t->list, results));
    for (size_t i = 0; i < t->list->n; i++) {
        if (results[i].verdict != RUN_PASSED)
            print_verdict(t, i, &results[i]);
        if (results[i].mistakes.len > 0)
            (void)fputs(results[i].mistakes.at, stderr);
    }
}

static void add_count(const run_printer *t, run_verdict v, const char *words)
{
    if (t->counts[v] > 0)
        printf(", %zu %s", t->counts[v], words);
}

void run_print_summary(const run_printer *t, uint64_t us)
{
    if (t->tap)
        return;
    if (t->without_reruns)
        printf(
            "The budget for reruns was spent before the last %zu failure%s. Run one alone to "
            "see what would make it hold.\n",
            t->without_reruns, sim_plural(t->without_reruns));
    if (t->reached || t->not_reached) {
        printf("%zu reached, %zu not reached", t->reached, t->not_reached);
        add_count(t, RUN_PASSED, "passed");
        add_count(t, RUN_FAILED, "failed");
    } else {
        printf("%zu passed, %zu failed", t->counts[RUN_PASSED], t->counts[RUN_FAILED]);
    }
    add_count(t, RUN_NOT_APPLICABLE, "not applicable");
    add_count(t, RUN_NO_PROGRESS, "without progress");
    add_count(t, RUN_MISTAKES, "with mistakes");
    add_count(t, RUN_SYSTEM, "that the system or wavetank failed");
    if (t->refused)
        printf(", %zu error%s", t->refused, sim_plural(t->refused));
    add_count(t, RUN_STOPPED, "interrupted");
    add_count(t, RUN_NOT_RUN, "not run");
    printf(" (%" PRIu64 " expectation%s, %" PRIu64 ".%02" PRIu64 " s)\n", t->expects,
           sim_plural(t->expects), us / 1000000, us / 10000 % 100);
}

void run_print_interrupted(const run_printer *t, const run_settings *s,
                           const run_result *results)
{
    size_t whole = t->list->n - t->counts[RUN_STOPPED] - t->counts[RUN_NOT_RUN];
    for (size_t i = 0; i < t->list->n; i++)
        whole -= results[i].lacks_seeds;
    cmd_message("interrupted: %zu of %zu scenario%s %s run to the end%s%s", whole, t->list->n,
                sim_plural(t->list->n), t->list->n == 1 ? "was" : "were",
                s->out ? "; what they wrote is kept below " : "", s->out ? s->out : "");
    for (size_t i = 0; i < t->list->n; i++)
        if (results[i].verdict == RUN_STOPPED && results[i].trace.len > 0)
            cmd_message("%s holds %s up to the interruption", results[i].trace.at,
                        t->list->at[i].path.at);
}
