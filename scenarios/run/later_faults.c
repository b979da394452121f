/* later_faults.c - see later_faults.h. */
#include "scenarios/run/later_faults.h"
#include "traces/model/violations.h"
#include "traces/waiting/waiting.h"

/* Such a run gets no reason.  With --keep-going, a line can also fail before the violation. */
void run_report_later_faults(const run *ran, bool colour, sim_text *out)
{
    const trace *t = ran->trace;
    const trace_event *violation = ran->outcome.has_gone_on ? trace_passed_violation(t) : NULL;
    if (!violation || ran->outcome.engine_failed)
        return;
    const trace_event *failure = violation + 1;
    while (failure->seq < t->events_n && !trace_is_failure(failure))
        failure++;
    if (!trace_is_failure(failure) && ran->outcome.ending == SCENARIO_PASSED)
        return;
    trace_waiting faults;
    trace_faults_after_violation(t, failure->seq, &faults);
    trace_waiting_print(&faults, colour, out);
}
