/* worker_effort.c - how much shrinking a finding gets: less if each trial is slow. */
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/worker_parts.h"

enum {
    EFFORT = 2000000,     /* events for shrinking one example */
    EFFORT_SLOW = 200000, /* the same where a trial needs another process */
    EXAMPLES_SLOW = 2,    /* per cause, where a trial needs another process */
};

static bool trials_are_slow(void)
{
    return outside_is_process(sim_engine_used()) ||
           (builds_are_compared() && outside_is_process(builds_engine(BUILD_OLD)));
}

uint32_t worker_examples_max(void)
{
    return trials_are_slow() && !builds_are_mixed() ? EXAMPLES_SLOW : FINDING_EXAMPLES_MAX;
}

uint64_t worker_effort(bool isolate)
{
    return isolate || trials_are_slow() ? EFFORT_SLOW : EFFORT;
}
