/* time_budget.h - the time that one piece of work may take, however slow the engine is.
 *
 * The limits of a run and of the shrinker count events, so that they give the same result on
 * every machine.  But an engine that needs 10 ms for each call would spend hours within them.
 * So the shrinking of one example, and each run of `conformance`, also get this much time on
 * the clock.  Work that reaches it is reported as unfinished, and never as a failure. */
#ifndef TOOLS_FUZZ_TIME_BUDGET_H
#define TOOLS_FUZZ_TIME_BUDGET_H
#include "sim/engines/outside/outside.h"

/* A minute, or more if the user has raised --engine-timeout. */
static inline uint64_t time_budget_s(uint64_t timeout_s)
{
    enum { TIMEOUTS = 6 };
    return TIMEOUTS * (timeout_s > OUTSIDE_TIMEOUT_S ? timeout_s : OUTSIDE_TIMEOUT_S);
}

/* After this part of its budget, work leaves out what is optional, so that it can end in good
 * order before its process is killed. */
static inline sim_us time_budget_hurry_us(uint64_t budget_s)
{
    enum { THREE_QUARTERS_US = 750000 };
    return budget_s * THREE_QUARTERS_US;
}

#endif
