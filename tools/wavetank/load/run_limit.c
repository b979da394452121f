/* run_limit.c - see run_limit.h. */
#include "tools/wavetank/load/run_limit.h"
#include "tools/wavetank/cli/cmd.h"

#include <assert.h>

static void watch_limit(void *self, const sim_event *e)
{
    run_limit *limit = self;
    limit->stops = e->seq >= limit->last_seq || cmd_interrupted;
}

sim_observer run_limit_observer(run_limit *limit)
{
    return (sim_observer){.event = watch_limit, .self = limit};
}

/* A run that is the same as a complete trace must reach its own end, and have a footer.  One
 * that goes on must show its next event. */
uint64_t run_limit_of_trace(const trace *stored)
{
    enum { EVENTS_BEYOND_END = 1000 };
    if (stored->complete)
        return stored->events_n + EVENTS_BEYOND_END;
    return stored->events_n ? stored->events_n : 1;
}

bool run_up_to(uint64_t last_seq, const scenario *s, const run_options *options,
               scenario_diagnostics *mistakes, run *out)
{
    assert(options->over.observers_n <= 1);
    run_limit limit = {.last_seq = last_seq};
    sim_observer observers[2] = {run_limit_observer(&limit)};
    run_options limited = *options;
    if (options->over.observers_n)
        observers[1] = *options->over.observers;
    limited.over.observers = observers;
    limited.over.observers_n++;
    limited.stop = &limit.stops;
    return run_scenario(s, &limited, mistakes, out);
}

static bool has_reached_limit(const run *ran)
{
    return ran->outcome.result == SCENARIO_STOPPED && !cmd_interrupted;
}

/* Most runs are short, and are made once.  A longer one is first counted without its events,
 * because recording it up to the limit would take gigabytes.  A run that writes its trace as it
 * goes is always made once, since a second run would append a second trace. */
bool run_if_it_fits(const scenario *s, const run_options *options,
                    scenario_diagnostics *mistakes, run *out, sim_text *refusal)
{
    enum { SHORT_EVENTS = RUN_RECORDED_EVENTS_MAX / 16 };
    const bool is_written = options->write.write != NULL;
    if (!is_written) {
        if (!run_up_to(SHORT_EVENTS, s, options, mistakes, out))
            return false;
        if (!has_reached_limit(out))
            return true;
        run_free(out);
    }
    run_options counting = *options;
    counting.record = TRACE_SECTIONS;
    if (!run_up_to(RUN_RECORDED_EVENTS_MAX + 1, s, &counting, mistakes, out))
        return false;
    const bool is_too_long = has_reached_limit(out);
    if (is_written && !is_too_long)
        return true;
    run_free(out);
    if (!is_too_long)
        return run_up_to(RUN_RECORDED_EVENTS_MAX + 1, s, options, mistakes, out);
    sim_text_format(refusal,
                    "the run has more than %d events: memory does not hold so many\n"
                    "  = run less of it\n",
                    RUN_RECORDED_EVENTS_MAX);
    return false;
}
