/* report_terminal.c - the result in words: each engine's causes, then the tables. */
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/fuzz/library_line.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/io/terminal.h"
#include "tools/wavetank/load/waivers.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CELL_COLUMNS = 11, GAP = 3, PIPE_COLUMNS = 120 };

/* ---- sentences --------------------------------------------------------------------------- */

void conformance_frequency(const conformance_cause *cause, sim_text *out)
{
    static const char *const nouns[] = {"scenario", "random run", "trap"};
    const size_t counts[] = {cause->scenarios_n, cause->seeds_n, cause->traps_n};
    const size_t start = out->len;
    for (size_t i = 0; i < sizeof nouns / sizeof *nouns; i++)
        if (counts[i])
            sim_text_format(out, "%s%zu %s%s", out->len > start ? ", " : "", counts[i],
                            nouns[i], sim_plural(counts[i]));
    sim_text_put(out, cause->is_slowness ? "not judged" : "");
    sim_text_put(out, out->len == start ? "a file of --known" : "");
    sim_text_put(out, cause->unconfirmed ? CONFORMANCE_UNCONFIRMED : "");
}

void conformance_circumstances(const conformance_engine *e, const conformance_cause *cause,
                               sim_text *out)
{
    finding_describe(&e->findings.at[cause->finding], out);
    if (cause->unconfirmed)
        sim_text_put(out, "not repeatable: " RUN_CAUSES_OF_CHANCE "\n");
    if (cause->known)
        sim_text_format(out, "known from %s\n", cause->known);
}

void conformance_replay_command(const conformance *c, const conformance_engine *e,
                                const conformance_cause *cause, sim_text *out)
{
    /* A cause lacks a file if its job was killed, or if the file could not be written. */
    const char *file = cause->shortest;
    if (!file && e->runs && cause->first < c->scenarios_n)
        file = c->scenarios[cause->first].name.at;
    const uint64_t seed = c->first_seed + (cause->first - c->seeds_from);
    cmd_shell_word(os_program_name(), out);
    if (file)
        sim_text_put(out, conformance_keeps_going(&cause->result) ? " run -k" : " run");
    else if (e->runs && cause->first >= c->seeds_from)
        sim_text_format(out, " fuzz --seeds %" PRIu64 "..%" PRIu64, seed, seed);
    else
        sim_text_put(out, " check");
    if (conformance_is_native(e)) {
        for (const char *const *bug = c->bugs; *bug; bug++)
            sim_text_format(out, " --bug %s", *bug);
    } else {
        sim_text_put(out, " --engine ");
        cmd_shell_word(e->command, out);
        if (c->timeout_s != OUTSIDE_TIMEOUT_S)
            sim_text_format(out, " --engine-timeout %" PRIu64, c->timeout_s);
    }
    waivers_put_flags(!file                  ? c->waived
                      : cause->saved == file ? 0
                                             : cause->result.caveats.waived,
                      out);
    if (file) {
        sim_text_char(out, ' ');
        cmd_shell_word(file, out);
    }
}

static void put_lab_omissions(const conformance *c, const conformance_engine *e, sim_text *out)
{
    const size_t hidden = e->causes_n - conformance_causes_shown(c, e);
    size_t inapplicable = 0;
    for (size_t i = 0; i < e->counted; i++)
        inapplicable += e->runs[i].result.result == VERDICT_NOT_APPLICABLE;
    if (inapplicable)
        sim_text_format(
            out, " Not tried: %zu run%s that the started parts or the adapter cannot do.",
            inapplicable, sim_plural(inapplicable));
    if (hidden)
        sim_text_format(out, " --differs shows %zu difference%s from the built-in Raft.",
                        hidden, sim_plural(hidden));
}

static void put_over_budget(const conformance *c, const conformance_engine *e, sim_text *out)
{
    sim_text_format(out, " %zu run%s did not end within %" PRIu64 " s, and %s not judged",
                    e->over_budget, sim_plural(e->over_budget), time_budget_s(c->timeout_s),
                    e->over_budget == 1 ? "is" : "are");
    const char *separator = ", including ";
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++) {
        if (e->runs[i].is_over_budget) {
            sim_text_format(out, "%s%s", separator, c->scenarios[i].name.at);
            separator = ", ";
        }
    }
    sim_text_char(out, '.');
}

