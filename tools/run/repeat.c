/* repeat.c - where two runs of the same scenario part (see repeat.h). */
#include "tools/run/repeat.h"
#include "tools/replay/compare.h"
#include <string.h>

enum { TRIES = 8 };

static bool run_whole(const load *l, run_options options, run *ran, sim_text *bytes)
{
    scenario_diagnostics mistakes = {0};
    options.write = (trace_sink){0};
    options.write_for_comparison = trace_text_sink(bytes);
    options.record = TRACE_TYPED;
    sim_text_clear(bytes);
    return run_scenario(l->scenario, &options, &mistakes, ran);
}

void repeat_compare(const load *l, run_options options, bool colour, sim_text *out)
{
    run first, second;
    sim_text a = {0}, b = {0};
    bool same = true;
    if (!run_whole(l, options, &first, &a))
        return;
    for (int i = 0; i < TRIES && same && run_whole(l, options, &second, &b); i++) {
        const compare_side sides[] = {{"one run", first.trace}, {"the next", second.trace}};
        same = compare_traces(&sides[0], &sides[1], false, colour, out);
        run_free(&second);
    }
    if (same)
        sim_text_format(out, "Then it took the same course %d times.\n", TRIES + 1);
    run_free(&first);
    sim_text_free(&a);
    sim_text_free(&b);
}
