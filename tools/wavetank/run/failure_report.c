/* failure_report.c - see failure_report.h. */
#include "tools/wavetank/run/failure_report.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/load/input.h"
#include "tools/wavetank/replay/branch_run.h"
#include "tools/wavetank/run/printing.h"

#include <inttypes.h>

/* Without a footer, the trace has no result, but its events may show a failure. */
static void put_cut_result(const trace_event *failure, const load_name *name, sim_text *out)
{
    sim_text_format(out, "%-11s  %s  line %" PRIu32 ": ", "cut short", name->short_name.at,
                    failure->line);
    if (failure->kind == SIM_EVENT_EXPECT)
        sim_text_format(out, "expected %s, found %s\n", failure->as->expect.condition,
                        failure->as->expect.actual);
    else
        sim_text_put(out, "an invariant is violated\n");
}

static void print_stored(const trace *t, const load_name *name)
{
    const trace_event *failure = t->first_failure ? &t->events[t->first_failure - 1] : NULL;
    sim_text out = {0};
    if (failure && !t->complete)
        put_cut_result(failure, name, &out);
    else
        sim_text_format(&out, "%-11s  %s  %s\n", t->footer.result, name->short_name.at,
                        t->footer.why);
    if (failure)
        trace_failure_report(t, failure, cmd_colour(stdout), &out);
    sim_text_char(&out, '\n');
    fit_print(out.at, stdout);
    sim_text_free(&out);
}

static void print_later(void *self, size_t i, const run_result *r)
{
    (void)self;
    (void)i;
    (void)r;
}

/* False, with nothing printed: this run has taken another course. */
static bool print_as_run(load_name *name, uint64_t digest, run_settings settings)
{
    const load_list list = {.at = name, .n = 1};
    run_result result = {0};
    settings.outputs = &(outputs){0};
    settings.list = &list;
    settings.colour = cmd_colour(stdout);
    run_all(&settings, &list, 1, &result, NULL, print_later, NULL);
    const bool is_same = run_result_has_failed(&result) && result.digest == digest;
    if (is_same)
        run_print_result(&(run_printer){.list = &list}, 0, &result);
    run_result_free(&result);
    return is_same;
}

void failure_report_print(const trace *t, const load_name *input, const run_judgment *again,
                          run_settings settings)
{
    if (!t->complete)
        again = NULL; /* a whole run would show more than the trace, and might never end */
    const bool has_failed = again ? again->ending > RUN_END_PASSED : t->first_failure != 0;
    if (!has_failed || (t->complete && !*t->footer.why))
        return;
    sim_arena arena = {0};
    load_name name = {.path = sim_text_of(input->path.at),
                      .root = sim_text_of(input->root.at),
                      .file = sim_text_of(t->header.scenario)};
    outputs_name(t, input->path.at, &name.short_name);
    if (input->is_trace && again) {
        load_keep(input->path.at, &t->header, NULL);
        settings.over = input_overrides_of_trace(&t->header, &settings.over, &arena);
        settings.over.failed_line = branch_run_failed_line(t);
        settings.stored_trace = input->path.at;
    }
    if (!again || !print_as_run(&name, again->digest, settings))
        print_stored(t, &name);
    load_name_free(&name);
    sim_arena_free(&arena);
}