static void put_omissions(const conformance *c, const conformance_engine *e, sim_text *out)
{
    enum { NAMED_MAX = 3 };
    size_t n = 0;
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++) {
        const char *words = conformance_omissions(&e->runs[i].result);
        if (words && n++ < NAMED_MAX)
            sim_text_format(out, "%s passed, but %s\n", c->scenarios[i].name.at, words);
    }
    if (n > NAMED_MAX)
        sim_text_format(out, "--json names the caveats of %zu more.\n", n - NAMED_MAX);
}

static size_t count_left_out(const conformance *c, const conformance_engine *e)
{
    size_t left = c->runs_n - e->counted;
    for (size_t i = 0; i < e->counted; i++)
        left += e->runs[i].result.result == VERDICT_INVALID && !e->runs[i].is_over_budget;
    return left;
}

void conformance_extent(const conformance *c, const conformance_engine *e, sim_text *out)
{
    if (e->lab.not_judged) {
        sim_text_format(out, "Not judged: %s", e->lab.parts->reason);
        return;
    }
    if (!e->runs) {
        sim_text_put(out, "Nothing was run.");
        return;
    }
    const conformance_counts n = conformance_count(c, e, NULL);
    const size_t left = count_left_out(c, e);
    const size_t shown = conformance_causes_shown(c, e);
    size_t seeds = 0, traps = 0;
    for (size_t i = c->scenarios_n; i < e->counted; i++)
        if (e->runs[i].result.result >= VERDICT_PASSED)
            ++*(i >= c->seeds_from ? &seeds : &traps);
    for (const char *const *bug = c->bugs; *bug && conformance_is_native(e); bug++)
        sim_text_format(out, "The bug %s is planted. ", *bug);
    sim_text_format(
        out, "%zu scenario%s, %zu random run%s and %zu trap%s for known bugs gave %zu cause%s.",
        n.ran, sim_plural(n.ran), seeds, sim_plural(seeds), traps, sim_plural(traps), shown,
        sim_plural(shown));
    size_t known = 0;
    for (size_t i = 0; i < e->causes_n; i++)
        known += e->causes[i].known != NULL;
    if (known)
        sim_text_format(out, " Of these, %zu %s known.", known, known == 1 ? "is" : "are");
    if (n.intended)
        sim_text_format(out, " An expected violation ended %zu scenario%s.", n.intended,
                        sim_plural(n.intended));
    if (n.excused)
        sim_text_format(out, " A fault outside Raft's model ended %zu scenario%s.", n.excused,
                        sim_plural(n.excused));
    if (n.documented)
        sim_text_format(out, " Behavior that the library documents ended %zu scenario%s.",
                        n.documented, sim_plural(n.documented));
    if (seeds > CONFORMANCE_REPEATED_SEEDS && !conformance_is_native(e))
        sim_text_format(out, " No random run after the first %d was repeated.",
                        CONFORMANCE_REPEATED_SEEDS);
    if (e->over_budget)
        put_over_budget(c, e, out);
    if (e->is_interrupted)
        sim_text_put(out, " It was interrupted, so scenarios may not be shrunk or replayed.");
    if (left)
        sim_text_format(out, " %s%zu run%s left out.",
                        e->is_interrupted ? "" : "The engine fails so often that ", left,
                        left == 1 ? " was" : "s were");
    if (e->lab.is_lab)
        put_lab_omissions(c, e, out);
    sim_text_char(out, '\n');
    const tally ends = conformance_tally(c, e);
    tally_put(&ends, false, "", out);
    sim_text_char(out, '\n');
    put_omissions(c, e, out);
    not_judged_put(conformance_not_judged(e), out);
}

/* ---- causes ------------------------------------------------------------------------------ */

static const char *style(const char *sequence)
{
    return cmd_colour(stdout) ? sequence : "";
}

static const char *color_of(search_result grade)
{
    return style(grade > VERDICT_UNMET ? "\033[31m" : "");
}

static void print_paragraph(sim_text *text)
{
    sim_text_char(text, '\n');
    fit_print(text->at, stdout);
    sim_text_clear(text);
}

static const char *color_of_part(lab_verdict verdict)
{
    return style(verdict > LAB_PASSED ? "\033[31m" : verdict == LAB_PASSED ? "\033[32m" : "");
}

