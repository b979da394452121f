/* lines_not_run.c - see lines_not_run.h. */
#include "scenarios/run/lines_not_run.h"
#include "scenarios/lang/editor.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>

enum { RANGES_MAX = 20 };

typedef struct written_step {
    uint32_t line;      /* of the scenario's own file */
    scenario_place own; /* another one, if it is in an included file */
    bool is_skipped;
} written_step;

static int compare_places(const written_step *a, const written_step *b)
{
    if (a->line != b->line)
        return a->line < b->line ? -1 : 1;
    if (a->own.file != b->own.file)
        return a->own.file < b->own.file ? -1 : 1;
    return (a->own.line > b->own.line) - (a->own.line < b->own.line);
}

/* Among the steps of one place, those that have run come first. */
static int compare_steps(const void *one, const void *other)
{
    const written_step *a = one;
    const written_step *b = other;
    return compare_places(a, b) ? compare_places(a, b) : a->is_skipped - b->is_skipped;
}

void run_lines_find(const scenario *s, const bool *skipped, run_lines *out)
{
    out->n = out->more = 0;
    if (!skipped)
        return;
    const size_t steps_n = scenario_steps_n(s);
    written_step *steps = sim_alloc((steps_n + 1) * sizeof *steps);
    for (size_t i = 0; i < steps_n; i++) {
        scenario_origin origin;
        scenario_origin_of(s, i, &origin);
        steps[i] = (written_step){origin.event_line, origin.lines[0].at, skipped[i]};
    }
    qsort(steps, steps_n, sizeof *steps, compare_steps);
    uint32_t latest = 0;
    for (size_t i = 0; i < steps_n; i++) {
        const bool is_first = !i || compare_places(&steps[i - 1], &steps[i]);
        if (!is_first || !steps[i].is_skipped || steps[i].line == latest)
            continue;
        latest = steps[i].line;
        if (out->n < RUN_LINES_MAX)
            out->at[out->n++] = latest;
        else
            out->more++;
    }
    free(steps);
}

void run_lines_intersect(run_lines *lines, const run_lines *other)
{
    uint32_t kept = 0;
    for (uint32_t i = 0, k = 0; i < lines->n; i++) {
        while (k < other->n && other->at[k] < lines->at[i])
            k++;
        if (k < other->n && other->at[k] == lines->at[i])
            lines->at[kept++] = lines->at[i];
    }
    lines->n = kept;
    if (kept < RUN_LINES_MAX || lines->more != other->more) /* their overlap is unknown */
        lines->more = 0;
}

void run_lines_put(const run_lines *lines, sim_text *out)
{
    const size_t n = (size_t)lines->n + lines->more;
    size_t next = 0;
    for (int ranges = 0; next < lines->n && ranges < RANGES_MAX; ranges++) {
        const size_t first = next++;
        while (next < lines->n && lines->at[next] == lines->at[next - 1] + 1)
            next++;
        sim_text_put(out,
                     !first ? (n > 1 ? "lines " : "line ") : sim_list_separator(next - 1, n));
        sim_text_format(out, "%" PRIu32, lines->at[first]);
        if (next > first + 1)
            sim_text_format(out, "-%" PRIu32, lines->at[next - 1]);
    }
    if (next < n)
        sim_text_format(out, " and %zu more", n - next);
    if (n)
        sim_text_put(out, " never ran");
}
