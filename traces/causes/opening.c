/* opening.c - see opening.h. */
#include "traces/causes/opening.h"

uint64_t trace_opening_of(const trace *t, const trace_dependencies *d)
{
    if (trace_guilty_step(d))
        return trace_guilty_step(d)->step;
    return d->circle ? d->circle : trace_replay_seq(t, d->failure);
}

uint64_t trace_opening_seq(const trace *t, uint64_t failure)
{
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    const uint64_t seq =
        d.failure == failure ? trace_opening_of(t, &d) : trace_replay_seq(t, failure);
    trace_dependencies_free(&d);
    return seq;
}