static void print_parts(const conformance_engine *e)
{
    putchar('\n');
    for (lab_part part = 0; part < LAB_PARTS; part++) {
        const lab_part_result *result = &e->lab.parts[part];
        printf("%s %-*s  %s%-*s%s  %s\n", lab_part_names[part], CELL_COLUMNS,
               lab_part_topics[part], color_of_part(result->verdict), CELL_COLUMNS,
               lab_verdict_names[result->verdict], style("\033[0m"), result->reason);
    }
}

static library_use library_of_cause(const void *causes, size_t i)
{
    const conformance_cause *cause = (const conformance_cause *)causes + i;
    return (library_use){cause->result.library, cause->known};
}

static void print_causes(const conformance *c, const conformance_engine *e)
{
    sim_text text =
        sim_text_formatted("%s%s%s%s%s\n", style("\033[1m"), e->label,
                           e->version.len ? " " : "", e->version.at, style("\033[0m"));
    conformance_extent(c, e, &text);
    print_paragraph(&text);
    if (e->contradiction.len) /* without its empty line, because each cause begins with one */
        printf("\n%.*s", (int)e->contradiction.len - 1, e->contradiction.at);
    if (e->lab.is_lab && !e->lab.not_judged)
        print_parts(e);
    const library_list shown = {e->causes, conformance_causes_shown(c, e), library_of_cause};
    for (size_t i = 0; i < shown.n; i++) {
        const conformance_cause *cause = &e->causes[i];
        const char *part = conformance_part_of(e, cause);
        const search_verdict *result = &cause->result;
        sim_text_format(
            &text, "\n%s%-7s%s  %s%s%s%s", cause->known ? "" : color_of(result->result),
            conformance_class_names[result->result], style("\033[0m"),
            cause->known ? "known: " : "", part ? part : "", part ? ": " : "", result->title);
        if (e->runs) {
            sim_text_put(&text, " (");
            conformance_frequency(cause, &text);
            sim_text_put(&text, ")");
        }
        sim_text_format(&text, "\n  %s", result->message);
        print_paragraph(&text);
        if (cause->race.len) {
            sim_text_lines(&text, cause->race.at, "  ");
            fit_print(text.at, stdout);
            sim_text_clear(&text);
        }
        sim_text lines = {0};
        library_line_put_own(&shown, i, &lines);
        conformance_circumstances(e, cause, &lines);
        conformance_replay_command(c, e, cause, &lines);
        sim_text_lines(&text, lines.at, "  ");
        (void)fputs(text.at, stdout); /* unwrapped, so that paths can be copied */
        sim_text_free(&lines);
        sim_text_clear(&text);
    }
    library_line_put_common(&shown, &text);
    if (text.len)
        printf("\n%s", text.at);
    putchar('\n');
    sim_text_free(&text);
}

/* ---- tables ------------------------------------------------------------------------------ */

static int width_of(const char *text, int at_least)
{
    const int width = (int)sim_text_cells(text, strlen(text));
    return width > at_least ? width : at_least;
}

static int column_of(const conformance_engine *e)
{
    return GAP + width_of(e->label, CELL_COLUMNS);
}

static void print_feature_rows(const conformance *c, size_t from, size_t to, int margin)
{
    printf("%-*s", margin, "feature");
    for (const conformance_engine *e = &c->engines[from]; e < &c->engines[to]; e++)
        printf("%*s%s", column_of(e) - width_of(e->label, 0), "", e->label);
    for (size_t i = 0; i < c->features.n; i++) {
        printf("\n%-*s", margin, c->features.at[i]);
        for (const conformance_engine *e = &c->engines[from]; e < &c->engines[to]; e++) {
            const conformance_counts n = conformance_count(c, e, c->features.at[i]);
            char cell[64] = "-";
            if (n.ran)
                snprintf(cell, sizeof cell, "%zu/%zu/%zu", n.of[VERDICT_PASSED], n.safe, n.ran);
            printf("%s%*s%s", color_of(n.worst), column_of(e), cell, style("\033[0m"));
        }
    }
    printf("\n\n");
}

