/* lines_not_run.c - see lines_not_run.h. */
#include "scenarios/run/lines_not_run.h"
#include "scenarios/lang/editor.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"

#include <assert.h>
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

/* Returns their number.  `lines` has room for one of each step, and gets them ascending. */
static size_t find_lines(const scenario *s, const bool *skipped, uint32_t *lines)
{
    const size_t steps_n = scenario_steps_n(s);
    written_step *steps = sim_alloc((steps_n + 1) * sizeof *steps);
    for (size_t i = 0; i < steps_n; i++) {
        scenario_origin origin;
        scenario_origin_of(s, i, &origin);
        steps[i] = (written_step){origin.event_line, origin.lines[0].at, skipped[i]};
    }
    qsort(steps, steps_n, sizeof *steps, compare_steps);
    size_t n = 0;
    for (size_t i = 0; i < steps_n; i++) {
        const bool is_first = !i || compare_places(&steps[i - 1], &steps[i]);
        if (is_first && steps[i].is_skipped && (!n || lines[n - 1] != steps[i].line))
            lines[n++] = steps[i].line;
    }
    free(steps);
    return n;
}

void lines_not_run_put(const scenario *s, const bool *skipped, sim_text *out)
{
    assert(skipped);
    uint32_t *lines = sim_alloc((scenario_steps_n(s) + 1) * sizeof *lines);
    const size_t n = find_lines(s, skipped, lines);
    size_t next = 0;
    for (int ranges = 0; next < n && ranges < RANGES_MAX; ranges++) {
        const size_t first = next++;
        while (next < n && lines[next] == lines[next - 1] + 1)
            next++;
        sim_text_put(out, !first ? (n > 1 ? "lines " : "line ") : next < n ? ", " : " and ");
        sim_text_format(out, "%" PRIu32, lines[first]);
        if (next > first + 1)
            sim_text_format(out, "-%" PRIu32, lines[next - 1]);
    }
    if (next < n)
        sim_text_format(out, " and %zu more", n - next);
    if (n)
        sim_text_put(out, " never ran");
    free(lines);
}
