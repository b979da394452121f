/* Runs a scenario without a JSON library. */
#include "scenarios/run/run.h"
#include <stdio.h>
#include <string.h>

int main(void)
{
    static const char text[] = "cluster 3\nelect n1\nexpect n2 leader\n";
    scenario_diagnostics mistakes = {0};
    sim_text report = {0};
    run r;
    if (!run_text("x.scenario", text, sizeof text - 1, &(run_options){.record = TRACE_WHOLE}, &mistakes, &r))
        return 1;
    run_report(&r, false, &report);
    const trace_event *e = &r.trace->events[trace_failing_seq(r.trace) - 1];
    printf("%s in line %u: %s\n", r.trace->footer.result, e->line, trace_text_of(e, "condition"));
    printf("failure %d, reported %d\n", trace_is_failure(e), strstr(report.at, r.outcome.expected) != NULL);
    run_free(&r);
    sim_text_free(&report);
    scenario_diagnostics_free(&mistakes);
}