/* Engines that do not fit beside each other continue in another block. */
static void print_features(const conformance *c)
{
    int margin = width_of("feature", 0), rows, columns = PIPE_COLUMNS;
    if (isatty(STDOUT_FILENO))
        terminal_size(&rows, &columns);
    for (size_t i = 0; i < c->features.n; i++)
        margin = width_of(c->features.at[i], margin);
    printf("%sScenarios by feature: as expected/safe/run%s\n", style("\033[1m"),
           style("\033[0m"));
    for (size_t from = 0, to = 0; from < c->engines_n; from = to) {
        int used = margin + column_of(&c->engines[to++]);
        while (to < c->engines_n && used + column_of(&c->engines[to]) <= columns)
            used += column_of(&c->engines[to++]);
        print_feature_rows(c, from, to, margin);
    }
}

static void print_totals(const conformance *c)
{
    int margin = width_of("engine", 0);
    for (size_t i = 0; i < c->engines_n; i++)
        margin = width_of(c->engines[i].label, margin);
    printf("%s%*s  %-26s%s%s\n", style("\033[1m"), margin, "", "Scenarios", "Causes",
           style("\033[0m"));
    printf("%-*s  run safe as expected n/a  safety crash stuck differs  version\n", margin,
           "engine");
    for (size_t i = 0; i < c->engines_n; i++) {
        const conformance_engine *e = &c->engines[i];
        const conformance_counts n = conformance_count(c, e, NULL);
        printf("%s%*s%5zu%5zu%12zu%4zu ", e->label, margin - width_of(e->label, 0), "", n.ran,
               n.safe, n.of[VERDICT_PASSED], n.of[VERDICT_NOT_APPLICABLE]);
        for (search_result grade = VERDICT_VIOLATION; grade >= VERDICT_UNMET; grade--) {
            const size_t causes = conformance_causes_in(e, grade);
            printf(" %s%*zu%s", causes ? color_of(grade) : "",
                   width_of(conformance_class_names[grade], 0), causes, style("\033[0m"));
        }
        printf("%s%s\n", e->version.len ? "  " : "", e->version.at);
    }
}

static void print_class(const conformance *c)
{
    const conformance_engine *const end = c->engines + c->engines_n;
    int margin = width_of("student", 0);
    for (const conformance_engine *e = c->engines; e < end; e++)
        margin = e->lab.is_lab ? width_of(e->label, margin) : margin;
    printf("%s%-*s", style("\033[1m"), margin, "student");
    for (lab_part part = 0; part < LAB_PARTS; part++)
        printf("  %-*s", CELL_COLUMNS, lab_part_names[part]);
    printf("  fix first%s\n", style("\033[0m"));
    for (const conformance_engine *e = c->engines; e < end; e++) {
        if (!e->lab.is_lab)
            continue;
        printf("%s", e->label);
        int padding = margin - width_of(e->label, 0);
        for (lab_part part = 0; part < LAB_PARTS; part++) {
            const lab_verdict verdict = e->lab.parts[part].verdict;
            printf("%*s  %s%s%s", padding, "", color_of_part(verdict),
                   lab_verdict_names[verdict], style("\033[0m"));
            padding = CELL_COLUMNS - width_of(lab_verdict_names[verdict], 0);
        }
        const char *remark = conformance_lab_remark(e);
        printf("%*s%s\n", *remark ? padding + 2 : 0, "", remark);
    }
    fit_print("\n" LAB_NEVER_TRIED "\n", stdout);
}

/* Counts of scenarios say how like Wavetank's core an engine is, so they would misrank
 * students.
 */
static void print_counts(const conformance *c)
{
    conformance others = *c;
    others.engines = sim_alloc(c->engines_n * sizeof *c->engines);
    others.engines_n = 0;
    for (size_t i = 0; i < c->engines_n; i++)
        if (!c->engines[i].lab.is_lab)
            others.engines[others.engines_n++] = c->engines[i];
    if (c->features.n)
        print_features(&others);
    print_totals(&others);
    free(others.engines);
}

void conformance_print(const conformance *c)
{
    for (size_t i = 0; i < c->engines_n; i++)
        print_causes(c, &c->engines[i]);
    const size_t labs = conformance_count_labs(c);
    if (labs < c->engines_n)
        print_counts(c);
    if (labs && labs < c->engines_n)
        putchar('\n');
    if (labs)
        print_class(c);
}
